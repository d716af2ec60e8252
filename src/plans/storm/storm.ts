// A *storm* is one run with many overlapping faults on any node and link. This is the only generator of random faults: plans, the first
// row of a table and `explore` all use it. It needs the nodes, the permitted faults and a scale of time, and knows nothing else of a system.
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
import { lasting, type Draft, type Drafted } from "../../lab/pack/incident.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { Effect } from "../../sim/faults/drawing.ts";
import type { GeneratedKind } from "../../sim/faults/fault.ts";
import { Rng, type RngStream } from "../../sim/kernel/rng.ts";
import type { Scale, Survey, MarkedPoint } from "../../survey/survey.ts";
import { formatDuration } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";
import { fitsBudget, type Budget, resolveBudget, countVoters } from "../budget.ts";
import { drawing, findGeneratedKind } from "../generated-kinds.ts";
import { pick } from "../pick.ts";
import { drawFaultPoint, drawStep, MOMENT_KINDS } from "./moments.ts";
import { drawPace, drawSpread, findStormLength, MS } from "./scale.ts";
import { Victims } from "./victims.ts";

/** These take a node or a link away, so that the others must react. They are on more often, and get most faults of their storms. */
const MAIN_KINDS: Readonly<Record<string, { readonly onPpm: number; readonly weight: number }>> = {
  partition: { onPpm: 800_000, weight: 6 },
  crash: { onPpm: 550_000, weight: 3 },
  kill: { onPpm: 450_000, weight: 3 },
  pause: { onPpm: 400_000, weight: 2 },
};
/** The other kinds that are on in an average storm. */
const FURTHER_KINDS = 2.5;

const CHANCES_PPM = {
  /** A fault outlasts the slowest reaction, if the storm has room for that. */
  long: 150_000,
  /** A calm follows a fault, in which the system can make progress. */
  calm: 100_000,
  lateStart: 150_000,
  /** Only if disks may be lost. */
  emptyMajority: 250_000,
  /** A storm aims at a fault point, or takes a rare path. Each point is chosen by itself. */
  point: 500_000,
  /** In such a storm, a kill, a power loss or a pause waits for one of those points. */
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
/** One call of `rarely` in so many is true. */
const RARITIES = [1, 4, 20, 100];

/** Shares of the pace. Clients time out after a few seconds whatever the pace, so they count from `CLIMATE_PACE_MAX` at most. */
const CLIMATES = { jitter: [0, 0.03, 0.15, 0.5], sync: [0, 0.02, 0.08] };
const CLIMATE_PACE_MAX: Micros = 1_000 * MS;

export interface StormOptions {
  readonly seed: string;
  /** Absent for Faultline's own programs. */
  readonly survey: Survey | undefined;
  readonly scale: Scale;
  readonly from: Micros;
  /** The time by which all its faults have ended. Without it, the storm chooses its length. */
  readonly to: Micros | undefined;
  readonly budget: Budget | undefined;
  /** Keeps the faults that begin by the time `at`, and draws the later ones anew. */
  readonly branch?: Branch | undefined;
}

export interface Branch {
  readonly at: Micros;
  /** Each gives other faults. */
  readonly number: number;
}

export interface Storm {
  /** Faults that last for all of it, and its opening. The budget of the other faults does not count them. */
  readonly climate: readonly Draft[];
  readonly faults: readonly Drafted[];
  readonly pace: Micros;
  readonly to: Micros;
}

/** Faults at the first start of a cluster. The rest of the storm begins `length` later. */
interface Opening {
  readonly faults: readonly Draft[];
  readonly length: Micros;
}

/** @throws {ScenarioError} `SCENARIO_PLAN` if the plan names a kind that cannot be drawn. */
export function drawStorm(scenario: Scenario, options: StormOptions): Storm {
  return new StormDraw(scenario, options).draw();
}

/** Faultline's own programs promise nothing while most of them are down. */
export function findBudget(scenario: Scenario, survey: Survey | undefined): Budget | undefined {
  const name = scenario.plan?.budget ?? (survey === undefined ? "quorum-returns" : undefined);
  return name && resolveBudget(name, countVoters(scenario));
}

/** A generator of fast-check for one purpose of a seed. */
export function openFastCheck(seed: string, purpose: string): fc.Random {
  const generator = xorshift128plus(hashText(`${purpose}/${seed}`)[0] | 0);
  generator.jump();
  return new fc.Random(generator);
}

class StormDraw {
  readonly #scenario: Scenario;
  readonly #options: StormOptions;
  readonly #victims: Victims;
  readonly #rng: Rng;
  readonly #style: Style;
  #random: RngStream;
  readonly #effects: fc.Random;
  readonly #pace: Micros;
  /** The fault points and the rare paths that are on. */
  readonly #points: readonly MarkedPoint[];
  readonly #faults: Drafted[] = [];
  /** By the name or the role of a node: the end of the fault that has stopped its process. */
  readonly #busyUntil = new Map<string, Micros>();
  /** No fault begins before this time. */
  #quietUntil: Micros = 0;

  constructor(scenario: Scenario, options: StormOptions) {
    this.#scenario = scenario;
    this.#options = options;
    this.#victims = new Victims(scenario, options.survey);
    this.#rng = new Rng(options.seed);
    this.#random = this.#rng.open("storm/faults");
    this.#effects = openFastCheck(options.seed, "storm/effects");
    this.#pace = drawPace(this.#rng.open("storm/pace"), options.scale);
    const style = this.#rng.open("storm/style");
    const { brief, atStep, sameVictim } = STYLES_PPM;
    this.#style =
      options.survey === undefined
        ? BUILT_IN_STYLE
        : { brief: pick(style, brief), atStep: pick(style, atStep), sameVictim: pick(style, sameVictim) };
    // A stream for each, so that a new point leaves the choice of the others as it is.
    const isOn = ({ kind, name }: MarkedPoint): boolean =>
      this.#rng.open(`storm/${kind}/${name}`).chance(CHANCES_PPM.point);
    this.#points = options.survey?.points?.filter(isOn) ?? [];
  }

  draw(): Storm {
    const first = Math.ceil(this.#options.from / MS) * MS;
    const opening = this.#drawEmptyMajority(first) ?? this.#drawLateStart();
    const from = first + (opening?.length ?? 0);
    const to = Math.max(from + MS, Math.floor((this.#options.to ?? from + findStormLength(this.#pace)) / MS) * MS);
    const kinds = this.#drawKinds();
    const { count } = this.#scenario.plan ?? {};
    if (kinds.length > 0 && count === undefined) this.#fill(kinds, [from, to]);
    else if (kinds.length > 0 && count !== undefined) {
      const drawStart = (): Micros => this.#random.integer(from / MS, to / MS - 1) * MS;
      const starts = Array.from({ length: this.#random.integer(count.min, count.max) }, drawStart);
      for (const at of starts.sort((a, b) => a - b)) this.#add(pick(this.#random, kinds), { at, window: [from, to] });
    }
    const climate = [...(opening?.faults ?? []), ...this.#drawClimate(from, to), ...this.#drawRarePaths(from, to)];
    return { climate, faults: this.#faults, pace: this.#pace, to };
  }

  /** The kinds that are on, each as often as its weight. */
  #drawKinds(): GeneratedKind[] {
    const random = this.#rng.open("storm/kinds");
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
    const atOnceMax = this.#mayOverlap ? this.#random.integer(2, 4) : 1;
    let { branch } = this.#options;
    for (let at = from; at < to; at += this.#random.integer(1, Math.ceil((2 * gap) / MS)) * MS) {
      if (branch !== undefined && at > branch.at) {
        this.#random = this.#rng.open(`storm/branch/${branch.number}`);
        // The rare state may be brief, so the next fault does not wait for its turn.
        at = Math.max(from, Math.ceil(branch.at / MS) * MS) + drawSpread(this.#random, MS, gap);
        branch = undefined;
      }
      const random = this.#random;
      if (this.#faults.filter(({ cost }) => cost.to > at).length >= atOnceMax) continue;
      this.#add(pick(random, kinds), { at, window });
      if (random.chance(CHANCES_PPM.calm))
        at = Math.max(at, this.#findHealing()) + drawSpread(random, pace / 2, 2 * pace);
    }
  }

  get #mayOverlap(): boolean {
    return this.#scenario.explore?.without.includes("mixed") !== true;
  }

  /** The time at which the faults so far have all ended. */
  #findHealing(): Micros {
    return Math.max(0, ...this.#faults.map(({ cost }) => cost.to));
  }

  #drawLength([from, to]: readonly [Micros, Micros]): Micros {
    const random = this.#random;
    const pace = this.#pace;
    const { slowest } = this.#options.scale;
    if (random.chance(this.#style.brief)) return drawSpread(random, pace / 64, pace);
    const hasRoom = 4 * slowest <= to - from;
    if (hasRoom && random.chance(CHANCES_PPM.long)) return drawSpread(random, 1.2 * slowest, 2 * slowest);
    return drawSpread(random, 0.75 * pace, 4 * pace);
  }

  /** Adds a fault, unless it finds no node or would exceed a limit. */
  #add(kind: GeneratedKind, { at, window }: { at: Micros; window: readonly [Micros, Micros] }): void {
    const { catalog, nodeList, duration } = this.#scenario;
    const { budget, scale } = this.#options;
    const { family, mayLeaveDown } = catalog.faultKinds.find(kind.kind) ?? {};
    const stopsProcess = family === "processes";
    const isFree = (node: string): boolean => !stopsProcess || (this.#busyUntil.get(node) ?? -1) < at;
    const drawn = this.#scaleClock(kind.effect(drawing).generate(this.#effects, undefined).value, family);
    const isSame = this.#rng.stream("storm/same-victim").chance(this.#style.sameVictim);
    const aim = this.#victims.aim(kind, { drawn, random: this.#random, isFree, isSame });
    const moment = aim && this.#drawMoment(kind, aim.victims);
    const wait = moment === undefined ? 0 : MOMENT_WAIT;
    const [, healing] = window;
    const to = kind.isMoment
      ? at + (kind.lasts?.(drawn, nodeList.memberIds.length) ?? 0)
      : Math.min(healing, at + wait + this.#drawLength(window));
    if (aim === undefined || !aim.victims.every(isFree) || to > healing || at < this.#quietUntil) return;

    // What only the memory of the members holds survives the end of one of them, and only while the others are well.
    const { forgetful } = this.#victims;
    const mayForget = kind.kind === "wipe" || aim.victims.some((node) => forgetful.includes(node));
    const isAlone = stopsProcess && kind.breaksPromises === true && mayForget && this.#scenario.plan?.budget !== "none";
    if (isAlone && (aim.victims.length > 1 || (this.#faults.length > 0 && at < this.#findHealing() + scale.quickest)))
      return;

    const cost = {
      from: at,
      to: mayLeaveDown === true ? duration : to,
      takesDown: kind.risks === "node" ? Math.max(1, aim.victims.length) : 0,
      endangersQuorum: kind.risks !== "nothing",
    };
    if (budget !== undefined && !fitsBudget([...this.#faults.map((fault) => fault.cost), cost], budget)) return;
    // A moment, not a length: a fault that has to wait for a leader must not reach into the part that heals.
    const start = moment === undefined ? formatDuration(at) : { ...moment, since: formatDuration(at) };
    const times = { at: start, ...(!kind.isMoment && { until: formatDuration(to) }) };
    this.#faults.push({ drafts: [{ kind: kind.kind, ...aim.effect, ...times, optional: true }], cost });
    if (stopsProcess) for (const node of aim.victims) this.#busyUntil.set(node, to);
    if (isAlone) this.#quietUntil = to + scale.slowest;
  }

  /** Lets a fault wait until its first victim is at a fault point or a step. The fault still ends at its time, and may so never begin. */
  #drawMoment({ kind }: GeneratedKind, [node]: readonly string[]): Readonly<Record<string, Plain>> | undefined {
    const { survey } = this.#options;
    if (survey === undefined || node === undefined || !MOMENT_KINDS.includes(kind)) return undefined;
    if (!this.#scenario.nodeList.memberIds.includes(node)) return undefined;
    const random = this.#rng.stream("storm/moments");
    const point = random.chance(CHANCES_PPM.atPoint)
      ? drawFaultPoint(random, { survey, node, points: this.#points })
      : undefined;
    return point ?? (random.chance(this.#style.atStep) ? drawStep(random, { survey, node }) : undefined);
  }

  #drawRarePaths(from: Micros, to: Micros): Draft[] {
    if (this.#scenario.plan?.kinds !== undefined) return [];
    return this.#points.flatMap(({ kind, name }) => {
      const oneIn = pick(this.#rng.open(`storm/rarity/${name}`), RARITIES);
      return kind === "rarely" ? lasting("rare-path", { name, oneIn }, from, to) : [];
    });
  }

  /** A wrong clock matters only if it is wrong by more than a lease or a session. */
  #scaleClock(effect: Effect, family: string | undefined): Effect {
    if (family !== "clocks" || effect["offset"] === undefined || this.#options.survey === undefined) return effect;
    const size = drawSpread(this.#random, this.#pace / 4, 8 * this.#pace);
    return { ...effect, offset: formatDuration(pick(this.#random, [-1, 1]) * size) };
  }

  /** A plan that limits the number, the kinds or the targets of its faults gets those and no others. */
  #mayAddClimate(kind: string): boolean {
    const { count, kinds, targets } = this.#scenario.plan ?? {};
    return (count ?? targets) === undefined && (kinds?.includes(kind) ?? true) && this.#victims.permits(kind);
  }

  #drawClimate(from: Micros, to: Micros): Draft[] {
    const random = this.#rng.open("storm/climate");
    const drawTime = (shares: readonly number[]): Micros =>
      Math.ceil((pick(random, shares) * Math.min(this.#pace, CLIMATE_PACE_MAX)) / MS) * MS;
    const jitter = drawTime(CLIMATES.jitter);
    const sync = drawTime(CLIMATES.sync);
    const climate: Draft[] = [];
    const members = this.#listNodes("jitter");
    if (jitter > 0 && this.#mayAddClimate("jitter") && members.length > 1) {
      const links = members.flatMap((sender) =>
        members.flatMap((other) => (other === sender ? [] : [[sender, other]])),
      );
      climate.push(lasting("jitter", { links, upTo: formatDuration(jitter) }, from, to));
    }
    if (sync > 0 && this.#mayAddClimate("disk-slow"))
      climate.push(
        lasting("disk-slow", { nodes: this.#listNodes("disk-slow"), syncBy: formatDuration(sync) }, from, to),
      );
    return climate;
  }

  /** One member of a cluster is absent while the others first meet. */
  #drawLateStart(): Opening | undefined {
    const random = this.#rng.open("storm/late-start");
    const nodes = this.#listPeers("crash");
    const hasRoom = this.#options.to === undefined && nodes.length > 2 && this.#mayAddClimate("crash");
    if (!hasRoom || !random.chance(CHANCES_PPM.lateStart)) return undefined;
    const length = drawSpread(random, this.#pace, 4 * this.#pace);
    // A fault at 0 s would be a part of the scenario, which its baseline and its shrunk file keep.
    return { faults: [lasting("crash", { node: pick(random, nodes) }, MS, MS + length)], length };
  }

  /**
   * A late start that overlaps a lost disk. n1 and n2 write without n3, and n2 loses its disk. Then n2 and n3 start, and cannot reach n1.
   * They are a majority that knows nothing, and must not take the cluster for new. Independent faults almost never line up like that.
   */
  #drawEmptyMajority(from: Micros): Opening | undefined {
    const { to = Infinity, scale, budget } = this.#options;
    const { slowest } = scale;
    const { kinds, forgetful } = this.#victims;
    const random = this.#rng.open("storm/empty-majority");
    const peers = this.#listPeers("wipe");
    const losesDisks = kinds.some(({ kind }) => kind === "wipe") && forgetful.length === 0;
    const isPermitted = this.#mayOverlap && ["crash", "wipe", "partition"].every((kind) => this.#mayAddClimate(kind));
    if (!losesDisks || !isPermitted || peers.length < 3 || !random.chance(CHANCES_PPM.emptyMajority)) return undefined;

    // From any member on, around the ring: the one that loses its disk, and the largest minority.
    const minority = Math.floor((peers.length - 1) / 2);
    const first = random.integer(0, peers.length - 1);
    const empty = [...peers, ...peers].slice(first, first + 1 + minority);
    const [wiped = "", ...late] = empty;
    const wipeAt = from + drawSpread(random, slowest / 2, slowest);
    const startAt = wipeAt + drawSpread(random, this.#pace / 4, this.#pace);
    const healAt = startAt + drawSpread(random, slowest / 2, 2 * slowest);
    // The next fault may take the only copy, so the empty members first get the time to fetch it.
    const end = healAt + slowest;
    if (end >= to || empty.length > (budget?.downMax ?? Infinity)) return undefined;
    const groups = [empty, peers.filter((node) => !empty.includes(node))];
    const faults = [
      lasting("crash", { nodes: late }, MS, startAt),
      lasting("wipe", { node: wiped }, wipeAt, startAt),
      lasting("partition", { shape: "split", groups }, wipeAt, healAt),
    ];
    return { faults, length: end - from };
  }

  /** The members of the cluster under test that a kind may hit. */
  #listPeers(kind: string): string[] {
    const { cluster } = this.#options.survey ?? {};
    return cluster?.standing === "subject" ? this.#listNodes(kind).filter((node) => cluster.peers.includes(node)) : [];
  }

  #listNodes(name: string): string[] {
    const kind = findGeneratedKind(name, this.#scenario.catalog.faultKinds);
    return kind === undefined ? [] : [...this.#victims.listNodes(kind)];
  }
}
