// The scenarios of `continued.mjs` and `growth.mjs`.
import { writeFileSync } from "node:fs";
import { join } from "node:path";

const run = join(import.meta.dirname, "peer.mjs");

/** The cluster tutorial's corrected peers, with their clients. */
export const PEERS = {
  nodes: [{ name: "n", count: 3, run, env: { ID: "{id}", PEERS: "{peers}" } }],
  workload: [
    { kind: "http", target: "http://n:8000", clients: 3, rate: "6/s", steps: [{ request: "POST /bookings" }] },
  ],
};
const LIMITED = { ...PEERS, duration: "25s", expect: [{ metric: "overlap", max: "0s" }] };

/** The rows that 0.12.0 has for those peers. */
const ROWS = ["*the leader of n *", "a voter of n *", "the link of a follower of n flaps", "n has a rolling restart"];
export const TABLE = { ...LIMITED, incidents: { timings: 2, only: ROWS } };
export const CUT = {
  ...LIMITED,
  faults: [{ kind: "partition", shape: "isolate", node: "leader", at: "8s", for: "8s" }],
};

/** Writes a worker that calls a bank from so many lines, once a second. @returns a scenario with these incidents. */
export function writeWorker(folder, { sites, incidents }) {
  const file = join(folder, `worker-${sites}.mjs`);
  const call = `await fetch("http://bank/rates", { method: "POST", signal: AbortSignal.timeout(2000) }).then((answer) => answer.text()).catch(() => {});\n`;
  writeFileSync(
    file,
    `for (;;) {\n${call.repeat(sites)}await new Promise((resolve) => setTimeout(resolve, 1000));\n}\n`,
  );
  const bank = { name: "bank", program: "http-stub", config: { routes: { "POST /rates": { status: 200 } } } };
  return { nodes: [{ name: "worker", run: file }, bank], duration: "20s", incidents };
}

/** So many incidents of the scenario's own, with one timing each. */
export function listOwnRows(count) {
  const add = Array.from({ length: count }, (_, i) => ({
    name: `own ${i}`,
    faults: [{ kind: "crash", node: "bank", for: `${1_000 + i}ms` }],
  }));
  return { timings: 1, only: ["own *"], add };
}

/** @returns the name of its file in the folder. */
export function writeScenario(folder, scenario) {
  writeFileSync(join(folder, "bench.yaml"), JSON.stringify({ name: "bench", ...scenario }));
  return "bench.yaml";
}
