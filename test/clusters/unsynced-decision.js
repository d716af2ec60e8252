// Two-phase commit over TCP: a coordinator moves money between accounts on two shards.
// The bug: the coordinator does not sync its decision before it sends it.
import { randomUUID } from "node:crypto";
import { createQueue, isFixed, openLog, openTcp, Refusal, self, serve } from "./kit.js";

const SHARDS = ["shard1", "shard2"];
const log = openLog();

if (SHARDS.includes(self)) runShard();
else runCoordinator();

function runShard() {
  const accounts = self === "shard1" ? { 0: 100, 2: 100 } : { 1: 100, 3: 100 };
  let state = log.records.at(-1) ?? { balances: accounts, prepared: null };
  const change = (changes) => {
    state = { ...state, ...changes };
    log.save(state);
  };
  const send = openTcp(({ type, from, id, transaction, changes }) => {
    if (type === "prepare" && state.prepared === null) change({ prepared: { transaction, changes } });
    const isMeant = state.prepared?.transaction === transaction;
    if (type === "abort" && isMeant) change({ prepared: null });
    if (type === "commit" && isMeant) {
      const add = ([account, balance]) => [account, balance + (state.prepared.changes[account] ?? 0)];
      change({ balances: Object.fromEntries(Object.entries(state.balances).map(add)), prepared: null });
    }
    send(from, { type: "status", id, balances: state.balances, prepared: state.prepared?.transaction });
  });
}

function runCoordinator() {
  const committed = new Set(log.records);
  const calls = new Map();
  const send = openTcp((answer) => calls.get(answer.id)?.(answer));
  const ask = (shard, message) => {
    const id = randomUUID();
    return new Promise((resolve, reject) => {
      calls.set(id, resolve);
      send(shard, { ...message, id });
      setTimeout(() => reject(new Error(`${shard} does not answer`)), 300);
    }).finally(() => calls.delete(id));
  };
  const askAll = (message) => Promise.all(SHARDS.map((shard) => ask(shard, message)));

  /** Ends the transactions that are in doubt. One without a decision in the log was never committed. */
  async function readBalances() {
    const statuses = await askAll({ type: "query" });
    const transaction = statuses.find(({ prepared }) => prepared !== undefined)?.prepared;
    if (transaction === undefined) return Object.assign({}, ...statuses.map(({ balances }) => balances));
    await askAll({ type: committed.has(transaction) ? "commit" : "abort", transaction });
    return readBalances();
  }

  async function transfer(from, to, amount) {
    if ((await readBalances())[from] < amount) return false;
    const transaction = randomUUID();
    const votes = await askAll({ type: "prepare", transaction, changes: { [from]: -amount, [to]: amount } });
    if (votes.some(({ prepared }) => prepared !== transaction)) throw new Refusal("a shard is busy");
    committed.add(transaction);
    log.write(transaction);
    if (isFixed) log.sync();
    await askAll({ type: "commit", transaction });
    return true;
  }

  const inTurn = createQueue();
  let waiting = 0;
  const admit = (task) => {
    if (waiting >= 5) throw new Refusal("too many requests");
    waiting++;
    return inTurn(task).finally(() => waiting--);
  };
  serve({ read: () => admit(readBalances), transfer: (...parts) => admit(() => transfer(...parts)) });
}
