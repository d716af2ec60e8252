// The findings of a search: for each failure signature, its mildest run, shrunk and explained.
import type { RunResult } from "../../trace/result.ts";
import { isStartOrder } from "../plan/generate-plan.ts";
import type { Survey } from "../plan/survey.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import { explainRun } from "./explain-run.ts";
import type { Failure } from "./failure.ts";
import { NON_DETERMINISTIC } from "./judges.ts";
import { alone } from "./run-alone.ts";
import { shrinkFailure, type Finding, type ShrinkLimits } from "./shrink/finding.ts";
import { compareFamilies, findFamily } from "./sites/families.ts";
import { scenarioAt, type SweepResult } from "./sweep/result.ts";
import { createJudge, findStrategy, type SweepSource } from "./sweep/run-batch.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";

const SHRINK_RUNS = 200;
/** A run that keeps more faults than these failed by a coincidence, so other runs of its signature are shrunk too. */
const FAULTS_WANTED = 3;
const FAILURES_TRIED = 3;

export interface SearchFinding extends Finding {
  /** The run of the search that it comes from, and the scenario that was searched. */
  readonly failure: Failure;
  readonly template: LoadedScenario;
  /** The family of the faults that remain. */
  readonly family: SearchFamily;
}

/** The signatures that can be shrunk. Two runs that differ have no failure to keep. */
export function listSignatures({ groups }: SweepResult): string[] {
  return groups.flatMap(({ fingerprint, isSecondary }) =>
    isSecondary === true || fingerprint === NON_DETERMINISTIC ? [] : fingerprint,
  );
}

/** The failures with a signature: mild families first, and then short runs. */
export function listMildestFirst(failures: readonly Failure[], signature: string): Failure[] {
  return failures
    .filter(({ fingerprint }) => fingerprint === signature)
    .sort(
      (a, b) => compareFamilies(a.family ?? "mixed", b.family ?? "mixed") || a.records - b.records || a.place - b.place,
    );
}

interface FindingOptions extends ShrinkLimits {
  readonly source: SweepSource;
  readonly result: SweepResult;
  /** Names that other findings have. */
  readonly taken?: readonly string[];
}

/** @returns `undefined` if no run of the signature fails so again. */
export async function createFinding(signature: string, options: FindingOptions): Promise<SearchFinding | undefined> {
  const { result, signal, taken = [] } = options;
  const count = ({ input }: Finding): number => input.faults?.length ?? 0;
  let best: SearchFinding | undefined;
  for (const failure of listMildestFirst(result.failures, signature).slice(0, FAILURES_TRIED)) {
    const finding = await shrinkRun(failure, options);
    if (finding !== undefined && (best === undefined || count(finding) < count(best))) best = finding;
    if (best !== undefined && (count(best) <= FAULTS_WANTED || signal?.aborted === true)) break;
  }
  if (best === undefined) return undefined;
  const { name } = best.input;
  const input = taken.includes(name) ? { ...best.input, name: `${name.slice(0, 61)}-${taken.length + 1}` } : best.input;
  const named = { ...best.run.result, scenarioName: input.name, scenario: input as RunResult["scenario"] };
  return { ...best, input, run: await explainRun({ ...best.run, result: named }) };
}

async function shrinkRun(failure: Failure, options: FindingOptions): Promise<SearchFinding | undefined> {
  const { source, result, runs = SHRINK_RUNS, signal, onStep } = options;
  const { seed, fingerprint: signature } = failure;
  const index = scenarioAt(result, failure);
  const template = source.scenarios[index] as LoadedScenario;
  const strategy = await findStrategy(source, index);
  const { written } = await alone(() => strategy.run({ seed }));
  const searched = { template, survey: result.plan.scenarios[index]?.survey as Survey };
  const judge = createJudge(source);
  const finding = await shrinkFailure(written(), { seed, judge, signature, searched, runs, signal, onStep });
  const faults = finding?.input.faults?.filter((fault) => !isStartOrder(fault)) ?? [];
  return finding && { ...finding, failure, template, family: findFamily(faults, template.scenario.catalog.faultKinds) };
}
