// Every generated fault comes from this table. A *generator* is a pure function from a seed and a survey to a list of faults, in the
// language of scenarios. Plans, the storms of a table and `explore` deal their seeds to the generators by weight:
//
//   dense         many overlapping faults at random times                       storm/
//   episodes      recipes for a cluster, one after another                      recipes/episodes.ts
//   aimed         a few faults of one family at random steps                    aimed/aimed.ts
//   call recipe   one recipe against the calls of a service                     recipes/calls.ts
//   load          no fault, but clients that collide or timers that fire late   aimed/load.ts
//
// `fault-list.ts` takes only the faults that `permit.ts` permits, and `fit-load.ts` makes the clients outlast them.
import { hashText } from "../data/hash.ts";
import { drawAimed } from "./aimed/aimed.ts";
import { drawLoad, listLoadFamilies } from "./aimed/load.ts";
import { findSearchSpace } from "./aimed/search-space.ts";
import type { Draw, Drawn, Subject } from "./draw.ts";
import { buildDeck, deal } from "./pick.ts";
import { drawCallRecipe, listCallRecipes } from "./recipes/calls.ts";
import { drawEpisodes, listHands } from "./recipes/episodes.ts";
import { drawDense } from "./storm/storm.ts";
import { Victims } from "./storm/victims.ts";

/** A search has no row for each single fault, as a table has, so more of its runs are aimed. */
type Column = "cluster" | "searchedCluster" | "builtIn" | "service" | "searchedService";

export interface Generator {
  readonly name: string;
  readonly weights: Readonly<Record<Column, number>>;
  /** The runs after which it has tried each of its families or recipes; 0 if it does not fit. */
  readonly countOpeningRuns: (subject: Subject) => number;
  /** True if the times of its faults follow from the measured reactions of the system. */
  readonly needsScale?: true;
  readonly draw: (draw: Draw) => Drawn;
}

export const DENSE: Generator = {
  name: "dense",
  weights: { cluster: 14, searchedCluster: 4, builtIn: 6, service: 12, searchedService: 2 },
  countOpeningRuns: ({ template: { scenario }, survey, permit }) => {
    // Faults on idle programs would only delay the final checks, which may hold at their usual time alone.
    const isIdle = survey?.sites.length === 0 && scenario.finally.length > 0 && scenario.plan === undefined;
    return isIdle ? 0 : Math.min(1, new Victims(scenario, survey, permit).kinds.length);
  },
  needsScale: true,
  draw: drawDense,
};

const LOAD: Generator = {
  name: "load",
  weights: { cluster: 0, searchedCluster: 0, builtIn: 0, service: 0, searchedService: 4 },
  countOpeningRuns: (subject) => listLoadFamilies(subject).length,
  draw: drawLoad,
};

/** Its weights are for so many families of faults. A scenario that permits fewer needs fewer such runs. */
const FAMILIES = 10;
const AIMED: Generator = {
  name: "aimed",
  weights: { cluster: 1, searchedCluster: 1, builtIn: 2, service: 6, searchedService: 15 },
  countOpeningRuns: (subject) => findSearchSpace(subject).families.length,
  draw: drawAimed,
};

const GENERATORS: readonly Generator[] = [
  LOAD,
  {
    name: "episodes",
    weights: { cluster: 19, searchedCluster: 9, builtIn: 6, service: 5, searchedService: 5 },
    countOpeningRuns: (subject) => listHands(subject).opening,
    needsScale: true,
    draw: drawEpisodes,
  },
  DENSE,
  AIMED,
  {
    name: "call recipe",
    weights: { cluster: 1, searchedCluster: 1, builtIn: 0, service: 3, searchedService: 6 },
    countOpeningRuns: (subject) => new Set(listCallRecipes(subject)).size,
    draw: drawCallRecipe,
  },
];

const decks = new WeakMap<Subject, readonly Generator[]>();

function findDeck(subject: Subject): readonly Generator[] {
  return decks.getOrInsertComputed(subject, () => {
    const { survey, permit, isSearch } = subject;
    // Only a dense storm has as many faults as a plan asks for, each on one of its targets.
    if (survey === undefined || permit.limitsStorms) return [DENSE];
    const columns = {
      "under-test": isSearch ? "searchedCluster" : "cluster",
      "built-in": "builtIn",
      part: undefined,
    } as const;
    const column = (survey.cluster && columns[survey.cluster.role]) ?? (isSearch ? "searchedService" : "service");
    const fitting = GENERATORS.filter((one) => one.weights[column] > 0 && one.countOpeningRuns(subject) > 0);
    if (fitting.length === 0) return [DENSE];
    // Races need no fault, so they come first. A service's simple findings should come before those of a dense storm.
    const phases = new Map([
      [LOAD, 0],
      [DENSE, column === "searchedService" ? 1.5 : 0.5],
    ]);
    return buildDeck(
      fitting,
      (one) => Math.ceil(one.weights[column] * (one === AIMED ? one.countOpeningRuns(subject) / FAMILIES : 1)),
      (generator) => phases.get(generator) ?? 0.5,
    );
  });
}

/** Splits `nightly-7` into its series and its number. Any other text stands for a number of its own. */
export function parseSeed(seed: string): { readonly prefix: string; readonly number: number } {
  const [, prefix = seed, digits] = /^(.*?)(\d{1,15})$/.exec(seed) ?? [];
  return { prefix, number: digits === undefined ? hashText(seed)[0] >>> 8 : Number(digits) };
}

export interface Turn extends Pick<Draw, "turn" | "offset"> {
  readonly generator: Generator;
}

/** The seeds 1, 2, … of any series go through the same generators. */
export function dealSeed(subject: Subject, seed: string): Turn {
  const deck = findDeck(subject);
  const { prefix, number } = parseSeed(seed);
  const { item, turn } = deal(deck, number === 0 ? deck.length - 1 : number - 1);
  return { generator: item, turn, offset: prefix === "" ? 0 : (hashText(prefix)[0] >>> 0) % 10_000 };
}

/** The number of seeds after which each family and each recipe has had a run. */
export function countOpeningSeeds(subject: Subject): number {
  const deck = findDeck(subject);
  const left = new Map(deck.map((generator) => [generator, generator.countOpeningRuns(subject)]));
  for (let count = 1; ; count++) {
    const { item, turn } = deal(deck, count - 1);
    if (turn + 1 >= (left.get(item) ?? 0)) left.delete(item);
    if (left.size === 0) return count;
  }
}
