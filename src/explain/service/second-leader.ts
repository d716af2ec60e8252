// What a leader that was replaced last learned about its lock.
import type { Violation } from "../../results/verdict.ts";
import { readActivity } from "./activity.ts";
import { nameLock } from "./lock-periods.ts";
import type { RecordedRun } from "./service-run.ts";
import { formatPlace, livesOn, placeAt, type Change, type ServiceSteps, type Stall } from "./stall-facts.ts";
import { describeAnswer, type Attempt, type WorkSeries } from "./work-series.ts";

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

/** The winner of a lock rightly stops asking for it. If nobody asks any more, the former holder has not become a candidate again. */
export function findLostLead(stall: Stall): Change[] {
  const { activity, stopped, since, until } = stall;
  if (stopped.some(({ isOfLock }) => !isOfLock)) return [];
  for (const { attempts } of stopped) {
    const grant = attempts.at(-1)?.step;
    const lease = grant && activity.log.leases.findGrant(grant.call);
    const former = lease?.previous;
    if (grant === undefined || former === undefined || former.node === grant.node || grant.time < since) continue;
    const { node, granted, ended = grant } = former;
    if (!livesOn({ node, time: granted.time }, stall)) continue;
    const lock = nameLock(former, activity);
    const isLate = (attempt: Attempt): boolean => attempt.node === node && attempt.time > (grant.time + until) / 2;
    const going = stall.work.find(({ type, attempts: all }) => type !== "message" && all.some(isLate));
    const rest = going === undefined ? "" : ` It goes on with ${going.label}.`;
    const loss = `${node}'s hold of ${lock} ends (${former.ended?.reason ?? "taken"}), and it never asks for that lock again.${rest}`;
    const gain = `${grant.node} gets ${lock}${formatPlace(grant)}, and so has no more need to ask.`;
    return [
      { time: ended.time, record: ended.record, node, text: loss, label: "never asks again" },
      { ...placeAt(grant), text: gain, label: "gets the lock", isAction: true },
    ];
  }
  return [];
}
