// For each request, texts a customer through a provider behind a breaker, and logs that in an outbox under the customer's lock.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import {
  CircuitBreaker,
  decodeStamp,
  encodeStamp,
  HlcClock,
  LOCK_REDIS_OPTIONS,
  RedisLock,
} from "faultline/components";
import { Redis } from "ioredis";

const { MISUSE } = process.env;
const hlc = await HlcClock.open({ maxOffsetMs: 60_000 });
const breaker = new CircuitBreaker({ name: "sms", failureThreshold: 2, callTimeoutMs: 300, recoveryTimeoutMs: 1500 });

async function post(url, body, signal = AbortSignal.timeout(300)) {
  const response = await fetch(url, { method: "POST", body: JSON.stringify(body), signal });
  if (!response.ok) throw new Error(`${url} answered ${response.status}`);
  return response.json();
}

async function callOutbox(path, body) {
  const answer = await post(`http://outbox${path}`, { ...body, stamp: encodeStamp(await hlc.nowWhenDurable()) });
  await hlc.receiveWhenDurable(decodeStamp(answer.stamp));
  return answer;
}

const redis = new Redis("redis://redis", LOCK_REDIS_OPTIONS).on("error", () => {});
const epochOf = async (server) => (await callOutbox("/epochs", { server })).epoch;
const locks = new RedisLock({ redis, epochOf, timeoutMs: 300 });

async function text(customer) {
  const send = (signal) => post("http://sms/texts", { customer }, signal);
  try {
    await breaker.call(send);
  } catch (error) {
    if (MISUSE === "fallback-bypasses-breaker" && error.code === "CIRCUIT_OPEN") await send();
    else if (MISUSE === "retries-outside-breaker" && error.code !== "CIRCUIT_OPEN")
      await send()
        .catch(() => send())
        .catch(() => send());
    else throw error;
  }
}

async function log(customer, lock) {
  for (const step of ["sent", "billed"]) {
    if (MISUSE !== "releases-before-writes-end" && !lock.isHeld()) throw new Error("The lock is lost.");
    await callOutbox("/entries", { customer, step, token: String(lock.fencing) });
  }
}

async function notify(customer) {
  await text(customer);
  const { lock } = await locks.acquire(`customer:${customer}`, { ttlMs: 1000, waitMs: 500 });
  if (lock === undefined) throw new Error("The customer is busy.");
  try {
    if (MISUSE === "releases-before-writes-end") log(customer, lock).catch(() => {});
    else await log(customer, lock);
  } finally {
    await lock.release();
  }
}

createServer(async (request, response) => {
  try {
    await notify((await json(request)).customer);
    response.end();
  } catch {
    response.writeHead(503).end();
  }
}).listen(80);
