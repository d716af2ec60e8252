// Decides whether a replica has fallen silent while the others carry on. That is only a warning, since the work is still done.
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
  return { type: "warning", message };
}
