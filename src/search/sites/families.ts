import { hashText } from "../../trace/hash.ts";
import { SURVEY_SEED } from "../plan/survey.ts";
import type { FaultInput } from "../../lab/scenario/model.ts";
import { SEARCH_FAMILIES, type SearchFamily } from "../../sim/faults/actions.ts";
import type { FaultKinds } from "../../sim/faults/registry.ts";

/** Seeds 1, 2, … take these families in turn: each once from mild to harsh, then those that find most. */
const ROUND: readonly SearchFamily[] = [
  ...(["no-faults", "collisions", "delays", "losses", "errors", "pauses", "partitions", "clocks"] as const),
  ...(["deployments", "kills", "power-loss", "mixed", "delays", "losses", "kills", "mixed", "delays"] as const),
  ...(["pauses", "kills", "mixed", "no-faults", "timers", "delays", "losses", "kills", "mixed", "timers"] as const),
];

/** Where clients can collide, races come first: more than a third of the runs have collisions or delays alone. */
const RACES_FIRST: readonly SearchFamily[] = [
  ...(["collisions", "delays", "losses", "collisions", "pauses", "errors", "delays", "kills"] as const),
  ...(["collisions", "partitions", "clocks", "deployments", "delays", "power-loss", "mixed", "collisions"] as const),
  ...(["timers", "losses", "delays", "kills", "mixed", "collisions", "pauses", "losses"] as const),
  ...(["delays", "kills", "errors", "mixed", "no-faults", "delays", "timers", "power-loss"] as const),
];

export const FAMILY_WORDS: Readonly<Record<SearchFamily, string>> = {
  "no-faults": "no fault",
  collisions: "requests at one moment",
  timers: "timers that fire after the clients have stopped",
  delays: "delays",
  losses: "lost requests and answers",
  errors: "errors of other services",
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

/** The family of a seed, by the number at its end. */
export function pickFamily(
  seed: string,
  { families: available, canClientsCollide }: { families: readonly SearchFamily[]; canClientsCollide: boolean },
): FamilyRun {
  if (seed === SURVEY_SEED) return { family: "no-faults", ordinal: 0, turn: 0 };
  const round = (canClientsCollide ? RACES_FIRST : ROUND).filter((family) => available.includes(family));
  const [, prefix = seed, digits] = /^(.*?)(\d{1,15})$/.exec(seed) ?? [];
  const start = prefix === "" ? 0 : (hashText(`search/${prefix}`)[0] >>> 0) % 10_000;
  const index = digits === undefined ? start : Number(digits) + round.length - 1;
  const family = round[index % round.length] ?? "no-faults";
  const count = (families: readonly SearchFamily[]): number => families.filter((one) => one === family).length;
  const ordinal = Math.floor(index / round.length) * count(round) + count(round.slice(0, index % round.length));
  return { family, ordinal: start + ordinal, turn: Math.max(0, ordinal - count(round)) };
}

export function compareFamilies(first: SearchFamily, second: SearchFamily): number {
  return SEARCH_FAMILIES.indexOf(first) - SEARCH_FAMILIES.indexOf(second);
}

const KINDS: Readonly<Record<string, SearchFamily>> = {
  hold: "delays",
  delay: "delays",
  jitter: "delays",
  "disk-stuck": "delays",
  "disk-slow": "delays",
  reset: "losses",
  blackhole: "losses",
  loss: "losses",
  pause: "pauses",
  partition: "partitions",
  flap: "partitions",
  skew: "clocks",
  step: "clocks",
  drift: "clocks",
  stop: "deployments",
  kill: "kills",
  crash: "power-loss",
};

/** The family that has all these faults. */
export function findFamily(faults: readonly FaultInput[], kinds: FaultKinds): SearchFamily {
  const families = new Set(
    faults.map(
      (fault) =>
        KINDS["how" in fault ? String(fault.how) : fault.kind] ??
        kinds.find(fault.kind)?.actions?.[0]?.family ??
        "mixed",
    ),
  );
  return families.size > 1 ? "mixed" : ([...families][0] ?? "no-faults");
}
