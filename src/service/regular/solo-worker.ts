// The leader of a service that names none: the replica that makes some write alone. This needs no other run, so a fault can ask for it.
import { groupByCluster, type ClusterNode } from "../../topology/clusters.ts";
import type { Call, CallEvent } from "../../trace/calls/call.ts";
import type { CallTracker } from "../../trace/calls/tracker.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import { classifyWork } from "./regular-work.ts";
import { hasSucceeded } from "./success-log.ts";

/** The writes of a single job show no leader. */
const WRITES_MIN = 3;
/** Nor do writes within a shorter time. */
const SPAN_MIN: Micros = 1_000_000;

/** A time in which one process kept making a write. */
export interface Stint {
  readonly node: string;
  readonly from: CallEvent;
  to: Micros;
  count: number;
  hasExited: boolean;
}

interface Write {
  /** True for a call to another service, which says more than one to a store. */
  readonly isEffect: boolean;
  readonly stints: Stint[];
  latest: Stint | undefined;
  /** True if replicas took turns without any fault. */
  isShared: boolean;
  /** The longest pause of the first worker, while no fault had acted. */
  gapMax: Micros;
}

export class SoloWorkers implements TraceListener {
  readonly triggers = ["fault", "state:process"];
  /** The cluster of each node that has replicas. */
  readonly #clusters = new Map<string, string>();
  readonly #writes = new Map<string, Write>();
  #isDisturbed = false;

  constructor(nodes: readonly ClusterNode[], tracker: CallTracker) {
    for (const [name, replicas] of groupByCluster(nodes))
      if (replicas.length > 1) for (const { id } of replicas) this.#clusters.set(id, name);
    tracker.listen((call, phase) => phase === "returned" && this.#onReturned(call));
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") this.#isDisturbed = true;
    if (record.kind !== "state" || record.value !== "down") return;
    for (const { stints } of this.#writes.values())
      for (const stint of stints) stint.hasExited ||= stint.node === record.node;
  }

  /** The one of these nodes that has made the write last, unless its process has ended since. */
  findLeader(candidates: readonly string[]): string | undefined {
    const { latest } = this.#chooseWrite(candidates) ?? {};
    return latest?.hasExited === false ? latest.node : undefined;
  }

  /** The times in which these nodes made the write. They overlap where the work was doubled. */
  listStints(candidates: readonly string[]): readonly Stint[] {
    return this.#chooseWrite(candidates)?.stints ?? [];
  }

  #chooseWrite(candidates: readonly string[]): Write | undefined {
    const solo = [...this.#writes.values()].filter((write) => isSolo(write, candidates));
    // Replicas that each have a write of their own, such as a key with their name, have no leader.
    if (new Set(solo.filter(({ gapMax }) => gapMax > 0).map(({ stints }) => stints[0]?.node)).size > 1)
      return undefined;
    const recent = solo.sort((a, b) => (b.latest?.to ?? 0) - (a.latest?.to ?? 0));
    return recent.find(({ isEffect }) => isEffect) ?? recent[0];
  }

  #onReturned(call: Call): void {
    const { from: node, to, request, sent } = call;
    const cluster = this.#clusters.get(node);
    if (cluster === undefined || this.#clusters.get(to) === cluster || request.isHandshake === true) return;
    const type = classifyWork({ cluster, lastCall: call });
    if ((type !== "effect" && type !== "write") || !hasSucceeded(call)) return;
    const create = (): Write => ({
      isEffect: type === "effect",
      stints: [],
      latest: undefined,
      isShared: false,
      gapMax: 0,
    });
    const write = this.#writes.getOrInsertComputed(`${cluster} ${request.kind}`, create);
    if (!this.#isDisturbed && write.latest !== undefined) {
      write.isShared ||= write.latest.node !== node;
      write.gapMax = Math.max(write.gapMax, sent.time - write.latest.to);
    }
    if (!write.isShared) extendStint(write, node, sent);
  }
}

export const soloWorkersView = defineView((views) => {
  const { nodes, stack } = views.run;
  return new SoloWorkers(
    nodes.filter(({ id }) => stack?.services?.includes(id)),
    views.of(callsView),
  );
});

function extendStint(write: Write, node: string, sent: CallEvent): void {
  let stint = write.stints.findLast((own) => own.node === node);
  const isInterrupted = stint !== write.latest && sent.time - (stint?.to ?? 0) > 2 * write.gapMax + SPAN_MIN;
  if (stint === undefined || stint.hasExited || isInterrupted) {
    stint = { node, from: sent, to: sent.time, count: 0, hasExited: false };
    write.stints.push(stint);
  }
  stint.to = Math.max(stint.to, sent.time);
  stint.count++;
  write.latest = stint;
}

/** True if one of the candidates has made it alone for a while. */
function isSolo({ stints, isShared }: Write, candidates: readonly string[]): boolean {
  const wasAlone = ({ node, count, from, to }: Stint, i: number): boolean => {
    const start = Math.max(from.time, stints[i - 1]?.to ?? 0);
    const end = Math.min(to, stints[i + 1]?.from.time ?? Infinity);
    return candidates.includes(node) && count >= WRITES_MIN && end - start >= SPAN_MIN;
  };
  return !isShared && stints.some(wasAlone);
}
