import type { NodeEnv } from "../../ports/node.ts";
import type { LocalCopy } from "./local-copy.ts";

/** Pause between two routine checks: at least so long, and so many times as long as the last check took. */
const PAUSE_MS_MIN = 30_000;
const PAUSE_FACTOR = 200;

/**
 * Notices changes of a running node's file that bypass its engine. It reads all pages as soon as the file's size or
 * times have changed, and at intervals for the faults of a disk.
 */
export class FileWatch {
  readonly #env: Pick<NodeEnv, "clock" | "log">;
  readonly #copy: LocalCopy;
  readonly #onChanged: () => void;
  #nextAtMs: number;

  constructor(env: Pick<NodeEnv, "clock" | "log">, copy: LocalCopy, onChanged: () => void) {
    this.#env = env;
    this.#copy = copy;
    this.#onChanged = onChanged;
    this.#nextAtMs = env.clock.monotonic() + PAUSE_MS_MIN;
  }

  tick(): void {
    const { clock } = this.#env;
    const copy = this.#copy;
    const startMs = clock.monotonic();
    if (!copy.isSealed || (startMs < this.#nextAtMs && !copy.file.isTouched)) return;
    void copy.file
      .verify()
      // The file may have been replaced or closed meanwhile; the next tick begins again.
      ?.catch(() => undefined)
      .then((isIntact) => {
        const nowMs = clock.monotonic();
        this.#nextAtMs = nowMs + Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * (nowMs - startMs));
        if (isIntact === false && copy.isSealed) this.#onChanged();
      });
  }
}
