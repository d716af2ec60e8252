// Ends the load of a run that is under way.
//
// The clients begin with a generous `until`, which is lowered when the faults are over. They act on their end only when their next
// operation would fall beyond it. So the scenario with the lower `until` gives the same digest, if that is more than a pause away.
import { formatDuration } from "../../text/units.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { findWorkload } from "../pack/lookups.ts";
import type { ClientConfig } from "../pack/workload.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../scenario/model.ts";
import type { WorkloadSpec } from "../scenario/nodes.ts";
import { hasGenerator, workloadUntil } from "../scenario/timeline.ts";
import type { Steering } from "./extension.ts";
import type { Machines } from "./machines.ts";

/** The written end is a multiple of this. */
const STEP: Micros = 100_000;
/** Covers a client's pause after an `open` that failed. */
const NOTICE_MIN: Micros = 300_000;

/** @returns `undefined` unless the clients of this workload repeat a list of steps for as long as they are asked to. */
export function countRoundSteps(scenario: Scenario, spec: WorkloadSpec): number | undefined {
  return hasGenerator(spec) ? undefined : findWorkload(scenario, spec.kind).countRoundSteps?.(spec.fields);
}

interface Load {
  readonly spec: WorkloadSpec;
  readonly clients: readonly string[];
  /** The operations that a client makes between two pauses. */
  readonly steps: number;
  /** Counted from the start of each client. */
  until: Micros;
}

export class LoadEnd {
  readonly #specs: readonly WorkloadSpec[];
  /** Without the scripts, which keep their own times. */
  readonly #loads: readonly Load[];
  /** The time from which each client counts its `until`. */
  readonly #startedAt = new Map<string, Micros>();

  constructor(scenario: Scenario) {
    this.#specs = scenario.nodeList.workloads.map(({ spec }) => spec);
    const builtIn = scenario.nodeList.workloads.filter(({ spec }) => spec.run === undefined);
    this.#loads = builtIn.map(({ spec, ids }) => ({
      spec,
      steps: countRoundSteps(scenario, spec) ?? 1,
      clients: ids,
      until: workloadUntil(scenario, spec),
    }));
  }

  changeMachines(machines: Machines): Machines {
    // A prober belongs to the load of its first client.
    const findLoad = (id: string): Load | undefined => {
      const { firstClient = id } = Object(
        machines.specs.find((spec) => spec.id === id)?.config,
      ) as Partial<ClientConfig>;
      return this.#loads.find(({ clients }) => clients.includes(id) || clients[0] === firstClient);
    };
    const specs = machines.specs.map((spec) => {
      const load = findLoad(spec.id);
      if (load === undefined) return spec;
      const findUntilMs = (): number => Math.floor(load.until / 1_000);
      return { ...spec, config: { ...(spec.config as object), findUntilMs } };
    });
    const clients = machines.clients.map((client) => {
      const load = findLoad(client.id);
      return load === undefined ? client : { ...client, findUntil: () => load.until };
    });
    return { ...machines, specs, clients };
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

  /** Lets the clients stop at that time, or as soon after it as they can. @returns the time at which the last one stops. */
  endAt(time: Micros, now: Micros): Micros {
    let last = time;
    for (const load of this.#loads) {
      const { rate, clients, from } = load.spec;
      const longestPause = Math.ceil(((load.steps + 1) * rate.per * clients) / rate.count);
      const end = Math.max(time, now + Math.max(longestPause, NOTICE_MIN) + STEP);
      const start = Math.min(...load.clients.map((client) => this.#startedAt.get(client) ?? 0));
      load.until = Math.min(load.until, Math.ceil(Math.max(end - start, from + longestPause + STEP) / STEP) * STEP);
      last = Math.max(last, start + load.until);
    }
    return last;
  }

  /** As {@link write}, for a scenario that is already checked. */
  resize(loaded: LoadedScenario): LoadedScenario {
    const { scenario, input } = loaded;
    const workload = scenario.workload.map((spec, i) => {
      const load = this.#loads.find((own) => own.spec === this.#specs[i]);
      return load === undefined ? spec : { ...spec, until: load.until };
    });
    return { ...loaded, input: this.write(input), scenario: { ...scenario, workload } };
  }

  /** The scenario with the ends that its loads have got. */
  write(input: ScenarioInput): ScenarioInput {
    const workload = input.workload?.map((entry, i) => {
      const load = this.#loads.find(({ spec }) => spec === this.#specs[i]);
      return load === undefined ? entry : { ...entry, until: formatDuration(load.until) };
    });
    return { ...input, ...(workload && { workload }) };
  }
}
