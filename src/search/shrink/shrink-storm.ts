// Every command tells of a failed storm through this file: a table, a plan, a sweep and a test. The storm is shrunk first, and only the
// shrunk run is explained, so no story has to guess which of many faults mattered.
import { mkdir } from "node:fs/promises";
import { generatePlan } from "../../examine/draw-faults.ts";
import { examine } from "../../examine/examine.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { isAuditAlone } from "../../lab/scenario/auditor.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import { createAuditInput } from "../../plans/assumed-promises.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { isHopelessStart } from "../../results/findings.ts";
import { readAccount } from "../../results/account.ts";
import type { RunResult } from "../../results/result.ts";
import { focusViolation, identifyViolation, listViolations } from "../../results/violations.ts";
import { judgeViolation } from "../../runner/failures/judges.ts";
import { withFaultIds } from "../../sim/faults/registry.ts";
import { noteUnwritten, type ExplainStorm, type StormOptions } from "../../suite/storm-story.ts";
import { join } from "../../text/paths.ts";
import { findExtension } from "../findings/shrunk-file.ts";
import type { Finding, ShrinkLimits } from "./finding.ts";

export const explainStorm: ExplainStorm = async (storm, options) => {
  const { origin, seed, folder, focus, signal, isForPage } = options;
  const written = await generatePlan(storm, seed);
  const first = options.known?.trace === undefined ? await repeat(written, options) : options.known;
  // A signal has cut the repetition short.
  const whole = first.result.outcome === "interrupted" ? (options.known ?? first) : first;
  const failed = focus === undefined ? whole : { ...whole, result: focusViolation(whole.result, focus) };
  const finding = await shrinkStorm(written, failed, options);
  const run = await examine({ run: finding?.run ?? failed, isForPage, signal }, "explanation");
  if (finding === undefined) return run;
  const result = { ...run.result, ...(origin.source && { source: origin.source }) };
  if (folder === undefined) return { ...run, result };
  const name = `${origin.scenario.name.slice(0, 50)}-storm-${seed.split(".").at(-1) ?? ""}`;
  try {
    const { writeScenario } = await import("./write-finding.ts");
    await mkdir(folder, { recursive: true });
    const file = await writeScenario(join(folder, name + findExtension(origin)), finding.input, origin);
    const shrunkFrom = origin.source && { shrunkFrom: origin.source.path };
    return { ...run, result: { ...result, source: { ...origin.source, ...file }, ...shrunkFrom } };
  } catch (error) {
    return { ...run, result: noteUnwritten(result, "The shrunk scenario", error) };
  }
};

/**
 * Shrinks a run to the faults that its main failure needs. The limit counts simulated events, so every machine gets the same result.
 *
 * @param written  The storm with its faults written out.
 * @returns `undefined` if no rule has failed, or if it has no generated fault.
 */
export async function shrinkStorm(
  written: LoadedScenario,
  failed: FinishedRun,
  options: Pick<StormOptions, "origin" | "focus" | "signal" | "runs"> & Pick<ShrinkLimits, "onStep">,
): Promise<Finding | undefined> {
  const { origin, signal, runs } = options;
  const { result, trace } = failed;
  const main = result.error === undefined && !isHopelessStart(result) ? readAccount(result)?.main : undefined;
  const generated = listTestedFaults(written.input).filter(({ optional }) => optional === true);
  if (main === undefined || trace === undefined || generated.length === 0) return undefined;
  const violations = listViolations(result);
  const sought = violations.find((own) => own.identity === options.focus);
  const identity = sought?.identity ?? identifyViolation(main.checker, main.violation);
  // Promises may be judged in a second run. The trials then need only that one.
  const isOfOtherRun = (sought ?? main).violation.facts?.isOfOtherRun === true;
  const isOfAudit = isOfOtherRun || isAuditAlone(recheck(written, result.scenario as ScenarioInput).scenario);
  const subject = isOfAudit ? recheck(written, createAuditInput(written)) : written;
  const ids = withFaultIds(subject.scenario.faults).map(({ id }) => id);
  const named = recheck(subject, {
    ...subject.input,
    faults: subject.input.faults?.map((fault, i) => ({ ...fault, id: ids[i] })),
  });
  const ownIds = withFaultIds(origin.scenario.faults).map(({ id }) => id);
  const { shrinkFailure } = await import("./finding.ts");
  const finding = await shrinkFailure(named, {
    seed: result.seed,
    judge: judgeViolation(identity),
    known: isOfOtherRun ? undefined : { result, trace },
    name: origin.scenario.name,
    goal: "cause",
    limitsEvents: true,
    runs,
    onStep: options.onStep,
    writtenIds: ids.filter((id, i) => ownIds.includes(id) || written.input.faults?.[i]?.optional !== true),
    signal,
  });
  const isShown = finding !== undefined && listViolations(finding.run.result).some((own) => own.identity === identity);
  if (finding === undefined || !isShown) return undefined;
  // The settings that the seed has drawn are still the same.
  const input = { ...finding.input, ...(written.input.drawn && { drawn: written.input.drawn }) };
  const shown = { ...focusViolation(finding.run.result, identity), scenario: input as RunResult["scenario"] };
  return { ...finding, input, run: { ...finding.run, result: shown } };
}

function repeat(scenario: LoadedScenario, { seed, signal }: StormOptions): Promise<FinishedRun> {
  return examine({ scenario, seed, keepTrace: true, purpose: "shrinking", ...(signal && { signal }) });
}
