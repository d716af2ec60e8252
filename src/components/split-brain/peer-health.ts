import type { Caches } from "../../ports/caches.ts";
import type { Clock } from "../../ports/clock.ts";
import { NodeMap } from "../../ports/node-map.ts";
import type { NodeId } from "../../ports/node.ts";
import type { HealthLevel } from "../../ports/split-brain.ts";

/**
 * Health reports of peers. They decide about the transfer of leadership, but never about the quorum: an unhealthy
 * voter remains a voter. Otherwise two halves could each exclude the other's unhealthy members and both be
 * majorities.
 */
export class PeerHealth {
  readonly #clock: Clock;
  readonly #maxAgeMs: number;
  readonly #heardAtMs: NodeMap<number>;
  /** Absent while every peer has only been healthy. */
  #levels: NodeMap<HealthLevel> | undefined;

  /** @param options.maxAgeMs  An older report counts for nothing. Default: three heartbeats. */
  constructor(options: {
    readonly clock: Clock;
    readonly heartbeatMs: number;
    readonly maxAgeMs?: number;
    readonly caches?: Caches | undefined;
  }) {
    this.#heardAtMs = new NodeMap(options.caches);
    this.#clock = options.clock;
    this.#maxAgeMs = options.maxAgeMs ?? 3 * options.heartbeatMs;
  }

  /** A peer has reported its health just now. */
  heard(peer: NodeId, level: HealthLevel): void {
    this.#heardAtMs.set(peer, this.#clock.monotonic());
    if (level !== "healthy") this.#levels ??= new NodeMap();
    this.#levels?.set(peer, level);
  }

  level(peer: NodeId): HealthLevel | "unknown" {
    const atMs = this.#heardAtMs.get(peer);
    if (atMs === undefined || this.#clock.monotonic() - atMs > this.#maxAgeMs) return "unknown";
    return this.#levels?.get(peer) ?? "healthy";
  }

  /** True if a peer may receive the leadership; false for an unhealthy or unknown one. */
  isTransferTarget(peer: NodeId): boolean {
    const level = this.level(peer);
    return level === "healthy" || level === "degraded";
  }
}

/** Health of a claim's sender. A healthy sender omits the field. */
export function claimedHealth(claim: { readonly [key: string]: unknown }): HealthLevel {
  const { health } = claim;
  return health === "degraded" || health === "unhealthy" ? health : "healthy";
}
