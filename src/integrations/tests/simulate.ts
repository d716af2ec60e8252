// `simulate`: a test as a script. `runner/script` makes each run, and this file adds the seeds and the reporting of a test.
import "../../catalog/all-packs.ts";
import { inspect } from "node:util";
import { bindDefinition, type ScenarioDefinition } from "../../catalog/define-scenario.ts";
import { requireListedRules } from "../../lab/run/listed-rules.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { assumePromises } from "../../plans/assumed-promises.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { generatePlan } from "../../examine/draw-faults.ts";
import { requireOptions } from "../../runner/script/arguments.ts";
import { CallSite, ScriptError } from "../../runner/script/script-error.ts";
import type { Sim } from "../../runner/script/sim.ts";
import type { Plain } from "../../data/plain.ts";
import type { RunResult } from "../../results/result.ts";
import { findCurrentTest, type CurrentTest, type TestContext } from "./current-test.ts";
import { printWarnings } from "./judged-run.ts";
import { reportPass } from "./passed-run.ts";
import { ScenarioFailure } from "./scenario-failure.ts";
import { loadSource } from "./scenario-source.ts";
import { nameAfterTest, nameReport, reportFailure, type FailedScript } from "./script-failure.ts";
import { refuseNestedCall, runQueued } from "./script-queue.ts";
import { reportsOf, reportsPasses, seedsOf, type ReportWhen, type Seeds } from "./settings.ts";
import { addNotes } from "./declare-test.ts";
import { explainTimeout } from "./explain-timeout.ts";

/** Also accepts data that is declared `as const`. */
type Frozen<Data> = Plain extends Data
  ? Data
  : Data extends (...args: never[]) => unknown
    ? Data
    : Data extends object
      ? { readonly [Key in keyof Data]: Frozen<Data[Key]> }
      : Data;

/** A scenario that needs neither `name` nor `duration`, or the path of its file. Paths start at the working directory. */
export type SimScenario = Frozen<Omit<ScenarioDefinition, "name" | "script"> & { name?: string }> | string | URL;

type NodeKeys<Group> = Group extends unknown ? keyof Group : never;
type UnknownNodeKeys<Scenario> = Scenario extends { readonly nodes: readonly (infer Group)[] }
  ? Exclude<NodeKeys<Group>, keyof ScenarioDefinition["nodes"][number]>
  : never;
/**
 * TypeScript reports no unknown key of an object whose own type it infers. A scenario with such a key in a node is therefore checked
 * against {@link SimScenario} instead, as is one whose type is a parameter of the caller.
 */
export type CheckedScenario<Scenario> = SimScenario | ([UnknownNodeKeys<Scenario>] extends [never] ? Scenario : never);

type UpTo<Count, Numbers extends number[] = [0]> = Numbers["length"] extends Count | 9
  ? Exclude<Numbers[number], 0> | Numbers["length"]
  : UpTo<Count, [...Numbers, Numbers["length"]]>;
type CountOf<Group> = Group extends { readonly count: infer Count } ? Count : 1;
type IdsOf<Group> = Group extends { readonly name: infer Name extends string }
  ? CountOf<Group> extends 1
    ? Name
    : `${Name}${UpTo<CountOf<Group>>}`
  : `${Group extends { readonly prefix: infer Prefix extends string } ? Prefix : "n"}${UpTo<CountOf<Group>>}`;
/** The names of the nodes, for completion, if the scenario is written in the call or declared `as const`. */
export type NodeOf<Scenario> = Scenario extends { readonly nodes: readonly (infer Group)[] } ? IdsOf<Group> : string;

/** The body of a test that {@link simulate} runs, once for each seed. */
export type Script<Node extends string = string> = (sim: Sim<Node>) => unknown;

export interface SimulateOptions {
  /** `"1..50"`, `"7,nightly-3"`, or a list; default `"1"`. `FAULTLINE_SEED` and `FAULTLINE_SEEDS` win over it. */
  readonly seeds?: Seeds;
  /** Folder for the reports of failures, `false` for none; default `reports`. `FAULTLINE_REPORTS` wins over it. */
  readonly reports?: string | false;
  /** With `"always"`, a passing run gets a report too, as with `FAULTLINE_REPORT=always`. Default `"on-failure"`. */
  readonly report?: ReportWhen;
  /** The argument of the test's function. With `node:test` and in concurrent tests, only it tells the test's name and timeout. */
  readonly context?: TestContext;
  /** Keeps the records of every run, which is slower. */
  readonly keepTrace?: boolean;
  /** Receives each run when it has ended, whether it passed or not. Its `result.scenario` repeats it without the script. */
  readonly onRun?: (run: FinishedRun) => void | Promise<void>;
}

export const SIMULATE_OPTIONS = ["seeds", "reports", "report", "context", "keepTrace", "onRun"];

/**
 * Runs a cluster under a script, once for each seed. The script starts faults, lets simulated time pass and asserts, with the
 * test runner's own `expect`. After it, the cluster recovers, and the scenario's rules judge the whole run.
 *
 * @throws what the script throws, with the report and the replay command below its message.
 * @throws {ScenarioFailure} if a rule fails, or the run is inconclusive.
 * @example
 * test("elects another leader", () =>
 *   simulate({ nodes: [{ program: "ha-node", count: 3 }] }, async (sim) => {
 *     const old = await sim.until(() => sim.leader());
 *     sim.isolate(old);
 *     await sim.until(() => ![old, undefined].includes(sim.leader()));
 *   }));
 */
export async function simulate<const Scenario extends SimScenario>(
  scenario: CheckedScenario<Scenario>,
  script: Script<NodeOf<Scenario>>,
  options: SimulateOptions = {},
): Promise<void> {
  const site = new CallSite(simulate);
  requireOptions("simulate()", options, SIMULATE_OPTIONS);
  const test = beginTest(site, script, options);
  if (test === undefined) return;
  await whileTestRuns(site, test, async (running) => {
    const loaded = await loadScripted(scenario, running);
    const failed = await findFailingSeed(loaded, script as Script, { ...options, test: running });
    if (failed === undefined) return;
    const variable = `FAULTLINE_SEED=${failed.run.result.seed}`;
    const error = await reportFailure(failed, { reports: reportsOf(options.reports, process.env), variable });
    throw error instanceof ScenarioFailure ? site.blame(error) : error;
  });
}

/** Fails a test that ends before its simulation, which would otherwise pass without a verdict, and stops that simulation. */
export async function whileTestRuns(
  site: CallSite,
  test: CurrentTest,
  work: (test: CurrentTest) => Promise<void>,
): Promise<void> {
  if (test.runner === "vitest" && test.signal !== undefined)
    explainTimeout(
      test.signal,
      "Raise testTimeout in vitest's config, or give this test { timeout: 120_000 }.",
      addNotes,
    );
  const early = new AbortController();
  let hasEnded = false;
  test.onPassed?.(() => {
    if (hasEnded) return;
    const message = "The test ended before its simulation did. Return or await the promise of this call.";
    early.abort();
    throw site.blame(new ScriptError("SCRIPT_NOT_AWAITED", message));
  });
  try {
    await work({ ...test, signal: test.signal && AbortSignal.any([test.signal, early.signal]) });
  } catch (error) {
    // Nobody awaits this promise, and the test has failed already.
    if (!early.signal.aborted) throw error;
  } finally {
    hasEnded = true;
  }
}

/** @returns `undefined` under `faultline record`, which runs a project's tests only for their real requests. */
export function beginTest(site: CallSite, script: unknown, { context }: SimulateOptions): CurrentTest | undefined {
  refuseNestedCall();
  if (typeof script !== "function") {
    const message = `Expected a script, such as async (sim) => { … }, got ${inspect(script, { depth: 0 })}.`;
    throw site.blame(new ScriptError("SCRIPT_ARGUMENT", message));
  }
  return process.env["FAULTLINE_RECORD"] === undefined ? findCurrentTest(site.stack, context) : undefined;
}

/** @throws {ScenarioError} for an invalid scenario. */
export async function loadScripted(scenario: SimScenario, test: CurrentTest): Promise<LoadedScenario> {
  const defaults = { script: [] };
  const isFile = typeof scenario === "string" || scenario instanceof URL;
  const source = isFile ? scenario : bind({ name: nameAfterTest(test), ...scenario, ...defaults });
  const loaded = await loadSource(source, defaults);
  if (hasComparedStep(loaded.scenario)) {
    const message =
      "A step with overlap or interrupt needs several runs to compare, so a script cannot steer its scenario. Use simTest().";
    throw new ScriptError("SCRIPT_ARGUMENT", message);
  }
  // A script begins with the start of the nodes, which a snapshot would skip.
  const { snapshot, ...input } = loaded.input;
  const scripted =
    snapshot === true || input.script?.length !== 0 ? recheck(loaded, { ...input, ...defaults }) : loaded;
  return assumePromises(scripted, { getsFaults: true });
}

/** Leaves data without a list of nodes to the validation. */
function bind(definition: object): ScenarioInput {
  const hasNodes = "nodes" in definition && Array.isArray(definition.nodes);
  return hasNodes ? bindDefinition(definition as ScenarioDefinition) : (definition as ScenarioInput);
}

/** Throws the first failure of `expect.soft` when the script has ended, so that it gets its seed and its report. */
function withSoftFailures(script: Script, { watchSoftFailures }: CurrentTest): Script {
  if (watchSoftFailures === undefined) return script;
  return async (sim) => {
    const takeFailure = watchSoftFailures();
    await script(sim);
    const failure = takeFailure();
    if (failure !== undefined) throw Object.assign(new Error("A soft assertion failed."), failure);
  };
}

/** Runs the script with each seed, and prints the warnings of the runs that pass. @returns the first that does not. */
export async function findFailingSeed(
  template: LoadedScenario,
  script: Script,
  options: SimulateOptions & { readonly test: CurrentTest },
): Promise<FailedScript | undefined> {
  const { test, onRun } = options;
  const reports = reportsPasses(options.report, process.env) ? reportsOf(options.reports, process.env) : undefined;
  const keepTrace = options.keepTrace === true || reports !== undefined;
  const seeds = seedsOf(options.seeds, process.env);
  const earlier: Pick<RunResult, "verdicts">[] = [];
  for (let index = 0; index < seeds.count; index++) {
    const seed = seeds.at(index);
    const hasPlan = template.scenario.plan !== undefined;
    const loaded = hasPlan ? await generatePlan(template, seed) : template;
    const outcome = await runQueued({ loaded, script: withSoftFailures(script, test), test, seed, keepTrace });
    const isLast = index === seeds.count - 1 && outcome.failure === undefined;
    const result = isLast ? requireListedRules(outcome.run.result, earlier) : outcome.run.result;
    const run = { ...outcome.run, result };
    await onRun?.(run);
    if (outcome.failure !== undefined || result.exitCode !== 0)
      return { ...outcome, run, loaded, test, place: seeds.count === 1 ? undefined : `${index + 1} of ${seeds.count}` };
    printWarnings(result);
    if (reports !== undefined) await reportPass({ ...run, result }, { reports, test, words: nameReport(test, result) });
    earlier.push({ verdicts: result.verdicts });
  }
  return undefined;
}
