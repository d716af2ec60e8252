import { describeChecks } from "../../report/words.ts";
import { inspect } from "node:util";
import { nearest } from "../../text/nearest.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { RunResult } from "../../results/result.ts";
import type { Verdict } from "../../results/verdict.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { formatWarning, listWarnings } from "../../results/warnings.ts";
import type { Warning } from "../../results/warning-kinds.ts";

/** The return value of `runScenario`, or its result, as assertions take it. Records let a failure name its causes. */
export type JudgedRun = FinishedRun | RunResult;

export function finishedRun(run: unknown): FinishedRun {
  const value = (run ?? {}) as { readonly result?: unknown; readonly verdicts?: unknown };
  if (Array.isArray(value.verdicts)) return { result: run as RunResult };
  if (Array.isArray((value.result as { verdicts?: unknown } | undefined)?.verdicts)) return run as FinishedRun;
  throw new TypeError(`Invalid run of type ${typeof run}; expected the return value of runScenario, or its result.`);
}

/**
 * The verdict of a rule, by the name of its checker or the number of its invariant.
 *
 * @throws {Error} when the run judged no such rule, with what it judged.
 * @throws {TypeError} for what is no name, as plain JavaScript may pass.
 */
export function verdictOf(result: RunResult, rule: string): Verdict {
  const { verdicts, scenario, scenarioName } = result;
  if (typeof (rule as unknown) !== "string")
    throw new TypeError(`Invalid rule ${inspect(rule)}; expected its name, such as "election-safety".`);
  const isMeant = ({ checker, invariant }: Verdict): boolean =>
    checker === rule || (invariant !== "" && invariant === rule);
  const { checks = "all" } = scenario as ScenarioInput;
  const found =
    verdicts.find(isMeant) ?? ([checks].flat().includes("all") ? notApplying(result).find(isMeant) : undefined);
  if (found !== undefined) return found;
  const names = verdicts.flatMap(({ checker, invariant }) => (invariant === "" ? [checker] : [checker, invariant]));
  const near = nearest(rule, names);
  const judged = verdicts.map(({ checker, invariant }) => (invariant === "" ? checker : `${checker} (${invariant})`));
  throw new Error(
    `The run of ${scenarioName} did not check a rule ${JSON.stringify(rule)}.` +
      `${near === undefined ? "" : ` Did you mean ${JSON.stringify(near)}?`}\n  ` +
      `Checked rules: ${judged.length === 0 ? "none" : judged.join(", ")}. The scenario selects them under checks.`,
  );
}

/** Verdicts for the rules that `checks: all` leaves out of a run. */
function notApplying(result: RunResult): Verdict[] {
  return findRunCatalog(result).checkers.map(({ name, invariant, rule, title, unexercised }) => ({
    checker: name,
    invariant,
    rule,
    title,
    judged: 0,
    verdict: "not-exercised",
    reason: unexercised ?? "it applies to no program of the run",
  }));
}

export function verdictText({ verdict, judged, reason, violation }: Verdict): string {
  if (violation !== undefined) return `failed: ${violation.message}`;
  if (verdict === "holds") return `passed, ${describeChecks(judged)}`;
  return `was ${verdict === "inconclusive" ? verdict : "not exercised"}: ${reason ?? "it had nothing to check"}`;
}

const printed = new WeakSet<Warning>();

/**
 * Prints the warnings of a run that a test accepts, once each. Every test runner shows them beside the test.
 *
 * @param asserted  The only rules that the test asks about. The warnings of other rules are left out.
 */
export function printWarnings(result: RunResult, asserted?: readonly Verdict[]): void {
  for (const warning of listWarnings(result)) {
    const isWanted = warning.rule === undefined || (asserted?.some(({ checker }) => checker === warning.rule) ?? true);
    if (!isWanted || printed.has(warning)) continue;
    printed.add(warning);
    console.warn(
      createMask({ result })(`${result.scenarioName} (seed ${result.seed}): warning of ${formatWarning(warning)}`),
    );
  }
}
