// The controller of a sharded store. Each shard has one owner. A store that returns from an outage is on probation:
// its shards migrate to another store while they are in use, and migrate home once it has proved to be stable.
import { setTimeout as sleep } from "node:timers/promises";
import { openJournal } from "../journal.mjs";
import { call, serve } from "../rpc.mjs";

const STORES = process.env.STORES.split(",");
const OUTAGE_MS = 5_000;
const PROBATION_MS = 20_000;
/** The time that a target gets to index the bulk copy, before the shard is frozen. */
const WARM_UP_MS = 3_000;
const CALL_MS = 2_000;

const journal = openJournal("controller.log");
/** By shard. `target` is the store to which the shard is migrating. Each change has a new epoch. */
let placements = journal.recovered.at(-1) ?? STORES.map((owner) => ({ epoch: 1, owner, target: null }));

const heardAt = new Map(STORES.map((id) => [id, performance.now()]));
const probationUntil = new Map(STORES.map((id) => [id, 0]));
const isUp = (id) => performance.now() - heardAt.get(id) < OUTAGE_MS;
const isStable = (id) => isUp(id) && performance.now() >= probationUntil.get(id);

function publish(shard, { owner, target = null }) {
  const epoch = placements[shard].epoch + 1;
  placements = placements.with(shard, { epoch, owner, target });
  journal.append([placements]);
  console.log(`shard ${shard}, epoch ${epoch}: at ${owner}, moving to ${target}`);
  return epoch;
}

async function migrate(shard, target) {
  const { owner } = placements[shard];
  const epoch = publish(shard, { owner, target });
  const ask = (store, type, values) => call(store, { type, shard, epoch, values }, CALL_MS);
  const copy = async () => {
    await ask(target, "stage", await ask(owner, "export"));
    await sleep(WARM_UP_MS);
    const changes = await ask(owner, "freeze");
    await ask(target, "patch", changes);
    return target;
  };
  const nextOwner = await copy().catch((error) => {
    console.log(`shard ${shard} stays: ${error.message}`);
    return owner;
  });
  publish(shard, { owner: nextOwner });
  // This shortens the freeze. All stores learn the outcome from their next heartbeat anyway.
  await call(nextOwner, { type: "adopt", placements }, CALL_MS).catch(() => {});
}

function rebalance() {
  for (const [shard, { owner, target }] of placements.entries()) {
    if (target !== null || !isUp(owner)) continue;
    const best = [...STORES.slice(shard), ...STORES.slice(0, shard)].find(isStable);
    if (best !== undefined && best !== owner) migrate(shard, best);
  }
}

// A migration that an earlier process did not finish is called off.
for (const [shard, { owner, target }] of placements.entries()) if (target !== null) publish(shard, { owner });

serve({
  heartbeat({ id }) {
    if (!isUp(id)) probationUntil.set(id, performance.now() + PROBATION_MS);
    heardAt.set(id, performance.now());
    rebalance();
    return placements;
  },
});
