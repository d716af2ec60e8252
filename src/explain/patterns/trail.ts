// Without a pattern: the requests that handled the damaged data, followed by its ids into jobs, messages and printed lines.
import type { Request, RequestStep } from "../request-log.ts";
import { isAimedAt, meets } from "../faults.ts";
import { groupBy, hasFailed, listIds, nameRoute } from "../requests.ts";
import type { Evidence, Story } from "../story.ts";
import { isLasting } from "../touches.ts";

const REQUESTS_MAX = 3;
const STEPS_MAX = 4;

export function tellTrail(evidence: Evidence): Story | undefined {
  const { requests, links, hits, damage, violation } = evidence;
  const earlier = requests.filter(({ time }) => time <= violation.time);
  const isHit = (request: Request): boolean => hits.some((hit) => isAimedAt(hit, request));
  const byId = earlier.filter((request) => links.ofRequest(request) >= 2);
  const byTable = earlier.filter((request) => links.ofRequest(request) === 1);
  const struck = byTable.filter((request) => hits.some((hit) => meets(hit, request)));
  const linked = byId.length > 0 ? byId : struck.length > 0 ? struck : byTable.slice(-1);
  const followed = follow(evidence, linked.slice(0, REQUESTS_MAX));
  const steps = new Map(
    [...linked, ...followed.keys()].map((request) => [request, listSteps(evidence, request, followed.get(request))]),
  );
  // One request of each route comes before a second one.
  const firsts = [...groupBy(steps.keys(), nameRoute).values()].map(
    (same) => same.findLast((one) => evidence.touches.of(one).some(isLasting)) ?? (same.at(-1) as Request),
  );
  const ranked = [
    ...damage.requests,
    ...[...steps.keys()].filter(isHit),
    ...earlier.filter((one) => isHit(one) && (byId.length === 0 || hits.length === 1)),
    ...firsts,
  ];
  const chosen = [...new Set(ranked)]
    .filter((one) => isHit(one) || damage.requests.includes(one) || (steps.get(one)?.length ?? 0) > 0)
    .slice(0, REQUESTS_MAX);
  if (chosen.length === 0) return undefined;
  const marked = chosen.flatMap((request) => steps.get(request) ?? []).sort((a, b) => a.record - b.record);
  const offending = damage.steps.at(-1);
  return {
    link: 0,
    requests: chosen,
    marks: [
      ...marked.map((step) => ({ step })),
      ...(offending?.request && chosen.includes(offending.request) ? [{ step: offending, isBad: true } as const] : []),
    ],
    tell(say, faults) {
      const sentences = [...new Set(marked.flatMap(({ request }) => request ?? []))].flatMap((request) => {
        const all = steps.get(request) ?? [];
        const own = (all.some(({ type }) => type === "call") ? all.filter(({ type }) => type === "call") : all).slice(
          -2,
        );
        const verb =
          own[0]?.type === "call" ? "sent" : own[0]?.point.name.startsWith("disk.") === true ? "did" : "printed";
        return own.length === 0
          ? []
          : `${say.who(request)} ${verb} ${own.map((step) => `${say.call(step)}${say.at(step)}`).join(", and ")}.`;
      });
      return [...sentences, ...faults];
    },
  };
}

/** The background work that has an id which only these requests had before. */
function follow({ requests, touches }: Evidence, starts: readonly Request[]): Map<Request, ReadonlySet<string>> {
  const found = new Map<Request, ReadonlySet<string>>();
  const ids = new Set(
    starts.flatMap((start) =>
      touches
        .of(start)
        .filter(isLasting)
        .flatMap(({ step }) => listIds(step)),
    ),
  );
  if (ids.size === 0) return found;
  const holders = groupBy(
    requests.flatMap((request) =>
      [...new Set(request.steps.flatMap(listIds))].filter((id) => ids.has(id)).map((id) => ({ id, request })),
    ),
    ({ id }) => id,
  );
  const rare = new Set(
    [...holders].flatMap(([id, all]) =>
      all.every(({ request }) => request.kind !== "request" || starts.includes(request)) && all.length <= 6 ? id : [],
    ),
  );
  for (const id of rare)
    for (const { request } of holders.get(id) ?? []) if (!starts.includes(request)) found.set(request, rare);
  return found;
}

/** The steps of a request with a link to the damage, and its changes of the same keys. */
function listSteps(
  { links, touches, damage }: Evidence,
  request: Request,
  ids: ReadonlySet<string> | undefined,
): RequestStep[] {
  const own = touches.of(request);
  const hasId = (step: RequestStep): boolean =>
    links.hasId(step) || (ids !== undefined && listIds(step).some((id) => ids.has(id)));
  const least = Math.min(2, Math.max(1, ...own.map((one) => links.ofTouch(one))));
  const targets = new Set(
    own.filter((one) => hasId(one.step) || links.ofTouch(one) >= least).map(({ target }) => target),
  );
  const isLinked = (step: RequestStep): boolean =>
    hasId(step) ||
    own.some(
      (one) => one.step === step && (links.ofTouch(one) >= least || (isLasting(one) && targets.has(one.target))),
    );
  const named = request.steps.filter((step) => damage.steps.includes(step));
  const steps = request.steps.filter(
    (step) =>
      named.includes(step) ||
      isLinked(step) ||
      (named.length === 0 && step.type === "call" && hasFailed(step.call) && step.call.request.isHandshake !== true),
  );
  return steps.slice(-STEPS_MAX);
}
