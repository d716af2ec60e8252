/** One room of the house (docs/internals/architecture.md): whose files may import whose. A file may always import its own room's. */
export interface Room {
  /** A folder or a file under `src/`; the longest that fits a file is its room. */
  readonly room: string;
  /** Rooms whose files it may import. */
  readonly mayImport: readonly string[];
  /** Packages and Node modules it may import; without it, any. */
  readonly packages?: readonly string[];
}

const PORTS = "system/ports";
const DEFAULTS = "system/defaults";
const TRACE = "trace";

/** A component may know those to its left, so that each can be read, tested and used without those to its right. */
const COMPONENTS_LEFT_TO_RIGHT = [
  "hlc",
  "circuit-breaker",
  "failure-detector",
  "lock",
  "raft",
  "split-brain",
  "failover",
  "replication",
  "receipts",
  "proxy",
  "guard",
].map((name) => `system/components/${name}`);

/** Of Node's own modules the ports use this one: a checksum is the same everywhere. */
const PURE = ["node:zlib"];

const SETTINGS = "system/components/settings";
const COMPONENTS = [...COMPONENTS_LEFT_TO_RIGHT, SETTINGS];
const KERNEL = "sim/kernel";
const PATCHES = "sim/node/patches";
const NODE_API = "sim/node/api";
const LOADER = "sim/node/loader";
const TCP = "sim/tcp";
const DISK = "sim/disk";
const SIM = ["sim", KERNEL, TCP, DISK, PATCHES, NODE_API, LOADER];
/** Redis's own Lua for the program `redis`: an engine that knows nothing of simulations, and has to read its binary. */
const LUA = "system/lua";
const DIGESTS = "system/programs/redis/digests.ts";
const SYSTEM = [PORTS, ...COMPONENTS, LUA, "system/programs", "system/programs/protocols"];
const HISTORY = "history";
const CACHE = "cache";
const TOPOLOGY = "topology";
const LAB_BELOW_RUN = ["lab/scenario", "lab/pack", "lab/checkers", "lab/catalog", "lab/secrets", "lab/stack"];
const LAB = [PORTS, TRACE, TOPOLOGY, HISTORY, ...SIM, "sim/faults", ...LAB_BELOW_RUN, "lab/run"];
/** The model of a service and its rules, which only read records. */
const SERVICE = "service";
const SERVICE_EXTENSION = "service/analyse-service.ts";
const FURTHER_RUNS = "service/runs";
const ORIGINS = "service/tasks";
/** Everything that the folders above the lab and the service build on. */
const ENGINE = [...LAB, SERVICE, SERVICE_EXTENSION, FURTHER_RUNS];
const SURVEY = "runner/survey";
const PLANS = "runner/plans";
const STEERING = "runner/steering";
const RUNNER = ["runner", SURVEY, PLANS, STEERING];
/** What the suite and the search share: how a failure is identified, and which faults may be generated. */
const FAILURES = "runner/failures";
const GENERATED_FAULTS = "runner/faults";
const SUITE = [FAILURES, GENERATED_FAULTS, "suite/incidents", "suite", "suite/blame"];
/** A folder of `search` may import those to its left. */
const SEARCH_LEFT_TO_RIGHT = [
  "search/findings",
  "search/strategies",
  "search/shrink",
  "search/confirm",
  "search/sweep",
  "search",
];
/** `hosts` has the base that the two kinds of real program share. */
const HOST_KINDS = ["hosts/command", "hosts/threaded"];
const HOSTS = ["hosts", ...HOST_KINDS];
const LIVE_HOST = "hosts/live";
const LIVE_AGENT = "hosts/live/agent";

/** The rules of the components of a replicated database. `group` has the views that they share, and `ha` lists them. */
const GROUP = "components/group";
const RAFT = "components/raft";
const GROUP_RULES = ["failure-detector", "raft", "split-brain", "failover", "replication", "proxy"].map(
  (name) => `components/${name}`,
);
const BREAKER = "components/circuit-breaker";
const LOCK = "components/lock";
const EFFECTS = "components/effects";
const SQL = "stores/sql";

/** Each folder of `packs`, and the folders on whose records or clients it depends. */
const PACKS: Readonly<Record<string, readonly string[]>> = {
  [EFFECTS]: [],
  [BREAKER]: [EFFECTS],
  "components/hlc": [],
  "components/lease-source.ts": [],
  [LOCK]: [EFFECTS, "components/lease-source.ts"],
  [GROUP]: [LOCK],
  ...Object.fromEntries(GROUP_RULES.map((name) => [name, [GROUP, RAFT, BREAKER, LOCK]])),
  "components/ha": [GROUP, ...GROUP_RULES, BREAKER, LOCK],
  "components/receipts": [GROUP, "components/ha", "components/hlc", BREAKER, LOCK],

  "stores/mongodb": [],
  "stores/mysql": [SQL],
  "stores/postgres": [SQL],
  "stores/queries": ["stores/mysql", "stores/postgres", SQL],
  "stores/redis": [],
  [SQL]: [],

  command: [],
  http: ["stores/queries", SQL, "workloads"],
  maelstrom: ["workloads"],
  smtp: ["http"],
  workloads: [],
};
const PACK_ROOMS = Object.keys(PACKS).map((name) => `packs/${name}`);
const PACK_NEEDS = [
  ...SYSTEM,
  TRACE,
  TOPOLOGY,
  HISTORY,
  "sim",
  TCP,
  "sim/faults",
  "lab/scenario",
  "lab/pack",
  "lab/checkers",
  SERVICE,
];

/** Who may import whom. What is not here may not be. */
export const ROOMS: readonly Room[] = [
  // The ground floor.
  { room: PORTS, mayImport: [], packages: PURE },
  { room: TRACE, mayImport: [HISTORY], packages: ["node:crypto", "node:fs", "node:path", "node:zlib"] },
  { room: CACHE, mayImport: [] },
  { room: TOPOLOGY, mayImport: [TRACE, HISTORY], packages: [] },

  // The system: production code, which no simulator is known to.
  { room: DEFAULTS, mayImport: [PORTS] },
  // This entry point also exports the lock of a Raft group.
  { room: "system/components/lock/index.ts", mayImport: [PORTS, DEFAULTS, ...COMPONENTS], packages: [] },
  ...COMPONENTS_LEFT_TO_RIGHT.map((room, place) => ({
    room,
    mayImport: [PORTS, DEFAULTS, ...COMPONENTS_LEFT_TO_RIGHT.slice(0, place)],
    packages: [],
  })),
  { room: SETTINGS, mayImport: [PORTS], packages: ["zod"] },
  {
    room: "system/components/index.ts",
    mayImport: [PORTS, ...COMPONENTS, "system/components/lock/index.ts"],
    packages: [],
  },
  { room: LUA, mayImport: [], packages: ["node:fs"] },
  { room: DIGESTS, mayImport: [], packages: ["node:crypto"] },
  {
    room: "system/programs",
    mayImport: [PORTS, ...COMPONENTS, LUA, DIGESTS, "system/programs/protocols"],
    packages: [],
  },
  { room: "system/live", mayImport: [PORTS, DEFAULTS, ...COMPONENTS] },
  // A program on this machine, from settings; the entry point `faultline/live` exports both.
  { room: "system/database-node", mayImport: [PORTS, DEFAULTS, ...COMPONENTS, "system/programs", "system/live"] },
  { room: "system/live/index.ts", mayImport: [DEFAULTS, "system/live", "system/database-node"] },

  // The sim: a world for it to live in.
  { room: PATCHES, mayImport: [] },
  { room: KERNEL, mayImport: [PATCHES, TRACE], packages: ["seedrandom"] },
  { room: TCP, mayImport: [PORTS], packages: [] },
  { room: DISK, mayImport: [KERNEL, TRACE, PORTS, "sim"] },
  { room: "sim", mayImport: [KERNEL, PATCHES, TCP, DISK, TRACE, TOPOLOGY, PORTS] },
  { room: "sim/faults", mayImport: [...SIM, TRACE, PORTS] },
  // Programs that are files of plain Node.js.
  { room: NODE_API, mayImport: [PORTS, TCP, DISK, PATCHES] },
  { room: LOADER, mayImport: [CACHE, PORTS, NODE_API, PATCHES, KERNEL, TRACE, "sim"] },

  // The lab: breaks that world and judges what happens.
  { room: HISTORY, mayImport: [], packages: [] },
  { room: "lab/checkers", mayImport: [TRACE, TOPOLOGY, HISTORY], packages: [] },
  { room: "lab/secrets", mayImport: [TRACE, "lab/catalog", "lab/scenario"] },
  { room: "lab/scenario", mayImport: [KERNEL, PATCHES, "sim/faults", LOADER, TRACE, TOPOLOGY, HISTORY] },
  // The parts of a pack, as types.
  { room: "lab/pack", mayImport: [PORTS, TRACE, "sim", "sim/faults", "lab/scenario", "lab/checkers"] },
  // The only room of the engine that reads the list of packs.
  {
    room: "lab/catalog",
    mayImport: [
      PORTS,
      TRACE,
      "sim/faults",
      LOADER,
      "lab/scenario",
      "lab/pack",
      "lab/checkers",
      "packs/list.ts",
      "packs/service.ts",
      "packs/on-demand.ts",
      "packs/compat.ts",
    ],
  },
  {
    room: "lab/stack",
    mayImport: [PORTS, TRACE, TOPOLOGY, "sim", TCP, "sim/faults", LOADER, "lab/scenario", "lab/checkers"],
  },
  {
    room: "lab/run",
    mayImport: [CACHE, PORTS, TRACE, TOPOLOGY, HISTORY, ...SIM, "sim/faults", ...LAB_BELOW_RUN],
  },

  // One folder for each question above a run. Each may import those before it.
  { room: "races", mayImport: LAB },
  {
    room: SERVICE,
    mayImport: [TOPOLOGY, TRACE, "sim/faults", "lab/checkers", "lab/scenario", "lab/stack", "lab/run"],
    packages: [],
  },
  { room: ORIGINS, mayImport: [...LAB, SERVICE] },
  { room: SERVICE_EXTENSION, mayImport: [...LAB, SERVICE, FURTHER_RUNS], packages: [] },
  { room: FURTHER_RUNS, mayImport: [...ENGINE, "races", ORIGINS] },
  // An explanation is made of records and origins, so it also works on a stored run.
  {
    room: "explain",
    mayImport: [PORTS, TRACE, TOPOLOGY, HISTORY, "sim/faults", "lab/secrets", "lab/catalog", SERVICE],
  },
  {
    room: "report",
    mayImport: [SERVICE, TRACE, TOPOLOGY, HISTORY, "lab/checkers", "lab/secrets", "lab/pack", "lab/catalog", "explain"],
  },
  { room: SURVEY, mayImport: ENGINE },
  { room: PLANS, mayImport: [...ENGINE, SURVEY] },
  { room: STEERING, mayImport: ENGINE },
  { room: "runner", mayImport: [...ENGINE, "races", ORIGINS, "explain", "report", SURVEY, PLANS, LIVE_HOST] },
  { room: "runner/script", mayImport: [...ENGINE, ...RUNNER] },
  ...[...SUITE, ...SEARCH_LEFT_TO_RIGHT].map((room, place, leftToRight) => ({
    room,
    mayImport: [...ENGINE, "races", "explain", "report", ...RUNNER, ...leftToRight.slice(0, place)],
  })),
  // `record` reads the HTTP and the SQL of real processes, with the parsers of the packs.
  {
    room: "adopt",
    mayImport: [...ENGINE, ...SYSTEM, ...HOSTS, ...PACK_ROOMS, "report", ...RUNNER, ...SUITE, ...SEARCH_LEFT_TO_RIGHT],
  },
  {
    room: "reporters",
    mayImport: [...ENGINE, "races", "explain", "report", ...RUNNER, ...SUITE, ...SEARCH_LEFT_TO_RIGHT, "adopt"],
  },

  // Real programs, and what keeps them in step with the simulation. A command has the UDP, the placeholders and the
  // patterns of `observe` that a file of Node.js has.
  ...HOSTS.map((room) => ({ room, mayImport: [...PACK_NEEDS, CACHE, KERNEL, DISK, NODE_API, LOADER, "hosts"] })),
  // A live run starts what `command` would. Its agents run inside the real Node.js processes, on the adapters of production.
  { room: LIVE_HOST, mayImport: [...PACK_NEEDS, KERNEL, LOADER, "hosts", "hosts/command"] },
  { room: LIVE_AGENT, mayImport: [PORTS, DEFAULTS, "system/live", NODE_API, LIVE_HOST] },

  // The packs: everything about one subject.
  ...Object.entries(PACKS).map(([name, others]) => ({
    room: `packs/${name}`,
    mayImport: [
      ...PACK_NEEDS,
      ...HOSTS,
      ...(name === "command" ? [LOADER] : []),
      ...(name === "stores/redis" ? [DIGESTS] : []),
      ...others.map((other) => `packs/${other}`),
    ],
  })),
  ...["list", "on-demand", "faults"].map((name) => ({
    room: `packs/${name}.ts`,
    mayImport: ["lab/pack", ...PACK_ROOMS],
  })),
  { room: "packs/service.ts", mayImport: ["lab/run", "lab/scenario", SERVICE, SERVICE_EXTENSION] },
  { room: "packs/live-agent.ts", mayImport: [...SYSTEM, LIVE_AGENT, ...PACK_ROOMS] },
  {
    room: "packs/compat.ts",
    mayImport: ["lab/checkers", "lab/scenario", "sim/faults", "packs/faults.ts", ...PACK_ROOMS],
  },

  // The entry points.
  {
    room: "integrations",
    mayImport: [
      ...ENGINE,
      "system/live",
      "report",
      ...RUNNER,
      "runner/script",
      ...SUITE,
      ...SEARCH_LEFT_TO_RIGHT,
      "reporters",
    ],
  },
  { room: "cli", mayImport: ["*"] },
  { room: "index.ts", mayImport: ["*"] },
  // `faultline/pack`, and the internal entry point of the built-in packs.
  { room: "pack", mayImport: ["*"] },
];

/** Files that are a room of their own wherever they stand: what goes over the wire, which clients must know. */
export const PROTOCOLS = {
  room: "system/programs/protocols",
  files: /^system\/programs\/[^/]+\/protocol\.ts$/,
  mayImport: [PORTS],
  packages: [],
} as const;
