import type { NodeEnv } from "../../../ports/node.ts";
import { DELAY_MS_MAX } from "../../../ports/timers.ts";

export type PauseMode = "write" | "all";

/** The state of `CLIENT PAUSE`. */
export class Pause {
  mode: PauseMode | undefined;
  readonly #env: Pick<NodeEnv, "clock">;
  readonly #timer;
  #endMs = 0;
  #postponed: (() => void)[] = [];

  /** @param onEnd  Called after the postponed commands have run. */
  constructor(env: Pick<NodeEnv, "clock" | "timers">, onEnd: () => void) {
    this.#env = env;
    this.#timer = env.timers.create("client pause", () => {
      this.mode = undefined;
      const postponed = this.#postponed;
      this.#postponed = [];
      for (const resume of postponed) resume();
      onEnd();
    });
  }

  /** The later end and the stricter mode of two pauses hold. */
  begin(ms: number, mode: PauseMode): void {
    const now = this.#env.clock.monotonic();
    this.#endMs = Math.max(this.#endMs, now + ms);
    if (this.mode !== "all") this.mode = mode;
    this.#timer.arm(Math.min(Math.ceil(this.#endMs - now), DELAY_MS_MAX));
  }

  end(): void {
    if (this.mode === undefined) return;
    this.mode = undefined;
    this.#endMs = 0;
    this.#timer.arm(0);
  }

  postpone(resume: () => void): void {
    this.#postponed.push(resume);
  }
}
