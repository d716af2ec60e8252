// The metrics of detectors, elections and fences: who could write when, and how long a change took.
//
// An example. The leader n1 is cut off at 3.000 s:
//
//   3.185 s  n1 stops writing, since its lease has ended       detection  0.185 s
//   3.350 s  n2 may write                                      failover   0.350 s, no-writer 0.165 s, leader-changes 1
import type { NodeFacts } from "../../../../lab/checkers/facts.ts";
import { impairmentsView, type Impairments } from "../../../../lab/checkers/faults/impairments.ts";
import { findLargest, type Meter, type MeterFold, type MetricValues } from "../../../../lab/checkers/meter.ts";
import { defineView } from "../../../../lab/checkers/views/views.ts";
import { groupByCluster } from "../../../../topology/clusters.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { Writers, type WriterKind } from "./writers.ts";

/** The states that show who may write. A cluster is measured by the first kind that it records. */
const KINDS: readonly WriterKind[] = ["writable", "fence", "role"];

const METRICS = {
  failover: { unit: "us", title: "Time of the slowest failover", component: "leader election" },
  detection: { unit: "us", title: "Time to detection", component: "leader election" },
  "no-writer": { unit: "us", title: "Time without a leader", component: "leader election" },
  "leader-changes": { unit: "count", title: "Changes of leader", component: "leader election" },
  "two-writers": { unit: "us", title: "Time with two writers", component: "write fencer" },
} as const;

export class LeadershipFold implements MeterFold {
  readonly triggers = [
    ...KINDS.flatMap((kind) => [`state:${kind}`, `state:${kind}>*`]),
    "state:process",
    "state:lease",
    "state:lock>*",
    "point:stale-leadership",
    "point:election.config",
  ];
  /** For each node, the writers of its cluster by their state. A cluster may have several elections and fences. */
  readonly #byNode = new Map<string, Map<string, Writers>>();
  readonly #loners = new Set<string>();
  readonly #electionLocks = new Set<string>();
  readonly #impairments: Impairments;
  /** True if probes measure the failover, by what clients get. */
  readonly #isProbed: boolean;

  constructor(nodes: readonly NodeFacts[], impairments: Impairments, { isProbed = false } = {}) {
    this.#isProbed = isProbed;
    this.#impairments = impairments;
    for (const members of groupByCluster(nodes).values()) {
      const cluster = new Map<string, Writers>();
      for (const { id } of members) this.#byNode.set(id, cluster);
      if (members.length === 1) for (const { id } of members) this.#loners.add(id);
    }
  }

  on(record: TraceRecord): void {
    const cluster = this.#byNode.get(record.node);
    if (cluster === undefined) return;
    if (record.kind === "state") this.#onState(record, cluster);
    else if (record.kind !== "point") return;
    else if (record.name === "election.config") this.#electionLocks.add(`lock>${String(record.fields["key"])}`);
    else for (const writers of cluster.values()) writers.suspect(record.time);
  }

  #onState(record: StateRecord, cluster: Map<string, Writers>): void {
    const { node, key, value, time } = record;
    if (key === "lease" || key.startsWith("lock>")) {
      const isRenewal = key === "lease" ? value === "valid" : value === "held" && this.#electionLocks.has(key);
      if (isRenewal) for (const writers of cluster.values()) writers.renew(node, time);
      return;
    }
    if (key === "process") {
      for (const writers of cluster.values()) writers.setProcess(node, value, time);
      return;
    }
    const kind = key.split(">", 1)[0] as WriterKind;
    // A server without replicas is always the primary, and its restart is no failover.
    if (kind === "role" && this.#loners.has(node)) return;
    if (kind === "role" && value !== "follower") for (const writers of cluster.values()) writers.challenge(node, time);
    const own = cluster.getOrInsertComputed(key, () => new Writers(kind, this.#impairments, time));
    own.setClaim(node, mayWrite(kind, record), time);
  }

  read(now: Micros): MetricValues {
    const clusters = [...new Set(this.#byNode.values())].map((cluster) => [...cluster.values()]);
    const select = (kinds: readonly WriterKind[]): Writers[] =>
      clusters.flatMap((all) => {
        const best = kinds.find((kind) => all.some((writers) => writers.kind === kind && writers.isMeaningful));
        return all.filter(({ kind, isMeaningful }) => kind === best && isMeaningful);
      });
    const writers = select(KINDS).map((group) => group.read(now));
    if (writers.length === 0) return {};
    const changes = select(KINDS.toReversed()).reduce((sum, group) => sum + group.changes, 0);
    // Two leaders of different terms are normal. Only a fence says whether both could write.
    const fenced = select(["writable", "fence"]).map((group) => group.read(now).overlap);
    return {
      ...(!this.#isProbed && { failover: findLargest(writers.map(({ failover }) => failover)) }),
      detection: findLargest(writers.map(({ detection }) => detection)),
      "no-writer": findLargest(writers.map(({ gap }) => gap)),
      "leader-changes": { value: changes },
      ...(fenced.length > 0 && { "two-writers": findLargest(fenced) }),
    };
  }
}

function mayWrite(kind: WriterKind, { value, fields }: StateRecord): boolean {
  if (kind === "writable") return value === "yes";
  if (kind === "role") return value === "leader" || value === "primary";
  return value === "open" && Number(fields["epoch"]) > 0;
}

export const leadershipMeter: Meter = {
  metrics: METRICS,
  view: defineView((views) => {
    const isProbed = views.run.stack?.loads?.some((load) => load.isProbed) === true;
    return new LeadershipFold(views.run.nodes, views.of(impairmentsView), { isProbed });
  }),
};
