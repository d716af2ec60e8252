// Walks backwards from a violation to the records in which a fault took away what a node needed. Such a record is an *effect*: a
// dropped or late message, a cut link, or the end of a process. Only the fault behind an effect is presented as a cause, unless the
// shrinker has shown that the failure needs it. Nearness in time or a common node is no evidence.
import type { Moment, Period } from "../../results/cluster-explanation.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { DeliveredRecord, PointRecord, RecordId, StateRecord } from "../../trace/record.ts";
import type { Violation } from "../../results/verdict.ts";
import { findLossBursts } from "../../results/why/loss-bursts.ts";
import { carriesData, momentOf, type ClusterRun } from "./cluster-run.ts";
import { isPowerLoss, listLinkedLosses } from "./power-losses.ts";
import type { Tenure } from "./roles.ts";
import type { Service } from "./served-operations.ts";

/** A write, and the answers that contradict it. */
export interface Contest {
  readonly write: Service;
  readonly wrong: readonly Service[];
  /** The nodes that are known to have had the write, each since a moment. */
  readonly holders: ReadonlyMap<string, Moment>;
  /** The ends of the messages with the write that were dropped, or that arrived late. */
  readonly mishaps: readonly (Moment & { readonly node: string })[];
}

const RESETS: readonly unknown[] = ["reset", "half-open"];
/** Records between a violation and a message that still count as the handling of that message. */
const HOPS_MAX = 16;
/** The handling of a message may wait so long for a timer or a disk, µs. */
const HANDLING_US = 10_000;
/** Lost messages in a row that make a link silent. */
const SILENCE_MIN = 3;
/** A node that was cut off or paused may act on its old knowledge for so long afterwards, µs. */
const STALE_US = 1_000_000;
/** The time after a write in which the first message to a replica is taken to carry it, µs. */
const REPLICATION_US = 250_000;

/** The effects by which the nodes with a wrong answer missed a write, lost it, or took over without it. */
export function traceContest(contest: Contest, run: ClusterRun, leaders: readonly Tenure[]): RecordId[] {
  const { write, wrong, holders, mishaps } = contest;
  const leader = leaders.findLast(({ from }) => from.record <= write.to.record)?.node;
  const senders = [...new Set([write.node, leader ?? write.node])];
  const byReader = wrong.map(({ node, to }) => {
    const missed = mishaps.filter((mishap) => mishap.node === node).map(({ record }) => record);
    const since = holders.get(node);
    const blocked =
      since !== undefined && missed.length === 0
        ? []
        : senders.flatMap((sender) => findObstacle(run, { sender, node }, { from: write.from, to }));
    const hasMissed = since === undefined && keepEffects(run, [...missed, ...blocked]).length > 0;
    const lost = hasMissed ? [] : findLoss(run, node, { from: since ?? write.from, to });
    // A node that restarts gets the write again, unless it cannot reach the node that has it.
    const unreachable = lost
      .slice(0, 1)
      .flatMap((end) => senders.flatMap((sender) => listCuts(run, sender, run.findRestart(end), node)));
    return { node, effects: keepEffects(run, [...missed, ...blocked, ...lost, ...unreachable]) };
  });
  const own = byReader.flatMap(({ effects }) => effects);
  const deprived = byReader.filter(({ effects }) => effects.length > 0).map(({ node }) => node);
  // A reader that has lost nothing itself has its answer from other replicas.
  const ofOthers = own.length > 0 ? [] : mishaps.map(({ record }) => record);
  const effects = keepEffects(run, [...own, ...ofOthers, ...traceTakeovers(contest, run, { leaders, deprived })]);
  if (effects.length > 0) return effects;
  // No record shows how a successor missed the write, but one may show why it took over.
  const unproven = wrong.map(({ node }) => node).filter((node) => !holders.has(node));
  const forgotten = wrong.flatMap(({ node, to }) => {
    const from = holders.get(node);
    return from === undefined ? [] : findForgetting(run, node, { from, to });
  });
  return [...forgotten, ...keepEffects(run, traceTakeovers(contest, run, { leaders, deprived: unproven }))];
}

function keepEffects(run: ClusterRun, records: readonly RecordId[]): RecordId[] {
  return records.filter((record) => run.findFault(record) !== "");
}

/** The reason why the first message on a link did not arrive in time. */
function findObstacle(
  run: ClusterRun,
  { sender, node }: { sender: string; node: string },
  { from, to }: Period,
): RecordId[] {
  if (sender === node) return [];
  const outage = run.findOutage(node, from);
  if (outage !== undefined) return [outage.id];
  const cuts = listCuts(run, sender, from, node);
  if (cuts.length > 0) return cuts;
  const last = Math.min(to.record, run.findMoment(from.time + REPLICATION_US).record);
  const end = run.listTransfers(from.record, last).find(({ sent }) => sent.node === sender && sent.to === node)?.end;
  const isInTime = end?.kind === "delivered" && end.id < to.record && end.time <= from.time + REPLICATION_US;
  return end === undefined || isInTime ? [] : [end.id];
}

/** The first power loss, wipe or damage within a period that can have taken a write from a node, and the disk error that led to that loss. */
function findLoss(run: ClusterRun, node: string, { from, to }: Period): RecordId[] {
  const isInPeriod = ({ id }: { readonly id: RecordId }): boolean => id > from.record && id < to.record;
  for (const end of run.listEnds(node).filter(isPowerLoss).filter(isInPeriod)) {
    const paths = listLinkedLosses(run, end, from).map(({ fields }) => fields["path"]);
    const error = run.diskErrors.findLast(
      (one) => one.node === node && one.id < end.id && paths.includes(one.fields["path"]),
    );
    if (paths.length > 0) return error === undefined ? [end.id] : [end.id, error.id];
  }
  const changes = [...run.diskOf(node), ...run.writesOf(node)].filter(isInPeriod);
  const mayHaveWrite = ({ id, fields }: PointRecord): boolean =>
    changes.some((change) => change.id < id && change.fields["path"] === fields["path"]);
  const damages = run.damages.filter((damage) => damage.node === node && isInPeriod(damage) && mayHaveWrite(damage));
  return [...changes.filter(({ fields }) => fields["what"] === "wipe"), ...damages].map(({ id }) => id);
}

/** The end of the process that had a write, unless that had synced since, so that it may have had the write only in its memory. */
function findForgetting(run: ClusterRun, node: string, { from, to }: Period): RecordId[] {
  const end = run.listEnds(node).find(({ id }) => id > from.record && id < to.record);
  const isSynced = run
    .diskOf(node)
    .some(({ name, id }) => name === "disk.sync" && id > from.record && id < (end?.id ?? 0));
  return end === undefined || isSynced ? [] : [end.id];
}

/** The records that had cut the links from a node at a moment. @param to  Default: any other member. */
function listCuts(run: ClusterRun, from: string, at: Moment, to?: string): RecordId[] {
  return (to === undefined ? run.members : [to]).flatMap((node) => run.findCut(from, node, at)?.id ?? []);
}

/** The changes of leader that matter: to a node that lacks the write, and from a node that goes on serving. */
function traceTakeovers(
  { write, wrong }: Contest,
  run: ClusterRun,
  { leaders, deprived }: { readonly leaders: readonly Tenure[]; readonly deprived: readonly string[] },
): RecordId[] {
  const changes = leaders.flatMap((next, i) => {
    const previous = leaders.slice(0, i).findLast(({ node }) => run.topology.areAlike(node, next.node));
    return previous === undefined || previous.node === next.node ? [] : [{ previous, next }];
  });
  const after = changes.find(({ next }) => next.from.record > write.from.record);
  const isToDeprived =
    after !== undefined &&
    deprived.includes(after.next.node) &&
    wrong.some(({ to }) => after.next.from.time <= to.time + STALE_US);
  const ofDeposed = [write, ...wrong].flatMap(({ node, from }) => {
    const change = changes.findLast(({ next }) => next.from.record <= from.record);
    if (change?.previous.node !== node) return [];
    const effects = findSilence(run, node, change.next.from);
    const stillLeads = change.previous.to.record > from.record;
    return stillLeads
      ? effects
      : effects.filter((effect) => run.findEnd(run.findFault(effect)).time >= from.time - STALE_US);
  });
  if (!isToDeprived) return ofDeposed;
  const { previous, next } = after;
  const end = run.listEnds(previous.node).find(({ id }) => id >= previous.to.record && id < next.from.record);
  return [...ofDeposed, ...(end === undefined ? findSilence(run, previous.node, next.from) : [end.id])];
}

/** The reason why the others did not hear a node at a moment. @param to  Default: any other member. */
function findSilence(run: ClusterRun, node: string, at: Moment, to?: string): RecordId[] {
  const outage = run.findOutage(node, at);
  if (outage !== undefined) return [outage.id];
  const cuts = listCuts(run, node, at, to);
  if (cuts.length > 0) return cuts;
  const moment = { node, explains: at.record, at: Math.min(at.record, run.trace.count - 1), since: -1, family: "" };
  return findLossBursts(run.trace, [moment])
    .filter(({ isToNode, count }) => !isToNode && count >= SILENCE_MIN)
    .map(({ drop }) => run.trace.record(drop))
    // A message to a node that is down says nothing about its sender.
    .filter(
      (drop) =>
        drop.kind === "dropped" &&
        drop.fault !== "" &&
        (to === undefined ? run.members.includes(drop.node) : drop.node === to),
    )
    .map(({ id }) => id);
}

/** The messages whose handling led to a record without a timer in between, the nearest first. */
export function listHandled(run: ClusterRun, record: RecordId): DeliveredRecord[] {
  const handled: DeliveredRecord[] = [];
  const time = run.trace.time(record);
  for (let id = record, hops = 0; id >= 0 && hops < HOPS_MAX; hops++) {
    const cause = run.trace.record(id);
    const isNewWork =
      cause.kind === "timer" &&
      (handled.length > 0 || cause.cause < 0 || time - run.trace.time(cause.cause) > HANDLING_US);
    if (isNewWork || cause.kind === "fault" || isProcessRecord(cause)) break;
    if (cause.kind === "delivered") handled.push(cause);
    id = cause.cause;
  }
  return handled;
}

/** The effects behind a violation that names records and nodes, but no operations. */
export function traceViolation(violation: Violation, run: ClusterRun): RecordId[] {
  const { record, related = [], time } = violation;
  const { trace } = run;
  const exists = (id: RecordId): boolean => id >= 0 && id < trace.count;
  const cited = related.filter(exists);
  const own = exists(record) ? trace.record(record) : undefined;
  if (own === undefined || !run.members.includes(own.node)) return cited;
  const at = own.time === time ? momentOf(own) : run.findMoment(time);
  const others = violation.nodes.filter((node) => node !== own.node && run.members.includes(node));
  const earlier = cited.findLast((id) => id < own.id && trace.record(id).node === own.node);
  // A node that contradicts what it said before a restart has forgotten it.
  const forgotten = run.listEnds(own.node).findLast(({ id }) => id > (earlier ?? Infinity) && id < own.id);
  return [
    // The rule's own record may be an effect, and so may those that it cites.
    own.id,
    ...cited,
    ...listHandled(run, own.id).map(({ id }) => id),
    ...findMissedMessages(run, own.id),
    ...others.flatMap((other) => [...findSilence(run, other, at, own.node), ...listCuts(run, own.node, at, other)]),
    ...(forgotten === undefined ? [] : [forgotten.id]),
    ...(isProcessRecord(own) && own.value === "down" ? traceFailedStart(run, own) : []),
  ];
}

/** For a record that a timeout wrote: the messages that would have reset the timer, as the one did that armed it. */
function findMissedMessages(run: ClusterRun, record: RecordId): RecordId[] {
  const { trace } = run;
  let timer = trace.record(record);
  while (timer.kind !== "timer" && timer.kind !== "delivered" && timer.cause >= 0) timer = trace.record(timer.cause);
  const arming = timer.kind === "timer" && timer.cause >= 0 ? trace.record(timer.cause) : undefined;
  return arming?.kind === "delivered" ? findSilence(run, arming.from, momentOf(timer), timer.node) : [];
}

/**
 * For a process that failed by itself: the damage to files that its last words name. If it had not yet received any data, it failed
 * on what its predecessor left, so the end of that counts too.
 */
function traceFailedStart(run: ClusterRun, failure: StateRecord): RecordId[] {
  const { node } = failure;
  const start = run
    .statesOf(node)
    .findLast((state) => isProcessRecord(state) && isStart(state) && state.id < failure.id);
  const isBlamed = run.createBlameTest(node, { from: start?.id ?? -1, to: failure.id });
  const harmed = [...run.damages, ...run.diskErrors, ...run.diskOf(node).filter(({ name }) => name === "disk.lost")];
  const named = harmed.filter(
    (one) => one.node === node && one.id < failure.id && isBlamed(String(one.fields["path"])),
  );
  const stop = run.listEnds(node).findLast(({ id }) => id < failure.id && run.findFault(id) !== "");
  if (stop === undefined || hasReceivedData(run, node, { from: stop.id, to: failure.id }))
    return named.map(({ id }) => id);
  const meanwhile = run.damages.filter(
    (damage) => damage.node === node && damage.id > stop.id && damage.id < failure.id,
  );
  return [stop, ...named, ...meanwhile].map(({ id }) => id);
}

function hasReceivedData(run: ClusterRun, node: string, { from, to }: { from: RecordId; to: RecordId }): boolean {
  const { trace } = run;
  for (let id = from; id < to; id++) {
    const record = trace.record(id);
    if (record.kind !== "delivered" || record.node !== node || record.from === node) continue;
    const sent = trace.record(record.sent);
    if (sent.kind === "sent" && carriesData(sent) && !run.isRefused(record)) return true;
  }
  return false;
}

/** The first effect on a call between two nodes within a period: the end of one of them, or a message that was dropped or late. */
export function findDisruption(run: ClusterRun, nodes: readonly string[], { from, to }: Period): RecordId[] {
  const ends = nodes.flatMap((node) => run.listEnds(node)).filter(({ id }) => id > from.record && id < to.record);
  const messages = run
    .listTransfers(from.record, to.record)
    .flatMap(({ sent, end }) => (nodes.includes(sent.node) && nodes.includes(sent.to) ? (end ?? []) : []));
  const records = [...ends, ...messages].map(({ id }) => id).sort((a, b) => a - b);
  const resets = run.faults.filter(
    ({ id, phase, fields }) =>
      phase === "start" && RESETS.includes(fields["kind"]) && id > from.record && id < to.record,
  );
  const first = keepEffects(run, records).slice(0, 1);
  return first.length > 0 ? first : resets.slice(0, 1).map(({ id }) => id);
}
