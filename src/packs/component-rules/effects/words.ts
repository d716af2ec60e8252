// Words and steps that the rules of this folder share.
import { truncate } from "../../../trace/decoder.ts";
import { nameConnection, type CallEvent } from "../../../trace/calls/call.ts";
import type { LeaseKind } from "../../../trace/tasks/lease.ts";
import type { Violation, ViolationStep } from "../../../results/verdict.ts";
import { sentence } from "../../../text/words.ts";
import type { Action } from "./activity.ts";
import type { Service } from "./service.ts";

const KIND_MAX = 60;
const LINES_SHOWN = 3;
const LABEL_MAX = 28;

/** Something that a rule has found. Without `isCertain` it is a warning, of which only the message is shown. */
export interface Finding {
  readonly violation: Violation;
  readonly isCertain: boolean;
}

export function formatKind({ kind, call }: Pick<Action, "kind" | "call">): string {
  return truncate(call?.request.label ?? kind, KIND_MAX);
}

/** `the lock "job"`, `the fence`, `the breaker "bank"`. */
export function describeComponent({
  kind,
  key,
}: {
  readonly kind: LeaseKind | "breaker";
  readonly key: string;
}): string {
  const noun = kind === "leader" ? "election" : kind;
  return key === "" ? `the ${noun}` : `the ${noun} "${key}"`;
}

/** `SET last (store.js:12, from job.js:30)`. A warning has no steps, so its message names the lines. */
export function formatPlace(service: Service, action: Action): string {
  const { stack = [] } = service.stepOf(action);
  // The helpers of a client fill the inner frames, and the reader also wants the code that uses it.
  const entries = stack.filter(({ file }, i) => file !== stack[i - 1]?.file);
  const lines = new Set((entries.length > 1 ? entries : stack).map(({ file, line }) => `${file}:${line}`));
  return lines.size === 0
    ? formatKind(action)
    : `${formatKind(action)} (${[...lines].slice(0, LINES_SHOWN).join(", from ")})`;
}

/** @param words  They continue the name of the node. */
export function createStep(
  node: string,
  { time, record }: CallEvent,
  words: { readonly text: string; readonly label: string; readonly hasCode?: true; readonly isBad?: true },
): ViolationStep {
  return { ...words, node, time, record, text: sentence(`${node} ${words.text}`) };
}

/** @param rest  Continues "w1 sends POST /invoices to ledger". */
export function createCallStep(action: Action, rest: string, { isBad = false } = {}): ViolationStep {
  const { node, to, kind, sent, call, unsent } = action;
  const verb = unsent === undefined ? "sends" : "tries to send";
  const id = unsent === undefined ? call?.id : nameConnection(unsent);
  const words = {
    text: `${verb} ${formatKind(action)} to ${to}${rest}`,
    label: truncate(call?.request.label ?? kind, LABEL_MAX),
  };
  return {
    ...createStep(node, sent, { ...words, hasCode: true, ...(isBad && { isBad }) }),
    ...(id !== undefined && { call: id }),
  };
}

export function sortSteps(steps: readonly (ViolationStep | undefined)[]): ViolationStep[] {
  return steps.filter((step) => step !== undefined).sort((a, b) => a.time - b.time || a.record - b.record);
}
