// Has a cluster one leader, and how long does its replacement take? A probe cuts the leader off, and reports the signs that follow.
//
//   cut ── 1 s ──▶ a follower complains ── 1 s ──▶ it has the role of a leader ── 9 s ──▶ it acknowledges a write
//
// Any of these signs may scale a fault. Only the write is a failover, so only the write may set a bound on writes.
import type { Writers } from "../lab/checkers/facts.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { LeaderEvidence } from "../topology/leadership.ts";
import type { Micros } from "../trace/record.ts";
import { shortSeconds } from "../text/words.ts";
import type { LoadModel } from "./calm-load.ts";
import type { Fact } from "./model.ts";

/** A cluster that goes on so soon did not have to replace a node. */
export const FAILOVER_MIN: Micros = 150_000;

/** The times from the cut to each sign that the other nodes go on. */
export interface TakeoverSigns {
  /** An unusual step. */
  reaction?: Micros | undefined;
  role?: Micros | undefined;
  /** The acknowledgement of a write that began after the cut. */
  write?: Micros | undefined;
}

/** Plain data. */
export interface Leadership {
  /** How to find the node at which faults aim. The busiest of several shards has such evidence too. Absent if no node stands out. */
  readonly evidence?: LeaderEvidence;
  /** True if that node leads the whole cluster. */
  readonly hasLeader?: boolean;
  /** The time until another node acknowledged a write. Absent without a leader, and if none did. */
  readonly failover?: Micros;
  /** The time until the strongest sign, which may be no write. It only scales faults. */
  readonly takeover?: Micros;
  /** True if the others acknowledged writes during the cut. */
  readonly survivesCut?: boolean;
}

/** The model of the first load whose clients ask these nodes. */
export function findLoad(loads: readonly LoadModel[] | undefined, nodes: readonly string[]): LoadModel | undefined {
  return loads?.find((load) => load.nodes.length > 1 && load.nodes.some((node) => nodes.includes(node)));
}

export function areShared(writers: Writers | undefined): boolean {
  return writers === "all" || writers === "per-key";
}

/** @param seen  The strongest evidence in the records of the probe before its cut. */
export function chooseEvidence(
  seen: LeaderEvidence | undefined,
  load: LoadModel | undefined,
): LeaderEvidence | undefined {
  if (seen === "role" || load?.writers.value !== "one") return seen;
  return load.doStandbysRefuse ? "acknowledgements" : "messages";
}

export function inferLeadership(
  { reaction, role, write }: TakeoverSigns,
  { evidence, load }: { readonly evidence: LeaderEvidence | undefined; readonly load: LoadModel | undefined },
): Leadership {
  const hasLeader = evidence === "role" || (evidence !== undefined && !areShared(load?.writers.value));
  const takeover = role ?? write ?? reaction ?? 0;
  return {
    ...(evidence && { evidence }),
    hasLeader,
    ...(hasLeader && write !== undefined && write >= FAILOVER_MIN && { failover: write }),
    ...(takeover >= FAILOVER_MIN && { takeover }),
    survivesCut: write !== undefined,
  };
}

/** The time after which a cluster with a leader acknowledges writes again. */
export function findFailover({ checks }: Scenario, { hasLeader, failover }: Leadership = {}): Fact<Micros> {
  const bounds = [checks].flat().flatMap((entry) => (typeof entry === "string" ? [] : Object.entries(entry)));
  const [, given = {}] = bounds.find(([name]) => name === "fails-over") ?? [];
  if ("bound" in given && typeof given.bound === "number")
    return {
      source: "declared",
      value: given.bound,
      evidence: `the bound of fails-over is ${shortSeconds(given.bound)}`,
    };
  if (failover !== undefined) {
    const evidence = `${shortSeconds(failover)} from a cut to the next acknowledged write`;
    return { source: "measured", value: failover, evidence };
  }
  const reason =
    hasLeader === true ? "no other node acknowledged a write after the leader was cut off" : "no node leads";
  return { source: "unknown", reason };
}
