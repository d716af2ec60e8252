// Smaller forms of a scenario, which the shrinker tries.
import type { FaultInput, ScenarioInput } from "../../lab/scenario/model.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import { listStartOrder, listTestedFaults } from "../../lab/scenario/start-order.ts";
import { withCallShifted } from "./weaken.ts";

/** The shrinker, as a step that proposes candidates sees it. */
export interface Reducer {
  /** The smallest scenario so far. */
  readonly best: ScenarioInput;
  /** When its run failed, µs. */
  readonly failedAt: number;
  /**
   * Runs a candidate, and keeps it if it fails in the same way.
   *
   * @param isCheckedWithoutFaults  True if it must also pass without its faults.
   * @returns true if it was kept.
   */
  tryChanged(candidate: ScenarioInput, what: string, isCheckedWithoutFaults?: boolean): Promise<boolean>;
}

/** So many faults at one site were meant to repeat an error. */
export const REPEATS_MIN = 8;
/** The shortest load of a history, µs. With less, the fixed program would have too few operations to be judged. */
export const HISTORY_MIN = 2_000_000;

/** True if many faults repeat one error at one site, so that their number is the cause. */
export function isRepetition(input: ScenarioInput): boolean {
  const sites = listTestedFaults(input).map(nameRepeatable);
  return sites.length >= REPEATS_MIN / 2 && new Set(sites).size === 1 && sites[0] !== "";
}

/** The kind and site of a fault that acts on one call and takes no time; empty for any other. */
export function nameRepeatable(fault: FaultInput): string {
  const lasts = ["for", "down", "until"].some((key) => key in fault);
  return isAtCall(fault.at) && !lasts ? `${fault.kind} ${readAtCall(fault.at).text}` : "";
}

export function atNthCall(fault: FaultInput, nth: number): FaultInput {
  return isAtCall(fault.at) ? withCallShifted(fault, nth - (fault.at.nth ?? 1)) : fault;
}

/** The scenario with only the faults that decide when its nodes start. */
export function withoutFaults(input: ScenarioInput): ScenarioInput {
  return withFaults(input, listStartOrder(input));
}

/** 1, 2, … below a count, at most six of them. */
export function listSmallerCounts(count: number): number[] {
  return Array.from({ length: Math.min(6, count - 1) }, (_, i) => i + 1);
}

/** The scenario with these faults in place of those that can go. */
export function withOnlyFaults(input: ScenarioInput, faults: readonly FaultInput[]): ScenarioInput {
  const faultless = withoutFaults(input);
  return { ...faultless, faults: [...(faultless.faults ?? []), ...faults] };
}

export function withoutKey(input: ScenarioInput, key: "network" | "disk"): ScenarioInput {
  return Object.fromEntries(Object.entries(input).filter(([name]) => name !== key)) as unknown as ScenarioInput;
}

/** The scenario with fewer faults, and without what it expects of those that are gone. */
export function withFaults(input: ScenarioInput, faults: readonly FaultInput[]): ScenarioInput {
  const gone = (input.faults ?? [])
    .filter((fault) => faults.every(({ id }) => id !== fault.id))
    .map(({ id }) => id ?? "");
  const expect = (input.expect ?? []).filter((one) => {
    const text = JSON.stringify(one);
    return !gone.some((id) => id !== "" && text.includes(`${id}.`));
  });
  return { ...input, faults: [...faults], ...(input.expect === undefined ? {} : { expect }) };
}

/** The scenario that ends earlier, without the faults that would start later. */
export function endingAt(input: ScenarioInput, end: number): ScenarioInput {
  const later = (fault: FaultInput): boolean => {
    if (fault.at === undefined || isAtCall(fault.at) || fault.since !== undefined) return false;
    const [first, last] = typeof fault.at === "string" ? [fault.at, fault.at] : fault.at;
    return (parseDuration(last) ?? 0) >= end || (parseDuration(first) ?? 0) >= end;
  };
  const kept = (input.faults ?? []).filter((fault) => !later(fault));
  const until = formatDuration(end);
  // Clients without `until` stop a few seconds before the end. An explicit `until` keeps their behaviour when the run
  // gets shorter.
  const workload = input.workload?.map((clients) =>
    clients.until !== undefined && (parseDuration(clients.until) ?? 0) < end ? clients : { ...clients, until },
  );
  return {
    ...withFaults(input, kept),
    ...(workload === undefined ? {} : { workload }),
    duration: until,
  };
}
