// Measures for how long a service had two leaders: two processes did work at once that one process does alone without faults.
//
// An example. The leader pays out every 5 s. It is cut from its store at 20 s, and app2 takes over:
//
//   app1   20 s   25 s   30 s   35 s   40 s
//   app2                    32 s   37 s   42 s   47 s
//
// app1 keeps its rhythm from 30 s to 35 s, although app2 has written in between. That is a *crossing*, from 32 s to 35 s. All crossings
// together cover 32 s to 42 s. A clean takeover has no crossing, and neither have replicas that take turns, as each then skips a turn.
import { faultLog, type FaultLog } from "../../lab/checkers/faults/fault-log.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import type { Call, CallPhase } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { METRIC_UNITS, type Measurement } from "../../results/metrics.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { LeaderWrite, Rivalry } from "../serving/rivalry.ts";
import { holdsLock } from "../holders.ts";
import { leasesView, type Leases } from "../leases.ts";
import { SHARED_RATE_MAX } from "./normal.ts";
import type { RegularWork } from "./regular-work.ts";
import { hasSucceeded, successLog, type SuccessLog } from "./success-log.ts";
import type { Span } from "./tally.ts";

/** Halfway between a process that takes every turn, and a process that takes every second turn. */
const RHYTHM_GAPS = 1.5;
/** Bounds the memory of a long run. */
const WRITES_MAX = 100_000;

export interface ReplicaOverlap {
  readonly overlap: Measurement;
  /** Absent if the overlap is 0. */
  readonly writes?: Rivalry["writes"] | undefined;
}

interface Write extends LeaderWrite {
  /** The number of the node's processes that have ended before. */
  readonly exits: number;
  readonly hasLock: boolean;
  /** The whole request. It is read only in a run with a deployment; elsewhere the operation stands for it. */
  readonly text: string;
}

interface Crossing extends Span {
  /** The write of the rival, and the next one of the node that has kept its rhythm. */
  readonly writes: Rivalry["writes"];
}

export class OverlapLog implements TraceListener {
  readonly triggers = ["state:process"];
  readonly #log: SuccessLog;
  readonly #faults: FaultLog;
  readonly #leases: Leases;
  readonly #services: ReadonlySet<string>;
  /** The writes that have succeeded, by {@link RegularWork.name}. */
  readonly #writes = new Map<string, Write[]>();
  readonly #sent = new WeakMap<Call, Write>();
  /** By node: the requests that it has not answered yet. */
  readonly #serving = new Map<string, Set<Call>>();
  readonly #exits = new Map<string, number>();
  #count = 0;

  constructor(views: Views) {
    this.#log = views.of(successLog);
    this.#faults = views.of(faultLog);
    this.#leases = views.of(leasesView);
    this.#services = new Set(views.run.stack?.services);
    if (this.#services.size > 1) views.of(callsView).listen((call, phase) => this.#onCall(call, phase));
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state" || record.value !== "down") return;
    this.#exits.set(record.node, (this.#exits.get(record.node) ?? 0) + 1);
    this.#serving.delete(record.node);
  }

  /** The metric `overlap`. It is absent if no work belongs to one of several replicas, and none was doubled. */
  measure(all: readonly RegularWork[], span: Span): ReplicaOverlap | undefined {
    const solo = all.filter(
      ({ isSolo, type, otherClusters }) => isSolo && type !== "upkeep" && otherClusters.length === 0,
    );
    const measured = solo.flatMap((work): ReplicaOverlap | [] => {
      const writes = (this.#writes.get(work.name) ?? []).toSorted((a, b) => a.time - b.time);
      const periods = listPeriods(
        listCrossings(writes, work).filter(({ from, to }) => from >= span.from && to <= span.to),
      );
      const hasReplicas = this.#hasReplicas(work);
      // A single replica does everything alone. A second process may rightly share its queue, so only doubled work shows two leaders.
      const doubled = hasReplicas ? periods : periods.filter((period) => isDoubled(writes, work, period));
      const value = Math.ceil(doubled.reduce((sum, { from, to }) => sum + to - from, 0) / 1_000) * 1_000;
      const overlap = { value, unit: METRIC_UNITS.overlap };
      if (value === 0) return hasReplicas && writes.length > 0 ? { overlap } : [];
      const subject = { of: work.label, ...(!hasReplicas && { isOfDeployment: true as const }) };
      return { overlap: { ...overlap, ...subject }, writes: doubled[0]?.writes };
    });
    return measured.sort((a, b) => b.overlap.value - a.overlap.value)[0];
  }

  #hasReplicas({ cluster }: RegularWork): boolean {
    const { extras = [] } = this.#log.run.stack ?? {};
    return [...this.#services].filter((id) => this.#log.findCluster(id) === cluster && !extras.includes(id)).length > 1;
  }

  #onCall(call: Call, phase: CallPhase): void {
    const { from: node, to, request, sent } = call;
    if (phase === "sent") {
      const isRequest = this.#services.has(to) && this.#log.findCluster(node) !== this.#log.findCluster(to);
      if (isRequest) this.#serving.getOrInsertComputed(to, () => new Set<Call>()).add(call);
      // A write for a request is made by whichever replica the client has reached.
      const isOwn = this.#services.has(node) && (this.#serving.get(node)?.size ?? 0) === 0;
      if (!isOwn || request.isRead === true || this.#count >= WRITES_MAX) return;
      const hasLock = holdsLock(this.#leases, node, sent.time);
      const whole = this.#log.run.stack?.extras?.[0] === undefined ? undefined : request.field?.("");
      const text = whole ?? request.operation;
      this.#sent.set(call, { node, exits: this.#exits.get(node) ?? 0, ...sent, hasLock, text });
    } else if (phase === "returned" || phase === "lost") {
      this.#serving.get(to)?.delete(call);
      const write = this.#sent.get(call);
      if (write === undefined || phase === "lost" || !hasSucceeded(call)) return;
      const name = `${this.#log.findCluster(to)} ${request.kind}`;
      if (!this.#log.kinds.has(name)) return;
      const writes = this.#writes.getOrInsertComputed(name, () => []);
      if (this.#faults.started.length === 0) writes.length = 0;
      else this.#count++;
      writes.push(write);
    }
  }
}

export const overlapLog = defineView((views) => new OverlapLog(views));

/** @param writes  In the order of their times. */
function listCrossings(writes: readonly Write[], { gapMax }: RegularWork): Crossing[] {
  const lastIndexes = new Map<string, number>();
  return writes.flatMap((write, index) => {
    const lastIndex = lastIndexes.get(write.node) ?? -1;
    lastIndexes.set(write.node, index);
    const previous = writes[lastIndex];
    const rival = writes[lastIndex + 1] as Write;
    if (previous?.exits !== write.exits || rival === write) return [];
    // The lock went to the rival and came back.
    if (rival.hasLock && write.hasLock) return [];
    return write.time - previous.time <= RHYTHM_GAPS * gapMax
      ? { from: rival.time, to: write.time, writes: [rival, write] as const }
      : [];
  });
}

/** Joins crossings that touch. One late write, as after a pause, crosses only the new leader, and is no second leader. */
function listPeriods(crossings: readonly Crossing[]): Crossing[] {
  const periods: (Crossing & { to: Micros; nodes: Set<string> })[] = [];
  for (const { from, to, writes } of crossings.toSorted((a, b) => a.from - b.from)) {
    const { node } = writes[1];
    const last = periods.at(-1);
    if (last === undefined || from > last.to) periods.push({ from, to, writes, nodes: new Set([node]) });
    else {
      last.to = Math.max(last.to, to);
      last.nodes.add(node);
    }
  }
  return periods.filter(({ nodes }) => nodes.size > 1);
}

/** True if two nodes have sent an equal request, and the rate has risen. Work may come in bursts, so a period gets one more gap. */
function isDoubled(writes: readonly Write[], { rate, gapMax }: RegularWork, { from, to }: Span): boolean {
  const within = writes.filter(({ time }) => time >= from && time <= to);
  const equals = [...Map.groupBy(within, ({ text }) => text).values()];
  const isRepeated = equals.some((same) => same.some(({ node }) => node !== same[0]?.node));
  return isRepeated && within.length > SHARED_RATE_MAX * rate * (to - from + gapMax);
}
