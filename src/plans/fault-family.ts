import type { SearchFamily } from "../sim/faults/actions.ts";
import type { FamilyName } from "../sim/faults/families.ts";
import type { FaultKinds } from "../sim/faults/registry.ts";

/** The kinds whose family is not that of the part which they affect, and the values of `how`. */
const FAMILY_OF_KIND: Readonly<Record<string, SearchFamily>> = {
  hold: "delays",
  delay: "delays",
  jitter: "delays",
  "disk-stuck": "delays",
  "disk-slow": "delays",
  reset: "losses",
  "half-open": "losses",
  blackhole: "losses",
  loss: "losses",
  duplicate: "losses",
  reorder: "delays",
  pause: "pauses",
  suspend: "pauses",
  partition: "partitions",
  flap: "partitions",
  refuse: "losses",
  "idle-drop": "losses",
  exec: "deployments",
  join: "deployments",
  leave: "deployments",
  stop: "deployments",
  crash: "power-loss",
  wipe: "power-loss",
  "disk-torn-write": "power-loss",
  "disk-lose-unsynced": "power-loss",
  /** The operator starts a member that has stopped because of its disk. */
  start: "errors",
  slow: "pauses",
};

const OF_PART: Readonly<Record<FamilyName, SearchFamily>> = {
  network: "losses",
  clocks: "clocks",
  processes: "kills",
  disks: "errors",
  services: "errors",
};

/** These change the load, and disturb nothing by themselves. */
const OF_LOAD = ["write-burst", "lull"];

/** The family that has all these faults. */
export function findFamily(
  faults: readonly { readonly kind: string; readonly how?: unknown }[],
  kinds: FaultKinds,
): SearchFamily {
  const familyOf = ({ kind, how }: (typeof faults)[number]): SearchFamily => {
    const { family = "services", actions, harm } = kinds.find(kind) ?? {};
    // A restart belongs to the family of the way in which it ends the process.
    const way = typeof how === "string" && kind !== "damage" ? how : kind;
    return FAMILY_OF_KIND[way] ?? actions?.[0]?.family ?? (harm === "delays" ? "delays" : OF_PART[family]);
  };
  const families = new Set(faults.filter(({ kind }) => !OF_LOAD.includes(kind)).map(familyOf));
  return families.size > 1 ? "mixed" : ([...families][0] ?? "no-faults");
}
