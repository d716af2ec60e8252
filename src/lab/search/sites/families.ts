import { hashText } from "../../../trace/hash.ts";
import { SURVEY_SEED } from "../../plan/survey.ts";
import type { FaultInput } from "../../scenario/model.ts";
import { SEARCH_FAMILIES, type SearchFamily } from "../../../sim/faults/actions.ts";
import type { FaultKinds } from "../../../sim/faults/registry.ts";

/** Seeds 1, 2, … take these families in turn: each once from mild to harsh, then those that find most. */
const ROUND: readonly SearchFamily[] = [
  ...SEARCH_FAMILIES,
  ...(["delays", "losses", "kills", "mixed", "delays", "pauses", "kills", "mixed"] as const),
  ...(["no-faults", "delays", "losses", "kills", "mixed"] as const),
];

export const FAMILY_WORDS: Readonly<Record<SearchFamily, string>> = {
  "no-faults": "no fault",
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
}

/** The family of a seed, by the number at its end. */
export function pickFamily(seed: string, available: readonly SearchFamily[]): FamilyRun {
  if (seed === SURVEY_SEED) return { family: "no-faults", ordinal: 0 };
  const round = ROUND.filter((family) => available.includes(family));
  const [, prefix = seed, digits] = /^(.*?)(\d{1,15})$/.exec(seed) ?? [];
  const start = prefix === "" ? 0 : (hashText(`search/${prefix}`)[0] >>> 0) % 10_000;
  const index = digits === undefined ? start : Number(digits) + round.length - 1;
  const family = round[index % round.length] ?? "no-faults";
  const count = (families: readonly SearchFamily[]): number => families.filter((one) => one === family).length;
  const ordinal = Math.floor(index / round.length) * count(round) + count(round.slice(0, index % round.length));
  return { family, ordinal: start + ordinal };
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
