import { constants, createPrivateKey, KeyObject } from "node:crypto";
import { channel } from "node:diagnostics_channel";
import { CLEARS, MARKS } from "./global-rows.ts";
import { isFunctionName, type CallKind, type PatchRow } from "./patch-row.ts";

/** Patch table for built-in modules that reach the real world. `load` is `require`. */
export function moduleRows(load: (name: string) => object): PatchRow[] {
  const row = (name: string, members: PatchRow["members"], kind: PatchRow["kind"] = "act"): PatchRow => ({
    owner: load(name),
    name,
    members,
    kind,
  });
  const prototypeOf = (name: string, type: string): object =>
    (load(name) as Record<string, { prototype: object }>)[type]?.prototype ?? {};
  const zlib = load("node:zlib");
  return [
    { ...row("node:crypto", CRYPTO_READS, "read"), isLazy: true },
    row("node:crypto", CRYPTO_ACTS),
    {
      ...row("node:crypto", ["verify", "diffieHellman", "decapsulate"]),
      when: (args) => typeof args.at(-1) === "function",
    },
    {
      ...row("node:crypto", ["sign"], "read"),
      when: (args) => typeof args.at(-1) === "function" || isRandomSignature(args[2]),
    },
    {
      ...row("node:crypto", ["sign"], "read"),
      owner: prototypeOf("node:crypto", "Sign"),
      name: "node:crypto.Sign",
      when: ([key]) => isRandomSignature(key),
    },
    { ...row("node:crypto", ["update"], "own"), owner: prototypeOf("node:crypto", "Sign"), name: "node:crypto.Sign" },
    row("node:crypto", ["createSign", "pbkdf2Sync", "scryptSync"], "own"),
    row("node:timers", ["setTimeout", "setInterval", "setImmediate"]),
    row("node:timers", CLEARS, "own"),
    {
      ...row("node:async_hooks", ["run", "enterWith"], "own"),
      owner: prototypeOf("node:async_hooks", "AsyncLocalStorage"),
      name: "node:async_hooks.AsyncLocalStorage",
    },
    { ...MARKS, owner: load("node:perf_hooks") },
    row("node:timers/promises", ["setTimeout", "setInterval", "setImmediate"]),
    {
      owner: Object.getPrototypeOf((load("node:timers/promises") as { scheduler: object }).scheduler) as object,
      name: "node:timers/promises.scheduler",
      members: ["wait", "yield"],
      kind: "act",
    },
    row("node:fs", isFunctionName, (key) => (SYNC_READS.has(key) ? "read" : "act")),
    row("node:fs/promises", isFunctionName),
    row("node:net", ["connect", "createConnection", "createServer"]),
    { ...row("node:net", ["connect"]), owner: prototypeOf("node:net", "Socket"), name: "node:net.Socket" },
    { ...row("node:net", ["setTimeout"], "own"), owner: prototypeOf("node:net", "Socket"), name: "node:net.Socket" },
    { ...row("node:net", ["listen"]), owner: prototypeOf("node:net", "Server"), name: "node:net.Server" },
    row("node:http", ["request", "get", "createServer", "setGlobalProxyFromEnv"]),
    row("node:https", ["request", "get", "createServer"]),
    // Loaded before the patches, because it keeps the `setImmediate` that it finds.
    row("node:http2", ["connect", "createServer", "createSecureServer", "performServerHandshake"]),
    row("node:tls", ["connect", "createServer"]),
    // The real HTTP code runs, with each node's own agents and `Date` header.
    row("node:http", ["globalAgent"], "own"),
    row("node:https", ["globalAgent"], "own"),
    { ...row("node:http", ["addRequest"], "own"), owner: prototypeOf("node:http", "Agent"), name: "node:http.Agent" },
    {
      ...row("node:http", ["_storeHeader"], "own"),
      owner: prototypeOf("node:http", "OutgoingMessage"),
      name: "node:http.OutgoingMessage",
    },
    { ...row("node:buffer", ["stream", "textStream"], "own"), owner: prototypeOf("node:buffer", "Blob"), name: "Blob" },
    {
      ...row("node:buffer", ["allocUnsafe", "allocUnsafeSlow"], "own"),
      owner: Reflect.get(load("node:buffer"), "Buffer") as object,
      name: "Buffer",
    },
    row("node:dns", isFunctionName, readsByName),
    row("node:dns/promises", isFunctionName, readsByName),
    ...["node:dns", "node:dns/promises"].flatMap((module) => resolverRows(module, prototypeOf(module, "Resolver"))),
    row("node:dgram", ["createSocket"]),
    row("node:child_process", isFunctionName),
    row("node:worker_threads", ["Worker"]),
    row("node:os", isFunctionName, "read"),
    row("node:diagnostics_channel", ["channel", "subscribe", "unsubscribe"], "own"),
    {
      ...row("node:diagnostics_channel", ["subscribe", "unsubscribe"], "own"),
      owner: findActiveChannel(),
      name: "node:diagnostics_channel.Channel",
    },
    row("node:zlib", ["gzipSync"], "own"),
    // A function with a `Sync` variant runs on the thread pool.
    row("node:zlib", (key) => `${key}Sync` in zlib || /^create[A-Z]|^[A-Z][a-z]+|^zipFiles$/.test(key)),
  ];
}

/** Every subscription ends in this prototype, which a channel has only while it has subscribers. */
function findActiveChannel(): object {
  const unused = channel(Symbol());
  unused.subscribe(() => undefined);
  return Object.getPrototypeOf(unused) as object;
}

/** A resolver queries the real name servers. It inherits some of its methods. */
function resolverRows(module: string, prototype: object): PatchRow[] {
  const owners = [prototype, Object.getPrototypeOf(prototype) as object];
  return owners.map((owner) => ({ owner, name: `${module}.Resolver`, members: isFunctionName, kind: readsByName }));
}

function readsByName(key: string): CallKind {
  return key.startsWith("get") ? "read" : "act";
}

/** True if two signatures of equal data differ: ECDSA, RSA-PSS and DSA include random numbers. */
function isRandomSignature(given: unknown): boolean {
  const { key = given, padding } = Object(given) as { key?: unknown; padding?: number };
  try {
    const type = (key instanceof KeyObject ? key : createPrivateKey(given as string)).asymmetricKeyType ?? "";
    return !type.startsWith("ed") && (type !== "rsa" || padding === constants.RSA_PKCS1_PSS_PADDING);
  } catch {
    // Node.js reports the invalid key.
    return false;
  }
}

const CRYPTO_READS = [
  "randomUUID",
  "randomUUIDv7",
  "randomBytes",
  "randomInt",
  "randomFillSync",
  "getRandomValues",
  "pseudoRandomBytes",
  "prng",
  "rng",
  "generateKeyPairSync",
  "generateKeySync",
  "generatePrimeSync",
];
const CRYPTO_ACTS = [
  "randomFill",
  "generateKeyPair",
  "generateKey",
  "generatePrime",
  "checkPrime",
  "pbkdf2",
  "scrypt",
  "hkdf",
];
/** File system calls that only read. */
const SYNC_READS: ReadonlySet<string> = new Set([
  "readFileSync",
  "existsSync",
  "statSync",
  "lstatSync",
  "accessSync",
  "readdirSync",
  "realpathSync",
]);
