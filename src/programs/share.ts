import type { Random } from "../ports/random.ts";
import type { Message } from "../ports/transport.ts";

export const ALL_PPM = 1_000_000;

/** Share of the requests to which an order applies, in parts per million. */
export function shareOf(order: Message): number {
  const { sharePpm } = order;
  return typeof sharePpm === "number" ? sharePpm : ALL_PPM;
}

/** Decides whether one request belongs to the share. A share of all draws no random number. */
export function isInShare(sharePpm: number, random: Random): boolean {
  return sharePpm >= ALL_PPM || random.integer(0, ALL_PPM - 1) < sharePpm;
}
