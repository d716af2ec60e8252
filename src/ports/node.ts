// The interface between a program and its node. Code that uses only this runs unchanged in the simulator and on real machines.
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
// over ports. A *program* puts components together, and is what a node runs. Components and programs never import the simulator.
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

/** A program's only access to the outside: time, random numbers, the network and the disk. */
export interface NodeEnv {
  readonly id: NodeId;
  /** Counts the starts of the process, from 1. */
  readonly incarnation: number;
  /** The other nodes that run the same program, in order and without this node. The settings name any other services. */
  readonly peers: readonly NodeId[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly transport: Transport;
  readonly disk: Disk;
  readonly observer: Observer;
  /** Absent on hosts that have none. */
  readonly watchdog?: WatchdogPort;
  /** Services of the machine that continue without the process. Only simulated machines have it. */
  readonly machine?: Machine;
  /** The CPU time of the process. Only simulated processes have it. */
  readonly scheduler?: Scheduler;
  /** Standard input and output. Only a simulated process whose group has a `protocol` has them. */
  readonly streams?: StandardStreams;
  /** External services that the settings name. Absent in a simulation, where every service is a node. */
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
   * Validates the settings for {@link start} when a scenario is loaded. Without a schema, all settings are accepted. Mark a string that
   * names a node with `.meta({ names: "node" })`. Use `"peer"` if that node must run the same program, and `"other"` if it must not.
   */
  readonly config?: ConfigSchema;
  /** Returns the settings with all defaults filled in. Results store them, so rules and reports need not know the program's defaults. */
  resolve?(config: Config): object;
  /**
   * Handling of non-deterministic calls, such as `Date.now()`, `setTimeout` or `fetch`, on a simulated node. By default
   * they use the node's own clock, timers and network. With `refuse`, each of them ends the run; for programs that must
   * use only their {@link NodeEnv}.
   */
  readonly ambient?: "refuse";
  /** Present for a real executable. It cannot speak simulated TLS, so servers do not offer that. */
  readonly realTls?: RealTls;
  start(env: NodeEnv, config: Config, options?: BootOptions): RunningProgram;
  /** Frees this node's real resources, such as processes and files, when the run has ended. */
  onRunEnd?(id: NodeId): void;
  /** @internal True if another run may start before `onRunEnd` has freed those resources. */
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
  /** Called at a graceful shutdown, and never at a crash. */
  stop?(): void;
  /**
   * Frees real resources when the process has ended for any reason. It must not write a record.
   *
   * @param end.losesUnsynced  True at a power loss that discards unsynced writes.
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
   * Receives a command from an operator or a fault, such as a new mode or a delay, outside the program's network.
   * @throws {FaultlineError} for an unknown command.
   */
  control?(command: Message): void;
}
