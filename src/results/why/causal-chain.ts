import type { RecordId } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import { causeAt, COMPLETE, DELIVERED, FAULT, kindAt, similarityKey, linkedAt, TIMER } from "./columns.ts";

/** One record of a causal chain. */
export interface Step {
  readonly index: RecordId;
  /** The step's effect in the chain. */
  readonly explains: RecordId;
  /** Number of earlier steps. */
  readonly hops: number;
}

/**
 * Follows causes from a record back to a fault, a root, or a record that an earlier walk has visited.
 *
 * Repetitions appear once, nearest to the effect. Each heartbeat's timer, for example, is armed by the previous one,
 * back to the election; only the last timer and the election are useful. All walks with the same `seen` visit each
 * record once.
 *
 * @param seen Visited records; grows.
 */
export function followCauses(trace: Trace, from: RecordId, seen: Set<RecordId>): Step[] {
  const steps: Step[] = [];
  const included = new Set<number>();
  let explains = -1;
  for (let id = from; id >= 0 && !seen.has(id); id = causeAt(trace, id)) {
    seen.add(id);
    const likeness = similarityKey(trace, id);
    // The phases of a fault look alike, but all are kept.
    if (included.has(likeness) && kindAt(trace, id) !== FAULT) continue;
    included.add(likeness);
    steps.push({ index: id, explains, hops: steps.length });
    if (kindAt(trace, id) === COMPLETE && !seen.has(linkedAt(trace, id)))
      steps.push({ index: linkedAt(trace, id), explains: id, hops: steps.length });
    explains = id;
  }
  return steps;
}

/** Finds the nearest delivery or timer among a record and its causes; −1 for none. */
export function findTrigger(trace: Trace, from: RecordId): RecordId {
  let id = from;
  while (id >= 0 && kindAt(trace, id) !== DELIVERED && kindAt(trace, id) !== TIMER) id = causeAt(trace, id);
  return id;
}
