/** Counts writes that were let in and have no answer yet. */
export class InFlight {
  #count = 0;
  #onDrained: (() => void)[] = [];

  begin(): void {
    this.#count++;
  }
  end(): void {
    if (--this.#count === 0) for (const resolve of this.#onDrained.splice(0)) resolve();
  }

  /** Resolves when every write that was let in has its answer. */
  drained(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#count === 0) resolve();
      else this.#onDrained.push(resolve);
    });
  }
}
