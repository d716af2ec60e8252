import type { Micros } from "./record.ts";

/** Linux's `TCP_RTO_MAX`. */
export const PAUSE_MAX: Micros = 120_000_000;

/** The time at which TCP sends a segment again after these two attempts. It doubles its pause each time. */
export function predictRetransmission(previous: Micros, last: Micros): Micros {
  return last + Math.min(PAUSE_MAX, 2 * (last - previous));
}

/** glibc waits so long for each of the two attempts of a DNS look-up. */
export const LOOK_UP_RETRY: Micros = 5_000_000;
