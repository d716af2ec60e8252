// `node bench/hosted.mjs`: programs of plain Node.js on virtual nodes, and the same programs on this machine's loopback, taking turns.
// Needs a build, and redis-server.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { runScenario } from "../dist/examine/examine.js";

/** Taken before a run patches it: listeners are called while a node runs, whose clock is another one. */
const now = performance.now.bind(performance);
const ROUNDS = Number(process.env.BENCH_RUNS ?? 3);
const file = (name) => fileURLToPath(new URL(`hosted/${name}`, import.meta.url));

const LOADS = [
  {
    name: "ioredis SET, 20 clients",
    operations: 40_000,
    client: "redis-set.mjs",
    server: { program: "redis" },
    port: 6379,
    live: (port) =>
      spawn("redis-server", ["--port", String(port), "--save", "", "--appendonly", "no"], { stdio: "pipe" }),
    isReady: /Ready to accept connections/,
  },
  {
    name: "http, keep-alive, 20 at once",
    operations: 20_000,
    client: "http-get.mjs",
    server: { run: file("http-server.mjs"), env: { PORT: "8080" } },
    port: 8080,
    live: (port) => spawn(process.execPath, [file("http-server.mjs")], { stdio: "pipe", env: { PORT: String(port) } }),
    isReady: /^port /,
  },
];

/** Operations a second on virtual nodes, 1 ms apart. */
async function simulated({ client, server, port, operations }) {
  const env = { SERVER: "server1", PORT: String(port), OPERATIONS: String(operations) };
  const scenario = {
    name: "load",
    nodes: [
      { ...server, prefix: "server" },
      { run: file(client), env, prefix: "client" },
    ],
    network: { latency: { constant: "1ms" } },
    checks: [],
    duration: "60s",
  };
  let doneAt = 0;
  const listener = {
    triggers: ["point:stdout"],
    on: ({ fields }) => void (fields.text === "done" && (doneAt = now())),
  };
  const start = now();
  const { result } = await runScenario(scenario, { seed: "1", listeners: () => [listener], strict: false });
  if (doneAt === 0) throw new Error(`The clients did not end: ${result.error?.message ?? result.outcome}`);
  return (operations / (doneAt - start)) * 1_000;
}

/** The same on this machine: a process for the server and one for its clients. */
async function real({ client, live, isReady, operations }, port) {
  const server = live(port);
  try {
    await line(server, isReady);
    const env = { ...process.env, SERVER: "127.0.0.1", PORT: String(port), OPERATIONS: String(operations) };
    const start = now();
    await line(spawn(process.execPath, [file(client)], { stdio: "pipe", env }), /^done/);
    return (operations / (now() - start)) * 1_000;
  } finally {
    server.kill();
  }
}

async function line(child, pattern) {
  for await (const text of createInterface({ input: child.stdout })) if (pattern.test(text)) return;
  throw new Error(`${child.spawnargs.join(" ")} ended without ${pattern}`);
}

const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];
for (const load of LOADS) {
  const rates = { simulated: [], real: [] };
  for (let round = 0; round < ROUNDS; round++) {
    rates.real.push(await real(load, 20_000 + Math.floor(Math.random() * 10_000)));
    rates.simulated.push(await simulated(load));
  }
  const virtual = median(rates.simulated);
  const loopback = median(rates.real);
  const ratio = virtual / loopback;
  console.log(
    `${load.name.padEnd(32)} ${Math.round(virtual).toLocaleString("en").padStart(9)}/s on nodes, ${Math.round(loopback).toLocaleString("en").padStart(9)}/s on loopback: ${ratio.toFixed(2)}`,
  );
}
