// A deadline that passed while TCP paused. It doubles its pause after each lost attempt, so a connection stays silent long after its link has healed.
import type { AccountStep } from "../../results/cluster-explanation.ts";
import { replayTrace } from "../../trace/listeners.ts";
import type { DroppedRecord, TraceRecord } from "../../trace/record.ts";
import { predictRetransmission } from "../../trace/retransmission.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Violation } from "../../results/verdict.ts";
import { createEventStep, momentOf, type ClusterRun } from "./cluster-run.ts";

/** A segment that was dropped, with all its attempts. */
interface Stall {
  readonly seq: unknown;
  readonly drops: DroppedRecord[];
}

/** @returns `undefined` unless the violation is a deadline, at which a connection of its nodes waited for a retransmission after a fault. */
export function describeBackoff(violation: Violation, run: ClusterRun): AccountStep[] | undefined {
  const { record, time, nodes } = violation;
  const { trace } = run;
  const isDeadline = record < 0 || record >= trace.count || trace.time(record) < time;
  if (!isDeadline || run.faults.length === 0) return undefined;
  for (const { drops } of listStalls(run, violation)) {
    const [previous, last] = drops.slice(-2);
    if (previous === undefined || last === undefined || !(nodes.includes(last.node) || nodes.includes(last.from)))
      continue;
    const dueAt = predictRetransmission(trace.time(previous.sent), trace.time(last.sent));
    const fault = run.findFault(last.id);
    if (dueAt <= time || fault === "" || run.isRuledOut(last.id) || run.findEnd(fault).time >= time) continue;
    // A segment that is dropped after the end of its fault is on a connection that will never work again.
    if (run.findEnd(fault).time < trace.time(last.sent)) continue;
    const text =
      `The connection from ${last.from} to ${last.node} still waits for TCP's next retransmission, which is due at ${formatSeconds(dueAt)}: ` +
      `the fault ${fault} dropped ${drops.length} attempts, and TCP doubles its pause after each.`;
    return [createEventStep(last.from, momentOf(last), { text, label: "TCP backs off" })];
  }
  return undefined;
}

/** For each direction of a connection that is still open at the violation: its first segment that has not arrived. */
function listStalls({ trace }: ClusterRun, { time }: Violation): Stall[] {
  const stalls = new Map<string, Stall>();
  const closed = new Set<string>();
  const on = (record: TraceRecord): void => {
    if (record.time > time || (record.kind !== "sent" && record.kind !== "dropped" && record.kind !== "delivered"))
      return;
    const { sport, dport, seq = record.type } = record.message;
    const [from, to] = record.kind === "sent" ? [record.node, record.to] : [record.from, record.node];
    const direction = JSON.stringify([from, sport, to, dport]);
    const stall = stalls.get(direction);
    if (record.kind === "sent") {
      // A program that has closed its end, or got a reset, no longer waits.
      for (const name of [direction, JSON.stringify([to, dport, from, sport])]) {
        stalls.delete(name);
        closed.add(name);
      }
    } else if (record.kind === "delivered") {
      if (stall?.seq === seq) stalls.delete(direction);
    } else if (stall?.seq === seq) stall.drops.push(record);
    else if (stall === undefined && !closed.has(direction)) stalls.set(direction, { seq, drops: [record] });
  };
  const segments = ["dropped", "delivered"].flatMap((kind) =>
    ["connect", "accept", "data"].map((type) => `${kind}:tcp.${type}`),
  );
  replayTrace(trace, [{ triggers: [...segments, "sent:tcp.end", "sent:tcp.reset"], on }]);
  return [...stalls.values()];
}
