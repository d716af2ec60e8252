import { isSteps } from "../../../history/client-operation.ts";
import { findRole } from "../../../history/models/list.ts";
import type { Plain } from "../../../data/plain.ts";

/** True if an answer to this operation shows that the system takes writes. A store that is read-only may still report an empty queue. */
export function needsWritableSystem(f: string, value: Plain): boolean {
  if (f === "txn") return !isSteps(value) || value.some(([step]) => step !== "r");
  return findRole(f) !== "read" && findRole(f) !== "take";
}
