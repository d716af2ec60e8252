// Joins the Raft nodes of a cluster into groups, by the ids and peers in their event `raft.start`.
import type { NodeFacts } from "../../../../lab/checkers/facts.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import type { Fields, Plain } from "../../../../data/plain.ts";
import type { TraceRecord } from "../../../../trace/record.ts";
import type { Evidence } from "../cluster.ts";

export interface RaftGroup {
  readonly nodes: readonly string[];
  /** The node of each id. */
  readonly aliases: ReadonlyMap<string, string>;
  readonly evidence: Pick<Evidence, "raft">;
  /** The settings of a member, under the keys of a scenario. */
  configOf(node: string): Record<string, Plain>;
}

/** @returns no groups, and the reason, if the records of the groups cannot be told apart. */
export function findRaftGroups(
  members: readonly NodeFacts[],
  records: readonly TraceRecord[],
): { readonly groups: readonly RaftGroup[]; readonly problem?: string } {
  const nodes = members.map(({ id }) => id);
  const starts = new Map<string, Fields>();
  const running = new Set<string>();
  for (const record of records) {
    if (record.kind === "state" && record.key === "process" && record.value === "down") running.delete(record.node);
    if (record.kind !== "point" || record.name !== "raft.start" || !nodes.includes(record.node)) continue;
    if (running.has(record.node))
      return { groups: [], problem: `${record.node} runs several Raft nodes in one process` };
    running.add(record.node);
    starts.set(record.node, record.fields);
  }

  const aliases = new Map([...starts].map(([node, { id }]) => [textOf(id), node]));
  if (aliases.size < starts.size) return { groups: [], problem: "several Raft nodes of the cluster have the same id" };
  const sets: Set<string>[] = [];
  for (const [node, { peers }] of starts) {
    const set = new Set([node]);
    for (const peer of split(peers)) {
      const other = aliases.get(peer) ?? nodes.find((id) => id === peer);
      if (other === undefined)
        return {
          groups: [],
          problem: `the Raft peer "${peer}" of ${node} is no node of its cluster; give all members the same cluster`,
        };
      set.add(other);
    }
    for (const known of sets.filter((other) => [...other].some((id) => set.has(id)))) {
      for (const id of known) set.add(id);
      sets.splice(sets.indexOf(known), 1);
    }
    sets.push(set);
  }
  const groups = sets.map((set): RaftGroup => {
    const own = nodes.filter((id) => set.has(id));
    const first = own.map((id) => starts.get(id)).find((start) => start !== undefined) ?? {};
    const configOf = (node: string): Record<string, Plain> => readRaftSettings(starts.get(node) ?? first, aliases);
    return { nodes: own, aliases, evidence: { raft: findEvidence(set, records) }, configOf };
  });
  return { groups };
}

function findEvidence(nodes: ReadonlySet<string>, records: readonly TraceRecord[]): NonNullable<Evidence["raft"]> {
  let hasMessages = nodes.size === 1;
  let hasDisk = false;
  let hasHybridClock = false;
  let isDirected = false;
  for (const record of records) {
    if (!nodes.has(record.node)) continue;
    if (record.kind === "sent") hasMessages ||= record.type.startsWith("raft.");
    if (record.kind !== "point") continue;
    hasDisk ||= record.name === "disk.sync" && /(^|\/)raft\//.test(textOf(record.fields["path"]));
    hasHybridClock ||= record.name === "hlc.open";
    isDirected ||= record.name === "raft.transfer" || record.fields["isRequested"] === true;
  }
  // A message that carries a stamp may wait for the receiver's clock, or be refused by it.
  return { hasMessages, hasDisk, isDirect: hasMessages && !hasHybridClock, isDirected };
}

/** The settings in an event `raft.start`, under the keys of a scenario. */
export function readRaftSettings(start: Fields, aliases: ReadonlyMap<string, string>): Record<string, Plain> {
  const toNode = (id: string): string => aliases.get(id) ?? id;
  const times = ["electionTimeoutMs", "heartbeatMs", "leaseMs"].map((key) => [key, intOf(start[key])] as const);
  const lists = ["voters", "witnesses", "learners"]
    .filter((key) => key in start)
    .map((key) => [key, split(start[key]).map(toNode)] as const);
  const weights = Object.entries(JSON.parse(textOf(start["weights"]) || "{}") as Record<string, number>);
  return {
    ...Object.fromEntries(times),
    ...Object.fromEntries(lists),
    weights: Object.fromEntries(weights.map(([id, weight]) => [toNode(id), weight])),
  };
}

function split(list: Plain | undefined): string[] {
  return textOf(list)
    .split(",")
    .filter((id) => id !== "");
}
