// Turns a request of a workload's steps, with its answer, into an exchange of the audit.
import { toCanonicalText } from "../../../data/exact-json.ts";
import { byCodeUnit, isRecord, type Plain } from "../../../data/plain.ts";
import type { Leaves } from "../../../history/promises/audit.ts";
import { readNumber } from "../../../history/promises/counters.ts";
import { EXCHANGE_POINT, type ExchangeFields } from "../../../lab/checkers/history/audit-log.ts";
import { crc32 } from "../../../ports/crc32.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Content } from "../content.ts";
import { isList } from "../values.ts";
import { isReadStep } from "../workload/operations.ts";
import { describeRequest } from "../workload/request.ts";
import type { Exchange as Sent, StepRunner } from "../workload/step-runner.ts";
import type { Step } from "../workload/steps.ts";

/** A longer text is stored as its start and a checksum. */
const TEXT_MAX = 80;
/** Stands for an error in the body of an answer. */
const FAILED_STATUS = 500;

/** What only the sender of a request knows. */
export type Origin = Pick<ExchangeFields, "step" | "round" | "key" | "phase" | "marks" | "after"> &
  Partial<Pick<ExchangeFields, "resent" | "repeats" | "entries" | "isPage" | "status">>;

/** The error in an answer with the status 200, as JSON-RPC and GraphQL give it, without the values that it quotes. */
export function findError(answer: Content | undefined): string | undefined {
  const { json = null, status = 0 } = answer ?? {};
  const error = isRecord(json) && status < 300 ? (json["error"] ?? json["errors"]) : undefined;
  const isError = Boolean(error) && !(isList(error) && error.length === 0);
  return isError ? JSON.stringify(error).replace(/[\w-]*\d[\w-]*/g, "*") : undefined;
}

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
    status: origin.status ?? (findError(answer) === undefined ? (answer?.status ?? 0) : FAILED_STATUS),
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
  return text === "" ? {} : { text: truncateWithChecksum(text) };
}

/** A list may be a set, so it has its length, and the sorted values of each field of its entries. */
function flatten(json: Plain): Leaves {
  const leaves = new Map<string, Leaves[string]>();
  const visit = (path: string, value: Plain): void => {
    if (isRecord(value)) for (const [name, part] of Object.entries(value)) visit(`${path}.${name}`, part);
    else if (isList(value)) {
      leaves.set(`${path}.length`, value.length);
      const entries = value.map(flatten);
      for (const field of new Set(entries.flatMap((entry) => Object.keys(entry)))) {
        const values = entries.map((entry) => toCanonicalText(entry[field] ?? null)).sort(byCodeUnit);
        leaves.set(`${path}[]${field.slice("json".length)}`, truncateWithChecksum(`[${values.join()}]`));
      }
    } else leaves.set(path, typeof value === "string" ? truncateWithChecksum(value) : value);
  };
  visit("json", json);
  return Object.fromEntries(leaves);
}

function truncateWithChecksum(text: string): string {
  return text.length <= TEXT_MAX ? text : `${text.slice(0, TEXT_MAX)}… #${crc32(text).toString(16)}`;
}

/**
 * Has a client of the load record its writes. They change the counters and the lists that the auditor reads.
 *
 * @param first  The index of its first step among those of all audited workloads.
 */
export function recordWrites(
  env: NodeEnv,
  runner: StepRunner,
  { steps, first }: { readonly steps: readonly Step[]; readonly first: number },
): void {
  const audited = steps.filter(isAudited);
  runner.onExchange = (step, names, exchange) => {
    const index = audited.indexOf(step);
    if (index < 0 || isReadStep(step)) return;
    const key = names.get("key") as string;
    recordExchange(env, { step: first + index, round: 0, key, phase: "load", marks: [] }, exchange);
  };
}

export function isAudited({ audit }: Pick<Step, "audit">): boolean {
  return audit !== false;
}
