// The steps of `setup`, which the first client of a workload sends once, before any round.
import type { NodeEnv } from "../../../ports/node.ts";
import type { Timer } from "../../../ports/timers.ts";
import { formatKey, Prepared } from "./session.ts";
import type { StepRunner } from "./step-runner.ts";
import type { StepVerdicts } from "./step-verdicts.ts";
import { findStepsForKeys } from "./step-names.ts";
import type { Step } from "./steps.ts";
import type { Random } from "../../../ports/random.ts";

/** Time for which a server that refuses connections may still be starting. */
export const START_WAIT_MS = 30_000;
const START_PAUSE_MS = 100;

export interface SetupOptions {
  readonly steps: readonly Step[];
  readonly keys: number;
  readonly runner: StepRunner;
  readonly verdicts: StepVerdicts;
  /** Draws `oneOf` and `between`; default the client's own numbers. */
  readonly random?: Random;
  /** Receives `undefined` if a step failed. */
  readonly onEnd: (prepared: Prepared | undefined) => void;
}

export class Setup {
  readonly #options: SetupOptions;
  readonly #prepared = new Prepared();
  readonly #forKeys: ReadonlySet<Step>;
  readonly #again: Timer;
  #index = 0;
  #key = 0;
  #waits = 0;

  constructor(env: NodeEnv, options: SetupOptions) {
    this.#options = options;
    this.#forKeys = findStepsForKeys(options.steps);
    this.#again = env.timers.create("setup", () => this.next());
  }

  /** Sends the step that is due. One that depends on `{key}` is sent once for each key. */
  next(): void {
    const { steps, keys, runner, verdicts, onEnd } = this.#options;
    const step = steps[this.#index];
    if (step === undefined) return onEnd(this.#prepared);
    const key = this.#forKeys.has(step) ? formatKey(this.#key) : undefined;
    const names = this.#prepared.listNames(key);
    runner.run(step, { names, users: this.#prepared.users, random: this.#options.random }, (end) => {
      if (!runner.hasConnected && verdicts.excuseEarlyRefusal(step, end))
        return this.#waits++ * START_PAUSE_MS < START_WAIT_MS ? this.#again.arm(START_PAUSE_MS) : onEnd(undefined);
      verdicts.judge(step, end);
      if (end.type !== "succeeded") return onEnd(undefined);
      for (const name of Object.keys(step.keep ?? {})) this.#prepared.keep(name, names.get(name) ?? null, key);
      if (key === undefined || ++this.#key === keys) {
        this.#index = this.#index + 1;
        this.#key = 0;
      }
      this.next();
    });
  }
}
