// Finds work that begins under a lock and writes after its release, as with a missing `await`. It needs no fault.
import { isClaimedAt, isLost } from "../../../lab/service/task-states.ts";
import { groupBy } from "../../../trace/maps.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { plural } from "../../../trace/words.ts";
import type { Action } from "./activity.ts";
import { describeGrant, describeLoss } from "./late-write-story.ts";
import type { Service } from "./service.ts";
import { createCallStep, describeComponent, formatPlace, sortSteps, type Finding } from "./words.ts";

export const AWAIT_ADVICE = "Await that work before the release";

/** The lock under which the work of this write began, if another part of its task has released that lock in the meantime. */
export function findOutlivedLock({ work }: Service, action: Action): HeldLease | undefined {
  const { certainty, leases, released, step, beginning, denial } = work.ownerOf(action);
  const lease = leases.at(-1);
  if (certainty !== "followed" || lease === undefined || denial !== undefined) return undefined;
  if (released.includes(lease) || isLost(lease) || !work.hasFollowedRelease(lease)) return undefined;
  // An interval that was first needed under the lock, or the timer of a library that exports traces, serves the whole process.
  const isOfTick = (beginning?.record ?? -1) > lease.granted.record;
  const isOfLibrary = step.stack?.length === 0 && action.call?.decoder.isForServices === true;
  return isOfTick || isOfLibrary || leases.some((own) => isClaimedAt(own, step)) ? undefined : lease;
}

/** One warning for each lock. */
export function findUnawaitedWrites(service: Service, actions: readonly Action[]): Finding[] {
  const late = actions.flatMap((action) => {
    const lease = action.isWrite ? findOutlivedLock(service, action) : undefined;
    return lease === undefined || service.findEffect(action) === undefined ? [] : { action, lease };
  });
  return [...groupBy(late, ({ lease }) => nameKeySpace(lease)).values()].map((all) => {
    const { action, lease } = all[0] as (typeof late)[number];
    const { node, to, sent } = action;
    const lock = describeComponent(lease);
    const violation = {
      ...sent,
      nodes: [node, to],
      headline: `${node} released ${lock} before its work had ended`,
      message: `${node} sent ${formatPlace(service, action)} after it had released ${lock}, from work that began under that lock. ${AWAIT_ADVICE}`,
      expected: "a release after the last write",
      observed: `${plural(all.length, "write")} after the release`,
      related: [lease.granted.record],
      steps: sortSteps([describeGrant(lease), describeLoss(lease), createCallStep(action, "", { isBad: true })]),
    };
    return { violation, isCertain: false };
  });
}

/** Equal for `feed:north` and `feed:south`, whose names are no ids. */
export function nameKeySpace({ family }: HeldLease): string {
  return family.replace(/(?<=[:/])[^:/]*$/, "*");
}
