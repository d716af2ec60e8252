import { createPrivateKey } from "node:crypto";
import { createHistogram } from "node:perf_hooks";
import { isFunctionName, type PatchRow } from "./patch-row.ts";

type Load = (name: string) => object;

/** Rarely used calls that reach the real world or another node. */
export function rareRows(load: Load): PatchRow[] {
  const row = (name: string, members: PatchRow["members"], kind: PatchRow["kind"] = "act"): PatchRow => ({
    owner: load(name),
    name,
    members,
    kind,
  });
  /** Methods of a class of a module. */
  const methods = (name: string, type: string, members: PatchRow["members"], kind?: PatchRow["kind"]): PatchRow => ({
    ...row(name, members, kind),
    owner: (Reflect.get(load(name), type) as { prototype?: object } | undefined)?.prototype ?? {},
    name: `${name}.${type}`,
  });
  const native = (name: string, kind: PatchRow["kind"]): PatchRow => ({
    owner: Reflect.get(load("node:fs"), name) as object,
    name: `node:fs.${name}`,
    members: ["native"],
    kind,
  });
  return [
    // Events of one batch share the values that these return.
    row("node:async_hooks", ["createHook"]),
    row("node:async_hooks", ["executionAsyncId", "triggerAsyncId", "executionAsyncResource"], "read"),
    row("node:child_process", ["_forkChild"]),
    methods("node:child_process", "ChildProcess", ["spawn"]),
    row("node:cluster", ["fork", "setupPrimary", "setupMaster", "disconnect"]),
    ...["DiffieHellman", "DiffieHellmanGroup", "ECDH"].map((type) =>
      methods("node:crypto", type, ["generateKeys"], "read"),
    ),
    { ...row("node:crypto", ["createDiffieHellman"], "read"), when: ([prime]) => typeof prime === "number" },
    row("node:crypto", ["publicEncrypt", "encapsulate", "secureHeapUsed"], "read"),
    row("node:crypto", ["argon2", "setEngine", "setFips"]),
    // OpenSSL draws the salt of an encrypted key.
    {
      owner: findPrivateKeyPrototype(),
      name: "node:crypto.KeyObject",
      members: ["export"],
      kind: "read",
      when: ([options]) => (Object(options) as { cipher?: unknown }).cipher != null,
    },
    // Its interval is a real timer.
    {
      ...row("node:fs", ["Utf8Stream"]),
      when: ([options]) => Boolean(Reflect.get(Object(options) as object, "periodicFlush")),
    },
    ...["ZipEntry", "ZipFile"].map((type) => ({
      ...row("node:zlib", isFunctionName),
      owner: (Reflect.get(load("node:zlib"), type) as object | undefined) ?? {},
      name: `node:zlib.${type}`,
    })),
    row("node:dgram", ["Socket", "_createSocketHandle"]),
    native("realpath", "act"),
    native("realpathSync", "read"),
    ...["node:inspector", "node:inspector/promises"].map((name) =>
      row(name, ["open", "close", "url", "waitForDebugger"]),
    ),
    methods("node:inspector", "Session", ["connect", "connectToMainThread"]),
    row("node:module", ["enableCompileCache", "flushCompileCache", "getCompileCacheDir"]),
    row("node:module", ["register", "registerHooks"]),
    row("node:net", ["_createServerHandle", "BoundSocket"]),
    methods("node:net", "Server", ["_listen2"]),
    row("node:perf_hooks", ["monitorEventLoopDelay", "createSlidingWindowHistogram", "timerify"]),
    {
      owner: Object.getPrototypeOf(createHistogram()) as object,
      name: "node:perf_hooks.Histogram",
      members: ["recordDelta"],
      kind: "read",
    },
    row("node:perf_hooks", ["eventLoopUtilization"], "read"),
    { ...row("node:util", ["deprecate"], "own"), isLazy: true },
    { ...row("node:buffer", ["File"], "own"), name: "", isLazy: true },
    row("node:tls", ["getCACertificates", "setDefaultCACertificates"]),
    // OpenSSL would work on a simulated socket in turns of the real event loop.
    {
      ...row("node:tls", ["TLSSocket"]),
      when: ([socket]) => Object(socket) === socket && "remotePort" in (socket as object),
    },
    row("node:tty", ["isatty"], "read"),
    row("node:tty", ["ReadStream", "WriteStream"]),
    { ...row("node:util", ["debounce", "throttle", "setTraceSigInt"]), isLazy: true },
    row(
      "node:v8",
      (key) => isFunctionName(key) && !V8_PURE.has(key),
      (key) => (V8_READS.test(key) ? "read" : "act"),
    ),
    {
      ...row("node:v8", isFunctionName, "read"),
      owner: Reflect.get(load("node:v8"), "promiseHooks") as object,
      name: "node:v8.promiseHooks",
    },
    methods("node:v8", "GCProfiler", ["start"]),
    // Code in another context has its own clock and random numbers.
    row("node:vm", ["createContext", "runInContext", "runInNewContext", "measureMemory"], "read"),
    methods("node:vm", "Script", ["runInContext", "runInNewContext"], "read"),
    methods("node:vm", "Script", ["runInThisContext"], "own"),
    row("node:worker_threads", ["MessageChannel", "BroadcastChannel", "postMessageToThread"]),
    row("node:worker_threads", ["receiveMessageOnPort", "getEnvironmentData", "setEnvironmentData"], "own"),
    row("node:worker_threads", ["isMainThread", "threadId", "threadName", "parentPort", "workerData"], "own"),
  ];
}

/** An Ed25519 key of zeros in PKCS #8. */
const ANY_KEY = Buffer.from(`302e020100300506032b657004220420${"00".repeat(32)}`, "hex");

/** Node.js does not export this class. */
function findPrivateKeyPrototype(): object {
  return Object.getPrototypeOf(createPrivateKey({ key: ANY_KEY, format: "der", type: "pkcs8" })) as object;
}

const V8_READS = /^(?:get|query|takeCoverage)/;
const V8_PURE: ReadonlySet<string> = new Set([
  "serialize",
  "deserialize",
  "cachedDataVersionTag",
  "isStringOneByteRepresentation",
]);

const REPORTS = ["getReport", "writeReport", "register", "registerBeforeExit"];

/** Rarely used calls on a realm's globals. */
export function rareGlobalRows(realm: typeof globalThis, load: Load): PatchRow[] {
  return [...processRows(realm), ...globalRows(realm, load)];
}

function processRows({ process }: typeof globalThis): PatchRow[] {
  const of = (members: readonly string[], kind: PatchRow["kind"]): PatchRow => ({
    owner: process,
    name: "process",
    members,
    kind,
  });
  return [
    of(["argv", "argv0", "execArgv", "execPath", "title"], "own"),
    // Only a process that was forked by another has these.
    { ...of(["send", "_send", "disconnect", "_disconnect", "connected", "channel", "_channel"], "own"), isValue: true },
    of(["stdin", "_getActiveHandles", "_getActiveRequests"], "read"),
    of(["setSourceMapsEnabled", "emitWarning"], "own"),
    of(["binding", "_linkedBinding", "dlopen", "execve", "loadEnvFile", "openStdin"], "act"),
    ...["report", "finalization"].flatMap((name) => {
      const owner = Reflect.get(process, name) as object | undefined;
      return owner === undefined ? [] : { owner, name: `process.${name}`, members: REPORTS, kind: "act" as const };
    }),
    of(["setUncaughtExceptionCaptureCallback", "addUncaughtExceptionCaptureCallback"], "act"),
    of(["initgroups", "setgroups", "setegid", "seteuid", "setgid", "setuid"], "act"),
    of(["_kill", "_debugProcess", "_debugEnd", "_startProfilerIdleNotifier", "_stopProfilerIdleNotifier"], "act"),
  ];
}

function globalRows(realm: typeof globalThis, load: Load): PatchRow[] {
  const { Event, PerformanceObserver, URL } = realm;
  const rows: PatchRow[] = [
    { owner: realm, name: "", members: ["localStorage", "sessionStorage"], kind: "read" },
    { owner: URL, name: "URL", members: ["createObjectURL"], kind: "read" },
    { owner: realm, name: "", members: ["PerformanceObserver", "File"], kind: "own", isLazy: true },
    { owner: load("node:perf_hooks"), name: "", members: ["PerformanceObserver"], kind: "own", isLazy: true },
    { owner: PerformanceObserver.prototype, name: "PerformanceObserver", members: ["observe"], kind: "act" },
    {
      owner: PerformanceObserver.prototype,
      name: "PerformanceObserver",
      members: ["disconnect", "takeRecords"],
      kind: "own",
    },
    { owner: Event.prototype, name: "Event", members: ["timeStamp"], kind: "own" },
  ];
  const { locks } = load("node:worker_threads") as { locks?: object };
  if (locks !== undefined)
    rows.push({
      owner: Object.getPrototypeOf(locks) as object,
      name: "navigator.locks",
      members: ["request", "query"],
      kind: "act",
    });
  return rows;
}

/** Modules that load slowly and are rarely used. They are patched after a program loads them. */
export const LATE_MODULES: Readonly<Record<string, PatchRow["members"]>> = {
  "node:domain": ["create", "createDomain", "Domain"],
  "node:ffi": () => true,
  "node:readline": ["createInterface", "Interface"],
  "node:readline/promises": ["createInterface", "Interface"],
  "node:repl": ["start", "REPLServer"],
  "node:sqlite": ["DatabaseSync", "Database", "backup"],
  "node:trace_events": ["createTracing", "getEnabledCategories"],
  "node:wasi": ["WASI"],
};
