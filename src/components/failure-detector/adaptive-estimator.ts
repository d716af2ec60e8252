import type { Estimator } from "./failure-detector-port.ts";

/**
 * Available for one election timeout and one slow round trip, which is estimated as in TCP (RFC 6298), but for 1.5 election timeouts
 * at most. Suspicion is the age divided by that limit.
 *
 * Round trips say nothing about lost pings. The election timeout allows for those, as it does for a leader's heartbeats.
 */
export class AdaptiveEstimator implements Estimator {
  readonly threshold = 1;
  lastMs = -1;
  readonly #minMs: number;
  readonly #maxMs: number;
  #smoothedMs = -1;
  #variationMs = 0;

  constructor(options: { heartbeatMs: number; electionTimeoutMs: number }) {
    this.#minMs = options.electionTimeoutMs;
    this.#maxMs = 1.5 * options.electionTimeoutMs;
  }
  heartbeat(nowMs: number, roundTripMs: number): void {
    this.lastMs = nowMs;
    if (this.#smoothedMs < 0) {
      this.#smoothedMs = roundTripMs;
      this.#variationMs = roundTripMs / 2;
      return;
    }
    this.#variationMs = 0.75 * this.#variationMs + 0.25 * Math.abs(this.#smoothedMs - roundTripMs);
    this.#smoothedMs = 0.875 * this.#smoothedMs + 0.125 * roundTripMs;
  }
  phi(nowMs: number): number {
    return this.lastMs < 0 ? Infinity : (nowMs - this.lastMs) / this.limitMs;
  }
  /** Age at which the peer becomes unavailable. */
  get limitMs(): number {
    const slowRoundTripMs = Math.max(0, this.#smoothedMs + 4 * this.#variationMs);
    return Math.min(this.#minMs + slowRoundTripMs, this.#maxMs);
  }
}
