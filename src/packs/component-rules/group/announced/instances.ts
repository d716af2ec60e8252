// Finds the components that the nodes of a cluster have announced. Each instance is judged as a cluster of its own, with the settings
// that it announced: a Raft group, a fence with its detector, a failure detector, or a replicated database that has them all.
import type { NodeFacts, RunFacts } from "../../../../lab/checkers/facts.ts";
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import type { Fields, Plain } from "../../../../data/plain.ts";
import type { PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { findClusters, type Evidence } from "../cluster.ts";
import { findRaftGroups, readRaftSettings, type RaftGroup } from "./raft-groups.ts";

/** The points by which the components of a group announce themselves. */
export const ANNOUNCEMENTS: readonly string[] = [
  "raft.start",
  "fence.config",
  "detector.config",
  "election.config",
  "ping.config",
  "database.config",
];

/** The factor of the failure detector's timeout that its rule knows. */
const USUAL_FACTOR = "1.5";

export interface Instance {
  /** The run as its rules see it: its members are the only cluster. */
  readonly run: RunFacts & { readonly evidence?: Evidence };
  readonly members: ReadonlySet<string>;
  /** True if it gets the records that belong to no announced fence, election or failure detector, such as those of Raft. */
  readonly isMain: boolean;
  readonly hasPings: boolean;
  /** True if it is the whole cluster, and its records need no translation. */
  readonly isWhole: boolean;
  /** Its fence, with the folder of the markers on each node, and the name of its election; `""` for Raft or none. */
  readonly fence?: { readonly name: string; readonly election: string; readonly folders: ReadonlyMap<string, string> };
}

export interface Instances {
  readonly instances: readonly Instance[];
  /** The names of the announced fences. */
  readonly fences: ReadonlySet<string>;
  /** Why announced Raft groups cannot be judged. */
  readonly raftProblem: string | undefined;
}

/** The announcements of one kind: the last one of each node. */
type ByNode = ReadonlyMap<string, Fields>;

interface Parts {
  readonly raft?: RaftGroup | undefined;
  readonly fence?: string | undefined;
  readonly hasPings?: boolean;
  readonly isDatabase?: boolean;
}

/** @param isDeclared  True if the programs declare their components. They are then one instance, whatever they announce. */
export function findInstances(run: RunFacts, records: readonly TraceRecord[], isDeclared: boolean): Instances {
  const finder = new InstanceFinder(run, records);
  return isDeclared ? toInstances(finder.describeDeclared()) : finder.find();
}

/** The adapter for programs that announce nothing and write the records themselves. Their settings are those of the scenario. */
export function describeUnannounced(run: RunFacts): Instances {
  return toInstances(describeCluster(run));
}

function describeCluster(run: Instance["run"]): Instance {
  const members = new Set(findClusters(run).flatMap((nodes) => nodes.map(({ id }) => id)));
  return { run, members, isMain: true, hasPings: false, isWhole: true };
}

function toInstances(instance: Instance): Instances {
  return { instances: [instance], fences: new Set(), raftProblem: undefined };
}

/** True for a record of the rules' subjects that no announced component has made. */
function isOfOwnElection(record: TraceRecord): boolean {
  if (record.kind === "state") return /^(role|lease|writable)$/.test(record.key) && !("election" in record.fields);
  return /^(raft|store|repl|ofd|guard)\./.test(
    record.kind === "point" ? record.name : "type" in record ? record.type : "",
  );
}

class InstanceFinder {
  readonly #run: RunFacts;
  readonly #records: readonly TraceRecord[];
  readonly #members: readonly NodeFacts[];
  readonly #announcements: readonly PointRecord[];

  constructor(run: RunFacts, records: readonly TraceRecord[]) {
    this.#run = run;
    this.#records = records;
    this.#members = findClusters(run).flat();
    const ids = new Set(this.#members.map(({ id }) => id));
    this.#announcements = records.filter(
      (record): record is PointRecord =>
        record.kind === "point" && ANNOUNCEMENTS.includes(record.name) && ids.has(record.node),
    );
  }

  find(): Instances {
    const named = this.#announcements.filter(({ name }) => name === "fence.config" || name === "detector.config");
    const fences = new Set(named.map(({ fields }) => textOf(fields["name"])));
    const { groups, problem } = findRaftGroups(this.#members, this.#records);
    const databases = this.#list("database.config");
    if (databases.size > 0) {
      const whole = { raft: groups.length === 1 ? groups[0] : undefined, fence: "", hasPings: true, isDatabase: true };
      const parts = groups.length > 1 ? groups.map((raft) => ({ ...whole, raft })) : [whole];
      const instances = parts.map((one) =>
        this.#build(groups.length > 1 ? (one.raft?.nodes ?? []) : [...databases.keys()], one),
      );
      return { instances, fences, raftProblem: problem };
    }
    const hasRaft = groups.length > 0 || problem !== undefined;
    const onRaft = [...fences].filter((name) => groups.length > 0 && this.#followsRaft(name));
    const pings = [...this.#list("ping.config").keys()];
    const instances = [
      ...groups.flatMap((raft) =>
        (onRaft.length === 0 ? [undefined] : onRaft).map((fence) => this.#build(raft.nodes, { raft, fence })),
      ),
      ...[...fences]
        .filter((name) => !onRaft.includes(name))
        .map((fence) => this.#build(this.#listFenced(fence), { fence })),
      ...(pings.length === 0
        ? []
        : [
            this.#build(
              this.#members.map(({ id }) => id),
              { hasPings: true },
            ),
          ]),
      // The program may have an election or a Raft of its own beside these components.
      ...(hasRaft || !this.#has(isOfOwnElection) ? [] : [{ ...describeCluster(this.#run), isWhole: false }]),
    ];
    return { instances, fences, raftProblem: problem };
  }

  /**
   * The announced settings replace those of the scenario. The components stay the declared ones, and Raft is known to use the ports. So a
   * bug that silences a component, such as a vote that is never synced, cannot switch off the rule that would find it.
   */
  describeDeclared(): Instance {
    const databases = this.#list("database.config");
    const starts = this.#list("raft.start");
    const aliases = new Map([...starts].map(([node, { id }]) => [textOf(id), node]));
    const nodes = this.#run.nodes.map((node): NodeFacts => {
      const start = starts.get(node.id);
      if (start === undefined && !databases.has(node.id)) return node;
      const announced = { ...databases.get(node.id), ...(start && readRaftSettings(start, aliases)) };
      return { ...node, config: Object.assign({}, node.config, announced) };
    });
    return describeCluster({ ...this.#run, nodes, evidence: { aliases, isService: false } });
  }

  /** @param name  Only the announcements with this name. */
  #list(point: string, name?: string): ByNode {
    const matches = this.#announcements.filter(
      (record) =>
        record.name === point && (name === undefined || textOf(record.fields["name"] ?? record.fields["key"]) === name),
    );
    return new Map(matches.map(({ node, fields }) => [node, fields]));
  }

  #listFenced(name: string): string[] {
    return [...this.#list("fence.config", name).keys(), ...this.#list("detector.config", name).keys()];
  }

  /** A coordinator that the program has wired up itself names no election. Beside a Raft node it is taken to follow that. */
  #followsRaft(fence: string): boolean {
    const detectors = [...this.#list("detector.config", fence).values()];
    return detectors.length > 0 && detectors.every(({ kind = "raft" }) => kind === "raft");
  }

  #build(ids: readonly string[], parts: Parts): Instance {
    const { raft, fence, hasPings = false, isDatabase = false } = parts;
    const members = new Set(ids);
    const none: ByNode = new Map();
    const fences = fence === undefined ? none : this.#list("fence.config", fence);
    const detectors = fence === undefined ? none : this.#list("detector.config", fence);
    const [detector] = detectors.values();
    const election = textOf(detector?.["election"]);
    const pings = hasPings ? this.#list("ping.config") : none;
    const sources = [
      pings,
      detectors,
      this.#list("election.config", election),
      isDatabase ? this.#list("database.config") : none,
    ];
    const seesPings = this.#has((record) => record.kind === "sent" && record.type === "detector.ping");
    const components = [
      ...(raft === undefined ? [] : ["raft"]),
      ...(fences.size === 0 ? [] : ["fence"]),
      ...(detector === undefined ? [] : ["detector"]),
      ...(detector?.["pollMs"] === undefined ? [] : ["watch"]),
      ...(pings.size > 0 && seesPings && this.#arePingsUsual(pings) ? ["pings"] : []),
      ...(isDatabase && (seesPings || members.size === 1) ? ["database"] : []),
    ];
    const describe = (node: NodeFacts): NodeFacts => {
      // A member that never started has the settings of the others.
      const fields = sources.map((source) => source.get(node.id) ?? [...source.values()][0] ?? {});
      const announced = Object.assign({}, ...fields) as Record<string, Plain>;
      const kind = raft === undefined ? "other" : "raft";
      const own = detectors.get(node.id);
      const config = {
        ...announced,
        ...(own?.["kind"] === "lock" && { electionKey: textOf(own["election"]) }),
        ...(!isDatabase && { election: kind }),
        ...raft?.configOf(node.id),
      };
      return { ...node, cluster: "", config, components };
    };
    const aliases = new Map([
      ...(raft?.aliases ?? []),
      ...[...pings].map(([node, { id }]) => [textOf(id), node] as const),
    ]);
    const others = this.#run.nodes.filter(({ id, role }) => role === "node" && !members.has(id));
    return {
      run: {
        ...this.#run,
        nodes: this.#run.nodes.map((node) => (members.has(node.id) ? describe(node) : node)),
        servers: others.map(({ id }) => id),
        evidence: { aliases, isService: !components.includes("database"), ...raft?.evidence },
      },
      members,
      isMain: raft !== undefined || isDatabase,
      hasPings,
      isWhole: false,
      ...(fence !== undefined && {
        fence: {
          name: fence,
          election,
          folders: new Map([...fences].map(([node, { directory }]) => [node, textOf(directory)])),
        },
      }),
    };
  }

  /** False for a detector with another timeout, or one that the program feeds with evidence of its own. */
  #arePingsUsual(pings: ByNode): boolean {
    const isFed = this.#has((record) => record.kind === "point" && record.name === "ping.evidence");
    return !isFed && [...pings.values()].every(({ factor }) => factor === USUAL_FACTOR);
  }

  #has(matches: (record: TraceRecord) => boolean): boolean {
    return this.#records.some(matches);
  }
}
