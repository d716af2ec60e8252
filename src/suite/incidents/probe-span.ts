// The time in which probes watch a cluster. It is decided while the run is under way, and then written down as the key `probes`.
import { findWorkload } from "../../lab/catalog/lookups.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { Machines } from "../../lab/run/machines.ts";
import type { ClientConfig } from "../../lab/pack/workload.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { Survey } from "../../runner/survey/survey.ts";
import { formatDuration } from "../../text/units.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { recheck } from "../../runner/plans/generate-plan.ts";

const NEVER_MS = 20 * 3_600_000;

/** Gives the key `probes` to the workloads of a scenario whose clients ask the peers of a cluster. */
export function withProbes(loaded: LoadedScenario, { cluster }: Survey): LoadedScenario {
  const { input, scenario } = loaded;
  if (cluster?.standing !== "subject" || cluster.peers.length < 2 || cluster.gateways.length > 0) return loaded;
  const never = formatDuration(1_000 * NEVER_MS);
  const workload = input.workload?.map((entry) => {
    const canProbe = entry.kind !== undefined && findWorkload(scenario, entry.kind).asksNodes === "with-probes";
    return canProbe ? { ...entry, probes: { from: never, until: never } } : entry;
  });
  return workload === undefined ? loaded : recheck(loaded, { ...input, workload });
}

export class ProbeSpan {
  /** For each workload: a prober, and the time of its start, from which the span counts. */
  readonly #loads: { readonly clients: readonly string[]; prober?: string; startedAt?: Micros }[];
  #from: Micros = Infinity;
  #until: Micros = Infinity;

  constructor({ scenario }: LoadedScenario) {
    this.#loads = scenario.nodeList.workloads.map(({ ids }) => ({ clients: ids }));
  }

  get hasProbers(): boolean {
    return this.#loads.some(({ prober }) => prober !== undefined);
  }

  changeMachines(machines: Machines): Machines {
    const specs = machines.specs.map((spec) => {
      const config = spec.config as Partial<ClientConfig>;
      const load = this.#loads.find(({ clients }) => clients[0] === config.firstClient);
      if (spec.role !== "client" || config.probe === undefined || load === undefined) return spec;
      load.prober = spec.id;
      return { ...spec, config: { ...config, probe: { ...config.probe, findSpan: () => this.#findSpan(load) } } };
    });
    return { ...machines, specs };
  }

  connect({ cluster }: Steering): void {
    const on = (record: TraceRecord): void => {
      const load = this.#loads.find(({ prober }) => prober === record.node);
      if (load !== undefined && isProcessRecord(record) && isStart(record)) load.startedAt = record.time;
    };
    cluster.trace.listen({ triggers: ["state:process"], on });
  }

  /** @param time  Not in the past, since the probers of a repeated run would act on it earlier. */
  beginAt(time: Micros): void {
    this.#from = Math.min(this.#from, time);
  }

  endAt(time: Micros): void {
    this.#until = Math.min(this.#until, time);
  }

  write(input: ScenarioInput): ScenarioInput {
    const workload = input.workload?.map((entry, i) => {
      if (entry.probes === undefined) return entry;
      const { fromMs, untilMs } = this.#findSpan(this.#loads[i] ?? {});
      return { ...entry, probes: { from: formatDuration(1_000 * fromMs), until: formatDuration(1_000 * untilMs) } };
    });
    return { ...input, ...(workload && { workload }) };
  }

  /** A prober's clock shows whole milliseconds, so each time is rounded up by one more. */
  #findSpan({ startedAt = 0 }: { readonly startedAt?: Micros }): { fromMs: number; untilMs: number } {
    const toMs = (time: Micros): number => Math.min(NEVER_MS, Math.max(0, Math.ceil((time - startedAt) / 1_000) + 1));
    return { fromMs: toMs(this.#from), untilMs: toMs(this.#until) };
  }
}
