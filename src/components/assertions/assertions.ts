// What only the author of a program knows: its invariants, its rare paths and its dangerous moments.
//
// These functions belong in production code. There each costs a few nanoseconds, and none throws. A simulation listens to them: it fails
// a run for a broken assertion, counts what was reached, and aims faults at the marked moments. The first three have the names of the
// Antithesis SDK, and `rarely` is FoundationDB's BUGGIFY.
import { EVENT_CHANNEL, type AssertionCall } from "../../ports/events.ts";
import { openAssertionChannel } from "./assertion-file.ts";

const channels = /* @__PURE__ */ process.getBuiltinModule("node:diagnostics_channel");
const simulation = /* @__PURE__ */ openAssertionChannel();
const events = /* @__PURE__ */ channels.channel(EVENT_CHANNEL);

/** Values that help to understand a broken assertion, such as `{ commitIndex, length: log.length }`. */
export type AssertionDetails = Readonly<Record<string, unknown>>;

function tell(call: AssertionCall): boolean {
  simulation.publish(call);
  return call.isTrue;
}

function reportBroken(kind: "always" | "unreachable", message: string, details: AssertionDetails | undefined): void {
  if (events.hasSubscribers) events.publish({ point: "assertion.broken", fields: { kind, message, details } });
}

/**
 * States an invariant. A simulation fails if the condition is ever false, and the program goes on. In production, a false condition is the
 * event `assertion.broken`, which a subscriber can log.
 *
 * @example
 * always(commitIndex <= log.length, "nothing beyond the log is committed", { commitIndex });
 */
export function always(condition: unknown, message: string, details?: AssertionDetails): void {
  if (simulation.hasSubscribers)
    tell({ kind: "always", name: message, isTrue: Boolean(condition), condition, value: details, callee: always });
  else if (!condition) reportBroken("always", message, details);
}

/**
 * Marks a situation that some test must reach. Tables and sweeps list it as reached or never reached.
 *
 * @example
 * sometimes(log.length > entry.index, "a follower truncates its log");
 */
export function sometimes(condition: unknown, message: string): void {
  if (simulation.hasSubscribers)
    tell({
      kind: "sometimes",
      name: message,
      isTrue: Boolean(condition),
      condition,
      value: undefined,
      callee: sometimes,
    });
}

/** Marks a line that must never run. It is `always` with a false condition, except that it passes by not being reached. */
export function unreachable(message: string, details?: AssertionDetails): void {
  if (simulation.hasSubscribers)
    tell({ kind: "unreachable", name: message, isTrue: false, value: details, callee: unreachable });
  else reportBroken("unreachable", message, details);
}

/**
 * States an invariant across nodes: all that ever report one key must report the same value, also after a restart. Values are compared by
 * all their content at the time of the call, and not by their class. It does nothing in production, where no process sees the others' reports.
 *
 * @example
 * agree(`the leader of term ${term}`, id);
 */
export function agree(key: string, value: unknown): void {
  if (simulation.hasSubscribers) tell({ kind: "agree", name: key, isTrue: true, value, callee: agree });
}

/**
 * States that tenures take turns: once another tenure has acted on this key, on any node, an earlier one never acts again. Call it where
 * a holder acts, after the check of its lease. It does nothing in production.
 *
 * @param tenure  Names one period of ownership, such as a fencing token or a term. The name of a node is none, since a node may hold twice.
 * @example
 * exclusive("the ledger", lock.token);
 */
export function exclusive(key: string, tenure: unknown): void {
  if (simulation.hasSubscribers) tell({ kind: "exclusive", name: key, isTrue: true, value: tenure, callee: exclusive });
}

/**
 * States that a number never falls: no report of this key is below an earlier one, on any node, also after a restart. For a number that
 * each node has for itself, put `{node}` into the key. It does nothing in production.
 *
 * @example
 * monotonic("the term of {node}", term);
 */
export function monotonic(key: string, number: number | bigint): void {
  if (simulation.hasSubscribers) tell({ kind: "monotonic", name: key, isTrue: true, value: number, callee: monotonic });
}

/**
 * Marks a dangerous moment. Storms aim kills, power losses and pauses at it, which take effect before the next statement.
 *
 * @example
 * faultPoint("after the append, before the sync");
 */
export function faultPoint(name: string): void {
  if (simulation.hasSubscribers) tell({ kind: "faultPoint", name, isTrue: true, value: undefined, callee: faultPoint });
}

/**
 * Offers a correct but unusual path. It is false in production, and true now and then in the storms that choose this name.
 *
 * @example
 * if (log.length > 10_000 || rarely("take a snapshot early")) await snapshot();
 */
export function rarely(name: string): boolean {
  return simulation.hasSubscribers && tell({ kind: "rarely", name, isTrue: false, value: undefined, callee: rarely });
}
