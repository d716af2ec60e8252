// Chooses the faults of one run. A tactic aims at one kind of bug, and takes a share of the runs of each family that has a target
// for it. All other runs spread their faults over the targets of their family.
import type { NodeSurvey } from "../../../survey/survey.ts";
import type { SearchFamily } from "../../../sim/faults/actions.ts";
import type { RngStream } from "../../../sim/kernel/rng.ts";
import type { Micros } from "../../../trace/record.ts";
import { isSession } from "../../../survey/survey.ts";
import { HANG_DISK, HOLD_CALLER, RESET_ALL, type SearchAction } from "../../../runner/faults/actions.ts";
import type { FamilyRun } from "./families.ts";
import { drawLongestPause, drawLongFault, type LongFault } from "./fault-lengths.ts";
import { outlast, roundUp } from "../../../runner/faults/outlast.ts";
import type { NextFault, RunStrategy } from "./run-strategy.ts";
import { pick } from "../../../plans/pick.ts";
import type { FaultTarget, SearchSpace } from "./search-space.ts";
import { CHANCES_PPM, FAVOURED_IN_MIXES, indexInShare, isInShare, SHARES, type Share } from "../shares.ts";

const TARGETS_MIN = 3;
const TARGETS_MAX = 12;
/** A plan has faults of its own. */
const TARGETS_MAX_WITH_PLAN = 4;
/** Time that one fault and its recovery take. */
const TIME_PER_FAULT: Micros = 500_000;
const FOLLOW_UPS_MAX = 6;
/** Calls that are held at each site of a race. */
const RACE_STEPS = 6;
/** Resets in a run whose reconnects are cut too. */
const RECONNECTS = 8;
const LEAK_SITES = 3;
/** Faults at each site of a leak, in alternate passes: more than the usual pools have connections. */
const LEAK_STEPS = [12, 24] as const;
/** Requests that must follow the last fault, so that one of them misses what leaked. */
const REQUESTS_AFTER_LEAK = 6;
const LEAK_LOAD_MAX: Micros = 60_000_000;
/** The longest timer that is taken for the lease of a leader whose lock is unknown. */
const LEASE_MAX: Micros = 10_000_000;
/** The longest lifetime of a lock that a run waits for. */
const LOCK_MAX: Micros = 30_000_000;
/** The time after which an HTTP server of Node.js closes an idle connection. */
const KEEP_ALIVE: Micros = 5_000_000;
/** After each restart of a resource, either of two holders may write first. */
const RESTARTS = 4;
const RESET_AT_ONCE: NextFault = { when: "same-step", action: RESET_ALL };

export interface DrawOptions extends FamilyRun {
  readonly random: RngStream;
  /** True if the run also has the faults of a plan, so that few are added. */
  readonly hasPlan: boolean;
}

interface Tactic {
  readonly share: Share;
  readonly fits: (target: FaultTarget, space: SearchSpace) => boolean;
  /** Receives the targets that fit, and a `turn` that counts its own runs. */
  readonly draw: (space: SearchSpace, targets: readonly FaultTarget[], options: DrawOptions) => RunStrategy;
}

/** The first one that is due and has a target takes the run. */
const TACTICS: readonly Tactic[] = [
  { share: SHARES.reconnect, fits: isResetOfSession, draw: drawReconnects },
  { share: SHARES.leak, fits: isBriefErrorInService, draw: drawLeak },
  { share: SHARES.powerLossInFlight, fits: isPowerLossInFlight, draw: drawSingleFault },
  { share: SHARES.staleRead, fits: isPauseAfterRead, draw: drawStaleRead },
  { share: SHARES.failover, fits: ({ action }) => action.isForReplica === true, draw: drawFailover },
  { share: SHARES.staleWrite, fits: isDelayOfProtectedWrite, draw: drawStaleWrite },
  { share: SHARES.staleWriteAfterRestart, fits: isKillOfResource, draw: drawStaleWriteAfterRestart },
  { share: SHARES.restartUnderTwoHolders, fits: isKillUnderTwoHolders, draw: drawRestartUnderTwoHolders },
  { share: SHARES.lostLocks, fits: ({ action }) => action.losesLocks === true, draw: drawLostLocks },
  { share: SHARES.stuckLeader, fits: isDelayOfFencedWrite, draw: drawStuckLeader },
];

export function drawRunStrategy(space: SearchSpace, options: DrawOptions): RunStrategy {
  const { family, ordinal, turn, hasPlan } = options;
  if (family === "timers") return drawLateTimers(space, options);
  if (hasPlan) return drawSpread(space, options);
  for (const { share, fits, draw } of TACTICS) {
    const targets = isInShare(turn, share) ? space.listTargets(family).filter((target) => fits(target, space)) : [];
    if (targets.length > 0) return draw(space, targets, { ...options, turn: indexInShare(turn, share) });
  }
  const hasRaces = space.races.length > 0 && (family === "delays" || family === "mixed");
  if (!hasRaces) return drawSpread(space, options);
  const draw = isInShare(ordinal, SHARES.race) ? drawRace : drawSpread;
  return draw(space, { ...options, ordinal: indexInShare(ordinal, SHARES.race) });
}

/** Several faults at the targets of the family, and follow-up faults at the steps that they bring about. */
function drawSpread(space: SearchSpace, { family, ordinal, random, hasPlan }: DrawOptions): RunStrategy {
  const { window, durations } = space.survey;
  const families = drawFamilies(space, family, random);
  const longFault = drawLongFault(family, durations, random);
  const room = Math.min(TARGETS_MAX, Math.max(TARGETS_MIN, Math.floor((window[1] - window[0]) / TIME_PER_FAULT)));
  const least = hasPlan ? 1 : Math.max(1, Math.floor(room / 4));
  const count = random.integer(least, hasPlan ? TARGETS_MAX_WITH_PLAN : room);
  const targets = new Map<string, Map<number, SearchAction>>();
  for (let i = 0; i < count && families.length > 0; i++) {
    const candidates = space.listTargets(pick(random, families));
    // The runs of a family take its targets in order, so that none stays untried. Random ones add new combinations.
    const isInOrder = i < least && family !== "mixed";
    const { site, action } = isInOrder ? cycle(candidates, ordinal * least + i) : pick(random, candidates);
    const steps = targets.get(site.name) ?? new Map<number, SearchAction>();
    steps.set(random.integer(1, site.count), action);
    targets.set(site.name, steps);
  }
  const strategy = {
    ...createEmptyStrategy(space, family),
    actions: space.actions.filter((action) => families.includes(action.family)),
    targets,
    followUpsMax: FOLLOW_UPS_MAX,
    followUpPpm: hasPlan ? CHANCES_PPM.followUpWithPlan : CHANCES_PPM.followUp,
    followedSitesPpm: hasPlan ? CHANCES_PPM.followedSiteWithPlan : CHANCES_PPM.followedSite,
  };
  return withLongFault(strategy, longFault, space);
}

/** Holds the calls of two contested sites, and nothing else: other faults would stall the very requests that should overtake. */
function drawRace(space: SearchSpace, { family, ordinal, random }: DrawOptions): RunStrategy {
  const chosen = [cycle(space.races, ordinal), pick(random, space.races)];
  const drawSteps = ({ site, action }: FaultTarget): Map<number, SearchAction> =>
    new Map(Array.from({ length: RACE_STEPS }, () => [random.integer(1, site.count), action]));
  return {
    ...createEmptyStrategy(space, family),
    actions: chosen.map(({ action }) => action),
    targets: new Map(chosen.map((target) => [target.site.name, drawSteps(target)])),
  };
}

/** True for an error in one of a service's own calls that costs no waiting. */
function isBriefErrorInService({ site, action }: FaultTarget): boolean {
  return action.isBrief && action.phase === "before" && site.type === "call" && site.isOfClient !== true;
}

/** Takes one error path again and again, until a connection or a lock that it does not return is missed. */
function drawLeak(space: SearchSpace, targets: readonly FaultTarget[], { family, turn }: DrawOptions): RunStrategy {
  const { window, isHealingFixed, healedBy } = space.survey;
  const [from, to] = window;
  const first = turn * LEAK_SITES;
  const chosen = [...new Set(Array.from({ length: LEAK_SITES }, (_, i) => cycle(targets, first + i)))];
  const stepCount = cycle(LEAK_STEPS, Math.floor(first / targets.length));
  // A request that is hit at one site does not reach the next one.
  const requestCount = chosen.length * stepCount + REQUESTS_AFTER_LEAK;
  const timeNeeded = Math.max(...chosen.map(({ site }) => ((to - from) * requestCount) / site.count));
  const canExtend = !isHealingFixed && healedBy === undefined;
  const moreLoad = canExtend ? Math.min(LEAK_LOAD_MAX, roundUp(Math.max(0, timeNeeded - (to - from)))) : 0;
  // The first step has no fault, and shows that the path works.
  const listSteps = (action: SearchAction): Map<number, SearchAction> =>
    new Map(Array.from({ length: stepCount }, (_, i) => [i + 2, action]));
  return {
    ...createEmptyStrategy(space, family),
    actions: chosen.map(({ action }) => action),
    targets: new Map(chosen.map(({ site, action }) => [site.name, listSteps(action)])),
    window: [from, to + moreLoad],
    moreLoad,
  };
}

function isResetOfSession({ site, action }: FaultTarget, { survey }: SearchSpace): boolean {
  return action.isBrief && isSession(survey, site);
}

/** Cuts at each kind of message in turn. The injector then cuts each reconnect once more. */
function drawReconnects(
  space: SearchSpace,
  fitting: readonly FaultTarget[],
  { family, turn, random }: DrawOptions,
): RunStrategy {
  const targets = new Map<string, Map<number, SearchAction>>();
  for (let i = 0; i < RECONNECTS; i++) {
    const { site, action } = cycle(fitting, turn * RECONNECTS + i);
    targets.getOrInsertComputed(site.name, () => new Map()).set(random.integer(1, site.count), action);
  }
  const actions = [...new Set(fitting.map(({ action }) => action))];
  return { ...createEmptyStrategy(space, family), actions, targets, next: [{ when: "reconnect" }] };
}

function isPowerLossInFlight({ site, action }: FaultTarget): boolean {
  const isDuringCall = action.phase === "after" && action.target === "callee";
  return action.family === "power-loss" && isDuringCall && site.isOfClient !== true;
}

/** Any other fault might restart the caller, and so end the dead connection or the old value that this one leaves. */
function drawSingleFault(space: SearchSpace, targets: readonly FaultTarget[], options: DrawOptions): RunStrategy {
  const { site, action } = cycle(targets, options.turn);
  const steps = new Map([[options.random.integer(1, site.count), action]]);
  return { ...createEmptyStrategy(space, options.family), actions: [action], targets: new Map([[site.name, steps]]) };
}

function isPauseAfterRead({ site, action }: FaultTarget): boolean {
  return action.kind === "pause" && action.phase === "after" && site.contested === "read";
}

/** Pauses a process between a read and the write that relies on it, for longer than any lease that guards the two. */
function drawStaleRead(space: SearchSpace, targets: readonly FaultTarget[], options: DrawOptions): RunStrategy {
  const pause = drawLongestPause(space.survey.durations, options.random);
  return withLongFault(drawSingleFault(space, targets, options), pause, space);
}

/** Cuts a member from its group until the others have replaced it. Its clients still reach it. */
function drawFailover(space: SearchSpace, targets: readonly FaultTarget[], options: DrawOptions): RunStrategy {
  const cut = { long: outlast(space.failoverMs * 1_000), isLongKnown: true };
  return withLongFault(drawSingleFault(space, targets, options), cut, space);
}

function isDelayOfProtectedWrite({ site, action }: FaultTarget): boolean {
  return site.permitMs !== undefined && action.name === "delay request";
}

/** Holds all messages of a node from one of its protected writes on, until another node has taken over and has written too. */
function drawStaleWrite(space: SearchSpace, targets: readonly FaultTarget[], options: DrawOptions): RunStrategy {
  const { window, durations } = space.survey;
  const { site } = cycle(targets, options.turn);
  const lease = site.permitMs || (durations.findLast((duration) => duration <= LEASE_MAX) ?? LEASE_MAX) / 1_000;
  const gap = (window[1] - window[0]) / site.count;
  const hold = { long: outlast(2 * (lease * 1_000 + gap)), isLongKnown: true };
  // Another seed may make fewer calls than the survey did, so a late one might never come.
  const early = { ...site, count: Math.ceil(site.count / 2) };
  // Clients must go on while the write is held, or the next holder has nothing to write.
  const strategy = { ...drawSingleFault(space, [{ site: early, action: HOLD_CALLER }], options), moreLoad: hold.long };
  // A write on a connection that the server closes meanwhile is lost, so every second run holds a new connection instead.
  const isReconnecting = space.callsService(site) && hold.long > KEEP_ALIVE && options.turn % 2 === 0;
  const reset = isReconnecting && { actions: [HOLD_CALLER, RESET_ALL], next: [RESET_AT_ONCE] };
  return withLongFault({ ...strategy, ...reset }, hold, space);
}

function isKillOfResource({ site, action }: FaultTarget): boolean {
  return site.permitMs !== undefined && action.name === "kill callee";
}

/**
 * Finds a resource that forgets its highest token. A restart ends all connections, so the stale write must still be connecting: the
 * holder's connections are reset first, and its next attempt is held until the resource has restarted under the next holder.
 */
function drawStaleWriteAfterRestart(
  space: SearchSpace,
  targets: readonly FaultTarget[],
  options: DrawOptions,
): RunStrategy {
  const { action } = cycle(targets, options.turn);
  const strategy = drawStaleWrite(space, targets, options);
  return {
    ...strategy,
    actions: [HOLD_CALLER, RESET_ALL, action],
    next: [RESET_AT_ONCE, { when: "same-site", action }],
  };
}

function listLockSplits(space: SearchSpace): FaultTarget[] {
  return space.families
    .flatMap((family) => space.listTargets(family))
    .filter(({ site, action }) => action.splitsLocks === true && findNode(space, site.from)?.lockMs !== undefined);
}

function isKillUnderTwoHolders(target: FaultTarget, space: SearchSpace): boolean {
  const splits = isKillOfResource(target) ? listLockSplits(space) : [];
  return splits.length > 0 && splits.every(({ site }) => site.name !== target.site.name);
}

/** Finds the same mistake where a holder gives a write up too soon for it to be held back. An old holder that goes on needs no delay. */
function drawRestartUnderTwoHolders(
  space: SearchSpace,
  targets: readonly FaultTarget[],
  options: DrawOptions,
): RunStrategy {
  const [from, to] = space.survey.window;
  const split = cycle(listLockSplits(space), options.turn);
  const busiestFirst = [...targets].sort((a, b) => b.site.count - a.site.count);
  const { site, action } = cycle(busiestFirst, options.turn);
  const gap = (to - from) / site.count;
  const takeover = outlast(Math.min((site.permitMs ?? 0) * 1_000, LOCK_MAX) + gap);
  const long = takeover * (RESTARTS + 1);
  const restarts = Array.from({ length: RESTARTS }, (_, i) => [Math.ceil(((i + 1) * takeover) / gap), action] as const);
  const strategy: RunStrategy = {
    ...createEmptyStrategy(space, options.family),
    actions: [split.action, action],
    targets: new Map([
      [split.site.name, new Map([[1, split.action]])],
      [site.name, new Map(restarts)],
    ]),
    window: [from, Math.max(to, from + long)],
    moreLoad: long,
  };
  return withLongFault(strategy, { long, isLongKnown: true }, space);
}

/**
 * Takes each action that loses locks twice, for longer than the lock lasts. The second one hits a holder that has been granted the lock
 * after the first, and so has seen more than its server.
 */
function drawLostLocks(space: SearchSpace, targets: readonly FaultTarget[], options: DrawOptions): RunStrategy {
  const { survey } = space;
  const ofHolders = targets.filter(({ site }) => findNode(space, site.from)?.lockMs !== undefined);
  const { site, action } = cycle(ofHolders.length > 0 ? ofHolders : targets, options.turn);
  const actions = [...new Set([action, ...targets.map((target) => target.action)])];
  const [, ...later] = actions.flatMap((one) => [one, one]);
  const lockMs = Math.max(...survey.nodes.map((node) => node.lockMs ?? 0));
  const long = outlast(2 * Math.min(lockMs * 1_000, LOCK_MAX));
  const early = { ...site, count: Math.ceil(site.count / 4) };
  const total = long * (later.length + 1);
  const strategy = withLongFault(
    drawSingleFault(space, [{ site: early, action }], options),
    { long: total, isLongKnown: true },
    space,
  );
  return {
    ...strategy,
    actions,
    long,
    moreLoad: total,
    next: later.map((one) => ({ when: "fault-ended", action: one })),
  };
}

function isDelayOfFencedWrite(target: FaultTarget, space: SearchSpace): boolean {
  return isDelayOfProtectedWrite(target) && findNode(space, target.site.from)?.hasFence === true;
}

/** Finds a leader that keeps its lock although it cannot open its fence. The first leader comes back, and could take its place. */
function drawStuckLeader(space: SearchSpace, targets: readonly FaultTarget[], options: DrawOptions): RunStrategy {
  const strategy = drawStaleWrite(space, targets, options);
  return { ...strategy, next: [...(strategy.next ?? []), { when: "takeover", action: HANG_DISK }] };
}

function findNode({ survey }: SearchSpace, id: string): NodeSurvey | undefined {
  return survey.nodes.find((node) => node.id === id);
}

/** Waits for timers that fire after the clients have stopped. */
function drawLateTimers(space: SearchSpace, { family, turn, random }: DrawOptions): RunStrategy {
  const families = isInShare(turn, SHARES.faultsAtLateTimers) ? drawFamilies(space, "mixed", random) : [];
  return {
    ...createEmptyStrategy(space, family),
    actions: space.actions.filter((action) => families.includes(action.family)),
    followUpsMax: FOLLOW_UPS_MAX,
    followUpPpm: CHANCES_PPM.followUp,
    followedSitesPpm: CHANCES_PPM.followedSite,
    hitsNewSites: true,
    window: space.lateWindow ?? space.survey.window,
    healedBy: Infinity,
  };
}

/** The families whose actions a run takes: its own, or two or three of the others. */
function drawFamilies(space: SearchSpace, family: SearchFamily, random: RngStream): SearchFamily[] {
  const usable = space.families.filter((one) => space.listTargets(one).length > 0);
  if (family !== "mixed") return usable.filter((one) => one === family);
  const weighted = [...usable, ...usable.filter((one) => FAVOURED_IN_MIXES.includes(one))];
  const count = Math.min(usable.length, random.integer(2, 3));
  const chosen = new Set<SearchFamily>();
  while (chosen.size < count) chosen.add(pick(random, weighted));
  return [...chosen];
}

function createEmptyStrategy({ survey }: SearchSpace, family: SearchFamily): RunStrategy {
  return {
    family,
    actions: [],
    targets: new Map(),
    followUpsMax: 0,
    followUpPpm: 0,
    followedSitesPpm: 0,
    window: survey.window,
    healedBy: survey.healedBy ?? Infinity,
    long: 0,
    isLongKnown: false,
  };
}

/** Everything heals later by the length of the fault, unless the scenario fixes that time. */
function withLongFault(strategy: RunStrategy, fault: LongFault, { survey }: SearchSpace): RunStrategy {
  return { ...strategy, ...fault, healedBy: strategy.healedBy + (survey.isHealingFixed ? 0 : fault.long) };
}

/** The item at an index that wraps around. */
function cycle<Item>(items: readonly Item[], index: number): Item {
  return items[index % items.length] as Item;
}
