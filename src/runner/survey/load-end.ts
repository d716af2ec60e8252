// Ends the load of a run that is under way. The load after the last episode finds little, and can cost half of a run.
//
// The clients begin with a generous `until`, which the nemesis lowers when it is done. They act on their end only when their next
// operation would fall beyond it. So the scenario with the lower `until` gives the same digest, if that is more than a pause away.
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { formatDuration } from "../../trace/units.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { Machines } from "../../lab/run/machines.ts";
import type { Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { WorkloadSpec } from "../../lab/scenario/nodes.ts";
import { hasGenerator, workloadUntil } from "../../lab/scenario/timeline.ts";

/** The written end is a multiple of this. */
const STEP: Micros = 100_000;
/** Covers a client's pause after an `open` that failed. */
const NOTICE_MIN: Micros = 300_000;

/** True if the run ends with its load, and all its clients make a history, which is judged alike at any length. */
export function canEndLoad(scenario: Scenario): boolean {
  const { isOpenEnded, workload, finally: finals, expect, faults } = scenario;
  const hasOwnTimes = finals.length + expect.length + faults.length > 0;
  return isOpenEnded && !hasOwnTimes && workload.length > 0 && workload.every(hasGenerator);
}

interface Load {
  readonly spec: WorkloadSpec;
  readonly clients: readonly string[];
  /** Counted from the start of each client. */
  until: Micros;
}

export class LoadEnd {
  readonly #loads: readonly Load[];
  /** The time from which each client counts its `until`. */
  readonly #startedAt = new Map<string, Micros>();

  constructor(scenario: Scenario) {
    this.#loads = scenario.nodeList.workloads.map(({ spec, ids }) => ({
      spec,
      clients: ids,
      until: workloadUntil(scenario, spec),
    }));
  }

  changeMachines(machines: Machines): Machines {
    const specs = machines.specs.map((spec) => {
      const load = this.#loads.find(({ clients }) => clients.includes(spec.id));
      if (load === undefined) return spec;
      const findUntilMs = (): number => Math.floor(load.until / 1_000);
      return { ...spec, config: { ...(spec.config as object), findUntilMs } };
    });
    return { ...machines, specs };
  }

  connect({ cluster }: Steering): void {
    const on = (record: TraceRecord): void => {
      const isBeginning = isProcessRecord(record)
        ? isStart(record)
        : record.kind === "state" && record.value === "running";
      if (isBeginning) this.#startedAt.set(record.node, record.time);
    };
    cluster.trace.listen({ triggers: ["state:process", "state:workload"], on });
  }

  /** Lets the clients stop at that time, or as soon after it as they can. */
  endAt(time: Micros, now: Micros): void {
    for (const load of this.#loads) {
      const { rate, clients, from } = load.spec;
      const longestPause = Math.ceil((2 * rate.per * clients) / rate.count);
      const end = Math.max(time, now + Math.max(longestPause, NOTICE_MIN) + STEP);
      const start = Math.min(...load.clients.map((client) => this.#startedAt.get(client) ?? 0));
      load.until = Math.min(load.until, Math.ceil(Math.max(end - start, from + longestPause + STEP) / STEP) * STEP);
    }
  }

  /** The scenario with the ends that its loads have got. */
  write(input: ScenarioInput): ScenarioInput {
    const workload = input.workload?.map((entry, i) => ({
      ...entry,
      until: formatDuration((this.#loads[i] as Load).until),
    }));
    return { ...input, ...(workload && { workload }) };
  }
}
