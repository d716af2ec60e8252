// The five components of a billing worker. The same file runs in production and as a node of a scenario.
import { Redis } from "ioredis";
import {
  CircuitBreaker,
  decodeStamp,
  encodeStamp,
  HlcClock,
  LOCK_REDIS_OPTIONS,
  LockElection,
  RedisLock,
  SplitBrainDetector,
  WriteFence,
} from "faultline/components";

const { REDIS_URL = "redis://redis", LEDGER_URL = "http://ledger", LOCK_TTL_MS = "1000" } = process.env;

const breaker = new CircuitBreaker({
  name: "ledger",
  failureThreshold: 2,
  callTimeoutMs: 200,
  recoveryTimeoutMs: 1000,
});
const hlc = new HlcClock({ maxForwardJumpMs: 4000 });

/** Calls the ledger through the breaker, and exchanges stamps with it. */
export async function callLedger<Answer>(path: string, request: object): Promise<Answer> {
  const body = JSON.stringify({ ...request, stamp: encodeStamp(hlc.now()) });
  const answer = await breaker.call(async (signal) => {
    const response = await fetch(LEDGER_URL + path, { method: "POST", body, signal });
    if (response.status >= 500) throw new Error(`The ledger answered ${response.status}.`);
    return (await response.json()) as Answer & { stamp: string };
  });
  hlc.receive(decodeStamp(answer.stamp));
  return answer;
}

const redis = new Redis(REDIS_URL, LOCK_REDIS_OPTIONS).on("error", () => {});
const epochOf = async (server: string) => (await callLedger<{ epoch: number }>("/epochs", { server })).epoch;
const election = new LockElection({ lock: new RedisLock({ redis, epochOf }), key: "billing", ttlMs: +LOCK_TTL_MS });

export const fence = new WriteFence();
await new SplitBrainDetector({ election }).watch(fence);
