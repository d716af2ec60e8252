// The keys that a lock keeps in Redis beside its own.
import { RedisError } from "../../ports/redis.ts";

/** Names the life of the data. It is no fence, since the key of each fence has a `{`. */
export const LIFE_KEY = "fence:life";
/** Has the time since which the data is known to exist, on a server that does not tell its uptime. */
export const SINCE_KEY = "fence:since";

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

/** Key of a notice for the holder with this token. It begins like the lock's fence, so a permission for that prefix covers it. */
export function noticeKey(key: string, token: string): string {
  return `${fenceKey(key)}:${token}`;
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

/** Stands for a key of the whole server, such as {@link LIFE_KEY}, in the slot of a lock on a Redis Cluster. */
export function keyInSlot(name: string, key: string, prefix: string): string {
  const slot = slotOf(prefix + key);
  const numbered = `${name}:{${String(numberIn(slot))}}`;
  return slotOf(prefix + numbered) === slot ? numbered : besidePrefix(name, key, prefix);
}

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

/** True if the user's permissions do not cover a key of the command. Redis 7.0 does not say which. */
export function isKeyForbidden(error: unknown): boolean {
  return error instanceof RedisError && /^NOPERM .* to access .*\bkeys?\b/.test(String(error.facts["reply"]));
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
