import type { CallStep } from "../request-log.ts";
import { highestOf, lowerOf, RELEVANCE, type Relevance } from "../relevance.ts";
import { findBest, listCalls, listIds, readWhole } from "../requests.ts";
import { requestOf, type RunEvidence, type Diagnosis } from "../diagnosis.ts";
import { countRows, tookEffect, isIdentifying, type DataAccess } from "../accesses.ts";
import { findStep, isInSessionOf } from "./transactions.ts";

/** Uses of a table before and after a write that are compared with it. */
const READS_MAX = 50;

/** A request let other work begin, which then looked for a row that the request had not yet committed. */
export function diagnoseEarlyRead(evidence: RunEvidence): Diagnosis | undefined {
  const { accesses, ratings } = evidence;
  const diagnoses = [...accesses.byTarget.values()].flatMap((all) =>
    all.flatMap((write, i) => {
      if (!tookEffect(write) || write.mode === "unknown" || write.step.call.request.isTentative !== true) return [];
      const early = all
        .slice(Math.max(0, i - READS_MAX), i + READS_MAX)
        .filter(
          (one) =>
            one.at < (write.visibleAt ?? 0) &&
            one.step.record > requestOf(write).record &&
            !isInSessionOf(one.step, write.step),
        );
      return early.flatMap((read) => {
        if (!hasMissed(read, write)) return [];
        const ofWriter = lowerOf(ratings.ofRequest(requestOf(write)), RELEVANCE.sameRow);
        const relevance = highestOf([ratings.ofRequest(requestOf(read)), ofWriter]);
        const hasConditions = Object.keys(read.where ?? {}).length > 0;
        if (relevance === RELEVANCE.none || !hasConditions || accesses.compare(read, write) !== "proved") return [];
        const signal = findSignal(evidence, read, write);
        return signal === undefined ? [] : createDiagnosis(evidence, { read, write, signal, relevance });
      });
    }),
  );
  return findBest(diagnoses, ({ relevance }) => relevance);
}

/** An early access misses an insert if it finds no row. An early read misses any other change. */
function hasMissed(early: DataAccess, write: DataAccess): boolean {
  return write.mode === "insert" ? countRows(early) === 0 : early.mode === "read";
}

/** The call outside the writer's transaction that led to a read; the write itself if one request made both. */
function findSignal({ accesses }: RunEvidence, read: DataAccess, write: DataAccess): CallStep | undefined {
  const reader = requestOf(read);
  const writer = requestOf(write);
  if (reader === writer) return read.at > write.at && countRows(read) === 0 ? write.step : undefined;
  if (reader.inbound?.request === writer) return reader.inbound;
  const values = Object.values(read.where ?? {})
    .flat()
    .filter(isIdentifying);
  const outside = listCalls(writer).filter(
    (step) =>
      step.call.request.isTentative !== true && step.call.request.isRead !== true && step.record < read.step.record,
  );
  if (reader.kind !== "request") {
    const names = (step: CallStep): boolean =>
      values.some(
        (value) =>
          listIds(step).includes(value) ||
          readWhole(step.call)
            .split(/[^\w-]+/)
            .includes(value),
      );
    return (
      outside.findLast((step) => step.call.to !== write.step.call.to && step.record < reader.record && names(step)) ??
      outside.findLast((step) => reader.kind === "tick" && step.call.to !== write.step.call.to && names(step))
    );
  }
  // The writer emptied a cache too early, and the reader filled it again.
  const fills = accesses
    .of(reader)
    .filter((one) => one.mode === "update" && tookEffect(one) && one.at > read.at && one.target !== write.target);
  return accesses
    .of(writer)
    .find(
      (one) => one.mode === "delete" && outside.includes(one.step) && fills.some(({ target }) => target === one.target),
    )?.step;
}

function createDiagnosis(
  evidence: RunEvidence,
  { read, write, signal, relevance }: { read: DataAccess; write: DataAccess; signal: CallStep; relevance: Relevance },
): Diagnosis {
  const commit = findStep(evidence, write.step.call.commit);
  const isOwn = signal === write.step;
  return {
    pattern: isOwn ? "split-transaction" : "read-before-commit",
    relevance,
    requests: [...new Set([write, read].map(requestOf))],
    marks: [
      { step: write.step },
      { step: signal },
      ...(commit ? [{ step: commit }] : []),
      { step: read.step, isBad: true },
    ],
    cause: write.step,
    describe: (wording) => [
      `${wording.who(write.step)} sent ${wording.call(write.step)} in a transaction${wording.at(write.step)}${isOwn ? "" : `, and ${wording.call(signal)} outside it${wording.at(signal)}`}.`,
      `${isOwn ? "Its" : `${wording.who(read.step)}'s`} ${wording.call(read.step)}${wording.at(read.step)} ran ${isOwn ? "on another connection " : ""}**before the commit**, and ${countRows(read) === 0 ? "found no row" : "saw the old row"}.`,
    ],
  };
}
