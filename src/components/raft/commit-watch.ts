/**
 * Detects a leader that commits nothing although entries wait.
 *
 * Check-quorum does not detect this: small heartbeats are answered even if entries are lost or cannot be stored. The
 * followers still receive heartbeats and elect no other.
 *
 * @see hashicorp/raft#683, where such a leader's heartbeats are held back until it steps down.
 */
export class CommitWatch {
  readonly #patienceMs: number;
  #commitIndex = 0;
  #sinceMs: number;

  /** @param patienceMs  Maximum waiting time of the oldest entry while no other is committed. */
  constructor(patienceMs: number, now: number) {
    this.#patienceMs = patienceMs;
    this.#sinceMs = now;
  }

  /** True if nothing was committed for too long. Called at every heartbeat. */
  isStuck(
    { commitIndex, lastIndex }: { readonly commitIndex: number; readonly lastIndex: number },
    now: number,
  ): boolean {
    if (commitIndex === lastIndex || commitIndex !== this.#commitIndex) {
      this.#commitIndex = commitIndex;
      this.#sinceMs = now;
    }
    return now - this.#sinceMs >= this.#patienceMs;
  }
}
