import type { Clock } from "../../ports/clock.ts";
import type { Random } from "../../ports/random.ts";

const RETRY_MS_MIN = 4;
const RETRY_MS_MAX = 100;
/** A waiter asks so often in the time for which it has seen one holder, so it adds about 3 % to that holder's time. */
const ATTEMPTS_PER_HOLD = 32;
/**
 * Each grant that goes to another shows one more competitor. A few waiters follow each other closely. Beyond `CROWD_SIZE` competitors the
 * pause grows, up to `CROWD_MS` at twice as many, so that a crowd does not flood the server.
 */
const CROWD_SIZE = 22;
const CROWD_MS = 50;
/** A lock that is found free and taken within one round trip shows so many competitors. */
const COMPETITORS_PER_RACE = 2;

export interface WaiterPaceOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** A fixed pause. */
  readonly retryMs?: number;
}

/** The pauses of one waiter for a lock. */
export class WaiterPace {
  readonly #options: WaiterPaceOptions;
  /** The grant that kept the lock busy at the last attempt, and when this waiter first saw it. */
  #seen: { readonly grant: string; readonly atMs: number } | undefined;
  #competitors = 0;
  #pauseMs = RETRY_MS_MAX;

  constructor(options: WaiterPaceOptions) {
    this.#options = options;
  }

  /** True while it polls a busy lock with short pauses. */
  get isQuick(): boolean {
    return this.#seen !== undefined && this.#pauseMs < RETRY_MS_MAX;
  }

  /** The lock was free a moment ago, and another has got it. */
  noteLostRace(): void {
    this.#competitors += COMPETITORS_PER_RACE;
  }

  /** @param grant  The grant that the last attempt found, if it found the lock busy and the granter names grants. */
  drawPauseMs(grant: string | undefined): number {
    const { clock, random, retryMs } = this.#options;
    const nowMs = clock.monotonic();
    if (grant === undefined) this.#seen = undefined;
    else if (grant !== this.#seen?.grant) {
      this.#seen = { grant, atMs: nowMs };
      this.#competitors++;
    }
    const heldMs = nowMs - (this.#seen?.atMs ?? -Infinity);
    const crowding = Math.min(1, this.#competitors / CROWD_SIZE - 1);
    const fittingMs = Math.floor(Math.max(heldMs / ATTEMPTS_PER_HOLD, crowding * CROWD_MS));
    this.#pauseMs = retryMs ?? Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, fittingMs));
    return this.#pauseMs + random.integer(0, this.#pauseMs);
  }
}
