// A primary and a backup over HTTP, whose roles a view service assigns.
// The bug: the primary answers a read without asking its backup, so it does not notice that it was replaced.
import { setTimeout as sleep } from "node:timers/promises";
import { call, isFixed, openLog, Refusal, self, serve } from "./kit.js";

const DEAD_AFTER_MS = 1500;
const log = openLog();

if (self === "views") runViewService();
else void runServer();

function runViewService() {
  let view = log.records.at(-1) ?? { number: 1, primary: "kv1", backup: "kv2", isConfirmed: false };
  const pings = new Map([view.primary, view.backup].map((node) => [node, performance.now()]));
  const isAlive = (node) => node !== null && performance.now() - (pings.get(node) ?? -Infinity) < DEAD_AFTER_MS;
  const change = (next) => {
    view = next;
    log.save(view);
  };
  const advance = (primary) => {
    const backup = [...pings.keys()].find((node) => node !== primary && isAlive(node)) ?? null;
    if (primary === view.primary && backup === view.backup) return;
    change({ number: view.number + 1, primary, backup, isConfirmed: false });
    console.log(`view ${view.number}: primary ${primary}, backup ${backup}`);
  };
  serve({
    ping(node, confirmed) {
      pings.set(node, performance.now());
      if (node === view.primary && confirmed === view.number && !view.isConfirmed)
        change({ ...view, isConfirmed: true });
      // Only the backup of a confirmed view has all the data.
      if (!isAlive(view.primary) && isAlive(view.backup) && view.isConfirmed) advance(view.backup);
      else if (node === view.primary && !isAlive(view.backup)) advance(view.primary);
      return view;
    },
  });
}

async function runServer() {
  let state = log.records.at(-1) ?? { view: { number: 0 }, version: [0, 0], data: {} };
  let confirmed = 0;
  const change = (changes) => {
    state = { ...state, ...changes };
    log.save(state);
  };
  const copyToBackup = async () => {
    const { view, version, data } = state;
    if (view.backup !== null) await call(view.backup, "copy", [view.number, version, data]);
    return data;
  };
  const checkRole = () => {
    if (state.view.primary !== self || confirmed !== state.view.number) throw new Refusal("not the primary");
  };
  serve({
    async read(key) {
      checkRole();
      const data = isFixed ? await copyToBackup() : state.data;
      return data[key];
    },
    async write(key, value) {
      checkRole();
      change({ version: [state.view.number, state.version[1] + 1], data: { ...state.data, [key]: value } });
      await copyToBackup();
    },
    copy(number, version, data) {
      if (number !== state.view.number) throw new Refusal("another view");
      if ((version[0] - state.version[0] || version[1] - state.version[1]) > 0) change({ version, data });
    },
  });
  for (; ; await sleep(100)) {
    const view = await call("views", "ping", [self, confirmed]).catch(() => state.view);
    if (view.number > state.view.number) change({ view });
    if (view.primary !== self || confirmed === view.number) continue;
    change({ version: [view.number, state.version[1] + 1] });
    confirmed = await copyToBackup().then(
      () => view.number,
      () => confirmed,
    );
  }
}
