// The run that makes a snapshot. It has a seed of its own, no clients and no faults, so it depends on the nodes alone.
import type { SimWorld } from "../../../sim/world.ts";
import { Kernel, type KernelOptions } from "../../../sim/kernel/kernel.ts";
import { isCleanExit, isProcessRecord, LastLines } from "../../../trace/process-ends.ts";
import type { Micros, StateRecord } from "../../../trace/record.ts";
import { TraceWriter } from "../../../trace/trace-writer.ts";
import { findDefinition } from "../../pack/lookups.ts";
import { toKernelLimits } from "../../scenario/limits-schema.ts";
import type { Scenario } from "../../scenario/model.ts";
import { OVERTIME } from "../../scenario/timeline.ts";
import { StartOrder } from "../../stack/start-order.ts";
import { Supervisor } from "../../stack/supervisor.ts";
import { createCluster, findEpochMs, shimsFor } from "../create-cluster.ts";
import type { RunFiles } from "../files-of-run.ts";
import type { Machines } from "../machines.ts";
import type { Snapshot } from "./snapshot.ts";
import { withTally } from "../simulations.ts";

/** An unlikely seed, because a run with the same one would draw the ids that are already in the stores. */
const SEED = "snapshot-5f0c9d27b1e84a36";
const POLL: Micros = 100_000;
/** Time after the last node is ready, in which a set-up node may still exit. */
const QUIET: Micros = 1_000_000;
/** Time between SIGTERM and SIGKILL, as in Docker. */
const GRACE: Micros = 10_000_000;
const NETWORK = { latency: { constant: 1_000 }, loss: 0, duplicate: 0, reorder: 0, reorderBy: 0 };
const DISK = { sync: { constant: 1_000 }, op: { constant: 20 } };

export interface SetUpOptions extends Pick<KernelOptions, "timeoutFactor"> {
  readonly signal?: AbortSignal;
}

/** The nodes that a node or a client waits for. */
export function listAwaited({ starts }: Machines): string[] {
  const members = new Set<string>(starts.flatMap(({ after }) => after));
  return starts.flatMap(({ id, ready }) => (members.has(id) && ready !== "prepared" ? id : []));
}

/** @returns the snapshot, or a sentence that says why there is none. @throws the errors of a kernel. */
export async function takeSnapshot(
  scenario: Scenario,
  { machines, files }: { readonly machines: Machines; readonly files: RunFiles },
  { signal, timeoutFactor = 1 }: SetUpOptions,
): Promise<Snapshot | string> {
  if (listAwaited(machines).length === 0) return "no node or workload waits for another. Name the set-up with after.";
  const effects = machines.devices.flatMap((device) => device.effect?.() ?? []);
  const trace = new TraceWriter({ keep: false, listeners: effects });
  const limits = { ...toKernelLimits(scenario.limits), timeoutFactor };
  const kernel = new Kernel({ ...limits, trace });
  const { clientIds } = scenario.nodeList;
  const specs = machines.specs.filter(({ id }) => !clientIds.includes(id));
  const cluster = createCluster(
    { ...scenario, network: NETWORK, disk: { ...scenario.disk, ...DISK } },
    { kernel, specs, seed: SEED, strict: true, shims: await shimsFor(specs, {}) },
  );
  for (const effect of effects) effect.connect(cluster);
  const setUp = new SetUp(scenario, machines, cluster);
  const stop = (): void => kernel.stop();
  signal?.addEventListener("abort", stop);
  try {
    if (signal?.aborted !== true)
      await withTally({ purpose: "snapshot", seed: SEED }, (tally) => {
        tally.clock = kernel;
        return kernel.run(OVERTIME);
      });
    const obstacle = setUp.findObstacle();
    if (obstacle !== undefined) return obstacle;
    const started = specs.filter(({ id }) => cluster.node(id).incarnation > 0);
    return {
      setUpIds: setUp.finishedIds,
      epochMs: findEpochMs(scenario) + (Math.floor(kernel.now / 1_000_000) + 1) * 1_000,
      stores: new Map(
        started.map(({ id, program }) => [id, { disk: cluster.node(id).disk.copy(), captured: program.capture?.(id) }]),
      ),
      files: files.hashes,
    };
  } finally {
    signal?.removeEventListener("abort", stop);
    cluster.close();
  }
}

/** Starts the awaited nodes and the servers. When all are ready it stops them, the servers last, and ends the run. */
class SetUp {
  /** The nodes that exited with code 0, and that nothing starts again. */
  finishedIds: readonly string[] = [];
  readonly #scenario: Scenario;
  readonly #machines: Machines;
  readonly #cluster: SimWorld;
  readonly #order: StartOrder;
  readonly #servers: readonly string[];
  /** The last record of each node's process. */
  readonly #processes = new Map<string, StateRecord>();
  #phase: "starting" | "stopping" | "stopped" = "starting";
  #failure: string | undefined;

  constructor(scenario: Scenario, machines: Machines, cluster: SimWorld) {
    this.#scenario = scenario;
    this.#machines = machines;
    this.#cluster = cluster;
    const awaited = listAwaited(machines);
    this.#servers = [
      ...machines.devices.map(({ id }) => id),
      ...scenario.nodeList.members.flatMap(({ id, group }) =>
        group.run === undefined && findDefinition(scenario, group.program)?.isServer === true ? id : [],
      ),
    ];
    const rules = machines.starts.filter(({ id }) => awaited.includes(id) || this.#servers.includes(id));
    this.#order = new StartOrder(cluster, rules, { output: new LastLines(), awaited });
    const supervisor = new Supervisor(cluster, machines, () => ({
      keepsDown: () => this.#phase !== "starting",
    }));
    for (const listener of [this.#order, supervisor]) cluster.trace.listen(listener);
    cluster.trace.listen({
      triggers: ["state:process"],
      on: (record) => {
        if (isProcessRecord(record)) this.#processes.set(record.node, record);
      },
    });
    this.#order.startDue();
    cluster.at(POLL, this.#poll);
  }

  /** The reason why the stores are no snapshot, if there is one. */
  findObstacle(): string | undefined {
    if (this.#failure !== undefined) return this.#failure;
    const [operated] = this.#machines.operated;
    if (operated !== undefined) return `${operated.label} has an operator, whose commands run in each run.`;
    if (this.#phase !== "stopped") return `the set-up never ended, with ${this.#order.unready.join(", ")} not ready.`;
    const observed = this.#scenario.nodeList.members.find(
      ({ id, group }) => group.observe !== undefined && this.finishedIds.includes(id),
    );
    return observed && `the set-up node ${observed.id} has observe, and a run would miss its states.`;
  }

  readonly #poll = (): void => {
    const cluster = this.#cluster;
    if (this.#hasFailed((id) => !this.#machines.restarts.has(id))) return;
    if (this.#order.unready.length > 0) cluster.at(cluster.kernel.now + POLL, this.#poll);
    else cluster.at(cluster.kernel.now + QUIET, () => this.#stop());
  };

  /** Ends the run if one of these nodes is down after a failure. */
  #hasFailed(counts: (id: string) => boolean): boolean {
    const end = [...this.#processes.values()].find(
      (last) => last.value === "down" && !isCleanExit(last) && counts(last.node),
    );
    if (end === undefined) return false;
    this.#failure = `${end.node} failed during the set-up.`;
    this.#cluster.kernel.stop();
    return true;
  }

  #stop(): void {
    if (this.#hasFailed(() => true)) return;
    this.#phase = "stopping";
    const ids = [...this.#processes.keys()];
    this.finishedIds = [...this.#processes.values()].flatMap((last) =>
      isCleanExit(last) && this.#machines.restarts.get(last.node) !== "always" ? last.node : [],
    );
    this.#terminate(
      ids.filter((id) => !this.#servers.includes(id)),
      () =>
        this.#terminate(this.#servers, () => {
          this.#phase = "stopped";
          this.#cluster.kernel.stop();
        }),
    );
  }

  /** Stops nodes one after another, the latest first. */
  #terminate(ids: readonly string[], onEnded: () => void): void {
    const id = ids.findLast((one) => this.#cluster.node(one).state !== "down");
    if (id === undefined) onEnded();
    else this.#cluster.node(id).terminate(GRACE, () => this.#terminate(ids, onEnded));
  }
}
