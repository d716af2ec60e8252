import type { NodeId } from "../../ports/node.ts";
import type { Micros } from "../../trace/record.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { LatencySpec } from "./distributions.ts";
import type { LinkState } from "../../trace/annotations.ts";

/** Properties of every link of the cluster without faults. */
export interface NetworkConfig {
  /** Duration of a DNS look-up; default none. */
  readonly dnsLatency?: LatencySpec;
  readonly latency: LatencySpec;
  /** Links with a latency of their own, in both directions. The last entry for a link counts. */
  readonly links?: readonly SiteLink[];
  /** Probabilities of a message, parts per million. */
  readonly lossPpm: number;
  readonly duplicatePpm: number;
  readonly reorderPpm: number;
  /** Extra delay of a reordered message, by which later ones overtake it. */
  readonly reorderBy: Micros;
}

/** The links between two sites. */
export interface SiteLink {
  readonly between: readonly [readonly NodeId[], readonly NodeId[]];
  readonly latency: LatencySpec;
}

/** A stale DNS entry. */
export interface StaleName {
  /** `undefined`: the name cannot be resolved. */
  readonly node: NodeId | undefined;
  /**
   * True if the node accepts messages addressed to another name. Otherwise it rejects them, as `TcpTransport` does.
   */
  readonly isTaken: boolean;
}

/** Effect of a fault on one directed link; several add up. */
export interface LinkEffect {
  /** Id of the fault, for records and for the name of its random streams. */
  readonly fault: string;
  /** Drops all messages, including those in flight. */
  readonly cut?: boolean;
  /** Drops new messages; those in flight arrive. */
  readonly blackhole?: boolean;
  /** Holds all messages. They arrive in send order when the last hold of the link ends. */
  readonly hold?: boolean;
  /**
   * Node that the sender reaches by the receiver's name; default: the receiver. The newest of several effects counts.
   */
  readonly resolvesTo?: StaleName;
  /** Extra delay of a message, µs ≥ 0. Drawn for every message sent while the effect lasts. */
  readonly extraLatency?: (random: RngStream) => Micros;
  readonly lossPpm?: number;
  /**
   * True if a message sent now is lost, in addition to {@link LinkEffect.lossPpm}; called once for each message, in
   * order of time.
   */
  readonly loses?: (random: RngStream, now: Micros) => boolean;
  readonly duplicatePpm?: number;
  readonly reorderPpm?: number;
  /** Share of corrupted messages. The frame checksum detects them, so they are dropped on arrival. */
  readonly corruptPpm?: number;
  /** Bandwidth; integer ≥ 1. */
  readonly bytesPerSecond?: number;
  /** Limit on the messages in flight; further ones are dropped. Integer ≥ 1. */
  readonly queueMax?: number;
  /** Default: the network's. */
  readonly reorderBy?: Micros;
  /** Counts one hit: a message that the effect changed, once for each kind of change. */
  touch(): void;
}

const ALWAYS_PPM = 1_000_000;

/** The state that each part of an effect gives its link, the most severe first. A new part does not compile without one. */
const STATES: Readonly<Record<Exclude<keyof LinkEffect, "fault" | "touch" | "reorderBy">, LinkState>> = {
  cut: "cut",
  blackhole: "cut",
  hold: "held",
  resolvesTo: "misrouted",
  lossPpm: "lossy",
  loses: "lossy",
  corruptPpm: "lossy",
  queueMax: "lossy",
  extraLatency: "slow",
  bytesPerSecond: "slow",
  reorderPpm: "slow",
  duplicatePpm: "duplicating",
};

export function findLinkState(effect: LinkEffect): LinkState {
  if (effect.lossPpm === ALWAYS_PPM || effect.corruptPpm === ALWAYS_PPM) return "cut";
  return Object.entries(STATES).find(([part]) => Boolean(effect[part as keyof typeof STATES]))?.[1] ?? "up";
}
