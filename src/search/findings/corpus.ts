import { commandLine, shellWord } from "../../results/replay-line.ts";
import { CRASH_RULES, KEPT_FAILURE } from "../../results/findings.ts";
import { plural } from "../../text/words.ts";
import type { RunResult } from "../../results/result.ts";
import { surveyScenario } from "../../examine/discovery.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { isAboutLostLocks, LockLosses } from "./lost-locks.ts";
import { fingerprintOf } from "../../examine/failure/failure.ts";
import { isFingerprintOf, isSameSignature } from "../../examine/failure/stored-names.ts";
import { showsBug } from "../../runner/failures/judges.ts";
import { listNewSeeds } from "./recurrence.ts";
import type { FindingOrigin } from "./shrunk-file.ts";
import { replaceWarnings } from "../../lab/run/warnings.ts";
import type { Fields } from "../../data/plain.ts";
import type { Trace } from "../../trace/trace.ts";
import { listWarnings } from "../../results/warnings.ts";
import { exitCodeOf } from "../../lab/run/outcome.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { editDistance } from "../../text/nearest.ts";
import { examine } from "../../examine/examine.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";

/** Folder of the regression cases that `shrink --keep` writes. */
export const CORPUS_FOLDER = "scenarios/corpus";

/** The number of seeds that `corpus --update` tries for an inconclusive case. */
const RENEWAL_SEEDS = 100;

/** Result of a regression case's run at its seed. */
interface RegressionRun {
  readonly result: RunResult;
  /** Fingerprint of its failure; `undefined` if it passed. */
  readonly fingerprint: string | undefined;
  /** The records of a run that failed. */
  readonly trace?: Trace;
}

/** Comparison of a regression case's run with its file. */
export interface RegressionVerdict {
  /** `open`: it still fails. `fixed`: it passes now. */
  readonly state: "open" | "fixed";
  readonly isAsKept: boolean;
  /** Set if the case is inconclusive: it no longer tests its bug, and nothing shows that the program is the cause. */
  readonly isStale?: true;
  readonly expected: string;
  readonly observed: string;
  /** The part of `observed` that is about the new seeds, if all of them ran. */
  readonly newSeeds?: string;
  /** Advice; `""` if nothing changed. */
  readonly next: string;
}

/** Runs a regression case at its seed. Only a failing run is repeated with records, for its fingerprint. */
export async function runRegressionCase(
  loaded: LoadedScenario,
  seed: string,
  losses?: LockLosses,
): Promise<RegressionRun> {
  const extensions = losses === undefined ? [] : [losses.extension];
  const { result, trace } = await examine({ scenario: loaded, seed, extensions }, "identity");
  if (result.exitCode === 0) return { result, fingerprint: undefined };
  if (trace === undefined) throw new Error("A run with records has a trace.");
  return { result, trace, fingerprint: fingerprintOf(result, trace) };
}

/** An open case must fail with its recorded fingerprint; a fixed one must pass. */
export function checkRegressionCase(found: FindingOrigin, { result, fingerprint }: RegressionRun): RegressionVerdict {
  const gone = result.warnings?.find(({ kind }) => kind === "fault-not-started")?.text;
  const outcome = fingerprint === undefined ? "it passes" : `it fails as ${fingerprint}`;
  const observed = gone === undefined ? outcome : `${outcome}. ${gone.replace(/\.$/, "")}`;
  if (found.fixedBy !== undefined) {
    const isAsKept = fingerprint === undefined;
    const next = `It was fixed by: ${found.fixedBy}. Find the cause of its return, or remove \`fixedBy\` from the file.`;
    return { state: "fixed", isAsKept, expected: "it passes", observed, next: isAsKept ? "" : next };
  }
  const expected = `it fails as ${found.fingerprint}`;
  if (fingerprint !== undefined && isSameSignature(found.fingerprint, fingerprint))
    return { state: "open", isAsKept: true, expected, observed, next: "" };
  const path = quotePath(result);
  const changed = { state: "open", isAsKept: false, expected, observed } as const;
  const ifFixed = `If you have fixed the bug, say so: ${commandLine(`corpus ${path} --fixed-by "the change"`)}, which writes found.fixedBy. From then on the scenario must pass.`;
  if (found.version !== toolVersion() && !showsBug(result)) {
    const reason = `Version ${found.version} saved it, and its seed may give another run today.`;
    return { ...changed, isStale: true, next: `${reason} ${describeRenewal(result)} ${ifFixed}` };
  }
  if (fingerprint === undefined || result.outcome === "inert-fault") return { ...changed, next: ifFixed };
  const next = `Replay it (${commandLine(`replay ${path}`)}), then shrink it again, or add the fix to the file as \`found.fixedBy\`.`;
  return { ...changed, next };
}

function quotePath({ source, scenarioName }: RunResult): string {
  return shellWord(source?.path ?? scenarioName);
}

function describeRenewal(result: RunResult): string {
  return `To renew it with another seed: ${commandLine(`corpus ${quotePath(result)} --update`)}.`;
}

/** A regression case after all the runs that it needs. */
export interface CheckedCase {
  /** The run that decided: the one at its own seed, unless a new seed showed the bug. */
  readonly run: RegressionRun;
  readonly verdict: RegressionVerdict;
}

/**
 * Runs a regression case at its own seed, and at its new seeds until one shows the bug. So an open case stays open when an edit has
 * only shifted its timing. A new seed at which a fault has no effect, or a rule cannot be decided, does not fail a fixed case.
 *
 * @param onSeed  Called before each new seed.
 */
export async function checkAtAllSeeds(loaded: LoadedScenario, onSeed?: (seed: string) => void): Promise<CheckedCase> {
  const found = loaded.input.found as FindingOrigin;
  const { scenario } = loaded;
  const needsLoss =
    found.losesLock ?? (scenario.faults.length > 0 && isAboutLostLocks(scenario.catalog, found.exercises));
  const losses = needsLoss && found.fixedBy !== undefined ? new LockLosses() : undefined;
  const own = await runRegressionCase(loaded, found.seed, losses);
  const verdict = checkRegressionCase(found, own);
  const isOpen = verdict.state === "open";
  const seeds = listNewSeeds(found.newSeeds ?? 0);
  const isDecided = isOpen ? verdict.isAsKept : !verdict.isAsKept;
  if (isDecided) return { run: own, verdict };
  const results = [own.result];
  let passed = 0;
  for (const seed of seeds) {
    onSeed?.(seed);
    const run = await runRegressionCase(loaded, seed, losses);
    const other = checkRegressionCase(found, run);
    if (isOpen ? other.isAsKept : showsBug(run.result)) return { run, verdict: other };
    if (run.fingerprint === undefined) passed++;
    results.push(run.result);
  }
  const rest = passed === seeds.length || isOpen ? "" : "; the others are inconclusive";
  const newSeeds = `${passed} of ${plural(seeds.length, "new seed")} pass${rest}`;
  const observed = `${verdict.observed}, and ${newSeeds}`;
  const checked = { run: own, verdict: seeds.length === 0 ? verdict : { ...verdict, observed, newSeeds } };
  if (isOpen) return checked;
  const missing = own.result.faults
    .map(({ id }) => id)
    .filter((id) => !results.some((result) => listStarted(result).includes(id)));
  const asStale = (gap: Gap): CheckedCase => ({
    run: own,
    verdict: { ...verdict, ...gap, isAsKept: false, isStale: true, next: `${describeRenewal(own.result)} ${gap.next}` },
  });
  const stopped = missing.find((id) => found.starts?.includes(id));
  if (stopped !== undefined) return asStale(await describeMissingFault(loaded, stopped));
  const idle = findIdleRule(loaded, results);
  if (idle === undefined && losses?.areAllKept() !== true) return checked;
  const gap = idle === undefined ? NO_LOST_LOCK : describeIdleRule(idle);
  const { next } = missing[0] === undefined ? gap : await describeMissingFault(loaded, missing[0]);
  return asStale({ ...gap, next });
}

/**
 * Looks for a seed at which an inconclusive case does its job again: an open one fails as recorded, and a fixed one tests its rule.
 * A fixed case may show its bug at that seed.
 *
 * @returns the check at that seed, or else `stale` with other advice.
 */
export async function renewCase(
  loaded: LoadedScenario,
  stale: CheckedCase,
  onSeed?: (seed: string) => void,
): Promise<CheckedCase> {
  const found = loaded.input.found as FindingOrigin;
  for (let number = 1; number <= RENEWAL_SEEDS; number++) {
    const seed = `renewed-${number}`;
    onSeed?.(seed);
    const checked = await checkAtAllSeeds({
      ...loaded,
      input: { ...loaded.input, found: { ...found, seed, newSeeds: 0 } },
    });
    const hasReturned = found.fixedBy !== undefined && showsBug(checked.run.result);
    if (checked.verdict.isAsKept || hasReturned) return checked;
  }
  const next = stale.verdict.next.replace(
    describeRenewal(stale.run.result),
    `None of ${RENEWAL_SEEDS} further seeds renews it.`,
  );
  return { ...stale, verdict: { ...stale.verdict, next } };
}

export function listStarted({ faults }: RunResult): string[] {
  return faults.flatMap(({ id, startedAt }) => (startedAt < 0 ? [] : id));
}

async function describeMissingFault(loaded: LoadedScenario, id: string): Promise<Gap> {
  const { at } = loaded.scenario.faults.find((fault) => fault.id === id) ?? {};
  const gap = {
    expected: `it passes, and its fault ${id} starts`,
    observed: `the fault ${id} no longer starts, so the case tests nothing`,
  };
  if (!isAtCall(at)) return { ...gap, next: `Give the fault ${id} a start that the run reaches.` };
  const { text } = readAtCall(at);
  const calls = (await surveyScenario(loaded)).survey.sites.map(({ name }) => name);
  const [near] = calls.sort((a, b) => editDistance(a, text) - editDistance(b, text));
  const remedy =
    near === text
      ? "That call is now too rare: lower its nth or since."
      : near === undefined
        ? "The programs make no call."
        : `The nearest call is "${near}"; write that in its place.`;
  return { ...gap, next: `The fault ${id} waits for "${text}". ${remedy}` };
}

/** The rule that a case was kept for, if none of its runs gave that rule anything to check. */
function findIdleRule({ input, scenario }: LoadedScenario, results: readonly RunResult[]): string | undefined {
  const { fingerprint, exercises } = input.found as FindingOrigin;
  const verdicts = results.flatMap((result) => result.verdicts);
  const rules = [...scenario.catalog.implicitRules, ...scenario.catalog.checkers];
  const known = [...verdicts, ...rules.map(({ name, invariant }) => ({ checker: name, invariant }))];
  const rule = exercises ?? known.find((one) => isFingerprintOf(fingerprint, one))?.checker;
  if (rule === undefined || CRASH_RULES.includes(rule)) return undefined;
  return verdicts.some(({ checker, judged }) => checker === rule && judged > 0) ? undefined : rule;
}

/** What a fixed case no longer does. */
type Gap = Pick<RegressionVerdict, "expected" | "observed" | "next">;

const NO_LOST_LOCK: Gap = {
  expected: "it passes, and a holder loses its lock",
  observed: "no holder lost its lock or fence, so the case tests no write after such a loss",
  next: "Make its faults outlast the lock's TTL, or set `found.losesLock` to false if its bug needs no loss.",
};

function describeIdleRule(rule: string): Gap {
  return {
    expected: `it passes, and exercises ${rule}`,
    observed: `${rule} had nothing to check, so the case no longer tests what it was kept for`,
    next: "Change the scenario so that it exercises this rule again, or delete the case.",
  };
}

/** The result for a report of regression cases: it passes exactly if the run matches its file. */
export function asRegressionResult({ result }: RegressionRun, verdict: RegressionVerdict, isStrict = false): RunResult {
  const { isAsKept, isStale, state, expected, observed, newSeeds, next } = verdict;
  // Errors and interruptions of the run itself are reported unchanged.
  if (!isAsKept && result.error !== undefined) return result;
  const { error: _, unproven: __, ...rest } = result;
  const expectation = {
    text: `${KEPT_FAILURE} (${state}): ${expected}`,
    held: isAsKept,
    ...(isStale && { undecided: isStale }),
    at: result.endTime,
    ...(isAsKept ? newSeeds !== undefined && { measured: newSeeds } : { reason: `${observed}. ${next}` }),
  };
  const outcome = isAsKept ? "holds" : isStale ? "inconclusive" : "violated";
  const judged: RunResult = {
    ...rest,
    ...(isStrict && { scenario: { ...(result.scenario as Fields), strict: true } }),
    verdicts: [],
    faults: [],
    expects: [expectation],
    outcome,
    exitCode: exitCodeOf(outcome),
  };
  // An open case is meant to fail, so it has no pass to weaken.
  return replaceWarnings(judged, state === "open" ? [] : listWarnings(result));
}
