// The RedisLock of each release and that of this checkout go through the same harmless events, on one real Redis. Each has a database
// and a book of epochs of its own. Where a release rightly keeps or grants a lock, the checkout must too.
// CHECKOUT names another built checkout to test, and FC_SEED other sequences.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import * as fc from "fast-check";
import { Redis } from "ioredis";
import { expect, it, vi } from "vitest";
import type { Acquisition, HeldLock, RedisLock } from "../../src/components/lock/index.ts";
import { RedisServer } from "../contract/redis-server.ts";
import { CHECKOUT, loadLock, loadReleasedLock, releasesSince } from "./releases.ts";
import { longCount } from "../long-count.ts";

const HOST = "127.0.0.1";
const QUICK_SYNC = ["--repl-diskless-sync-delay", "0", "--repl-diskless-sync", "no", "--hz", "500"];
/** No grant expires, and the sequence decides when one is extended. */
const LONG = { ttlMs: 600_000, autoExtend: false };
const WAIT_MS = 60_000;

/** The epoch of the n-th life, in books that give a larger number to each new one. */
const BOOKS = {
  "no book": undefined,
  "no gaps": (n: number) => n,
  "shared with another Redis": (n: number) => 2 * n,
  "seconds since 1970": (n: number) => 1_700_000_000 + 60 * n,
};
type Book = keyof typeof BOOKS;

const LOCKS = await Promise.all([
  loadLock(CHECKOUT, "dist/components/lock/index.js"),
  ...releasesSince("0.12.0").map(loadReleasedLock),
]);

function waitForInfo(server: RedisServer, section: string, text: string): Promise<unknown> {
  return vi.waitUntil(async () => (await server.ask("INFO", section)).includes(text), {
    timeout: WAIT_MS,
    interval: 5,
  });
}

interface Servers {
  readonly primary: RedisServer;
  readonly replicas: RedisServer[];
}

const SERVER_EVENTS = {
  "a replica joins": async ({ primary, replicas }: Servers) => {
    const replica = await RedisServer.start([...QUICK_SYNC, "--replicaof", HOST, String(primary.port)]);
    replicas.push(replica);
    await waitForInfo(replica, "replication", "master_link_status:up");
  },
  "a replica leaves": async ({ replicas }: Servers) => await replicas.shift()?.stop(),
  "a backup is saved": async ({ primary }: Servers) => {
    await primary.ask("BGSAVE");
    await waitForInfo(primary, "persistence", "rdb_bgsave_in_progress:0");
  },
  "a backup is downloaded": ({ primary }: Servers) =>
    promisify(execFile)("redis-cli", ["-h", HOST, "-p", String(primary.port), "--rdb", "-"]),
  "connections are reset": ({ primary }: Servers) => primary.ask("CLIENT", "KILL", "TYPE", "normal"),
  "statistics are reset": ({ primary }: Servers) => primary.ask("CONFIG", "RESETSTAT"),
  "scripts are flushed": ({ primary }: Servers) => primary.ask("SCRIPT", "FLUSH"),
};
const CLIENT_STEPS = ["extend", "askFromNewClient", "lockOtherKey", "passToWaiter"] as const;
type ClientStep = (typeof CLIENT_STEPS)[number];
type Step = keyof typeof SERVER_EVENTS | ClientStep;

/** The clients of one release. One of them holds the lock, and another waits for it. Each step throws if its result is wrong. */
class Fleet {
  readonly #createLock: () => RedisLock;
  readonly #connections: Redis[] = [];
  readonly #ending = new AbortController();
  readonly #lastTokens = new Map<string, bigint>();
  #holder: RedisLock;
  #waiter: RedisLock;
  #held: HeldLock | undefined;
  #waiting: Promise<Acquisition>;

  constructor(Lock: typeof RedisLock, { port, db, book }: { port: number; db: number; book: Book }) {
    const lives: string[] = [];
    const numberLife = BOOKS[book];
    const epochs = numberLife && {
      epochOf: (id: string) => numberLife(lives.includes(id) ? lives.indexOf(id) + 1 : lives.push(id)),
    };
    this.#createLock = () => {
      const redis = new Redis({ host: HOST, port, db, retryStrategy: () => 2 }).on("error", () => {});
      this.#connections.push(redis);
      return new Lock({ redis, ...epochs, timeoutMs: WAIT_MS, retryMs: 10 });
    };
    this.#holder = this.#createLock();
    this.#waiter = this.#createLock();
    this.#waiting = this.#wait();
  }

  /** A holder may act at one extension on what it has learned at the one before. */
  async extend(): Promise<void> {
    for (let count = 0; count < 3; count++) expect(await this.#held?.extend(), "the holder keeps its lock").toBe(true);
  }

  async askFromNewClient(): Promise<void> {
    expect(await this.#createLock().acquire("job", LONG)).toEqual({ outcome: "busy" });
  }

  async lockOtherKey(): Promise<void> {
    for (const client of [this.#waiter, this.#createLock(), this.#holder]) {
      const got = await client.acquire("other", { ...LONG, above: this.#lastTokens.get("other") ?? 0n });
      expect(await this.#expectGrant(got).release()).toBe("released");
    }
  }

  async passToWaiter(): Promise<void> {
    if (this.#held !== undefined) expect(await this.#held.release()).toBe("released");
    this.#held = this.#expectGrant(await this.#waiting);
    [this.#holder, this.#waiter] = [this.#waiter, this.#holder];
    this.#waiting = this.#wait();
  }

  /** Resolves once every connection works. */
  async reconnect(): Promise<void> {
    await Promise.all(this.#connections.map((redis) => redis.ping()));
  }

  close(): void {
    this.#ending.abort();
    this.#held?.offer();
    for (const redis of this.#connections) redis.disconnect();
  }

  #wait(): Promise<Acquisition> {
    const waiting = this.#waiter.acquire("job", { ...LONG, waitMs: WAIT_MS, signal: this.#ending.signal });
    return waiting.catch((error: unknown) => ({ outcome: "unavailable", error: error as Error }));
  }

  #expectGrant(got: Acquisition): HeldLock {
    if (got.outcome !== "granted") throw new Error(`A free lock is ${got.outcome}.`, { cause: got });
    const { key, fencing } = got.lock;
    expect(fencing, "tokens grow").toBeGreaterThan(this.#lastTokens.get(key) ?? 0n);
    this.#lastTokens.set(key, fencing);
    return got.lock;
  }
}

function isClientStep(step: Step): step is ClientStep {
  return !(step in SERVER_EVENTS);
}

async function compareReleases(book: Book, steps: readonly Step[]): Promise<void> {
  const servers: Servers = { primary: await RedisServer.start(QUICK_SYNC), replicas: [] };
  const fleets = LOCKS.map((Lock, db) => new Fleet(Lock, { port: servers.primary.port, db, book }));
  const [checkout, ...releases] = fleets;
  const rightReleases = new Set(releases);
  try {
    for (const step of ["passToWaiter", ...steps, ...CLIENT_STEPS] as const) {
      await Promise.all(fleets.map((fleet) => fleet.reconnect()));
      if (!isClientStep(step)) {
        await SERVER_EVENTS[step](servers);
        continue;
      }
      await Promise.all([...rightReleases].map((fleet) => fleet[step]().catch(() => rightReleases.delete(fleet))));
      expect(rightReleases.size, "some release is right so far").toBeGreaterThan(0);
      await checkout![step]();
    }
  } finally {
    for (const fleet of fleets) fleet.close();
    await Promise.all([servers.primary, ...servers.replicas].map((server) => server.stop()));
  }
}

function compareSequences(book: Book, numRuns: number): Promise<void> {
  const step = fc.constantFrom(...(Object.keys(SERVER_EVENTS) as Step[]), ...CLIENT_STEPS);
  const sequence = fc.array(step, { minLength: 6, maxLength: 20, size: "max" });
  const twoReplicasJoin: Step[] = ["a replica joins", "askFromNewClient", "a replica joins"];
  const property = fc.property(sequence, (steps) => compareReleases(book, steps));
  return fc.assert(property, { numRuns, examples: [[twoReplicasJoin]], endOnFailure: true });
}

for (const book of Object.keys(BOOKS) as Book[]) {
  const title = `keeps and grants each lock that an earlier release does (epochs: ${book})`;
  it(`${title}, in 10 sequences`, () => compareSequences(book, 10));
  const count = longCount({ release: 40, full: 100 });
  it(`${title}, in ${count} sequences`, { timeout: 1_800_000 }, () => compareSequences(book, count));
}
