// Judges the audit of a run by the promises of its cluster.
import { listDifferences, type Difference } from "./agreement.ts";
import {
  isAnswered,
  listLastAnswers,
  listLastReads,
  listWrites,
  type Audit,
  type Exchange,
  type Write,
  nameSubject,
} from "./audit.ts";
import type { PromiseName } from "./names.ts";
import { isTooHigh, listMiscounts, listStaleCounts, type Count } from "./counters.ts";
import type { Lesson, Reading } from "./learn.ts";
import { listRepeats, type Repeat } from "./repeats.ts";
import { chooseOrder, listStaleReads, Registers, type Evidence, type Miss } from "./registers.ts";

export type Breach = { readonly promise: PromiseName } & (
  | { readonly type: "miss"; readonly miss: Miss }
  | { readonly type: "count"; readonly count: Count }
  | { readonly type: "repeat"; readonly repeat: Repeat }
  /** With `miss`, one of the members lacks a write that it must have. */
  | { readonly type: "difference"; readonly difference: Difference; readonly miss: Miss | undefined }
  /** A member no longer serves a step. */
  | { readonly type: "silence"; readonly exchange: Exchange }
);

const LAST_PHASES = ["final", "later"] as const;

/** @param promises  Those to judge. They also decide what is excused. */
export function listBreaches(audit: Audit, reading: Reading, promises: readonly PromiseName[]): Breach[] {
  const { restartedAt = -Infinity, restarts = {} } = audit;
  const forgottenAt = Math.max(
    promises.includes("durable") ? -Infinity : restartedAt,
    ...reading.forgetful.map((node) => restarts[node] ?? -Infinity),
  );
  const precedesRestart = ({ begunAt }: Write): boolean => begunAt < restartedAt;
  const mayBeForgotten = (write: Write): boolean => write.begunAt < forgottenAt;
  const all = listWrites(audit, reading.acknowledgements);
  const writes = all.map((write) => (mayBeForgotten(write) ? { ...write, isAcknowledged: false } : write));
  const run = { audit, writes };
  const isFresh = (step: number): boolean => promises.includes("fresh") && !reading.lagging.includes(step);
  const models = [...Map.groupBy(reading.registers, ({ step }) => step)];
  const views = new Map(
    models.map(([step, own]) => [step, new Registers(own, writes, chooseOrder(audit, step, isFresh(step)))]),
  );
  const expires = reading.expires && !promises.includes("kept");
  const isUnexplained = ({ shown }: Miss): boolean => shown !== undefined || !expires;
  const nameLoss = (write: Write | undefined): PromiseName => (write && precedesRestart(write) ? "durable" : "kept");

  const stale = listStale(run, reading, isFresh).filter((own) => own.type !== "miss" || isUnexplained(own.miss));
  // The members might still have caught up.
  if (audit.isCutShort === true) return stale;

  const losses = LAST_PHASES.flatMap((phase) =>
    [...views].flatMap(([step, view]) => listLastAnswers(audit, step, phase).flatMap((own) => view.listLosses(own))),
  )
    .filter(isUnexplained)
    .map((miss): Breach => ({ promise: nameLoss(miss.write), type: "miss", miss }));
  const counts = reading.counters
    .flatMap((model) => LAST_PHASES.flatMap((phase) => listMiscounts(model, run, phase)))
    .filter((count) => isTooHigh(count) || !expires)
    .map((count): Breach => {
      const promise = isTooHigh(count) ? "counted" : nameLoss(count.additions[0]);
      return { promise, type: "count", count };
    });
  const differences = listDifferences(listLastReads(audit), {
    ...reading,
    expires,
    writes: all,
    volatile: new Set(reading.volatile),
  }).map((difference): Breach => {
    const misses = difference.answers.flatMap((read) => views.get(read.step)?.listMisses(read) ?? []);
    return { promise: "agree", type: "difference", difference, miss: misses.find(isUnexplained) };
  });
  const repeats = listRepeats(run).map((repeat): Breach => ({ promise: "counted", type: "repeat", repeat }));
  const isJudged = ({ promise }: Breach): boolean => promises.includes(promise);
  const lasting = [...losses, ...counts, ...repeats, ...differences, ...listSilences(audit, reading)].filter(isJudged);
  // A read that lacks a lost write is not late. Its remedy would be wrong, and as the earlier failure it would be the main one.
  const isOfLoss = (breach: Breach): boolean =>
    [...losses, ...counts].some(
      (loss) => isJudged(loss) && loss.promise !== "counted" && haveSameSubject(loss, breach),
    );
  return [...lasting, ...stale.filter((breach) => !isOfLoss(breach))];
}

function haveSameSubject(one: Breach, other: Breach): boolean {
  const [first, second] = [one, other].map((breach) => nameSubject(listReadsOf(breach)[0] as Exchange));
  return first === second;
}

function listStale(run: Evidence, { registers, counters }: Reading, isFresh: (step: number) => boolean): Breach[] {
  const misses = registers.flatMap((model) => (isFresh(model.step) ? listStaleReads(model, run) : []));
  const all = counters.flatMap((model) => (isFresh(model.step) ? listStaleCounts(model, run) : []));
  const counts = all.filter((count) => !isTooHigh(count));
  return [
    ...misses.map((miss): Breach => ({ promise: "fresh", type: "miss", miss })),
    ...counts.map((count): Breach => ({ promise: "fresh", type: "count", count })),
  ];
}

/** Which member serves may change in a cluster with a leader, so there one member is enough. */
function listSilences(audit: Audit, { served, servedByAll }: Reading): Breach[] {
  const lastRound = audit.exchanges.filter(({ phase, step }) => phase === "again" && audit.steps[step]?.isWrite);
  const lastWrites = [...Map.groupBy(lastRound, ({ step }) => step).values()].map((own) => [
    ...new Map(own.map((write) => [write.node, write])).values(),
  ]);
  const hasFailed = (one: Exchange): boolean => one.status === 0 || one.status >= 500;
  return [...listLastReads(audit), ...lastWrites].flatMap((attempts): Breach[] => {
    const exchange = attempts.find(hasFailed);
    if (exchange === undefined || !served.includes(exchange.step)) return [];
    const isExcused = !servedByAll.includes(exchange.step) && attempts.some(isAnswered);
    return isExcused ? [] : [{ promise: "agree", type: "silence", exchange }];
  });
}

/** The promises that a control run breaks, whether or not they count. */
export function listBrokenPromises(control: Audit, lesson: Lesson): PromiseName[] {
  return lesson.judgeable.filter((name) =>
    listBreaches(control, { ...lesson, lagging: [], forgetful: [] }, [...lesson.promises, name]).some(
      (own) => own.promise === name && isCertain(own),
    ),
  );
}

/** False for a difference that may mean nothing. */
export function isCertain(breach: Breach): boolean {
  return breach.type !== "difference" || breach.difference.kind !== "doubt";
}

/** The reads that a breach rests on. */
export function listReadsOf(breach: Breach): readonly Exchange[] {
  switch (breach.type) {
    case "miss":
      return [breach.miss.read];
    case "count":
      return [breach.count.read];
    case "repeat":
      return [breach.repeat.read];
    case "difference":
      return breach.difference.answers;
    case "silence":
      return [breach.exchange];
  }
}
