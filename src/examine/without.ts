// Does a failure happen without its faults too? Tables, searches, the shrinker and explanations all ask here, and share their runs.
//
// A *control* is the same seed with a part of its scenario taken away. That is either some faults, or everything that a table or a search has
// added: its faults, and its changes to the clients.
import { NO_FAULT } from "../lab/checkers/checker.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { createReference, isCrowd, withPatientClients, type SearchedScenario } from "../plans/variations.ts";
import { readAccount } from "../results/account.ts";
import type { RunResult } from "../results/result.ts";
import { identifyViolation, listViolations } from "../results/violations.ts";
import { withoutFaults } from "../service/runs/related-scenarios.ts";
import { hasCrashed } from "./failure/signatures.ts";
import type { RunOptions } from "./run-spec.ts";
import { RunCache } from "./runs/run-cache.ts";
import { startRun } from "./runs/runs.ts";

const RESULTS = {};

/** `unknown`: the scenario has none of these faults or is invalid without them, or the control did not get to its end. */
export type Necessity = "fails too" | "needs them" | "unknown";

/** A run that has not passed, with its faults written out. */
export interface FailedScenario {
  readonly written: LoadedScenario;
  readonly result: RunResult;
}

export interface ControlOptions extends Pick<RunOptions, "proof" | "purpose"> {
  readonly signal?: AbortSignal | undefined;
  /** Runs of programs that are no files share their controls only through this. */
  readonly cache?: RunCache | undefined;
}

export function openControlCache({ written, result }: FailedScenario, signal: AbortSignal | undefined): RunCache {
  return new RunCache({ catalog: written.scenario.catalog, files: result.files, signal });
}

/** Whether the same seed has the main failure without these faults. A violation of its rule at another site is another failure. */
export async function failsWithout(
  failed: FailedScenario,
  ids: readonly string[] | "all",
  options: ControlOptions = {},
): Promise<Necessity> {
  const control = withoutFaults(failed.written, ids, failed.result);
  if (control === undefined) return "unknown";
  const purpose = ids === "all" ? "control" : "trial without a fault";
  const other = await judgeControl(control, failed, { purpose, ...options });
  if (options.signal?.aborted === true) return "unknown";
  if (hasSameFailure(other, failed.result)) return "fails too";
  return other.error === undefined ? "needs them" : "unknown";
}

/** The identities of the violations that the same seed has without these faults. */
export async function listViolationsWithout(
  failed: FailedScenario,
  ids: readonly string[],
  options: ControlOptions,
): Promise<string[]> {
  const control = withoutFaults(failed.written, ids, failed.result);
  const other = control && (await judgeControl(control, failed, { purpose: "trial without a fault", ...options }));
  return other === undefined ? [] : listViolations(other).map(({ identity }) => identity);
}

function hasSameFailure(control: RunResult, failed: RunResult): boolean {
  const main = readAccount(failed)?.main;
  // A control has no expectations, because they may name its faults.
  if (main === undefined) return false;
  const identity = identifyViolation(main.checker, main.violation);
  return listViolations(control).some((own) => own.identity === identity);
}

/** The same seed without any fault, with its records and their origins. It also answers a later {@link failsWithout}. */
export async function recordWithoutFaults(
  failed: FailedScenario,
  { signal, cache = openControlCache(failed, signal) }: ControlOptions,
): Promise<FinishedRun | undefined> {
  const control = withoutFaults(failed.written, "all", failed.result);
  if (control === undefined) return undefined;
  const detail = { purpose: "trial without a fault", keepTrace: true, notesOrigins: true } as const;
  const run = await startRun(control, { ...describeControl(failed, signal), ...detail });
  cache.set(RESULTS, nameControl(control, failed), run.result);
  return run;
}

/**
 * A table or a search sends more requests than the scenario has, or lets them collide. Its failure counts only if the same clients pass
 * in turn and without the added faults.
 *
 * @returns that control, if it shows that the changed clients are to blame.
 */
export async function blameClients(
  failed: FailedScenario,
  searched: SearchedScenario,
  options: ControlOptions = {},
): Promise<RunResult | undefined> {
  const { written, result } = failed;
  if (result.exitCode === 0 || options.signal?.aborted === true || hasAnomaly(result)) return undefined;
  const reference = createReference(written, searched);
  if (reference === undefined) return undefined;
  const control = await judgeControl(reference, failed, options);
  if (!isSound(control, result, searched)) return control;
  const patient = isCrowdTurnedAway(result, searched.template) ? withPatientClients(written) : undefined;
  const waited = patient && (await judgeControl(patient, failed, options));
  return waited !== undefined && hasPassed(waited) ? waited : undefined;
}

/** True unless a control passes at this seed. Failed runs of any seed share it. */
export async function failsAsControl(
  control: LoadedScenario,
  { written, result }: FailedScenario,
  { seed, signal }: { readonly seed: string; readonly signal: AbortSignal | undefined },
): Promise<boolean> {
  return !hasPassed(await judgeControl(control, { written, result: { ...result, seed } }, { signal }));
}

function judgeControl(control: LoadedScenario, failed: FailedScenario, options: ControlOptions): Promise<RunResult> {
  const { signal, cache = openControlCache(failed, signal), ...own } = options;
  const start = async (): Promise<RunResult> =>
    (await startRun(control, { ...describeControl(failed, signal), ...own })).result;
  // A confirmed rule waits less for its proof, so that result must not answer another caller.
  return own.proof !== undefined ? start() : cache.get(RESULTS, nameControl(control, failed), start);
}

function describeControl({ result }: FailedScenario, signal: AbortSignal | undefined): RunOptions {
  return { purpose: "control", seed: result.seed, strict: false, ...(signal && { signal }) };
}

function nameControl({ input }: LoadedScenario, { result }: FailedScenario): string {
  return JSON.stringify([result.seed, input]);
}

/** True if a failure is the service's own, and not the doing of the change. A crash is never a false alarm. */
function isSound(reference: RunResult, failed: RunResult, { template }: SearchedScenario): boolean {
  if (hasCrashed(reference) && hasCrashed(failed)) return true;
  return hasPassed(reference) && !isOverload(failed, template);
}

/** For a run without faults. */
export function hasPassed(reference: RunResult): boolean {
  return reference.exitCode === 0 || lacksOnlyFaults(reference);
}

/** A reference has no faults, so a listed rule about recovery cannot decide it. */
function lacksOnlyFaults({ outcome, error, unproven = [], verdicts, expects }: RunResult): boolean {
  if (outcome !== "inconclusive" || error !== undefined || unproven.length > 0) return false;
  const undecided = verdicts.filter(({ verdict }) => verdict === "inconclusive");
  return undecided.every(({ reason }) => reason === NO_FAULT) && expects.every(({ held }) => held);
}

/** A service may turn away some of a crowd, after a timeout or at a rate limit. One that is stuck serves few or none. */
function isOverload(failed: RunResult, template: LoadedScenario): boolean {
  return isCrowdTurnedAway(failed, template) && 2 * failed.counts.ok > failed.counts.operations;
}

/** True if a run with a crowd has failed only for its requests. */
function isCrowdTurnedAway({ scenario, verdicts }: RunResult, template: LoadedScenario): boolean {
  const others = verdicts.filter(({ checker, violation }) => violation !== undefined && checker !== "clients-succeed");
  return isCrowd(scenario as ScenarioInput, template) && others.length === 0;
}

/** Operations that contradict each other do so under any load, so such a failure needs no reference. */
export function hasAnomaly({ verdicts }: RunResult): boolean {
  return verdicts.some(({ violation }) => violation?.anomaly !== undefined);
}
