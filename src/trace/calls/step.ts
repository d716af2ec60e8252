import type { CallRequest } from "./call.ts";

/** The first word of the operation of a step that is not a call. */
export const OTHER_STEPS = ["write", "message", "disk", "state", "print"] as const;

/**
 * `call`: a decoded request. `write`: other bytes on a connection. `message`: a datagram, of UDP or of a program on ports. `disk`: a
 * change of a file. `state`: a state that a program enters. `print`: a line of its output.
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
  readonly request?: CallRequest;
  /** Of a call: the name of its decoder. */
  readonly protocol?: string | undefined;
}

/** The type of step that a pattern's operation names with its first word. */
export function findStepType(operation: string): StepType {
  const [word] = operation.split(" ", 1);
  return OTHER_STEPS.find((type) => type === word) ?? "call";
}
