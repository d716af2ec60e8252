import type { CallStep } from "../request-log.ts";
import type { Link } from "../damage.ts";
import { findBest, listCalls, listIds, readWhole } from "../requests.ts";
import { requestOf, type Evidence, type Story } from "../story.ts";
import { countRows, isLasting, isTelling, type Touch } from "../touches.ts";
import { findStep, isInSessionOf } from "./transactions.ts";

/** Uses of a table before and after a write that are compared with it. */
const READS_MAX = 50;

/** A request let other work begin, which then looked for a row that the request had not yet committed. */
export function tellEarlyRead(evidence: Evidence): Story | undefined {
  const { touches, links } = evidence;
  const stories = [...touches.byTarget.values()].flatMap((all) =>
    all.flatMap((write, i) => {
      if (!isLasting(write) || write.mode === "unknown" || write.step.call.request.isTentative !== true) return [];
      const early = all
        .slice(Math.max(0, i - READS_MAX), i + READS_MAX)
        .filter(
          (one) =>
            one.at < (write.visibleAt ?? 0) &&
            one.step.record > requestOf(write).record &&
            !isInSessionOf(one.step, write.step),
        );
      return early.flatMap((read) => {
        const hasMissed =
          read.mode === "read"
            ? write.mode !== "insert" || countRows(read) === 0
            : write.mode === "insert" && countRows(read) === 0;
        const link = hasMissed
          ? (Math.max(links.ofRequest(requestOf(read)), Math.min(2, links.ofRequest(requestOf(write)))) as Link)
          : 0;
        if (link === 0 || Object.keys(read.where ?? {}).length === 0 || touches.compare(read, write) !== "proved")
          return [];
        const signal = findSignal(evidence, read, write);
        return signal === undefined ? [] : createEarlyStory(evidence, { read, write, signal, link });
      });
    }),
  );
  return findBest(stories, ({ link }) => link);
}

/** The call outside the writer's transaction that led to a read; the write itself if one request made both. */
function findSignal({ touches }: Evidence, read: Touch, write: Touch): CallStep | undefined {
  const reader = requestOf(read);
  const writer = requestOf(write);
  if (reader === writer) return read.at > write.at && countRows(read) === 0 ? write.step : undefined;
  if (reader.inbound?.request === writer) return reader.inbound;
  const values = Object.values(read.where ?? {})
    .flat()
    .filter(isTelling);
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
  const fills = touches
    .of(reader)
    .filter((one) => one.mode === "update" && isLasting(one) && one.at > read.at && one.target !== write.target);
  return touches
    .of(writer)
    .find(
      (one) => one.mode === "delete" && outside.includes(one.step) && fills.some(({ target }) => target === one.target),
    )?.step;
}

function createEarlyStory(
  evidence: Evidence,
  { read, write, signal, link }: { read: Touch; write: Touch; signal: CallStep; link: Link },
): Story {
  const commit = findStep(evidence, write.step.call.commit);
  const isOwn = signal === write.step;
  return {
    pattern: isOwn ? "split-transaction" : "read-before-commit",
    link,
    requests: [...new Set([write, read].map(requestOf))],
    marks: [
      { step: write.step },
      { step: signal },
      ...(commit ? [{ step: commit }] : []),
      { step: read.step, isBad: true },
    ],
    cause: write.step,
    tell: (say) => [
      `${say.who(write.step)} made ${say.call(write.step)} in a transaction${say.at(write.step)}${isOwn ? "" : `, and ${say.call(signal)} outside it${say.at(signal)}`}.`,
      `${isOwn ? "Its" : `${say.who(read.step)}'s`} ${say.call(read.step)}${say.at(read.step)} ran ${isOwn ? "on another connection " : ""}**before the commit**, and ${countRows(read) === 0 ? "found no row" : "saw the old row"}.`,
    ],
  };
}
