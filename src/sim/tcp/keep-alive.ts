import type { MachineEnv } from "../../ports/machine.ts";
import type { Timer } from "../../ports/timers.ts";

export interface KeepAliveOptions {
  /** Time without a segment of the peer before the first probe. */
  readonly idleMs: number;
  readonly intervalMs: number;
  /** Number of unanswered probes that end the connection. */
  readonly probes: number;
}

/** `tcp_keepalive_time`, `tcp_keepalive_intvl` and `tcp_keepalive_probes`. */
export const LINUX_KEEP_ALIVE: KeepAliveOptions = { idleMs: 7_200_000, intervalMs: 75_000, probes: 9 };

interface KeepAliveHost {
  /** False while the retransmission timer watches the peer. */
  isIdle(): boolean;
  /** `TCP_USER_TIMEOUT`, which takes the place of `probes`; 0 for none. */
  userTimeoutMs(): number;
  sendProbe(): void;
  onTimeout(): void;
}

/** Keepalive probes of one connection (RFC 1122, §4.2.3.6). */
export class KeepAlive {
  readonly #env: MachineEnv;
  readonly #host: KeepAliveHost;
  readonly #timer: Timer;
  #options: KeepAliveOptions | undefined;
  #unanswered = 0;
  /** Time of the first probe since the last data, ms. */
  #probingSince: number | undefined;
  #isOpen = true;

  constructor(env: MachineEnv, host: KeepAliveHost) {
    this.#env = env;
    this.#host = host;
    this.#timer = env.timers.create("tcp keepalive", () => this.#onTimer());
  }

  /** @param options  `undefined` turns the probes off. */
  set(options: KeepAliveOptions | undefined): void {
    this.#options = this.#isOpen ? options : undefined;
    this.#restart();
  }

  /** A segment of the peer arrived. */
  onSegment(): void {
    if (this.#unanswered === 0) this.#probingSince = undefined;
    this.#restart();
  }

  /** True if the peer has sent nothing but answers to probes for so long. */
  isProbingFor(ms: number): boolean {
    if (this.#probingSince === undefined || this.#options === undefined) return false;
    return this.#env.clock.monotonic() - this.#probingSince + this.#options.idleMs >= ms;
  }

  close(): void {
    this.#isOpen = false;
    this.set(undefined);
  }

  #restart(): void {
    this.#unanswered = 0;
    if (this.#options === undefined) this.#timer.cancel();
    else this.#timer.arm(this.#options.idleMs);
  }

  #onTimer(): void {
    const { idleMs, intervalMs, probes } = this.#options as KeepAliveOptions;
    if (!this.#host.isIdle()) return this.#restart();
    const sent = this.#unanswered++;
    const limitMs = this.#host.userTimeoutMs();
    if (limitMs === 0 ? sent === probes : sent > 0 && idleMs + sent * intervalMs >= limitMs)
      return this.#host.onTimeout();
    this.#probingSince ??= this.#env.clock.monotonic();
    this.#host.sendProbe();
    this.#timer.arm(intervalMs);
  }
}
