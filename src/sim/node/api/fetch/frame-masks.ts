// Node's `WebSocket` takes the mask of each frame from one pool, which all nodes and runs of a process share. So each frame gets
// another mask on its way out, from the random stream of its own process.

import type { Duplex } from "node:stream";
import type { Random } from "../../../../ports/random.ts";
import type { UndiciDispatcher } from "./own-undici.ts";

type OnUpgrade = (this: object, ...args: readonly unknown[]) => unknown;

const MASK_BYTES = 4;
/** In the second byte of a frame, these lengths announce a longer field (RFC 6455, §5.2). */
const LENGTH = { bits: 0x7f, inTwoBytes: 126, inEightBytes: 127 };

export function withOwnMasks(dispatcher: UndiciDispatcher, random: Random): UndiciDispatcher {
  return {
    dispatch(options, handler) {
      const onUpgrade = Reflect.get(handler, "onRequestUpgrade") as OnUpgrade;
      const onRequestUpgrade: OnUpgrade = function (...args) {
        remaskWrites(args.at(-1) as Duplex, new Remasker(random));
        return Reflect.apply(onUpgrade, this, args);
      };
      return dispatcher.dispatch(options, Object.assign(handler, { onRequestUpgrade }));
    },
  };
}

function remaskWrites(socket: Duplex, remasker: Remasker): void {
  const write = socket.write.bind(socket) as (...args: readonly unknown[]) => boolean;
  socket.write = (chunk: Uint8Array, ...rest: readonly unknown[]) => write(remasker.convert(chunk), ...rest);
}

/** Converts the writes of one socket. undici writes the head of a frame whole, with or without its payload. */
class Remasker {
  readonly #random: Random;
  /** The old mask XOR the new one. */
  readonly #difference = Buffer.alloc(MASK_BYTES);
  #payloadBytes = 0;
  #position = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  convert(chunk: Uint8Array): Buffer {
    const bytes = Buffer.from(chunk);
    let at = 0;
    while (at < bytes.length) {
      if (this.#position === this.#payloadBytes) at = this.#convertHead(bytes, at);
      else bytes[at] = bytes.readUInt8(at++) ^ this.#difference.readUInt8(this.#position++ % MASK_BYTES);
    }
    return bytes;
  }

  /** @returns the offset of the payload. */
  #convertHead(bytes: Buffer, start: number): number {
    let at = start + 2;
    this.#position = 0;
    this.#payloadBytes = bytes.readUInt8(start + 1) & LENGTH.bits;
    if (this.#payloadBytes === LENGTH.inTwoBytes) {
      this.#payloadBytes = bytes.readUInt16BE(at);
      at += 2;
    } else if (this.#payloadBytes === LENGTH.inEightBytes) {
      this.#payloadBytes = Number(bytes.readBigUInt64BE(at));
      at += 8;
    }
    const mask = this.#random.uint32();
    this.#difference.writeInt32BE(bytes.readInt32BE(at) ^ mask);
    return bytes.writeUInt32BE(mask, at);
  }
}
