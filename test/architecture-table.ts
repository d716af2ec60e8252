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
const LAB_BELOW_RUN = ["lab/scenario", "lab/pack", "lab/checkers", "lab/catalog", "lab/secrets", "lab/stack"];
/** Everything that the folders above the lab build on. */
const ENGINE = [PORTS, TRACE, HISTORY, ...SIM, "sim/faults", ...LAB_BELOW_RUN, "lab/run"];
const ORIGINS = "explain/origins";
const PLAN = "search/plan";

/** Each pack, and the packs on whose records or clients it depends. `host` and `threaded` have the code that real servers share. */
const PACKS: Readonly<Record<string, readonly string[]>> = {
  breakers: [],
  command: ["host", "threaded"],
  ha: ["breakers", "locks"],
  host: [],
  http: ["queries", "sql"],
  "hybrid-clocks": [],
  locks: [],
  mongodb: ["host", "threaded"],
  mysql: ["host", "sql", "threaded"],
  postgres: ["host", "sql"],
  queries: ["mysql", "postgres", "sql"],
  receipts: ["breakers", "ha", "hybrid-clocks", "locks"],
  redis: ["host", "threaded"],
  smtp: ["http"],
  sql: [],
  threaded: ["host"],
  workloads: [],
};
const PACK_ROOMS = Object.keys(PACKS).map((name) => `packs/${name}`);
const PACK_NEEDS = [...SYSTEM, TRACE, HISTORY, "sim", TCP, "sim/faults", "lab/scenario", "lab/pack", "lab/checkers"];

/** Who may import whom. What is not here may not be. */
export const ROOMS: readonly Room[] = [
  // The ground floor.
  { room: PORTS, mayImport: [], packages: PURE },
  { room: TRACE, mayImport: [HISTORY], packages: ["node:zlib"] },

  // The system: production code, which no simulator is known to.
  ...COMPONENTS_LEFT_TO_RIGHT.map((room, place) => ({
    room,
    mayImport: [PORTS, ...COMPONENTS_LEFT_TO_RIGHT.slice(0, place)],
    packages: [],
  })),
  { room: SETTINGS, mayImport: [PORTS], packages: ["zod"] },
  { room: "system/components/index.ts", mayImport: [PORTS, ...COMPONENTS], packages: [] },
  { room: LUA, mayImport: [], packages: ["node:fs"] },
  { room: DIGESTS, mayImport: [], packages: ["node:crypto"] },
  {
    room: "system/programs",
    mayImport: [PORTS, ...COMPONENTS, LUA, DIGESTS, "system/programs/protocols"],
    packages: [],
  },
  { room: "system/live", mayImport: [PORTS, ...COMPONENTS] },
  // A program on this machine, from settings; the entry point `faultline/live` exports both.
  { room: "system/node", mayImport: [PORTS, ...COMPONENTS, "system/programs", "system/live"] },
  { room: "system/live/index.ts", mayImport: ["system/live", "system/node"] },

  // The sim: a world for it to live in.
  { room: PATCHES, mayImport: [] },
  { room: KERNEL, mayImport: [PATCHES, TRACE], packages: ["seedrandom"] },
  { room: TCP, mayImport: [PORTS], packages: [] },
  { room: DISK, mayImport: [KERNEL, TRACE, PORTS, "sim"] },
  { room: "sim", mayImport: [KERNEL, PATCHES, TCP, DISK, TRACE, PORTS] },
  { room: "sim/faults", mayImport: [...SIM, TRACE] },
  // Programs that are files of plain Node.js.
  { room: NODE_API, mayImport: [PORTS, TCP, DISK, PATCHES] },
  { room: LOADER, mayImport: [PORTS, NODE_API, PATCHES, KERNEL, "sim"] },

  // The lab: breaks that world and judges what happens.
  { room: HISTORY, mayImport: [], packages: [] },
  { room: "lab/checkers", mayImport: [TRACE, HISTORY], packages: [] },
  { room: "lab/secrets", mayImport: [TRACE, "lab/catalog", "lab/scenario"] },
  { room: "lab/scenario", mayImport: [KERNEL, PATCHES, "sim/faults", LOADER, TRACE, HISTORY] },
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
      "packs/compat.ts",
    ],
  },
  { room: "lab/stack", mayImport: [PORTS, TRACE, "sim", "sim/faults", LOADER, "lab/scenario", "lab/checkers"] },
  { room: "lab/run", mayImport: [PORTS, TRACE, ...SIM, "sim/faults", ...LAB_BELOW_RUN] },

  // One folder for each question above a run. Each may import those before it.
  { room: "races", mayImport: ENGINE },
  { room: ORIGINS, mayImport: ENGINE },
  // An explanation is made of records and origins, so it also works on a stored run.
  { room: "explain", mayImport: [PORTS, TRACE, HISTORY, "sim/faults", "lab/secrets", "lab/catalog"] },
  { room: "report", mayImport: [TRACE, HISTORY, "lab/checkers", "lab/secrets", "lab/pack", "lab/catalog", "explain"] },
  { room: PLAN, mayImport: ENGINE },
  { room: "search", mayImport: [...ENGINE, "races", ORIGINS, "explain", "report", PLAN] },
  // `record` reads the HTTP and the SQL of real processes, with the parsers of the packs.
  { room: "adopt", mayImport: [...ENGINE, ...SYSTEM, ...PACK_ROOMS, "report", "search"] },

  // The packs: everything about one subject.
  ...Object.entries(PACKS).map(([name, others]) => ({
    room: `packs/${name}`,
    // A command has the UDP, the placeholders and the patterns of `observe` that a file of Node.js has.
    mayImport: [
      ...PACK_NEEDS,
      ...(name === "command" ? [NODE_API, LOADER] : []),
      ...others.map((other) => `packs/${other}`),
    ],
  })),
  { room: "packs/list.ts", mayImport: ["lab/pack", ...PACK_ROOMS] },
  { room: "packs/compat.ts", mayImport: ["lab/checkers", "lab/scenario", "sim/faults", ...PACK_ROOMS] },

  // The entry points.
  { room: "integrations", mayImport: ["*"] },
  { room: "cli", mayImport: ["*"] },
  { room: "index.ts", mayImport: ["*"] },
  { room: "pack", mayImport: ["*"] },
];

/** Files that are a room of their own wherever they stand: what goes over the wire, which clients must know. */
export const PROTOCOLS = {
  room: "system/programs/protocols",
  files: /^system\/programs\/[^/]+\/protocol\.ts$/,
  mayImport: [PORTS],
  packages: [],
} as const;
