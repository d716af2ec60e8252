import type { Micros } from "../trace/record.ts";
import type { Survey } from "./survey.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { defaultWindow, endsWithWorkloads } from "../lab/scenario/timeline.ts";
import { SECOND } from "../text/units.ts";

/** Work that clients left behind counts for so long. A site that lasts longer is periodic. */
const BACKLOG_MAX: Micros = 20 * SECOND;

/** An action of a client, or the end of a script. */
export interface ClientAction {
  readonly time: Micros;
  readonly isScript: boolean;
  /** True for a call that changes something. */
  readonly isChange: boolean;
}

export interface SurveyTimes {
  /** In the order of their times. */
  readonly clients: readonly ClientAction[];
  /** The last step of each site that changes something. */
  readonly lastSteps: readonly Micros[];
  /** The time at which the last member had started, and the last group was founded. */
  readonly startedAt: Micros;
}

type Timing = Pick<Survey, "window" | "healedBy" | "isHealingFixed" | "outlastsClients">;

/** Decides when faults may start, and by when they must have ended. */
export function findWindow(scenario: Scenario, { clients, lastSteps, startedAt }: SurveyTimes): Timing {
  const { plan, explore } = scenario;
  if (plan?.window !== undefined)
    return { window: plan.window, healedBy: plan.window[1], isHealingFixed: true, outlastsClients: false };
  const [usualFrom, usualTo] = defaultWindow(scenario);
  const canWait = endsWithWorkloads(scenario);
  const first = clients[0]?.time ?? Math.min(Math.max(usualFrom, startedAt + SECOND / 2), usualTo - 1);
  const last = clients.at(-1)?.time ?? usualTo;
  const rest = findRestBeforeAudit(clients.filter(({ isScript }) => isScript));
  if (rest !== undefined) {
    const [from, length] = rest;
    const healedBy = Math.min(from + Math.floor(length / 2), canWait ? Infinity : Math.max(usualTo, from + 1));
    const window = explore?.window ?? [first, Math.min(healedBy, from + Math.floor(length / 5))];
    return { window, healedBy, isHealingFixed: true, outlastsClients: false };
  }
  const workEnd = Math.max(last, ...lastSteps.filter((time) => time <= last + BACKLOG_MAX));
  // Faults delay the work of clients, so it may end later than here.
  const to = workEnd + (clients.length === 0 ? 0 : SECOND);
  if (canWait)
    return {
      window: explore?.window ?? [first, to],
      isHealingFixed: false,
      outlastsClients: workEnd > last + SECOND / 10,
    };
  const window = explore?.window ?? [Math.min(first, usualTo - 1), Math.min(to, usualTo)];
  const isHealingFixed = plan !== undefined || (explore !== undefined && scenario.expect.length > 0);
  return { window, healedBy: Math.max(usualTo, window[1]), isHealingFixed, outlastsClients: false };
}

/**
 * A script that rests after its last change, and then only reads or ends, is waiting for the system to settle. It will not
 * wait longer for a fault.
 *
 * @returns the start and the length of that rest.
 */
function findRestBeforeAudit(actions: readonly ClientAction[]): readonly [Micros, Micros] | undefined {
  const lastChange = actions.findLastIndex(({ isChange }) => isChange);
  let longest = 0;
  let rest: readonly [Micros, Micros] | undefined;
  for (const [i, { time }] of actions.entries()) {
    const gap = (actions[i + 1]?.time ?? time) - time;
    // The first gap has nothing to compare with, unless a change precedes it.
    const isCandidate = i >= lastChange && (i > 0 || lastChange === 0);
    if (isCandidate && gap >= SECOND && gap >= 1.5 * longest) rest ??= [time, gap];
    longest = Math.max(longest, gap);
  }
  return rest;
}
