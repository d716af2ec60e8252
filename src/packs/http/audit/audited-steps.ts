// What the auditor knows about the steps of a workload before it sends them.
import { isRecord, type Plain } from "../../../data/plain.ts";
import type { AuditedStep, Scope } from "../../../history/promises/audit.ts";
import { isPath } from "../content.ts";
import { listPlaceholders } from "../values.ts";
import { isReadStep } from "../workload/operations.ts";
import { findStepsForKeys, listKeptNames } from "../workload/step-names.ts";
import type { Step } from "../workload/steps.ts";

const LOGIN_ROUTE = /log-?in|sign-?in|auth|session|token/i;

/** True for a step that gets a token for the headers of other steps, or that is named like a login, which may set a cookie. */
export function isLogin(step: Step, all: readonly Step[]): boolean {
  const inHeaders = all.flatMap(({ headers = {} }) =>
    Object.entries(headers).flatMap(([name, value]) => (/^if-/i.test(name) ? [] : listPlaceholders(value))),
  );
  const keepsToken = Object.entries(step.keep ?? {}).some(([name, path]) => isPath(path) && inHeaders.includes(name));
  const hasData = listPlaceholders(listDataParts(step)).some((name) => ["key", "n"].includes(name));
  return !hasData && (keepsToken || (LOGIN_ROUTE.test(step.request) && !isReadStep(step)));
}

/** The parts of a request that select or carry data. The `id` of JSON-RPC only pairs it with its answer. */
function listDataParts({ request, json = null, body = "", form = {}, multipart = {} }: Step): Plain {
  const payload = isRecord(json) && "jsonrpc" in json ? (json["params"] ?? null) : json;
  return [request, payload, body, form, multipart];
}

export function describeSteps(steps: readonly Step[], setup: readonly Step[]): Omit<AuditedStep, "members">[] {
  const keyNames = ["key", ...listKeptNames([...findStepsForKeys(setup)])];
  const roundNames = ["n", "uuid", ...listKeptNames(steps)];
  return steps.map((step) => {
    const { keep = {}, headers = {} } = step;
    const logsIn = isLogin(step, steps);
    const isWrite = logsIn || !isReadStep(step);
    // A header of a read, such as an id for tracing, selects no data.
    const used = listPlaceholders([listDataParts(step), isWrite ? headers : null]);
    const uses = (names: readonly string[]): boolean => names.some((name) => used.includes(name));
    const scope: Scope = uses(roundNames) ? "round" : uses(keyNames) ? "key" : "all";
    const ids = ["uuid", ...Object.keys(keep).filter((name) => listPlaceholders(keep[name]).includes("uuid"))];
    const readBack = step.request.replace(/^\S+/, "GET");
    return {
      name: step.request,
      isWrite,
      ...(logsIn && { isLogin: true }),
      ...(isWrite && { readBack }),
      scope,
      hasKey: uses(keyNames),
      hasId: uses(ids),
    };
  });
}
