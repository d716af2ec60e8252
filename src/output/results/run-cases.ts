import { readAccount } from "../../results/account.ts";
import { stripVTControlCharacters } from "node:util";
import type { ExpectOutcome, FaultOutcome, RunResult } from "../../results/result.ts";
import { findError } from "../../results/findings.ts";
import { isStrictRun, labelWarning, listRuleWarnings, listRunWarnings } from "../../results/warnings.ts";
import { describeViolation } from "../../results/headline.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Verdict } from "../../results/verdict.ts";
import { verdictsOf } from "../../lab/scenario/check-schema.ts";
import { listAccountParts } from "../console/account-lines.ts";
import { joinParts } from "../console/line-budget.ts";
import { formatPrinted } from "../console/failure-lines.ts";
import { PASSED, type Case } from "./test-result.ts";

/** Names of the cases that are no rules. A run and a sweep use the same ones. */
export const CASE_NAMES = {
  end: "runs to its end",
  expect: (text: string) => `expect ${text}`,
  fault: (id: string) => `fault ${id} touches something`,
} as const;

/** Test cases of a run, in the order of the scenario: the run itself, checkers, expectations, faults. */
export function casesOf(result: RunResult): Case[] {
  const scenario = result.scenario as { readonly checks?: unknown; readonly faults?: readonly { id?: unknown }[] };
  return [
    runCase(result),
    ...result.verdicts.map((verdict) => verdictCase(verdict, { checks: scenario.checks, result })),
    ...result.expects.map(expectCase),
    ...result.faults.map((fault, i) => faultCase(fault, faultPath(scenario.faults ?? [], fault.id, i))),
    ...warningCases(result),
  ];
}

function warningCases(result: RunResult): Case[] {
  const warnings = listRunWarnings(result);
  return [...new Set(warnings.map(labelWarning))].map((label) => {
    const texts = warnings.flatMap((warning) => (labelWarning(warning) === label ? warning.text : []));
    return warningCase(label, texts, isStrictRun(result) && result.exitCode !== 0);
  });
}

/** The case for one kind of warning that comes from no rule. It exists only where there is such a warning. */
export function warningCase(name: string, warnings: readonly string[], isStrict: boolean): Case {
  const state = isStrict ? "error" : "skipped";
  return { name, state, kind: "warning", message: warnings.join(" "), details: [], warnings, path: [] };
}

function runCase(result: RunResult): Case {
  const base = { name: CASE_NAMES.end, path: [] };
  if (result.error !== undefined) {
    const { code, message, facts } = result.error;
    const stack = facts["stack"];
    const details = typeof stack === "string" && stack !== "" ? stack.split("\n") : [];
    return { ...base, state: "error", kind: code, message, details };
  }
  const [unproven, ...others] = result.unproven ?? [];
  if (unproven !== undefined)
    return { ...base, state: "error", kind: "inconclusive", message: unproven, details: others };
  if (result.exitCode !== 130 && result.exitCode !== 143) return { ...base, ...PASSED };
  const message = `A signal ended the run at ${formatSeconds(result.endTime)}.`;
  return { ...base, state: "error", kind: "interrupted", message, details: [] };
}

function verdictCase(verdict: Verdict, { checks, result }: { checks: unknown; result: RunResult }): Case {
  const { checker, rule, violation, reason = "" } = verdict;
  const named = Array.isArray(checks) ? checks.findIndex((check) => verdictsOf(check).includes(checker)) : -1;
  const warnings = listRuleWarnings(result, verdict);
  const path = named < 0 ? ["checks"] : ["checks", named];
  const base = { name: checker, path, ...(warnings.length > 0 && { warnings }) };
  switch (verdict.verdict) {
    case "holds":
      return { ...base, ...PASSED };
    case "not-exercised":
      return { ...base, state: "skipped", kind: "not-exercised", message: reason, details: [] };
    case "inconclusive":
      return { ...base, state: "error", kind: "inconclusive", message: reason, details: [`rule ${rule}`] };
    case "violated": {
      const account = readAccount(result);
      const ofMain = account?.main.checker === checker ? account : undefined;
      const seen =
        violation === undefined
          ? []
          : [
              `at ${formatSeconds((ofMain?.moment ?? violation).time)}`,
              `expected ${violation.expected}`,
              `observed ${violation.observed}`,
              ...formatPrinted(violation),
            ];
      const full = violation?.message ?? rule;
      const headline = describeViolation(verdict, result);
      // A program's own words stand for themselves; the general ones of a rule need the details beside them.
      const isOwn = headline !== verdict.headline && ["finally", "clients-succeed"].includes(checker);
      const message = isOwn ? headline : headline === verdict.headline ? `${headline}: ${full}` : full;
      const { stack = [], place } = (violation === undefined ? undefined : findError(result, violation)) ?? {};
      const shown = ofMain && [`✗ ${ofMain.headline}`, ...joinParts(listAccountParts(ofMain))];
      const explained = shown === undefined || shown.length === 1 ? [] : [...shown.map(stripVTControlCharacters), ""];
      const details = [...explained, ...(isOwn ? [full] : []), ...stack, ...seen, `rule ${rule}`];
      return {
        ...base,
        state: "failed",
        kind: "violated",
        message,
        details,
        ...(place === undefined ? {} : { place }),
      };
    }
  }
}

function expectCase(expect: ExpectOutcome, i: number): Case {
  const base = { name: CASE_NAMES.expect(expect.text), path: ["expect", i] };
  if (expect.held) return { ...base, ...PASSED };
  const message = expect.reason ?? "It did not happen.";
  if (expect.undecided === true) return { ...base, state: "error", kind: "inconclusive", message, details: [] };
  return { ...base, state: "failed", kind: "expectation", message, details: [`until ${formatSeconds(expect.at)}`] };
}

function faultCase(fault: FaultOutcome, path: readonly (string | number)[]): Case {
  const base = { name: CASE_NAMES.fault(fault.id), path };
  if (fault.touched > 0) return { ...base, ...PASSED };
  const message = `Fault "${fault.id}" (${fault.kind}) had no effect.`;
  if (fault.optional) return { ...base, state: "skipped", kind: "optional", message, details: [] };
  const when =
    fault.startedAt < 0
      ? `It never started${fault.obstacle === undefined ? "" : `, because ${fault.obstacle}`}.`
      : `It started at ${formatSeconds(fault.startedAt)}.`;
  return { ...base, state: "failed", kind: "inert-fault", message, details: [when] };
}

/** Faults without a name of their own stand where they were written. */
function faultPath(written: readonly { id?: unknown }[], id: string, place: number): (string | number)[] {
  const named = written.findIndex((fault) => fault.id === id);
  return ["faults", named < 0 ? place : named];
}
