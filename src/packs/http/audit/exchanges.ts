// Turns a request of a workload's steps, with its answer, into an exchange of the audit.
import { toCanonicalText } from "../../../data/exact-json.ts";
import { byCodeUnit, type Plain } from "../../../data/plain.ts";
import type { AuditedStep, Leaves, Scope } from "../../../history/promises/audit.ts";
import { readNumber } from "../../../history/promises/counters.ts";
import { EXCHANGE_POINT, type ExchangeFields } from "../../../lab/checkers/history/audit-log.ts";
import { crc32 } from "../../../ports/crc32.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Content } from "../content.ts";
import { isList, isObject, listPlaceholders } from "../values.ts";
import { isReadRequest } from "../workload/operations.ts";
import { describeRequest } from "../workload/request.ts";
import { findStepsForKeys, listKeptNames } from "../workload/step-names.ts";
import type { Exchange as Sent, StepRunner } from "../workload/step-runner.ts";
import type { Step } from "../workload/steps.ts";

/** The auditor's values of `{n}` begin here, beyond those of the clients and the probers. */
export const FIRST_NUMBER = 7_000_000;
/** A UUID, a value of `{n}`, or a key of the auditor. */
const MARK = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<!\d)7\d{6}(?!\d)|k\d{3,}(?!\d)/g;
/** A longer text is stored as its start and a checksum. */
const TEXT_MAX = 80;

export function findMarks(text: string): string[] {
  return text.match(MARK) ?? [];
}

export function describeSteps(steps: readonly Step[], setup: readonly Step[]): AuditedStep[] {
  const keyNames = ["key", ...listKeptNames([...findStepsForKeys(setup)])];
  const roundNames = ["n", "uuid", ...listKeptNames(steps)];
  return steps.map((step) => {
    const { keep = {}, ...sent } = step;
    const isWrite = !isReadRequest(step.request);
    // A header of a read, such as an id for tracing, selects no data.
    const used = listPlaceholders(isWrite ? (sent as Plain) : step.request);
    const uses = (names: readonly string[]): boolean => names.some((name) => used.includes(name));
    const scope: Scope = uses(roundNames) ? "round" : uses(keyNames) ? "key" : "all";
    const ids = ["uuid", ...Object.keys(keep).filter((name) => listPlaceholders(keep[name]).includes("uuid"))];
    const readBack = step.request.replace(/^\S+/, "GET");
    return {
      name: step.request,
      isWrite,
      ...(isWrite && { readBack }),
      scope,
      hasKey: uses(keyNames),
      hasId: uses(ids),
    };
  });
}

/** What only the sender of a request knows. */
export type Origin = Pick<ExchangeFields, "step" | "round" | "key" | "phase" | "marks" | "after">;

/** Writes an exchange into the records of the run. @returns `undefined` for a write that reached no server. */
export function recordExchange({ observer }: NodeEnv, origin: Origin, sent: Sent): ExchangeFields | undefined {
  const { request, result, attempts, tookMs } = sent;
  const { answer } = result;
  const isUnsent = answer === undefined && !result.mayHaveArrived && attempts === 1;
  if (isUnsent && origin.phase === "load") return undefined;
  const amounts = Object.entries(flatten(request.json ?? null)).flatMap(([path, value]) => {
    const amount = readNumber(value);
    return amount === undefined ? [] : [[path, amount] as const];
  });
  const fields: ExchangeFields = {
    ...origin,
    request: describeRequest(request),
    node: result.node ?? request.url.hostname,
    status: answer?.status ?? 0,
    attempts,
    tookMs,
    leaves: answer === undefined ? {} : readLeaves(answer),
    amounts: Object.fromEntries(amounts),
  };
  observer.point(EXCHANGE_POINT, { exchange: JSON.stringify(fields) });
  return fields;
}

function readLeaves({ json, text }: Content): Leaves {
  if (json !== undefined) return flatten(json);
  return text === "" ? {} : { text: shorten(text) };
}

/** A list may be a set, so it has its length, and the sorted values of each field of its entries. */
function flatten(json: Plain): Leaves {
  const leaves = new Map<string, Leaves[string]>();
  const visit = (path: string, value: Plain): void => {
    if (isObject(value)) for (const [name, part] of Object.entries(value)) visit(`${path}.${name}`, part);
    else if (isList(value)) {
      leaves.set(`${path}.length`, value.length);
      const entries = value.map(flatten);
      for (const field of new Set(entries.flatMap((entry) => Object.keys(entry)))) {
        const values = entries.map((entry) => toCanonicalText(entry[field] ?? null)).sort(byCodeUnit);
        leaves.set(`${path}[]${field.slice("json".length)}`, shorten(`[${values.join()}]`));
      }
    } else leaves.set(path, typeof value === "string" ? shorten(value) : value);
  };
  visit("json", json);
  return Object.fromEntries(leaves);
}

function shorten(text: string): string {
  return text.length <= TEXT_MAX ? text : `${text.slice(0, TEXT_MAX)}… #${crc32(text).toString(16)}`;
}

/** Has a client of the load record its writes. They change the counters and the lists that the auditor reads. */
export function recordWrites(env: NodeEnv, runner: StepRunner, steps: readonly Step[]): void {
  runner.onExchange = (step, names, exchange) => {
    const index = steps.indexOf(step);
    if (index < 0 || isReadRequest(step.request)) return;
    recordExchange(env, { step: index, round: 0, key: names.get("key") as string, phase: "load", marks: [] }, exchange);
  };
}
