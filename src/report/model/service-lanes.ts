// The rows that any Node.js service gets: its start, its locks, its work and its errors. Their number and size have fixed limits.
import { formatLength } from "../../explain/diagnosis.ts";
import type { Activity } from "../../explain/service/activity.ts";
import type { Hold, LockWait } from "../../explain/service/lock-periods.ts";
import { describeAnswer, isSlow, listPauses, type WorkSeries } from "../../explain/service/work-series.ts";
import { maskKey } from "../../service/leases.ts";
import { isRecent } from "../../service/regular/normal.ts";
import type { Disclosure } from "../../text/secrets/masks.ts";
import type { HeldLease } from "../../trace/tasks/lease.ts";
import { plural } from "../../text/words.ts";
import { flattenPeriods, type Period } from "./flatten-periods.ts";
import type { NodeLane, ReportModel, Track } from "./model.ts";

interface Row extends Omit<Track, "bands"> {
  readonly periods: readonly Period[];
}

/** A bare page names the states, and quotes no key, answer or line. */
export function addServiceLanes(model: ReportModel, activity: Activity, { isBare }: Disclosure): ReportModel {
  const flatten = (periods: readonly Period[]) =>
    flattenPeriods(
      isBare ? periods.map((one) => ({ ...one, words: one.value, family: one.value })) : periods,
      model.endTime,
    );
  const nodes = model.nodes.map((lane): NodeLane => {
    if (!activity.services.includes(lane.id)) return lane;
    const hasOwnLocks = lane.rows.some(({ name }) => name === "Lock");
    const rows = [
      createLockRow(lane.id, activity, hasOwnLocks),
      ...listWorkRows(lane.id, activity),
      createErrorRow(lane.id, activity),
    ];
    const tracks = rows
      .map(({ periods, ...row }) => ({ ...row, bands: flatten(periods) }))
      .filter(({ bands }) => bands.length > 0);
    return { ...lane, service: { phases: flatten(listPhases(lane.id, activity)), tracks } };
  });
  const isPlain =
    model.findings.length === 0 && nodes.every(({ rows, mainKey }) => rows.length === 0 && mainKey !== "role");
  if (!isPlain || model.faults.length === 0) return { ...model, nodes };
  // Such a service reacts in seconds, so the timeline opens with its start, the faults and the recovery.
  const last = Math.max(...model.faults.map(({ to }) => to), ...model.story.map(({ time }) => time));
  return { ...model, nodes, window: { from: 0, to: Math.max(1, Math.min(model.endTime, Math.round(1.25 * last))) } };
}

/** A worker that never listens has no start to show. A process that fails to do what its replicas do is still starting. */
function listPhases(id: string, activity: Activity): Period[] {
  const { nodes } = activity.result;
  const { group = id } = nodes.find((node) => node.id === id) ?? {};
  const replicas = nodes.filter((node) => (node.group ?? node.id) === group);
  const getsReady = replicas.some((node) => activity.lifetimesOf(node.id).some(({ readyAt }) => readyAt !== undefined));
  return activity.lifetimesOf(id).flatMap(({ from, to, readyAt = to, start: { id: record } }) => {
    const phases: Period[] = getsReady
      ? [
          { from, to: readyAt, value: "starting", words: "starting", record },
          { from: readyAt, to, value: "ready", words: "ready", record },
        ]
      : [{ from, to, value: "up", words: "up", record }];
    return phases.filter((phase) => phase.to > phase.from);
  });
}

/** @param hasOwnLocks  True if the locks that the node announces have their own tracks. */
function createLockRow(node: string, activity: Activity, hasOwnLocks: boolean): Row {
  const { leases } = activity.log;
  const isNew = (lease: HeldLease | undefined): boolean =>
    !hasOwnLocks || lease === undefined || (lease.evidence !== "announced" && shown.has(lease));
  const shown = new Set(hasOwnLocks ? leases.all.filter((lease) => leases.isLock(lease)) : []);
  const holds = activity.holds.filter(({ lease }) => lease.node === node && isNew(lease));
  // A wait for its own lock would hide that it is the holder.
  const waits = activity.waits.filter((wait) => wait.node === node && wait.lease?.node !== node && isNew(wait.lease));
  const held = holds.map(({ from, to, lease }): Period => {
    const key = activity.quote(lease.key, 40);
    const record = (lease.call?.sent ?? lease.granted).record;
    return {
      from,
      to,
      value: "holds",
      words: `holds lock ${key}`,
      family: `holds locks ${maskKey({ ...lease, key })}`,
      record,
    };
  });
  const awaited = waits
    .flatMap((wait) => omitOwnHolds(wait, holds))
    .map(({ from, to, lease, holder, steps }): Period => {
      const lock = lease === undefined ? "a database lock" : `lock ${activity.quote(lease.key, 40)}`;
      const words = `waits for ${holder ?? "a lock"}, ${lock}`;
      return { from, to, value: "waits", words, family: "waits for locks", record: steps[0]?.record ?? -1 };
    });
  const { size } = new Set([...holds, ...waits].flatMap(({ lease }) => lease?.key ?? []));
  return { name: "Locks", instance: size > 1 ? plural(size, "key") : "", periods: [...held, ...awaited] };
}

/**
 * A wait covers a hold, since a node may hold one lock and wait for another. But it does not wait for a lock that it has, although one
 * of its requests may still hang, or go to a server that has another holder.
 */
function omitOwnHolds(wait: LockWait, holds: readonly Hold[]): LockWait[] {
  const parts: LockWait[] = [];
  let { from } = wait;
  for (const hold of holds) {
    if (hold.lease.key !== wait.lease?.key || hold.to <= from || hold.from >= wait.to) continue;
    if (hold.from > from) parts.push({ ...wait, from, to: hold.from });
    from = hold.to;
  }
  return from > wait.from && from >= wait.to ? parts : [...parts, { ...wait, from }];
}

/** The requests of clients share a row. So do all calls, apart from the regular one that says most. */
function listWorkRows(node: string, activity: Activity): Row[] {
  // The messages among the members of a cluster are its arrows.
  const isOwn = ({ attempts, type }: WorkSeries): boolean =>
    attempts.some((one) => one.node === node && !(type === "message" && activity.services.includes(one.peer)));
  const own = activity.work.filter(isOwn);
  const main = own.find(({ type, isOfLock, gapMax }) => type !== "request" && !isOfLock && gapMax !== undefined);
  const rest = main === undefined ? "Calls" : "Other calls";
  const rows = Map.groupBy(own, (work): string =>
    work.type === "request" ? "Requests" : work === main ? "Work" : rest,
  );
  return ["Requests", "Work", rest].map((name) => {
    const kinds = rows.get(name) ?? [];
    const count = kinds.filter(({ isOfLock }) => !isOfLock).length;
    const label = count > 1 ? `${count} kinds of ${name === "Requests" ? "request" : "call"}` : undefined;
    const periods = kinds.flatMap((work) => [
      ...listTroubles(node, work, activity),
      ...(work.isOfLock ? [] : listSuccesses(node, { ...work, label: label ?? work.label }, activity)),
      ...(work === main ? listSilences(node, work, activity) : []),
    ]);
    return { name, instance: "", periods };
  });
}

/** A success lasts until the next one, if that keeps the rhythm of the work and no fault came between them. */
function listSuccesses(node: string, work: WorkSeries, { faults }: Activity): Period[] {
  const own = work.attempts.filter((one) => one.node === node && one.outcome !== "refused");
  const { gapMax = 0, label } = work;
  return own.flatMap(({ outcome, time, end, record }, i): Period[] => {
    if (outcome !== "ok") return [];
    const next = Math.max(end, own[i + 1]?.time ?? end);
    const spansFault = faults.some(({ from, to }) => end <= from && to <= next && to > from);
    const to = isRecent({ last: end }, gapMax, next) && !spansFault ? next : end;
    return [{ from: time, to, value: "ok", words: `ok, ${label}`, record }];
  });
}

function listTroubles(node: string, work: WorkSeries, activity: Activity): Period[] {
  const own = work.attempts.filter((attempt) => attempt.node === node);
  return own.flatMap((attempt, i): Period[] => {
    const { time: from, end, record, peer, outcome, step } = attempt;
    const periods: Period[] = [];
    const isIdle = step?.call.request.mayWait === true && work.latency === 0;
    if (isSlow(attempt, work) && step?.call.waited === undefined && !isIdle) {
      const family = work.type === "request" ? "client waits" : `no answer from ${peer}`;
      periods.push({ from, to: end, value: "no answer", words: `${family}, ${work.label}`, family, record });
    }
    if (outcome !== "failed") return periods;
    const next = own[i + 1];
    const goesOn = next?.outcome === "failed" && isRecent({ last: end }, work.gapMax ?? 0, next.time);
    const words = `fails, ${describeAnswer(attempt, activity)}`;
    return [...periods, { from: end, to: goesOn ? Math.max(end, next.time) : end, value: "fails", words, record }];
  });
}

function listSilences(node: string, work: WorkSeries, activity: Activity): Period[] {
  const since = work.attempts.find((attempt) => attempt.node === node)?.time ?? 0;
  return listPauses(work, activity.loadEnd)
    .filter(({ from }) => from >= since)
    .map((pause) => ({ ...pause, to: pause.next?.end ?? activity.endTime }))
    .map(({ from, to, last: { record } }) => ({
      from,
      to,
      value: "silent",
      words: `silent, no success for ${formatLength(to - from)}`,
      record,
    }));
}

function createErrorRow(node: string, { errors }: Activity): Row {
  const own = errors.filter((error) => error.node === node);
  const periods = own.flatMap(({ time, record, text }, i): Period[] => [
    { from: time, to: time, value: "error", words: text, record },
    // A line has no length, so its text stands in the time after it.
    { from: time, to: own[i + 1]?.time ?? Infinity, value: "printed", words: text, record },
  ]);
  return { name: "Errors", instance: plural(own.length, "line"), periods };
}
