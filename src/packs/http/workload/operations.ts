// Attempts as operations of the run. With `as`, they are reads and writes of a history.
import type { Workload } from "../../../lab/pack/workload.ts";
import type { OperationCall, Outcome } from "../../../ports/observer.ts";
import { parseExactJson, readDigits, toCanonicalText } from "../../../data/exact-json.ts";
import { isRecord, type Plain } from "../../../data/plain.ts";
import { isJsonPath, selectJson, type Content } from "../content.ts";
import { fillValue, toText, type Scope } from "../values.ts";
import { findAwaited, isExpected, isPending, type FilledRequest } from "./request.ts";
import type { Step } from "./steps.ts";
import type { Result } from "./user-agent.ts";

export interface OperationEnd {
  readonly outcome: Outcome;
  /** Value that a read returned. */
  readonly value?: Plain;
}

export function createCall({ as, request: name }: Step, { json }: FilledRequest, scope: Scope): OperationCall {
  if (as === undefined) return { name };
  const sent = (value: Plain): Plain =>
    isJsonPath(value) ? (selectJson(json, value) ?? null) : fillValue(value, scope);
  if (as.write === undefined) return { name: "read", key: toText(sent(as.read ?? null)) };
  return { name: "write", key: toText(sent(as.write)), value: { value: normalize(sent(as.value)) } };
}

export function markAsRetry(call: OperationCall): OperationCall {
  return isRecord(call.value) ? { ...call, value: { ...call.value, isRetry: true } } : call;
}

/** True if the answer lets the round continue. */
export function isSuccess(step: Step, answer: Content): boolean {
  const { status } = answer;
  if (step.until !== undefined) return findAwaited(step, answer) === undefined;
  if (step.expect !== undefined) return isExpected(step, status);
  return status < 400 || (step.as?.read !== undefined && isAbsent(status));
}

/** Decides how the attempts of one step end. */
export class OperationJudge {
  /** Description of the last response without the path of `as.value`, while no response has had it. */
  missedValue: string | undefined;
  readonly #step: Step;
  /** True once a response had the path of `as.value`. Until then, a missing path may be a mistake in the scenario. */
  #hasSeenPath = false;

  constructor(step: Step) {
    this.#step = step;
  }

  judge(result: Result): OperationEnd {
    const { as } = this.#step;
    const { answer } = result;
    if (as === undefined) {
      if (answer === undefined) return { outcome: result.mayHaveArrived ? "info" : "fail" };
      const isAwaited = answer.status < 500 && isPending(this.#step, result);
      return { outcome: isAwaited || isSuccess(this.#step, answer) ? "ok" : answer.status >= 500 ? "info" : "fail" };
    }
    if (answer === undefined || answer.status >= 500 || answer.status === 408) return { outcome: "info" };
    if (as.write === undefined) return this.#judgeRead(answer, toText(as.value));
    // A 202 promises a later effect, and the error after a redirect may follow a write that happened.
    if (answer.status < 300) return { outcome: answer.status === 202 ? "info" : "ok" };
    return { outcome: answer.status < 400 || result.isRedirected ? "info" : "fail" };
  }

  #judgeRead(answer: Content, path: string): OperationEnd {
    if (isAbsent(answer.status) || answer.status === 204) return { outcome: "ok", value: null };
    if (answer.status >= 300 || answer.status === 202) return { outcome: "fail" };
    const value = answer.select(path);
    if (value !== undefined) {
      this.#hasSeenPath = true;
      this.missedValue = undefined;
      return { outcome: "ok", value: normalize(value) };
    }
    const { text, json } = answer;
    const isEmpty = text === "" || json === null || (isRecord(json) && Object.keys(json).length === 0);
    if (isEmpty || this.#hasSeenPath) return { outcome: "ok", value: null };
    this.missedValue = describeMissingPath(answer, path);
    return { outcome: "info" };
  }
}

/** Reads the record of an attempt's end. A 5xx serves nobody, even if the step expects it. */
export const readReply: NonNullable<Workload["readReply"]> = (outcome, value) => {
  const facts = Object(value) as {
    readonly request?: string;
    readonly status?: number;
    readonly followsFailure?: true;
    readonly isRead?: true;
  };
  const { request: step = "", status, followsFailure = false } = facts;
  const named = { step, isRead: facts.isRead ?? isReadRequest(step) };
  if (status === undefined) return { ...named, grade: outcome === "ok" ? "served" : "unanswered", text: "no answer" };
  if (status >= 500) return { ...named, grade: "error", text: String(status) };
  return {
    ...named,
    grade: status < 400 || outcome === "ok" || followsFailure ? "served" : "refused",
    text: String(status),
  };
};

/** @param request  As a step writes it, such as `GET /orders`. */
export function isReadRequest(request: string): boolean {
  return /^(GET|HEAD|OPTIONS) /.test(request);
}

/** True if a step changes no data: by its key `reads`, its method, or as a query of GraphQL. */
export function isReadStep({ request, reads, as, json = null }: Step): boolean {
  const query = isRecord(json) ? json["query"] : undefined;
  const isQuery = typeof query === "string" && /^\s*(query\b|\{)/.test(query);
  return reads ?? (isReadRequest(request) || as?.read !== undefined || isQuery);
}

export function describeMissingPath(answer: Content, path: string): string {
  return `its response has no ${path}: ${answer.status} ${answer.quote()}`.trimEnd();
}

function isAbsent(status: number): boolean {
  return status === 404 || status === 410;
}

/** Stores return `"5"` for `5`, and keys in another order. Both count as the value that was written. */
function normalize(value: Plain): Plain {
  const convert = (part: Plain): Plain => {
    if (typeof part === "number" && Math.abs(part) >= 1e15) return `${part}`;
    if (typeof part === "string")
      return /^-?\d{1,15}(\.\d+)?$/.test(part) && !/^-?0\d/.test(part) ? Number(part) : part;
    if (typeof part !== "object" || part === null) return part;
    if (!isRecord(part)) return part.map(convert);
    const digits = readDigits(part);
    if (digits !== undefined) return convert(digits);
    return Object.fromEntries(Object.entries(part).map(([key, inner]) => [key, convert(inner)]));
  };
  return parseExactJson(toCanonicalText(convert(value)));
}
