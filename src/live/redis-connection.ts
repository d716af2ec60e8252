import { createRequire } from "node:module";
import { FaultlineError } from "../ports/errors.ts";
import { type IoRedisLike, LOCK_REDIS_OPTIONS } from "./ioredis-client.ts";

interface Client extends IoRedisLike {
  on(event: "error", listener: (error: Error & { readonly code?: string }) => void): unknown;
  on(event: "ready", listener: () => void): unknown;
  quit(): Promise<unknown>;
  disconnect(): void;
}

interface IoRedisPackage {
  readonly Redis: new (options: object) => Client;
  readonly Cluster: new (servers: readonly object[], options: object) => Client;
}

/** Time limit for open answers at an orderly end. */
const QUIT_MS = 1_000;

export interface RedisConnection {
  readonly client: IoRedisLike;
  close(): Promise<void>;
}

/**
 * Connects to a Redis, or waits for one that is not there yet.
 *
 * @param warn  Is called once each time that it cannot be reached, and once for each kind of refusal.
 * @throws {FaultlineError} `REDIS_ADDRESS` for an address that is none, `LIVE_PACKAGE` when ioredis is not installed.
 */
export function connectRedis(address: string | readonly string[], warn: (what: string) => void): RedisConnection {
  const servers = redisAddresses(address);
  const where = addressText(servers);
  const client = newClient(servers);
  let isAway = false;
  client.on("error", (error) => {
    if (!isAway) warn(`at ${where} ${reasonOf(error)}; this node waits for it.`);
    isAway = true;
  });
  client.on("ready", () => (isAway = false));
  const refusals = new Set<string>();
  const onRefusal = (command: string, error: Error): void => {
    const [kind = ""] = error.message.split(" ");
    if (error.name !== "ReplyError" || kind === "NOSCRIPT" || refusals.has(kind)) return;
    refusals.add(kind);
    warn(`at ${where} refuses ${command.toUpperCase()}: ${error.message}`);
  };
  return { client: watched(client, onRefusal), close: () => close(client) };
}

/** The same client, whose failed commands are looked at on their way to the caller. */
function watched(client: Client, onFailure: (command: string, error: Error) => void): IoRedisLike {
  return {
    get status() {
      return client.status;
    },
    ...(client.options && { options: client.options }),
    call: async (command, ...args) => {
      try {
        return await client.call(command, ...args);
      } catch (error) {
        onFailure(command, error as Error);
        throw error;
      }
    },
  };
}

function reasonOf(error: Error & { readonly code?: string }): string {
  const [word = ""] = error.message.split(" ");
  if (["NOAUTH", "WRONGPASS", "NOPERM"].includes(word)) return `does not accept this user and password (${word})`;
  return `cannot be reached (${error.code ?? error.message})`;
}

function newClient(servers: readonly RedisServerAddress[]): Client {
  const { Redis, Cluster } = ioredis();
  const [first, ...others] = servers;
  if (others.length === 0) return new Redis({ ...first, ...LOCK_REDIS_OPTIONS });
  const { username, password, tls } = first as RedisServerAddress;
  return new Cluster(
    servers.map(({ host, port }) => ({ host, port })),
    {
      enableOfflineQueue: false,
      clusterRetryStrategy: LOCK_REDIS_OPTIONS.retryStrategy,
      redisOptions: { ...LOCK_REDIS_OPTIONS, username, password, tls },
    },
  );
}

/** Loaded where it is first needed: a node without a Redis needs no package. */
function ioredis(): IoRedisPackage {
  try {
    return createRequire(import.meta.url)("ioredis") as IoRedisPackage;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    throw new FaultlineError(
      "LIVE_PACKAGE",
      "Missing package ioredis, which connects to Redis. Run: npm install ioredis",
      { package: "ioredis" },
      { cause: error },
    );
  }
}

/** Ends it behind the commands of a program's orderly end, such as a lock's release. */
async function close(client: Client): Promise<void> {
  const ended = async (): Promise<void> => {
    // An answer may lead to one more command: the text of a script that the server does not know.
    for (let round = 0; round < 2; round++) await client.call("PING");
    await client.quit();
  };
  let timeout: NodeJS.Timeout | undefined;
  const late = new Promise((resolve) => (timeout = setTimeout(resolve, QUIT_MS)));
  await Promise.race([ended().catch(() => undefined), late]);
  clearTimeout(timeout);
  client.disconnect();
}

/** Where a Redis server is, and who one is there; the names are those of ioredis. */
export interface RedisServerAddress {
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly username?: string;
  readonly password?: string;
  readonly tls?: object;
}

const EXPECTED = "redis://user:password@host:port/database, rediss:// for TLS, or host:port";
/** A comma that parts two addresses, and is no part of a password. */
const BETWEEN = /\s*,\s*(?=rediss?:\/\/|[^@]*$)/i;

/**
 * Reads where a Redis is as people write it: `localhost`, `10.0.0.7:6379`, `rediss://user:password@redis.example/0`, with any character in the
 * password. More than one address, in a list or with commas between them, are servers of one Redis Cluster.
 *
 * @throws {FaultlineError} `REDIS_ADDRESS` for anything else.
 */
export function redisAddresses(given: string | readonly string[]): readonly RedisServerAddress[] {
  const texts = typeof given === "string" ? [given] : given;
  const addresses = texts.flatMap((text) => text.trim().split(BETWEEN)).map(addressOf);
  if (addresses.length === 0) throw refusal("");
  return addresses;
}

/** For people: without users and passwords. */
export function addressText(addresses: readonly RedisServerAddress[]): string {
  return addresses.map(({ host, port }) => `${host.includes(":") ? `[${host}]` : host}:${String(port)}`).join(", ");
}

function addressOf(text: string): RedisServerAddress {
  const match = /^(?:(rediss?):\/\/)?(?:([^:]*)(?::(.*))?@)?([^@]+)$/is.exec(text);
  const [, scheme = "redis", username = "", password = "", place = ""] = match ?? [];
  const url = URL.canParse(`redis://${place}`) ? new URL(`redis://${place}`) : undefined;
  const database = /^\/?(\d{0,4})$/.exec(url?.pathname ?? "-")?.[1];
  // Both families are tried anyway.
  url?.searchParams.delete("family");
  if (url === undefined || url.hostname === "" || database === undefined || url.search !== "" || url.hash !== "")
    throw refusal(text);
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, "$1"),
    port: url.port === "" ? 6379 : Number(url.port),
    db: Number(database),
    ...(username === "" ? {} : { username: decoded(username) }),
    ...(password === "" ? {} : { password: decoded(password) }),
    ...(scheme.toLowerCase() === "rediss" ? { tls: {} } : {}),
  };
}

/** As it is where it was not encoded. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function refusal(text: string): FaultlineError {
  // Removes possible passwords.
  const got = text.replace(/^(.*?:\/\/)?.*@/s, "$1…@");
  return new FaultlineError("REDIS_ADDRESS", `Invalid address "${got}" of a Redis server; expected ${EXPECTED}.`, {
    got,
  });
}
