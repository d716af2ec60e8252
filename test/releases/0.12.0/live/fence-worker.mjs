// A service with a lock, an election and a fence. It shares its client with them.
import assert from "node:assert/strict";
import { FencingGuard, LockElection, RedisLock, SplitBrainDetector, WriteFence } from "faultline/components";
import { EpochFolder } from "faultline/live";
import { runOnEachClient, waitFor, WAIT_MS } from "../../deployment.mjs";

const epochs = await EpochFolder.open("data/epochs");

async function startService(redis, number) {
  const lock = new RedisLock({ redis, epochOf: (serverId) => epochs.epochOf(serverId) });
  const election = new LockElection({ lock, key: `billing:${number}`, ttlMs: 2000 });
  const fence = new WriteFence({ name: `billing-${number}` });
  await new SplitBrainDetector({ election }).watch(fence);
  const guard = new FencingGuard({ name: `report-${number}`, highest: 0 });
  const key = `report:${number}`;
  let lastEpoch = 0;

  return async function work() {
    await waitFor("the connection", () => redis.set(`visits:${number}`, "0"));
    const [got, own] = await Promise.all([lock.acquire(key, { waitMs: WAIT_MS }), redis.set(`visits:${number}`, "1")]);
    assert.equal(own, "OK");
    assert.equal(got.outcome, "granted", got.error);
    assert.ok(got.lock.fencing > guard.highest(), `the token ${got.lock.fencing} is not above ${guard.highest()}`);
    assert.ok(guard.admit(got.lock.fencing));
    assert.equal((await lock.acquire(key)).outcome, "busy");
    assert.ok(await got.lock.extend());
    assert.equal(await got.lock.release(), "released");

    // A leadership may have outlived a failover.
    if (Number(election.epoch) === lastEpoch) election.demoteFromLeader();
    lastEpoch = await waitFor("a new leadership", () => fence.pass() > lastEpoch && fence.openEpoch);
  };
}

await runOnEachClient(startService);
