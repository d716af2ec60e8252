import { InvalidOperationError, isList, isRecord, type ClientHistory, type Datum } from "./client-operation.ts";
import type { ModelName } from "./names.ts";

/** The model that each function belongs to, or the test that decides among several. */
const MODEL_OF_FUNCTION = new Map<string, ModelName | ((history: ClientHistory) => ModelName)>([
  ["write", "register"],
  ["cas", "register"],
  ["delete", "register"],
  ["add", detectAdditions],
  ["remove", "set"],
  ["transfer", "bank"],
  ["enqueue", "queue"],
  ["dequeue", "queue"],
  ["drain", "queue"],
  ["acquire", detectLock],
  ["release", detectLock],
  ["generate", "unique-ids"],
  ["get", "kv"],
  ["put", "kv"],
  ["append", "kv"],
  ["txn", detectTransactions],
]);

/**
 * The model of the first operation that belongs to only one. Its checker then refuses any operation of another.
 *
 * @throws {InvalidOperationError} for an operation that no model has, if there is nothing else but reads.
 */
export function detectModel(history: ClientHistory): ModelName {
  for (const { f } of history) {
    const model = MODEL_OF_FUNCTION.get(f);
    if (model !== undefined) return typeof model === "string" ? model : model(history);
  }
  const unknown = history.find(({ f }) => f !== "read");
  if (unknown !== undefined) {
    const known = ["read", ...MODEL_OF_FUNCTION.keys()].join(", ");
    throw new InvalidOperationError(
      unknown,
      `"${unknown.f}" is not an operation of any model; expected one of ${known}`,
    );
  }
  const result = firstResult(history, "read");
  if (isList(result)) return "set";
  return isRecord(result) ? "bank" : "register";
}

function firstResult(history: ClientHistory, f: string): Datum | undefined {
  return history.find((one) => one.f === f && one.outcome === "ok" && one.value !== null)?.value;
}

/** A counter is read as a number. Without a read, it shows in adding the same number again. */
function detectAdditions(history: ClientHistory): ModelName {
  const result = firstResult(history, "read");
  if (result !== undefined) return typeof result === "number" ? "counter" : "set";
  const added = history.filter(({ f }) => f === "add").map(({ value }) => value);
  return added.every((value) => typeof value === "number") && new Set(added).size < added.length ? "counter" : "set";
}

/** A lock has fencing tokens if its grants return integers that are not just the numbers of their clients. */
function detectLock(history: ClientHistory): ModelName {
  const grants = history.filter(({ f, outcome }) => f === "acquire" && outcome === "ok");
  const isToken = (value: Datum): boolean => typeof value !== "object" && /^\d+$/.test(String(value));
  const namesClients = grants.every(({ value, process }) => isToken(value) && JSON.stringify(value) === process);
  return grants.every(({ value }) => isToken(value)) && !namesClients ? "lock" : "mutex";
}

/** Elle's inference needs unique values. The histories of Knossos repeat them, and spell their steps out. */
function detectTransactions(history: ClientHistory): ModelName {
  const written = new Set<string>();
  for (const { value, outcome } of history)
    for (const step of isList(value) ? value : []) {
      const [f, ...target] = isList(step) ? step : [];
      if (f === "append") return "list-append";
      if (f === "w") return "rw-register";
      if (f !== "write" || outcome === "fail") continue;
      if (written.has(JSON.stringify(target))) return "multi-register";
      written.add(JSON.stringify(target));
    }
  return "rw-register";
}
