/** Bytes of a transaction log's file, by what they hold. Decides when the file is worth a rewrite. */
export class LogSpace {
  /** Bytes of the first 0, 1, 2, … transactions. */
  readonly #sums = [0];
  #otherBytes = 0;

  /** Counts the next frame of the file. */
  add(bytes: number, isTransaction: boolean): void {
    if (isTransaction) this.#sums.push((this.#sums.at(-1) as number) + bytes);
    else this.#otherBytes += bytes;
  }

  /** True if at least half of the file is not among its last `keptCount` transactions. */
  isHalfObsolete(keptCount: number): boolean {
    const expiredBytes = this.#sums.at(-1 - keptCount) as number;
    const keptBytes = (this.#sums.at(-1) as number) - expiredBytes;
    return expiredBytes + this.#otherBytes >= keptBytes;
  }
}
