// Decides whether a replica has fallen silent while the others carry on. The work is still done, but the next such fault stops it.
import type { ViolationStep } from "../../results/verdict.ts";
import { formatSeconds } from "../../text/units.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import { observeUntil, type Observation } from "./probes.ts";
import { findGapMax, keepRegular } from "./control.ts";
import type { Conclusion, Suspicion } from "./suspicion.ts";
import { describeMoment, formatRoughly } from "./words.ts";
import { GAPS, TIMES } from "../times.ts";

/** @param candidates  The replicas that stayed silent in the short continuation. @returns `undefined` if the suspicion is cleared. */
export async function judgeIdle(
  suspicion: Suspicion,
  candidates: readonly RegularWork[],
): Promise<Conclusion | undefined> {
  if (candidates.length === 0 || suspicion.rules.stopped === undefined) return undefined;
  const { runs, all, log, endTime, bound = TIMES.outage } = suspicion;
  const suspects = keepRegular(candidates, (await suspicion.probeSharedControl()).value ?? []);
  if (suspects.length === 0) return undefined;
  const until = endTime + bound + GAPS * findGapMax(suspects);
  const findIdle = (seen: Observation | undefined): RegularWork | undefined =>
    suspects.find(({ id }) => seen?.states[id]?.type === "silent");
  // A replica that has been silent for this long nearly always stays so.
  const states = Object.fromEntries(suspects.map(({ id }) => [id, { type: "silent" } as const]));
  const likely: Observation = { until, states, silences: [], ongoing: [] };
  const confirm = (seen: Observation): boolean => findIdle(seen) === findIdle(likely);
  const idle = findIdle((await runs.probeLongRun(observeUntil({ suspects, all }, until), likely, confirm)).value);
  if (idle?.replica === undefined) return undefined;
  const last = log.callers.get(idle.replica)?.latest;
  const start = last === undefined ? "made no call" : `stopped making calls after ${formatSeconds(last.time)}`;
  const message =
    `${idle.replica} ${start}, and was still idle ${describeMoment(until, endTime)}. Only other replicas still make calls, so the next ` +
    `such fault may stop the service. Without faults, each replica makes a call at least every ${formatRoughly(idle.gapMax)}`;
  const { replica } = idle;
  const steps: ViolationStep[] = [
    { record: -1, time: endTime, node: replica, text: `${replica} is still idle.`, label: "is idle", isBad: true },
  ];
  if (last !== undefined)
    steps.unshift({
      record: last.record,
      time: last.time,
      node: replica,
      text: `${replica} makes its last call.`,
      label: "last call",
    });
  const violation = {
    record: -1,
    time: endTime,
    nodes: [replica],
    headline: `${replica} never worked again`,
    message,
    hint: `If a replica may stay a passive standby, accept this failure with --update, or add skipChecks: [${suspicion.rules.stopped}]`,
    expected: `a call of each replica at least every ${formatRoughly(idle.gapMax)}`,
    observed: `none of ${replica}`,
    steps,
    facts: { check: `a replica of ${idle.cluster} stays idle` },
  };
  return { type: "failure", violation, isSymptom: true };
}
