import type { Clock } from "../../ports/clock.ts";
import type { NodeId } from "../../ports/node.ts";

/** Offset of this node's wall clock from a peer's, with its maximum error. */
interface Reading {
  readonly offsetMs: number;
  readonly errorMs: number;
  readonly atMs: number;
}

/**
 * Compares this node's wall clock with those of its peers. Their answers include a reading from some moment of the
 * round trip, so half of that is the error. The reference is the middle of all clocks, including this node's own. Of
 * three clocks, only the node with the wrong one reports an offset.
 */
export class ClockOffset {
  readonly #clock: Clock;
  readonly #membersCount: number;
  readonly #maxAgeMs: number;
  readonly #readings = new Map<NodeId, Reading>();

  /** @param options.membersCount  Nodes of the cluster, this one included. @param options.maxAgeMs  An older answer counts for nothing. */
  constructor(options: { readonly clock: Clock; readonly membersCount: number; readonly maxAgeMs: number }) {
    this.#clock = options.clock;
    this.#membersCount = options.membersCount;
    this.#maxAgeMs = options.maxAgeMs;
  }

  /** An answer arrived just now, `roundTripMs` after it was asked for, by the monotonic clock. */
  heard(peer: NodeId, wallMs: number, roundTripMs: number): void {
    const errorMs = roundTripMs / 2;
    const offsetMs = this.#clock.wall() - wallMs - errorMs;
    this.#readings.set(peer, { offsetMs, errorMs, atMs: this.#clock.monotonic() });
  }

  /**
   * Minimum offset of this node's wall clock from the middle one of the cluster, ms; negative if it is behind. 0
   * while fewer than a majority of the clocks are known, because those may be wrong.
   */
  get offsetMs(): number {
    const oldest = this.#clock.monotonic() - this.#maxAgeMs;
    const fresh = [...this.#readings.values()].filter(({ atMs }) => atMs >= oldest).map(certain);
    if ((fresh.length + 1) * 2 <= this.#membersCount) return 0;
    const all = [...fresh, 0].sort((a, b) => a - b);
    const low = all[(all.length - 1) >> 1] ?? 0;
    const high = all[all.length >> 1] ?? 0;
    // Between two middle values the smaller one counts, because half of the clocks prove nothing.
    return Math.abs(low) < Math.abs(high) ? low : high;
  }
}

/** Part of an offset that the round trip cannot explain. */
function certain({ offsetMs, errorMs }: Reading): number {
  const size = Math.abs(offsetMs) - errorMs;
  return size <= 0 ? 0 : offsetMs < 0 ? -size : size;
}
