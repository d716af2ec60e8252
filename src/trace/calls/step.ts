import { maskIds, type CallRequest } from "./call.ts";
import { describeMessage, formatName, type StreamMessage } from "./message.ts";

/** The first word of the operation of a step that is not a call. */
export const OTHER_STEPS = ["write", "message", "disk", "state", "print", "point"] as const;

/**
 * `call`: a decoded request. `write`: a decoded message, or other bytes on a connection. `message`: a datagram, of UDP or of a program on ports. `disk`: a
 * change of a file. `state`: a state that a program enters. `print`: a line of its output. `point`: a call of `faultPoint`.
 */
export type StepType = "call" | (typeof OTHER_STEPS)[number];

/** An action of a process, at which a fault can start. */
export interface Step {
  readonly type: StepType;
  readonly from: string;
  /** The node itself, for `disk`, `state` and `print`. */
  readonly to: string;
  /** The text that patterns match: `SET lock:7 a1 NX`, `message raft.vote`, `disk rename db.tmp`, `state role=leader`. */
  readonly operation: string;
  /** The operation without ids and values. */
  readonly kind: string;
  /**
   * Its injection point in a search, if `kind` joins or splits the wrong steps: `Lua jobs:wait 3 keys`. Only a pattern that spells out
   * its first word, after any `write`, matches it. So the wildcards of saved patterns count the same steps with and without it.
   */
  readonly site?: string | undefined;
  readonly request?: CallRequest;
  readonly message?: StreamMessage;
  /** Of a call or a write. `port` is that of the client. */
  readonly connection?: { readonly port: number; readonly isFromClient: boolean };
  /** Of a call or a decoded message: the name of its decoder. */
  readonly protocol?: string | undefined;
  /**
   * A further text that patterns match, because saved findings have it. Of the first message of a write: that write by the shape of its
   * bytes, `write 0x81`. Of a component's temporary file: its name without the random part, `disk rename hlc/bound.new`.
   */
  readonly rawKind?: string | undefined;
}

/** The type of step that a pattern's operation names with its first word. */
export function findStepType(operation: string): StepType {
  const [word] = operation.split(" ", 1);
  return OTHER_STEPS.find((type) => type === word) ?? "call";
}

/** The step of a decoded message: `write edit {"text":"a"}`, of the kind `write edit`. */
export function createMessageStep(
  message: StreamMessage,
  ends: Pick<Step, "from" | "to" | "protocol" | "rawKind" | "connection">,
): Step {
  const kind = `write ${maskIds(formatName(message))}`.trimEnd();
  // The first byte of a binary message is its type, although it looks like an id.
  const site = /^binary 0x[\da-f]{2}$/.test(message.name) ? `write ${message.name}` : undefined;
  return { ...ends, type: "write", operation: `write ${describeMessage(message)}`.trimEnd(), kind, site, message };
}

/** Length of an operation in the record of a fault that starts at it. */
export const STEP_TEXT_MAX = 60;
