// Without a pattern: the requests that handled the damaged data, followed by its ids into jobs, messages and printed lines.
import type { LoggedRequest, RequestStep } from "../request-log.ts";
import { isAimedAt, isDuring } from "../faults.ts";
import { hasFailed, listIds, nameRoute } from "../requests.ts";
import { formatCount } from "../../text/words.ts";
import { highestOf, lowerOf, RELEVANCE } from "../relevance.ts";
import { REQUESTS_MAX, type RunEvidence, type Diagnosis, type Wording } from "../diagnosis.ts";
import { tookEffect } from "../accesses.ts";

const STEPS_MAX = 4;
/** An id that more requests have identifies no single piece of work. */
const ID_HOLDERS_MAX = 6;

export function diagnoseTrail(evidence: RunEvidence): Diagnosis | undefined {
  const { requests, ratings, hits, damage, violation } = evidence;
  const earlier = requests.filter(({ time }) => time <= violation.time);
  const isHit = (request: LoggedRequest): boolean => hits.some((hit) => isAimedAt(hit, request));
  const byId = earlier.filter((request) => ratings.ofRequest(request) >= RELEVANCE.sameRow);
  const byTable = earlier.filter((request) => ratings.ofRequest(request) === RELEVANCE.sameTable);
  const struck = byTable.filter((request) => hits.some((hit) => isDuring(hit, request)));
  // Nothing sets one writer of the table apart. The last is then a mere sample, which would distract from a request that a fault hit.
  const isRowUnknown = byId.length === 0 && struck.length === 0 && byTable.length > 1;
  const sample = isRowUnknown && earlier.some(isHit) ? [] : byTable.slice(-1);
  const relevant = [byId, struck].find(({ length }) => length > 0) ?? sample;
  const followed = follow(evidence, relevant.slice(0, REQUESTS_MAX));
  const steps = new Map(
    [...relevant, ...followed.keys()].map((request) => [request, listSteps(evidence, request, followed.get(request))]),
  );
  // One request of each route comes before a second one.
  const firsts = [...Map.groupBy(steps.keys(), nameRoute).values()].map(
    (same) => same.findLast((one) => evidence.accesses.of(one).some(tookEffect)) ?? (same.at(-1) as LoggedRequest),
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
    relevance: RELEVANCE.none,
    requests: chosen,
    marks: [
      ...marked.map((step) => ({ step })),
      ...(offending?.request && chosen.includes(offending.request) ? [{ step: offending, isBad: true } as const] : []),
    ],
    describe(wording, faults) {
      const inOrder = [...new Set(marked.flatMap(({ request }) => request ?? []))];
      const sentences = inOrder.flatMap((request) => describeSteps(request, steps.get(request) ?? [], wording));
      const doubt = `${formatCount(byTable.length)} requests changed this data, and the failure does not show which one went wrong.`;
      return [...(isRowUnknown ? [doubt] : []), ...sentences, ...faults];
    },
  };
}

/** Only the steps that the violation itself names. The rule of a component says what went wrong, and other requests have no part in it. */
export function diagnoseNamedSteps({ damage }: RunEvidence): Diagnosis | undefined {
  const steps = damage.steps.filter(({ request }) => request !== undefined && damage.requests.includes(request));
  const offending = steps.at(-1);
  if (offending?.request === undefined) return undefined;
  const { request } = offending;
  return {
    relevance: RELEVANCE.named,
    requests: [request],
    marks: [{ step: offending, isBad: true }],
    describe: (wording, faults) => [...faults, ...describeSteps(request, [offending], wording)],
  };
}

/** The last two calls of a request, or else its last two lines or file operations. */
function describeSteps(request: LoggedRequest, steps: readonly RequestStep[], wording: Wording): string[] {
  const calls = steps.filter(({ type }) => type === "call");
  const shown = (calls.length > 0 ? calls : steps).slice(-2);
  const [first] = shown;
  if (first === undefined) return [];
  const texts = shown.map((step) => `${wording.call(step)}${wording.at(step)}`);
  return [`${wording.who(request)} ${chooseVerb(first)} ${texts.join(", and ")}.`];
}

function chooseVerb(step: RequestStep): string {
  if (step.type === "call") return "sent";
  return step.point.name.startsWith("disk.") ? "did" : "printed";
}

/** The background work that has an id which only these requests had before. */
function follow(
  { requests, accesses }: RunEvidence,
  starts: readonly LoggedRequest[],
): Map<LoggedRequest, ReadonlySet<string>> {
  const found = new Map<LoggedRequest, ReadonlySet<string>>();
  const ids = new Set(
    starts.flatMap((start) =>
      accesses
        .of(start)
        .filter(tookEffect)
        .flatMap(({ step }) => listIds(step)),
    ),
  );
  if (ids.size === 0) return found;
  const holders = Map.groupBy(
    requests.flatMap((request) =>
      [...new Set(request.steps.flatMap(listIds))].filter((id) => ids.has(id)).map((id) => ({ id, request })),
    ),
    ({ id }) => id,
  );
  const rare = new Set(
    [...holders].flatMap(([id, all]) =>
      all.every(({ request }) => request.kind !== "request" || starts.includes(request)) && all.length <= ID_HOLDERS_MAX
        ? id
        : [],
    ),
  );
  for (const id of rare)
    for (const { request } of holders.get(id) ?? []) if (!starts.includes(request)) found.set(request, rare);
  return found;
}

/** The steps of a request that are relevant to the damage, and its changes of the same keys. */
function listSteps(
  { ratings, accesses, damage }: RunEvidence,
  request: LoggedRequest,
  ids: ReadonlySet<string> | undefined,
): RequestStep[] {
  const own = accesses.of(request);
  const hasId = (step: RequestStep): boolean =>
    ratings.hasId(step) || (ids !== undefined && listIds(step).some((id) => ids.has(id)));
  const least = lowerOf(
    RELEVANCE.sameRow,
    highestOf([RELEVANCE.sameTable, ...own.map((one) => ratings.ofAccess(one))]),
  );
  const targets = new Set(
    own.filter((one) => hasId(one.step) || ratings.ofAccess(one) >= least).map(({ target }) => target),
  );
  const isRelevant = (step: RequestStep): boolean =>
    hasId(step) ||
    own.some(
      (one) => one.step === step && (ratings.ofAccess(one) >= least || (tookEffect(one) && targets.has(one.target))),
    );
  const named = request.steps.filter((step) => damage.steps.includes(step));
  const steps = request.steps.filter(
    (step) =>
      named.includes(step) ||
      isRelevant(step) ||
      (named.length === 0 && step.type === "call" && hasFailed(step.call) && step.call.request.isHandshake !== true),
  );
  return steps.slice(-STEPS_MAX);
}
