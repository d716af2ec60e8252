// `node bench/loads.mjs ENGINE LOAD SIZE…` prints one JSON line with the events of each second of processor time. As a child of
// `run.mjs` it measures once for each message. Every engine runs the same load, drawn from the same generator.
import { fileURLToPath } from "node:url";

/** Time that this process was given of a processor, ms: other work on the machine does not count. */
function processorMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** xorshift32: the loads' own numbers, equal for every engine. */
function generator(seed) {
  let x = seed | 0;
  return () => {
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    return x >>> 0;
  };
}

const TIMERS = 1_000;
const w1DelayMs = (next) => 1 + (next() % 1_000);

/** W1: 1,000 timers that rearm themselves. `schedule(delayMs, callback)`. */
function w1(events, schedule) {
  const next = generator(1);
  const state = { fired: 0 };
  const fire = () => {
    if (++state.fired < events) schedule(w1DelayMs(next), fire);
  };
  for (let i = 0; i < TIMERS; i++) schedule(w1DelayMs(next), fire);
  return state;
}

/** W2, W3: every node sends to every other each 50 ms; latency 1–10 ms. */
function mesh(nodes, virtualSeconds, schedule) {
  const next = generator(1);
  const state = { fired: 0, wanted: nodes * nodes * virtualSeconds * 20 };
  const received = new Array(nodes).fill(0);
  const tick = (from, round) => {
    state.fired++;
    for (let to = 0; to < nodes; to++) {
      if (to === from) continue;
      schedule(1 + (next() % 10), () => {
        state.fired++;
        received[to]++;
      });
    }
    if (round + 1 < virtualSeconds * 20) schedule(50, () => tick(from, round + 1));
  };
  for (let i = 0; i < nodes; i++) schedule(0, () => tick(i, 0));
  return state;
}

/** One run of a scenario of this folder, which must pass. `checks` replaces the file's. */
async function timedRun(file, options, checks) {
  const { runScenario } = await import("../dist/lab/run/run-scenario.js");
  const { loadFile } = await import("../dist/cli/scenario-files.js");
  const [written] = await loadFile(fileURLToPath(new URL(file, import.meta.url)));
  const loaded =
    checks === undefined ? written : { input: { ...written.input, checks }, scenario: { ...written.scenario, checks } };
  const began = processorMs();
  const { result } = await runScenario(loaded, { keepTrace: false, ...options });
  if (result.exitCode !== 0) throw new Error(`${file} ended with exit code ${result.exitCode}.`);
  return { events: result.counts.events, ms: processorMs() - began, digest: result.digest };
}

let seed = 0;

/** Each turn takes the next seed, as a sweep does. */
const nextRun = (checks) => timedRun("ha-60s.yaml", { seed: String(++seed), strict: false }, checks);

const engines = {
  faultline: {
    async w1(events) {
      const { Kernel } = await import("../dist/sim/kernel/kernel.js");
      const { TraceWriter } = await import("../dist/trace/trace-writer.js");
      const trace = new TraceWriter({ keep: false });
      const kernel = new Kernel({ trace });
      const next = generator(1);
      let fired = 0;
      // Each firing is a record in the digest, as in a run.
      const handler = kernel.register((timer) => {
        trace.timer("n1", "w1");
        if (++fired < events) kernel.schedule(kernel.now + w1DelayMs(next) * 1_000, handler, timer, 0);
        else kernel.stop();
      });
      for (let i = 0; i < TIMERS; i++) kernel.schedule(w1DelayMs(next) * 1_000, handler, i, 0);
      const began = processorMs();
      await kernel.run(Number.MAX_SAFE_INTEGER);
      return { events: fired, ms: processorMs() - began, digest: trace.digest() };
    },
    async mesh(nodes, virtualSeconds) {
      const { Kernel } = await import("../dist/sim/kernel/kernel.js");
      const { Cluster } = await import("../dist/sim/cluster.js");
      const { Rng } = await import("../dist/sim/kernel/rng.js");
      const { TraceWriter } = await import("../dist/trace/trace-writer.js");
      const trace = new TraceWriter({ keep: false });
      const kernel = new Kernel({ trace });
      const ids = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
      let received = 0;
      const program = {
        name: "mesh",
        start({ peers, transport, timers }) {
          const beat = { type: "beat", term: 1 };
          transport.subscribe(() => {
            received++;
          });
          const timer = timers.create("beat", () => {
            timer.arm(50);
            for (const peer of peers) transport.send(peer, beat);
          });
          timer.arm(0);
          return {};
        },
      };
      const cluster = new Cluster({
        kernel,
        rng: new Rng("1"),
        nodes: ids.map((id) => ({ id, role: "node", program, config: {}, peers: ids.filter((other) => other !== id) })),
        network: {
          latency: { uniform: { min: 1_000, max: 10_000 } },
          lossPpm: 0,
          duplicatePpm: 0,
          reorderPpm: 0,
          reorderBy: 0,
        },
        disk: { opLatency: { constant: 10 }, syncLatency: { constant: 100 }, loseUnsynced: true },
        strict: false,
      });
      cluster.startAll();
      const began = processorMs();
      await kernel.run(virtualSeconds * 1_000_000);
      return { events: kernel.events, ms: processorMs() - began, digest: trace.digest(), received };
    },
    ha: () => nextRun(),
    unchecked: () => nextRun([]),
    large: () => timedRun("ha-1000.yaml", { seed: "1" }),
    async sweep(seeds) {
      // What a worker of a sweep does, without its process: seeds of split-2-3 with every checker and the probes of the coverage table.
      const { loadScenarios } = await import("../dist/cli/scenario-files.js");
      const { createSweepPlan } = await import("../dist/lab/explore/sweep/plan.js");
      const { runBatch } = await import("../dist/lab/explore/sweep/run-batch.js");
      const [loaded] = await loadScenarios([
        fileURLToPath(new URL("../scenarios/examples/split-2-3.yaml", import.meta.url)),
      ]);
      const warmUp = 2 * seeds;
      const plan = createSweepPlan([loaded], { seeds: `1..${warmUp + seeds}`, plans: "written" });
      const source = { plan, scenarios: [loaded] };
      // A worker of a long sweep is warm nearly all its life.
      await runBatch(source, { from: 0, to: warmUp });
      const began = processorMs();
      const part = await runBatch(source, { from: warmUp, to: warmUp + seeds });
      if (part.failures.length > 0) throw new Error("split-2-3 is the safe program: no seed of it fails.");
      return { events: part.to - part.from, ms: processorMs() - began };
    },
  },
  heap: {
    // The heap every textbook has: objects and a comparator.
    async w1(events) {
      const heap = [];
      let sequence = 0;
      let now = 0;
      const before = (a, b) => (a.time !== b.time ? a.time - b.time : a.sequence - b.sequence);
      const push = (delay, run) => {
        heap.push({ time: now + delay, sequence: sequence++, run });
        let i = heap.length - 1;
        while (i > 0) {
          const p = (i - 1) >> 1;
          if (before(heap[i], heap[p]) >= 0) break;
          [heap[i], heap[p]] = [heap[p], heap[i]];
          i = p;
        }
      };
      const pop = () => {
        const top = heap[0];
        const last = heap.pop();
        if (heap.length > 0) {
          heap[0] = last;
          for (let i = 0; ;) {
            let s = i;
            for (const c of [2 * i + 1, 2 * i + 2]) if (c < heap.length && before(heap[c], heap[s]) < 0) s = c;
            if (s === i) break;
            [heap[i], heap[s]] = [heap[s], heap[i]];
            i = s;
          }
        }
        return top;
      };
      const state = w1(events, push);
      const began = processorMs();
      while (state.fired < events) {
        const event = pop();
        now = event.time;
        event.run();
      }
      return { events: state.fired, ms: processorMs() - began };
    },
  },
  "fake-timers": {
    async clock() {
      const { createClock } = (await import("@sinonjs/fake-timers")).default;
      return createClock(0);
    },
    async w1(events) {
      const clock = await this.clock();
      const state = w1(events, (delay, callback) => clock.setTimeout(callback, delay));
      const began = processorMs();
      while (state.fired < events) clock.tick(1_000);
      return { events: state.fired, ms: processorMs() - began };
    },
    async mesh(nodes, virtualSeconds) {
      const clock = await this.clock();
      const state = mesh(nodes, virtualSeconds, (delay, callback) => clock.setTimeout(callback, delay));
      const began = processorMs();
      while (state.fired < state.wanted) clock.tick(1_000);
      return { events: state.fired, ms: processorMs() - began };
    },
  },
  "fast-check": {
    // The scheduler has an order but no time: the same 1,000 self-rearming tasks, in the order it chooses.
    async w1(events) {
      const fc = await import("fast-check");
      const [scheduler] = fc.sample(fc.scheduler(), { numRuns: 1, seed: 1 });
      let fired = 0;
      const rearm = () => {
        void scheduler.schedule(Promise.resolve()).then(() => {
          if (++fired < events) rearm();
        });
      };
      for (let i = 0; i < TIMERS; i++) rearm();
      const began = processorMs();
      while (fired < events && scheduler.count() > 0) await scheduler.waitOne();
      return { events: fired, ms: processorMs() - began };
    },
  },
};

const [engine, load, ...sizes] = process.argv.slice(2);
async function measure() {
  const result = await engines[engine][load](...sizes.map(Number));
  return { ...result, perSecond: result.events / (result.ms / 1_000) };
}
if (process.send === undefined) console.log(JSON.stringify(await measure()));
else process.on("message", async () => process.send(await measure()));
