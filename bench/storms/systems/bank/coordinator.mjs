// The coordinator of two-phase commit with presumed abort. It logs a commit before it tells anybody, and forgets the
// commit once every shard has confirmed it.
import { randomUUID } from "node:crypto";
import { openJournal } from "../journal.mjs";
import { call, refusal, serve } from "../rpc.mjs";

const SHARDS = process.env.SHARDS.split(",");
const PREPARE_MS = 10_000;
const CALL_MS = 3_000;
const RETRY_MS = 5_000;

const journal = openJournal("coordinator.log");
/** The transactions that still collect votes. */
const voting = new Set();
/** The shards of each commit that is not yet confirmed. */
const committed = new Map();
for (const { id, shards } of journal.recovered) {
  if (shards === undefined) committed.delete(id);
  else committed.set(id, shards);
}

const shardOf = (account) => SHARDS[account % SHARDS.length];
const tell = (shards, request) => Promise.allSettled(shards.map((shard) => call(shard, request, CALL_MS)));

function forget(id) {
  // If this record is lost, the commit is only sent once more.
  if (committed.delete(id)) journal.append([{ id }], { flush: false });
}

async function finish(id) {
  const results = await tell(committed.get(id), { type: "commit", id });
  if (results.every(({ status }) => status === "fulfilled")) forget(id);
}

/** Adds each `amount` to its `account`, or changes nothing. Returns the balances that the accounts had before. */
async function transact(changes) {
  const id = randomUUID();
  const parts = Map.groupBy(changes, ({ account }) => shardOf(account));
  const shards = [...parts.keys()];
  voting.add(id);
  const votes = await Promise.all(
    shards.map((shard) => call(shard, { type: "prepare", id, changes: parts.get(shard) }, PREPARE_MS)),
  ).catch((error) => {
    voting.delete(id);
    tell(shards, { type: "abort", id });
    throw refusal(error.message);
  });
  journal.append([{ id, shards }]);
  committed.set(id, shards);
  voting.delete(id);
  finish(id);
  return Object.assign({}, ...votes);
}

serve({
  transact: ({ changes }) => transact(changes),
  outcome({ id }) {
    if (voting.has(id)) return "undecided";
    return committed.has(id) ? "commit" : "abort";
  },
});

for (const id of committed.keys()) finish(id);
setInterval(() => committed.keys().forEach((id) => finish(id)), RETRY_MS);
