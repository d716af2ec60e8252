// Faultline inside other tools. This folder has what the test runners share, and `../bullmq` spreads a sweep over many machines.
//
// An example. In a file of vitest, Jest or `node:test`, this declares one test:
//
//   simTest("keeps one leader", { scenario: "scenarios/cut.yaml", seeds: "1..20" });
//
// The test runs the scenario with each seed. A failure is thrown as a `ScenarioFailure`, with the story, the report and a *replay line*
// that repeats only that seed. Each runner's folder adapts this to its own `test` function. A *fleet* is a set of workers that take
// *batches* of seeds from a queue.
import "../../catalog/all-packs.ts";
import { asNonDeterministic, firstDivergence } from "../../runner/verify.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { explainStorm } from "../../search/shrink/shrink-storm.ts";
import { announceFailure, StatusLine } from "../../output/console/progress.ts";
import type { SeedList } from "../../runner/seeds.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { addNotes, declareTest, optionsOf, type Declare, type RunningTest } from "./declare-test.ts";
import { replayLines, reportLine, writtenRun } from "./replay-lines.ts";
import { reportPass } from "./passed-run.ts";
import { ScenarioFailure, type FailureNotes } from "./scenario-failure.ts";
import { loadSource, type ScenarioSource } from "./scenario-source.ts";
import { reportsOf, reportsPasses, seedsOf, type ReportWhen, type Seeds } from "./settings.ts";
import { requireListedRules } from "../../lab/run/listed-rules.ts";
import type { RunResult } from "../../results/result.ts";
import { printWarnings } from "./judged-run.ts";
import { asChecked } from "../../lab/run/warnings.ts";
import { formatRunCommand, type Runner } from "./test-identity.ts";
import { drawsFaults } from "../../examine/draw-faults.ts";
import { examine } from "../../examine/examine.ts";

export interface SimTestOptions {
  readonly scenario: ScenarioSource;
  /** `"1..50"`, `"7,nightly-3"`, or a list; default `"1"`. `FAULTLINE_SEED` and `FAULTLINE_SEEDS` win over it. */
  readonly seeds?: Seeds;
  /** Fail at the first bad run, before the body sees it; default true. */
  readonly mustHold?: boolean;
  /** Folder for the reports of failures, `false` for none; default `reports`. `FAULTLINE_REPORTS` wins over it. */
  readonly reports?: string | false;
  /** With `"always"`, a passing run gets a report too, as with `FAULTLINE_REPORT=always`. Default `"on-failure"`. */
  readonly report?: ReportWhen;
  /** Of the whole test, ms of real time; default 2 minutes, and 5 s more for each seed. */
  readonly timeout?: number;
}

/** A run, with all its records. */
export type SimRun = Required<FinishedRun> & { readonly seed: string };

/** Judges one run; what it throws fails the test, with the seed. */
export type SimTestBody = (run: SimRun) => void | Promise<void>;

export interface SimTest {
  /**
   * Declares a test that runs a scenario with each seed and fails at the first bad run. The failure has the story,
   * the failed rule with its causes, the seed, the report and the command that repeats the run.
   *
   * @param scenario  The scenario, or options that include it.
   * @param body      Judges each run in addition to the scenario's own checks.
   * @throws {ScenarioError} `SEEDS` for invalid seeds.
   * @example
   * simTest("keeps one leader when the network splits", { scenario, seeds: "1..20" });
   */
  (name: string, scenario: ScenarioSource | SimTestOptions, body?: SimTestBody): void;
  only(name: string, scenario: ScenarioSource | SimTestOptions, body?: SimTestBody): void;
  skip(name: string, scenario: ScenarioSource | SimTestOptions, body?: SimTestBody): void;
}

/** It has room for shrinking a storm that fails. */
const TIMEOUT_MS = 120_000;
const TIMEOUT_OF_SEED_MS = 5_000;

/** `simTest` for a runner, whose `test` it is given. */
export function simTestBy(runner: Runner, test: Declare & Readonly<Record<"only" | "skip", Declare>>): SimTest {
  const declared = (declare: Declare): DeclareSim => declaring(runner, declare);
  // `faultline record` runs a project's tests for their real requests.
  const usual = process.env["FAULTLINE_RECORD"] === undefined ? test : test.skip;
  return Object.assign(declared(usual), { only: declared(test.only), skip: declared(test.skip) });
}

type DeclareSim = (name: string, scenario: ScenarioSource | SimTestOptions, body?: SimTestBody) => void;

function declaring(runner: Runner, declare: Declare): DeclareSim {
  return function simTestOf(name, scenario, body) {
    const options: SimTestOptions = optionsOf(scenario);
    const seeds = seedsOf(options.seeds, process.env);
    declareTest(declare, {
      name,
      runner,
      timeout: options.timeout ?? TIMEOUT_MS + TIMEOUT_OF_SEED_MS * seeds.count,
      calledAs: simTestOf,
      async run(running) {
        const loaded = await loadSource(options.scenario);
        const earlier: Pick<RunResult, "verdicts">[] = [];
        for (let place = 0; place < seeds.count; place++) {
          const { verdicts } = await runSeed({ loaded, options, body, test: running, seeds, place, earlier });
          earlier.push({ verdicts });
        }
      },
    });
  };
}

interface SeedRun {
  readonly loaded: LoadedScenario;
  readonly options: SimTestOptions;
  readonly body: SimTestBody | undefined;
  readonly test: RunningTest;
  readonly seeds: SeedList;
  readonly place: number;
  /** The runs of the seeds before it. */
  readonly earlier: readonly Pick<RunResult, "verdicts">[];
}

/** @throws {ScenarioFailure} when the run does not pass; what the body throws, with the seed. */
async function runSeed(one: SeedRun): Promise<RunResult> {
  const { loaded, options, body, seeds, place, earlier } = one;
  const seed = seeds.at(place);
  const reportsPass = reportsPasses(options.report, process.env);
  let run = await recorded(one, seed, body !== undefined || reportsPass);
  if (body !== undefined) run = { ...run, result: asChecked(run.result) };
  const isLast = place === seeds.count - 1;
  if (isLast && options.mustHold !== false) run = { ...run, result: requireListedRules(run.result, earlier) };
  if (run.result.exitCode !== 0 && options.mustHold !== false) {
    const explained = await explain(one, run);
    throw new ScenarioFailure(explained, await notesOf(one, explained));
  }
  if (options.mustHold !== false) printWarnings(run.result);
  try {
    if (run.trace !== undefined) await body?.({ ...run, trace: run.trace, seed });
  } catch (thrown) {
    const { foot = [], place: where } = await notesOf(one, run);
    const head = `${loaded.scenario.name}: seed=${seed}${where === undefined ? "" : ` (${where})`}`;
    addNotes(thrown, [head, ...foot]);
    throw thrown;
  }
  const reports = reportsPass ? reportsOf(options.reports, process.env) : undefined;
  if (reports !== undefined) await reportPass(run, { reports, test: one.test });
  return run.result;
}

async function explain({ loaded, options, test }: SeedRun, run: FinishedRun): Promise<FinishedRun> {
  const { outcome, seed } = run.result;
  if (!drawsFaults(loaded) || outcome !== "violated") return examine({ run }, "explanation");
  // The test may time out before its error has the story.
  announceFailure(run.result, new StatusLine(), { isStorm: true });
  const folder = reportsOf(options.reports, process.env);
  return whileRunning(test, (signal) => explainStorm(loaded, { origin: loaded, seed, known: run, folder, signal }));
}

/** @param work  Its signal aborts as by Ctrl-C when the runner ends the test. */
async function whileRunning<Value>(
  { signal }: RunningTest,
  work: (signal: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const abort = new AbortController();
  const stop = (): void => abort.abort(130);
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  try {
    return await work(abort.signal);
  } finally {
    signal.removeEventListener("abort", stop);
  }
}

/** A run with its records. A passing run has none unless the test needs them, because recording is slower. */
function recorded({ loaded, test }: SeedRun, seed: string, keepTrace: boolean): Promise<FinishedRun> {
  return whileRunning(test, async (signal) => {
    const spec = { scenario: loaded, seed, signal };
    const first = await examine({ ...spec, keepTrace });
    if (keepTrace || first.result.exitCode === 0 || signal.aborted) return first;
    const again = await examine({ ...spec, keepTrace: true });
    if (again.result.digest === first.result.digest) return again;
    return differing(again, await examine({ ...spec, keepTrace: true }));
  });
}

/** Two runs of one seed that are not the same. */
function differing(run: FinishedRun, other: FinishedRun): FinishedRun {
  const divergence =
    run.trace === undefined || other.trace === undefined ? undefined : firstDivergence(run.trace, other.trace);
  const verification = {
    holds: false,
    secondDigest: other.result.digest,
    ...(divergence === undefined ? {} : { divergence }),
  };
  return { ...run, result: asNonDeterministic(run.result, verification) };
}

async function notesOf(
  { loaded, options, test: running, seeds, place }: SeedRun,
  run: FinishedRun,
): Promise<FailureNotes> {
  const reports = reportsOf(options.reports, process.env);
  const seed = seeds.at(place);
  const variable = `FAULTLINE_SEED=${seed}`;
  const report =
    reports === undefined
      ? []
      : [await reportLine("report  ", reports, () => writtenRun(reports, run, { test: running, variable }))];
  const replay = replayLines({ test: running, variable, loaded, seed });
  const { source } = run.result;
  if (source !== undefined && source.path !== loaded.source?.path)
    replay.push(`shrunk  ${formatRunCommand(source.path, seed)}`);
  return {
    ...(seeds.count === 1 ? {} : { place: `${place + 1} of ${seeds.count}` }),
    foot: [...report, ...replay],
  };
}
