// What a failed run says about its faults: when each acted, on which leader and file, and which are near the violation.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { PlayedFaults } from "../../lab/scenario/drop-faults.ts";
import type { FaultInput, Scenario } from "../../lab/scenario/model.ts";
import { LeaderWatch, type LeaderEvidence } from "../../topology/leadership.ts";
import type { Micros, PointRecord } from "../../trace/record.ts";
import { parseDuration } from "../../text/units.ts";
import { whySlice } from "../../results/why/slice.ts";

export interface FaultEvidence {
  /** −1 if it never started. */
  readonly from: Micros;
  /** Its start, if it has no end. */
  readonly to: Micros;
  readonly hadEffect: boolean;
  readonly isOnCausalChain: boolean;
  /** The node that led when it started. */
  readonly leader?: string | undefined;
  /** The fields of its records about damaged files. */
  readonly damage: readonly PointRecord["fields"][];
}

export interface Evidence {
  readonly scenario: Scenario;
  readonly run: PlayedFaults;
  readonly failedAt: Micros;
  /** The times of the earlier records that the violation cites, such as a write that was lost. */
  readonly citedTimes: readonly Micros[];
  readonly of: (fault: FaultInput) => FaultEvidence;
}

const DAMAGE_POINTS = ["disk.damage", "disk.rot"];
const UNKNOWN: FaultEvidence = { from: -1, to: -1, hadEffect: false, isOnCausalChain: false, damage: [] };

export function collectEvidence(scenario: Scenario, run: Required<FinishedRun>, failedAt: Micros): Evidence {
  const { result, trace } = run;
  const violation = result.verdicts.find((verdict) => verdict.violation?.time === failedAt)?.violation;
  const chain = violation === undefined ? [] : whySlice(trace, violation).faults.filter(({ isOnTheWay }) => isOnTheWay);
  const { leaders, damage } = readRecords(scenario, run);
  const faults = new Map<string | undefined, FaultEvidence>();
  for (const { id, startedAt, stoppedAt, touched, spec } of result.faults) {
    // A trial ends at its violation, which may come before the end of a fault.
    const { for: written = "", until } = spec as { readonly for?: string; readonly until?: unknown };
    const length =
      startedAt < 0 ? 0 : (parseDuration(written) ?? (until === undefined ? 0 : result.endTime - startedAt));
    faults.set(id, {
      from: startedAt,
      to: stoppedAt < 0 ? startedAt + length : stoppedAt,
      hadEffect: touched > 0,
      isOnCausalChain: chain.some((fault) => fault.id === id),
      leader: leaders.get(id),
      damage: damage.filter(({ fault }) => fault === id).map(({ fields }) => fields),
    });
  }
  const cited = (violation?.related ?? []).filter((record) => record >= 0 && record < trace.count);
  return {
    scenario,
    run: result,
    failedAt,
    citedTimes: cited.map((record) => trace.time(record)).filter((time) => time < failedAt),
    of: ({ id }) => faults.get(id) ?? UNKNOWN,
  };
}

function readRecords({ nodeList }: Scenario, { trace }: Required<FinishedRun>) {
  const watch = new LeaderWatch(nodeList.memberIds);
  let leadership: LeaderEvidence | undefined;
  const leaders = new Map<string, string | undefined>();
  const damage: { readonly fault: string; readonly fields: PointRecord["fields"] }[] = [];
  for (const record of trace) {
    watch.on(record);
    if (record.kind === "fault" && record.phase === "start") {
      // Faults blur the signs of a leader, so the kind of evidence is chosen as early as possible.
      leadership ??= watch.findEvidence(record.time);
      leaders.set(record.fault, leadership && watch.findLeader(leadership, record.time));
    } else if (record.kind === "point" && DAMAGE_POINTS.includes(record.name) && record.cause >= 0) {
      const cause = trace.record(record.cause);
      if (cause.kind === "fault") damage.push({ fault: cause.fault, fields: record.fields });
    }
  }
  return { leaders, damage };
}
