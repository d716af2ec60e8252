// Finds work that begins under a lock and writes after its release, as with a missing `await`. It needs no fault.
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { plural } from "../../../text/words.ts";
import type { Action } from "./activity.ts";
import { describeGrant, describeLoss } from "./late-write-story.ts";
import { findOutlivedLock } from "./permits.ts";
import type { Service } from "./service.ts";
import { createCallStep, describeComponent, formatPlace, sortSteps, type Finding } from "./words.ts";

export const AWAIT_ADVICE = "Await that work before the release";

/** One warning for each lock. */
export function findUnawaitedWrites(service: Service, actions: readonly Action[]): Finding[] {
  const late = actions.flatMap((action) => {
    const lease = action.isWrite ? findOutlivedLock(service, action) : undefined;
    return lease === undefined || service.findEffect(action) === undefined ? [] : { action, lease };
  });
  return [...Map.groupBy(late, ({ lease }) => nameKeySpace(lease)).values()].map((all) => {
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
