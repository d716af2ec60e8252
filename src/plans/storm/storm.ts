// A *dense* storm has many overlapping faults on any node and link. It needs the nodes, the permitted faults and a scale of time, and knows nothing else of a system.
//
// An example. Three brokers declare each other dead after 9 s. One seed draws:
//
//   pace      7 s, so the storm lasts 120 s
//   climate   up to 150 ms of jitter on all links, and 20 ms more for each sync
//   kinds     partition, kill and skew; the other kinds stay off in this storm
//   faults    about one every 8 s, at most three at a time, from 40 ms to 30 s long, with a calm now and then
//
// A few kinds in each run find more than a little of every kind (Groce et al. 2012, "Swarm Testing"). The climate makes messages overtake
// each other, which most bugs of a protocol need.
import * as fc from "fast-check";
import { xorshift128plus } from "pure-rand/generator/xorshift128plus";
import type { Plain } from "../../data/plain.ts";
import { hashText } from "../../data/hash.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { Effect } from "../../sim/faults/drawing.ts";
import type { GeneratedKind } from "../../sim/faults/fault.ts";
import type { RngStream } from "../../sim/kernel/rng.ts";
import { hasProjectNodes, isServiceStack } from "../../survey/fault-permissions.ts";
import type { MarkedPoint, Survey } from "../../survey/survey.ts";
import { formatDuration, MS, SECOND } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import { countVoters, minorityBudget } from "../budget.ts";
import { formatMs, type Draw, type Drawn } from "../draw.ts";
import { drawing } from "../generated-kinds.ts";
import { incidentArbitrary } from "../incidents.ts";
import { pick } from "../pick.ts";
import { addClimate, choosePoints, drawClockBack } from "./climate.ts";
import { addOpening, addStragglers } from "./edges.ts";
import { drawFaultPoint, drawStep, MOMENT_KINDS } from "./moments.ts";
import { drawPace, drawSpread, findStormLength } from "./scale.ts";
import { Victims } from "./victims.ts";

/** These take a node or a link away, so that the others must react. They are on more often, and get most faults of their storms. */
const MAIN_KINDS: Readonly<Record<string, { readonly onPpm: number; readonly weight: number }>> = {
  partition: { onPpm: 800_000, weight: 6 },
  crash: { onPpm: 550_000, weight: 3 },
  kill: { onPpm: 450_000, weight: 3 },
  pause: { onPpm: 400_000, weight: 2 },
  stop: { onPpm: 350_000, weight: 3 },
};
/** The other kinds that are on in an average storm. */
const FURTHER_KINDS = 2.5;

const CHANCES_PPM = {
  /** A fault outlasts the slowest reaction, if the storm has room for that. */
  long: 150_000,
  /** A calm follows a fault, in which the system can make progress. */
  calm: 100_000,
  /** The climate leaves out the last third, since it may keep clients from the writes that would show the damage. */
  briefClimate: 500_000,
  /** The clock of a node goes back while it is cut off. */
  clockBack: 250_000,
  /** A kill, a power loss or a pause waits for one of the fault points that are on. */
  atPoint: 500_000,
} as const;

/**
 * Each storm on a project's programs draws one of each, as it draws its kinds. They are the chances that a fault is too short for any
 * reaction, as a restart by a supervisor is; that it waits for a step of its victim; and that it hits the victim of the fault before it.
 */
const STYLES_PPM = {
  brief: [300_000, 300_000, 850_000],
  atStep: [0, 500_000, 1_000_000],
  sameVictim: [0, 300_000, 600_000],
};
type Style = Record<keyof typeof STYLES_PPM, number>;
/** Faultline's own programs have fault points, and faults that aim at their roles. */
const BUILT_IN_STYLE: Style = { brief: 300_000, atStep: 0, sameVictim: 0 };
/** The longest time that a fault may wait for its moment without getting shorter. */
const MOMENT_WAIT: Micros = 500 * MS;
/** Clients go on after a storm for so many paces, and at least for this time, to show that the system has recovered. */
const AFTER_STORM = { paces: 2, min: 4 * SECOND };

/** @throws {ScenarioError} `SCENARIO_PLAN` if the plan names a kind that cannot be drawn. */
export function drawDense(draw: Draw): Drawn {
  return new DenseStorm(draw).draw();
}

/** A generator of fast-check for one purpose of a seed. */
function openFastCheck(seed: string, purpose: string): fc.Random {
  const generator = xorshift128plus(hashText(`${purpose}/${seed}`)[0] | 0);
  generator.jump();
  return new fc.Random(generator);
}

class DenseStorm {
  readonly #scenario: Scenario;
  readonly #draw: Draw;
  /** Absent for Faultline's own programs. */
  readonly #survey: Survey | undefined;
  readonly #victims: Victims;
  readonly #style: Style;
  #random: RngStream;
  readonly #effects: fc.Random;
  readonly #pace: Micros;
  readonly #points: readonly MarkedPoint[];
  /** By the name or the role of a node: the end of the fault that has stopped its process. */
  readonly #busyUntil = new Map<string, Micros>();

  constructor(draw: Draw) {
    const { template, rng, list } = draw;
    const { scenario } = template;
    this.#scenario = scenario;
    this.#draw = draw;
    this.#survey = hasProjectNodes(scenario) ? draw.survey : undefined;
    this.#victims = new Victims(scenario, this.#survey, draw.permit);
    this.#random = rng.open("storm/faults");
    this.#effects = openFastCheck(draw.seed, "storm/effects");
    this.#pace = drawPace(rng.open("storm/pace"), draw.scale);
    this.#points = choosePoints(draw);
    const style = rng.open("storm/style");
    const { brief, atStep, sameVictim } = STYLES_PPM;
    this.#style =
      this.#survey === undefined
        ? BUILT_IN_STYLE
        : { brief: pick(style, brief), atStep: pick(style, atStep), sameVictim: pick(style, sameVictim) };
    if (this.#survey === undefined && scenario.plan?.budget === undefined)
      list.budget ??= minorityBudget(countVoters(scenario));
  }

  draw(): Drawn {
    const draw = this.#draw;
    const pace = this.#pace;
    const from = Math.ceil(draw.from / MS) * MS + addOpening(draw, pace);
    const to = Math.max(from + MS, Math.floor((draw.to ?? from + findStormLength(pace)) / MS) * MS);
    const kinds = this.#drawKinds();
    const { count, incidents: { min = 0, max = 0 } = {} } = this.#scenario.plan ?? {};
    const isBrief = this.#survey !== undefined && draw.rng.open("storm/climate-end").chance(CHANCES_PPM.briefClimate);
    const times = { at: formatDuration(from), until: formatMs(isBrief ? from + (2 * (to - from)) / 3 : to) };
    addClimate({ ...draw, survey: this.#survey }, { random: draw.rng.open("storm/climate"), pace, times });
    if (kinds.length > 0 && count === undefined) this.#fill(kinds, [from, to]);
    else if (kinds.length > 0 && count !== undefined) {
      const drawStart = (): Micros => this.#random.integer(from / MS, to / MS - 1) * MS;
      const starts = Array.from({ length: this.#random.integer(count.min, count.max) }, drawStart);
      for (const at of starts.sort((a, b) => a - b)) this.#add(pick(this.#random, kinds), { at, window: [from, to] });
    }
    const incidents = fc.array(incidentArbitrary(this.#scenario, [draw.from, to]), { minLength: min, maxLength: max });
    for (const incident of incidents.generate(openFastCheck(draw.seed, "plan/incidents"), undefined).value)
      draw.list.addIncident(incident);
    const isStack = this.#survey !== undefined && isServiceStack(this.#scenario, this.#survey);
    if (!isStack && draw.to !== undefined) addStragglers(draw, to);
    return { tail: Math.max(AFTER_STORM.min, AFTER_STORM.paces * pace) };
  }

  /** The kinds that are on, each as often as its weight. */
  #drawKinds(): GeneratedKind[] {
    const random = this.#draw.rng.open("storm/kinds");
    const { kinds } = this.#victims;
    const furtherPpm = Math.min(500_000, Math.round((FURTHER_KINDS * 1_000_000) / kinds.length));
    const on = kinds.filter(({ kind }) => random.chance(MAIN_KINDS[kind]?.onPpm ?? furtherPpm));
    if (on.length === 0 && kinds.length > 0) on.push(pick(random, kinds));
    return on.flatMap((kind) => Array.from({ length: MAIN_KINDS[kind.kind]?.weight ?? 1 }, () => kind));
  }

  /** Draws a density, and fills the window with faults and calms. */
  #fill(kinds: readonly GeneratedKind[], window: readonly [Micros, Micros]): void {
    const [from, to] = window;
    const pace = this.#pace;
    // Brief faults leave room for more of them.
    const crowding = this.#style.brief > 500_000 ? 3 : 1;
    const gap = Math.min(drawSpread(this.#random, pace / 4, 1.5 * pace) / crowding, (to - from) / 4);
    const { list, permit } = this.#draw;
    const atOnceMax = permit.isOff("mixed") ? 1 : this.#random.integer(2, 4);
    let { branch } = this.#draw;
    for (let at = from; at < to; at += this.#random.integer(1, Math.ceil((2 * gap) / MS)) * MS) {
      if (branch !== undefined && at > branch.at) {
        this.#random = this.#draw.rng.open(`storm/branch/${branch.number}`);
        // The rare state may be brief, so the next fault does not wait for its turn.
        at = Math.max(from, Math.ceil(branch.at / MS) * MS) + drawSpread(this.#random, MS, gap);
        branch = undefined;
      }
      const random = this.#random;
      if (list.countActive(at) >= atOnceMax) continue;
      this.#add(pick(random, kinds), { at, window });
      if (random.chance(CHANCES_PPM.calm)) at = Math.max(at, list.end) + drawSpread(random, pace / 2, 2 * pace);
    }
  }

  #drawLength([from, to]: readonly [Micros, Micros]): Micros {
    const random = this.#random;
    const pace = this.#pace;
    const { slowest } = this.#draw.scale;
    if (random.chance(this.#style.brief)) return drawSpread(random, pace / 64, pace);
    const hasRoom = 4 * slowest <= to - from;
    if (hasRoom && random.chance(CHANCES_PPM.long)) return drawSpread(random, 1.2 * slowest, 2 * slowest);
    return drawSpread(random, 0.75 * pace, 4 * pace);
  }

  /** Adds a fault, unless it finds no node or would exceed a limit. */
  #add(kind: GeneratedKind, { at, window }: { at: Micros; window: readonly [Micros, Micros] }): void {
    const { catalog, nodeList } = this.#scenario;
    const { list, rng } = this.#draw;
    const { family } = catalog.faultKinds.find(kind.kind) ?? {};
    const stopsProcess = family === "processes";
    const isFree = (node: string): boolean => !stopsProcess || (this.#busyUntil.get(node) ?? -1) < at;
    const drawn = this.#scaleClock(kind.effect(drawing).generate(this.#effects, undefined).value, family);
    const isSame = rng.stream("storm/same-victim").chance(this.#style.sameVictim);
    const aim = this.#victims.aim(kind, { drawn, random: this.#random, isFree, isSame });
    const moment = aim && this.#drawMoment(kind, aim.victims);
    const wait = moment === undefined ? 0 : MOMENT_WAIT;
    const [, healing] = window;
    const to = kind.isMoment
      ? at + (kind.lasts?.(drawn, aim?.victims.length || nodeList.memberIds.length) ?? 0)
      : Math.min(healing, at + wait + this.#drawLength(window));
    if (aim === undefined || !aim.victims.every(isFree) || to > healing) return;

    // A moment, not a length: a fault that has to wait for a leader must not reach into the part that heals.
    const start = moment === undefined ? formatDuration(at) : { ...moment, since: formatDuration(at) };
    const times = { at: start, ...(!kind.isMoment && { until: formatDuration(to) }) };
    const ref = list.add({ kind: kind.kind, ...aim.effect, ...times });
    if (ref.isKept && stopsProcess) for (const node of aim.victims) this.#busyUntil.set(node, to);
    const random = rng.stream("storm/clock-back");
    if (
      ref.isKept &&
      aim.cutOff !== undefined &&
      !this.#draw.permit.limitsStorms &&
      random.chance(CHANCES_PPM.clockBack)
    )
      list.add({ ...drawClockBack(random, this.#draw.scale), node: aim.cutOff, ...times });
  }

  /** Lets a fault wait until its first victim is at a fault point or a step. The fault still ends at its time, and may so never begin. */
  #drawMoment({ kind }: GeneratedKind, [node]: readonly string[]): Readonly<Record<string, Plain>> | undefined {
    const survey = this.#survey;
    if (survey === undefined || node === undefined || !MOMENT_KINDS.includes(kind)) return undefined;
    if (!this.#scenario.nodeList.memberIds.includes(node)) return undefined;
    const random = this.#draw.rng.stream("storm/moments");
    const point = random.chance(CHANCES_PPM.atPoint)
      ? drawFaultPoint(random, { survey, node, points: this.#points })
      : undefined;
    return point ?? (random.chance(this.#style.atStep) ? drawStep(random, { survey, node }) : undefined);
  }

  /** A wrong clock matters only if it is wrong by more than a lease or a session. */
  #scaleClock(effect: Effect, family: string | undefined): Effect {
    if (family !== "clocks" || effect["offset"] === undefined || this.#survey === undefined) return effect;
    const size = drawSpread(this.#random, this.#pace / 4, 8 * this.#pace);
    return { ...effect, offset: formatDuration(pick(this.#random, [-1, 1]) * size) };
  }
}
