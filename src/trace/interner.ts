const SLOTS = 256;
// Looked up once, see PlainHash.
const codeAt = Reflect.get(String.prototype, "charCodeAt");

/** Cache slot of a string. Names that end in different numbers below 100 get different slots. */
const findSlot = (text: string): number => {
  const { length } = text;
  if (length < 2) return length;
  return (length * 5 + codeAt.call(text, length - 1) + (codeAt.call(text, length - 2) << 4)) & (SLOTS - 1);
};

/**
 * Maps frequently used strings, such as node names and message types, to ids. A direct-mapped cache, indexed by length
 * and last characters, serves most lookups before the map.
 */
export class Interner {
  readonly #numbers = new Map<string, number>();
  readonly #texts = new Array<string>(SLOTS).fill("");
  readonly #found = new Int32Array(SLOTS).fill(-1);

  /** Id of a string; −1 for none. */
  get(text: string): number {
    const slot = findSlot(text);
    return this.#texts[slot] === text ? (this.#found[slot] as number) : this.#find(text, slot);
  }

  /** Assigns an id ≥ 0 to a new string. */
  set(text: string, number: number): void {
    this.#numbers.set(text, number);
    this.#find(text, findSlot(text));
  }

  #find(text: string, slot: number): number {
    const number = this.#numbers.get(text) ?? -1;
    this.#texts[slot] = text;
    this.#found[slot] = number;
    return number;
  }
}
