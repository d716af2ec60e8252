// A store. It serves the shards that it owns, and forwards other requests to their owners.
// An owner freezes a shard on its disk before the controller gives the shard away, so at most one store serves it.
import { openJournal } from "../journal.mjs";
import { call, refusal, serve } from "../rpc.mjs";

const { ID } = process.env;
const SHARD_COUNT = 3;
const HEARTBEAT_MS = 2_000;
const FORWARD_MS = 1_500;

const snapshot = openJournal("snapshot.log");
const journal = openJournal("store.log");
const shards =
  snapshot.recovered.at(-1) ?? Array.from({ length: SHARD_COUNT }, () => ({ epoch: 0, isServing: false, values: {} }));
/** By shard, the writes since its export, and the epoch of that migration. */
const exported = new Map();
/** The controller's placements, as a hint for forwarding. */
let routes = [];

/** Replaces fields of a shard, and adds the values in `put`. */
function apply({ shard, put, ...fields }) {
  Object.assign(shards[shard], fields);
  Object.assign(shards[shard].values, put);
}

function commit(record) {
  journal.append([record]);
  apply(record);
}

// If the process ends between these steps, the next one replays the journal over its own result, which changes nothing.
journal.recovered.forEach(apply);
snapshot.rewrite([shards]);
journal.rewrite([]);

function adopt({ placements }) {
  routes = placements;
  for (const [shard, { epoch, owner, target }] of placements.entries()) {
    if (target !== null || epoch <= shards[shard].epoch) continue;
    if (owner === ID) commit({ shard, epoch, isServing: true });
    else commit({ shard, epoch, isServing: false, values: {} });
    if (exported.get(shard)?.epoch < epoch) exported.delete(shard);
  }
}

const atOwner = (handler) => (request) => {
  const shard = Number(request.key) % SHARD_COUNT;
  if (shards[shard].isServing) return handler(shard, request);
  const owner = routes[shard]?.owner ?? ID;
  if (request.isForwarded || owner === ID) throw refusal("the shard is not served here");
  return call(owner, { ...request, isForwarded: true }, FORWARD_MS);
};

const inMigration = (handler) => (request) => {
  if (request.epoch < shards[request.shard].epoch) throw new Error("an old epoch");
  return handler(request);
};

serve({
  adopt,
  read: atOwner((shard, { key }) => shards[shard].values[key] ?? null),
  write: atOwner((shard, { key, value }) => {
    commit({ shard, put: { [key]: value } });
    if (exported.has(shard)) exported.get(shard).changes[key] = value;
  }),
  export: inMigration(({ shard, epoch }) => {
    exported.set(shard, { epoch, changes: {} });
    return { ...shards[shard].values };
  }),
  freeze: inMigration(({ shard, epoch }) => {
    if (exported.get(shard)?.epoch !== epoch) throw new Error("no such export");
    commit({ shard, epoch, isServing: false });
    return exported.get(shard)?.changes;
  }),
  stage: inMigration(({ shard, epoch, values }) => commit({ shard, epoch, isServing: false, values })),
  patch: inMigration(({ shard, values }) => commit({ shard, put: values })),
});

const beat = () =>
  call("controller", { type: "heartbeat", id: ID }, HEARTBEAT_MS).then(
    (placements) => adopt({ placements }),
    (error) => console.log(`heartbeat: ${error.message}`),
  );
setInterval(beat, HEARTBEAT_MS);
await beat();
