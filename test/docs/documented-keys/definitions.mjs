// An argument for each `define…` function, with every key that the manual lists. Most values do as little as their type allows.
import { defineChecker, defineFault, defineInvariant, definePack, defineProgram, defineView } from "faultline";

export const PROGRAM = {
  name: "beacon",
  config: { safeParse: (given) => ({ success: true, data: { role: "lit", ...given } }) },
  ambient: "refuse",
  onRunEnd: () => undefined,
  capture: () => undefined,
  resumeFrom: () => undefined,
  start: ({ observer }, { role }) => observer.state("role", role),
};
const beacon = defineProgram(PROGRAM);

export const FAULT = {
  kind: "wobble",
  family: "processes",
  about: "Lets a node wobble.",
  touches: "A node.",
  on: "nodes",
  fields: {},
  check: () => undefined,
  examples: ["{ kind: wobble, node: n1, at: 1s, for: 1s }"],
  live: false,
  endsItself: false,
  groups: ({ node }) => [[node]],
  defaultTargets: () => undefined,
  problems: () => [],
  outages: () => [],
  mayLeaveDown: false,
  toRecord: (written) => written,
  startsNodes: () => false,
  cuts: undefined,
  disturbs: "nodes",
  harm: "delays",
  begins: ({ who }) => `${who} wobbles.`,
  ends: () => "",
  draws: "It changes nothing.",
  actions: [],
  start: ({ touch }) => void touch(),
};

export const CHECKER = {
  title: "Beacons are lit",
  headline: "A beacon went out",
  rule: "Every beacon is lit.",
  details: ["It counts the roles that it has seen."],
  assumptions: [],
  metrics: { "roles-seen": { unit: "count", title: "Roles seen" } },
  triggers: ["state:role"],
  unexercised: "no beacon was lit",
  takesBound: false,
  needs: ["state:role"],
  scopes: () => [],
  isAboutComponents: false,
  live: "safety",
  isAsked: false,
  forRegisters: {},
  countsVoters: false,
  premises: () => undefined,
  create: (context) => ({ on: () => context.judged(), end: () => context.measure("roles-seen", 1) }),
};

const roleChanges = defineView(() => {
  let count = 0;
  return { triggers: ["state:role"], on: () => void count++, read: () => ({ "role-changes": { value: count } }) };
});

export const DECODER = {
  protocol: "beacon",
  readCalls: () => undefined,
  readMessages: () => undefined,
  readUpgrade: () => undefined,
  describe: () => undefined,
  remedies: {},
  readValue: () => undefined,
  readRows: () => undefined,
  listAnswerFields: () => [],
  isForServices: false,
  describeSpan: () => ({}),
};

export const PACK = {
  name: "beacons",
  programs: [beacon],
  workloads: [],
  faults: [defineFault(FAULT)],
  checkers: [
    defineChecker("beacons-lit", CHECKER),
    defineInvariant("has-nodes", "There are nodes.", (nodes) => nodes.length > 0),
  ],
  finals: [],
  decoders: [DECODER],
  drivers: async () => [],
  notes: {},
  meters: [{ metrics: { "role-changes": { unit: "count", title: "Changes of a role" } }, view: roleChanges }],
  caveats: [],
  story: async () => ({ triggers: [], on: () => undefined }),
  page: {},
  probes: [],
  protocols: [{ name: "flashes", services: [], load: async () => () => ({}) }],
  incidents: [
    {
      programs: ["http-stub"],
      kind: "blink",
      name: "{target} blinks",
      families: ["losses"],
      length: "restart",
      faults: ({ victim, length }) => [{ kind: "refuse", node: victim, for: length }],
    },
  ],
  draws: {},
  device: { id: "lighthouse", program: { name: "lighthouse", load: async () => beacon } },
  scriptClient: async () => beacon,
};
definePack(PACK);

export const CONFIG = {
  scenarios: ["scenarios.mjs"],
  seed: "7",
  seeds: "1..2",
  plans: "written",
  checks: "all",
  strict: false,
  reports: "reports",
  report: false,
  bare: true,
  reporters: ["default"],
  outputFiles: {},
  workers: 1,
  bail: 1,
  verify: false,
  open: false,
  queue: "redis://127.0.0.1:1",
  build: "npm run build",
};

/** Some of these exclude each other, so each gets a scenario of its own. */
export const SCENARIO = {
  name: "named",
  about: "Beacons stay lit.",
  source: "The manual.",
  use: ["./definitions.mjs"],
  compose: "./compose.yaml",
  nodes: [{ program: beacon }],
  workload: [{ kind: "kv" }],
  finally: [{ run: "./idle.mjs" }],
  snapshot: true,
  network: { latency: "1ms" },
  disk: { sync: "1ms" },
  faults: [{ kind: "wobble", node: "db1", at: "1s", for: "1s" }],
  promises: {},
  incidents: "all",
  margin: { downtime: "1s" },
  matrix: { "network.latency": ["1ms", "2ms"] },
  script: [],
  plan: { count: 1 },
  explore: { settle: "1s" },
  checks: ["beacons-lit"],
  skipChecks: ["linearizable"],
  judgeAll: true,
  protectedCalls: [],
  allowErrors: true,
  strict: true,
  expect: [{ metric: "role-changes", max: 100 }],
  sometimes: [{ name: "led", state: { role: "leader" } }],
  duration: "20s",
  date: "2026-02-01T00:00:00Z",
  limits: { events: 1_000_000 },
  kernelRevision: 2,
  found: { seed: "1", fingerprint: "any", version: "0.10.0" },
  drawn: {},
};
