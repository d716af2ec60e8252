// Continues a run beyond its end. Until then it has the records of the run that was judged, so a long run shows how that very run goes on.
import { findDeadSessions } from "../../sim/faults/network/connections.ts";
import type { FaultSpec } from "../../sim/faults/registry.ts";
import { KernelError } from "../../sim/kernel/kernel.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { formatCount } from "../../text/words.ts";
import type { LongRun, Probe, ProbeResult } from "../../lab/checkers/other-runs.ts";
import type { View } from "../../lab/checkers/views/views.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { Steering } from "../../lab/run/extension.ts";
import { brakeSpinningClients } from "./spin-brake.ts";
import { listResumableClients } from "../../lab/run/loads.ts";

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

/** Lets the clients go on without an end from this time. */
export function resumeClients({ scenario, steering: { cluster } }: Omit<EndedWorld, "signal">, time: Micros): void {
  for (const id of listResumableClients(scenario))
    cluster.at(time, () => cluster.node(id).control({ type: "workload.resume" }));
}

function restClients({ scenario, steering: { cluster } }: EndedWorld, time: Micros): void {
  for (const id of listResumableClients(scenario))
    cluster.at(time, () => cluster.node(id).control({ type: "workload.rest" }));
}

/** A probe wanted to change a world that others still read. It needs a run of its own. */
export class SharedWorldError extends Error {}

/** @throws {KernelError} `STARVED`, which says nothing about the programs. */
export function continueRun<Value>(world: EndedWorld, probe: Probe<Value>): Promise<ProbeResult<Value>> {
  if (probe.rest !== undefined) {
    restClients(world, probe.rest.from);
    resumeClients(world, probe.rest.to);
  }
  return new ContinuedRun(world, 1).carryOut(probe);
}

interface Wait {
  readonly time: Micros;
  /** Set when it ends: whether that was before its time. */
  isEarly?: boolean;
  readonly resolve: (isEarly: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** Several probes can read one long run. Its time passes only while all of them wait, so each sees what it would see alone. */
export class ContinuedRun implements LongRun {
  readonly #world: EndedWorld;
  readonly #recordsMax: number;
  #probes: number;
  #waits: Wait[] = [];
  #injected = 0;

  /** @param probes  Their number. Call {@link leave} for each that has ended, if there are several. */
  constructor(world: EndedWorld, probes: number) {
    const { cluster, faults } = world.steering;
    this.#world = world;
    this.#probes = probes;
    this.#recordsMax = cluster.trace.count + LONG_RUN_RECORDS_MAX;
    cluster.at(this.now, () => faults.startNoMore());
    brakeSpinningClients(world.steering);
    resumeClients(world, this.now + 1);
  }

  get now(): Micros {
    return this.#world.steering.cluster.kernel.now;
  }

  /** @throws {SharedWorldError} and as {@link continueRun} does. */
  async carryOut<Value>(probe: Probe<Value>): Promise<ProbeResult<Value>> {
    try {
      return { value: await probe.carryOut(this) };
    } catch (error) {
      if (error instanceof CannotGoOn) return { problem: `${error.message} at ${formatSeconds(this.now)}` };
      throw error;
    }
  }

  leave(): void {
    this.#probes--;
    void this.#advance();
  }

  read<Fold extends TraceListener>(view: View<Fold>): Fold {
    return this.#world.steering.readView(view);
  }

  async waitUntil(time: Micros, isEnough = (): boolean => false): Promise<boolean> {
    if (isEnough()) return true;
    if (this.now >= time) return false;
    const { cluster } = this.#world.steering;
    return new Promise((resolve, reject) => {
      const wait: Wait = { time, resolve, reject };
      const poll = (): void => {
        const isOver = isEnough();
        if (isOver || this.now >= time) wait.isEarly = isOver;
        if (wait.isEarly !== undefined || this.#findObstacle() !== undefined) cluster.kernel.stop();
        else cluster.at(Math.min(time, this.now + POLL), poll);
      };
      cluster.at(Math.min(time, this.now + POLL), poll);
      this.#waits.push(wait);
      void this.#advance();
    });
  }

  /** Runs the world until a wait ends, if every probe has one. */
  async #advance(): Promise<void> {
    const waits = this.#waits;
    if (waits.length === 0 || waits.length < this.#probes) return;
    this.#waits = [];
    try {
      // Whatever has ended the ordinary run may stop the kernel again.
      while (waits.every(({ isEarly }) => isEarly === undefined)) {
        const obstacle = this.#findObstacle();
        if (obstacle !== undefined) throw new CannotGoOn(obstacle);
        await this.#world.steering.cluster.kernel.run(Math.min(...waits.map(({ time }) => time)) + 1).catch(refuse);
      }
    } catch (error) {
      for (const { reject } of waits) reject(error);
      return;
    }
    for (const wait of waits) {
      if (wait.isEarly === undefined) this.#waits.push(wait);
      else wait.resolve(wait.isEarly);
    }
  }

  inject(fault: Parameters<LongRun["inject"]>[0]): void {
    if (this.#probes > 1) throw new SharedWorldError();
    const { scenario, steering } = this.#world;
    const written = { ...fault, id: `long-run-${++this.#injected}`, at: formatDuration(this.now + 1) };
    const { schema } = scenario.catalog.faultKinds.of(written as unknown as FaultSpec);
    steering.addFault(schema.parse(written, { jitless: true }) as FaultSpec & { readonly id: string });
  }

  endLoad(): void {
    if (this.#probes > 1) throw new SharedWorldError();
    restClients(this.#world, this.now + 1);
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
