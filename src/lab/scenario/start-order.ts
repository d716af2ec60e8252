import { parseDuration } from "../../text/units.ts";
import { isLateStart } from "../../results/why/world-log.ts";
import { findClock } from "../../sim/faults/fault.ts";
import type { FaultInput } from "./model.ts";

/** True for a fault that only makes nodes start later. Without it they would do something else. */
export function isStartOrder({ kind, at, until, for: length, since }: FaultInput): boolean {
  if (findClock({ since }) !== "start") return false;
  return (until ?? length) !== undefined && isLateStart(kind, typeof at === "string" ? parseDuration(at) : undefined);
}

interface WithFaults {
  readonly faults?: readonly FaultInput[] | undefined;
}

/** The faults that only order the start. A run "without faults" keeps them. */
export function listStartOrder({ faults = [] }: WithFaults): FaultInput[] {
  return faults.filter(isStartOrder);
}

/** The faults that a run tests: all but the late starts. */
export function listTestedFaults({ faults = [] }: WithFaults): FaultInput[] {
  return faults.filter((fault) => !isStartOrder(fault));
}
