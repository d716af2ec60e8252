// Recipes against the calls of a service. Each aims at one kind of bug, and has a run to itself: another fault might restart the caller,
// and so end the dead connection or the old value that the recipe needs.
import { isSession, type NodeSurvey } from "../../survey/survey.ts";
import type { Micros } from "../../trace/record.ts";
import { HOLD_CALLER, isOvertaking, RESET_ALL } from "../aimed/actions.ts";
import { LEASES, TIMER_MAX } from "../aimed/aimed.ts";
import { Aimer } from "../aimed/aimer.ts";
import { listPermittedCollisions } from "../aimed/load.ts";
import { findSearchSpace, narrowSite, type FaultTarget, type SearchSpace } from "../aimed/search-space.ts";
import { formatMs, type Draw, type Drawn, type Subject } from "../draw.ts";
import type { FaultRef } from "../fault-list.ts";
import { outlast, roundUpReadably } from "../outlast.ts";
import { buildDeck, cycle, deal, pick } from "../pick.ts";
import { MS, SECOND } from "../../text/units.ts";

/** The moment at which a contested call is held: the answer of a read, or the request of a write. */
const RACE_PHASES = { read: "after", write: "before" };
const RACE_STEPS = 6;
/** Resets in a run whose reconnects are cut too. */
const RECONNECTS = 8;
/** A reconnect is cut within one of these numbers of steps. A plain WebSocket needs a few, and Socket.IO about five each way. */
const RECONNECT_STEPS = [2, 3, 6];
const LEAK_SITES = 3;
/** Faults at each site of a leak, in alternate passes: more than the usual pools have connections. */
const LEAK_STEPS = [12, 24];
/** Requests that must follow the last fault, so that one of them misses what leaked. */
const REQUESTS_AFTER_LEAK = 6;
const LEAK_LOAD_MAX: Micros = 60 * SECOND;
/** The longest timer that is taken for the lease of a leader whose lock is unknown. */
const LEASE_MAX: Micros = 10 * SECOND;
/** The longest lifetime of a lock that a run waits for. */
const LOCK_MAX: Micros = 30 * SECOND;
/** The time after which an HTTP server of Node.js closes an idle connection. */
const KEEP_ALIVE: Micros = 5 * SECOND;
/** Time for a restarted Node.js process to listen again. */
const START_UP: Micros = 30 * MS;
/** After each restart of a resource, either of two holders may write first. */
const RESTARTS = 4;

interface Turn {
  readonly aimer: Aimer;
  readonly draw: Draw;
  /** The targets that fit, and the one whose turn it is. */
  readonly targets: readonly FaultTarget[];
  readonly target: FaultTarget;
  readonly turn: number;
}

export interface CallRecipe {
  readonly name: string;
  readonly weight: number;
  readonly fits: (target: FaultTarget, space: SearchSpace) => boolean;
  readonly write: (turn: Turn) => unknown;
}

const RACE: CallRecipe = {
  name: "let writes overtake contested calls",
  weight: 4,
  fits: ({ site: { contested }, action }) =>
    isOvertaking(action) && contested !== undefined && action.phase === RACE_PHASES[contested],
  write: ({ aimer, draw, targets, turn }) => {
    for (const target of new Set([cycle(targets, draw.offset + turn), pick(aimer.random, targets)]))
      for (const nth of new Set(Array.from({ length: RACE_STEPS }, () => aimer.random.integer(1, target.site.count))))
        aimer.shoot(target, { nth });
  },
};

export const CALL_RECIPES: readonly CallRecipe[] = [
  {
    name: "reset a long-lived client, and cut its reconnect",
    weight: 8,
    fits: ({ site, action }, { survey }) => action.isBrief && isSession(survey, site),
    write: cutReconnects,
  },
  RACE,
  {
    name: "hold a protected write until another node has taken over",
    weight: 3,
    fits: isProtectedWrite,
    write: (turn) => holdWrite(turn),
  },
  {
    name: "take one error path again and again",
    weight: 3,
    fits: ({ site, action }) =>
      action.isBrief && action.phase === "before" && site.type === "call" && site.isOfClient !== true,
    write: leak,
  },
  {
    name: "pause between a read and its write",
    weight: 1,
    fits: ({ site, action }) => action.kind === "pause" && action.phase === "after" && site.contested === "read",
    write: ({ aimer, target }) => {
      const timer = aimer.survey.durations.findLast((duration) => duration <= TIMER_MAX.pauses);
      const length = outlast(timer ?? pick(aimer.random, LEASES));
      aimer.extend(length);
      if (timer !== undefined) aimer.moreLoad = length;
      aimer.shoot(target, { length });
    },
  },
  {
    name: "cut the power of a server during a call",
    weight: 1,
    fits: ({ site, action: { family, phase, target } }) =>
      family === "power-loss" && phase === "after" && target === "callee" && site.isOfClient !== true,
    write: ({ aimer, target }) => aimer.shoot(target),
  },
  {
    name: "cut a server from its replicas",
    weight: 1,
    fits: ({ action }) => action.isForReplica === true,
    write: ({ aimer, draw, target }) => {
      const length = outlast((draw.permit.findPermissions(target.site.to).failoverMs ?? 0) * MS);
      aimer.extend(length);
      aimer.shoot(target, { length });
    },
  },
  {
    name: "let a server lose its locks",
    weight: 2,
    fits: ({ action }) => action.losesLocks === true,
    write: loseLocks,
  },
  {
    // A restart ends all connections, so the stale write must still be connecting.
    name: "restart a resource while a stale write is held",
    weight: 2,
    fits: isKillOfResource,
    write: (turn) => {
      const { hold, length } = holdWrite(turn, { isReconnecting: true });
      turn.aimer.shoot(turn.target, {
        since: hold.start,
        fields: { for: undefined, until: formatMs(length - START_UP) },
      });
    },
  },
  {
    name: "restart a resource while a lock has two holders",
    weight: 2,
    fits: (target, space) => {
      const splits = isKillOfResource(target) ? listLockSplits(space) : [];
      return splits.length > 0 && splits.every(({ site }) => site !== target.site);
    },
    write: restartUnderTwoHolders,
  },
  {
    // The first leader comes back, and could take the place of one that keeps its lock although it cannot open its fence.
    name: "hang the disk of the next leader",
    weight: 1,
    fits: (target, space) => isProtectedWrite(target) && findNode(space, target.site.from)?.hasFence === true,
    write: (turn) => {
      const { hold } = holdWrite(turn);
      turn.draw.list.add({ kind: "disk-stuck", since: hold.start, at: { before: `${hold.peers} disk` } });
    },
  },
];

/** The recipes that have a target, each as often as its weight. */
export function listCallRecipes(subject: Subject): CallRecipe[] {
  const space = findSearchSpace(subject);
  const fitting = CALL_RECIPES.filter(({ fits }) => space.targets.some((target) => fits(target, space)));
  return buildDeck(fitting, ({ weight }) => weight);
}

export function drawCallRecipe(draw: Draw): Drawn {
  const aimer = new Aimer(draw);
  const { item: recipe, turn } = deal(listCallRecipes(draw.subject), draw.turn);
  const targets = aimer.space.targets.filter((target) => recipe.fits(target, aimer.space));
  recipe.write({ aimer, draw, targets, target: cycle(targets, turn), turn });
  const { workload } = (recipe === RACE && turn % 2 === 0 ? listPermittedCollisions(draw)[0] : undefined) ?? {};
  return { ...aimer.finish(), ...(workload && { vary: (input) => ({ ...input, workload }) }) };
}

function cutReconnects({ aimer, draw, targets, turn }: Turn): void {
  const { random, survey, window } = aimer;
  for (let i = 0; i < RECONNECTS; i++) {
    const target = cycle(targets, turn * RECONNECTS + i);
    const { site, pattern } = target;
    const end = survey.sessions?.clients.includes(site.from) === true ? "from" : "to";
    const client = pick(random, [site[end], ...draw.permit.findPermissions(site[end]).group]);
    const delay = site.count < RECONNECTS ? 0 : random.integer(0, (window[1] - window[0]) / MS) * MS;
    const own = pattern === site.name ? narrowSite(site, { [end]: client }) : pattern;
    const first = aimer.shoot({ ...target, pattern: own }, delay === 0 ? { nth: 1 } : { delay });
    const next = pick(
      random,
      targets.filter((other) => [other.site.from, other.site.to].includes(site[end])),
    );
    const ends = next.site.from === site[end] ? `${client} -> *` : `* -> ${client}`;
    const nth = random.integer(1, pick(random, RECONNECT_STEPS));
    aimer.shoot(
      { ...next, pattern: `${ends} ${next.site.type === "write" ? "write" : "*"}` },
      { since: first.start, nth, wait: 2 * SECOND },
    );
  }
}

/** Goes on until a connection or a lock that the error path does not return is missed. */
function leak({ aimer, targets, turn }: Turn): void {
  const { window, isHealingFixed, healedBy } = aimer.survey;
  const first = turn * LEAK_SITES;
  const chosen = new Set(Array.from({ length: LEAK_SITES }, (_, i) => cycle(targets, first + i)));
  const steps = cycle(LEAK_STEPS, Math.floor(first / targets.length));
  // A request that is hit at one site does not reach the next one.
  const needed =
    (chosen.size * steps + REQUESTS_AFTER_LEAK) * Math.max(...[...chosen].map(({ site }) => aimer.findGap(site)));
  if (!isHealingFixed && healedBy === undefined)
    aimer.moreLoad = Math.min(LEAK_LOAD_MAX, roundUpReadably(Math.max(0, needed - (window[1] - window[0]))));
  // The first step has no fault, and shows that the path works.
  for (const target of chosen) for (let nth = 2; nth < steps + 2; nth++) aimer.shoot(target, { nth });
}

function isProtectedWrite({ site, action }: FaultTarget): boolean {
  return site.permitMs !== undefined && action.name === "delay request";
}

function isKillOfResource({ site, action }: FaultTarget): boolean {
  return site.permitMs !== undefined && action.name === "kill callee";
}

/** Holds all messages of a node from one of its protected writes on, until another node has taken over and has written too. */
function holdWrite(
  { aimer, draw, target, turn }: Turn,
  { isReconnecting = false } = {},
): { hold: FaultRef; length: Micros } {
  const { site } = target;
  const lease =
    (site.permitMs ?? 0) * MS || (aimer.survey.durations.findLast((time) => time <= LEASE_MAX) ?? LEASE_MAX);
  const length = outlast(2 * (lease + aimer.findGap(site)));
  aimer.extend(length);
  aimer.moreLoad = length;
  // Another seed may make fewer calls than the survey did, so a late one might never come.
  const nth = aimer.random.integer(1, Math.ceil(site.count / 2));
  const hold = aimer.shoot({ ...target, action: HOLD_CALLER }, { nth, length });
  // A write on a connection that the server closes meanwhile is lost, so every second run holds a new connection instead.
  const callsService = draw.template.scenario.catalog.decoders.some(
    (one) => one.isForServices && one.protocol === site.protocol,
  );
  if (isReconnecting || (callsService && length > KEEP_ALIVE && turn % 2 === 0))
    aimer.shoot({ ...target, action: RESET_ALL }, { nth });
  return { hold, length };
}

function listLockSplits(space: SearchSpace): FaultTarget[] {
  return space.targets.filter(
    ({ site, action }) => action.splitsLocks === true && findNode(space, site.from)?.lockMs !== undefined,
  );
}

/** For a holder that gives a write up too soon for it to be held back. An old holder that goes on needs no delay. */
function restartUnderTwoHolders({ aimer, targets, turn }: Turn): void {
  const target = cycle(
    targets.toSorted((a, b) => b.site.count - a.site.count),
    turn,
  );
  const takeover = outlast(Math.min((target.site.permitMs ?? 0) * MS, LOCK_MAX) + aimer.findGap(target.site));
  const length = takeover * (RESTARTS + 1);
  aimer.extend(length);
  aimer.moreLoad = length;
  const split = aimer.shoot(cycle(listLockSplits(aimer.space), turn), { nth: 1, length });
  for (let i = 1; i <= RESTARTS; i++) aimer.shoot(target, { since: split.start, delay: i * takeover });
}

/** Takes each such action twice. The second one hits a holder that got the lock after the first, and so has seen more than its server. */
function loseLocks({ aimer, targets, turn }: Turn): void {
  const { space, survey, random } = aimer;
  const ofHolders = targets.filter(({ site }) => findNode(space, site.from)?.lockMs !== undefined);
  const first = cycle(ofHolders.length > 0 ? ofHolders : targets, turn);
  const actions = [...new Set([first, ...targets].map(({ action }) => action))].flatMap((action) => [action, action]);
  const length = outlast(2 * Math.min(Math.max(...survey.nodes.map(({ lockMs = 0 }) => lockMs)) * MS, LOCK_MAX));
  aimer.extend(length * actions.length);
  aimer.moreLoad = length * actions.length;
  // Only the holder renews its lock.
  const own = ofHolders.find(({ site }) => site.isOfOneNode === true) ?? first;
  let last = aimer.shoot(first, { nth: random.integer(1, Math.ceil(first.site.count / 4)), length });
  for (const [i, action] of actions.slice(1).entries())
    last = aimer.shoot(
      { ...own, action },
      { since: last.stop, delay: actions[i]?.splitsLocks === true ? 0 : length, wait: length / 2, length },
    );
}

function findNode({ survey }: SearchSpace, id: string): NodeSurvey | undefined {
  return survey.nodes.find((node) => node.id === id);
}
