import type { Redis } from "ioredis";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { addressText, redisAddresses, type RedisServerAddress } from "../../live/redis-connection.ts";
import { wrongPackageText } from "../../live/wrong-package.ts";
import type { QueueEvent } from "./batch-queue.ts";

/** The packages of a fleet, which only who has one installs. */
export interface FleetPackages {
  readonly bullmq: typeof import("bullmq");
  readonly ioredis: typeof import("ioredis");
}

const CONNECT_TIMEOUT_MS = 5_000;
/** Between tries to reach a Redis that went away, ms at most. */
const RETRY_MS_MAX = 2_000;
/** A connection on which nothing comes for so long is dead, ms: what waits for work is answered every 10 s. */
const SILENCE_MS_MAX = 30_000;

/** Loads what a fleet needs. @throws {ScenarioError} `FLEET_PACKAGE` when it is not installed, or too old. */
export async function loadPackages(
  load: (name: "bullmq" | "ioredis") => Promise<unknown> = (name) =>
    name === "bullmq" ? import("bullmq") : import("ioredis"),
): Promise<FleetPackages> {
  try {
    const packages = { bullmq: await load("bullmq"), ioredis: await load("ioredis") } as FleetPackages;
    refuseOldPackages(packages);
    return packages;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "ERR_MODULE_NOT_FOUND" && code !== "MODULE_NOT_FOUND") throw error;
    const message = "Missing packages: a fleet requires bullmq and ioredis.";
    throw refusal("FLEET_PACKAGE", message, "npm install bullmq ioredis", error);
  }
}

/** @throws {ScenarioError} `FLEET_PACKAGE` for a package that lacks the newest thing that is used of it. */
function refuseOldPackages({ bullmq, ioredis }: { readonly bullmq: object; readonly ioredis: object }): void {
  const [old] = [
    ...("WaitingError" in bullmq ? [] : [{ name: "bullmq", from: "5.55.0", lacks: "WaitingError" }]),
    ...("Redis" in ioredis ? [] : [{ name: "ioredis", from: "5.0.0", lacks: "Redis" }]),
  ];
  if (old === undefined) return;
  throw refusal("FLEET_PACKAGE", wrongPackageText({ ...old, by: "A fleet" }), `npm install ${old.name}@latest`);
}

interface PatientOptions extends RedisServerAddress {
  readonly maxRetriesPerRequest: null;
  readonly socketTimeout: number;
  readonly reconnectOnError: (error: Error) => false | 2;
  readonly retryStrategy: (times: number) => number | null;
}

/** Connection options. Clients wait for a lost Redis and keep their requests. @param life  Ends the waiting. */
export function connectionOf(address: RedisAddress, life: AbortSignal): PatientOptions {
  return {
    ...optionsOf(address),
    maxRetriesPerRequest: null,
    socketTimeout: SILENCE_MS_MAX,
    // A primary that became a replica keeps its connections. Rejected commands are sent to its successor.
    reconnectOnError: (error) => (error.message.startsWith("READONLY") ? 2 : false),
    retryStrategy: (times) => (life.aborted ? null : Math.min(RETRY_MS_MAX, 50 * times)),
  };
}

function optionsOf({ text: _text, ...server }: RedisAddress): RedisServerAddress {
  return server;
}

/** A client that reports when its Redis disconnects and reconnects. */
export function openClient(
  address: RedisAddress,
  { ioredis }: FleetPackages,
  life: AbortSignal,
  tell: (event: Extract<QueueEvent, { type: "away" | "back" }>) => void,
): Redis {
  const client = new ioredis.Redis(connectionOf(address, life));
  let isAway = false;
  client.on("error", () => undefined);
  client.on("close", () => {
    if (!isAway && client.status !== "end") tell({ type: "away", reason: `Redis at ${address.text} does not answer.` });
    isAway = true;
  });
  client.on("ready", () => {
    if (isAway) tell({ type: "back" });
    isAway = false;
  });
  return client;
}

/**
 * Looks whether a Redis is there and lets us in, before anything is begun.
 *
 * @returns what should be otherwise about it, for people.
 * @throws {ScenarioError} `FLEET_REDIS` when it does not answer as a Redis does, `FLEET_AUTH` when it does not know us, `FLEET_REPLICA` and
 * `FLEET_CLUSTER` for one that cannot keep a queue.
 */
export async function probe(address: RedisAddress, { ioredis }: FleetPackages): Promise<string[]> {
  const { text } = address;
  const client = new ioredis.Redis({
    ...optionsOf(address),
    lazyConnect: true,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
    connectTimeout: CONNECT_TIMEOUT_MS,
  });
  // The last error of a client says more than "connection closed".
  let said: Error | undefined;
  client.on("error", (error: Error) => (said ??= error));
  let timeout: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timeout = setTimeout(() => reject(new Error("no answer")), CONNECT_TIMEOUT_MS);
  });
  try {
    return await Promise.race([warningsOf(client, text), late]);
  } catch (error) {
    if (error instanceof ScenarioError) throw error;
    throw unreachable(text, said ?? (error as Error));
  } finally {
    clearTimeout(timeout);
    client.disconnect();
  }
}

async function warningsOf(client: Redis, text: string): Promise<string[]> {
  await client.connect();
  const info = await client.info();
  if (/^role:slave/m.test(info)) {
    const primary = `${/^master_host:(\S+)/m.exec(info)?.[1] ?? ""}:${/^master_port:(\S+)/m.exec(info)?.[1] ?? ""}`;
    throw refusal(
      "FLEET_REPLICA",
      `The Redis server at ${text} is a replica, which accepts no writes.`,
      `its primary, ${primary}`,
    );
  }
  if (/^cluster_enabled:1/m.test(info)) {
    const message = `The Redis server at ${text} is part of a Redis Cluster, which is not supported.`;
    throw refusal("FLEET_CLUSTER", message, "a Redis server outside of a cluster (cluster-enabled no)");
  }
  const policy = /^maxmemory_policy:(\S+)/m.exec(info)?.[1] ?? "noeviction";
  if (policy === "noeviction") return [];
  return [
    `The Redis server at ${text} deletes keys when its memory is full (maxmemory-policy ${policy}), so units can be lost. Set maxmemory-policy to noeviction.`,
  ];
}

function unreachable(text: string, cause: Error): ScenarioError {
  if (/^(NOAUTH|WRONGPASS|NOPERM)/.test(cause.message)) {
    const message = `The Redis server at ${text} rejected the login (${cause.message.split(" ")[0] ?? ""}).`;
    return refusal(
      "FLEET_AUTH",
      message,
      "redis://user:password@host with valid credentials; to keep them off the command line, set FAULTLINE_QUEUE",
      cause,
    );
  }
  const reason = (cause as NodeJS.ErrnoException).code ?? cause.message.replace(/\.$/, "");
  const message = `Cannot connect to Redis at ${text} (${reason}).`;
  return refusal(
    "FLEET_REDIS",
    message,
    "a reachable Redis server from version 6.2; check host, port, TLS (rediss://) and firewalls",
    cause,
  );
}

function refusal(code: string, message: string, expected: string, cause?: unknown): ScenarioError {
  return new ScenarioError([{ code, path: [], file: "--queue", message, expected }], { cause });
}

/** Waits for work, but not longer. @returns whether it was done; work that fails was not. */
export async function within(ms: number, work: Promise<unknown>): Promise<boolean> {
  let timeout: NodeJS.Timeout | undefined;
  const late = new Promise<false>((resolve) => (timeout = setTimeout(resolve, ms, false)));
  const done = work.then(
    () => true,
    () => false,
  );
  const isDone = await Promise.race([done, late]);
  clearTimeout(timeout);
  return isDone;
}

export interface RedisAddress extends RedisServerAddress {
  /** For people: without the password. */
  readonly text: string;
}

const EXPECTED = "redis://[user:password@]host[:port][/database], or rediss:// for TLS";

/**
 * Reads `redis://127.0.0.1:6379/0`: one server, and a full address.
 *
 * @throws {ScenarioError} `FLEET_URL` for anything else.
 */
export function parseAddress(text: string): RedisAddress {
  const address = /^rediss?:\/\/[^?]+$/i.test(text) ? onlyAddress(text.replace(/\/$/, "")) : undefined;
  if (address === undefined) {
    const got = JSON.stringify(text.replace(/\/\/[^@/]*@/, "//…@"));
    const message = "Invalid address of a Redis server.";
    throw new ScenarioError([{ code: "FLEET_URL", path: [], file: "--queue", message, expected: EXPECTED, got }]);
  }
  const scheme = address.tls === undefined ? "redis" : "rediss";
  const database = address.db === 0 ? "" : `/${address.db}`;
  return { ...address, text: `${scheme}://${addressText([address])}${database}` };
}

function onlyAddress(text: string): RedisServerAddress | undefined {
  try {
    const [address, ...others] = redisAddresses(text);
    return others.length === 0 ? address : undefined;
  } catch {
    return undefined;
  }
}
