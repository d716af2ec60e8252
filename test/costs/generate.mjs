// Draws small scenarios whose true costs are known. `truth.mjs` finds those costs, and `score.mjs` compares the metrics with them.
import { join } from "node:path";
import seedrandom from "seedrandom";

/** Each family has the shapes of its program, the kinds of its fault, and the victims of that fault. */
export const FAMILIES = {
  cut: ["solo", "cut", "store"],
  flap: ["solo", "flap", "store"],
  kill: ["solo", "kill", "worker|store"],
  pause: ["solo", "pause", "worker|store"],
  rest: ["solo", "refuse", "store"],
  upstream: ["upstream", "cut|refuse", "side"],
  shard: ["shards", "cut|refuse|kill", "store2"],
  "one-worker": ["workers", "kill|pause", "worker2"],
  "rare-job": ["rare-job", "cut|kill", "store"],
  leader: ["components", "kill|pause|isolate", "leader"],
  breaker: ["components", "refuse|kill", "store"],
  "api-cut": ["api", "cut|kill|pause", "store|api"],
  "api-flap": ["api", "flap", "store"],
  "api-shard": ["api-shards", "refuse|kill", "store2"],
  "lost-orders": ["shop", "kill", "shop|store"],
  "repeated-orders": ["shop", "pause", "store"],
  "ha-node": ["ha-node", "isolate", "leader"],
  "pos-adapter": ["pos-adapter", "kill|pause", "pos"],
  takeover: ["replicas|standby", "refuse|kill", "store1"],
  fallback: ["api-fallback|side-loop", "refuse|kill", "side"],
  harmless: ["solo|api", "delay|skew|bystander", "store"],
};

/** Two workers of which one gets few jobs. Counts alone must tell a replica from a shard here, so these have a score of their own. */
export const UNEVEN_FAMILIES = {
  "uneven-replicas": ["consumers", "kill|pause", "worker1|worker2|worker2"],
  "uneven-shards": ["partitions", "kill|pause", "worker2"],
};

/** No work is down in these families. */
export const HARMLESS = ["takeover", "fallback", "harmless", "uneven-replicas"];

const PROGRAMS = {
  consumers: "consumer",
  partitions: "consumer",
  components: "components",
  shop: "shop",
  api: "api",
  "api-shards": "api",
  "api-fallback": "api",
};

const findProgram = (name) => join(import.meta.dirname, "programs", `${name}.mjs`);

/** All times are in milliseconds. Any text names a set of programs, and `index` one of them. */
export function draw(set, index, families = FAMILIES) {
  const random = seedrandom(`${set}/${index}`);
  const pick = (list) => list[Math.floor(random() * list.length)];
  const between = (low, high) => Math.round(low * (high / low) ** random());
  const family = Object.keys(families)[index % Object.keys(families).length];
  const [shape, fault, victim] = families[family].map((choices) => pick(choices.split("|")));
  const { config, usualGap } = drawProgram({ family, shape }, { pick, between, random });

  const scale = Math.max(1, usualGap / 1500);
  const at = Math.max(shape === "rare-job" ? 11_000 : 4000, 4 * usualGap) + between(100, 2000);
  const lengths = { flap: [10_000, 24_000], rest: [1000 * scale, 2000 * scale] };
  const length = between(...(lengths[fault] ?? lengths[family] ?? [2000 * scale, 14_000 * scale]));
  const after = Math.max(shape === "components" ? 12_000 : 7000, 6 * usualGap);
  const duration = Math.round(Math.max(shape === "rare-job" ? 40_000 : 0, at + length + config.rest + after));
  const flap = { down: between(300, 3000), up: between(500, 3000) };
  const drawn = { family, shape, fault, victim, config, usualGap, at, length, duration, flap };
  return { ...drawn, work: nameWork(shape), scenario: { name: `${set}-${index}`, ...writeScenario(drawn) } };
}

function drawProgram({ family, shape }, { pick, between, random }) {
  if (hasQueue(shape)) return drawConsumers(shape, { pick, random });
  const hasClients = /^(api|shop|ha-node|pos-adapter)/.test(shape);
  const ratesByShape = { "rare-job": [2, 5], components: [0.5, 1, 2, 5], shop: [2, 5], "ha-node": [2, 5, 10] };
  const rates = hasClients ? [0.5, 1, 2, 5, 10] : [0.05, 0.2, 0.5, 1, 1, 2, 2, 5, 5, 20];
  const gap = 1000 / pick(ratesByShape[shape] ?? rates);
  const arrival = hasClients ? "regular" : pick(["regular", "random", "bursts"]);
  const count = /shards|replicas|standby/.test(shape) ? pick([2, 2, 3, 4]) : 1;
  const hosts = count === 1 ? ["store"] : Array.from({ length: count }, (_, i) => `store${i + 1}`);
  const fansOut = shape === "shards" && random() < 0.5;
  // The usual gap of the work that the fault hits.
  const isSpread = shape.endsWith("shards") && !fansOut && arrival !== "bursts";
  const usualGap = gap * (arrival === "bursts" ? 4 : 1) * (isSpread ? count : 1);
  const rests = family === "rest" || (/shard|takeover|upstream|fallback/.test(family) && random() < 0.6);
  const scale = Math.max(1, usualGap / 1500);
  const config = {
    shape,
    hosts,
    gap,
    arrival,
    fansOut,
    isSerial: random() < 0.5,
    keepAlive: random() < 0.6,
    timeout: pick([200, 500, 2000]),
    rest: rests ? between(1000 * scale, 10_000 * scale) : 0,
    ttl: pick([2000, 4000, 6000]),
    flush: pick([200, 1000, 2000]),
    retries: family === "repeated-orders" || random() < 0.3,
  };
  return { config, usualGap };
}

function hasQueue(shape) {
  return shape === "consumers" || shape === "partitions";
}

/**
 * Two workers poll one queue, and the second one gets few jobs. As `consumers`, either may take any job, and the second polls just
 * after the first. As `partitions`, each `nth` job is for the second alone.
 */
function drawConsumers(shape, { pick, random }) {
  const gap = pick([200, 500, 1000, 3000]);
  const config = {
    shape,
    hosts: ["store"],
    gap,
    arrival: pick(["regular", "regular", "random"]),
    poll: gap * pick([0.3, 0.7, 1]),
    lag: pick([0.03, 0.1, 0.25]),
    nth: pick([3, 5]),
    backlog: pick([0, 2, 4, 8]),
    keepAlive: random() < 0.6,
    timeout: 2000,
    rest: 0,
  };
  return { config, usualGap: shape === "partitions" ? gap * config.nth : gap };
}

/** The kind of work whose truth is known, where the run has several. */
function nameWork(shape) {
  return shape === "rare-job" ? "POST /rows to store" : undefined;
}

function writeScenario(drawn) {
  const { shape, config, duration } = drawn;
  const load = { rate: `${1000 / config.gap}/s`, until: `${duration - 1500}ms` };
  const common = { faults: writeFaults(drawn), duration: `${duration}ms` };
  if (shape === "ha-node")
    return { ...common, nodes: [{ program: "ha-node", count: 3 }], workload: [{ kind: "kv", ...load }] };
  if (shape === "pos-adapter") {
    const servers = ["redis", "ofd"].map((name) => ({ name, program: name }));
    const nodes = [{ program: "pos-adapter", name: "pos" }, ...servers];
    return { ...common, nodes, workload: [{ kind: "receipts", prefix: "till", ...load }] };
  }
  const main = findMain(shape);
  // One client waits for each answer. Eight clients hardly ever skip a turn.
  const clients = config.isSerial ? 1 : 8;
  const steps = [{ request: "POST /orders" }];
  const workload = main === "worker" ? [] : [{ kind: "http", target: `http://${main}`, clients, steps, ...load }];
  return { ...common, nodes: writeNodes(drawn), ...(workload.length > 0 && { workload }) };
}

function findMain(shape) {
  return /^(api|shop)/.exec(shape)?.[0] ?? "worker";
}

function writeNodes({ shape, fault, victim, config }) {
  const { length: count } = config.hosts;
  const env = { CONFIG: JSON.stringify(config), ...(hasQueue(shape) && { INDEX: "{index}" }) };
  const hasSide = victim === "side" || fault === "bystander" || shape === "rare-job";
  return [
    { name: "store", run: findProgram("store"), ...(count > 1 && { count }) },
    ...(hasSide ? [{ name: "side", run: findProgram("store") }] : []),
    ...(hasQueue(shape) ? [{ name: "queue", run: findProgram("queue"), env }] : []),
    ...(shape === "components" ? [{ name: "redis", program: "redis" }] : []),
    {
      name: findMain(shape),
      run: findProgram(PROGRAMS[shape] ?? "worker"),
      env,
      after: "store",
      ...((shape === "components" || shape === "workers" || hasQueue(shape)) && { count: 2 }),
    },
  ];
}

function writeFaults({ shape, fault, victim, at, length, flap }) {
  const main = findMain(shape);
  const split = { shape: "split", groups: [[main], [victim === main ? "store" : victim]] };
  const written = {
    cut: { kind: "partition", ...split },
    flap: { kind: "flap", shape: split, down: `${flap.down}ms`, up: `${flap.up}ms` },
    isolate: { kind: "partition", shape: "isolate", node: victim },
    delay: { kind: "delay", by: "5ms" },
    skew: { kind: "skew", node: main, offset: "2s" },
    bystander: { kind: "kill", node: "side" },
  };
  return [
    { id: "main", ...(written[fault] ?? { kind: fault, node: victim }), at: `${at}ms`, for: `${length}ms` },
    ...(shape === "rare-job" ? [{ id: "rare", kind: "refuse", node: "side", at: "11500ms", for: "3s" }] : []),
  ];
}
