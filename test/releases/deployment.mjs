// What the programs in VERSION/live know of their Redis. components.live.test.ts starts them, and restarts that Redis when they ask.
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { LOCK_REDIS_OPTIONS } from "faultline/components/lock";
import { Cluster, Redis } from "ioredis";

export const host = "127.0.0.1";
/** `kind` is `single`, `sentinel` or `cluster`, and `port` is that of the server, of the Sentinel or of one node. */
export const { kind, port } = JSON.parse(process.env.DEPLOYMENT);
/** A bound on hangs: no step takes so long unless it has failed. */
export const WAIT_MS = 20_000;

const IOREDIS_OPTIONS = {
  defaults: {},
  "auto-pipelining": { enableAutoPipelining: true },
  keyPrefix: { keyPrefix: "shop:" },
  lazyConnect: { lazyConnect: true },
  stringNumbers: { stringNumbers: true },
  RESP2: { protocol: 2 },
  RESP3: { protocol: 3 },
  "all options": {
    enableAutoPipelining: true,
    keyPrefix: "shop:",
    lazyConnect: true,
    stringNumbers: true,
    protocol: 3,
  },
};

const NODE_REDIS_OPTIONS = {
  defaults: {},
  keyPrefix: { keyPrefix: "shop:" },
  RESP2: { RESP: 2 },
  RESP3: { RESP: 3 },
  disableOfflineQueue: { disableOfflineQueue: true },
};

/** A client reports each attempt to connect while its server is down. */
function ignoreErrors(client) {
  return client.on("error", () => undefined);
}

export function createIoRedis(options = {}) {
  if (kind === "single") return ignoreErrors(new Redis({ host, port, ...options }));
  if (kind === "sentinel") return ignoreErrors(new Redis({ sentinels: [{ host, port }], name: "main", ...options }));
  const { enableAutoPipelining = false, lazyConnect = false, keyPrefix, ...redisOptions } = options;
  const ofCluster = { enableAutoPipelining, lazyConnect, ...(keyPrefix && { keyPrefix }) };
  return ignoreErrors(new Cluster([{ host, port }], { ...ofCluster, redisOptions }));
}

export async function connectNodeRedis(options = {}, factory = "createClient") {
  const client = (await import("redis"))[factory]({ url: `redis://${host}:${port}`, ...options });
  await ignoreErrors(client).connect();
  return client;
}

/** Each way to connect, by its name. The locks accept node-redis only for a single server. */
function listClients() {
  const clients = new Map();
  for (const [name, options] of Object.entries(IOREDIS_OPTIONS)) {
    clients.set(`ioredis, ${name}`, () => createIoRedis(options));
    clients.set(`ioredis, ${name}, LOCK_REDIS_OPTIONS`, () => createIoRedis({ ...LOCK_REDIS_OPTIONS, ...options }));
  }
  if (kind !== "single") return clients;
  for (const [name, options] of Object.entries(NODE_REDIS_OPTIONS))
    clients.set(`node-redis, ${name}`, () => connectNodeRedis(options));
  clients.set("node-redis, a pool", () => connectNodeRedis({}, "createClientPool"));
  return clients;
}

/** Resolves when Redis has been killed and serves again. That begins once every program of the test has asked for it. */
export async function restartRedis() {
  process.send("restart");
  await once(process, "message");
}

/** Resolves with the first truthy answer. An error counts as none, as that of a client which is not connected yet. */
export async function waitFor(what, ask) {
  const endMs = performance.now() + WAIT_MS;
  let cause;
  while (performance.now() < endMs) {
    try {
      const answer = await ask();
      if (answer) return answer;
    } catch (error) {
      cause = error;
    }
    await delay(50);
  }
  throw new Error(`Waited in vain for ${what}${cause === undefined ? "" : `: ${cause.message}`}`);
}

/**
 * Runs a service on each client at once, before and after a restart. Prints each client that failed, and ends the process.
 *
 * @param start  Receives the client and a number of its own, and returns the function that does one round of work.
 */
export async function runOnEachClient(start) {
  const clients = [...listClients()];
  const services = await Promise.all(
    clients.map(async ([name, connect], number) => ({ name, work: await start(await connect(), number) })),
  );
  const failed = new Set();
  const workAll = (when) =>
    Promise.all(
      services
        .filter(({ name }) => !failed.has(name))
        .map(({ name, work }) =>
          work().catch((error) => {
            failed.add(name);
            console.error(`${name}, ${when} the restart: ${error.message}`);
          }),
        ),
    );
  await workAll("before");
  await restartRedis();
  await workAll("after");
  process.exit(failed.size === 0 ? 0 : 1);
}
