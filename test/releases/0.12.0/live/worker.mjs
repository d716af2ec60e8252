// A service with `using` and an election whose leader can be found. It shares its client with them.
import assert from "node:assert/strict";
import { EpochFolder, FencingGuard, LockElection, RedisLock } from "faultline/components/lock";
import { runOnEachClient, waitFor, WAIT_MS } from "../../deployment.mjs";

const epochs = await EpochFolder.open("data/epochs");
const shutdown = new AbortController();

await runOnEachClient((redis, number) => {
  const lock = new RedisLock({ redis, epochOf: epochs.epochOf.bind(epochs), sharesEpochs: true, epochTimeoutMs: 5000 });
  const id = `http://w${number}:8080`;
  const election = new LockElection({ lock, key: `chief:${number}`, id, ttlMs: 2000, onError() {} });
  const guard = new FencingGuard({ name: `payouts-${number}`, highest: new Map([["7", null]]) });
  const key = `payouts:${number}`;
  let lastEpoch = 0n;

  async function pay(fencing, signal) {
    assert.ok(!signal.aborted);
    assert.ok(fencing > guard.highest(7), `the token ${fencing} is not above ${guard.highest(7)}`);
    assert.ok(guard.admit(fencing, 7));
    assert.deepEqual(await lock.findHolder(key), { holder: id, fencing });
    assert.equal((await lock.using(key, {}, () => "twice")).outcome, "busy");
    return "paid";
  }

  return async function work() {
    await waitFor("the connection", () => redis.set(`paid:${number}`, "0"));
    const options = { waitMs: WAIT_MS, holder: id, signal: shutdown.signal };
    const [result, own] = await Promise.all([lock.using(key, options, pay), redis.set(`paid:${number}`, "1")]);
    assert.equal(own, "OK");
    assert.equal(result.outcome, "done", result.error);
    assert.equal(result.value, "paid");
    assert.equal(await lock.findHolder(key), undefined);

    // A leadership may have outlived a failover.
    if (election.epoch === lastEpoch) election.demoteFromLeader();
    const leader = await waitFor("a new leadership", async () => {
      const found = await election.findLeader();
      return found?.epoch > lastEpoch && found.epoch === election.epoch && found;
    });
    assert.equal(leader.id, id);
    lastEpoch = leader.epoch;
  };
});
