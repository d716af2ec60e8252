// The client of server.js for the workload that KIND names. With IS_TORN, a transaction is one request for each step.
import { send } from "./connection.js";

const { KIND, IS_TORN, IS_SILENT, HAS_NO_TOKENS } = process.env;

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
  return {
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
      ? { acquire: acquireWithoutToken, release: ({ grant }) => call("release")(grant) }
      : { acquire: call("acquire"), release: call("release") },
    "unique-ids": { generate: () => call("increment")(1) },
    "list-append": { transaction: IS_TORN ? tornTransaction : call("transaction") },
  }[KIND];
}
