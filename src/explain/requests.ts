// Facts about single requests and calls.
import { maskIds, type Call, type CallEvent } from "../trace/calls/call.ts";
import type { Micros } from "../trace/record.ts";
import type { CallStep, LoggedRequest, RequestStep } from "./request-log.ts";

const TEXT_MAX = 4_000;
/** Dates, times and times in milliseconds, which many unrelated calls share. */
const TIME = /\d{4}-\d\d-\d\d[T ][\d:.+Z-]+|\b1\d{12}\b/g;

export function listCalls({ steps }: LoggedRequest): CallStep[] {
  return steps.filter((step): step is CallStep => step.type === "call" && step.call.request.isHandshake !== true);
}

/** The time of a request's answer, or of its last step. */
export function findEnd({ inbound, steps, time }: LoggedRequest): Micros {
  const last = steps.at(-1);
  const end = last?.type === "call" ? (last.call.returned ?? last.call.lost ?? last) : last;
  return Math.max(time, (inbound?.call.answered ?? inbound?.call.lost)?.time ?? 0, end?.time ?? 0);
}

/** The moment at which a call's change became visible to others; `undefined` if it never did. */
export function findEffect({ request, effect, answered, commit }: Call): CallEvent | undefined {
  if (request.isTentative === true) return answered?.outcome === "ok" ? commit && findEffect(commit) : undefined;
  if (answered !== undefined && answered.outcome !== "ok") return undefined;
  if (effect === undefined) return answered;
  return effect.hasHappened ? effect : undefined;
}

/** True if the caller got no answer, or an error. */
export function hasFailed({ answered, returned, lost }: Call): boolean {
  if (answered === undefined || returned === undefined || (lost?.record ?? Infinity) < returned.record) return true;
  return answered.outcome === "failed" || answered.isConflict === true;
}

/** The name that all requests of one route, queue or timer share. */
export function nameRoute({ inbound, name, kind }: LoggedRequest): string {
  return inbound?.call.request.kind ?? (kind === "job" || kind === "message" ? maskIds(name) : name);
}

export function readWhole({ request }: Call): string {
  return request.field?.("") ?? request.operation;
}

/** True if `later` sends the request of `earlier` again, because that got no answer or an error. */
export function isRetry(earlier: LoggedRequest, later: LoggedRequest): boolean {
  const first = earlier.inbound;
  const second = later.inbound;
  if (first === undefined || second === undefined || first.record >= second.record) return false;
  if (first.node !== second.node || readWhole(first.call) !== readWhole(second.call)) return false;
  if (first.report !== second.report || !hasFailed(first.call)) return false;
  // A script reports nothing, and a workload no second failure in a row. Without an id, their next request looks the same.
  return first.report?.isFailure === false || (first.call.request.isRead !== true && listIds(first).length > 0);
}

/** The words of a text that identify something: they have a digit, and are no small number. */
export function findIdsIn(text: string): string[] {
  const words =
    text
      .slice(0, TEXT_MAX)
      .replace(TIME, "")
      .match(/[\w-]+(?:@[\w.-]+)?/g) ?? [];
  return words.filter((word) => word.includes("@") || (/\d/.test(word) && !/^(-?\d{1,3}|v\d)$/.test(word)));
}

/** The ids in a step, and in the first values of its answer. */
export function listIds(step: RequestStep): string[] {
  if (step.type === "point") return findIdsIn(String(step.point.fields["text"] ?? ""));
  const { request, answered, decoder } = step.call;
  const text = request.summary ?? readWhole(step.call);
  const answer = decoder.isForServices === true ? [] : [answered?.text ?? "", ...(answered?.values ?? [])];
  return findIdsIn([text, ...answer].join(" "));
}

/** The first of the items with the highest score above 0. */
export function findBest<Item>(items: Iterable<Item>, score: (item: Item) => number): Item | undefined {
  let best: Item | undefined;
  let highest = 0;
  for (const item of items) {
    const own = score(item);
    if (own > highest) {
      best = item;
      highest = own;
    }
  }
  return best;
}

/** A score for {@link findBest}: the points of the facts that are true. */
export function addPoints(facts: readonly (readonly [isTrue: boolean, points: number])[]): number {
  return facts.reduce((sum, [isTrue, points]) => sum + (isTrue ? points : 0), 0);
}
