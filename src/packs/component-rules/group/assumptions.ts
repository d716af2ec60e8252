// What the rules about a replicated group take for granted.
import type { Assumption, Exposure } from "../../../lab/checkers/assumption.ts";
import type { Micros } from "../../../trace/record.ts";
import type { DisturbanceSpan } from "../../../results/verdict.ts";
import { RHO_PPM, type Cluster } from "./cluster.ts";
import { clusterOf } from "./rule.ts";

/** For a limit on the time in which a node must react. */
export const ON_TIME: Assumption = {
  text: "While a node must react in time, no fault delays it or its messages, and its clock runs within 1 % of the true rate.",
  brokenBy: ["delay", "clock-rate"],
};

/** @param from  When the node's time to react began. Default: only the moment of the violation counts. */
export function exposeToDelays(node: string, from?: Micros): Exposure {
  return { assumption: ON_TIME, nodes: [node], canCause: isBeyondTolerance, ...(from !== undefined && { from }) };
}

/** For single violations that depend on leases; see {@link findLeaseClocks}. */
export const LEASE_CLOCKS: Assumption = {
  text: "During a lease and the one before it, the clocks of the members and of the lease's store run within 1 % of the true rate.",
  brokenBy: ["clock-rate"],
};

/** A slow clock has stretched one lease, and the harm may show only in the next. */
export function findLeaseClocks(cluster: Cluster, time: Micros): Omit<Exposure, "assumption"> {
  const nodes = [...cluster.ids, ...cluster.leaseStores];
  return { nodes, from: time - 2 * findLongestLease(cluster), canCause: isBeyondTolerance };
}

/** For a rule whose every violation depends on the clocks of leases. */
function assumeLeaseClocks(applies: (cluster: Cluster) => boolean): Assumption {
  const findExposure: Assumption["findExposure"] = ({ time }, views) =>
    applies(clusterOf(views)) ? findLeaseClocks(clusterOf(views), time) : undefined;
  return { ...LEASE_CLOCKS, findExposure };
}

/** For rules about reads. An old leader with a slow clock takes its lease to be valid for too long, and reads old values. */
export const DATABASE_CLOCKS = assumeLeaseClocks((cluster) => cluster.has("database"));

/** The ways in which two correct nodes can hold a lease at once. A rule that declares them requests the view `SERVER_LOSSES`. */
export const LEASE_ASSUMPTIONS: readonly Assumption[] = [
  assumeLeaseClocks((cluster) => cluster.usesLeases && (!cluster.isService || cluster.has("raft"))),
  {
    text: "A store remembers a lease until it ends, and its clock does not jump in that time.",
    brokenBy: ["process-end", "lost-writes", "two-primaries", "clock-step"],
    findExposure({ time }, views) {
      const cluster = clusterOf(views);
      if (!cluster.usesLeases) return undefined;
      const from = time - findLongestLease(cluster);
      // The leases of a store that is still down have ended like any other.
      return { nodes: [...cluster.leaseStores], from, canCause: (disturbance) => disturbance.from >= from };
    },
  },
];

function findLongestLease({ settings }: Cluster): Micros {
  const longest = 1_000 * Math.max(...settings.map(({ leaseMs }) => leaseMs));
  return Math.ceil((longest * (1_000_000 + RHO_PPM)) / 1_000_000);
}

function isBeyondTolerance({ ppm }: DisturbanceSpan): boolean {
  return ppm === undefined || Math.abs(ppm) > RHO_PPM;
}
