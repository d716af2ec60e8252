import type { Random } from "../../../../ports/random.ts";

/** Random values in the shapes that Node's API has, from the stream of one process. */
export class RandomSource {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Uniform, 0 ≤ x < 1, in steps of 2^−53. */
  float(): number {
    const high = this.#random.uint32() >>> 5;
    const low = this.#random.uint32() >>> 6;
    return (high * 67_108_864 + low) / 9_007_199_254_740_992;
  }

  /** Fills a view, or a part of it. @param from  In bytes, as `count`. */
  fill<View extends ArrayBufferView | ArrayBufferLike>(view: View, from = 0, count = view.byteLength - from): View {
    const bytes = ArrayBuffer.isView(view)
      ? new Uint8Array(view.buffer, view.byteOffset + from, count)
      : new Uint8Array(view, from, count);
    for (let i = 0; i < count; i += 4) {
      let word = this.#random.uint32();
      for (let j = i; j < Math.min(i + 4, count); j++, word >>>= 8) bytes[j] = word & 255;
    }
    return view;
  }

  bytes(count: number): Buffer {
    return this.fill(Buffer.alloc(count));
  }

  /** @param head  Fixed first bytes. */
  uuid(version: number, head: readonly number[] = []): string {
    const bytes = this.bytes(16);
    bytes.set(head);
    bytes[6] = ((bytes[6] as number) & 0x0f) | (version << 4);
    bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
    const hex = bytes.toString("hex");
    return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
  }
}
