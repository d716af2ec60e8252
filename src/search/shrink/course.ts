// The *course* of a failed run: when each fault acted, and how much work lies between two moments. Smaller runs are planned from it.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { PlayedFaults } from "../../lab/scenario/drop-faults.ts";
import type { FaultInput, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { parseDuration } from "../../text/units.ts";
import { LeaderWatch, type LeaderEvidence } from "../../topology/leadership.ts";
import type { Micros, PointRecord } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";

export interface PlayedFault {
  /** −1 if it never started. */
  readonly from: Micros;
  /** Its start, if it has no end. */
  readonly to: Micros;
  readonly hadEffect: boolean;
  /** The node that led when it started. */
  readonly leader?: string | undefined;
  /** The fields of its records about damaged files. */
  readonly damage: readonly PointRecord["fields"][];
}

export interface Course {
  readonly scenario: Scenario;
  readonly run: PlayedFaults;
  /** From then on the system works, so no fault is moved before it. */
  readonly readyAt: Micros;
  readonly failedAt: Micros;
  /** False if only the final reads or checks saw the failure. */
  readonly isSeenInLoad: boolean;
  /** True if the run could end at its violation. A rule that needs the end gives no verdict in a run that is cut short. */
  readonly hasEndedEarly: boolean;
  readonly of: (fault: FaultInput) => PlayedFault;
  /** The number of records before a time, which measures the work up to it. */
  readonly countRecords: (time: Micros) => number;
}

const DAMAGE_POINTS = ["disk.damage", "disk.rot"];
const UNKNOWN: PlayedFault = { from: -1, to: -1, hadEffect: false, damage: [] };
/** After the first answer, the system gets this time to store something that a fault can damage. */
const WARM_UP: Micros = 1_000_000;

export function readCourse(
  scenario: Scenario,
  run: Required<FinishedRun>,
  { failedAt, hasEndedEarly }: Pick<Course, "failedAt" | "hasEndedEarly">,
): Course {
  const { result, trace } = run;
  const { leaders, damage, servedAt } = readRecords(scenario, trace);
  const faults = new Map<string | undefined, PlayedFault>();
  for (const { id, startedAt, stoppedAt, touched, spec } of result.faults) {
    // A trial ends at its violation, which may come before the end of a fault.
    const isLasting = ["for", "until"].some((key) => key in Object(spec));
    const openEnd = isLasting && startedAt >= 0 ? result.endTime : startedAt;
    faults.set(id, {
      from: startedAt,
      to: stoppedAt < 0 ? openEnd : stoppedAt,
      hadEffect: touched > 0,
      leader: leaders.get(id),
      damage: damage.filter(({ fault }) => fault === id).map(({ fields }) => fields),
    });
  }
  return {
    scenario,
    run: result,
    readyAt: servedAt + WARM_UP,
    failedAt,
    // The result has the end that the load really got, or would have got without the violation.
    isSeenInLoad: failedAt < (findLoadEnd(result.scenario as ScenarioInput) ?? result.endTime),
    hasEndedEarly,
    of: ({ id }) => faults.get(id) ?? UNKNOWN,
    countRecords: (time) => countBefore(trace, time),
  };
}

/** The latest `until` of the workloads, or else the duration. @returns `undefined` if the scenario states neither. */
export function findLoadEnd({ workload = [], duration }: ScenarioInput): Micros | undefined {
  const ends = workload.flatMap(({ until }) => parseDuration(until ?? "") ?? []);
  return ends.length > 0 ? Math.max(...ends) : parseDuration(duration ?? "");
}

function countBefore(trace: Trace, time: Micros): number {
  let low = 0;
  for (let high = trace.count; low < high;) {
    const middle = Math.floor((low + high) / 2);
    if (trace.time(middle) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}

function readRecords({ nodeList }: Scenario, trace: Trace) {
  const watch = new LeaderWatch(nodeList.memberIds);
  let leadership: LeaderEvidence | undefined;
  let servedAt: Micros | undefined;
  const leaders = new Map<string, string | undefined>();
  const damage: { readonly fault: string; readonly fields: PointRecord["fields"] }[] = [];
  for (const record of trace) {
    watch.on(record);
    if (record.kind === "complete" && record.outcome === "ok") servedAt ??= record.time;
    else if (record.kind === "fault" && record.phase === "start") {
      // Faults blur the signs of a leader, so the kind of evidence is chosen as early as possible.
      leadership ??= watch.findEvidence(record.time);
      leaders.set(record.fault, leadership && watch.findLeader(leadership, record.time));
    } else if (record.kind === "point" && DAMAGE_POINTS.includes(record.name) && record.cause >= 0) {
      const cause = trace.record(record.cause);
      if (cause.kind === "fault") damage.push({ fault: cause.fault, fields: record.fields });
    }
  }
  return { leaders, damage, servedAt: servedAt ?? 0 };
}
