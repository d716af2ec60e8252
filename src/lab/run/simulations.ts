// Accounts for the simulations of this process: why each is made, how far it has come, and what it has cost.
//
// One result may take several simulations, and a baseline is made in the middle of the run that asks for it. Progress lines,
// `--reporter verbose` and the tests that count runs all listen here. Nothing of this enters a result.
import { readCpuByNode } from "../../sim/real-processes.ts";
import type { Micros } from "../../trace/record.ts";

/** Why a simulation is made. `docs/reference/simulations.md` describes each. */
export type Purpose =
  | "run"
  | "timing"
  | "first baseline"
  | "writers probe"
  | "failover probe"
  | "reaction probe"
  | "baseline"
  | "shared control"
  | "control"
  | "audit"
  | "long run"
  | "trace of tasks"
  | "trial without a fault"
  | "explanation"
  | "timeline"
  | "comparison"
  | "shrinking"
  | "snapshot"
  | "diagnosis";

export interface Simulation {
  readonly purpose: Purpose;
  readonly seed: string;
  /** The simulated time that it has reached, also beyond the end of its scenario. */
  readonly now: Micros;
  /** True once it goes on beyond that end, to see whether late work still arrives. */
  readonly isContinued?: boolean;
}

export interface EndedSimulation extends Simulation {
  /** With its real processes, and without the simulations that it has asked for. */
  readonly cpuMs: number;
  /** The events of its kernel. Unlike the CPU time, they do not depend on the machine. */
  readonly events: number;
}

export interface SimulationWatcher {
  /** Called when a simulation begins or resumes, and between its batches of events. */
  readonly onProgress?: (simulation: Simulation) => void;
  readonly onEnd?: (simulation: EndedSimulation) => void;
}

/** The progress and the CPU time of one simulation. */
export class Tally {
  /** The kernel of the simulation, once it has one. */
  clock: { readonly now: Micros; readonly events: number } = { now: 0, events: 0 };
  nestedCpuMs = 0;
  /** The time at which it was judged. */
  endTime: Micros = Infinity;
  readonly #label: Omit<Simulation, "now">;

  constructor(label: Omit<Simulation, "now">) {
    this.#label = label;
  }

  get simulation(): Simulation {
    const { now } = this.clock;
    return { ...this.#label, now, isContinued: now > this.endTime };
  }

  reportProgress(): void {
    for (const { onProgress } of watchers) onProgress?.(this.simulation);
  }
}

/** A run replaces this function for its programs. */
const readCpuUsage = process.cpuUsage.bind(process);
const watchers = new Set<SimulationWatcher>();
/** The simulations that are under way, the innermost last. */
const open: Tally[] = [];

/** @returns the function that ends the watch. */
export function watchSimulations(watcher: SimulationWatcher): () => void {
  watchers.add(watcher);
  return () => void watchers.delete(watcher);
}

/** True if somebody lists the ended simulations, so that worker processes should send theirs. */
export function areSimulationsListed(): boolean {
  return [...watchers].some(({ onEnd }) => onEnd !== undefined);
}

/** Tells the watchers of a simulation that has ended, here or in a worker process. */
export function announceEnd(simulation: EndedSimulation): void {
  for (const { onEnd } of watchers) onEnd?.(simulation);
}

/** The simulations that are under way, each before those that it has asked for. */
export function listOpenSimulations(): Simulation[] {
  return open.map(({ simulation }) => simulation);
}

export async function withTally<Value>(
  label: Omit<Simulation, "now">,
  simulate: (tally: Tally) => Promise<Value>,
): Promise<Value> {
  const tally = new Tally(label);
  const cpuMsBefore = readCpuMs();
  open.push(tally);
  try {
    tally.reportProgress();
    return await simulate(tally);
  } finally {
    const cpuMs = readCpuMs() - cpuMsBefore;
    open.splice(open.indexOf(tally), 1);
    announceEnd({ ...tally.simulation, cpuMs: cpuMs - tally.nestedCpuMs, events: tally.clock.events });
    const outer = open.at(-1);
    if (outer !== undefined) outer.nestedCpuMs += cpuMs;
    outer?.reportProgress();
  }
}

/** The CPU time of this process and of the real processes of its simulations. */
export function readCpuMs(): number {
  const { user, system } = readCpuUsage();
  return [...readCpuByNode().values()].reduce((sum, ms) => sum + ms, (user + system) / 1_000);
}
