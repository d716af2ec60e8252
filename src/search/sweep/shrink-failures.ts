// The findings of a search: for each failure signature, one of its runs, shrunk and explained.
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import { recheck, withoutWrittenFaults } from "../../plans/generate-plan.ts";
import type { Survey } from "../../survey/survey.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { examine } from "../../examine/examine.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import { takeFailedRun, type FailedRun } from "../findings/failed-runs.ts";
import { haveSameDisruptions } from "../findings/groups.ts";
import { createRerun } from "../../runner/failures/trial.ts";
import { isExplained } from "../strategies/disruptions.ts";
import { judgeSeed } from "./judge-seed.ts";
import { NON_DETERMINISTIC } from "../../runner/failures/judges.ts";
import { shrinkFailure, type Finding, type FindingOptions, type ShrinkLimits } from "../shrink/finding.ts";
import { compareFamilies } from "../../sim/faults/actions.ts";
import { findFamily } from "../../plans/fault-family.ts";
import type { SweepResult } from "./result.ts";
import { createJudge, findStrategy, type SweepSource } from "./run-batch.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";
import { RunIndex } from "./plan.ts";
import { isRepetition } from "../shrink/candidates.ts";
import { findMildFamily } from "../../plans/variations.ts";

/** Where no limit on events applies. */
const SHRINK_RUNS = 200;
/** A run that keeps more faults than these failed by a coincidence, so other runs of its signature are shrunk too. */
const FAULTS_WANTED = 3;
const FAILURES_TRIED = 3;
/** Limit on the runs that are shrunk for further causes of one signature, and for hidden rules. */
const CAUSES_TRIED = 3;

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
 * Shrinks the first run of a signature, which a search can begin while it goes on. Other runs are shrunk too if the result keeps many
 * faults, or if they promise a simpler finding.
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
  const isOfService = first.disruptions === undefined;
  let best = await shrink(first);
  const others = listMildestFirst(failures, signature).filter(
    (failure) => failure !== first && failure.harshness === first.harshness,
  );
  for (const failure of others.slice(0, FAILURES_TRIED - 1)) {
    const isMilder = best !== undefined && mayBeSimpler(failure, best);
    if (best !== undefined && !isMilder && !isLarge(best)) break;
    const finding = await shrink(failure);
    if (finding === undefined) continue;
    const winsAsMilder = isOfService && isMilder && !isLarge(finding);
    if (best === undefined || winsAsMilder || count(finding) < count(best)) best = finding;
  }
  return best;
}

/**
 * True for a run of a milder family than the finding. The trials of a cluster are expensive, so there one fault is simple enough.
 * A run that the finding's causes do not explain may show another bug, and must not replace it.
 */
function mayBeSimpler({ family = "mixed", disruptions }: Failure, finding: SearchFinding): boolean {
  const { faults = [] } = finding.input;
  if (compareFamilies(family, finding.family) >= 0) return false;
  if (disruptions === undefined) return faults.length > 0;
  const hasSeveralFaults = listTestedFaults({ faults }).length > 1;
  return hasSeveralFaults && isExplained(disruptions, finding.state?.causes ?? []);
}

/** What distinguishes a further finding from the first one of its run's signature. */
export type Focus = Pick<FindingOptions, "rule" | "knownCauses">;

/**
 * Finds the further causes of a signature in a cluster. A run is shrunk if it lacks something that each finding so far needs, and
 * counts if it then still does.
 *
 * @param shrink  May return `undefined` for a known cause.
 */
export async function listFurtherCauses<Found extends SearchFinding>(
  failures: readonly Failure[],
  first: Found,
  shrink: (failure: Failure, focus: Focus) => Promise<Found | undefined>,
): Promise<Found[]> {
  const further: Found[] = [];
  const tried = [first.failure];
  const alike = failures.filter(({ fingerprint }) => fingerprint === first.failure.fingerprint);
  const countKinds = ({ disruptions = [] }: Failure): number => disruptions.length;
  for (const failure of alike.sort((a, b) => countKinds(a) - countKinds(b) || a.place - b.place)) {
    const knownCauses = [first, ...further].flatMap(({ state }) => state?.causes ?? []);
    const { disruptions } = failure;
    if (disruptions === undefined || isExplained(disruptions, knownCauses)) continue;
    if (tried.length > CAUSES_TRIED || tried.some((other) => haveSameDisruptions(other, failure))) continue;
    tried.push(failure);
    const finding = await shrink(failure, { knownCauses });
    // A worker may have begun with this run, before any cause was known.
    const isKnown = finding?.state?.causes.some((cause) => isExplained(cause, knownCauses));
    if (finding !== undefined && isKnown !== true) further.push(finding);
  }
  return further;
}

/**
 * Finds the bugs behind rules that only ever failed after another one. Such a rule is a consequence if it also fails in the small
 * scenario of a finding. Otherwise its first run is shrunk for that rule.
 */
export async function listHiddenRules<Found extends SearchFinding>(
  { failures, groups }: SweepResult,
  findings: readonly Found[],
  shrink: (failure: Failure, focus: Focus) => Promise<Found | undefined>,
): Promise<Found[]> {
  const hidden: Found[] = [];
  for (const { isSecondary, fingerprint, what } of groups) {
    const [rule] = what;
    const hasBroken = ({ run }: Found): boolean =>
      run.result.verdicts.some(({ checker, violation }) => checker === rule && violation !== undefined);
    const failure = failures.find(({ also }) => also?.some((one) => one.rule === rule && one.isApart));
    if (isSecondary !== true || failure === undefined || [...findings, ...hidden].some(hasBroken)) continue;
    const finding = hidden.length < CAUSES_TRIED ? await shrink(failure, { rule }) : undefined;
    if (finding !== undefined) hidden.push({ ...finding, failure: { ...failure, fingerprint, what } });
  }
  return hidden;
}

export interface ShrinkRunOptions extends ShrinkLimits, Focus, Pick<FindingOptions, "name" | "earlier"> {
  /** The failed run as a scenario, which saves a repetition of its seed. */
  readonly input?: ScenarioInput | undefined;
  /** Called when the shrinking is over, and the explaining run begins. */
  readonly onExplain?: () => void;
}

/** Shrinks and explains one failed run of a search. */
export async function shrinkRun(
  source: SweepSource,
  failure: Failure,
  { onExplain, input, ...options }: ShrinkRunOptions = {},
): Promise<SearchFinding | undefined> {
  const { seed, symptom: signature = failure.fingerprint } = failure;
  const index = new RunIndex(source.plan).resolveScenario(failure.place);
  const loaded = source.scenarios[index] as LoadedScenario;
  if (failure.recipe !== undefined) {
    onExplain?.();
    const finding = await (await import("../shrink/pair-finding.ts")).createPairFinding(loaded, failure, options.name);
    const { schedule } = failure.recipe;
    let family: SearchFamily = "collisions";
    if (schedule.type === "interrupt") family = schedule.by === "kill" ? "kills" : "losses";
    return finding && { ...finding, failure, family, run: await examine({ run: finding.run }, "explanation") };
  }
  const { earlier } = options;
  const given = earlier?.input ?? input;
  let failed = earlier ? undefined : takeFailedRun(loaded, failure);
  if (given === undefined) failed ??= await repeatSeed(source, index, failure);
  const written = failed?.written() ?? (given && recheck(loaded, given));
  if (written === undefined) return undefined;
  const searched = { template: withoutWrittenFaults(loaded), survey: source.plan.scenarios[index]?.survey as Survey };
  const judge = await createJudge(source, index, { groupsCrashes: false });
  const runs = options.runs ?? (options.limitsEvents === true ? undefined : SHRINK_RUNS);
  const settings = { ...options, seed, judge, signature, searched, runs, known: failed?.confirmation };
  const finding = await shrinkFailure(written, settings);
  if (finding === undefined) return undefined;
  onExplain?.();
  const faults = listTestedFaults(finding.input);
  const family =
    faults.length > 0
      ? findFamily(faults, loaded.scenario.catalog.faultKinds)
      : findMildFamily(recheck(loaded, finding.input), searched);
  return { ...finding, failure, family, run: await examine({ run: finding.run }, "explanation") };
}

/** @param index  Of the scenario in the plan. */
async function repeatSeed(source: SweepSource, index: number, failure: Failure): Promise<FailedRun | undefined> {
  const { seed, fingerprint } = failure;
  const strategy = await findStrategy(source, index);
  const judge = await createJudge(source, index);
  const trial = await strategy.run({ seed, keepTrace: judge.readsAllRecords === true });
  const { failed } = await judgeSeed(trial, { judge, rerun: createRerun(seed) });
  return failed.find((run) => run.failure.fingerprint === fingerprint);
}
