import type { CallEvent } from "../../trace/calls/call.ts";
import type { Micros } from "../../trace/record.ts";
import type { Reply } from "../../lab/checkers/facts.ts";

/** An operation of a workload's client that has ended. Plain data. */
export interface Attempt extends CallEvent, Required<Omit<Reply, "isRead">> {
  readonly client: string;
  readonly begunAt: Micros;
  /** Of a step with `until`: the start of its first attempt. Its client waits from then on. */
  readonly waitsSince?: Micros;
  /** True if the client's own time limit has ended it. */
  readonly hasGivenUp?: boolean;
}

/** @param value  Of the record of its end. All our clients report their time limit in these words. */
export function isTimeout(value: unknown): boolean {
  const { error } = Object(value) as { readonly error?: unknown };
  return typeof error === "string" && error.includes("timeout after ");
}

/** Equal for the attempts of one step that end alike, also in other runs. */
export function nameReply({ step, text }: Pick<Attempt, "step" | "text">): string {
  return `${step} got ${text}`;
}

/** True for an error of the server, or no answer. */
export function isFailure({ grade }: Attempt): boolean {
  return grade === "error" || grade === "unanswered";
}
