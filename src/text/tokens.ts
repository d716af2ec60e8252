// Fencing tokens in sentences. By default a token is the time of its grant in microseconds, by the server's clock. A lock with `epochOf`
// counts its grants in the low 32 bits of a token, and has its epoch above them.
import { EPOCH_MS } from "./units.ts";

const COUNT_BITS = 32n;
/** No simulated lock is granted this often. Such a token is some other large number. */
const COUNT_MAX = 1n << 20n;
/** The years 2001 to 2255, in microseconds since 1970. */
const CLOCK_TOKEN_MIN = 1_000_000_000_000_000n;
const CLOCK_TOKEN_MAX = BigInt(Number.MAX_SAFE_INTEGER);
/** A time this close to the start of simulated time is of a simulated server, even if its clock is wrong. */
const SIMULATED_MS_MAX = 30 * 86_400_000;

/** True for a token that a lock took from its server's clock. */
export function isClockToken(token: bigint): boolean {
  return token >= CLOCK_TOKEN_MIN && token <= CLOCK_TOKEN_MAX;
}

/**
 * `@2.345s` for a token from the clock at that simulated time, and `@09:30:02.345` for one from a real clock, in UTC. With epochs, `8` for
 * the eighth grant of the first epoch, and `1 of epoch 2` once the epoch has changed. Any other token stays as it is.
 */
export function formatToken(token: string): string {
  if (!/^\d+$/.test(token)) return token;
  if (isClockToken(BigInt(token))) return `@${formatGrantTime(Number(BigInt(token) / 1_000n))}`;
  const epoch = BigInt(token) >> COUNT_BITS;
  const count = BigInt(token) - (epoch << COUNT_BITS);
  if (count > COUNT_MAX) return token;
  return epoch > 1n ? `${count} of epoch ${epoch}` : String(count);
}

/** A term or an epoch, which is a fencing token if a lock decides who leads. Only one from a clock is shortened. */
export function formatEpoch(epoch: unknown): string {
  const text = String(epoch);
  return /^\d+$/.test(text) && isClockToken(BigInt(text)) ? formatToken(text) : text;
}

function formatGrantTime(wallMs: number): string {
  const simulatedMs = wallMs - EPOCH_MS;
  if (Math.abs(simulatedMs) <= SIMULATED_MS_MAX) return `${(simulatedMs / 1_000).toFixed(3)}s`;
  return new Date(wallMs).toISOString().slice("1970-01-01T".length, -1);
}
