import { assert } from "../../ports/errors.ts";
import type { CallStep, LoggedRequest, RequestStep } from "../request-log.ts";
import { RELEVANCE, type Relevance } from "../relevance.ts";
import { findBest, findEffect, hasFailed, isRetry, listCalls, listIds, readWhole } from "../requests.ts";
import { requestOf, type RunEvidence, type Diagnosis } from "../diagnosis.ts";
import { findIn, listChanged } from "../accesses.ts";

type Pair = readonly [first: RequestStep, second: RequestStep];

/** Two steps with one effect: those of `at-most-once`, or equal calls that one piece of work made in two attempts. */
export function diagnoseRepetition(evidence: RunEvidence): Diagnosis | undefined {
  const found = findRepetition(evidence);
  if (found === undefined) return undefined;
  const [first, second] = found.pair;
  const [one, other] = found.pair.map((step) =>
    evidence.requests.includes(step.request as LoggedRequest) || step.type === "point" ? step.request : step.served,
  );
  const requests = [...new Set([other, one])].filter((request) => request !== undefined);
  // The earlier steps with the same id are the guards that did not prevent the repetition.
  const ids = new Set(listIds(second));
  const madeAt = (step: RequestStep): number => (step.type === "call" ? (step.issuedAt ?? step.time) : step.time);
  const guards = requests.flatMap((request) => {
    const own = request === one ? first : second;
    const isGuard = (step: CallStep): boolean =>
      step !== first && step !== second && listIds(step).some((id) => ids.has(id));
    return listCalls(request)
      .filter((step) => isGuard(step) && (madeAt(step) < madeAt(own) || hasFailed(step.call)))
      .slice(0, 2);
  });
  const late = guards.find(
    (step) =>
      step.request === other &&
      madeAt(step) < madeAt(second) &&
      (step.call.returned?.time ?? Infinity) > madeAt(second),
  );
  return {
    pattern: "effect-twice",
    relevance: found.relevance,
    requests,
    marks: [
      ...guards.map((step) => ({ step })),
      { step: first, access: "write", value: "1" },
      { step: second, access: "write", value: "2", isBad: true },
    ],
    cause: second.type === "call" ? second : undefined,
    describe(wording, faults) {
      const did = second.type === "call" ? "made the call" : "printed it";
      const lostAnswer =
        first.type === "call" && hasFailed(first.call) && first.call.answered?.outcome !== "failed"
          ? ", and never received the answer"
          : "";
      const again = one !== undefined && other !== undefined && isRetry(one, other) ? "Its retry " : "";
      return [
        `${wording.who(one ?? first)} ${did}${wording.at(first)}${lostAnswer}.`,
        ...faults,
        ...(late === undefined
          ? []
          : [`${wording.who(late)} continued without the answer to its ${wording.call(late)}${wording.at(late)}.`]),
        `${again}${wording.who(other ?? second)} **${did} again**${wording.at(second)}.`,
      ];
    },
  };
}

interface Repetition {
  readonly pair: Pair;
  readonly relevance: Relevance;
}

function findRepetition({ requests, accesses, ratings, damage }: RunEvidence): Repetition | undefined {
  if (damage.kind === "twice") {
    const [first, second] = damage.steps;
    assert(first !== undefined && second !== undefined, "an effect that happened twice has two steps");
    return { pair: [first, second], relevance: RELEVANCE.named };
  }
  if (damage.kind !== "data") return undefined;
  const adding = requests
    .filter((request) => ratings.ofRequest(request) > RELEVANCE.none)
    .flatMap((request) => accesses.of(request))
    .filter((access) => {
      const { call } = access.step;
      const isRelative =
        access.where !== undefined &&
        listChanged(access).some((column) => findIn(access.sets, column) === null && !/(_at|At)$/.test(column));
      const isAdding = call.request.change === "adds" || call.request.change === "creates" || isRelative;
      return isAdding && call.request.idempotencyKey === undefined && findEffect(call) !== undefined;
    })
    .sort((a, b) => a.at - b.at);
  const pairs = [...Map.groupBy(adding, ({ step: { call } }) => `${call.to} ${readWhole(call)}`).values()].flatMap(
    (same) =>
      same.slice(1).flatMap((second, i) => {
        const first = same
          .slice(Math.max(0, i - 10), i + 1)
          .findLast(({ step }) => isSameWork(step, second.step, ratings.hasId(step)));
        return first === undefined
          ? []
          : { pair: [first.step, second.step] as const, relevance: ratings.ofAccess(second) };
      }),
  );
  return findBest(pairs, ({ relevance }) => relevance);
}

function isSameWork(first: CallStep, second: CallStep, hasId: boolean): boolean {
  const one = requestOf({ step: first });
  const other = requestOf({ step: second });
  if (first === second) return false;
  if (one === other) return hasFailed(first.call.commit ?? first.call);
  return (
    isRetry(one, other) ||
    isRetry(other, one) ||
    (one.kind === "job" && one.name === other.name && /\d/.test(one.name)) ||
    (hasId && one.kind !== "request")
  );
}
