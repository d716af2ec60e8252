// The jobs of a suite that repeat one timing with its records, to explain it and to draw it.
import type { FinishedRun } from "../lab/run/run-once.ts";
import { readYaml } from "../lab/scenario/load-yaml.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { findSecrets, maskRun } from "../catalog/find-secrets.ts";
import { writeRun } from "../report/write-run.ts";
import { recheck } from "../plans/generate-plan.ts";
import type { Regression, RunSketch } from "../results/regression.ts";
import type { RunResult } from "../results/result.ts";
import { focusViolation } from "../results/violations.ts";
import { maskTexts } from "../text/secrets/secrets.ts";
import type { Trace } from "../trace/trace.ts";
import { isLossProven, type WorkCount } from "../results/work-counts.ts";
import { leadsRulesOf } from "../lab/scenario/check-schema.ts";
import { examine } from "../examine/examine.ts";
import { readShrinking } from "../results/shrinking.ts";
import { noteUnwritten, type ExplainStorm } from "./storm-story.ts";

/** The options with which the runs of a job are interrupted. */
export interface JobWatch {
  readonly signal: AbortSignal;
}

export interface JobTools extends JobWatch {
  /** Without it, a storm is explained whole. */
  readonly explainStorm?: ExplainStorm | undefined;
}

/** A timing as an ordinary scenario. */
export interface WrittenTiming {
  readonly written: ScenarioInput;
  readonly seed: string;
}

export interface TimelineJob extends WrittenTiming {
  /** Absent without a report. */
  readonly output:
    | { readonly reports: string; readonly name: string | undefined; readonly isBare: boolean }
    | undefined;
  readonly regression?: Regression | undefined;
  readonly isStorm?: true | undefined;
  /** The identity of the violation to explain, where the main failure of the run may be a known one. */
  readonly focus?: string | undefined;
  /** An entry of `checks` in YAML, which fails on the work that was lost or repeated. Its failure has the steps of one id. */
  readonly check?: string | undefined;
  /** The lost and repeated work that the timings of its row have shown. It needs no second proof. */
  readonly confirmedCounts?: readonly WorkCount[];
}

export interface ExplainedTiming {
  /** Masked. */
  readonly result: RunResult;
  readonly report: string | undefined;
}

export function isShrunk({ result }: ExplainedTiming): boolean {
  return readShrinking(result) !== undefined;
}

export async function writeTimeline(
  loaded: LoadedScenario,
  job: TimelineJob,
  tools: JobTools,
): Promise<ExplainedTiming> {
  const { output, regression } = job;
  const run = await explainTiming(loaded, job, tools);
  let result: RunResult = { ...run.result, ...(regression && { regression }) };
  // A replay of this seed compares nothing, and its page must not replace this one.
  const name = regression === undefined ? output?.name : `${output?.name ?? result.scenarioName}-worse`;
  let report: string | undefined;
  try {
    if (output !== undefined && !tools.signal.aborted)
      report = (await writeRun(output.reports, result, run.trace, { ...output, name })).html;
  } catch (error) {
    result = noteUnwritten(result, "The report", error);
  }
  const { regression: _, ...shown } = result;
  return { result: maskRun({ ...run, result: shown }).result, report };
}

async function explainTiming(
  loaded: LoadedScenario,
  job: TimelineJob,
  { signal, explainStorm }: JobTools,
): Promise<FinishedRun> {
  const { seed, output, focus, confirmedCounts } = job;
  const detail = { isForPage: output !== undefined, signal };
  const scenario = withCheck(loaded, job);
  if (job.isStorm === true && explainStorm !== undefined)
    return explainStorm(scenario, { ...detail, origin: loaded, seed, focus, folder: output?.reports });
  const proof = { confirmedCounts, confirmedRules: listProvenRules(scenario, job) };
  const plain = await examine({ ...detail, proof, scenario, seed, keepTrace: true, purpose: "timeline" });
  const run = focus === undefined ? plain : { ...plain, result: focusViolation(plain.result, focus) };
  return examine({ ...detail, run }, "explanation");
}

/** The rule of the job's check, if the timings have already waited for the whole time for its units. */
function listProvenRules({ scenario }: LoadedScenario, { check, confirmedCounts = [] }: TimelineJob): string[] {
  if (check === undefined || !isLossProven(confirmedCounts.filter((count) => count.check === check))) return [];
  // The check is the last entry.
  const entries = scenario.checks === "all" ? [] : scenario.checks.slice(-1);
  return entries.flatMap(leadsRulesOf).map(({ name }) => name);
}

function withCheck(loaded: LoadedScenario, { written, check }: TimelineJob): LoadedScenario {
  if (check === undefined) return recheck(loaded, written);
  const input = { ...written, checks: [written.checks ?? "all", readYaml(check).value].flat() };
  // A mask in place of a secret may have spoiled the check.
  return recheck(loaded, checkScenario(input, loaded.scenario.catalog).loaded?.input ?? written);
}

export async function sketchTiming(
  loaded: LoadedScenario,
  { written, seed, regression }: WrittenTiming & { readonly regression: Regression },
  { signal }: JobWatch,
): Promise<RunSketch> {
  const { sketchRun } = await import("../report/model/sketch.ts");
  const options = { seed, keepTrace: true, strict: false, signal, purpose: "timeline" } as const;
  const { result, trace } = await examine({ ...options, scenario: recheck(loaded, written) });
  const run = { result, trace: trace as Trace };
  return maskTexts(sketchRun(run, regression), findSecrets(run).mask);
}
