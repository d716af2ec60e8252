// Each till has its own buffer, and so its own book of epochs. The second one is installed after two restarts of Redis.
import assert from "node:assert/strict";
import * as parts from "faultline/components";
import { FsDisk, HttpOfdClient, startHttpOfd, SystemRandom, SystemTimers } from "faultline/live";
import { createIoRedis, restartRedis, waitFor } from "../../deployment.mjs";

const { url } = await startHttpOfd();

async function openTill(posId) {
  const ports = { timers: new SystemTimers(), random: new SystemRandom(), observer: parts.silentObserver };
  const buffer = await parts.JournalReceiptBuffer.open({ ...ports, disk: await FsDisk.open(`data/${posId}`) });
  const hlc = new parts.HlcClock({ nodeId: posId });
  const redis = createIoRedis(parts.LOCK_REDIS_OPTIONS);
  const lock = new parts.RedisLock({ redis, epochOf: (serverId) => buffer.epochOf(serverId) });
  const breaker = new parts.CircuitBreaker({ isIgnored: parts.isNotOfdFault });
  const ofd = new HttpOfdClient({ url });
  const worker = new parts.SyncWorker({ ...ports, buffer, lock, breaker, ofd, hlc, config: { lockWaitMs: 1500 } });
  const desk = new parts.ReceiptDesk({ ...ports, posId, hlc, buffer });
  let sold = 0;

  return async function sell() {
    await waitFor("the connection", () => redis.ping());
    await desk.create(`${posId}:${++sold}`, "{}");
    // The OFD refuses the first token of a till that is behind, and names the one to exceed.
    const results = [];
    while (results.length < 4 && results.at(-1) !== "drained") results.push((await worker.triggerSync()).result);
    assert.equal(results.at(-1), "drained", `${posId}: ${results.join(", ")}`);
    assert.equal((await buffer.counts()).synced, sold);
  };
}

const sellAtFirst = await openTill("pos-1");
await sellAtFirst();
await restartRedis();
await sellAtFirst();
await restartRedis();
const sellAtSecond = await openTill("pos-2");
await sellAtSecond();
process.exit(0);
