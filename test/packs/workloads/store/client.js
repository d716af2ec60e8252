// The client of server.js for the workload that KIND names. With IS_TORN, a transaction is one request for each step.
// With IS_MINIMAL it lacks all optional functions, and only with RENEWS its lock has renew. With SKIPS, a subscriber drops messages.
import { send } from "./connection.js";

const { KIND, IS_TORN, IS_SILENT, HAS_NO_TOKENS, IS_MINIMAL, RENEWS, SKIPS } = process.env;
const OPTIONAL = ["cas", "remove", "renew", "commit"];

export function open(node) {
  const call =
    (name) =>
    (...parameters) =>
      send(node, name, ...parameters);
  const tornTransfer = async (from, to, amount) => {
    await call("change")(from, -amount);
    await call("change")(to, amount);
  };
  const silentTransfer = async (...parameters) => void (await call("transfer")(...parameters));
  const tornTransaction = async (steps) => {
    for (const step of steps) [[, , step[2]]] = await call("transaction")([step]);
    return steps;
  };
  const acquireWithoutToken = async () => {
    const grant = await call("acquire")();
    return grant && { grant };
  };
  const renew = RENEWS && ((grant) => call("renew")(grant.grant ?? grant));
  const subscribe = async (deliver) => {
    let next = 0;
    const take = (entries) => {
      for (const [offset, message] of entries) {
        if (!SKIPS || offset % 3 !== 0) deliver(message);
        next = Math.max(next, offset + 1);
      }
    };
    setInterval(() => call("poll")("news", next).then(take, () => {}), 200);
  };
  const functions = {
    pubsub: { publish: (message) => call("publish")("news", message), subscribe },
    register: { read: call("get"), write: call("put"), cas: call("cas"), remove: call("del") },
    set: { add: call("add"), remove: call("remove"), read: call("elements") },
    counter: { add: (amount) => call("increment")(amount), read: call("count") },
    bank: {
      setup: (accounts, balance) => call("accounts")(accounts.map(() => balance)),
      transfer: IS_TORN ? tornTransfer : IS_SILENT ? silentTransfer : call("transfer"),
      read: call("balances"),
    },
    queue: { enqueue: call("enqueue"), dequeue: call("dequeue") },
    lock: HAS_NO_TOKENS
      ? { acquire: acquireWithoutToken, release: ({ grant }) => call("release")(grant), renew }
      : { acquire: call("acquire"), release: call("release"), renew },
    log: { send: call("publish"), poll: call("poll"), commit: call("commit") },
    "unique-ids": { generate: () => call("increment")(1) },
    "list-append": { transaction: IS_TORN ? tornTransaction : call("transaction") },
  }[KIND];
  const isOffered = ([name, given]) => given !== undefined && !(IS_MINIMAL && OPTIONAL.includes(name));
  return Object.fromEntries(Object.entries(functions).filter(isOffered));
}
