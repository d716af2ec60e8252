const HOLD_DOWN_MS_MAX = 60_000;

/**
 * Decides when a fenced node takes part again: after 2·ET of quorum. A hold-down keeps a flapping link from causing one election after
 * another.
 */
export class Reintegration {
  readonly #electionTimeoutMs: number;
  #quorumSinceMs = -1;
  #holdDownMs: number;
  #reintegratedAtMs = -1;

  constructor(electionTimeoutMs: number) {
    this.#electionTimeoutMs = electionTimeoutMs;
    this.#holdDownMs = 5 * electionTimeoutMs;
  }

  /** Notes that the quorum is lost or unknown. */
  lost(): void {
    this.#quorumSinceMs = -1;
  }

  /** Notes a quorum at `nowMs`. @returns whether it has lasted for 2·ET. */
  seen(nowMs: number): boolean {
    if (this.#quorumSinceMs < 0) this.#quorumSinceMs = nowMs;
    return nowMs - this.#quorumSinceMs >= 2 * this.#electionTimeoutMs;
  }

  /** Notes that the node is back. @returns the time for which it must not campaign, ms. It doubles while the node keeps being fenced. */
  done(nowMs: number): number {
    const isFlapping = this.#reintegratedAtMs >= 0 && nowMs - this.#reintegratedAtMs < 2 * this.#holdDownMs;
    this.#holdDownMs = isFlapping ? Math.min(2 * this.#holdDownMs, HOLD_DOWN_MS_MAX) : 5 * this.#electionTimeoutMs;
    this.#reintegratedAtMs = nowMs;
    return this.#holdDownMs;
  }
}
