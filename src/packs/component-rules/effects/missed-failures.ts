// Finds a breaker that counts answers of 5xx as successes. That happens if its function does not return the `Response`.
import { findGroup } from "../../../lab/checkers/views/calls-view.ts";
import type { Action } from "./activity.ts";
import { nameBreakerFamily, type BreakerSpan } from "./breaker-log.ts";
import type { Service } from "./service.ts";
import { describeComponent, formatPlace } from "./words.ts";

/** A program may well accept a single such answer. */
const ANSWERS_MIN = 3;

/** True if the run has enough such answers while a call was under way that ended as a success. Only the tasks show whose they were. */
export function mayMissFailures({ actions, admissions }: Service): boolean {
  const isBesideSuccess = ({ node, call, sent }: Action): boolean =>
    admissions.findAt(
      call?.returned?.record ?? -1,
      ({ node: own, begin, end }) => own === node && begin.record < sent.record && end?.result === "success",
    ) !== undefined;
  return actions.filter(isServerError).filter(isBesideSuccess).length >= ANSWERS_MIN;
}

/** A warning for each such breaker. */
export function findMissedFailures(service: Service): string[] {
  const { breakers, run } = service.activity;
  if (!mayMissFailures(service)) return [];
  const successes = breakers.admissions.filter(({ end }) => end?.result === "success");
  const describeOwner = ({ node, name }: BreakerSpan): string =>
    `${describeComponent({ kind: "breaker", key: nameBreakerFamily(name) })} of ${findGroup(run, node)}`;
  return [...Map.groupBy(successes, describeOwner)].flatMap(([breaker, own]) => {
    // After a retry or a fallback that succeeded, the success is right.
    const missed = own
      .map((admission) => service.listAwaited(admission))
      .filter((calls) => calls.length > 0 && calls.every(isServerError));
    const first = missed[0]?.[0];
    if (first === undefined || missed.length < ANSWERS_MIN) return [];
    const answer = first.call?.answered?.text ?? "";
    return `${breaker} counted ${missed.length} failed calls as successes, so they cannot open it: ${first.to} answered ${answer} to ${formatPlace(service, first)}. Return the Response or throw for such an answer inside the breaker's function`;
  });
}

function isServerError({ call }: Action): boolean {
  return (
    call?.decoder.isForServices === true && call.answered?.outcome === "failed" && /^5\d\d\b/.test(call.answered.text)
  );
}
