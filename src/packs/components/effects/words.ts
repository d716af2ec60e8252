// Words and steps that the rules of this folder share.
import { truncate } from "../../../trace/decoder.ts";
import { nameConnection, type CallEvent } from "../../../trace/calls/call.ts";
import type { Violation, ViolationStep } from "../../../trace/verdict.ts";
import { sentence } from "../../../trace/words.ts";
import type { Span } from "./holdings.ts";
import type { Action } from "./strands.ts";

const KIND_MAX = 60;
const LABEL_MAX = 28;

/** Something that a rule has found. Without `isCertain` it is a warning, of which only the message is shown. */
export interface Finding {
  readonly violation: Violation;
  readonly isCertain: boolean;
}

export function formatKind({ kind }: Pick<Action, "kind">): string {
  return truncate(kind, KIND_MAX);
}

/** `the lock "job"`, `the fence`, `the breaker "bank"`. */
export function describeComponent({ type, name }: Pick<Span, "type" | "name">): string {
  const noun = { lock: "lock", fence: "fence", leader: "election", open: "breaker", admitted: "breaker" }[type];
  return name === "" ? `the ${noun}` : `the ${noun} "${name}"`;
}

/** The same for a name of `nameFamily`. */
export function describeFamily(family: string): string {
  const at = family.indexOf(" ");
  return describeComponent({ type: family.slice(0, at) as Span["type"], name: family.slice(at + 1) });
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
  const words = { text: `${verb} ${formatKind(action)} to ${to}${rest}`, label: truncate(kind, LABEL_MAX) };
  return {
    ...createStep(node, sent, { ...words, hasCode: true, ...(isBad && { isBad }) }),
    ...(id !== undefined && { call: id }),
  };
}

export function sortSteps(steps: readonly (ViolationStep | undefined)[]): ViolationStep[] {
  return steps.filter((step) => step !== undefined).sort((a, b) => a.time - b.time || a.record - b.record);
}
