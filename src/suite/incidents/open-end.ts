// A run whose length is decided while it is under way. It begins with a load and a duration that it never reaches, and is written
// down with those that it got, which give the same digest.
//
// The hook `rewrite` of the run stores that length, so the run can be replayed like any other. The user's own `duration` is kept as
// `explore.baseline`, so all timings share one baseline.
import type { Steering } from "../../lab/run/extension.ts";
import type { Machines } from "../../lab/run/machines.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { endsWithWorkloads, workloadsEnd, workloadUntil } from "../../lab/scenario/timeline.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { findTimeToConverge } from "../../plans/settling.ts";
import { LoadEnd } from "../../lab/run/load-end.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, SECOND } from "../../text/units.ts";

const UNREACHED = "20h";
/** The time for one entry of `finally` itself. */
const FINAL_CHECK_MAX: Micros = 30 * SECOND;

/** @param scenario  As its author wrote it, before the search added any time. */
export function withOpenEnd(loaded: LoadedScenario, scenario: Scenario): LoadedScenario {
  const { duration: _, ...input } = loaded.input;
  const workload = input.workload?.map((entry) => (entry.run === undefined ? { ...entry, until: UNREACHED } : entry));
  const baseline = formatDuration(scenario.isOpenEnded ? workloadsEnd(scenario) : scenario.duration);
  // Final checks follow the load, and end the run. Without a load they follow `window`, which only the written run has.
  const end = endsWithWorkloads(scenario) && workload?.[0] !== undefined ? {} : { duration: UNREACHED };
  return recheck(loaded, { ...input, ...(workload && { workload }), ...end, explore: { ...input.explore, baseline } });
}

export class OpenEnd {
  readonly #written: Scenario;
  readonly #open: Scenario;
  readonly #load: LoadEnd;
  #run: { readonly steering: Steering; readonly release: () => void } | undefined;
  #times: { readonly quietAt: Micros; readonly duration: Micros } | undefined;

  /** @param open  The result of {@link withOpenEnd} for `written`. */
  constructor(written: Scenario, open: Scenario) {
    this.#written = written;
    this.#open = open;
    this.#load = new LoadEnd(open);
  }

  changeMachines(machines: Machines): Machines {
    return this.#load.changeMachines(machines);
  }

  connect(steering: Steering): void {
    this.#load.connect(steering);
    this.#run = { steering, release: steering.faults.expectMore() };
  }

  /** Ends the load as soon as it can, and then the run as its scenario would. */
  end(): void {
    if (this.#run === undefined) return;
    const { steering, release } = this.#run;
    const { kernel } = steering.cluster;
    const quietAt = roundUpToSecond(this.#load.endAt(kernel.now, kernel.now));
    this.#times = { quietAt, duration: quietAt + roundUpToSecond(this.#findRest()) };
    if (this.#open.isOpenEnded) return release();
    steering.cluster.at(quietAt - 1, release);
    kernel.endAt(this.#times.duration);
  }

  /** @param now  The end of the run, which an error may have brought about before {@link end}. */
  write(input: ScenarioInput, now: Micros): ScenarioInput {
    const { quietAt, duration } = this.#times ?? { quietAt: roundUpToSecond(this.#load.endAt(now, now)) };
    const written = this.#load.write(input);
    if (this.#open.isOpenEnded) return written;
    const window: [string, string] = ["0s", formatDuration(quietAt)];
    return {
      ...written,
      ...(this.#open.finally.length > 0 && { explore: { ...input.explore, window } }),
      duration: formatDuration(duration ?? quietAt + roundUpToSecond(this.#findRest())),
    };
  }

  /** The time that a run with a duration needs after its load. */
  #findRest(): Micros {
    const scenario = this.#written;
    const { workload, duration, finally: finals } = scenario;
    const { explore } = this.#open;
    const idle = workload.map((spec) => duration - workloadUntil(scenario, spec));
    const checks = finals.map(({ wait, within = 0 }) => wait + within + (explore?.settle ?? 0) + FINAL_CHECK_MAX);
    const checking = checks.reduce((sum, time) => sum + time, 0);
    return Math.max(idle.length === 0 ? 0 : Math.min(...idle), checking, findTimeToConverge(scenario));
  }
}

function roundUpToSecond(time: Micros): Micros {
  return (Math.floor(time / SECOND) + 1) * SECOND;
}
