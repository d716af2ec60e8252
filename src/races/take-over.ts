// Gives the client of a list to a stage: for a script of the caller, or for a step that is an `overlap` or an `interrupt`.
import { findWorkload } from "../lab/catalog/lookups.ts";
import type { RequestList } from "../lab/pack/request-list.ts";
import { findListWorkload, findListRules } from "../lab/scenario/check-list-rules.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { Experiment, Outcome } from "./experiment.ts";
import { Performer } from "./performer.ts";
import { Stage, type Script } from "./stage.ts";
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
  outcome: Outcome | undefined;
  stage: Stage | undefined;
  readonly #experiment: Experiment;
  readonly #lateMs: number;

  /** @param use  `shown`: the run of the scenario itself. `screened`: it stands for a rollback, and does not wait for late effects. */
  constructor(experiment: Experiment, use: "shown" | "reference" | "screened") {
    this.#experiment = experiment;
    this.endsRun = use !== "shown";
    this.#lateMs = use === "screened" ? 0 : LATE_MS;
  }

  *play(stage: Stage): ReturnType<Script["play"]> {
    this.stage = stage;
    this.outcome = yield* new Performer(stage, { lateMs: this.#lateMs, isJudged: !this.endsRun }).perform(
      this.#experiment,
    );
  }
}

/** Replaces the round of the workload that has a list of requests. */
export function followScript(script: Script): RunExtension {
  return async (scenario) => {
    const [client = ""] = scenario.nodeList.workloads[findListWorkload(scenario)]?.ids ?? [];
    const stage = new Stage({ scenario, client, script, list: await loadList(scenario) });
    return {
      addsFaults: !script.endsRun,
      changeMachines: (machines) => ({
        ...machines,
        specs: machines.specs.map((spec) =>
          spec.id === client ? { ...spec, program: stage.replaceProgram(spec.program) } : spec,
        ),
      }),
      connect: (steering) => stage.connect(steering),
    };
  };
}

/** Carries out the `overlap` or `interrupt` of a scenario, without the runs that would judge it. */
export const followWrittenExperiment: RunExtension = (scenario) =>
  followScript(new OneExperiment(readWrittenExperiment(scenario), "shown"))(scenario);
