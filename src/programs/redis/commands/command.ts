import type { NodeEnv } from "../../../ports/node.ts";
import type { Users } from "../access/users.ts";
import type { Db, Keyspace } from "../data/keyspace.ts";
import type { ReplyError } from "../data/reply-error.ts";
import type { Channels, Subscriber } from "../engine/channels.ts";
import type { Memory } from "../engine/memory.ts";
import type { Pause } from "../engine/pause.ts";
import type { Role } from "../engine/role.ts";
import type { Wait } from "../engine/waiting.ts";
import type { LockLedger } from "../lock-ledger.ts";
import type { AppendLog } from "../persistence/append-log.ts";
import type { Snapshots } from "../persistence/snapshots.ts";
import type { Reply, RespVersion } from "../resp/reply.ts";
import type { ScriptStore } from "../scripting/script-store.ts";
import type { Settings } from "../settings/settings.ts";
import type { CommandFacts } from "./command-facts.ts";

export type { Db };
export { hasFlag } from "./command-facts.ts";

/** The arguments of a command. The arity was checked, so a command may read that many. */
export type Words = readonly [string, string, string, string, string, ...string[]];

export interface Client extends Subscriber {
  readonly id: number;
  /** The client's node. */
  readonly by: string;
  /** Its node and port. */
  readonly address: string;
  /** True for a client without a connection, which needs no password and no permissions. */
  readonly isTrusted: boolean;
  isAuthenticated: boolean;
  user: string;
  /** Start of the connection and time of its last command, monotonic ms. */
  readonly openedMs: number;
  readonly activeMs: number;
  /** Size of its output buffer. */
  readonly unsentBytes: number;
  /** Size of its query buffer. */
  readonly unreadBytes: number;
  name: string;
  version: RespVersion;
  /** Index of the selected database. */
  database: number;
  /** True if a watched key has changed. */
  isWatchDirty: boolean;
  readonly isListening: boolean;
  readonly isWaiting: boolean;
  readonly isQueueing: boolean;
  readonly queue: readonly Queued[] | undefined;
  /** Ends a blocking command, by default as its timeout would. */
  unblock(reply?: Reply): void;
  /** Starts a transaction: commands are queued until `EXEC`. */
  begin(): void;
  /** Ends the transaction. @returns its commands; `undefined` if one was rejected. */
  takeQueue(): readonly Queued[] | undefined;
  /** Resets the connection's state, as `RESET` does. */
  reset(): void;
  /** Closes the connection after the reply to this command. */
  leave(): void;
  /** Closes the connection now. */
  close(): void;
}

export interface Queued {
  readonly command: Command;
  readonly words: readonly string[];
}

export interface CommandLookup {
  readonly all: Iterable<Command | CommandGroup>;
  /** Finds the command for these words, even with a wrong number of arguments. */
  lookUp(words: readonly string[]): Command | CommandGroup | undefined;
}

export interface Host extends Keyspace, Pick<NodeEnv, "clock" | "random" | "observer"> {
  readonly users: Users;
  readonly memory: Memory;
  readonly pause: Pause;
  readonly role: Role<Client>;
  readonly snapshots: Snapshots;
  readonly appendLog: AppendLog;
  readonly ledger: LockLedger;
  readonly commands: CommandLookup;
  readonly channels: Channels;
  readonly scripts: ScriptStore;
  readonly clients: ReadonlyMap<number, Client>;
  /** 160 bits in hexadecimal; different for each incarnation. */
  readonly runId: string;
  /** True while it answers as a server that still reads its data. */
  readonly isLoading: boolean;
  /** Start time, monotonic ms. */
  readonly startedMs: number;
  configure(settings: Settings): void;
  /** Writes the files before the process ends. @param isSaved  By default, if there are save points. @returns false if the snapshot failed. */
  persist(isSaved?: boolean): boolean;
  /** Records an error that the state or the settings of the server cause, and returns it. */
  reject(client: Client, text: string): ReplyError;
  /** Records a command that the server lacks. */
  reportUnknown(name: string): void;
  watch(client: Client, key: string): void;
  unwatch(client: Client): void;
  /** Runs a command for a script or a transaction. @throws {Refusal} */
  runInside(client: Client, command: Command, words: readonly string[]): Reply;
}

export interface Call {
  readonly host: Host;
  readonly client: Client;
  /** The database that the client has selected. */
  readonly db: Db;
}

export interface Command extends CommandFacts {
  /** @throws {Refusal} */
  run(call: Call, words: Words): Reply | Wait;
}

/** A command with subcommands, such as `CLIENT ID`. */
export interface CommandGroup {
  readonly name: string;
  readonly arity: number;
  readonly flags: string;
  /** Their arity includes the group's name, and their arguments start after their own name. */
  readonly subcommands: readonly Command[];
}

/**
 * Makes a command from the facts that `COMMAND INFO` shows.
 *
 * @param head  Name, arity and flags: `"get 2 readonly fast"`.
 */
export function command(head: string, keys: Command["keys"], run: Command["run"]): Command {
  const [name = "", arity, ...flags] = head.split(" ");
  return { name, arity: Number(arity), flags: flags.join(" "), ...(keys && { keys }), run };
}

export const NO_KEYS = undefined;
export const ONE_KEY = [1, 1, 1] as const;
export const TWO_KEYS = [1, 2, 1] as const;
export const ALL_KEYS = [1, -1, 1] as const;
