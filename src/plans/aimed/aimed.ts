// A few faults of one family at random steps, and follow-up faults at the steps that only a fault brings about:
//
//   - { id: kill-1, kind: kill, at: { after: api -> pay POST /charges, nth: 7 }, for: 100ms }
//   - { id: kill-2, kind: kill, since: kill-1.stop, at: { before: kill-1.node unusual, nth: 2 }, for: 50ms }
import type { SearchFamily } from "../../sim/faults/actions.ts";
import type { Micros } from "../../trace/record.ts";
import { type Draw, type Drawn } from "../draw.ts";
import type { FaultRef } from "../fault-list.ts";
import { outlast } from "../outlast.ts";
import { buildDeck, cycle, deal, pick, shuffle } from "../pick.ts";
import { Aimer } from "./aimer.ts";
import type { FaultTarget } from "./search-space.ts";
import { SECOND } from "../../text/units.ts";

/** The runs of each family, beside one for any other. The first three are also most often combined in one bug. */
const WEIGHTS: Partial<Record<SearchFamily, number>> = { delays: 3, losses: 3, kills: 4, mixed: 4, pauses: 2 };
const TARGETS = { least: 3, most: 12 };
/** Time that one fault and its recovery take. */
const TIME_PER_FAULT: Micros = 500_000;
const FOLLOW_UPS_MAX = 6;
/** Usual lengths of leases, which a program may keep in a column or in a comparison, without any timer. */
export const LEASES = [5, 10, 30, 60].map((seconds) => seconds * SECOND);
/** The longest timer that a family outlasts. A connection that is held for longer is lost. */
export const TIMER_MAX = {
  delays: 10 * SECOND,
  mixed: 10 * SECOND,
  partitions: 30 * SECOND,
  pauses: 120 * SECOND,
  clocks: 120 * SECOND,
};

const CHANCES_PPM = {
  /** The first fault of a run outlasts a timer. */
  long: 250_000,
  longPause: 666_666,
  /** That timer is one of the program, and not a usual lease. */
  ownTimer: 666_666,
  followUp: 600_000,
  /** A follow-up fault repeats the action: a kill in the recovery from a kill, or a retry that is lost too. */
  repeat: 750_000,
};

export function drawAimed(draw: Draw): Drawn {
  const aimer = new Aimer(draw);
  const { space, random, window } = aimer;
  const { item: family, turn } = deal(
    buildDeck(space.families, (one) => WEIGHTS[one] ?? 1),
    draw.turn,
  );
  const families = family === "mixed" ? drawMix(aimer) : [family];
  const room = Math.min(TARGETS.most, Math.max(TARGETS.least, Math.floor((window[1] - window[0]) / TIME_PER_FAULT)));
  const least = Math.max(1, Math.floor(room / 4));
  const long = drawLongLength(aimer, family);
  let followUps = 0;
  for (let i = 0, count = random.integer(least, room); i < count; i++) {
    const candidates = space.listTargets(pick(random, families));
    // The runs of a family take its targets in order, so that none stays untried. Random ones add new combinations.
    const isInOrder = i < least && family !== "mixed";
    const target = isInOrder ? cycle(candidates, (draw.offset + turn) * least + i) : pick(random, candidates);
    const isLong = long !== undefined && (i === 0 || random.chance(CHANCES_PPM.long));
    let ref = aimer.shoot(target, isLong ? { length: long } : {});
    while (followUps < FOLLOW_UPS_MAX && random.chance(CHANCES_PPM.followUp)) {
      ref = followUp(aimer, { ref, target, families });
      followUps++;
    }
  }
  return { ...aimer.finish(), family };
}

/** Two or three families. */
export function drawMix({ space, random }: Aimer): SearchFamily[] {
  const usable = space.families.filter((family) => family !== "mixed");
  const weighted = [...usable, ...usable.filter((family) => (WEIGHTS[family] ?? 1) > 2)];
  return [...new Set(shuffle(random, weighted))].slice(0, random.integer(2, 3));
}

function drawLongLength(aimer: Aimer, family: SearchFamily): Micros | undefined {
  const { random, survey } = aimer;
  const timerMax = (TIMER_MAX as Partial<Record<SearchFamily, Micros>>)[family] ?? 0;
  if (timerMax === 0 || !random.chance(family === "pauses" ? CHANCES_PPM.longPause : CHANCES_PPM.long))
    return undefined;
  const timers = survey.durations.filter((duration) => duration <= timerMax);
  const isOwn = timers.length > 0 && (family === "delays" || family === "mixed" || random.chance(CHANCES_PPM.ownTimer));
  // Of two timers the longer one, since a fault that outlasts it outlasts both.
  const long = outlast(
    isOwn ? Math.max(pick(random, timers), pick(random, timers)) : Math.min(pick(random, LEASES), timerMax),
  );
  aimer.extend(long);
  if (family === "pauses" && isOwn) aimer.moreLoad = long;
  return long;
}

/** Hits the retry of the call, one of the sender's next calls, or a step that the run without faults lacks. */
function followUp(
  aimer: Aimer,
  { ref, target, families }: { ref: FaultRef; target: FaultTarget; families: readonly SearchFamily[] },
): FaultRef {
  const { space, random } = aimer;
  const { site, action } = target;
  const isRepeated = random.chance(CHANCES_PPM.repeat);
  const all = families.flatMap((family) => space.listTargets(family));
  const ofSender = all.filter((other) => other.site.from === site.from && (!isRepeated || other.action === action));
  const endsSender = action.target === "caller" && ["deployments", "kills", "power-loss"].includes(action.family);
  const since = action.isBrief || !(endsSender || random.chance(500_000)) ? ref.start : ref.stop;
  const wait = Math.max(SECOND, 2 * aimer.findGap(site));
  const way = pick(
    random,
    endsSender ? ["unusual", "unusual", "next", "retry"] : ["retry", "retry", "next", "unusual"],
  );
  if (way === "retry")
    return aimer.shoot(
      isRepeated
        ? target
        : pick(
            random,
            ofSender.filter((other) => other.site === site),
          ),
      { since, wait },
    );
  const next = pick(random, ofSender);
  if (way === "next" || site.isOfClient === true || next.action.target === "callee")
    return aimer.shoot(next, { since, wait });
  const phase = next.action.phase === "before" ? "before" : pick(random, ["before", "after"] as const);
  const pattern = `${next.pattern.split(" ", 1).join()} unusual`;
  return aimer.shoot(
    { ...next, action: { ...next.action, phase }, pattern },
    { since, wait, nth: random.integer(1, 4) },
  );
}
