// Divides the requests of a recording into flows, and chooses the flows that are searched.
import { httpList } from "../../packs/http/list/request-list.ts";
import { parseRequest } from "./parse-request.ts";
import { hasWholeCopy, listChangedStores, type RecordedRequest, type Routed } from "./recording.ts";
import type { Keys } from "./step-keys.ts";

/** Requests between which nothing but the service changed the stores. */
export type Flow = readonly RecordedRequest[];

/** A search sends the steps before a pair again and again, so a long flow is cut where it has a copy. */
const WRITES_MAX = 8;
export const STEPS_MAX = 300;

export function isReadable(request: Routed): boolean {
  return parseRequest(request) !== undefined;
}

/** @param lane  The requests of one process. */
export function splitFlows(lane: readonly RecordedRequest[]): Flow[] {
  const flows: RecordedRequest[][] = [];
  for (const request of lane) {
    const flow = flows.at(-1);
    if (flow !== undefined && continues(flow, request)) flow.push(request);
    else flows.push([request]);
  }
  return flows;
}

function continues(flow: Flow, next: RecordedRequest): boolean {
  const last = flow.at(-1) as RecordedRequest;
  if (last.process !== next.process || last.transaction !== next.transaction || flow.length >= STEPS_MAX) return false;
  if (!hasWholeCopy(next)) return true;
  const isFull = next.isWrite && countWrites(flow) >= WRITES_MAX;
  return !isFull && listChangedStores(last.after, next.before).length === 0;
}

/** Many tests send the same routes with the same answers. The first such flow stands for all. */
export function listDistinctFlows(flows: readonly Flow[]): Flow[] {
  const distinct = new Map<string, Flow>();
  for (const flow of flows) {
    const signature = flow.map(({ route, status, isWrite }) => `${route} ${status} ${isWrite}`).join();
    if (!distinct.has(signature)) distinct.set(signature, flow);
  }
  return [...distinct.values()];
}

export function countWrites(flow: readonly Routed[]): number {
  return flow.filter(({ isWrite }) => isWrite).length;
}

export function listWritingRoutes(requests: readonly Routed[]): string[] {
  return [...new Set(requests.filter(({ isWrite }) => isWrite).map(({ route }) => route))];
}

/**
 * The pairs of writing routes that a flow has. A route that it sends only once is in a pair with itself too, and one that it
 * sends twice has a further pair.
 */
function listRoutePairs(flow: Flow): string[] {
  const routes = flow.flatMap(({ isWrite, route }) => (isWrite ? route : []));
  const pairs = routes.flatMap((route, i) => [
    route,
    ...routes.slice(0, i).map((other) => [route, other].sort().join(" + ")),
  ]);
  return [...new Set(pairs)];
}

/** The fewest flows that have all pairs of routes, those that add the most first. */
export function chooseFlows(flows: readonly Flow[]): Flow[] {
  const covered = new Set<string>();
  const candidates = flows.map((flow) => ({ flow, pairs: listRoutePairs(flow) }));
  const chosen: Flow[] = [];
  for (;;) {
    const [best] = candidates
      .map(({ flow, pairs }) => ({ flow, added: pairs.filter((pair) => !covered.has(pair)) }))
      .sort((a, b) => b.added.length - a.added.length || b.flow.length - a.flow.length);
    if (best === undefined || best.added.length === 0) return chosen;
    chosen.push(best.flow);
    for (const pair of best.added) covered.add(pair);
  }
}

/** Leaves out the steps that change nothing and that a later one repeats. Without copies, only reads count as such. */
export function thinSteps(steps: readonly Keys[], requests: readonly Routed[], hasCopies: boolean): Keys[] {
  return steps.filter((step, i) => {
    const { isWrite, route, status, cookies, method } = requests[i] as Routed;
    const isNeeded = isWrite || "keep" in step || cookies.length > 0 || (!hasCopies && method !== "GET");
    const isRepeated = requests.slice(i + 1).some((later) => later.route === route && later.status === status);
    return isNeeded || !isRepeated;
  });
}

/** The recorded route of each step, by the route that its path suggests, where the two differ. */
export function mapPatterns(steps: readonly Keys[], requests: readonly Routed[]): Record<string, string> {
  const patterns = new Map<string, string>();
  for (const [i, step] of steps.entries()) {
    const { route, isWrite } = requests[i] as Routed;
    const suggested = httpList.describe(step).route;
    // A request that a middleware refused has not reached its route.
    if (isWrite || !patterns.has(suggested)) patterns.set(suggested, route);
  }
  return Object.fromEntries([...patterns].filter(([suggested, route]) => suggested !== route));
}

/** Time from the start of a flow until the first JSON Web Token of an accepted request expires, in ms. */
export function findTokenLifetime(flow: Flow): number | undefined {
  const sent = JSON.stringify(
    flow.filter(({ status }) => status < 400).map(({ url, headers, body }) => [url, headers, body]),
  );
  const lifetimes = [...sent.matchAll(/\beyJ[\w-]+\.([\w-]+)\./g)]
    .map(([, claims = ""]) => /"exp"\s*:\s*(\d{1,11})\b/.exec(Buffer.from(claims, "base64url").toString())?.[1])
    .map((seconds) => Number(seconds) * 1_000 - (flow[0]?.date ?? 0))
    .filter((ms) => ms > 0);
  return lifetimes.length === 0 ? undefined : Math.min(...lifetimes);
}
