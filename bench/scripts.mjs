// The CPU time of a script beside that of its written scenario, and the retained heap over a thousand scripts.
//
//   npm run bench:scripts [-- PAIRS [SCRIPTS]]
import { runScenario, simulate } from "../dist/index.js";

const [pairs = 15, scripts = 1_000] = process.argv.slice(2).map(Number);
const RATIO_MAX = 1.2;
/** Compiled code and V8's caches still grow a little. One retained run would be far larger. */
const GROWTH_MAX_BYTES = 1_000;

async function failOver(sim) {
  const old = await sim.until(() => sim.leader());
  sim.isolate(old);
  await sim.sleep("2s");
  await sim.until(() => sim.leader() !== old);
  sim.heal();
}

const CASES = {
  "3 ha-node, 4 actions": { scenario: { nodes: [{ program: "ha-node", count: 3 }] }, script: failOver },
  "5 ha-node with clients, 20 actions": {
    scenario: { nodes: [{ program: "ha-node", count: 5 }], workload: [{ kind: "kv", clients: 3, rate: "50/s" }] },
    async script(sim) {
      for (let round = 0; round < 4; round++) await failOver(sim);
    },
  },
  "billing, 25 actions": {
    scenario: {
      nodes: [
        { name: "w", run: "examples/billing/worker.ts", count: 2 },
        { name: "ledger", run: "examples/billing/ledger.ts" },
        { name: "redis", program: "redis" },
      ],
    },
    async script(sim) {
      await failOver(sim);
      for (let request = 0; request < 20; request++) await (await sim.fetch("http://w/")).text();
    },
  },
};

async function measureCpuMs(work) {
  globalThis.gc();
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
}

async function compare(name, { scenario, script }) {
  let result;
  const scripted = () => simulate(scenario, script, { onRun: (run) => void (result = run.result) });
  const written = async () => {
    const again = await runScenario(result.scenario, { seed: 1 });
    if (again.result.digest !== result.digest) throw new Error(`${name}: the written scenario has another digest.`);
  };
  for (let warmUp = 0; warmUp < 3; warmUp++) await scripted().then(written);
  const times = [];
  for (let pair = 0; pair < pairs; pair++) {
    const order = pair % 2 === 0 ? [scripted, written] : [written, scripted];
    const ms = new Map();
    for (const work of order) ms.set(work, await measureCpuMs(work));
    times.push({ script: ms.get(scripted), scenario: ms.get(written) });
  }
  const ratio = median(times.map((time) => time.script / time.scenario));
  const shown = ["script", "scenario"].map((key) => `${key} ${median(times.map((time) => time[key])).toFixed(0)} ms`);
  console.log(`${name}: ${shown.join(", ")}, ratio ${ratio.toFixed(2)}`);
  return ratio <= RATIO_MAX;
}

/** Every tenth script fails, and every tenth runs a file and sends it a request. */
async function measureHeap() {
  const cluster = { nodes: [{ program: "ha-node", count: 3 }], duration: "1s" };
  const service = { nodes: [{ name: "ledger", run: "examples/billing/ledger.ts" }], duration: "1s" };
  const runOne = (index) => {
    const script = async (sim) => {
      if (index % 10 === 5) return (await sim.fetch("http://ledger/")).text();
      sim.isolate("n1");
      await sim.until(() => sim.now > 300);
      if (index % 10 === 0) throw new Error("Planned.");
    };
    return simulate(index % 10 === 5 ? service : cluster, script, { seeds: String(index), reports: false }).catch(
      (error) => {
        if (!error.message.startsWith("Planned.")) throw error;
      },
    );
  };
  const sizes = [];
  for (let index = 1; index <= scripts * 1.25; index++) {
    await runOne(index);
    if (index % (scripts / 4) !== 0) continue;
    for (let round = 0; round < 3; round++) await globalThis.gc({ type: "major", execution: "async" });
    sizes.push(process.memoryUsage().heapUsed);
  }
  const growth = (sizes.at(-1) - sizes[0]) / scripts;
  const shown = sizes.map((bytes) => (bytes / 2 ** 20).toFixed(1)).join(", ");
  console.log(`Retained heap every ${scripts / 4} scripts: ${shown} MiB; ${growth.toFixed(0)} bytes for each script`);
  return growth <= GROWTH_MAX_BYTES;
}

const results = [];
if (pairs > 0) for (const [name, entry] of Object.entries(CASES)) results.push(await compare(name, entry));
if (scripts > 0) results.push(await measureHeap());
process.exitCode = results.includes(false) ? 1 : 0;
