import type { NodeEnv } from "../../../ports/node.ts";
import type { Database } from "../data/database.ts";
import type { Channels, Subscriber } from "../engine/channels.ts";
import type { Wait } from "../engine/waiting.ts";
import type { Grant, LockLedger } from "../lock-ledger.ts";
import type { Reply, RespVersion } from "../resp/reply.ts";
import type { ScriptStore } from "../scripting/script-store.ts";

/** A database whose entries can carry a lock grant. */
export type Db = Database<Grant>;

/** The arguments of a command. The arity was checked, so a command may read that many. */
export type Words = readonly [string, string, string, string, string, ...string[]];

export interface Client extends Subscriber {
  readonly id: number;
  /** The client's node. */
  readonly by: string;
  name: string;
  version: RespVersion;
  /** Index of the selected database. */
  database: number;
  readonly channels: Set<string>;
  readonly patterns: Set<string>;
  /** True if a watched key has changed. */
  isWatchDirty: boolean;
  readonly isListening: boolean;
  readonly isWaiting: boolean;
  readonly isQueueing: boolean;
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

export interface Host extends Pick<NodeEnv, "clock" | "random"> {
  readonly ledger: LockLedger;
  readonly commands: CommandLookup;
  readonly channels: Channels;
  readonly scripts: ScriptStore;
  readonly clients: ReadonlyMap<number, Client>;
  /** 160 bits in hexadecimal; different for each incarnation. */
  readonly runId: string;
  /** Start time, monotonic ms. */
  readonly startedMs: number;
  /** Databases that were used, by their index. */
  readonly databases: ReadonlyMap<number, Db>;
  /** @throws {Refusal} */
  database(index: number): Db;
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

export interface Command {
  /** Lower case; a subcommand includes its group: `client|id`. */
  readonly name: string;
  /** Number of arguments including the name; negative for a minimum. */
  readonly arity: number;
  /** Flags of `COMMAND`, separated by spaces. */
  readonly flags: string;
  /** Indexes of the first and last key among the arguments, and the step; −1 is the last argument. Default none. */
  readonly keys?: readonly [first: number, last: number, step: number];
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

export function hasFlag(command: Command, flag: string): boolean {
  return command.flags.includes(flag);
}
