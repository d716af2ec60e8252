import type { NodeEnv } from "../../../ports/node.ts";
import { DELAY_MS_MAX, type Timer } from "../../../ports/timers.ts";
import type { Client, Host } from "../commands/command.ts";
import type { OutputLimit } from "../settings/values.ts";

type LimiterHost = Pick<Host, "settings" | "observer"> & Pick<NodeEnv, "timers">;

/** Enforces `client-output-buffer-limit` for one client. */
export class OutputLimiter {
  readonly #host: LimiterHost;
  readonly #client: Client;
  readonly #onExceeded: () => void;
  /** Armed while the buffer is above the soft limit. */
  #timer: Timer | undefined;

  constructor(host: LimiterHost, client: Client, onExceeded: () => void) {
    this.#host = host;
    this.#client = client;
    this.#onExceeded = onExceeded;
  }

  /** Called after a reply of this size was added to the buffer. */
  check(addedBytes: number): void {
    const { hard, soft, seconds } = this.#limit;
    const { unsentBytes } = this.#client;
    if (unsentBytes - addedBytes < soft) this.#timer?.cancel();
    if (hard > 0 && unsentBytes >= hard) this.#drop(hard);
    else if (soft > 0 && unsentBytes >= soft && this.#timer?.isArmed !== true) {
      this.#timer ??= this.#host.timers.create("output buffer", () => {
        const limit = this.#limit.soft;
        if (limit > 0 && this.#client.unsentBytes >= limit) this.#drop(limit);
      });
      // Redis compares whole seconds, and needs more than the limit.
      this.#timer.arm(Math.min((seconds + 1) * 1_000, DELAY_MS_MAX));
    }
  }

  get #limit(): OutputLimit {
    return this.#host.settings["client-output-buffer-limit"][this.#client.isListening ? "pubsub" : "normal"];
  }

  #drop(limitBytes: number): void {
    this.#timer?.cancel();
    this.#host.observer.point("redis.drop", { by: this.#client.by, limitBytes });
    this.#onExceeded();
  }
}
