// The PostgresLock, the guard and the book of epochs of each release and those of this checkout go through the same steps, on one real
// PostgreSQL. Each fleet has tables of its own name. The checkout must always be safe, and must grant and accept whatever a release does
// that has been safe so far. CHECKOUT names another built checkout to test, and FC_SEED other sequences.
import { AsyncLocalStorage } from "node:async_hooks";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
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

/** What an administrator has done to the database. The tables are then those of a migration. */
interface Conditions {
  /** The statements that follow the creation of a table. */
  readonly alter?: (table: string, kind: TableKind) => string;
  readonly isolation?: string;
  /** Whether the role lacks {@link REVOKED}. */
  readonly isRestricted?: boolean;
  /** Whether some marker is left out, so that a migration has to copy the rows. */
  readonly movesByHand?: boolean;
}

const NUMBERS = { locks: "token", tokens: "token", epochs: "epoch" };
const COLUMN_NAMES = { locks: "key, owner, token, expires_at", tokens: "name, key, token", epochs: "epoch, server" };
const REVOKED = [
  "SELECT ON pg_stat_activity",
  "EXECUTE ON FUNCTION pg_stat_get_activity, pg_relation_size(regclass)",
  "USAGE ON LANGUAGE plpgsql",
];

const CONDITIONS = {
  "the documented tables": {},
  "positive numbers": {
    alter: (table, kind) => `ALTER TABLE ${table} ADD CHECK (${NUMBERS[kind]} > 0)`,
    movesByHand: true,
  },
  "a deferred foreign key": {
    alter: (table, kind) =>
      kind === "tokens" ? `ALTER TABLE ${table} ADD FOREIGN KEY (name) REFERENCES resources INITIALLY DEFERRED` : "",
    movesByHand: true,
  },
  "grants on columns": {
    alter: (table, kind) => `REVOKE SELECT, UPDATE ON ${table} FROM app;
      GRANT SELECT (${COLUMN_NAMES[kind]}), UPDATE (${COLUMN_NAMES[kind]}) ON ${table} TO app`,
  },
  views: {
    alter: (table) => `ALTER TABLE ${table} RENAME TO ${table.split(".")[1]}_rows;
      CREATE VIEW ${table} AS SELECT * FROM ${table}_rows`,
    movesByHand: true,
  },
  "REPEATABLE READ": { isolation: "repeatable read" },
  SERIALIZABLE: { isolation: "serializable", movesByHand: true },
  "revoked functions": { isRestricted: true, movesByHand: true },
} satisfies Record<string, Conditions>;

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
  readonly action: (typeof ACTIONS)[number] | "firstChecks";
  readonly tenant: Tenant;
  /** Whether a replica takes the step that has just started, or the one that has been running all along. */
  readonly isNew: boolean;
  /** Whether the key is one that the other tenants use too. */
  readonly isCommon: boolean;
}

interface Setup {
  readonly layout: Layout;
  /** Without them, the clients are superusers. */
  readonly conditions?: Conditions | undefined;
  readonly client: (typeof CLIENTS)[number];
  readonly poolSize: number;
}

const TABLES = {
  locks: "key text PRIMARY KEY, owner text NOT NULL, token numeric(20) NOT NULL, expires_at timestamptz NOT NULL",
  tokens: "name text, key text, token numeric(20) NOT NULL, PRIMARY KEY (name, key)",
  epochs: "epoch integer PRIMARY KEY, server text NOT NULL UNIQUE",
};
type TableKind = keyof typeof TABLES;
/** No grant expires, and no request times out. */
const LONG = { ttlMs: 600_000, autoExtend: false };
const WAIT_MS = 60_000;
const BURST = 16;

async function load(...path: string[]): Promise<Release> {
  return (await import(pathToFileURL(join(...path)).href)) as Release;
}

const CURRENT = await load(CHECKOUT, "dist/components/lock/index.js");
const RELEASED = await Promise.all(
  releasesSince("0.12.0").map((release) => load(import.meta.dirname, release, "sql-components.mjs")),
);

let server: Awaited<ReturnType<typeof startServer>>;
let admin: pg.Pool;
const connection = () => ({ host: "127.0.0.1", port: server.port, user: "postgres", database: "postgres" });
beforeAll(async () => {
  server = await startServer({}, false);
  admin = new pg.Pool(connection());
  for (const tenant of TENANTS) await admin.query(`CREATE SCHEMA ${tenant}`);
  await admin.query(`CREATE ROLE app LOGIN; CREATE ROLE restricted LOGIN;
    GRANT USAGE ON SCHEMA ${TENANTS.join(", ")} TO public;
    ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE ON TABLES TO app, restricted;
    CREATE TABLE resources (name text PRIMARY KEY); INSERT INTO resources VALUES ('payouts')`);
  for (const right of REVOKED) await admin.query(`REVOKE ${right} FROM public; GRANT ${right} TO app`);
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
      const { options, ...settings } = { ...this.#configure(tenant), max: setup.poolSize };
      this.#pools.set(
        tenant,
        new pg.Pool({ ...settings, options }).on("error", () => {}),
      );
      this.#postgresPools.set(tenant, postgres({ ...settings, connection: { options }, onnotice() {} }));
    }
  }

  #configure(tenant: Tenant) {
    const { layout, conditions } = this.#setup;
    const isolation = (conditions?.isolation ?? "read committed").replace(" ", "\\ ");
    const options = `-c search_path=${layout.pathOf(tenant)} -c default_transaction_isolation=${isolation}`;
    const role = conditions?.isRestricted === true ? "restricted" : "app";
    return { ...connection(), ...(conditions && { user: role }), options };
  }

  /** Begins a transaction outside the pools, takes its snapshot, and lets it fail instead of waiting for another. */
  async begin(tenant: Tenant): Promise<pg.Client> {
    const client = new pg.Client(this.#configure(tenant));
    await client.connect();
    await client.query("BEGIN; SET LOCAL lock_timeout = 200; SELECT 1");
    return client;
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
  readonly #migrated = new Set<Tenant>();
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

  /** Three transactions overlap, each with a key of its own. The second checks before the first commits, and the third after that. */
  async firstChecks(_: Replica, { tenant }: Step): Promise<boolean> {
    const begin = (): Promise<pg.Client> => this.#connections.begin(tenant);
    const [first, second, third] = await Promise.all([begin(), begin(), begin()]);
    const { guard } = this.#startReplica(tenant, false);
    const check = (client: pg.Client): Promise<void> => guard.check(client, 1n, `order ${++this.#names}`);
    try {
      await check(first);
      await check(second);
      await first.query("COMMIT");
      await check(third);
      for (const client of [second, third]) expect((await client.query("COMMIT")).command).toBe("COMMIT");
      return true;
    } finally {
      await Promise.all([first.end(), second.end(), third.end()]);
    }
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
    if (this.#migrated.has(tenant)) return;
    this.#migrated.add(tenant);
    await this.#createTables(tenant);
    const { layout, conditions } = this.#setup;
    if (layout.migrates !== "late" || conditions?.movesByHand !== true) return;
    this.#running.clear();
    for (const name of Object.keys(TABLES).map((kind) => `${this.#prefix}_${kind}`))
      await admin.query(`INSERT INTO ${tenant}.${name} SELECT * FROM public.${name}`);
  }

  /** In a shared schema, the tables exist before any tenant has one. */
  createSharedTables(): Promise<void> {
    return this.#createTables("public");
  }

  async #createTables(schema: string): Promise<void> {
    const statements = (Object.keys(TABLES) as TableKind[]).map((kind) => {
      const table = `${schema}.${this.#prefix}_${kind}`;
      return `CREATE TABLE IF NOT EXISTS ${table} (${TABLES[kind]}); ${this.#setup.conditions?.alter?.(table, kind) ?? ""}`;
    });
    await admin.query(statements.join("; "));
  }

  #findReplica({ tenant, isNew }: Step): Replica {
    if (isNew) return this.#startReplica(tenant);
    const name = this.#setup.client === "one adapter for all tenants" ? "all" : tenant;
    const replica = this.#running.get(name) ?? this.#startReplica(tenant);
    this.#running.set(name, replica);
    return replica;
  }

  #startReplica(tenant: Tenant, mayBeConcurrent = true): Replica {
    const { PostgresLock, SqlFencingGuard, SqlEpochBook } = this.#releases[this.#replicas++ % this.#releases.length]!;
    const client = this.#connections.open(tenant);
    const concurrent = mayBeConcurrent && this.#replicas % 2 === 0;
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
  const { layout, conditions } = setup;
  const connections = new Connections(setup);
  const createFleet = (...releases: Release[]): Fleet => new Fleet(releases, setup, connections);
  const checkout = createFleet(CURRENT);
  const released = RELEASED.map((release) => createFleet(release));
  // A rolling upgrade, in which the replicas of all releases share their tables.
  const mixed = layout.migrates === "never" ? [createFleet(CURRENT, ...RELEASED)] : [];
  const all = [checkout, ...released, ...mixed];
  const safeReleases = new Set(released);
  try {
    const path = layout.pathOf("acme");
    if (path.endsWith(",public") || (path === "public" && conditions !== undefined))
      for (const fleet of all) await fleet.createSharedTables();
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

/** Each action meets a shared table first, and then a new one. */
const FIRST_USES = parseSteps(
  ...["firstChecks globex", "firstChecks acme", "check globex", "acquire globex", "epoch globex", "findHolder globex"],
  ...["migrate globex", "acquire globex new", "checkStale globex new", "epoch globex new", "firstChecks globex"],
  ...["extend globex", "release globex", "acquire globex", "check globex", "burst initech"],
);

function compareSequences(layout: Layout, numRuns: number, conditions?: Conditions): Promise<void> {
  watchWarnings();
  const step = fc.record<Step>({
    action: fc.constantFrom(
      ...ACTIONS,
      "acquire",
      "check",
      "checkStale",
      ...(conditions ? (["firstChecks"] as const) : []),
    ),
    tenant: fc.constantFrom(...TENANTS, "globex"),
    isNew: fc.boolean(),
    isCommon: fc.boolean(),
  });
  const property = fc.property(
    fc.constantFrom(...CLIENTS),
    fc.constantFrom(1, 3, 12),
    fc.array(step, { minLength: 20, maxLength: 40, size: "max" }),
    (client, poolSize, steps) => compareReleases({ layout, conditions, client, poolSize }, steps),
  );
  return fc.assert(property, {
    numRuns,
    examples: [["one adapter for all tenants", 12, conditions ? FIRST_USES : EXAMPLE]],
    endOnFailure: true,
  });
}

for (const [name, layout] of Object.entries<Layout>(LAYOUTS)) {
  const title = `is safe, and grants and accepts what an earlier release does (${name})`;
  it(`${title}, in 3 sequences`, () => compareSequences(layout, 3));
  const count = longCount({ release: 15, full: 100 });
  it(`${title}, in ${count} sequences`, { timeout: 1_800_000 }, () => compareSequences(layout, count));
}

for (const [name, conditions] of Object.entries<Conditions>(CONDITIONS)) {
  const title = `is safe, and grants and accepts what an earlier release does, with ${name}`;
  it(`${title}, in 2 sequences`, () => compareSequences(LAYOUTS["tenants that leave a shared schema"], 2, conditions));
  const count = longCount({ release: 3, full: 25 });
  it(`${title}, in ${count} sequences for each layout`, { timeout: 1_800_000 }, async () => {
    // In that layout, the first client creates the tables.
    const layouts = Object.values<Layout>(LAYOUTS).filter(
      (layout) => layout !== LAYOUTS["tenants whose migration comes late"],
    );
    for (const layout of layouts) await compareSequences(layout, count, conditions);
  });
}
