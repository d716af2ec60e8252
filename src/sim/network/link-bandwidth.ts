import type { Message } from "../../ports/transport.ts";
import type { Micros } from "../../trace/record.ts";
import { SECOND } from "../../text/units.ts";

/** Length and checksum of a frame. */
const HEAD_BYTES = 8;
/** IPv4 and TCP headers, without options; UDP is charged the same. */
const PACKET_HEAD_BYTES = 40;

/** Bandwidth limit of a link: messages are transmitted one after the other. */
export class LinkBandwidth {
  readonly #bytesPerSecond: number;
  /** End of the transmission of all queued messages. */
  #freeAt: Micros = 0;

  /** @param bytesPerSecond integer ≥ 1 */
  constructor(bytesPerSecond: number) {
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Queues a message. @returns its queueing and transmission delay, µs ≥ 1. */
  take(bytes: number, now: Micros): Micros {
    const from = this.#freeAt > now ? this.#freeAt : now;
    this.#freeAt = from + Math.ceil((bytes * SECOND) / this.#bytesPerSecond);
    return this.#freeAt - now;
  }
}

/** Size of a message on the wire: one byte for each UTF-16 unit of its JSON, plus the frame header. A packet has its payload and headers. */
export function measureWireBytes(message: Message): number {
  const { type, sport, data } = message;
  if (typeof sport === "number" && /^(?:tcp|udp)\b/.test(type))
    return (typeof data === "string" ? data.length : 0) + PACKET_HEAD_BYTES;
  return JSON.stringify(message).length + HEAD_BYTES;
}
