import type { RngStream } from "../../sim/kernel/rng.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration } from "../../trace/units.ts";
import { isOvertaking, type Action } from "./actions.ts";
import type { FamilyRun } from "./families.ts";
import type { FaultTarget, SearchSpace } from "./search-space.ts";
import type { SearchFamily, Strength } from "../../sim/faults/actions.ts";

const MS = 1_000;
const SECOND = 1_000_000;
const SHORT = [50, 80, 130, 200, 320, 500, 800, 1_300, 2_000, 3_000].map((ms) => ms * MS);
const SHORT_MAX = 3 * SECOND;
const DOWN = [50, 100, 300, 300, 1_000].map((ms) => ms * MS);
/** Usual lengths of leases, which a program may keep in a column or in a comparison, without any timer. */
const LEASES = [5, 10, 30, 60].map((seconds) => seconds * SECOND);
/** Longest timer that a family outlasts. A connection that is held for longer is lost. */
const LONG_MAX: Partial<Record<SearchFamily, Micros>> = {
  delays: 10 * SECOND,
  pauses: 120 * SECOND,
  partitions: 30 * SECOND,
  clocks: 120 * SECOND,
  mixed: 10 * SECOND,
};
/** The probabilities of the search, in parts per million. */
const PPM = {
  /** A run has a fault that outlasts a timer; in the family of pauses, and in the others. */
  longPause: 666_666,
  longRun: 250_000,
  /** That timer is one of the program, and not a usual lease. */
  ownTimer: 666_666,
  /** In such a run, a fault after the first one is long too. */
  laterLongFault: 250_000,
  /** A retry or a step of a recovery gets a follow-up fault. */
  followUp: 333_333,
  followUpWithPlan: 500_000,
  /** With a plan, the steps of a site are candidates for follow-up faults. */
  followedSitesWithPlan: 250_000,
  clockForward: 500_000,
} as const;
const TARGETS_MAX = 12;
const FOLLOW_UPS_MAX = 6;
const RACE_STEPS = 6;
/** Sites of a run that looks for leaks, and the faults at each: more than the usual pools have connections. */
const [LEAK_SITES, LEAK_STEPS] = [3, [12, 24]] as const;
const LEAK_LOAD_MAX: Micros = 60 * SECOND;
/** Time that one fault and its recovery take, for the number of faults in a window. */
const ROOM: Micros = 500 * MS;

const PLAIN = { followUpsMax: 0, followUpPpm: 0, followedSitesPpm: 0, long: 0, isLongKnown: false };

/** The choices of one run that precede it. */
export interface RunStrategy {
  readonly family: SearchFamily;
  /** The actions of its follow-up faults. */
  readonly actions: readonly Action[];
  /** By site, and by the number of the step in the window. */
  readonly targets: ReadonlyMap<string, ReadonlyMap<number, Action>>;
  readonly followUpsMax: number;
  /** Chance that a candidate step gets a follow-up fault, and the share of the sites whose steps are candidates. */
  readonly followUpPpm: number;
  readonly followedSitesPpm: number;
  readonly window: readonly [Micros, Micros];
  readonly healedBy: Micros;
  /** Length of its first fault, which outlasts a timer; 0 in a run with short faults. */
  readonly long: Micros;
  /** True if that timer is the program's own. */
  readonly isLongKnown: boolean;
  /** Time by which clients must go on for longer, so that the planned steps happen. */
  readonly moreLoad?: Micros;
  /** True if every site that the survey did not see is a candidate, also before any fault. */
  readonly hitsNewSites?: boolean;
}

interface RunStrategyOptions extends FamilyRun {
  readonly random: RngStream;
  /** True if the run also has the faults of a plan, so that few are added. */
  readonly hasPlan: boolean;
}

export function drawRunStrategy(space: SearchSpace, options: RunStrategyOptions): RunStrategy {
  const { family, ordinal, random, hasPlan } = options;
  const { window, healedBy = Infinity, isHealingFixed, durations } = space.survey;
  if (family === "timers") return drawLate(space, options);
  const leaking = space.listTargets(family).filter(isLeaking);
  if (leaking.length > 0 && !hasPlan && options.turn % 3 === 1) return drawLeak(space, leaking, options);
  const inFlight = space.listTargets(family).filter(isInFlight);
  if (inFlight.length > 0 && !hasPlan && options.turn % 2 === 0)
    return drawOne(space, inFlight, { ...options, turn: options.turn / 2 });
  const deciding = space.listTargets(family).filter(isPauseAfterRead);
  if (deciding.length > 0 && !hasPlan && options.turn % 3 === 1) return drawStaleRead(space, deciding, options);
  const seceding = space.listTargets(family).filter(({ action }) => action.isForReplica === true);
  if (seceding.length > 0 && !hasPlan && options.turn % 2 === 0) return drawFailover(space, seceding, options);
  const hasRaces = space.races.length > 0 && !hasPlan && (family === "delays" || family === "mixed");
  const turn = hasRaces ? Math.floor(ordinal / 2) : ordinal;
  if (hasRaces && ordinal % 2 === 1) return drawRace(space, { ...options, ordinal: turn });
  const families = listFamilies(space, family, random);
  const timers = durations.filter((duration) => duration <= (LONG_MAX[family] ?? 0));
  const isLong = LONG_MAX[family] !== undefined && random.chance(family === "pauses" ? PPM.longPause : PPM.longRun);
  const isLongKnown = timers.length > 0 && (family === "delays" || family === "mixed" || random.chance(PPM.ownTimer));
  // Of two timers the longer one, since a fault that outlasts it outlasts both.
  const timer = isLongKnown
    ? Math.max(pick(random, timers), pick(random, timers))
    : Math.min(pick(random, LEASES), LONG_MAX[family] ?? 0);
  const long = isLong ? outlast(timer) : 0;
  const room = Math.min(TARGETS_MAX, Math.max(3, Math.floor((window[1] - window[0]) / ROOM)));
  const least = hasPlan ? 1 : Math.max(1, Math.floor(room / 4));
  const count = random.integer(least, hasPlan ? 4 : room);
  const targets = new Map<string, Map<number, Action>>();
  for (let i = 0; i < count && families.length > 0; i++) {
    const all = space.listTargets(pick(random, families));
    // The runs of a family walk through its targets, so that none stays untried. Random ones add new combinations.
    const { site, action } =
      i < least && family !== "mixed" ? (all[(turn * least + i) % all.length] as FaultTarget) : pick(random, all);
    targets.set(
      site.name,
      (targets.get(site.name) ?? new Map<number, Action>()).set(random.integer(1, site.count), action),
    );
  }
  return {
    family,
    actions: space.actions.filter((action) => families.includes(action.family)),
    targets,
    followUpsMax: FOLLOW_UPS_MAX,
    // A plan's faults lead to many new sites. If all got follow-up faults, the first would leave nothing for the rare ones.
    followUpPpm: hasPlan ? PPM.followUpWithPlan : PPM.followUp,
    followedSitesPpm: hasPlan ? PPM.followedSitesWithPlan : 1_000_000,
    window,
    healedBy: isHealingFixed ? healedBy : healedBy + long,
    long,
    isLongKnown,
  };
}

/** Holds the calls of two contested sites, and nothing else: other faults would stall the very requests that should overtake. */
function drawRace({ races, survey }: SearchSpace, { family, ordinal, random }: RunStrategyOptions): RunStrategy {
  const chosen = [races[ordinal % races.length] as FaultTarget, pick(random, races)];
  const drawSteps = ({ site, action }: FaultTarget): Map<number, Action> =>
    new Map(Array.from({ length: RACE_STEPS }, () => [random.integer(1, site.count), action]));
  return {
    family,
    actions: chosen.map(({ action }) => action),
    targets: new Map(chosen.map((target) => [target.site.name, drawSteps(target)])),
    ...PLAIN,
    window: survey.window,
    healedBy: survey.healedBy ?? Infinity,
  };
}

/** True for an error that a service meets in one of its own calls, and that costs no waiting. */
function isLeaking({ site, action }: FaultTarget): boolean {
  return action.isBrief && action.phase === "before" && site.type === "call" && site.isOfClient !== true;
}

/** Takes one error path again and again, until a connection or a lock that it does not return is missed. */
function drawLeak(
  { survey }: SearchSpace,
  all: readonly FaultTarget[],
  { family, turn: nth }: RunStrategyOptions,
): RunStrategy {
  const turn = Math.floor(nth / 3);
  const chosen = [
    ...new Set(Array.from({ length: LEAK_SITES }, (_, i) => all[(turn * LEAK_SITES + i) % all.length] as FaultTarget)),
  ];
  const steps = LEAK_STEPS[Math.floor((turn * LEAK_SITES) / all.length) % 2] as number;
  const [from, to] = survey.window;
  // A request that is hit at one site does not reach the next one. Some more requests must follow, to miss what leaked.
  const needed = Math.max(...chosen.map(({ site }) => ((to - from) * (chosen.length * steps + 6)) / site.count));
  const canExtend = !survey.isHealingFixed && survey.healedBy === undefined;
  const moreLoad = canExtend ? Math.min(LEAK_LOAD_MAX, roundUp(Math.max(0, needed - (to - from)))) : 0;
  // The first step shows that the path works.
  const drawSteps = (action: Action): Map<number, Action> =>
    new Map(Array.from({ length: steps }, (_, i) => [i + 2, action]));
  return {
    ...PLAIN,
    family,
    actions: chosen.map(({ action }) => action),
    targets: new Map(chosen.map(({ site, action }) => [site.name, drawSteps(action)])),
    window: [from, to + moreLoad],
    healedBy: survey.healedBy ?? Infinity,
    moreLoad,
  };
}

function isInFlight({ site, action }: FaultTarget): boolean {
  return (
    action.family === "power-loss" && action.phase === "after" && action.target === "callee" && site.isOfClient !== true
  );
}

/** A single fault: any other might restart the caller, and so end the dead connection or the old value that this one leaves. */
function drawOne(
  { survey }: SearchSpace,
  all: readonly FaultTarget[],
  { family, turn, random }: RunStrategyOptions,
): RunStrategy {
  const { site, action } = all[turn % all.length] as FaultTarget;
  const targets = new Map([[site.name, new Map([[random.integer(1, site.count), action]])]]);
  return { ...PLAIN, family, actions: [action], targets, window: survey.window, healedBy: survey.healedBy ?? Infinity };
}

function isPauseAfterRead({ site, action }: FaultTarget): boolean {
  return action.kind === "pause" && action.phase === "after" && site.contested === "read";
}

/** Pauses a process between a read and the write that relies on it, for longer than any lease that guards the two. */
function drawStaleRead(space: SearchSpace, all: readonly FaultTarget[], options: RunStrategyOptions): RunStrategy {
  const { durations, isHealingFixed } = space.survey;
  const turn = Math.floor(options.turn / 3);
  const timer = durations.findLast((duration) => duration <= (LONG_MAX.pauses ?? 0));
  const long = outlast(timer ?? pick(options.random, LEASES));
  const one = drawOne(space, all, { ...options, turn });
  return { ...one, long, isLongKnown: timer !== undefined, healedBy: one.healedBy + (isHealingFixed ? 0 : long) };
}

/** Cuts a member from its group until the others have replaced it. Its clients still reach it. */
function drawFailover(space: SearchSpace, all: readonly FaultTarget[], options: RunStrategyOptions): RunStrategy {
  const long = outlast(space.failoverMs * MS);
  const one = drawOne(space, all, { ...options, turn: options.turn / 2 });
  return { ...one, long, isLongKnown: true, healedBy: one.healedBy + (space.survey.isHealingFixed ? 0 : long) };
}

/** Waits for timers that fire after the clients have stopped. Every other run also hits the calls that they make. */
function drawLate(space: SearchSpace, { family, turn, random }: RunStrategyOptions): RunStrategy {
  const families = turn % 2 === 0 ? [] : listFamilies(space, "mixed", random);
  return {
    ...PLAIN,
    followUpsMax: FOLLOW_UPS_MAX,
    followUpPpm: PPM.followUp,
    followedSitesPpm: 1_000_000,
    hitsNewSites: true,
    family,
    actions: space.actions.filter((action) => families.includes(action.family)),
    targets: new Map(),
    window: space.lateWindow ?? space.survey.window,
    healedBy: Infinity,
  };
}

/** The families whose actions a run takes: its own, or two or three of the others. */
function listFamilies(space: SearchSpace, family: SearchFamily, random: RngStream): SearchFamily[] {
  const usable = space.families.filter((one) => space.listTargets(one).length > 0);
  if (family !== "mixed") return usable.filter((one) => one === family);
  // Delays, losses and kills meet most often in one bug.
  const weighted = [...usable, ...usable.filter((one) => one === "delays" || one === "losses" || one === "kills")];
  const chosen = new Set<SearchFamily>();
  const wanted = Math.min(usable.length, random.integer(2, 3));
  while (chosen.size < wanted) chosen.add(pick(random, weighted));
  return [...chosen];
}

/** Draws the lengths of one fault, which ends when everything heals at the latest. `lasts` is its time. */
export function drawStrength(
  { long, healedBy, window }: RunStrategy,
  action: Action,
  { random, now, isFirst }: { readonly random: RngStream; readonly now: Micros; readonly isFirst: boolean },
): { readonly strength: Strength; readonly lasts: Micros } {
  const left = Math.floor((healedBy - now) / MS) * MS;
  const isOvertaken = isOvertaking(action);
  const drawn =
    long > 0 && (isFirst || random.chance(PPM.laterLongFault)) ? long : isOvertaken ? SHORT_MAX : pick(random, SHORT);
  const length = Math.min(left, action.kind === "skew" ? SHORT_MAX : drawn);
  // Damage shows only in the requests after it.
  const down = Math.min(
    left,
    pick(
      random,
      DOWN.filter((one, i) => i < 2 || one <= (window[1] - window[0]) / 8),
    ),
  );
  const offset = `${random.chance(PPM.clockForward) ? "+" : "-"}${formatDuration(Math.max(drawn, SECOND))}`;
  const strength = { length: formatDuration(Math.max(MS, length)), down: formatDuration(Math.max(MS, down)), offset };
  const isDown = action.needs === "mayEnd";
  return { strength, lasts: isDown ? down : length };
}

/** The longest time for which the faults of a strategy keep anything from working. */
export function findOutage({ long, actions }: RunStrategy): Micros {
  return actions.length === 0 ? 0 : Math.max(long, SHORT_MAX);
}

export function pick<Item>(random: RngStream, items: readonly Item[]): Item {
  return items[random.integer(0, items.length - 1)] as Item;
}

function outlast(timer: Micros): Micros {
  return roundUp(timer * 1.2 + 200 * MS);
}

function roundUp(time: number): Micros {
  const unit = time < 3 * SECOND ? 100 * MS : SECOND;
  return Math.ceil(time / unit) * unit;
}
