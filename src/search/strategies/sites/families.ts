import { hashText } from "../../../data/hash.ts";
import { SURVEY_SEED } from "../../../survey/survey.ts";
import { SEARCH_FAMILIES, type SearchFamily } from "../../../sim/faults/actions.ts";
import { FAMILY_CYCLE, FAMILY_CYCLE_WITH_COLLISIONS, FAMILY_CYCLE_WITH_SESSIONS } from "../shares.ts";

export const FAMILY_WORDS: Readonly<Record<SearchFamily, string>> = {
  "no-faults": "no fault",
  collisions: "concurrent requests",
  timers: "timers that fire after the clients have stopped",
  delays: "delays",
  losses: "lost requests and answers",
  errors: "errors of disks or other services",
  pauses: "pauses",
  partitions: "partitions",
  clocks: "clock steps",
  deployments: "deployments",
  kills: "kills",
  "power-loss": "a power loss",
  mixed: "several kinds of faults together",
};

export interface FamilyRun {
  readonly family: SearchFamily;
  /** Rises by one with each run of this family. */
  readonly ordinal: number;
  /** The same from 0, at the seed 1 of any prefix. */
  readonly turn: number;
}

/** What decides the cycle of families. */
interface SearchShape {
  readonly families: readonly SearchFamily[];
  readonly canClientsCollide: boolean;
  readonly hasSessions?: boolean;
}

/** Splits `nightly-7` into its series and its number. */
export function parseSeed(seed: string): { readonly prefix: string; readonly number: number | undefined } {
  const [, prefix = seed, digits] = /^(.*?)(\d{1,15})$/.exec(seed) ?? [];
  return { prefix, number: digits === undefined ? undefined : Number(digits) };
}

/**
 * The family of a seed.
 *
 * @param number  Of the run among those at sites; by default the number at the end of the seed.
 */
export function pickFamily(
  seed: string,
  { families: available, canClientsCollide, hasSessions = false }: SearchShape,
  number = parseSeed(seed).number,
): FamilyRun {
  if (seed === SURVEY_SEED) return { family: "no-faults", ordinal: 0, turn: 0 };
  const usualCycle = hasSessions ? FAMILY_CYCLE_WITH_SESSIONS : FAMILY_CYCLE;
  const wholeCycle = canClientsCollide ? FAMILY_CYCLE_WITH_COLLISIONS : usualCycle;
  const cycle = wholeCycle.filter((family) => available.includes(family));
  const { prefix } = parseSeed(seed);
  // Each series of seeds begins elsewhere in the targets of a family.
  const offset = prefix === "" ? 0 : (hashText(`search/${prefix}`)[0] >>> 0) % 10_000;
  // The seed 1 is the start of the second cycle, so that the seed 0 has an index too.
  const index = number === undefined ? offset : number + cycle.length - 1;
  const position = index % cycle.length;
  const family = cycle[position] ?? "no-faults";
  const runsPerCycle = cycle.filter((one) => one === family).length;
  const earlierInCycle = cycle.slice(0, position).filter((one) => one === family).length;
  const earlierRuns = Math.floor(index / cycle.length) * runsPerCycle + earlierInCycle;
  return { family, ordinal: offset + earlierRuns, turn: Math.max(0, earlierRuns - runsPerCycle) };
}

export function compareFamilies(first: SearchFamily, second: SearchFamily): number {
  return SEARCH_FAMILIES.indexOf(first) - SEARCH_FAMILIES.indexOf(second);
}
