// `npm run bench:waits [-- again stuck nodes list]`: the CPU time of four jobs that should cost no more than they decide.
import assert from "node:assert/strict";
import { cpSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadScenarios } from "../../dist/cli/scenario-files.js";
import { runScenario } from "../../dist/index.js";
import { openCommand } from "../loads.mjs";
import { judgeRatios } from "../ratio.mjs";
import { prepareBase } from "../release.mjs";
import { MISTAKES } from "../storms/cases.mjs";
import { writeCase } from "../storms/write-case.mjs";

const ROOT = join(import.meta.dirname, "../..");
const STORM_SEED = "8";
using scratch = mkdtempDisposableSync(join(tmpdir(), "faultline-bench-"));

/** @returns the path of the storm beside a copy of the chain. */
function writeChain(parent, mistake = { system: "chain", name: "correct" }) {
  const path = join(writeCase(parent, mistake), "chain-storm.yaml");
  cpSync(join(import.meta.dirname, "chain-storm.yaml"), path);
  return path;
}

async function loadGroup({ run, ...group }, keys) {
  const path = join(scratch.path, "group.yaml");
  writeFileSync(
    path,
    JSON.stringify({ nodes: [{ name: "n", run: join(import.meta.dirname, run), ...group }], ...keys }),
  );
  return (await loadScenarios([path]))[0];
}

async function time(scenario, seed) {
  const before = process.cpuUsage();
  const { result } = await runScenario(scenario, { seed, strict: false });
  const { user, system } = process.cpuUsage(before);
  return { result, seconds: (user + system) / 1e6 };
}

const JOBS = {
  /** A second `run` of one storm, beside the last release. */
  again() {
    const base = prepareBase(ROOT);
    const sides = [ROOT, base.folder].map((checkout) => {
      const { folder, measure, close } = openCommand(checkout);
      const args = ["run", writeChain(folder), "--seed", STORM_SEED, "--no-report"];
      measure(args);
      return { measure: () => measure(args), close };
    });
    const pairs = [sides, sides.toReversed()].map((order) => new Map(order.map((side) => [side, side.measure()])));
    const compare = (key) => {
      const ratios = pairs.map((pair) => pair.get(sides[0])[key] / pair.get(sides[1])[key]);
      return judgeRatios(ratios, 1).ratio;
    };
    for (const side of sides) side.close();
    return `${(1 / compare("cpuMs")).toFixed(2)} times as fast as ${base.name}, ${compare("peakMb").toFixed(2)} times its memory`;
  },

  /** The same storm on a chain that recovers, and on one that stays stuck. The first run of each makes its baselines. */
  async stuck() {
    const seconds = [];
    for (const mistake of [undefined, MISTAKES.find(({ name }) => name === "unsynced-config")]) {
      const [scenario] = await loadScenarios([writeChain(scratch.path, mistake)]);
      await time(scenario, STORM_SEED);
      const { result, seconds: own } = await time(scenario, STORM_SEED);
      assert.equal(result.outcome, mistake === undefined ? "holds" : "violated");
      seconds.push(own);
    }
    return `the verdict costs ${(seconds[1] / seconds[0]).toFixed(1)} passing storms`;
  },

  /** The first storm of each size makes the runs without faults, and does not count. */
  async nodes() {
    const lines = [];
    for (const count of [10, 30, 100]) {
      const env = { ID: "{id}", NODES: String(count) };
      const scenario = await loadGroup({ count, run: "ring.mjs", env }, { plan: {}, duration: "60s" });
      const runs = [];
      for (const seed of ["1", "2", "3", "4"]) runs.push(await time(scenario, seed));
      assert(runs.every(({ result }) => result.outcome === "holds"));
      const sum = (read) => runs.slice(1).reduce((total, run) => total + read(run), 0);
      const msEach = (1_000 * sum(({ seconds }) => seconds)) / sum(({ result }) => result.counts.sent);
      lines.push(`${msEach.toFixed(2)} ms for a message with ${count} nodes`);
    }
    return lines.join(", ");
  },

  async list() {
    const lines = [];
    for (const entries of [200, 2_000]) {
      const node = {
        count: 3,
        run: "list.mjs",
        env: { ENTRIES: String(entries) },
        observe: { log: { variable: "log" } },
      };
      const scenario = await loadGroup(node, { checks: [{ "nodes-converge": "log" }], duration: "30s" });
      const { result, seconds } = await time(scenario, "1");
      assert.equal(result.outcome, "holds");
      lines.push(`${seconds.toFixed(1)} s for ${entries} entries`);
    }
    return lines.join(", ");
  },
};

const wanted = process.argv.slice(2);
for (const name of wanted.length > 0 ? wanted : Object.keys(JOBS)) {
  assert(name in JOBS, `Unknown job "${name}"; expected ${Object.keys(JOBS).join(", ")}.`);
  console.log(`${name}: ${await JOBS[name]()}`);
}
