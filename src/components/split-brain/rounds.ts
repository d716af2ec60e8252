/** Counts events that are at least `apartMs` apart. A busy application checks at every write, which must not count as many failures. */
export class Rounds {
  readonly #apartMs: number;
  #lastMs = -Infinity;
  #value = 0;

  constructor(apartMs: number) {
    this.#apartMs = apartMs;
  }
  get value(): number {
    return this.#value;
  }
  count(nowMs: number): void {
    if (nowMs - this.#lastMs < this.#apartMs) return;
    this.#lastMs = nowMs;
    this.#value++;
  }
  clear(): void {
    this.#lastMs = -Infinity;
    this.#value = 0;
  }
}
