// The kinds of history that clients record, and the premises of the rules about them.
import type { Value } from "../../../history/linearizability/operation.ts";
import type { Plain } from "../../../data/plain.ts";
import type { NodeFacts, RunFacts } from "../facts.ts";
import { configEntry } from "../views/fields.ts";

/**
 * `kv`: `read` and `write` of keys that begin empty. `register`: the same for keys that may begin with any value, and a read
 * completes with `{ value }`; a repeated write has `isRetry` beside its value. `sessions`: `get` and `put`, with one writer for each key.
 */
export type HistoryKind = "kv" | "register" | "sessions";

/** The `triggers` of a rule that wants the invocations and completions of a key-value store's clients. */
export const CLIENT_CALL_TRIGGERS = ["invoke:read", "invoke:write", "complete"] as const;

/** The same, with the compare-and-set of a `register`, whose value is the pair of the expected and the new value. */
export const REGISTER_CALL_TRIGGERS = [...CLIENT_CALL_TRIGGERS, "invoke:cas"] as const;

/** Reason why a history of registers proves nothing. */
export const NO_READ_AFTER_WRITE =
  "no client read a key after an acknowledged write to it; steps record both with `as`";

/** Returns the form in which the values of operations are compared: a primitive as it is, and an object or a list as its JSON text. */
export function valueOf(value: Plain): Value {
  return typeof value === "object" && value !== null ? JSON.stringify(value) : value;
}

/** True if a node is a client that records this kind of history. */
export function recordsAs({ role, program, config }: NodeFacts, history: HistoryKind): boolean {
  return role === "client" && (program === `${history}-client` || configEntry(config, "history") === history);
}

/** Premise of rules about reads and writes of a key-value store. */
export function needsKeys({ nodes }: RunFacts): string | undefined {
  return nodes.some((node) => recordsAs(node, "kv") || recordsAs(node, "register"))
    ? undefined
    : "no client reads and writes keys";
}
