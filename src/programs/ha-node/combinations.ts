import { LiteFSConfigError } from "../../ports/errors.ts";
import type { NodeEnv } from "../../ports/node.ts";
import type { PromotionPolicy } from "../../components/failover/promotion-guard.ts";
import { votersOf } from "../../components/raft/raft-config.ts";
import type { ResolvedHaNodeConfig } from "./config.ts";

/** Settings that depend on each other. */
export interface CombinedSettings {
  readonly election?: "raft" | "static" | "lease" | undefined;
  readonly durability?: "quorum" | "async" | undefined;
  readonly promotion?: PromotionPolicy | undefined;
  readonly leases?: "strict" | "off" | undefined;
  readonly halt?: object | undefined;
  readonly primary?: string | undefined;
  readonly leaseStore?: string | undefined;
}

/** A setting that contradicts another one. */
export interface Contradiction {
  readonly key: keyof CombinedSettings;
  /** Text after "expected". */
  readonly expected: string;
}

/** Finds settings that contradict each other. Scenarios and nodes both use it, so a scenario is refused before its run. */
export function contradictions(config: CombinedSettings): readonly Contradiction[] {
  const { election = "raft", durability = "quorum", halt, promotion, leases, primary, leaseStore } = config;
  const found: Contradiction[] = [];
  const expect = (key: Contradiction["key"], expected: string, isMet: boolean): void => {
    if (!isMet) found.push({ key, expected });
  };
  const isAsync = durability === "async";
  expect("halt", "durability: async beside it", halt === undefined || isAsync);
  if (election === "raft") return found;
  expect("election", `durability: async beside election: ${election}`, isAsync);
  if (election === "static") {
    expect("election", "primary: the node that leads, beside election: static", primary !== undefined);
    return found;
  }
  expect("election", "leaseStore: the node that keeps the lease, beside election: lease", leaseStore !== undefined);
  expect("promotion", "wait-out or isolate beside election: lease", promotion !== "immediate");
  expect("leases", "strict beside election: lease", leases !== "off");
  return found;
}

/** @throws {LiteFSConfigError} `HA_NODE_CONFIG` for a configuration that cannot work on this node. */
export function requirePossible(env: Pick<NodeEnv, "id" | "peers" | "watchdog">, config: ResolvedHaNodeConfig): void {
  const { election, durability, promotion, leases, primary, leaseStore, watchdogMs } = config;
  const refuse = (key: string, expected: string): never => {
    const facts = { election, durability, promotion, leases, primary, leaseStore, watchdogMs };
    throw new LiteFSConfigError("HA_NODE_CONFIG", `Invalid ${key}; expected ${expected}.`, facts);
  };
  const [first] = contradictions({
    ...config,
    primary: primary || undefined,
    leaseStore: leaseStore || undefined,
  });
  if (first !== undefined) refuse(first.key, first.expected);
  const members = votersOf(env.id, env.peers);
  if (election === "static" && !members.includes(primary))
    refuse(`primary "${primary}"`, `one of ${members.join(", ")}`);
  if (election === "lease" && members.includes(leaseStore))
    refuse(`leaseStore "${leaseStore}"`, "a Redis, not a node that wants the lease");
  if (watchdogMs > 0 && env.watchdog === undefined) refuse("watchdogMs", "0 on a machine without a watchdog");
}

/** Rules for the right to write that follow from a configuration. */
export interface WriteMode {
  /** Start of a new primary; `undefined` if a quorum commits, because its predecessor can then acknowledge nothing. */
  readonly promotion: PromotionPolicy | undefined;
  /** `off`: the marker on disk alone decides. */
  readonly leases: "strict" | "off";
  /** True if only a newer leadership ends the writes of a primary: `promotion: immediate`. */
  readonly isSticky: boolean;
}

export function writeModeOf({ durability, promotion, leases }: ResolvedHaNodeConfig): WriteMode {
  if (durability === "quorum") return { promotion: undefined, leases, isSticky: false };
  const isSticky = promotion === "immediate";
  return { promotion, leases: isSticky ? "off" : leases, isSticky };
}
