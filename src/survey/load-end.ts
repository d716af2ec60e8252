// Ends the load of a run that is under way. The load after the last episode finds little, and can cost half of a run.
//
// The clients begin with a generous `until`, which the search lowers when it is done. They act on their end only when their next
// operation would fall beyond it. So the scenario with the lower `until` gives the same digest, if that is more than a pause away.
import { isProcessRecord, isStart } from "../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../trace/record.ts";
import { formatDuration } from "../text/units.ts";
import type { Steering } from "../lab/run/extension.ts";
import type { Machines } from "../lab/run/machines.ts";
import type { Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import type { WorkloadSpec } from "../lab/scenario/nodes.ts";
import { endsWithWorkloads, hasGenerator, workloadUntil } from "../lab/scenario/timeline.ts";
import { findWorkload } from "../lab/pack/lookups.ts";
import type { Survey } from "./survey.ts";
import type { ClientConfig } from "../lab/pack/workload.ts";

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

/** Why the clients of a service cannot go on for as long as a search likes, as a clause; `undefined` if they can. */
export function findFixedLoad(scenario: Scenario, { hasFiniteScript }: Survey): string | undefined {
  for (const [i, spec] of scenario.workload.entries()) {
    // A search tests a history by its own tactics, unless the scenario asks for incidents.
    if (hasGenerator(spec) && scenario.incidents !== undefined) continue;
    if (spec.run === undefined && countRoundSteps(scenario, spec) === undefined) {
      const key = ["rounds", "collide"].find((name) => spec.fields[name] !== undefined);
      if (key === undefined)
        return `the workload ${spec.kind} has its own end and its own rules; use one of the kind http`;
      return `workload[${i}].${key} fixes its amount of work; replace that key by a slow rate, such as "rate: 1/s"`;
    }
    if (spec.run !== undefined && (hasFiniteScript === true || spec.until !== undefined || endsWithWorkloads(scenario)))
      return `the script workload[${i}].run has its own end; let it go on for ever, in a scenario with duration`;
  }
  return undefined;
}

function countRoundSteps(scenario: Scenario, spec: WorkloadSpec): number | undefined {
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

  /** The scenario with the ends that its loads have got. */
  write(input: ScenarioInput): ScenarioInput {
    const workload = input.workload?.map((entry, i) => {
      const load = this.#loads.find(({ spec }) => spec === this.#specs[i]);
      return load === undefined ? entry : { ...entry, until: formatDuration(load.until) };
    });
    return { ...input, ...(workload && { workload }) };
  }
}
