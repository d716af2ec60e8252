/** The imports that one folder may have (docs/internals/architecture.md). A file may always import from its own folder. */
export interface Folder {
  /** A folder or a single file under `src/`. A file belongs to the longest path that matches it. */
  readonly path: string;
  /** Folders whose files it may import. */
  readonly mayImport: readonly string[];
  /** Packages and Node modules it may import; without it, any. */
  readonly packages?: readonly string[];
}

const PORTS = "ports";
const DEFAULTS = "ports/defaults";
const DATA = "data";
const TEXT = "text";
/** The records, and the utilities below them. */
const TRACE = [DATA, TEXT, "trace"];
const RESULTS = "results";
/** Chooses the main failure and orders its steps. No output may import it: outputs read the account. */
const CHOOSER = "results/account";

/** A component may know those to its left, so that each can be read, tested and used without those to its right. */
const COMPONENTS_LEFT_TO_RIGHT = [
  "assertions",
  "hlc",
  "circuit-breaker",
  "failure-detector",
  "lock",
  "raft",
  "write-fence",
  "split-brain",
  "failover",
  "replication",
  "receipts",
  "proxy",
  "guard",
].map((name) => `components/${name}`);

/** Of Node's own modules the ports use this one: a checksum is the same everywhere. */
const PURE = ["node:zlib"];

const SETTINGS = "components/settings";
const COMPONENTS = [...COMPONENTS_LEFT_TO_RIGHT, SETTINGS];
const KERNEL = "sim/kernel";
const PATCHES = "sim/node/patches";
const NODE_API = "sim/node/api";
const LOADER = "sim/node/loader";
const TCP = "sim/tcp";
const DISK = "sim/disk";
const SIM = ["sim", KERNEL, TCP, DISK, PATCHES, NODE_API, LOADER];
/** Redis's own Lua for the program `redis`: an engine that knows nothing of simulations, and has to read its binary. */
const LUA = "programs/lua";
const DIGESTS = "programs/redis/digests.ts";
const SYSTEM = [PORTS, ...COMPONENTS, LUA, "programs", "programs/protocols"];
const HISTORY = "history";
const CACHE = "cache";
const TOPOLOGY = "topology";
const LAB_BELOW_RUN = ["lab/scenario", "lab/pack", "lab/checkers", "lab/secrets", "lab/stack"];
const LAB = [PORTS, ...TRACE, RESULTS, TOPOLOGY, HISTORY, ...SIM, "sim/faults", ...LAB_BELOW_RUN, "lab/run"];
/** The model of a service and its rules, which only read records. */
const SERVICE = "service";
const SERVICE_EXTENSION = "service/analyse-service.ts";
/** The scenarios of further runs, and a world that goes on beyond its end. */
const FURTHER_RUNS = "service/runs";
const ORIGINS = "service/tasks";
/** What kind of system a scenario has. It folds runs that others make. */
const MODEL = "model";
/** Everything that the folders above the lab and the service build on. */
const ENGINE = [...LAB, MODEL, SERVICE, SERVICE_EXTENSION, FURTHER_RUNS];
/** What the folders above the packs build on. */
const WITH_PACKS = [...ENGINE, "catalog"];
const SURVEY = "survey";
const PLANS = "plans";
const STEERING = "runner/steering";
/** The only folder that starts simulations. */
const RUNS = "examine/runs";
const FAILURE = "examine/failure";
const EXAMINE = ["examine", RUNS, FAILURE];
const RUNNER = [...EXAMINE, "runner", SURVEY, PLANS, STEERING];
/** What the suite and the search share: how a trial is judged, and which faults may be generated. */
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
const GROUP = "component-rules/group";
const RAFT = "component-rules/raft";
const GROUP_RULES = ["failure-detector", "raft", "write-fence", "split-brain", "failover", "replication", "proxy"].map(
  (name) => `component-rules/${name}`,
);
const BREAKER = "component-rules/circuit-breaker";
const LOCK = "component-rules/lock";
const EFFECTS = "component-rules/effects";
const SQL = "stores/sql";

/** Each folder of `packs`, and the folders on whose records or clients it depends. */
const PACKS: Readonly<Record<string, readonly string[]>> = {
  [EFFECTS]: [],
  [BREAKER]: [EFFECTS],
  "component-rules/hlc": [],
  "component-rules/lease-source.ts": [],
  [LOCK]: [EFFECTS, "component-rules/lease-source.ts"],
  [GROUP]: [LOCK],
  ...Object.fromEntries(GROUP_RULES.map((name) => [name, [GROUP, RAFT, BREAKER, LOCK]])),
  "component-rules/ha": [GROUP, ...GROUP_RULES, BREAKER, LOCK],
  "component-rules/receipts": [GROUP, "component-rules/ha", "component-rules/hlc", BREAKER, LOCK],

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
const PACK_FOLDERS = Object.keys(PACKS).map((name) => `packs/${name}`);
const PACK_NEEDS = [
  ...SYSTEM,
  ...TRACE,
  RESULTS,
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
export const FOLDERS: readonly Folder[] = [
  // The lowest folders, on which all others build.
  { path: PORTS, mayImport: [], packages: PURE },
  { path: DATA, mayImport: [], packages: ["node:crypto", "node:fs", "node:path", "node:util"] },
  { path: TEXT, mayImport: [DATA], packages: ["node:path"] },
  { path: "trace", mayImport: [DATA, TEXT], packages: ["node:path", "node:url", "node:zlib"] },
  { path: RESULTS, mayImport: [...TRACE, HISTORY, CHOOSER], packages: [] },
  { path: CHOOSER, mayImport: [...TRACE, RESULTS], packages: [] },
  { path: CACHE, mayImport: [] },
  { path: TOPOLOGY, mayImport: [...TRACE, RESULTS, HISTORY], packages: [] },

  // Production code, which no simulator is known to.
  { path: DEFAULTS, mayImport: [PORTS] },
  // This entry point also exports the lock of a Raft group.
  { path: "components/lock/index.ts", mayImport: [PORTS, DEFAULTS, ...COMPONENTS], packages: [] },
  ...COMPONENTS_LEFT_TO_RIGHT.map((folder, place) => ({
    path: folder,
    mayImport: [PORTS, DEFAULTS, ...COMPONENTS_LEFT_TO_RIGHT.slice(0, place)],
    packages: [],
  })),
  { path: SETTINGS, mayImport: [PORTS], packages: ["zod"] },
  {
    path: "components/index.ts",
    mayImport: [PORTS, ...COMPONENTS, "components/lock/index.ts"],
    packages: [],
  },
  { path: LUA, mayImport: [], packages: ["node:fs"] },
  { path: DIGESTS, mayImport: [], packages: ["node:crypto"] },
  {
    path: "programs",
    mayImport: [PORTS, ...COMPONENTS, LUA, DIGESTS, "programs/protocols"],
    packages: [],
  },
  { path: "live", mayImport: [PORTS, DEFAULTS, ...COMPONENTS] },
  // A program on this machine, from settings; the entry point `faultline/live` exports both.
  { path: "live/database-node", mayImport: [PORTS, DEFAULTS, ...COMPONENTS, "programs", "live"] },
  { path: "live/index.ts", mayImport: [DEFAULTS, "live", "live/database-node"] },

  // The sim: a world for it to live in.
  { path: PATCHES, mayImport: [] },
  { path: KERNEL, mayImport: [PATCHES, ...TRACE], packages: ["seedrandom"] },
  { path: TCP, mayImport: [PORTS], packages: [] },
  { path: DISK, mayImport: [KERNEL, ...TRACE, PORTS, "sim"] },
  { path: "sim", mayImport: [KERNEL, PATCHES, TCP, DISK, ...TRACE, TOPOLOGY, PORTS] },
  { path: "sim/faults", mayImport: [...SIM, ...TRACE, RESULTS, PORTS] },
  // Programs that are files of plain Node.js.
  { path: NODE_API, mayImport: [PORTS, DATA, TCP, DISK, PATCHES] },
  { path: LOADER, mayImport: [CACHE, PORTS, NODE_API, PATCHES, KERNEL, ...TRACE, "sim"] },

  // The lab: breaks that world and judges what happens.
  { path: HISTORY, mayImport: [DATA], packages: [] },
  { path: "lab/checkers", mayImport: [...TRACE, RESULTS, TOPOLOGY, HISTORY], packages: [] },
  { path: "lab/secrets", mayImport: [PORTS, ...TRACE, RESULTS, LOADER, "lab/scenario"] },
  { path: "lab/scenario", mayImport: [KERNEL, PATCHES, "sim/faults", LOADER, ...TRACE, RESULTS, TOPOLOGY, HISTORY] },
  // The parts of a pack, as types, and the lookup of the names in a scenario.
  {
    path: "lab/pack",
    mayImport: [PORTS, ...TRACE, RESULTS, "history", "sim", "sim/faults", "lab/scenario", "lab/checkers"],
  },
  // The only folder of the engine that reads the list of packs.
  {
    path: "catalog",
    mayImport: [
      PORTS,
      ...TRACE,
      RESULTS,
      "sim/faults",
      LOADER,
      "lab/scenario",
      "lab/pack",
      "lab/checkers",
      "lab/secrets",
      "packs/list.ts",
      "packs/service.ts",
      "packs/on-demand.ts",
      "packs/compat.ts",
    ],
  },
  {
    path: "lab/stack",
    mayImport: [PORTS, ...TRACE, RESULTS, TOPOLOGY, "sim", TCP, "sim/faults", LOADER, "lab/scenario", "lab/checkers"],
  },
  {
    path: "lab/run",
    mayImport: [CACHE, PORTS, ...TRACE, RESULTS, TOPOLOGY, HISTORY, ...SIM, "sim/faults", ...LAB_BELOW_RUN],
  },

  // One folder for each question above a run. Each may import those before it.
  { path: "races", mayImport: LAB },
  {
    path: MODEL,
    mayImport: [...TRACE, TOPOLOGY, HISTORY, "lab/checkers", "lab/scenario", "lab/pack", "lab/run"],
    packages: [],
  },
  {
    path: SERVICE,
    mayImport: [
      MODEL,
      TOPOLOGY,
      ...TRACE,
      RESULTS,
      HISTORY,
      "sim/faults",
      "lab/checkers",
      "lab/scenario",
      "lab/stack",
      "lab/run",
    ],
    packages: ["node:util"],
  },
  { path: ORIGINS, mayImport: [...LAB, SERVICE] },
  { path: SERVICE_EXTENSION, mayImport: [...LAB, SERVICE, FURTHER_RUNS], packages: ["node:util"] },
  { path: FURTHER_RUNS, mayImport: ENGINE },
  // An explanation is made of records and origins, so it also works on a stored run.
  {
    path: "explain",
    mayImport: [PORTS, ...TRACE, RESULTS, TOPOLOGY, HISTORY, "sim/faults", "lab/secrets", "catalog", SERVICE, CHOOSER],
  },
  {
    path: "report",
    mayImport: [
      SERVICE,
      ...TRACE,
      RESULTS,
      TOPOLOGY,
      HISTORY,
      "lab/checkers",
      "lab/secrets",
      "lab/pack",
      "catalog",
      "explain",
    ],
  },
  { path: SURVEY, mayImport: WITH_PACKS },
  { path: PLANS, mayImport: [...WITH_PACKS, SURVEY] },
  { path: STEERING, mayImport: WITH_PACKS },
  ...EXAMINE.map((folder) => ({
    path: folder,
    mayImport: [...WITH_PACKS, "races", ORIGINS, "explain", SURVEY, PLANS, LIVE_HOST, ...EXAMINE],
  })),
  { path: "runner", mayImport: [...WITH_PACKS, "explain", "report", ...RUNNER] },
  { path: "runner/script", mayImport: [...WITH_PACKS, ...RUNNER] },
  ...[...SUITE, ...SEARCH_LEFT_TO_RIGHT].map((folder, place, leftToRight) => ({
    path: folder,
    mayImport: [...WITH_PACKS, "races", "explain", "report", ...RUNNER, ...leftToRight.slice(0, place)],
  })),
  // `record` reads the HTTP and the SQL of real processes, with the parsers of the packs.
  {
    path: "adopt",
    mayImport: [
      ...WITH_PACKS,
      ...SYSTEM,
      ...HOSTS,
      ...PACK_FOLDERS,
      "report",
      ...RUNNER,
      ...SUITE,
      ...SEARCH_LEFT_TO_RIGHT,
    ],
  },
  {
    path: "output",
    mayImport: [...WITH_PACKS, "races", "explain", "report", ...RUNNER, ...SUITE, ...SEARCH_LEFT_TO_RIGHT, "adopt"],
  },

  // Real programs, and what keeps them in step with the simulation. A command has the UDP, the placeholders and the
  // patterns of `observe` that a file of Node.js has.
  ...HOSTS.map((folder) => ({
    path: folder,
    mayImport: [...PACK_NEEDS, CACHE, KERNEL, DISK, NODE_API, LOADER, "hosts"],
  })),
  // A live run starts what `command` would. Its agents run inside the real Node.js processes, on the adapters of production.
  { path: LIVE_HOST, mayImport: [...PACK_NEEDS, KERNEL, LOADER, "hosts", "hosts/command"] },
  { path: LIVE_AGENT, mayImport: [PORTS, DEFAULTS, "live", NODE_API, LIVE_HOST] },

  // The packs: everything about one subject.
  ...Object.entries(PACKS).map(([name, others]) => ({
    path: `packs/${name}`,
    mayImport: [
      ...PACK_NEEDS,
      ...HOSTS,
      ...(name === "command" ? [LOADER] : []),
      ...(name === "stores/redis" ? [DIGESTS] : []),
      ...others.map((other) => `packs/${other}`),
    ],
  })),
  ...["list", "on-demand", "faults"].map((name) => ({
    path: `packs/${name}.ts`,
    mayImport: ["lab/pack", ...PACK_FOLDERS],
  })),
  { path: "packs/service.ts", mayImport: ["lab/run", "lab/scenario", SERVICE, SERVICE_EXTENSION] },
  { path: "packs/live-agent.ts", mayImport: [...SYSTEM, LIVE_AGENT, ...PACK_FOLDERS] },
  {
    path: "packs/compat.ts",
    mayImport: ["lab/checkers", "lab/scenario", "sim/faults", "packs/faults.ts", ...PACK_FOLDERS],
  },

  // The entry points.
  {
    path: "integrations",
    mayImport: [
      ...WITH_PACKS,
      "live",
      "explain",
      "report",
      ...RUNNER,
      "runner/script",
      ...SUITE,
      ...SEARCH_LEFT_TO_RIGHT,
      "output",
    ],
  },
  { path: "cli", mayImport: ["*"] },
  { path: "index.ts", mayImport: ["*"] },
  // `faultline/pack`, and the internal entry point of the built-in packs.
  { path: "pack-api", mayImport: ["*"] },
];

/** The wire protocols of the programs, which clients must know. These files count as one folder, wherever they are. */
export const PROTOCOLS = {
  path: "programs/protocols",
  files: /^programs\/[^/]+\/protocol\.ts$/,
  mayImport: [PORTS],
  packages: [],
} as const;
