// The PostgresLock, the guard and the book of epochs of each release and those of this checkout go through the same steps, on one real
// PostgreSQL. Each fleet has tables of its own name. The checkout must always be safe, and must grant and accept whatever a release does
// that has been safe so far. CHECKOUT names another built checkout to test, and FC_SEED other sequences.
import { AsyncLocalStorage } from "node:async_hooks";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import fc from "fast-check";
import pg from "pg";
import postgres from "postgres";
import { afterAll, beforeAll, expect, it } from "vitest";
import type * as Components from "../../src/components/lock/index.ts";
import type { HeldLock, SqlClient } from "../../src/components/lock/index.ts";
import { watchWarnings } from "../contract/postgres-pools.ts";
import { startServer } from "../differential/postgres-server.ts";
import { longCount } from "../long-count.ts";
import { CHECKOUT, releasesSince } from "./releases.ts";

type Release = Pick<typeof Components, "PostgresLock" | "SqlFencingGuard" | "SqlEpochBook">;

const TENANTS = ["acme", "globex", "initech"] as const;
type Tenant = (typeof TENANTS)[number];

interface Layout {
  readonly pathOf: (tenant: Tenant) => string;
  /** When a tenant gets tables of its own: never, before its first request, or only with the step `migrate`. */
  readonly migrates: "never" | "first" | "late";
}

const LAYOUTS = {
  "one schema": { pathOf: () => "public", migrates: "never" },
  "tenants that begin with a migration": { pathOf: (tenant) => tenant, migrates: "first" },
  "tenants whose migration comes late": { pathOf: (tenant) => tenant, migrates: "late" },
  "tenants that leave a shared schema": { pathOf: (tenant) => `${tenant},public`, migrates: "late" },
} satisfies Record<string, Layout>;

const CLIENTS = ["pg", "postgres", "an adapter", "one adapter for all tenants"] as const;
const ACTIONS = [
  "acquire",
  "extend",
  "release",
  "findHolder",
  "check",
  "checkStale",
  "epoch",
  "burst",
  "migrate",
] as const;

interface Step {
  readonly action: (typeof ACTIONS)[number];
  readonly tenant: Tenant;
  /** Whether a replica takes the step that has just started, or the one that has been running all along. */
  readonly isNew: boolean;
  /** Whether the key is one that the other tenants use too. */
  readonly isCommon: boolean;
}

interface Setup {
  readonly layout: Layout;
  readonly client: (typeof CLIENTS)[number];
  readonly poolSize: number;
}

const TABLES = {
  locks: "key text PRIMARY KEY, owner text NOT NULL, token numeric(20) NOT NULL, expires_at timestamptz NOT NULL",
  tokens: "name text, key text, token numeric(20) NOT NULL, PRIMARY KEY (name, key)",
  epochs: "epoch integer PRIMARY KEY, server text NOT NULL UNIQUE",
};
/** No grant expires, and no request times out. */
const LONG = { ttlMs: 600_000, autoExtend: false };
const WAIT_MS = 60_000;
const BURST = 16;

async function load(...path: string[]): Promise<Release> {
  return (await import(pathToFileURL(join(...path)).href)) as Release;
}

const CURRENT = await load(CHECKOUT, "dist/components/lock/index.js");
const RELEASED = await Promise.all(
  releasesSince("0.9.0").map((release) => load(import.meta.dirname, release, "sql-components.mjs")),
);

let server: Awaited<ReturnType<typeof startServer>>;
let admin: pg.Pool;
const connection = () => ({ host: "127.0.0.1", port: server.port, user: "postgres", database: "postgres" });
beforeAll(async () => {
  server = await startServer({}, false);
  admin = new pg.Pool(connection());
  for (const tenant of TENANTS) await admin.query(`CREATE SCHEMA ${tenant}`);
});
afterAll(async () => {
  await admin.end();
  await server.stop();
});

/** The connections of a sequence, which its fleets use in turn. */
class Connections {
  /** The tenant of the current request, by which one adapter chooses its pool. */
  readonly tenant = new AsyncLocalStorage<Tenant>();
  /** The most statements that an adapter has had under way at once. */
  peak = 0;
  readonly #setup: Setup;
  readonly #pools = new Map<Tenant, pg.Pool>();
  readonly #postgresPools = new Map<Tenant, postgres.Sql>();
  #running = 0;

  constructor(setup: Setup) {
    this.#setup = setup;
    for (const tenant of TENANTS) {
      const path = setup.layout.pathOf(tenant);
      const settings = { ...connection(), max: setup.poolSize };
      this.#pools.set(
        tenant,
        new pg.Pool({ ...settings, options: `-c search_path=${path}` }).on("error", () => {}),
      );
      this.#postgresPools.set(tenant, postgres({ ...settings, connection: { search_path: path }, onnotice() {} }));
    }
  }

  open(tenant: Tenant): SqlClient {
    if (this.#setup.client === "pg") return this.#pools.get(tenant)!;
    if (this.#setup.client === "postgres") return this.#postgresPools.get(tenant)!;
    return async (text, values) => {
      this.peak = Math.max(this.peak, ++this.#running);
      const pool = this.#pools.get(this.tenant.getStore()!)!;
      return (await pool.query<object>(text, values).finally(() => this.#running--)).rows;
    };
  }

  /** Commits, unless `work` rejects. */
  async transact(tenant: Tenant, work: (client: SqlClient) => Promise<void>): Promise<void> {
    const client = await this.#pools.get(tenant)!.connect();
    try {
      await client.query("BEGIN");
      await work(client);
      await client.query("COMMIT");
    } catch (error) {
      await client.query("ROLLBACK");
      throw error;
    } finally {
      client.release();
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#pools.values(), ...this.#postgresPools.values()].map((pool) => pool.end()));
  }
}

interface Replica {
  readonly lock: Components.PostgresLock;
  readonly guard: Components.SqlFencingGuard;
  readonly book: Components.SqlEpochBook;
}

/** What the clients with one path know of one key. */
interface KeyState {
  held?: HeldLock | undefined;
  lastGranted: bigint;
  highestChecked: bigint;
}

let fleets = 0;

/** The replicas of one release, or of several in turn. A step throws if it is unsafe, and gives false if it was refused. */
class Fleet {
  readonly #prefix = `fleet${++fleets}`;
  readonly #releases: readonly Release[];
  readonly #setup: Setup;
  readonly #connections: Connections;
  readonly #running = new Map<string, Replica>();
  readonly #keys = new Map<string, KeyState>();
  /** For each path, the epochs of the servers in the order in which they were met. */
  readonly #epochs = new Map<string, Map<string, number>>();
  #replicas = 0;
  #names = 0;

  constructor(releases: readonly Release[], setup: Setup, connections: Connections) {
    this.#releases = releases;
    this.#setup = setup;
    this.#connections = connections;
  }

  async take(step: Step): Promise<boolean> {
    const { action, tenant } = step;
    const { migrates } = this.#setup.layout;
    if (migrates === "first" || (migrates === "late" && action === "migrate")) await this.#migrate(tenant);
    if (action === "migrate") return true;
    return await this.#connections.tenant.run(tenant, () => this[action](this.#findReplica(step), step));
  }

  async acquire({ lock }: Replica, step: Step): Promise<boolean> {
    const state = this.#findState(step);
    const got = await lock.acquire(nameKey(step), LONG);
    if (got.outcome === "unavailable") throw got.error;
    if (got.outcome === "busy") return false;
    expect(state.held, "a lock has one holder").toBeUndefined();
    expect(got.lock.fencing, "tokens grow").toBeGreaterThan(state.lastGranted);
    state.held = got.lock;
    state.lastGranted = got.lock.fencing;
    return true;
  }

  async extend(_: Replica, step: Step): Promise<boolean> {
    expect((await this.#findState(step).held?.extend()) ?? true, "the holder keeps its lock").toBe(true);
    return true;
  }

  async release(_: Replica, step: Step): Promise<boolean> {
    const state = this.#findState(step);
    expect((await state.held?.release()) ?? "released").toBe("released");
    state.held = undefined;
    return true;
  }

  async findHolder({ lock }: Replica, step: Step): Promise<boolean> {
    const { held } = this.#findState(step);
    const found = await lock.findHolder(nameKey(step));
    if (held !== undefined) expect(found?.fencing, "the holder is found").toBe(held.fencing);
    return held !== undefined || found === undefined;
  }

  async check(replica: Replica, step: Step): Promise<boolean> {
    const state = this.#findState(step);
    // The tenants count at different speeds, so that the token of one would refuse those of another.
    const token = state.highestChecked + 100n / 5n ** BigInt(TENANTS.indexOf(step.tenant));
    const isAccepted = await this.#isAccepted(replica, step, token);
    if (isAccepted) state.highestChecked = token;
    return isAccepted;
  }

  async checkStale(replica: Replica, step: Step): Promise<boolean> {
    const stale = this.#findState(step).highestChecked - 1n;
    if (stale > 0n) expect(await this.#isAccepted(replica, step, stale), "a stale token is accepted").toBe(false);
    return true;
  }

  async epoch({ book }: Replica, { tenant }: Step): Promise<boolean> {
    const path = this.#setup.layout.pathOf(tenant);
    const known = this.#epochs.get(path) ?? new Map<string, number>();
    const server = `server ${++this.#names}`;
    const epoch = await book.epochOf(server);
    expect(epoch, "epochs grow").toBeGreaterThan(Math.max(0, ...known.values()));
    this.#epochs.set(path, known.set(server, epoch));
    for (const [server, epoch] of known) expect(await book.epochOf(server), "a server keeps its epoch").toBe(epoch);
    return true;
  }

  /** Behind an adapter, it counts as refused if the lock leaves connections idle while requests wait. */
  async burst({ lock }: Replica): Promise<boolean> {
    this.#connections.peak = 0;
    const answers = await Promise.all(
      Array.from({ length: BURST }, () => lock.acquire(`order ${++this.#names}`, LONG)),
    );
    for (const got of answers) if (got.outcome === "granted") got.lock.offer();
    const usesPool = !this.#setup.client.includes("adapter") || this.#connections.peak >= this.#setup.poolSize;
    return usesPool && answers.every(({ outcome }) => outcome === "granted");
  }

  close(): void {
    for (const { held } of this.#keys.values()) held?.offer();
  }

  async #migrate(tenant: Tenant): Promise<void> {
    const statements = Object.entries(TABLES).map(
      ([table, columns]) => `CREATE TABLE IF NOT EXISTS ${tenant}.${this.#prefix}_${table} (${columns})`,
    );
    await admin.query(statements.join("; "));
  }

  /** In a shared schema, the tables exist before any tenant has one. */
  async createSharedTables(): Promise<void> {
    for (const [table, columns] of Object.entries(TABLES))
      await admin.query(`CREATE TABLE public.${this.#prefix}_${table} (${columns})`);
  }

  #findReplica({ tenant, isNew }: Step): Replica {
    if (isNew) return this.#startReplica(tenant);
    const name = this.#setup.client === "one adapter for all tenants" ? "all" : tenant;
    const replica = this.#running.get(name) ?? this.#startReplica(tenant);
    this.#running.set(name, replica);
    return replica;
  }

  #startReplica(tenant: Tenant): Replica {
    const { PostgresLock, SqlFencingGuard, SqlEpochBook } = this.#releases[this.#replicas++ % this.#releases.length]!;
    const client = this.#connections.open(tenant);
    const concurrent = this.#replicas % 2 === 0;
    return {
      lock: new PostgresLock({ pool: client, table: `${this.#prefix}_locks`, timeoutMs: WAIT_MS }),
      guard: new SqlFencingGuard({ name: "payouts", table: `${this.#prefix}_tokens`, concurrent }),
      book: new SqlEpochBook({ client, table: `${this.#prefix}_epochs` }),
    };
  }

  #findState(step: Step): KeyState {
    const name = `${this.#setup.layout.pathOf(step.tenant)} ${nameKey(step)}`;
    const state = this.#keys.get(name) ?? { lastGranted: 0n, highestChecked: 0n };
    this.#keys.set(name, state);
    return state;
  }

  async #isAccepted({ guard }: Replica, step: Step, token: bigint): Promise<boolean> {
    try {
      await this.#connections.transact(step.tenant, (client) => guard.check(client, token, nameKey(step)));
      return true;
    } catch (error) {
      if ((error as { code?: string }).code !== "FENCING_STALE") throw error;
      return false;
    }
  }
}

function nameKey({ tenant, isCommon }: Step): string {
  return isCommon ? "job" : `job of ${tenant}`;
}

async function compareReleases(setup: Setup, steps: readonly Step[]): Promise<void> {
  const { layout } = setup;
  const connections = new Connections(setup);
  const createFleet = (...releases: Release[]): Fleet => new Fleet(releases, setup, connections);
  const checkout = createFleet(CURRENT);
  const released = RELEASED.map((release) => createFleet(release));
  // A rolling upgrade, in which the replicas of all releases share their tables.
  const mixed = layout.migrates === "never" ? [createFleet(CURRENT, ...RELEASED)] : [];
  const all = [checkout, ...released, ...mixed];
  const safeReleases = new Set(released);
  try {
    if (layout.pathOf("acme").endsWith(",public")) for (const fleet of all) await fleet.createSharedTables();
    for (const step of steps) {
      let someReleaseSucceeds = false;
      for (const fleet of safeReleases) {
        const succeeds = await fleet.take(step).catch(() => void safeReleases.delete(fleet));
        someReleaseSucceeds ||= succeeds === true;
      }
      for (const fleet of mixed) await fleet.take(step);
      const succeeds = await checkout.take(step);
      // Before its migration, a tenant uses the table of another. A key that both use there may rightly stay refused.
      const mayBeShared = layout.migrates === "late" && step.isCommon && step.action !== "burst";
      if (someReleaseSucceeds && !mayBeShared) expect(succeeds, `a release succeeds in ${step.action}`).toBe(true);
    }
    if (layout.migrates !== "late") expect(safeReleases.size, "some release is safe").toBeGreaterThan(0);
  } finally {
    for (const fleet of all) fleet.close();
    await connections.close();
  }
}

/** Each text is an action and a tenant, and ends with `new` for a new replica. */
function parseSteps(...texts: string[]): Step[] {
  return texts.map((text) => {
    const [action, tenant, age] = text.split(" ") as [Step["action"], Tenant, string?];
    return { action, tenant, isNew: age === "new", isCommon: true };
  });
}

const EXAMPLE = parseSteps(
  ...["acquire acme", "release acme", "epoch acme", "checkStale acme"],
  ...["acquire globex", "check globex", "epoch globex", "migrate globex"],
  ...["acquire globex new", "checkStale globex new", "epoch globex new", "check globex new", "checkStale globex"],
  ...["extend globex", "release globex", "acquire globex", "acquire globex new", "check acme", "burst acme"],
);

function compareSequences(layout: Layout, numRuns: number): Promise<void> {
  watchWarnings();
  const step = fc.record<Step>({
    action: fc.constantFrom(...ACTIONS, "acquire", "check", "checkStale"),
    tenant: fc.constantFrom(...TENANTS, "globex"),
    isNew: fc.boolean(),
    isCommon: fc.boolean(),
  });
  const property = fc.asyncProperty(
    fc.constantFrom(...CLIENTS),
    fc.constantFrom(1, 3, 12),
    fc.array(step, { minLength: 20, maxLength: 40, size: "max" }),
    (client, poolSize, steps) => compareReleases({ layout, client, poolSize }, steps),
  );
  return fc.assert(property, { numRuns, examples: [["one adapter for all tenants", 12, EXAMPLE]], endOnFailure: true });
}

for (const [name, layout] of Object.entries<Layout>(LAYOUTS)) {
  const title = `is safe, and grants and accepts what an earlier release does (${name})`;
  it(`${title}, in 3 sequences`, () => compareSequences(layout, 3));
  const count = longCount({ release: 15, full: 100 });
  it(`${title}, in ${count} sequences`, { tags: "release", timeout: 1_800_000 }, () => compareSequences(layout, count));
}
