// The findings of a search: for each failure signature, one of its runs, shrunk and explained.
import { isStartOrder, recheck, withoutWrittenFaults } from "../../runner/plans/generate-plan.ts";
import type { Survey } from "../../runner/survey/survey.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { explainRun } from "../../runner/explain-run.ts";
import type { Failure } from "../findings/failure.ts";
import { takeFailedRun } from "../findings/failed-runs.ts";
import { findHarshness, type Harshness } from "../findings/harshness.ts";
import { NON_DETERMINISTIC } from "../findings/judges.ts";
import { runExclusively } from "../../runner/run-alone.ts";
import { shrinkFailure, type Finding, type ShrinkLimits } from "../shrink/finding.ts";
import { compareFamilies, findFamily } from "../strategies/sites/families.ts";
import type { SweepResult } from "./result.ts";
import { createJudge, findStrategy, type SweepSource } from "./run-batch.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";
import { RunIndex } from "./plan.ts";
import { isRepetition } from "../shrink/candidates.ts";
import { findMildFamily } from "../strategies/sites/variations.ts";

const SHRINK_RUNS = 200;
/** A run that keeps more faults than these failed by a coincidence, so other runs of its signature are shrunk too. */
const FAULTS_WANTED = 3;
const FAILURES_TRIED = 3;

export interface SearchFinding extends Finding {
  /** The run of the search that it comes from. */
  readonly failure: Failure;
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

/**
 * Shrinks the first run of a signature, which a search can begin while it goes on. Other runs are shrunk too if they have a
 * milder family than the result, or if that keeps many faults.
 *
 * @param shrink  Returns `undefined` for a run that does not fail so again.
 */
export async function chooseFinding<Found extends SearchFinding>(
  failures: readonly Failure[],
  signature: string,
  shrink: (failure: Failure) => Promise<Found | undefined>,
): Promise<Found | undefined> {
  const first = failures.find(({ fingerprint }) => fingerprint === signature) as Failure;
  const count = ({ input }: Finding): number => input.faults?.length ?? 0;
  const isLarge = (finding: Finding): boolean => count(finding) > FAULTS_WANTED && !isRepetition(finding.input);
  let best = await shrink(first);
  const others = listMildestFirst(failures, signature).filter(
    (failure) => failure !== first && failure.harshness === first.harshness,
  );
  for (const failure of others.slice(0, FAILURES_TRIED - 1)) {
    const isMilder =
      best !== undefined && count(best) > 0 && compareFamilies(failure.family ?? "mixed", best.family) < 0;
    if (best !== undefined && !isMilder && !isLarge(best)) break;
    const finding = await shrink(failure);
    if (finding === undefined) continue;
    const isBetter = best === undefined || (isMilder && !isLarge(finding)) || count(finding) < count(best);
    if (isBetter) best = finding;
  }
  return best;
}

/**
 * Finds the further causes of a signature in a cluster. The first run of each other harshness is shrunk, and counts if it then
 * still differs in that from the findings before it.
 */
export async function listFurtherFindings<Found extends SearchFinding>(
  failures: readonly Failure[],
  first: Found,
  shrink: (failure: Failure) => Promise<Found | undefined>,
): Promise<Found[]> {
  const further: Found[] = [];
  const isKnown = (harshness: Harshness): boolean =>
    [first, ...further].some(({ input }) => findHarshness(input) === harshness);
  const tried = new Set([first.failure.harshness]);
  for (const failure of failures) {
    const { fingerprint, harshness } = failure;
    if (fingerprint !== first.failure.fingerprint || harshness === undefined) continue;
    if (tried.has(harshness) || isKnown(harshness)) continue;
    tried.add(harshness);
    const finding = await shrink(failure);
    if (finding !== undefined && !isKnown(findHarshness(finding.input))) further.push(finding);
  }
  return further;
}

export interface ShrinkRunOptions extends ShrinkLimits {
  readonly name?: string | undefined;
  /** Called when the shrinking is over, and the explaining run begins. */
  readonly onExplain?: () => void;
}

/** Shrinks and explains one failed run of a search. */
export async function shrinkRun(
  source: SweepSource,
  failure: Failure,
  { runs = SHRINK_RUNS, onExplain, ...options }: ShrinkRunOptions = {},
): Promise<SearchFinding | undefined> {
  const { seed, fingerprint: signature } = failure;
  const index = new RunIndex(source.plan).resolveScenario(failure.place);
  const loaded = source.scenarios[index] as LoadedScenario;
  if (failure.recipe !== undefined) {
    onExplain?.();
    const finding = await (await import("../shrink/pair-finding.ts")).createPairFinding(loaded, failure, options.name);
    const { schedule } = failure.recipe;
    let family: SearchFamily = "collisions";
    if (schedule.type === "interrupt") family = schedule.by === "kill" ? "kills" : "losses";
    return finding && { ...finding, failure, family, run: await explainRun(finding.run) };
  }
  const strategy = await findStrategy(source, index);
  const { trial, confirmation } = takeFailedRun(loaded, failure) ?? {
    trial: await runExclusively(() => strategy.run({ seed })),
  };
  const searched = { template: withoutWrittenFaults(loaded), survey: source.plan.scenarios[index]?.survey as Survey };
  const judge = createJudge(source);
  const settings = { ...options, seed, judge, signature, searched, runs, known: confirmation };
  const finding = await shrinkFailure(trial.written(), settings);
  if (finding === undefined) return undefined;
  onExplain?.();
  const faults = finding.input.faults?.filter((fault) => !isStartOrder(fault)) ?? [];
  const family =
    faults.length > 0
      ? findFamily(faults, loaded.scenario.catalog.faultKinds)
      : findMildFamily(recheck(loaded, finding.input), searched);
  return { ...finding, failure, family, run: await explainRun(finding.run) };
}
