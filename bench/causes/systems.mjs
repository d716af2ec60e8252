// The correct programs of the corpus, each with its scenario without faults. A mistake adds faults, and may replace other keys.
// `folder` is copied for each run. The scenario is written into its subfolder `home`, and `sources` are the program's files.
import { join } from "node:path";

const PUT = { request: "PUT /kv/{key}", json: { value: "{n}" } };
const GET = { request: "GET /kv/{key}" };
const BOOKINGS = {
  kind: "http",
  target: "http://n:8000",
  clients: 3,
  rate: "6/s",
  steps: [{ request: "POST /bookings" }],
};
const PEERS = { ID: "{id}", PEERS: "{peers}" };

/** Plain requests to a group of nodes, which the promises judge. */
export const requests = (group, options) => ({
  workload: [{ kind: "http", target: `http://${group}:8000`, clients: 3, rate: "6/s", steps: [PUT, GET], ...options }],
  promises: { within: "10s" },
});

/** A built-in workload, with the system's own client. */
export const clients = (kind, options) => ({ workload: [{ kind, client: "./client.mjs", rate: "10/s", ...options }] });

export const peers = (env, count = 3) => ({
  nodes: [{ name: "n", count, run: "./elected.mjs", env: { ...PEERS, STANDBY: "refuse", TRANSPORT: "udp", ...env } }],
});

export const inSystem = (system, mistakes) => mistakes.map((mistake) => ({ system, ...mistake }));

const own = (name, sources, scenario) => ({
  folder: join(import.meta.dirname, "systems", name),
  home: ".",
  sources,
  scenario,
});

const ofStorms = (name, sources, scenario) => ({
  folder: join(import.meta.dirname, "../storms/systems"),
  home: name,
  sources: [...sources, "../journal.mjs", "../rpc.mjs"],
  scenario: { extends: "./scenario.yaml", incidents: null, ...scenario },
});

const service = (name, run, PORT) => ({ name, run, restart: "always", env: { PORT }, after: ["controller"] });
const BROKERS = [
  { name: "controller", run: "./controller/main.ts", restart: "always", env: { PORT: "9090" } },
  ...[1, 2, 3].map((number) => service(`broker-${number}`, "./broker/main.ts", "9092")),
];
const GATEWAY = service("gateway", "./apps/gateway.ts", "8080");
const OWNS = { "owns>{partition}=yes": "^partition assigned", "owns>{partition}=no": "^partition revoked" };
const WORKERS = [1, 2].map((number) => ({ ...service(`worker-${number}`, "./apps/worker.ts", "8081"), observe: OWNS }));
const BROKER_SOURCES = ["{broker,common,controller}/*.ts", "sdk/client.ts"];

export const SYSTEMS = {
  election: own("election", ["peer.mjs"], {
    nodes: [{ name: "n", count: 3, run: "./peer.mjs", env: PEERS }],
    workload: [BOOKINGS],
    duration: "20s",
  }),
  store: own("store", ["replica.mjs"], {
    nodes: [{ name: "r", count: 3, run: "./replica.mjs", env: PEERS }],
    ...requests("r", { rate: "3/s", until: "14s" }),
  }),
  peers: own("peers", ["{elected,kit,links}.mjs"], {
    ...peers({ ELECTION: "votes" }),
    ...clients("register", { until: "14s" }),
  }),
  shardkv: own("shardkv", ["{common,controller,shard,store}.mjs"], {
    nodes: [
      { name: "ctl", run: "./controller.mjs", restart: "always" },
      {
        name: "s",
        count: 3,
        run: "./store.mjs",
        restart: "always",
        ready: { request: "GET /ready", port: 8000 },
        env: { ADDRESS: "{id}:7000", CONTROLLER: "ctl:7000" },
      },
    ],
    ...clients("register", { target: "s", until: "10s" }),
  }),
  raft: own("raft", ["{raft,server}.mjs"], {
    nodes: [{ name: "n", count: 3, run: "./server.mjs", env: PEERS }],
    workload: [
      {
        kind: "http",
        target: "http://n:8000",
        clients: 6,
        rate: "20/s",
        keys: 3,
        steps: [
          { ...PUT, as: { write: "{key}", value: "json.value" } },
          { ...GET, as: { read: "{key}", value: "json.value" } },
        ],
      },
    ],
    duration: "8s",
  }),
  minilog: own("minilog", BROKER_SOURCES, {
    nodes: BROKERS,
    ...clients("log", { clients: 3, rate: "4/s", until: "30s" }),
  }),
  "minilog-gateway": own("minilog", [...BROKER_SOURCES, "apps/gateway.ts"], {
    nodes: [...BROKERS, GATEWAY],
    workload: [
      {
        kind: "http",
        target: "http://gateway:8080",
        clients: 1,
        rate: "1/s",
        until: "20s",
        steps: [
          {
            request: "POST /records",
            json: { key: "{key}", value: "v{n}" },
            expect: 201,
            keep: { partition: "json.partition", offset: "json.offset" },
          },
          { request: "GET /records?partition={partition}&offset={offset}", expect: 200 },
        ],
      },
    ],
    promises: { within: "20s" },
  }),
  "minilog-group": own("minilog", ["*/*.ts"], {
    nodes: [...BROKERS, GATEWAY, ...WORKERS],
    ...clients("log", { target: "gateway", clients: 3, rate: "4/s", until: "30s" }),
    checks: ["all", { "at-most-one": { owns: "yes", lasting: "6s" } }],
  }),
  chain: ofStorms("chain", ["{master,server}.mjs"], { promises: { within: "30s" } }),
  quorum: ofStorms("quorum", ["replica.mjs"]),
  bank: ofStorms("bank", ["{coordinator,shard}.mjs"]),
  queue: ofStorms("queue", ["broker.mjs"]),
};
