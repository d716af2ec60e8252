import { FaultlineError } from "../../ports/errors.ts";
import type { Message, Plain } from "../../ports/transport.ts";

/** `type` is `<service>.<method>`. Sent again with the same `life` and `call` until it is answered or given up. */
export interface RpcRequest extends Message {
  /** A number that the caller drew when it started, and the number of the call since then. */
  readonly life: number;
  readonly call: number;
  readonly argument: Plain;
}

/** `type` is `<service>.<method>.reply`. */
export interface RpcReply extends Message {
  readonly life: number;
  readonly call: number;
  /** `""` for an answer, else why there is none. */
  readonly error: string;
  /** The answer, or the facts of the refusal. */
  readonly value: Plain;
}

/**
 * Thrown by a handler to refuse a call. The handler must not have changed anything, because the caller learns that
 * the call certainly had no effect.
 *
 * @param reason  Reason for callers to compare, such as `not-leader`.
 * @param facts   Plain data that helps the caller, such as the leader.
 */
export class RpcRefusal extends FaultlineError {
  readonly reason: string;
  constructor(reason: string, facts: Readonly<Record<string, Plain>> = {}) {
    super("RPC_REFUSED", `The call was refused: ${reason}.`, facts);
    this.reason = reason;
  }
}
