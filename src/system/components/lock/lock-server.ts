import type { Clock } from "../../ports/clock.ts";
import { FaultlineError } from "../../ports/errors.ts";
import { RedisError, type RedisPort, type RedisReply } from "../../ports/redis.ts";
import type { Timers } from "../../ports/timers.ts";
import { EXTEND, RELEASE } from "./lock-scripts.ts";

const SLOTS = 16_384;
const encoder = new TextEncoder();

/**
 * Key of a lock's fence.
 *
 * A Redis Cluster runs a script only on keys of one slot. The slot depends on the text between the first `{` and the
 * next `}`, or on the whole key if there is none. So `fence:{KEY}` has the slot of `KEY`, unless `KEY` has unusual
 * braces. Such locks worked only without slots, and keep their fences there. On a cluster, the name of their fence
 * includes a number that leads to the right slot.
 *
 * @param prefix  Prefix that the client adds to every key, on a cluster; `undefined` elsewhere.
 */
export function fenceKey(key: string, prefix?: string): string {
  return keyBeside("fence", key, prefix);
}

/** Key of a text that is kept beside a lock, named like its {@link fenceKey}. */
export function keyBeside(name: string, key: string, prefix?: string): string {
  const plain = key.includes("{") ? `${name}:${key}` : `${name}:{${key}}`;
  if (prefix === undefined) return plain;
  const slot = slotOf(prefix + key);
  if (slotOf(prefix + plain) === slot) return plain;
  const numbered = `${name}:{${String(numberIn(slot))}}:${key}`;
  return slotOf(prefix + numbered) === slot ? numbered : besidePrefix(name, key, prefix);
}

const FENCE_KEYS_MAX = 1_000;
/** No slot is missed by so many numbers. */
const TRIED_MAX = 1_000_000;

/** The same behind a prefix with a `{` of its own, such as `app{`: it decides the slot, so numbers are tried until one fits. */
function besidePrefix(name: string, key: string, prefix: string): string {
  const slot = slotOf(prefix + key);
  const named = (number: number): string => `${name}:${String(number)}}:${key}`;
  let number = 0;
  while (slotOf(prefix + named(number)) !== slot && number < TRIED_MAX) number++;
  return named(number);
}

/** True if a Redis Cluster refused a script because its keys are in several slots. */
export function isCrossSlot(error: unknown): boolean {
  return error instanceof RedisError && String(error.facts["reply"]).startsWith("CROSSSLOT");
}

/** Slot of a key in a Redis Cluster: CRC-16 (XMODEM) of its tag. @see Redis Cluster specification, hash tags. */
export function slotOf(key: string): number {
  const open = key.indexOf("{");
  const close = key.indexOf("}", open + 1);
  let crc = 0;
  for (const byte of encoder.encode(open >= 0 && close > open + 1 ? key.slice(open + 1, close) : key))
    crc = step(crc, byte);
  return crc % SLOTS;
}

function step(crc: number, byte: number): number {
  let next = crc ^ (byte << 8);
  for (let bit = 0; bit < 8; bit++) next = (next & 0x8000) === 0 ? next << 1 : (next << 1) ^ 0x1021;
  return next & 0xffff;
}

/** The numbers below this one lead to all slots. */
const NUMBERS = 110_000;

/** The smallest number whose digits are in a slot. */
function numberIn(slot: number): number {
  const crcs = new Uint16Array(NUMBERS);
  for (let number = 0; number < NUMBERS; number++) {
    const before = number < 10 ? 0 : (crcs[Math.floor(number / 10)] as number);
    if ((crcs[number] = step(before, 48 + (number % 10))) % SLOTS === slot) return number;
  }
  return -1;
}

/** Default time limit of a client for an answer, ms. */
const TIMEOUT_MS = 1_000;
/** Times a request is sent whose moment the server found to be over: its clock was not known, or was set meanwhile. */
const TRIES_MAX = 3;
/** Pauses before a release that failed is tried again, ms: each is four times the last one. */
const RELEASE_MS_MIN = 100;
const RELEASE_MS_MAX = 1_600;

/** Answer of a script that grants or extends a lock. */
export interface LockReply {
  readonly word: string;
  readonly value: string | undefined;
  /** When this try was sent, ms of our monotonic clock. */
  readonly askedAtMs: number;
}

/**
 * One Redis server as the lock uses it.
 *
 * A request is void once its sender has stopped waiting, wherever it was delayed: in the queue of a reconnecting
 * client, in a buffer of the system, or at a stopped server. So an abandoned request grants nothing. Each answer
 * contains the server's time, read after the request was sent. The computed latest moment is therefore never too
 * early.
 */
export class LockServer {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #redis: RedisPort;
  /** On a cluster, the search for one can take some 10 ms. */
  readonly #fenceKeys = new Map<string, string>();
  /** The server's clock less ours, ms: at most so much. */
  #aheadMs: number | undefined;
  #isCluster = false;

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }, redis: RedisPort) {
    this.#clock = clock;
    this.#timers = timers;
    this.#redis = redis;
  }

  /** Runs a script on a lock and its fence. Rejects with `RedisError`, or `LOCK_REPLY` for an answer that is none of it. */
  async grant(script: string, key: string, args: readonly string[]): Promise<LockReply> {
    const fence = this.#fenceKey(key);
    try {
      return await this.#ask(script, [key, fence], args);
    } catch (error) {
      if (!isCrossSlot(error)) throw error;
      this.#isCluster = true;
      const other = this.#fenceKey(key);
      if (other === fence) throw error;
      return await this.#ask(script, [key, other], args);
    }
  }

  /** Starts a grant's time again. @returns false when the lock is not this token's. Rejects as {@link grant}, or with `LOCK_LATE`. */
  async extend(key: string, token: string, ttlMs: number): Promise<boolean> {
    const { word } = await this.#ask(EXTEND, [key], [token, String(ttlMs)]);
    if (word === "late") throw lateError(key);
    return word === "extended";
  }

  /**
   * Ends a grant, whenever this arrives. @returns false when the lock is not this token's. When it rejects it is tried again for a moment:
   * a connection that broke is soon replaced, and others need not wait for the end of the lock's time.
   */
  async release(key: string, token: string): Promise<boolean> {
    try {
      return await this.#release(key, token);
    } catch (error) {
      this.#releaseIn(RELEASE_MS_MIN, key, token);
      throw error;
    }
  }

  #releaseIn(delayMs: number, key: string, token: string): void {
    if (delayMs > RELEASE_MS_MAX) return;
    const again = (): void => void this.#release(key, token).catch(() => this.#releaseIn(delayMs * 4, key, token));
    this.#timers.create("lock release", again).arm(delayMs);
  }

  async #release(key: string, token: string): Promise<boolean> {
    return Number(await this.#redis.eval(RELEASE, [key], [token])) === 1;
  }

  async #ask(script: string, keys: readonly string[], args: readonly string[]): Promise<LockReply> {
    const { timeoutMs = TIMEOUT_MS } = this.#redis;
    for (let tries = 1; ; tries++) {
      const askedAtMs = this.#clock.monotonic();
      const untilMs = this.#aheadMs === undefined ? 0 : askedAtMs + this.#aheadMs + timeoutMs;
      const [nowMs, word, value] = wordsOf(await this.#redis.eval(script, keys, [...args, String(untilMs)]));
      this.#aheadMs = nowMs - askedAtMs;
      if (word !== "late" || tries === TRIES_MAX) return { word, value, askedAtMs };
    }
  }

  #fenceKey(key: string): string {
    if (!this.#isCluster) return fenceKey(key);
    const fence = this.#fenceKeys.get(key) ?? fenceKey(key, this.#redis.keyPrefix ?? "");
    if (this.#fenceKeys.size >= FENCE_KEYS_MAX) this.#fenceKeys.clear();
    this.#fenceKeys.set(key, fence);
    return fence;
  }
}

/** The server's clock ran away from what it had just said, more than once: nothing was granted. */
export function lateError(key: string): FaultlineError {
  return new FaultlineError("LOCK_LATE", `the server got the request for the lock "${key}" too late.`, { key });
}

/** A client may be set to give numbers as texts. */
function wordsOf(reply: RedisReply): [nowMs: number, word: string, value: string | undefined] {
  if (Array.isArray(reply)) {
    const [now, word, value] = reply as readonly RedisReply[];
    const nowMs = Number(now);
    if (Number.isSafeInteger(nowMs) && typeof word === "string" && (value === undefined || typeof value === "string"))
      return [nowMs, word, value];
  }
  throw new FaultlineError("LOCK_REPLY", `the lock's script gave ${JSON.stringify(reply)}.`);
}
