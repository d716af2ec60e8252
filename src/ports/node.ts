// The production code: components and programs that run unchanged in the simulator and on real machines.
//
// An example. A program receives everything that is not deterministic from its node:
//
//   const ticker: Program<{}> = {
//     name: "ticker",
//     start(env) {
//       env.observer.state("started-at", String(env.clock.wall()));
//       return {};
//     },
//   };
//
// A *port* is such an interface between code and its machine: clock, timers, random numbers, transport, disk and observer. An *adapter*
// implements a port, in `sim` for the simulator and in `live` for a real machine. A *component*, such as Raft or the lock, is a class
// over ports. A *program* puts components together, and is what a node runs. Nothing in `system` knows that a simulator exists.
import type { NodeId } from "./node-id.ts";
import type { Caches } from "./caches.ts";
import type { Clock } from "./clock.ts";
import type { DataFolder } from "./data-folder.ts";
import type { Disk } from "./disk.ts";
import type { BootOptions, MachineAccess } from "./exec.ts";
import type { Log } from "./log.ts";
import type { Machine, RealTls } from "./machine.ts";
import type { Observer } from "./observer.ts";
import type { Random } from "./random.ts";
import type { Scheduler } from "./scheduler.ts";
import type { Services } from "./services.ts";
import type { StandardStreams } from "./streams.ts";
import type { Timers } from "./timers.ts";
import type { Message, Transport } from "./transport.ts";
import type { WatchdogPort } from "./watchdog.ts";

export { nodeId, type NodeId } from "./node-id.ts";

/** Everything outside a node that its program may touch. Nothing else exists for it. */
export interface NodeEnv {
  readonly id: NodeId;
  /** 1 for the first start, one more with every restart. */
  readonly incarnation: number;
  /** The other nodes that run the same program, in order; never holds `id`. Services beside them are named by configuration. */
  readonly peers: readonly NodeId[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly transport: Transport;
  readonly disk: Disk;
  readonly observer: Observer;
  /** Not everywhere is one. */
  readonly watchdog?: WatchdogPort;
  /** Services of the machine that continue without the process. Only simulated machines have it. */
  readonly machine?: Machine;
  /** Only simulated processes have it. */
  readonly scheduler?: Scheduler;
  /** Only a simulated process whose group has a `protocol` has them. */
  readonly streams?: StandardStreams;
  /** Services that settings name and that are no nodes. A simulated world has nodes instead. */
  readonly services?: Services;
  /** Only simulated nodes have them. */
  readonly caches?: Caches | undefined;
  /** Messages for the operator. Only real machines have it. */
  readonly log?: Log;
  /** Only real machines have it. */
  readonly dataFolder?: DataFolder;
}

/** Validates settings before they are used; every zod schema has this type. */
export interface ConfigSchema<Config = unknown> {
  safeParse(
    settings: unknown,
  ):
    | { readonly success: true; readonly data: Config }
    | { readonly success: false; readonly error: { readonly message: string } };
}

/**
 * A program for a node. The same object runs on the simulator and on a real machine.
 *
 * An uncaught error or unhandled rejection ends the process, as in production. A program that stops itself for safety
 * throws {@link FailStopError}, which is recorded as a decision and not as a bug.
 */
export interface Program<Config = unknown> {
  readonly name: string;
  /**
   * Checks what {@link start} is given, for scenarios before anything runs. A text that names a node carries `.meta({ names: "node" })`, or
   * `"peer"` for a node that runs the same program, `"other"` for one that does not. Without a schema any settings will do.
   */
  readonly config?: ConfigSchema;
  /** The settings with every default. Results store these, so that rules and reports repeat no default of the program. */
  resolve?(config: Config): object;
  /**
   * Handling of non-deterministic calls, such as `Date.now()`, `setTimeout` or `fetch`, on a simulated node. By default
   * they use the node's own clock, timers and network. With `refuse`, each of them ends the run; for programs that must
   * use only their {@link NodeEnv}.
   */
  readonly ambient?: "refuse";
  /** Present for a real executable. Servers then offer it no simulated TLS, which it could not speak. */
  readonly realTls?: RealTls;
  start(env: NodeEnv, config: Config, options?: BootOptions): RunningProgram;
  /** Frees what it holds outside the simulation for this node, when the run has ended. */
  onRunEnd?(id: NodeId): void;
  /** @internal With `onRunEnd`: true if that is so little that another run may start before it is freed. */
  readonly allowsOverlap?: boolean;
  /** For a scenario with `snapshot`: returns the data that it keeps outside the disk of this node, whose process has stopped. */
  capture?(id: NodeId): unknown;
  /** Receives such data before a run, for the first start of the node. Other runs share the data, so it must not change them. */
  resumeFrom?(id: NodeId, captured: unknown): void;
}

export interface RunningProgram {
  /** Present for a real Linux program, beside which further processes can run. */
  readonly access?: MachineAccess;
  /** Present for a Node.js file: runs a CommonJS module in its process, and returns its exports. */
  evaluate?(source: string): unknown;
  /** An orderly end; a crash never calls it. */
  stop?(): void;
  /**
   * Frees what it holds outside the simulation, when its process has ended in whatever way. It must record nothing.
   *
   * @param end.losesUnsynced  True at a power loss that takes the writes that were not synced.
   */
  onProcessEnd?(end?: { readonly losesUnsynced: boolean }): void;
  /**
   * Receives SIGTERM in a simulation. Without this function the signal calls {@link stop} and ends the process.
   *
   * @returns true if the program handles the signal, and ends its process itself.
   */
  terminate?(): boolean;
  /** @internal True if it would handle SIGTERM now. */
  handlesTermination?(): boolean;
  /**
   * Receives an uncaught error or the reason of an unhandled rejection. @returns true if the program continues;
   * without this function its process ends.
   */
  caught?(error: unknown, isRejection: boolean): boolean;
  /**
   * Receives an order of an operator or of a fault, such as a new mode or a delay, outside the program's network.
   * @throws {FaultlineError} for an unknown order.
   */
  control?(order: Message): void;
}
