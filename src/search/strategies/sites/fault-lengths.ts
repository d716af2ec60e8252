// The lengths of the faults that a search generates.
import type { SearchFamily, Strength } from "../../../sim/faults/actions.ts";
import type { RngStream } from "../../../sim/kernel/rng.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../text/units.ts";
import { outlast } from "../../../runner/faults/outlast.ts";
import { isOvertaking, type SearchAction } from "../../../runner/faults/actions.ts";
import type { RunStrategy } from "./run-strategy.ts";
import { pick } from "../../../plans/pick.ts";
import { CHANCES_PPM } from "../shares.ts";

const MS: Micros = 1_000;
const SECOND: Micros = 1_000_000;
const SHORT_LENGTHS = [50, 80, 130, 200, 320, 500, 800, 1_300, 2_000, 3_000].map((ms) => ms * MS);
const SHORT_MAX = 3 * SECOND;
/** Times for which a process stays down. Every window has room for the brief ones. */
const BRIEF_DOWN_TIMES = [50, 100].map((ms) => ms * MS);
const LONGER_DOWN_TIMES = [300, 300, 1_000].map((ms) => ms * MS);
/** Usual lengths of leases, which a program may keep in a column or in a comparison, without any timer. */
const LEASES = [5, 10, 30, 60].map((seconds) => seconds * SECOND);
/** Longest timer that a family outlasts. A connection that is held for longer is lost. */
const TIMER_MAX: Partial<Record<SearchFamily, Micros>> = {
  delays: 10 * SECOND,
  pauses: 120 * SECOND,
  partitions: 30 * SECOND,
  clocks: 120 * SECOND,
  mixed: 10 * SECOND,
};

/** Time by which clients go on in the second try of a run that its faults left undecided: more than their usual timeouts. */
export const AFTER_DOUBT: Micros = 30_000_000;

export type LongFault = Pick<RunStrategy, "long" | "isLongKnown">;

/** Decides whether the first fault of a run outlasts a timer, and which. @param durations  The timers that the survey saw. */
export function drawLongFault(family: SearchFamily, durations: readonly Micros[], random: RngStream): LongFault {
  const timerMax = TIMER_MAX[family] ?? 0;
  const timers = durations.filter((duration) => duration <= timerMax);
  const isLong = timerMax > 0 && random.chance(family === "pauses" ? CHANCES_PPM.longPause : CHANCES_PPM.longFault);
  const prefersOwnTimer = family === "delays" || family === "mixed";
  const isLongKnown = timers.length > 0 && (prefersOwnTimer || random.chance(CHANCES_PPM.ownTimer));
  // Of two timers the longer one, since a fault that outlasts it outlasts both.
  const timer = isLongKnown
    ? Math.max(pick(random, timers), pick(random, timers))
    : Math.min(pick(random, LEASES), timerMax);
  return { long: isLong ? outlast(timer) : 0, isLongKnown };
}

/** A pause that outlasts the program's longest timer, or else a usual lease. */
export function drawLongestPause(durations: readonly Micros[], random: RngStream): LongFault {
  const timer = durations.findLast((duration) => duration <= (TIMER_MAX.pauses ?? 0));
  return { long: outlast(timer ?? pick(random, LEASES)), isLongKnown: timer !== undefined };
}

interface FaultStart {
  readonly random: RngStream;
  readonly now: Micros;
  /** True for the first generated fault of its run, and for those that follow it at the holder of a lock. */
  readonly isPlanned: boolean;
}

/** Draws the lengths of one fault, which ends when everything heals at the latest. `lasts` is its time. */
export function drawStrength(
  strategy: RunStrategy,
  action: SearchAction,
  start: FaultStart,
): { readonly strength: Strength; readonly lasts: Micros } {
  const { healedBy, window } = strategy;
  const { random, now } = start;
  const timeLeft = Math.floor((healedBy - now) / MS) * MS;
  const drawn = drawLength(strategy, action, start);
  // For a clock, the drawn length is the size of its step.
  const length = Math.min(timeLeft, action.kind === "skew" ? SHORT_MAX : drawn);
  // Damage shows only in the requests after it, so a process is down for a small part of the window.
  const downTimes = [...BRIEF_DOWN_TIMES, ...LONGER_DOWN_TIMES.filter((time) => time <= (window[1] - window[0]) / 8)];
  const down = Math.min(timeLeft, pick(random, downTimes));
  const sign = random.chance(CHANCES_PPM.clockForward) ? "+" : "-";
  const strength = {
    length: formatDuration(Math.max(MS, length)),
    down: formatDuration(Math.max(MS, down)),
    offset: sign + formatDuration(Math.max(drawn, SECOND)),
  };
  return { strength, lasts: action.needs === "mayEnd" ? down : length };
}

function drawLength({ long }: RunStrategy, action: SearchAction, { random, isPlanned }: FaultStart): Micros {
  if (long > 0 && (isPlanned || random.chance(CHANCES_PPM.laterLongFault))) return long;
  // Such a hold ends as soon as another call has passed it.
  if (isOvertaking(action)) return SHORT_MAX;
  return pick(random, SHORT_LENGTHS);
}

/** The longest time for which the faults of a strategy keep anything from working. */
export function findOutage({ long, actions }: RunStrategy): Micros {
  return actions.length === 0 ? 0 : Math.max(long, SHORT_MAX);
}
