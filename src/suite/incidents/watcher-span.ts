// The time in which probers or an auditor watch a cluster. It is decided while the run is under way, and then written down as the key
// `probes` or `audit`.
import type { Steering } from "../../lab/run/extension.ts";
import type { Machines } from "../../lab/run/machines.ts";
import type { ClientConfig } from "../../lab/pack/workload.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { withProbers } from "../../model/calm-load.ts";
import { areShared, findLoad } from "../../model/failover.ts";
import type { Survey } from "../../survey/survey.ts";
import { formatDuration } from "../../text/units.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { recheck } from "../../plans/generate-plan.ts";

const NEVER_MS = 20 * 3_600_000;
const NEVER = formatDuration(1_000 * NEVER_MS);
/** A span that the run has not yet decided. */
export const OPEN_SPAN = { from: NEVER, until: NEVER } as const;
/** By the key of a workload: the setting of its watchers. */
const SETTINGS = { probes: "probe", audit: "audit" } as const;

/** Gives the key `probes` to the workloads of a scenario whose clients ask the peers of a cluster, unless none of those leads. */
export function withProbes(loaded: LoadedScenario, survey: Survey): LoadedScenario {
  const { input, scenario } = loaded;
  const { cluster } = survey;
  if (cluster?.role !== "under-test" || cluster.peers.length < 2 || cluster.gateways.length > 0) return loaded;
  if (areShared(findLoad(survey.loads, cluster.peers)?.writers.value)) return loaded;
  return input.workload === undefined ? loaded : recheck(loaded, withProbers(scenario, input, OPEN_SPAN));
}

export class WatcherSpan {
  readonly #key: keyof typeof SETTINGS;
  /** For each workload: a watcher, and the time of its start, from which the span counts. */
  readonly #loads: { readonly clients: readonly string[]; watcher?: string; startedAt?: Micros }[];
  #from: Micros = Infinity;
  #until: Micros = Infinity;

  constructor({ scenario }: LoadedScenario, key: keyof typeof SETTINGS) {
    this.#key = key;
    this.#loads = scenario.nodeList.workloads.map(({ ids }) => ({ clients: ids }));
  }

  get hasWatchers(): boolean {
    return this.#loads.some(({ watcher }) => watcher !== undefined);
  }

  changeMachines(machines: Machines): Machines {
    const specs = machines.specs.map((spec) => {
      const config = spec.config as Partial<ClientConfig>;
      const load = this.#loads.find(({ clients }) => clients[0] === config.firstClient);
      const setting = SETTINGS[this.#key];
      if (spec.role !== "client" || config[setting] === undefined || load === undefined) return spec;
      load.watcher = spec.id;
      return {
        ...spec,
        config: { ...config, [setting]: { ...config[setting], findSpan: () => this.#findSpan(load) } },
      };
    });
    return { ...machines, specs };
  }

  connect({ cluster }: Steering): void {
    const on = (record: TraceRecord): void => {
      // The auditor may get a run of its own, in which it starts with the clients.
      const load = this.#loads.find(({ clients, watcher = clients[0] }) => watcher === record.node);
      if (load !== undefined && isProcessRecord(record) && isStart(record)) load.startedAt = record.time;
    };
    cluster.trace.listen({ triggers: ["state:process"], on });
  }

  /** @param time  Not in the past, since the watchers of a repeated run would act on it earlier. */
  beginAt(time: Micros): void {
    this.#from = Math.min(this.#from, time);
  }

  endAt(time: Micros): void {
    this.#until = Math.min(this.#until, time);
  }

  write(input: ScenarioInput): ScenarioInput {
    const workload = input.workload?.map((entry, i) => {
      if (entry[this.#key] === undefined) return entry;
      const { fromMs, untilMs } = this.#findSpan(this.#loads[i] ?? {});
      return {
        ...entry,
        [this.#key]: { from: formatDuration(1_000 * fromMs), until: formatDuration(1_000 * untilMs) },
      };
    });
    return { ...input, ...(workload && { workload }) };
  }

  /** A watcher's clock shows whole milliseconds, so each time is rounded up by one more. */
  #findSpan({ startedAt = 0 }: { readonly startedAt?: Micros }): { fromMs: number; untilMs: number } {
    const toMs = (time: Micros): number => Math.min(NEVER_MS, Math.max(0, Math.ceil((time - startedAt) / 1_000) + 1));
    return { fromMs: toMs(this.#from), untilMs: toMs(this.#until) };
  }
}
