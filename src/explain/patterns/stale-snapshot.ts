// A transaction reads from a snapshot that an earlier read opened, and so misses a change that was committed in between.
import { nameSession } from "../../trace/calls/call.ts";
import { tookEffect, type DataAccess } from "../accesses.ts";
import { requestOf, type Diagnosis, type RunEvidence } from "../diagnosis.ts";
import { RELEVANCE } from "../relevance.ts";
import { findBest, readWhole } from "../requests.ts";

interface StaleRead {
  /** The read that opened the snapshot, and the lock that came too late, if there is one. */
  readonly opener: DataAccess;
  readonly lock: DataAccess | undefined;
  readonly read: DataAccess;
  readonly missed: DataAccess;
  /** The write that rests on the read. */
  readonly write: DataAccess;
}

/** Requests that are examined, so that a long run stays quick. */
const REQUESTS_MAX = 500;

export function diagnoseStaleSnapshot(evidence: RunEvidence): Diagnosis | undefined {
  const { requests, ratings, accesses, damage } = evidence;
  if (damage.kind === "failure") return undefined;
  const relevant = requests.filter((request) => ratings.ofRequest(request) > RELEVANCE.none).slice(-REQUESTS_MAX);
  const stale = relevant.flatMap((request) =>
    accesses.of(request).flatMap((read) => findStaleRead(read, evidence) ?? []),
  );
  const rate = ({ write }: StaleRead): Diagnosis["relevance"] =>
    damage.kind === "pair" ? RELEVANCE.named : ratings.ofAccess(write);
  const found = findBest(stale, rate);
  if (found === undefined) return undefined;
  const { opener, lock, read, missed, write } = found;
  const locks = lock === undefined || lock === opener ? [] : [lock];
  return {
    pattern: "stale-snapshot",
    relevance: rate(found),
    requests: [read, missed].map(requestOf),
    marks: [...[opener, ...locks, missed, write].map(({ step }) => ({ step })), { step: read.step, isBad: true }],
    cause: read.step,
    describe: (wording) => {
      const who = wording.who(read.step);
      const change = missed.mode === "insert" ? `a new row in ${missed.name}` : `a change of ${wording.data(missed)}`;
      const beforeLock = locks.map(({ step }) => `, before it took the lock${wording.at(step)}`).join("");
      return [
        `${who} opened its snapshot with a read${wording.at(opener.step)}${beforeLock}.`,
        `${wording.who(missed.step)} then committed ${change}${wording.at(missed.step)}.`,
        `${who}'s ${wording.call(read.step)}${wording.at(read.step)} came from the old snapshot and **missed it**, and ${who} went on to write${wording.at(write.step)}.`,
      ];
    },
  };
}

function findStaleRead(read: DataAccess, { accesses }: RunEvidence): StaleRead | undefined {
  if (read.mode !== "read" || read.isLocking === true) return undefined;
  const session = nameSession(read.step.call);
  const own = accesses.of(requestOf(read));
  const earlier = own.filter((one) => one.at < read.at && nameSession(one.step.call) === session);
  const ends = requestOf(read).steps.filter((step) => step.type === "call" && step.call.request.control !== undefined);
  const begin = ends.findLast(({ record }) => record < read.step.record);
  if (begin?.type !== "call" || begin.call.request.control !== "begin" || nameSession(begin.call) !== session)
    return undefined;
  const reads = earlier.filter((one) => one.mode === "read" && one.step.record > begin.record);
  const opener = reads.find(({ isLocking }) => isLocking !== true) ?? reads[0];
  const write = own.find((one) => one.at > read.at && tookEffect(one));
  if (opener === undefined || write === undefined) return undefined;
  const missed = accesses.byTarget.get(read.target)?.find((change) => {
    const isBetween =
      (change.visibleAt ?? -1) > opener.step.record && (change.visibleAt ?? Infinity) < read.step.record;
    return (
      isBetween &&
      !own.includes(change) &&
      accesses.compare(read, change) === "proved" &&
      hasMissed(read, change, accesses)
    );
  });
  const lock = reads.find(({ isLocking, at }) => isLocking === true && at >= opener.at);
  return missed && { opener, lock, read, missed, write };
}

/**
 * The records do not show an isolation level. But a read has missed a change if the other request made the same read at the same
 * point of its work, and got the same answer.
 */
function hasMissed(read: DataAccess, change: DataAccess, accesses: RunEvidence["accesses"]): boolean {
  const countChanges = (one: DataAccess): number =>
    accesses.of(requestOf(one)).filter((other) => other.target === one.target && other.at < one.at && tookEffect(other))
      .length;
  return accesses
    .of(requestOf(change))
    .some(
      (other) =>
        other.mode === "read" &&
        readWhole(other.step.call) === readWhole(read.step.call) &&
        other.step.call.answered?.text === read.step.call.answered?.text &&
        JSON.stringify(other.rows) === JSON.stringify(read.rows) &&
        countChanges(other) === countChanges(read),
    );
}
