import * as fc from "fast-check";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { requireOptions } from "../../runner/script/arguments.ts";
import { CallSite, ScriptError } from "../../runner/script/script-error.ts";
import type { Sim } from "../../runner/script/sim.ts";
import { ScenarioFailure } from "../tests/scenario-failure.ts";
import { reportFailure, type FailedScript } from "../tests/script-failure.ts";
import { beginningOf, reportsOf } from "../tests/settings.ts";
import {
  beginTest,
  findFailingSeed,
  loadScripted,
  SIMULATE_OPTIONS,
  whileTestRuns,
  type NodeOf,
  type CheckedScenario,
  type SimScenario,
  type SimulateOptions,
} from "../tests/simulate.ts";
import type { CurrentTest } from "../tests/current-test.ts";
import { shellWord } from "../../results/replay-line.ts";

const RUNS = 25;

export interface PropertyOptions extends SimulateOptions {
  /** The number of generated values. Default: `numRuns` of `fc.configureGlobal`, or else 25. */
  readonly runs?: number;
  /** The seed of fast-check; by default it follows from the test's name. `FAULTLINE_EXPLORE` wins over it. */
  readonly propertySeed?: number;
}

/**
 * Runs a script for each generated value, and shrinks the first failure. Only the shrunk run gets a report. As a
 * predicate of fast-check does, the script fails if it throws or returns `false`.
 *
 * @param scenario  The scenario, or a function that makes one from the value.
 * @throws as `simulate` does, with the shrunk value.
 * @example
 * simulateProperty(cluster, partitions(["n1", "n2", "n3"]), async (sim, partition) => {
 *   sim.fault(partition);
 *   await sim.sleep("2s");
 *   sim.heal();
 *   await sim.until(() => sim.leader());
 * });
 */
export async function simulateProperty<Value, const Scenario extends SimScenario>(
  scenario: CheckedScenario<Scenario> | ((value: NoInfer<Value>) => Scenario),
  arbitrary: fc.Arbitrary<Value>,
  script: (sim: Sim<NodeOf<Scenario>>, value: Value) => unknown,
  options: PropertyOptions = {},
): Promise<void> {
  const site = new CallSite(simulateProperty);
  requireOptions("simulateProperty()", options, ["runs", "propertySeed", ...SIMULATE_OPTIONS]);
  const test = beginTest(site, script, options);
  if (test === undefined) return;
  const property = { scenario, arbitrary, script } as unknown as Property<Value>;
  await whileTestRuns(site, test, (running) => checkProperty(property, { ...options, site, test: running }));
}

interface Property<Value> {
  readonly scenario: SimScenario | ((value: Value) => SimScenario);
  readonly arbitrary: fc.Arbitrary<Value>;
  readonly script: (sim: Sim, value: Value) => unknown;
}

async function checkProperty<Value>(
  { scenario, arbitrary, script }: Property<Value>,
  { site, test, ...options }: PropertyOptions & { readonly site: CallSite; readonly test: CurrentTest },
): Promise<void> {
  const { runs = fc.readConfigureGlobal().numRuns ?? RUNS, propertySeed } = options;
  if (!Number.isInteger(runs) || runs < 1)
    throw site.blame(new ScriptError("SCRIPT_ARGUMENT", `simulateProperty(): runs must be at least 1, got ${runs}.`));
  const beginning = beginningOf(propertySeed === undefined ? {} : { seed: propertySeed }, test.name, process.env);
  let fixed: Promise<LoadedScenario> | undefined;
  const load = (value: Value): Promise<LoadedScenario> =>
    typeof scenario === "function" ? loadScripted(scenario(value), test) : (fixed ??= loadScripted(scenario, test));

  // fast-check keeps the last value that failed, so the last failure is that of the shrunk value.
  let failed: FailedScript | undefined;
  /** An error outside any script, such as an invalid scenario or the test's timeout. Shrinking would not help. */
  let fatal: { readonly error: unknown } | undefined;
  const property = fc.property(arbitrary, async (value) => {
    const run = async (sim: Sim): Promise<void> => {
      if ((await script(sim, value)) === false)
        throw site.blame(new ScriptError("SCRIPT_FALSE", "The script of the property returned false."));
    };
    let found: FailedScript | undefined;
    try {
      found = await findFailingSeed(await load(value), run, { ...options, test });
    } catch (error) {
      fatal = { error };
      throw new fc.PreconditionFailure(true);
    }
    const thrown = found?.failure?.error;
    if (fc.PreconditionFailure.isFailure(thrown)) throw thrown;
    failed = found ?? failed;
    return found === undefined;
  });
  let details: fc.RunDetails<[Value]> | undefined;
  const plugins: fc.Plugin<[Value]>[] = [() => ({ onAllRunsComplete: (own) => void (details = own) })];
  const rejection = await fc
    .assert(property, { ...beginning, numRuns: runs, plugins })
    .catch((error: unknown) => error as Error);
  if (fatal !== undefined) throw fatal.error;
  if (rejection === undefined) return;
  if (failed === undefined || details === undefined) throw site.blame(rejection);

  const error = await reportFailure(failed, {
    reports: reportsOf(options.reports, process.env),
    variable: `FAULTLINE_EXPLORE=${details.seed}${listSeedVariables()}`,
    notes: [
      `value ${details.numRuns} of ${runs} failed, and was shrunk in ${details.numShrinks} steps to`,
      `  ${fc.stringify(details.counterexample?.[0])}`,
      "",
    ],
  });
  throw error instanceof ScenarioFailure ? site.blame(error) : error;
}

/** The shrinker takes the same path only with the same seeds. */
function listSeedVariables(): string {
  return ["FAULTLINE_SEED", "FAULTLINE_SEEDS"]
    .map((name) => (process.env[name] ? ` ${shellWord(`${name}=${process.env[name]}`)}` : ""))
    .join("");
}
