import { hashText } from "../../../trace/hash.ts";
import { SURVEY_SEED } from "../../plan/survey.ts";
import { FAMILIES, type Family } from "../../scenario/explore-schema.ts";
import type { FaultInput } from "../../scenario/model.ts";

/** Seeds 1, 2, … take these families in turn: each once from mild to harsh, then those that find most. */
const ROUND: readonly Family[] = [
  ...FAMILIES,
  ...(["delays", "losses", "kills", "mixed", "delays", "pauses", "kills", "mixed"] as const),
  ...(["no-faults", "delays", "losses", "kills", "mixed"] as const),
];

export const FAMILY_WORDS: Readonly<Record<Family, string>> = {
  "no-faults": "no fault",
  delays: "delays",
  losses: "lost requests and answers",
  pauses: "pauses",
  partitions: "partitions",
  clocks: "clock steps",
  deployments: "deployments",
  kills: "kills",
  "power-loss": "a power loss",
  mixed: "several kinds of faults together",
};

export interface Turn {
  readonly family: Family;
  /** Rises by one with each run of this family. */
  readonly ordinal: number;
}

/** The family of a seed, by the number at its end. */
export function pickTurn(seed: string, available: readonly Family[]): Turn {
  if (seed === SURVEY_SEED) return { family: "no-faults", ordinal: 0 };
  const round = ROUND.filter((family) => available.includes(family));
  const [, prefix = seed, digits] = /^(.*?)(\d{1,15})$/.exec(seed) ?? [];
  const start = prefix === "" ? 0 : (hashText(`search/${prefix}`)[0] >>> 0) % 10_000;
  const index = digits === undefined ? start : Number(digits) + round.length - 1;
  const family = round[index % round.length] ?? "no-faults";
  const count = (families: readonly Family[]): number => families.filter((one) => one === family).length;
  const ordinal = Math.floor(index / round.length) * count(round) + count(round.slice(0, index % round.length));
  return { family, ordinal: start + ordinal };
}

export function compareFamilies(first: Family, second: Family): number {
  return FAMILIES.indexOf(first) - FAMILIES.indexOf(second);
}

const KINDS: Readonly<Record<string, Family>> = {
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
export function findFamily(faults: readonly FaultInput[]): Family {
  const families = new Set(faults.map((fault) => KINDS["how" in fault ? String(fault.how) : fault.kind] ?? "mixed"));
  return families.size > 1 ? "mixed" : ([...families][0] ?? "no-faults");
}
