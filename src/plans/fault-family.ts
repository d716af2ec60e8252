import type { FaultInput } from "../lab/scenario/model.ts";
import type { SearchFamily } from "../sim/faults/actions.ts";
import type { FaultKinds } from "../sim/faults/registry.ts";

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
  skew: "clocks",
  exec: "deployments",
  join: "deployments",
  leave: "deployments",
  step: "clocks",
  drift: "clocks",
  stop: "deployments",
  kill: "kills",
  crash: "power-loss",
  "disk-torn-write": "power-loss",
  "disk-full": "errors",
  "disk-fsync-fails": "errors",
  "bit-rot": "errors",
  damage: "errors",
};

/** The family that has all these faults. */
export function findFamily(faults: readonly FaultInput[], kinds: FaultKinds): SearchFamily {
  const familyOf = (fault: FaultInput): SearchFamily => {
    // A restart belongs to the family of the way in which it ends the process.
    const kind = "how" in fault && fault.kind !== "damage" ? String(fault.how) : fault.kind;
    return FAMILY_OF_KIND[kind] ?? kinds.find(fault.kind)?.actions?.[0]?.family ?? "mixed";
  };
  // A burst is load, and disturbs nothing by itself.
  const families = new Set(faults.filter(({ kind }) => kind !== "write-burst").map(familyOf));
  return families.size > 1 ? "mixed" : ([...families][0] ?? "no-faults");
}
