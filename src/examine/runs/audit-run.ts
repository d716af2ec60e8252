// The second run of a scenario whose own checks could see the auditor's writes. It has the same seed and faults, and judges only the
// promises. If only it fails, it is the run that is shown. Otherwise its verdicts join those of the first run.
import { exitCodeOf } from "../../lab/run/outcome.ts";
import type { RunExtension, Steering } from "../../lab/run/extension.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { chooseAuditedLoads } from "../../lab/run/audited-load.ts";
import { asChecked, withWarnings } from "../../lab/run/warnings.ts";
import { hasAuditor } from "../../lab/scenario/auditor.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { createAuditInput } from "../../plans/assumed-promises.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { isPromiseRule } from "../../results/promises.ts";
import type { RunResult } from "../../results/result.ts";
import { isHopelessStart } from "../../results/findings.ts";
import { isViolated, type Violation } from "../../results/verdict.ts";
import { listViolationsOf, withViolations } from "../../results/violations.ts";
import { listWarnings } from "../../results/warnings.ts";
import type { RunOptions } from "../run-spec.ts";

type Simulate = (loaded: LoadedScenario, options: RunOptions) => Promise<FinishedRun>;

/** False for a run that has the auditor itself, that gets no further runs, or that matters only for another rule. */
export function needsAuditRun({ scenario }: LoadedScenario, options: RunOptions): boolean {
  const { soughtRule } = options.proof ?? {};
  if (scenario.promises === undefined || hasAuditor(scenario) || "createOtherRuns" in options) return false;
  return (soughtRule === undefined || isPromiseRule(soughtRule)) && chooseAuditedLoads(scenario).type === "audited";
}

export async function runAndAudit(
  loaded: LoadedScenario,
  options: RunOptions,
  simulate: Simulate,
): Promise<FinishedRun> {
  let steering: Steering | undefined;
  const watchFaults: RunExtension = () => ({ connect: (own) => (steering = own) });
  const first = await simulate(loaded, { ...options, extensions: [...(options.extensions ?? []), watchFaults] });
  const { outcome, error, scenario } = first.result;
  // The failure of the first run may be a known one, which must not hide a broken promise.
  const isOver = outcome === "violated" && (options.signal?.aborted === true || isHopelessStart(first.result));
  if (isOver || outcome === "interrupted" || error !== undefined) return first;

  // A script has written its faults into the scenario already.
  const input = scenario as ScenarioInput;
  const { faults: listed = [] } = input;
  const added = steering?.writtenFaults.filter(({ id }) => !listed.some((fault) => fault.id === id)) ?? [];
  const whole = added.length === 0 ? input : { ...input, faults: [...listed, ...added] };
  const { seed, signal, strict, keepTrace, keptMax, isForPage, notesOrigins, timeoutFactor } = options;
  const detail = Object.entries({ signal, strict, keepTrace, keptMax, isForPage, notesOrigins, timeoutFactor });
  const audit = await simulate(recheck(loaded, createAuditInput(recheck(loaded, whole))), {
    ...Object.fromEntries(detail.filter(([, value]) => value !== undefined)),
    seed,
    purpose: "audit",
  });
  if (outcome === "violated") return { ...first, result: addViolations(first.result, audit.result) };
  if (audit.result.outcome === "violated" || audit.result.outcome === "interrupted") return audit;
  return { ...first, result: addVerdicts(first.result, audit.result) };
}

/** Their records are those of the other run. */
function addViolations(own: RunResult, audit: RunResult): RunResult {
  const detach = ({ related: _, steps: __, repeats: ___, ...violation }: Violation): Violation => ({
    ...violation,
    record: -1,
    facts: { check: "", isOfOtherRun: true },
  });
  const broken = audit.verdicts.filter(isViolated);
  const added = broken.map((verdict) => withViolations(verdict, listViolationsOf(verdict).map(detach)));
  return { ...own, verdicts: [...own.verdicts, ...added] };
}

function addVerdicts(own: RunResult, audit: RunResult): RunResult {
  const isChecked = audit.verdicts.some(({ verdict }) => verdict === "holds");
  const judged = { ...own, verdicts: [...own.verdicts, ...audit.verdicts] };
  const warnings = listWarnings(audit).filter(({ kind }) => kind === "rule");
  const result = withWarnings(isChecked ? asChecked(judged) : judged, warnings);
  const isOpen = result.outcome === "holds" && audit.verdicts.some(({ verdict }) => verdict === "inconclusive");
  return isOpen ? { ...result, outcome: "inconclusive", exitCode: exitCodeOf("inconclusive") } : result;
}
