import { ACK_DELAY_MS } from "./segment.ts";

/** Linux's `TCP_RTO_MIN` and `TCP_RTO_MAX`, ms. */
const RTO_MIN_MS = 200;
const RTO_MAX_MS = 120_000;
/** A tick of a kernel with `CONFIG_HZ=250`. */
const JIFFY_MS = 4;
/** Linux acknowledges every second segment at once. A simulated receiver delays all ACKs, and its links reorder more than real ones. */
const ACK_ALLOWANCE_MS = 2 * ACK_DELAY_MS;

/** The estimator of RFC 6298, and the timeouts that follow from it, in whole milliseconds. */
export class RoundTripTime {
  /** §2.1: one second before the first sample. */
  #rtoMs = 1_000;
  /** SRTT, in eighths of a millisecond; −1 before the first sample. */
  #srtt = -1;
  /** RTTVAR, in quarters of a millisecond. */
  #rttvar = 0;

  /** The retransmission timeout. @param backoff  Number of timeouts; each doubles the time (§5.5). */
  findTimeoutMs(backoff: number): number {
    return Math.min(RTO_MAX_MS, this.#rtoMs * (1 << Math.min(backoff, 10)));
  }

  /** The time after which the ACK of several segments is overdue: two round trips (RFC 8985, §7.2), and our allowance. */
  get overdueMs(): number {
    return this.#srtt < 0 ? this.#rtoMs : Math.min(this.#rtoMs, (this.#srtt >> 2) + ACK_ALLOWANCE_MS);
  }

  /** The timeout after a probe that waited for {@link RoundTripTime.overdueMs}. It ends when it would without our allowance. */
  get timeoutAfterProbeMs(): number {
    return this.#rtoMs - ACK_ALLOWANCE_MS;
  }

  addSample(roundTripMs: number): void {
    if (this.#srtt < 0) {
      this.#srtt = roundTripMs * 8;
      this.#rttvar = roundTripMs * 2;
    } else {
      const error = roundTripMs - (this.#srtt >> 3);
      this.#srtt += error;
      this.#rttvar += Math.abs(error) - (this.#rttvar >> 2);
    }
    const exactMs = (this.#srtt >> 3) + Math.max(RTO_MIN_MS, this.#rttvar);
    // Linux rounds up to ticks. Its timer wheel then fires 3 to 4 % late on average, for which two more ticks stand.
    this.#rtoMs = Math.min(RTO_MAX_MS, (Math.ceil(exactMs / JIFFY_MS) + 2) * JIFFY_MS);
  }
}
