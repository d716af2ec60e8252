// A participant of two-phase commit, with some of the accounts. A prepared transaction locks its accounts until the
// coordinator has decided, however long that takes.
import { openJournal } from "../journal.mjs";
import { call, serve } from "../rpc.mjs";

const CALL_MS = 3_000;
const IN_DOUBT_MS = 5_000;

const journal = openJournal("shard.log");
let balances = {};
/** The record of each prepared transaction, by its id. */
const prepared = new Map();
const locked = new Set();

function apply(record) {
  if (record.type === "checkpoint") balances = record.balances;
  else if (record.type === "prepare") prepared.set(record.id, record);
  else {
    for (const { account, amount } of prepared.get(record.id)?.changes ?? []) {
      if (record.type === "commit") balances[account] = (balances[account] ?? 0) + amount;
      locked.delete(account);
    }
    prepared.delete(record.id);
  }
}

function record(entry) {
  journal.append([entry]);
  apply(entry);
}

function lock({ changes }) {
  for (const { account } of changes) locked.add(account);
}

function decide({ type, id }) {
  if (prepared.has(id)) record({ type, id });
}

async function askForOutcome(id) {
  const type = await call("coordinator", { type: "outcome", id }, CALL_MS).catch(() => "undecided");
  if (type !== "undecided") decide({ type, id });
}

const resolveDoubts = () => Promise.all(prepared.keys().map(askForOutcome));

journal.recovered.forEach(apply);
journal.rewrite([{ type: "checkpoint", balances }, ...prepared.values()]);
prepared.forEach(lock);
await resolveDoubts();
setInterval(resolveDoubts, IN_DOUBT_MS);

serve({
  prepare(request) {
    const before = {};
    for (const { account, amount } of request.changes) {
      before[account] = balances[account] ?? 0;
      if (locked.has(account)) throw new Error("an account is locked");
      if (before[account] + amount < 0) throw new Error("too little money");
    }
    record(request);
    lock(request);
    return before;
  },
  commit: decide,
  abort: decide,
});
