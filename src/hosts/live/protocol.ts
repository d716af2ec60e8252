// What the run and its Node.js processes say to each other. Requests go through a pipe, and events through the journal.
import { deserialize, serialize } from "node:v8";
import type { OperationCall, Outcome } from "../../ports/observer.ts";
import type { Fields, Message, Plain } from "../../ports/transport.ts";

/** The descriptors of an agent, as in native/live/init.c. */
export const REQUESTS_FD = 3;
export const JOURNAL_FD = 4;
/** A shorter delay is the usual noise of a machine. */
export const STALL_MIN_US = 50_000;
const LENGTH_BYTES = 4;

/** What an agent runs. */
export type Task =
  | { readonly type: "file"; readonly file: string; readonly args: readonly string[] }
  | { readonly type: "client"; readonly file: string }
  | { readonly type: "program"; readonly name: string };

/** The node of a built-in program. */
export interface ProgramStart {
  readonly id: string;
  readonly incarnation: number;
  readonly peers: readonly string[];
  readonly config: unknown;
  readonly folder: string;
  /** Of all machines, by name. */
  readonly addresses: Readonly<Record<string, string>>;
}

export interface ClockSetting {
  /** The distance of the wall clock from the real one. */
  readonly errorUs: number;
  /** The gain of all clocks, and the further gain of the wall clock, in parts per million. */
  readonly ppm: number;
  readonly smearPpm: number;
  readonly isFrozen: boolean;
}

export type AgentRequest =
  /** `number` names the process in the journal. It answers `prepared`. */
  | { readonly type: "prepare"; readonly number: number; readonly task: Task }
  | { readonly type: "start"; readonly node: ProgramStart }
  | { readonly type: "clock"; readonly setting: ClockSetting }
  | { readonly type: "control"; readonly order: Message }
  | { readonly type: "call"; readonly call: number; readonly name: string; readonly parameters: readonly unknown[] };

/** The parts of a thrown value that the run reads. */
export interface ErrorFacts {
  readonly name?: string | undefined;
  readonly message?: string | undefined;
  readonly code?: string | undefined;
  readonly stack?: string | undefined;
  readonly definite?: boolean | undefined;
  readonly cause?: ErrorFacts | undefined;
}

export type AgentEvent =
  | { readonly type: "prepared" | "clock-read" }
  | { readonly type: "state"; readonly key: string; readonly value: string; readonly fields?: Fields | undefined }
  | { readonly type: "point"; readonly name: string; readonly fields?: Fields | undefined }
  | { readonly type: "invoke"; readonly operation: number; readonly call: OperationCall }
  | {
      readonly type: "complete";
      readonly operation: number;
      readonly outcome: Outcome;
      readonly value?: Plain | undefined;
    }
  /** `key` is unique in the run. */
  | { readonly type: "sent"; readonly key: string; readonly to: string; readonly message: Message }
  | { readonly type: "delivered"; readonly key: string; readonly from: string }
  | { readonly type: "timer"; readonly name: string }
  | { readonly type: "stalled"; readonly delayUs: number }
  | { readonly type: "returned"; readonly call: number; readonly value: unknown }
  | { readonly type: "threw"; readonly call: number; readonly error: ErrorFacts }
  | { readonly type: "uncaught"; readonly error: ErrorFacts; readonly isRejection: boolean };

export type JournalEntry = readonly [agent: number, machineUs: number, event: AgentEvent];

/** Captured before a clock fault replaces it. */
const readNanos = process.hrtime.bigint.bind(process.hrtime);

/** The monotonic clock of the real machine, which all processes of a run share. */
export function readMachineMicros(): number {
  return Number(readNanos() / 1_000n);
}

/** @throws for a value that `structuredClone` refuses. */
export function encode(value: AgentRequest | JournalEntry): Buffer {
  const body = serialize(value);
  const length = Buffer.allocUnsafe(LENGTH_BYTES);
  length.writeUInt32LE(body.length);
  return Buffer.concat([length, body]);
}

/** Reads the results of {@link encode} from bytes that arrive in pieces of any size. */
export class Decoder<Value> {
  #rest = Buffer.alloc(0);

  add(bytes: Uint8Array): Value[] {
    const values: Value[] = [];
    let rest = Buffer.concat([this.#rest, bytes]);
    while (rest.length >= LENGTH_BYTES && rest.length >= LENGTH_BYTES + rest.readUInt32LE()) {
      const end = LENGTH_BYTES + rest.readUInt32LE();
      values.push(deserialize(rest.subarray(LENGTH_BYTES, end)) as Value);
      rest = rest.subarray(end);
    }
    this.#rest = rest;
    return values;
  }
}

const CAUSES_MAX = 3;

export function toErrorFacts(error: unknown, depth = 0): ErrorFacts {
  if (typeof error !== "object" || error === null) return { message: typeof error === "string" ? error : undefined };
  const { name, message, code, stack, definite, cause } = error as Readonly<Record<string, unknown>>;
  const toText = (part: unknown): string | undefined => (typeof part === "string" ? part : undefined);
  return {
    name: toText(name),
    message: toText(message),
    code: toText(code),
    stack: toText(stack),
    definite: definite === true,
    cause: cause === undefined || depth === CAUSES_MAX ? undefined : toErrorFacts(cause, depth + 1),
  };
}
