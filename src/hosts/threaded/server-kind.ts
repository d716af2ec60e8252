// The contract between a pack and the code that runs its stock server. Bytes are Latin-1 strings, one character a byte.
import type { LoadContext } from "../../lab/pack/program.ts";
import type { Store } from "../../lab/pack/store.ts";
import type { Connection } from "../../sim/tcp/connection.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import type { Software } from "../installation.ts";

export type { Software };

/** The server's name for its own folder, wherever the real one is. It is also the working directory. */
export const DATA_FOLDER = "/simdata";
/** The server's name for the folder above its `bin` or `sbin`. */
export const BASE_FOLDER = "/simbase";

/** The settings of `serverFields`, which each such server has. */
export interface ServerFields {
  readonly bin?: string | undefined;
  readonly exact?: boolean | undefined;
  readonly hashCalls?: boolean | undefined;
}

/** A stock server with threads in one process. */
export interface ServerKind<Config> {
  readonly software: Software;
  /** Runs for each group and run, so it must be cheap. @throws {ScenarioError} for settings or files that cannot work. */
  createSetup(context: SetupContext<Config>): ServerSetup;
}

export interface SetupContext<Config> extends Pick<LoadContext, "nodes" | "onFile" | "findGroup"> {
  readonly config: Config;
  readonly version: string;
  /** The real path of {@link BASE_FOLDER}. It must not reach the server. */
  readonly base: string;
}

export interface Launch {
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

/** A member's command line, and the files that its folder has before the first boot. */
export interface MemberSetup extends Launch {
  /** By path below {@link DATA_FOLDER}, parents first. A folder is `null`. */
  readonly files?: Readonly<Record<string, string | null>>;
}

/** A run of the server to its end, which creates an empty database. The cache keeps the result for each installation. */
export interface Installer extends MemberSetup {
  /** Returns its standard input. */
  readonly readInput?: () => string;
}

/** The way to boot one group. Its members boot together, once in a process, and each run starts from a copy of that moment. */
export interface ServerSetup {
  /** Plain data with everything that `initialize` depends on. Setups with equal keys and members share the booted servers. */
  readonly key: unknown;
  readonly port: number;
  /** The boot begins so long before the run, ms. If it ends earlier, the servers idle for the rest. */
  readonly leadMs: number;
  readonly installer?: Installer;
  /** True if the members copy each other. A wiped one then starts empty, and otherwise with the files that `initialize` left. */
  readonly isReplicated?: boolean;
  describeMember(id: NodeId): MemberSetup;
  /** Fills new servers that listen: accounts, replication and `init`. @throws {ScenarioError} for what a server rejects. */
  initialize?(bench: Bench): void;
  /** Waits until servers that listen can serve, after a boot from the files of a scenario's `snapshot`. */
  awaitReady?(bench: Bench): void;
  /** Runs at each start of a member in a run, before the server's first turn. */
  attach?(node: ServerNode): ServerHooks;
}

/** A group outside of any run. Members reach each other at once, and the clock jumps to the next deadline. */
export interface Bench {
  /** The last lines that a member logged, for messages. */
  readLog(id: NodeId): string;
  connect(id: NodeId): Session;
  sleep(ms: number): void;
}

/** A connection from 127.0.0.1 that passes no simulated network and leaves no record. */
export interface Session {
  /** True once either side has closed it. */
  readonly isClosed: boolean;
  /**
   * Sends bytes, and runs the server until `parse` finds the answer in all bytes that came since. A sync takes no time meanwhile.
   * In a run this happens within the current event, and the server's clocks run ahead until the run catches up.
   *
   * @param waitMs  Limit on its clocks. Default: an hour on a bench, and 100 in a run.
   * @returns `undefined` if the limit is reached or the connection ends. The session is then closed.
   */
  request<Answer>(bytes: string, parse: (received: string) => Answer | undefined, waitMs?: number): Answer | undefined;
  /** Sends bytes and returns at once. `onData` receives all later bytes, as the run goes on. */
  send(bytes: string, onData?: (bytes: string) => void): void;
  close(): void;
}

/** One process of a member in a run. */
export interface ServerNode {
  readonly env: NodeEnv;
  /** True for a copy of the booted server, which logs no start. False for a boot from the files, with crash recovery. */
  readonly isBooted: boolean;
  /** Valid from `onListen` on. */
  connect(): Session;
}

/** Each hook runs in an event of the node, and may use sessions. */
export interface ServerHooks {
  /** The server accepts connections. */
  onListen?(): void;
  /** Receives each line of standard output and standard error, decoded as UTF-8. */
  onLog?(line: string): void;
  /** Another node has connected. */
  admit?(client: Client): ClientHooks;
  /** All threads wait, and none for the disk. A request without an answer therefore waits for a lock, a timer or a peer. */
  onIdle?(): void;
  /** Receives the admin commands of the pack's faults. @returns false for an unknown one. */
  control?(order: Message): boolean;
  openStore?(): Store;
}

export interface Client {
  /** A write to it passes the server by, as the handshake of the simulated TLS must. */
  readonly socket: Connection;
  /** The IPv4 address that the server sees. Entries of `finally` come from 127.0.0.1. */
  readonly address: string;
}

export interface ClientHooks {
  /** @returns the bytes that the server receives instead. */
  fromClient?(bytes: string): string;
  /** @returns the bytes that the client receives instead. */
  toClient?(bytes: string): string;
  /** The server has closed the connection. */
  onClose?(): void;
}
