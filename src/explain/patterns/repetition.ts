import type { CallStep, Request, RequestStep } from "../request-log.ts";
import type { Link } from "../damage.ts";
import { findBest, findEffect, groupBy, hasFailed, isRetry, listCalls, listIds, readWhole } from "../requests.ts";
import type { Evidence, Story } from "../story.ts";
import { findIn, listChanged } from "../touches.ts";

type Pair = readonly [first: RequestStep, second: RequestStep];

/** Two steps with one effect: those of `at-most-once`, or equal calls that one piece of work made in two attempts. */
export function tellRepetition(evidence: Evidence): Story | undefined {
  const { damage } = evidence;
  const found =
    damage.kind === "twice"
      ? { pair: damage.steps as unknown as Pair, link: 3 as Link }
      : damage.kind === "data"
        ? findRepeated(evidence)
        : undefined;
  if (found === undefined) return undefined;
  const [first, second] = found.pair;
  const [one, other] = found.pair.map((step) =>
    evidence.requests.includes(step.request as Request) || step.type === "point" ? step.request : step.served,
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
    link: found.link,
    requests,
    marks: [
      ...guards.map((step) => ({ step })),
      { step: first, access: "write", value: "1" },
      { step: second, access: "write", value: "2", isBad: true },
    ],
    cause: second.type === "call" ? second : undefined,
    tell(say, faults) {
      const did = second.type === "call" ? "made the call" : "printed it";
      const unheard =
        first.type === "call" && hasFailed(first.call) && first.call.answered?.outcome !== "failed"
          ? ", and never received the answer"
          : "";
      const again = one !== undefined && other !== undefined && isRetry(one, other) ? "Its retry " : "";
      return [
        `${say.who(one ?? first)} ${did}${say.at(first)}${unheard}.`,
        ...faults,
        ...(late === undefined
          ? []
          : [`${say.who(late)} went on without the answer to its ${say.call(late)}${say.at(late)}.`]),
        `${again}${say.who(other ?? second)} **${did} again**${say.at(second)}.`,
      ];
    },
  };
}

function findRepeated({
  requests,
  touches,
  links,
}: Evidence): { readonly pair: Pair; readonly link: Link } | undefined {
  const adding = requests
    .filter((request) => links.ofRequest(request) > 0)
    .flatMap((request) => touches.of(request))
    .filter((touch) => {
      const { call } = touch.step;
      const isRelative =
        touch.where !== undefined &&
        listChanged(touch).some((column) => findIn(touch.sets, column) === null && !/(_at|At)$/.test(column));
      const isAdding = call.request.change === "adds" || call.request.change === "creates" || isRelative;
      return isAdding && call.request.idempotencyKey === undefined && findEffect(call) !== undefined;
    })
    .sort((a, b) => a.at - b.at);
  const pairs = [...groupBy(adding, ({ step: { call } }) => `${call.to} ${readWhole(call)}`).values()].flatMap((same) =>
    same.slice(1).flatMap((second, i) => {
      const first = same
        .slice(Math.max(0, i - 10), i + 1)
        .findLast(({ step }) => isSameWork(step, second.step, links.hasId(step)));
      return first === undefined ? [] : { pair: [first.step, second.step] as const, link: links.ofTouch(second) };
    }),
  );
  return findBest(pairs, ({ link }) => link);
}

function isSameWork(first: CallStep, second: CallStep, hasId: boolean): boolean {
  const [one, other] = [first.request, second.request] as [Request, Request];
  if (first === second) return false;
  if (one === other) return hasFailed(first.call.commit ?? first.call);
  return (
    isRetry(one, other) ||
    isRetry(other, one) ||
    (one.kind === "job" && one.name === other.name && /\d/.test(one.name)) ||
    (hasId && one.kind !== "request")
  );
}
