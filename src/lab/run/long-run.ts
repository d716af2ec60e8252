// Continues a run beyond its end. Until then it has the records of the run that was judged, so a long run shows how that very run goes on.
import { findDeadSessions } from "../../sim/faults/connections.ts";
import type { FaultSpec } from "../../sim/faults/registry.ts";
import { KernelError } from "../../sim/kernel/kernel.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../trace/units.ts";
import { formatCount } from "../../trace/words.ts";
import { findWorkload } from "../catalog/lookups.ts";
import type { LongRun, Probe, ProbeResult } from "../checkers/other-runs.ts";
import type { View } from "../checkers/views/views.ts";
import type { Scenario } from "../scenario/model.ts";
import { hasGenerator } from "../scenario/timeline.ts";
import type { Steering } from "./extension.ts";

const POLL: Micros = 1_000_000;
/** The records that a run may add after its end. They take some minutes of CPU time. */
const LONG_RUN_RECORDS_MAX = 20_000_000;

/** Its message is a clause. */
class CannotGoOn extends Error {}

export interface EndedWorld {
  readonly scenario: Scenario;
  readonly steering: Steering;
  readonly signal: AbortSignal | undefined;
}

export function listResumableClients(scenario: Scenario): string[] {
  return scenario.nodeList.workloads.flatMap(({ spec, ids }) =>
    spec.run === undefined && !hasGenerator(spec) && findWorkload(scenario, spec.kind).canResume === true ? ids : [],
  );
}

/** @throws {KernelError} `STARVED`, which says nothing about the programs. */
export async function continueRun<Value>(world: EndedWorld, probe: Probe<Value>): Promise<ProbeResult<Value>> {
  const { cluster, faults } = world.steering;
  cluster.at(cluster.kernel.now, () => faults.startNoMore());
  for (const id of listResumableClients(world.scenario))
    cluster.at(cluster.kernel.now + 1, () => cluster.node(id).control({ type: "workload.resume" }));
  try {
    return { value: await probe.carryOut(new ContinuedRun(world)) };
  } catch (error) {
    if (error instanceof CannotGoOn) return { problem: `${error.message} at ${formatSeconds(cluster.kernel.now)}` };
    throw error;
  }
}

class ContinuedRun implements LongRun {
  readonly #world: EndedWorld;
  readonly #recordsMax: number;
  #injected = 0;

  constructor(world: EndedWorld) {
    this.#world = world;
    this.#recordsMax = world.steering.cluster.trace.count + LONG_RUN_RECORDS_MAX;
  }

  get now(): Micros {
    return this.#world.steering.cluster.kernel.now;
  }

  read<Fold extends TraceListener>(view: View<Fold>): Fold {
    return this.#world.steering.readView(view);
  }

  async waitUntil(time: Micros, isEnough = (): boolean => false): Promise<boolean> {
    const { cluster } = this.#world.steering;
    const wait = { isOver: isEnough() };
    const poll = (): void => {
      wait.isOver = isEnough();
      if (wait.isOver || this.#findObstacle() !== undefined) cluster.kernel.stop();
      else if (this.now < time) cluster.at(Math.min(time, this.now + POLL), poll);
    };
    if (!wait.isOver && this.now < time) cluster.at(Math.min(time, this.now + POLL), poll);
    // Whatever has ended the ordinary run may stop the kernel again.
    while (!wait.isOver && this.now < time) {
      const obstacle = this.#findObstacle();
      if (obstacle !== undefined) throw new CannotGoOn(obstacle);
      await cluster.kernel.run(time).catch(refuse);
    }
    return wait.isOver;
  }

  inject(fault: Parameters<LongRun["inject"]>[0]): void {
    const { scenario, steering } = this.#world;
    const written = { ...fault, id: `long-run-${++this.#injected}`, at: formatDuration(this.now + 1) };
    const { schema } = scenario.catalog.faultKinds.of(written as unknown as FaultSpec);
    steering.addFault(schema.parse(written, { jitless: true }) as FaultSpec & { readonly id: string });
  }

  endDeadSessions(server: string): string[] {
    const { cluster } = this.#world.steering;
    const dead = findDeadSessions(cluster, cluster.node(server).id);
    for (const connection of dead) cluster.at(this.now + 1, () => connection.abort("ETIMEDOUT"));
    return dead.map(({ peer }) => peer);
  }

  #findObstacle(): string | undefined {
    if (this.#world.signal?.aborted === true) return "a longer run was interrupted";
    if (this.#world.steering.cluster.trace.count <= this.#recordsMax) return undefined;
    return `a longer run reached its limit of ${formatCount(LONG_RUN_RECORDS_MAX)} records`;
  }
}

/** A program may do something late that cannot be simulated. The run that is judged has not seen that. */
function refuse(error: unknown): never {
  if (error instanceof KernelError && error.code === "STARVED") throw error;
  const { code = "INTERNAL" } = error as { readonly code?: string };
  throw new CannotGoOn(`a longer run ended with the error ${code}`);
}
