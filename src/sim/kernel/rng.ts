import seedrandom from "seedrandom";

/** Seeds are strings: `1` and `"1"` would differ in seedrandom, and large integers lose digits in YAML and on the command line. */
export const SEED_PATTERN = /^[0-9A-Za-z][0-9A-Za-z._-]{0,63}$/;

const TWO_32 = 4294967296;

/** Integers of a stream's state. */
const STATE = 4;

/**
 * Advances the sfc32 generator whose state is at this offset.
 *
 * @returns Uniform integer, 0…2^32−1.
 */
function nextUint32(states: Int32Array, at: number): number {
  const a = states[at] as number;
  const b = states[at + 1] as number;
  const c = states[at + 2] as number;
  const d = states[at + 3] as number;
  const sum = (((a + b) | 0) + d) | 0;
  states[at] = b ^ (b >>> 9);
  states[at + 1] = (c + (c << 3)) | 0;
  states[at + 2] = (((c << 21) | (c >>> 11)) + sum) | 0;
  states[at + 3] = (d + 1) | 0;
  return sum >>> 0;
}

/** True for `partsPerMillion` of 10^6 draws. Both sides are exact: they stay below 2^53. */
function isBelow(uint32: number, partsPerMillion: number): boolean {
  return uint32 * 1_000_000 < partsPerMillion * TWO_32;
}

/** Writes the initial state of a stream. */
function initState(states: Int32Array, at: number, key: Key): void {
  states.set(key, at);
  // sfc32 needs about a dozen rounds until every bit of the key reached every bit of the output.
  for (let i = 0; i < 15; i++) nextUint32(states, at);
}

type Key = readonly [number, number, number, number];

/** A named stream of random integers. Using one stream never shifts another. */
export class RngStream {
  readonly #state = new Int32Array(STATE);

  constructor(a: number, b: number, c: number, d: number) {
    initState(this.#state, 0, [a, b, c, d]);
  }

  /** Uniform integer, 0…2^32−1. */
  uint32(): number {
    return nextUint32(this.#state, 0);
  }

  /** Uniform integer, `min`…`max` inclusive; safe integers, `max − min` < 2^32. */
  integer(min: number, max: number): number {
    // One multiplication instead of a rejection loop: a fixed number of draws a call; the bias is below range / 2^32.
    return min + Math.floor((this.uint32() / TWO_32) * (max - min + 1));
  }

  /** True with a probability of `partsPerMillion` / 10^6. It consumes one number, even for 0 and 10^6. */
  chance(partsPerMillion: number): boolean {
    return isBelow(this.uint32(), partsPerMillion);
  }
}

/** Source of all randomness of a run. The seed gives a 128-bit key, and each name gives an independent stream. */
export class Rng {
  readonly #key: Key;
  readonly #streams = new Map<string, RngStream>();

  /** @param seed `[0-9A-Za-z][0-9A-Za-z._-]{0,63}` */
  constructor(seed: string) {
    if (!SEED_PATTERN.test(seed))
      throw new RangeError(
        `Invalid seed ${JSON.stringify(seed)}; expected 1 to 64 characters of [0-9A-Za-z._-], starting with a letter or digit.`,
      );
    // ARC4 repeats its key, so "1", "11" and "111" would be one seed. With its length and a colon in front no seed is a repetition.
    const source = seedrandom(`${seed.length}:${seed}`);
    this.#key = [source.int32(), source.int32(), source.int32(), source.int32()];
  }

  /** Returns the shared stream of a name, such as `"faults/cut"` or `"disk/n3"`. */
  stream(name: string): RngStream {
    let stream = this.#streams.get(name);
    if (stream === undefined) this.#streams.set(name, (stream = this.open(name)));
    return stream;
  }

  /** Creates a stream in its initial state, for a caller that is the only user of the name. */
  open(name: string): RngStream {
    return new RngStream(...this.deriveKey(name));
  }

  /** Derives the key of a named stream. */
  deriveKey(name: string): Key {
    const [a, b, c, d] = this.#key;
    const [h1, h2, h3, h4] = hashName(name);
    return [a ^ h1, b ^ h2, c ^ h3, d ^ h4];
  }
}

/**
 * An array of streams, such as one for each link, with their states in one buffer. Ten thousand objects would not fit
 * into the CPU cache. The numbers equal those of {@link Rng.open}.
 */
export class RngStreams {
  readonly #states: Int32Array;
  readonly #rng: Rng;
  readonly #nameOf: (index: number) => string;

  constructor(options: { rng: Rng; count: number; nameOf: (index: number) => string }) {
    this.#states = new Int32Array(options.count * STATE);
    this.#rng = options.rng;
    this.#nameOf = options.nameOf;
  }

  /** {@link RngStream.uint32} of one stream, which is initialised on first use. */
  uint32(index: number): number {
    const states = this.#states;
    const at = index * STATE;
    // The all-zero state marks an uninitialised stream.
    if (states[at] === 0 && states[at + 1] === 0 && states[at + 2] === 0 && states[at + 3] === 0)
      initState(states, at, this.#rng.deriveKey(this.#nameOf(index)));
    return nextUint32(states, at);
  }

  /** {@link RngStream.chance} of one stream. */
  chance(index: number, partsPerMillion: number): boolean {
    return isBelow(this.uint32(index), partsPerMillion);
  }
}

/** Four 32-bit hashes of a name; every unit reaches all four. */
function hashName(name: string): readonly [number, number, number, number] {
  let a = 0x243f6a88;
  let b = 0x85a308d3;
  let c = 0x13198a2e;
  let d = 0x03707344;
  for (let i = 0; i < name.length; i++) {
    const unit = name.charCodeAt(i);
    a = Math.imul(a ^ unit, 0x9e3779b1) ^ (b >>> 16);
    b = Math.imul(b ^ unit, 0x85ebca77) ^ (c >>> 15);
    c = Math.imul(c ^ unit, 0xc2b2ae3d) ^ (d >>> 14);
    d = Math.imul(d ^ unit, 0x27d4eb2f) ^ (a >>> 13);
  }
  return [a, b, c, d];
}
