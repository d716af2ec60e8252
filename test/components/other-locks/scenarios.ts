import { join } from "node:path";
import { runScenario } from "../../../src/examine/examine.ts";

const OUT = { name: "out", program: "http-stub", config: { routes: { "POST /pages": { takes: "200ms" } } } };

export const PAUSE_HOLDER = { kind: "pause", node: "holder(*export)", at: "1s", for: "1500ms" };

interface Options {
  readonly store?: string;
  readonly faults?: readonly object[];
  readonly env?: Readonly<Record<string, string>>;
}

export function createWorkers(LOCK: string, { store = "redis", faults = [], env }: Options) {
  const workers = { name: "w", run: join(import.meta.dirname, "worker.mjs"), count: 2, after: "store" };
  const nodes = [{ name: "store", program: store }, OUT, { ...workers, env: { LOCK, ...env } }];
  return { name: "workers", nodes, faults, duration: "7s" };
}

/** Clients call only `front`, which waits for the lock for 400 ms. The worker `rival` holds it most of the time. */
export function createWaiters(LOCK: string, { store = "redis", faults = [], env: more }: Options, from = "700ms") {
  const env = { LOCK, TTL_MS: "10000", WAIT_MS: "400", ...more };
  const create = (name: string, file: string) => ({ name, run: join(import.meta.dirname, file), after: "store", env });
  const steps = [{ request: "POST /", expect: 201 }];
  return {
    name: "waiters",
    nodes: [
      { name: "store", program: store },
      OUT,
      create("front", "server.mjs"),
      create("bystander", "server.mjs"),
      create("rival", "worker.mjs"),
    ],
    workload: [{ kind: "http", target: "http://front:3000", clients: 1, rate: "2/s", from, until: "5s", steps }],
    faults,
    duration: "7s",
  };
}

/** The clients start after the rival's only job, so they find the lock busy only because its holder is paused. */
export function createPausedHolder(LOCK: string, store: string) {
  const faults = [{ ...PAUSE_HOLDER, at: "600ms", for: "5s" }];
  return createWaiters(LOCK, { store, faults, env: { REST_MS: "86400000" } }, "3s");
}

/** Two servers each add 1 under the lock. The first is paused after its read. */
export function createCounter(LOCK: string) {
  const create = (name: string) => ({
    name,
    run: join(import.meta.dirname, "counter.mjs"),
    after: "store",
    env: { LOCK },
  });
  const send = (node: string, atMs: number, step: object) => ({
    kind: "http",
    target: `http://${node}:3000`,
    clients: 1,
    rate: "1/s",
    from: `${atMs}ms`,
    until: `${atMs + 1000}ms`,
    steps: [step],
  });
  const add = { request: "POST /total", expect: 200 };
  return {
    name: "counter",
    nodes: [{ name: "store", program: "redis" }, create("a"), create("b")],
    workload: [send("a", 500, add), send("b", 3000, add)],
    faults: [{ kind: "pause", at: { after: "a -> store GET total" }, for: "4s" }],
    finally: [{ request: "GET http://a:3000/total", equals: 2 }],
  };
}

export async function run(scenario: object) {
  const finished = await runScenario(scenario as never, { seed: 1, keepTrace: true });
  const { verdicts } = finished.result;
  const failed = verdicts.filter(({ violation }) => violation).map(({ checker }) => checker);
  return { ...finished, failed, warnings: verdicts.flatMap(({ warnings = [] }) => warnings) };
}
