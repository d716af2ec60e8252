// The parts of a kind of workload: the functions that it needs of a client, the generator of its operations, and its rule.
import type { z } from "zod";
import type { ClientOperation } from "../../history/client-operation.ts";
import type { Checker } from "../../lab/checkers/checker.ts";
import type { Observer, Outcome } from "../../ports/observer.ts";
import type { Random } from "../../ports/random.ts";
import type { Plain } from "../../data/plain.ts";
import type { Fields } from "./fields.ts";

export interface Kind {
  readonly name: string;
  /** The first one tells apart the object that has the client's functions. */
  readonly functions: readonly [Signature, ...Signature[]];
  /** True if its client may hold what a server has pushed in a variable, so that its module is never evaluated again. */
  readonly keepsVariables?: true;
  /** Default of `keys`. Without it the workload has one object, whose name the client may take as a first parameter. */
  readonly keys?: number;
  /** Default of `keys` for a client that does take that name, if the generator can use several objects. */
  readonly optionalKeys?: number;
  /** Its own keys in a scenario. */
  readonly fields?: z.ZodRawShape;
  /** Judges its history. `register` has none here, because its rule is the engine's `linearizable`. */
  readonly rule?: Checker;
  /** Its history as reads of keys, which `replicas-agree` compares. Absent if final reads do not show a replica's data. */
  readonly toReplicaReads?: (history: readonly ClientOperation[]) => readonly ClientOperation[];
  /** Replaces the rounds of final reads: the nodes get this long without any request, and are then read once. */
  readonly quietMs?: number;
  /** True if a write needs a later request of the same client, as a lock needs its release. Such a kind gets no probers. */
  readonly holdsGrants?: boolean;
  /** True if every second client only makes the request of {@link Generator.subscribe}. */
  readonly subscribes?: true;
  createGenerator(options: GeneratorOptions): Generator;
}

/** A function of the client. */
export interface Signature {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly parameters: readonly string[];
  readonly isOptional?: boolean;
}

export interface GeneratorOptions {
  readonly keys: number;
  readonly fields: Fields;
  /** Returns the number of parameters that a function of the client declares, or `undefined` if it has no such function. */
  readonly countParameters: (name: string) => number | undefined;
  /** For a set or a counter: replaces the usual share of reads. */
  readonly readPercent?: number;
  /** For a counter: half of the amounts are negative. */
  readonly subtracts?: boolean;
  /** Keys, elements and amounts include 0. The client must then tell 0 from a missing value. */
  readonly usesZero?: boolean;
  /** For a register: also sends a compare-and-set to a key that has no value. */
  readonly comparesAbsentKeys?: boolean;
}

/** Chooses the operations of all clients of one run, so that values are unique among them. */
export interface Generator {
  /** Arguments of the client's `setup`. */
  readonly setupArguments?: readonly unknown[];
  /** Runs after `setup` and before any load. @returns the reason why it must be repeated, if there is one. */
  prepare?(caller: Caller): Promise<string | undefined>;
  next(turn: Turn): Request;
  /** The only request of a subscriber. @param observer  Of its machine, for what arrives later. */
  subscribe?(client: number, observer: Observer): Request;
  /** True if the client lets this turn pass, because it still holds a lock. */
  isIdle?(turn: Turn): boolean;
  /** The last request of a client whose load has ended, if it needs one. */
  finish?(turn: Turn): Request | undefined;
  /** The requests of a prober. Default: a write as {@link next} draws it, and no read. */
  readonly probe?: {
    write(turn: Turn): Request;
    /** A read that shows whether a node has this write. */
    read(write: Request, turn: Turn): Request;
  };
  /** Learns the end of each operation of the load, at once. */
  onAttempt?(attempt: Attempt): void;
  /** Keys that the final reads take one by one, because a node may have only some of them. */
  readonly parts?: readonly Part[];
  /** Reads all data of one node, or one part. @returns a text that equal data share, or `undefined` if a read did not succeed. */
  readAll?(caller: Caller, part: Part): Promise<string | undefined>;
  /** True if the last final reads lacked an acknowledged change, which may still arrive. */
  isWaiting?(): boolean;
}

/** The key of one set or counter. The only one has none. */
export type Part = string | undefined;

export interface Turn {
  readonly client: number;
  readonly random: Random;
  /** The node that will get the request, or `""` if the client chooses it. */
  readonly node: string;
  /** The client's monotonic clock. */
  readonly nowMs: number;
  /** The previous operation of this client. */
  readonly last: (Completion & { readonly request: Request }) | undefined;
}

export interface Attempt {
  readonly node: string;
  /** Absent if the client could not be opened. */
  readonly request: Request | undefined;
  readonly completion: Completion;
}

/** One call of a client's function, and its form in the history. */
export interface Request {
  /** Name of the function. */
  readonly call: string;
  readonly arguments: readonly unknown[];
  /** Name of the operation in the history; default `call`. */
  readonly f?: string;
  readonly key?: string | undefined;
  readonly value: Plain;
  /** True if the function exists for the sake of its result. */
  readonly isRead?: boolean;
  /** True if it stays outside the history. */
  readonly isProbe?: boolean;
  /** True if the client holds something after a success. Its pause then counts from the answer, and not from the call. */
  readonly startsHold?: boolean;
  /** Replaces the workload's time limit. */
  readonly timeoutMs?: number;
  /**
   * Interprets the function's result. Without this, any result means `ok`.
   *
   * @throws {ClientError} for a result that the function may not have.
   */
  parse?(returned: unknown): Completion;
}

export interface Completion {
  readonly outcome: Outcome;
  readonly value?: Plain;
  /** Present if the function threw or timed out. */
  readonly error?: string;
}

/** Performs requests at one node. */
export interface Caller {
  /** `""` if the client chooses its servers itself. */
  readonly node: string;
  perform(request: Request): Promise<Completion>;
  /** The same, outside the history. */
  probe(request: Request): Promise<Completion>;
}

/** The name of the one set, counter, queue or lock, for a client that takes it. */
export const ONLY_KEY = "1";
/** Enough keys for each of a few shards to own one. Those from "1" to "4" already reach all three of a small Valkey Cluster. */
export const SHARDED_KEYS = 8;

export const OK: Completion = { outcome: "ok" };
export const REFUSED: Completion = { outcome: "fail" };

export function listParts(keys: number): Part[] {
  return keys === 1 ? [undefined] : Array.from({ length: keys }, (_, i) => `${i + 1}`);
}

/** One item needs no random number. */
export function pick<Item>(random: Random, items: readonly Item[]): Item {
  return items[items.length === 1 ? 0 : random.integer(0, items.length - 1)] as Item;
}

/** True in this share of the calls. */
export function chance(random: Random, percent: number): boolean {
  return random.integer(1, 100) <= percent;
}

/** True if the client's previous operation was a change that did not succeed. A read then shows what became of it. */
export function hasFailedToWrite(last: Turn["last"]): last is NonNullable<Turn["last"]> {
  return last?.error !== undefined && last.request.isRead !== true;
}

/** A generator that has drawn so many reads in a row is taken to have no writes. */
const DRAWS_MAX = 64;

export function drawWrite(generator: Generator, turn: Turn): Request {
  let request = generator.next(turn);
  for (let draws = 1; request.isRead === true && draws < DRAWS_MAX; draws++) request = generator.next(turn);
  return request;
}

/** `write(key, value)`. */
export function formatSignature({ name, parameters }: Signature): string {
  return `${name}(${parameters.join(", ")})`;
}
