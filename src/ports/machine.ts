import type { Clock } from "./clock.ts";
import type { NodeId } from "./node-id.ts";
import type { Random } from "./random.ts";
import type { TcpConnection, TcpListener, TcpListenOptions } from "./tcp.ts";
import type { Timers } from "./timers.ts";
import type { Message } from "./transport.ts";

/** Ports of a machine's own service. Its timers and messages also work while the process is paused or has ended. */
export interface MachineEnv {
  readonly id: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Sends to the service of the same protocol on another machine, or on this one. */
  send(to: NodeId, message: Message): void;
  /** @internal True if this machine's own network has nobody who answers ARP for a node or an address. */
  isGone?(peer: string): boolean;
  /** Runs work in an event of the process: late when it is paused, never when it has ended. Calls keep order. */
  wake(work: () => void): void;
  /** Performs a system call of the process at the time of its own clock: see `Scheduler.inTurn`. */
  inTurn?(effect: () => void): void;
  /** Reports that the process has begun to accept connections. */
  onListen?(port?: number): void;
}

/** A protocol that the operating system speaks for its processes, such as TCP. */
export interface MachineService {
  /** Takes a message of its protocol. */
  receive(from: NodeId, message: Message): void;
  /** The process ended, and the machine runs on. */
  onProcessEnd(): void;
}

export interface ServiceDefinition<Service extends MachineService> {
  /** First part of the types of its messages: `tcp` for `tcp.data`. Those never reach a {@link Transport} of the process. */
  readonly protocol: string;
  /** Runs when the machine boots, or when a service of this protocol is first asked for. */
  start(env: MachineEnv): Service;
}

/** Course of one look-up of a name. */
export interface LookUp {
  readonly delayUs: number;
  readonly fails: boolean;
  /** Present if the query was lost. A resolver repeats it after this time, and may then succeed before `delayUs` is over. */
  readonly retryUs?: number;
}

/** The connections on which a real executable speaks real TLS, and not the simulated one. */
export type RealTls = "outgoing" | "all";

/** @internal A fact about the simulation of a process, and not about the process itself. It is no record, and changes no digest. */
export type Aside =
  /** A native add-on failed to load. Either a package catches that error, or the project's own code does. */
  | { readonly type: "addon-refused"; readonly name: string; readonly reachesProject: boolean }
  /** It was loaded as a placeholder. */
  | { readonly type: "addon-replaced"; readonly name: string }
  /** A stand-in did something that the original may not do. */
  | { readonly type: "difference"; readonly text: string }
  /** `path` is that of the node, and `file` that of the host. */
  | { readonly type: "real-read"; readonly path: string; readonly file: string; readonly bytes: number }
  /** A process has started. `variables` is its `process.env`, which it may go on changing. */
  | { readonly type: "environment"; readonly variables: Readonly<Record<string, string>> }
  /** A process has loaded a file of any name as an env file. */
  | { readonly type: "env-file"; readonly variables: Readonly<Record<string, string>> }
  /** A process connects to a machine whose address it has found by itself, and so may keep. */
  | { readonly type: "own-address"; readonly to: NodeId }
  /** A listener of the process has taken an uncaught error. The simulator records its text, and keeps its stack. */
  | { readonly type: "handled-error"; readonly error: Error; readonly text: string; readonly isRejection: boolean }
  /** A command has written an assertion to its file. */
  | { readonly type: "assertion"; readonly assertion: object }
  /** Something of the program is hidden from the rules. */
  | { readonly type: "unjudged"; readonly text: string }
  /** A way to let the scenario check more. */
  | { readonly type: "advice"; readonly text: string };

export interface Machine {
  /** This machine's service; it lives until the machine loses its power. From the first call in a cluster on, every machine has one. */
  service<Service extends MachineService>(definition: ServiceDefinition<Service>): Service;
  /** Opens a TCP port. Absent on a machine without TCP. */
  listen?(options: TcpListenOptions): TcpListener | "EADDRINUSE";
  /** Begins a TCP connection, whose result a `SocketReader` reports. Absent on a machine without TCP. */
  connect?(peer: NodeId, port: number): TcpConnection | "EADDRINUSE" | "EADDRNOTAVAIL";
  /** The machine to which a name leads now, as this one looks it up; none for a name that cannot be resolved. */
  resolve(name: string): NodeId | undefined;
  /** The machines behind a node's name, a group's or an alias, in an order of the seed. */
  resolveAll(name: string): readonly NodeId[];
  /** True if a fault acted at any time in the last so many ms. Only the clients of a workload have a use for it. */
  isDisturbed(sinceMsAgo: number): boolean;
  /** @internal The JSON text of each fault that has started, and the time since its end, which is 0 while it lasts. */
  listFaults?(): readonly { readonly spec: string; readonly endedMsAgo: number }[];
  /** @internal How often a node's process has been started. Only the clients of a workload have a use for it. */
  countStarts?(node: NodeId): number;
  /** @internal The extra replicas that a deployment has put behind a name for now. This is no look-up, so no fault acts on it. */
  listExtras?(name: string): readonly NodeId[];
  /** Reports that the process serves from now on, as one does that listens on a port. */
  reportReady?(): void;
  /** @internal */
  noteAside?(aside: Aside): void;
  /** Begins a query to the name servers. */
  beginLookUp?(name: string): LookUp;
  /** The `realTls` of the program on a machine. */
  findRealTls?(node: NodeId): RealTls | undefined;
  /** Names of all machines, always the same list. */
  readonly names: readonly NodeId[];
}

/** The type of a message that a process sends over UDP. */
export const UDP_DATAGRAM = "udp.datagram";
