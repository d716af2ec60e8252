// Gives the client of a list to a testbed: for a script of the caller, or for a step that is an `overlap` or an `interrupt`.
import { findWorkload } from "../lab/pack/lookups.ts";
import type { RequestList } from "../lab/pack/request-list.ts";
import { findListWorkload, findListRules } from "../lab/scenario/check-list-rules.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { Experiment, Observation } from "./experiment.ts";
import { ExperimentRunner } from "./experiment-runner.ts";
import { Testbed, type Script } from "./testbed.ts";
import { readExperiment } from "./written.ts";
import type { RunExtension } from "../lab/run/extension.ts";

/** Time in which jobs, retries and timers may still put the data right. */
const LATE_MS = 30_000;

export async function loadList(scenario: Scenario): Promise<RequestList> {
  const { kind = "" } = scenario.workload[findListWorkload(scenario)] ?? {};
  return (await findWorkload(scenario, kind).loadList?.()) as RequestList;
}

export function readWrittenExperiment(scenario: Scenario): Experiment {
  const experiment = readExperiment(scenario.workload[findListWorkload(scenario)]?.fields ?? {}) as Experiment;
  const { bookkeeping } =
    findListRules(scenario)[experiment.schedule.type === "interrupt" ? "atomic" : "serializable"] ?? {};
  return { ...experiment, bookkeeping };
}

/** The script of a run that is one experiment. */
export class OneExperiment implements Script {
  readonly endsRun: boolean;
  observation: Observation | undefined;
  testbed: Testbed | undefined;
  readonly #experiment: Experiment;
  readonly #lateMs: number;

  /** @param use  `shown`: the run of the scenario itself. `screened`: it stands for a rollback, and does not wait for late effects. */
  constructor(experiment: Experiment, use: "shown" | "reference" | "screened") {
    this.#experiment = experiment;
    this.endsRun = use !== "shown";
    this.#lateMs = use === "screened" ? 0 : LATE_MS;
  }

  *run(testbed: Testbed): ReturnType<Script["run"]> {
    this.testbed = testbed;
    this.observation = yield* new ExperimentRunner(testbed, { lateMs: this.#lateMs, isJudged: !this.endsRun }).run(
      this.#experiment,
    );
  }
}

/** Replaces the round of the workload that has a list of requests. */
export function followScript(script: Script, delayMs = 0): RunExtension {
  return async (scenario) => {
    const [client = ""] = scenario.nodeList.workloads[findListWorkload(scenario)]?.ids ?? [];
    const testbed = new Testbed({ scenario, client, script, delayMs, list: await loadList(scenario) });
    return {
      addsFaults: !script.endsRun,
      changeMachines: (machines) => ({
        ...machines,
        specs: machines.specs.map((spec) =>
          spec.id === client ? { ...spec, program: testbed.replaceProgram(spec.program) } : spec,
        ),
      }),
      connect: (steering) => testbed.connect(steering),
    };
  };
}

/** Carries out the `overlap` or `interrupt` of a scenario, without the runs that would judge it. */
export const followWrittenExperiment: RunExtension = (scenario) =>
  followScript(new OneExperiment(readWrittenExperiment(scenario), "shown"))(scenario);
