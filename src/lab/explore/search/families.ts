import { hashText } from "../../../trace/hash.ts";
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

/** The family of a seed, by the number at its end. */
export function pickFamily(seed: string, available: readonly Family[]): Family {
  const round = ROUND.filter((family) => available.includes(family));
  const digits = /\d{1,15}$/.exec(seed)?.[0];
  const number = digits === undefined ? hashText(`family/${seed}`)[0] >>> 0 : Number(digits);
  return round[(number + round.length - 1) % round.length] ?? "no-faults";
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
