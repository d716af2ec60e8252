// A storm of recipes for a cluster. The recipes that fit are dealt into *hands*, and each run plays the next hand. So the first runs
// of any series go through all recipes in one order, which matters where a run takes a minute.
import { findWorkload, listedRules } from "../../lab/pack/lookups.ts";
import type { Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { countMinority } from "../../sim/faults/targets.ts";
import { Rng, type RngStream } from "../../sim/kernel/rng.ts";
import { canEndLoad } from "../../survey/load-end.ts";
import type { Micros } from "../../trace/record.ts";
import { formatMs, type Draw, type Drawn, type Played, type Subject } from "../draw.ts";
import { FaultList, type FaultRef } from "../fault-list.ts";
import { buildDeck, cycle, pick, shuffle } from "../pick.ts";
import { addClimate } from "../storm/climate.ts";
import { BUILT_IN_SCALE, drawSpread } from "../storm/scale.ts";
import { ABSENCE_RECIPES, POWER_LOSS_OF_ALL } from "./absences.ts";
import { Cast } from "./cast.ts";
import { complicate } from "./complications.ts";
import { CORRUPTION_RECIPES, DISK_RECIPES } from "./disks.ts";
import { Episode, type EpisodeOptions, type Recipe } from "./episode.ts";
import { LOG_RECIPES } from "./logs.ts";
import { OPERATION_RECIPES } from "./operations.ts";
import { MS, SECOND } from "../../text/units.ts";

export const CLUSTER_RECIPES: readonly Recipe[] = [
  ...CORRUPTION_RECIPES,
  ...ABSENCE_RECIPES.slice(0, 4),
  ...OPERATION_RECIPES,
  ...DISK_RECIPES.slice(0, 1),
  ...ABSENCE_RECIPES.slice(4),
  ...LOG_RECIPES,
  ...DISK_RECIPES.slice(1),
];

/**
 * The recipes in one hand, and the chances of a complication, of which each storm draws one. Each start of a real program can cost as much
 * as many seconds of its work.
 */
const HANDS = {
  usual: { size: 5, chances: [0, 0.25, 0.25, 0.5] },
  ofCommands: { size: 4, chances: [0, 0, 0, 0.25] },
};
/** A usual episode lasts for about so many of the slowest reactions. */
const REACTIONS_PER_EPISODE = 2;
/** A recipe fits if the scenario permits all its faults in one of so many draws. */
const FITTING_DRAWS = 6;
/** The longest wait for a served write. The rule of recovery judges after 30 s, at the next failure of a client. */
export const RECOVERY_WAIT: Micros = 40 * SECOND;
/** The time that the victims get to join again, before the cluster must serve without other members. */
const REJOIN: Micros = 25 * SECOND;
/** The time in which a majority must serve without the others. TCP's backoff and several elections in a row fit into it. */
const MAJORITY_BOUND: Micros = 60 * SECOND;

const CHANCES_PPM = {
  climate: 700_000,
  /** It ends with the first absence. A climate may keep clients from the writes that would show the damage. */
  briefClimate: 500_000,
  /** The clients never rest, and go on for long. An early end would hide late timers. */
  thorough: 200_000,
  lastPowerLoss: 300_000,
};

interface Hands {
  readonly all: readonly (readonly Recipe[])[];
  readonly recipes: readonly Recipe[];
  /** The number of hands after which each recipe has had a turn. */
  readonly opening: number;
}

const fitting = new WeakMap<Subject, readonly Recipe[]>();

function findCast({ template, survey, permit }: Subject): Cast | undefined {
  return survey?.cluster && new Cast(template.scenario, { ...survey, cluster: survey.cluster }, permit);
}

function findHand({ template: { scenario } }: Subject): (typeof HANDS)["usual"] {
  return scenario.nodes.some(({ command }) => command !== undefined) ? HANDS.ofCommands : HANDS.usual;
}

/** @param size  The recipes in one hand. */
export function listHands(subject: Subject, size = findHand(subject).size): Hands {
  const recipes = fitting.getOrInsertComputed(subject, () => {
    const cast = findCast(subject);
    return CLUSTER_RECIPES.filter(
      (recipe) =>
        cast !== undefined &&
        (subject.isSearch || !recipe.isForSearch) &&
        recipe.fits?.(cast) !== false &&
        canWrite(subject, cast, recipe),
    );
  });
  const all: Recipe[][] = [];
  for (const recipe of buildDeck(recipes, ({ weight = 1 }) => weight)) {
    const open = all.findLast(([first]) => first?.repeats === undefined);
    if (recipe.repeats === undefined && open !== undefined && open.length < size) open.push(recipe);
    else all.push([recipe]);
  }
  const opening = Math.max(0, ...recipes.map((recipe) => all.findIndex((hand) => hand.includes(recipe)) + 1));
  return { all, recipes, opening };
}

/** A storm with a stated end has room for fewer recipes. The later ones of a full hand would never be played. */
function findHandSize({ subject, from, to = Infinity, scale }: Draw): number {
  const room = Math.floor((to - from) / (REACTIONS_PER_EPISODE * scale.slowest));
  return Math.max(1, Math.min(findHand(subject).size, room));
}

function canWrite(subject: Subject, cast: Cast, recipe: Recipe): boolean {
  const rng = new Rng("fitting");
  return Array.from({ length: FITTING_DRAWS }).some((_, ordinal) => {
    const scale = BUILT_IN_SCALE;
    const list = new FaultList({ ...subject, scenario: cast.scenario, scale });
    const draw = {
      ...subject,
      subject,
      list,
      seed: "",
      rng,
      scale,
      turn: 0,
      offset: 0,
      from: 0,
      to: undefined,
      isOpen: true,
    };
    const origin = { since: undefined, delay: SECOND, isServed: true };
    const episode = new Episode(draw, {
      cast,
      random: rng.stream("draws"),
      start: { at: { after: "served" } },
      origin,
      ordinal,
      mayRest: false,
    });
    recipe.write(episode);
    return episode.isWhole && episode.last !== undefined;
  });
}

export function drawEpisodes(draw: Draw): Drawn {
  const { subject, rng, turn, offset, scale, list, branch } = draw;
  const cast = findCast(draw) as Cast;
  const { all, recipes: fit } = listHands(subject, findHandSize(draw));
  const hand = cycle(all, turn);
  const [first] = hand as [Recipe];
  const style = rng.open("episodes/style");
  const isThorough = turn >= all.length && style.chance(CHANCES_PPM.thorough);
  const chance = first.repeats === undefined ? pick(rng.open("episodes/complications"), findHand(subject).chances) : 0;
  const composer = new Composer(draw, cast, { mayRest: !isThorough, chance });
  const recipes = first.repeats === undefined ? [...hand] : Array<Recipe>(first.repeats(cast)).fill(first);
  const mayLosePower = first.repeats === undefined && fit.includes(POWER_LOSS_OF_ALL);
  const ordered = turn < all.length ? recipes : shuffle(style, recipes);
  if (mayLosePower && style.chance(CHANCES_PPM.lastPowerLoss)) ordered.push(POWER_LOSS_OF_ALL);
  for (const [i, recipe] of ordered.entries()) {
    const earlier = all
      .slice(0, turn % all.length)
      .flat()
      .filter((other) => other === recipe).length;
    const ordinal = offset + Math.floor(turn / all.length) + earlier + i;
    const isBranched = branch !== undefined && list.end > branch.at;
    composer.play(recipe, { random: rng.open(`episodes/${i}${isBranched ? `/${branch.number}` : ""}`), ordinal });
  }
  const { played } = composer;
  const tail = isThorough ? 2 * scale.slowest : SECOND + Math.min(scale.quickest, 2 * SECOND);
  const rule = turn % 4 === 0 || first.repeats !== undefined ? findMajorityRule(draw, cast, ordered) : undefined;
  const isDemanded = rule !== undefined && composer.keepMinorityAway(rng.open("episodes/minority"));
  const vary = (input: ScenarioInput): ScenarioInput => ({
    ...input,
    ...(first.isAtBootstrap && { explore: { ...input.explore, writeBack: false } }),
    ...(isDemanded &&
      rule.isNew && {
        checks: [...[input.checks ?? "all"].flat(), { [rule.name]: { bound: formatMs(MAJORITY_BOUND) } }],
      }),
  });
  return { tail, played, vary };
}

/** The rule by which a search demands that a majority serves without the others. Its probe must have seen the cluster do so. */
function findMajorityRule(
  { isOpen, isSearch }: Draw,
  { scenario, cluster, peers, members, gateways }: Cast,
  recipes: readonly Recipe[],
): { readonly name: string; readonly isNew: boolean } | undefined {
  const isOneGroup = peers.length > 2 && peers.length + gateways.length === members.length && isAlike(scenario, peers);
  const mayLackVictims = recipes.some(({ mayStopVictims }) => mayStopVictims);
  if (!isOpen || !isSearch || cluster.survivesCut !== true || !isOneGroup || mayLackVictims || !canEndLoad(scenario))
    return undefined;
  const listed = listedRules(scenario);
  const names = scenario.workload.flatMap(({ kind }) => findWorkload(scenario, kind).recoveryRule ?? []);
  const name = names.find(
    (one) => (listed.includes("all") || listed.includes(one)) && scenario.skipChecks?.includes(one) !== true,
  );
  return name === undefined ? undefined : { name, isNew: !listed.includes(name) };
}

function isAlike({ nodeList }: Scenario, nodes: readonly string[]): boolean {
  return nodeList.groups.some(({ ids }) => nodes.every((node) => ids.includes(node)));
}

/** Chains episodes. */
class Composer {
  readonly played: Played[] = [];
  last: FaultRef | undefined;
  readonly #draw: Draw;
  readonly #cast: Cast;
  readonly #mayRest: boolean;
  /** That of each complication. */
  readonly #chance: number;

  constructor(draw: Draw, cast: Cast, { mayRest, chance }: { readonly mayRest: boolean; readonly chance: number }) {
    this.#chance = chance;
    this.#draw = draw;
    this.#cast = cast;
    this.#mayRest = mayRest && draw.isOpen;
  }

  play(recipe: Recipe, { random, ordinal }: Pick<EpisodeOptions, "random" | "ordinal">): void {
    const { list, to = Infinity } = this.#draw;
    const { length } = list.faults;
    // A budget may ask for a calm, in which the quorum is back.
    for (const calm of new Set([0, list.budget?.quorum?.for ?? 0])) {
      const hasClimate = recipe.repeats === undefined && random.chance(CHANCES_PPM.climate);
      const { episode, climate } = this.#open(random, { ordinal, calm, hasClimate });
      recipe.write(episode);
      if (
        episode.last !== undefined &&
        list.latestEnd <= to &&
        (episode.isWhole || list.budget?.quorum === undefined)
      ) {
        const { ids, last } = this.#complicate(episode, episode.last);
        this.played.push({ name: recipe.name, ids });
        this.last = last;
        const end = random.chance(CHANCES_PPM.briefClimate) ? episode.absences[0]?.stop : undefined;
        for (const { id } of climate) list.setEnd(id, end ?? last.stop);
        return;
      }
      list.truncate(length);
    }
  }

  /** @returns the faults of the episode, which stays as it is if the load has no room for more. */
  #complicate(episode: Episode, last: FaultRef): { readonly ids: readonly string[]; readonly last: FaultRef } {
    const { list, to = Infinity } = this.#draw;
    const plain = { ids: [...episode.ids], last };
    const { length } = list.faults;
    complicate(episode, this.#chance);
    if (list.latestEnd <= to) return { ids: episode.ids, last: episode.last ?? last };
    list.truncate(length);
    return plain;
  }

  /** A member that never recovers goes unnoticed while the others are a majority. Further writes might repair it, so it only gets time. */
  keepMinorityAway(random: RngStream): boolean {
    if (this.last === undefined) return false;
    const { peers } = this.#cast;
    const { episode } = this.#open(random, { ordinal: 0, calm: 0, hasClimate: false });
    const lull = episode.ride({ kind: "lull", ...episode.start, for: formatMs(REJOIN) });
    const away = shuffle(random, peers)
      .slice(0, countMinority(peers.length))
      .map((node) => (episode.hasRoles ? "any-follower" : node));
    const end = { until: { after: "served" }, for: formatMs(MAJORITY_BOUND + REJOIN / 2) };
    return episode.next({ kind: "partition", ...episode.cut(away), since: lull.stop, ...end }).isKept;
  }

  /** Each episode has a climate of its own, since no rule expects a recovery while any fault is active. */
  #open(
    random: RngStream,
    { ordinal, calm, hasClimate }: { ordinal: number; calm: Micros; hasClimate: boolean },
  ): { episode: Episode; climate: readonly FaultRef[] } {
    const draw = this.#draw;
    const { from, to = Infinity, isOpen, permit, scale, survey } = draw;
    const room = to - from;
    const since = this.last?.stop;
    // Damage must be read before the next episode lets it be overwritten. A member without files must first fetch its data.
    const rest =
      Math.max(calm, permit.forgetful.length > 0 ? scale.slowest + MS : 0) + drawSpread(random, 100 * MS, 700 * MS);
    // Only a calm in which heartbeats repeat shows which later steps are unusual.
    const opening = isOpen ? scale.quickest : Math.min(rest, SECOND, room / 8);
    const delay = since === undefined ? from + opening : rest;
    const within = isOpen ? RECOVERY_WAIT + SECOND : Math.min(2 * scale.quickest, room / 8);
    const served = { after: "served", nth: random.integer(2, 10), since: formatMs(delay), within: formatMs(within) };
    const at = survey?.servedAt === undefined ? formatMs(delay + (since === undefined ? 0 : scale.quickest)) : served;
    const start = { ...(since && { since }), at };
    const options = { cast: this.#cast, random, ordinal, mayRest: this.#mayRest };
    const climate = hasClimate ? addClimate(draw, { random, pace: scale.quickest, times: start }) : [];
    if (climate[0] === undefined)
      return { episode: new Episode(draw, { ...options, start, origin: { since, delay, isServed: false } }), climate };
    const origin = {
      since: climate[0].start,
      delay: Math.min(room / 16, drawSpread(random, 100 * MS, 500 * MS)),
      isServed: true,
    };
    const inClimate = {
      since: origin.since,
      at:
        survey?.servedAt === undefined
          ? formatMs(origin.delay)
          : { after: "served", since: formatMs(origin.delay), within: formatMs(Math.min(SECOND, room / 16)) },
    };
    return { episode: new Episode(draw, { ...options, start: inClimate, origin }), climate };
  }
}
