// Writes the history of a simulated store under Elle's default workload: 1 to 4 steps, 10 live keys, 32 appends to each.
import { closeSync, openSync, writeSync } from "node:fs";
import seedrandom from "seedrandom";

const CLIENTS = 10;
const LIVE_KEYS = 10;
const APPENDS_PER_KEY = 32;
const UNKNOWN_RATE = 0.002;

/**
 * @param {{ path: string, transactions: number, store: "serializable" | "snapshot-isolation" }} options  A serializable store
 *   runs each transaction at its commit. The other reads at the call, and aborts the second of two concurrent writers.
 */
export function writeHistory({ path, transactions, store }) {
  const random = seedrandom("histories");
  const below = (count) => Math.floor(random() * count);
  let keyCount = 0;
  const createKey = () => ({ name: keyCount++, appends: 0, list: [] });
  const keys = Array.from({ length: LIVE_KEYS }, createKey);
  const drawStep = () => {
    const slot = below(LIVE_KEYS);
    if (keys[slot].appends === APPENDS_PER_KEY) keys[slot] = createKey();
    const key = keys[slot];
    return { key, lengthAtCall: key.list.length, element: random() < 0.5 ? ++key.appends : undefined };
  };

  const file = openSync(path, "w");
  let lines = [];
  let index = 0;
  const log = (type, process, steps) => {
    const value = steps.map(({ key, element, result = "nil" }) =>
      element === undefined ? `[:r ${key.name} ${type === "ok" ? result : "nil"}]` : `[:append ${key.name} ${element}]`,
    );
    lines.push(
      `{:index ${index}, :time ${index++}000000, :type :${type}, :process ${process}, :f :txn, :value [${value.join(" ")}]}\n`,
    );
    if (lines.length < 10_000) return;
    writeSync(file, lines.join(""));
    lines = [];
  };

  const clients = Array.from({ length: CLIENTS }, (_, process) => ({ process, steps: undefined }));
  for (let begun = 0, ended = 0; ended < transactions;) {
    const client = clients[below(CLIENTS)];
    if (client.steps !== undefined) {
      const outcome = commit(client.steps, store) ? "ok" : "fail";
      const isUnknown = random() < UNKNOWN_RATE;
      log(isUnknown ? "info" : outcome, client.process, client.steps);
      if (isUnknown) client.process += CLIENTS;
      client.steps = undefined;
      ended++;
    } else if (begun < transactions) {
      client.steps = Array.from({ length: 1 + below(4) }, drawStep);
      log("invoke", client.process, client.steps);
      begun++;
    }
  }
  writeSync(file, lines.join(""));
  closeSync(file);
}

function commit(steps, store) {
  const usesSnapshot = store === "snapshot-isolation";
  const isOvertaken = ({ key, element, lengthAtCall }) => element !== undefined && key.list.length > lengthAtCall;
  if (usesSnapshot && steps.some(isOvertaken)) return false;
  const written = new Set();
  for (const step of steps) {
    const { key, element, lengthAtCall } = step;
    if (element === undefined) {
      const visible = usesSnapshot && !written.has(key) ? key.list.slice(0, lengthAtCall) : key.list;
      step.result = `[${visible.join(" ")}]`;
    } else {
      key.list.push(element);
      written.add(key);
    }
  }
  return true;
}
