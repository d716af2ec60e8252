// The entry points of the package, for the index of the API.
import { readFileSync } from "node:fs";
import { join } from "node:path";

/** What each entry point is for. */
const PURPOSES = {
  "faultline/components":
    "All components of the entry points below it, and the ports and events that they share. The package `faultline-components` has the same exports.",
  faultline:
    "Tests as scripts, scenarios in code, runs and searches, and the parts for your own programs, faults and rules.",
  "faultline/components/split-brain": "The split-brain detector and the write fence.",
  "faultline/components/lock": "Distributed locks, elections on a lock, and guards for fencing tokens.",
  "faultline/components/circuit-breaker": "The circuit breaker.",
  "faultline/components/assertions": "Assertions, fault points and rare paths for production code.",
  "faultline/components/hlc": "The hybrid logical clock.",
  "faultline/components/failure-detector": "Detectors for peers that have stopped answering.",
  "faultline/components/raft": "Leader election and a replicated log with Raft.",
  "faultline/components/failover": "The coordinator that promotes and demotes a primary.",
  "faultline/components/replication": "State machines and asynchronous replication for the replicated database.",
  "faultline/components/guard": "The guard that refuses writes at a node that is not the primary.",
  "faultline/components/proxy": "The read-your-writes proxy.",
  "faultline/components/receipts": "The buffer and the sender of receipts.",
  "faultline/components/settings": "The settings of the replicated database.",
  "faultline/programs": "The built-in programs, such as `ha-node`, and their clients.",
  "faultline/live": "Adapters that run components and programs on a real machine.",
  "faultline/vitest": "Tests and matchers for Vitest.",
  "faultline/jest": "Tests for Jest.",
  "faultline/node-test": "Tests for `node:test`.",
  "faultline/fast-check": "Faults and properties for fast-check.",
  "faultline/pack": "Lower-level parts of the simulator, for a [pack](../extend/packs.md) of your own.",
};

/** The entry points of the package, each with its source file. */
export function listEntryPoints(root) {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return Object.entries(exports)
    .filter(([, target]) => target.default !== undefined)
    .map(([path, target]) => ({
      name: `faultline${path.slice(1)}`,
      source: target.default.replace("./dist/", "src/").replace(/js$/, "ts"),
    }));
}

export function findPurpose(name) {
  if (!Object.hasOwn(PURPOSES, name))
    throw new Error(`scripts/reference/entry-points.mjs does not say what ${name} is for.`);
  return PURPOSES[name];
}
