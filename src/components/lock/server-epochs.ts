import { assert, FaultlineError } from "../../ports/errors.ts";
import { describe } from "../../ports/option-checks.ts";
import { withinLimit } from "../../ports/time-limit.ts";
import type { Timer, Timers } from "../../ports/timers.ts";

/** Fencing tokens are signed 64-bit integers, and an epoch takes 2^32 of them. */
const EPOCH_MAX = 2_147_483_646;
/** More than any Redis Cluster has primaries. */
const LIVES_MAX = 2_000;
/** A call of `epochOf` may hang on a dead connection. So another one is made beside it after this time, and after each doubling of it. */
const ASK_AGAIN_MS = 2_000;

/**
 * Returns `epoch · 2^32`. The fencing tokens of an epoch are larger than that, and at most the value for the next
 * epoch.
 *
 * @param epoch 0…2^31 − 2.
 */
export function fencingEpoch(epoch: number): bigint {
  assert(Number.isSafeInteger(epoch) && epoch >= 0 && epoch <= EPOCH_MAX, "an epoch is 0…2^31 − 2", { epoch });
  return BigInt(epoch) << 32n;
}

/** The epoch in whose range a fencing token lies. */
export function epochOfToken(fencing: bigint): number {
  return fencing <= 0n ? 0 : Number((fencing - 1n) >> 32n);
}

/** Returns the number of a lock server's current life. It must grow with each new life. */
export type EpochOf = (serverId: string) => Promise<number | bigint | string> | number;

export interface ServerEpochsOptions {
  readonly epochOf: EpochOf;
  readonly timers: Timers;
  readonly limitMs: number;
}

/** Asks the user's `epochOf` once for each life of a server, and waits only for a limited time. */
export class ServerEpochs {
  readonly #options: ServerEpochsOptions;
  readonly #known = new Map<string, number>();
  readonly #asking = new Map<string, Promise<number>>();

  constructor(options: ServerEpochsOptions) {
    this.#options = options;
  }

  /** Rejects with the error of `epochOf`, or with `LOCK_EPOCH`. The next call then asks again. */
  async find(life: string): Promise<number> {
    return this.#known.get(life) ?? (await (this.#asking.get(life) ?? this.#askInTime(life)));
  }

  #askInTime(life: string): Promise<number> {
    const { timers, limitMs } = this.#options;
    const createError = (): Error =>
      new FaultlineError(
        "LOCK_EPOCH",
        `epochOf gave no answer within ${limitMs} ms. Check its store, or raise epochTimeoutMs.`,
        { limitMs },
      );
    let again: Timer | undefined;
    const firstAnswer = new Promise<number>((resolve, reject) => {
      const ask = (nextMs: number): void => {
        this.#ask(life).then(resolve, reject);
        again = timers.create("lock epoch again", () => ask(2 * nextMs));
        if (nextMs < limitMs) again.arm(nextMs);
      };
      ask(ASK_AGAIN_MS);
    });
    const asking = withinLimit(firstAnswer, { timers, name: "lock epoch", limitMs, createError }).finally(() => {
      again?.cancel();
      this.#asking.delete(life);
    });
    this.#asking.set(life, asking);
    return asking;
  }

  /** A late answer is kept too, so a slow store delays the lock and does not block it. */
  async #ask(life: string): Promise<number> {
    const epoch = parseEpoch(await this.#options.epochOf(life));
    if (this.#known.size >= LIVES_MAX) this.#known.clear();
    this.#known.set(life, epoch);
    return epoch;
  }
}

/** Drivers give a `bigint` column as a text or a `bigint`. */
function parseEpoch(answer: unknown): number {
  const isScalar = typeof answer === "number" || typeof answer === "bigint" || typeof answer === "string";
  if (isScalar && /^\d{1,10}$/.test(String(answer)) && Number(answer) <= EPOCH_MAX) return Number(answer);
  const got = describe(answer);
  throw new FaultlineError("LOCK_EPOCH", `epochOf gave ${got}; expected a whole number from 1 to ${EPOCH_MAX}.`, {
    got,
  });
}
