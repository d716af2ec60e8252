// Adds to the steps of doubled work what the first leader last learned about its lock.
import type { Violation } from "../../trace/verdict.ts";
import { readActivity } from "./activity.ts";
import { nameLock } from "./lock-periods.ts";
import type { RecordedRun } from "./service-run.ts";
import { formatPlace, placeAt, type Change } from "./stall-facts.ts";
import type { ServiceSteps } from "./stall.ts";
import { describeAnswer, type WorkSeries } from "./work-series.ts";

export function explainSecondLeader(run: RecordedRun, { steps = [] }: Violation): ServiceSteps | undefined {
  const activity = readActivity(run);
  const [first, second] = steps;
  if (activity === undefined || first === undefined || second === undefined || second.isBad) return undefined;
  const { node } = first;
  // A lease in a table is no known lock. It shows as a write that the second leader was refused while it followed.
  const subjectOf = ({ attempts }: WorkSeries): string | undefined => attempts[0]?.step?.call.request.subject?.name;
  const contested = activity.work
    .filter(({ type }) => type === "write" || type === "upkeep")
    .filter(({ attempts }) =>
      attempts.some((one) => one.node === second.node && one.outcome === "refused" && one.time < second.time),
    )
    .flatMap((work) => subjectOf(work) ?? []);
  const [attempt] = activity.work
    .filter((work) => work.isOfLock || contested.includes(subjectOf(work) ?? ""))
    .flatMap(
      ({ attempts }) =>
        attempts.find((one) => one.node === node && one.time > second.time && one.step?.call.returned) ?? [],
    )
    .sort((a, b) => a.record - b.record);
  const lease = activity.holds.findLast((hold) => hold.lease.node === node && hold.to <= second.time)?.lease;
  let change: Change;
  if (attempt?.step !== undefined) {
    const { step } = attempt;
    const call = `${activity.quote(step.call.request.kind, 120)}${formatPlace(step)}`;
    const text = `After ${second.node} has taken over, ${node} sends ${call}, and gets ${describeAnswer(attempt, activity)}.`;
    change = { ...placeAt(step), text, label: "asks about its lease", isAction: true };
  } else if (lease?.ended !== undefined && lease.ended.reason !== "released") {
    const { time, record, reason } = lease.ended;
    const text = `${node} loses ${nameLock(lease, activity)} (${reason}), and does not ask about it after ${second.node} has taken over.`;
    change = { time, record, node, text, label: "loses the lock" };
  } else return undefined;
  return { steps: [change, ...steps] };
}
