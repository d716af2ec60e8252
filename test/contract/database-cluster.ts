// Nodes of a replicated SQLite database in this process, with the actions of their operator.
import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, vi } from "vitest";
import type { SqlStatement } from "../../src/components/replication/sqlite-state-machine.ts";
import { runLive, type RunLiveOptions } from "../../src/live/run-live.ts";
import { openNodeSqlite } from "../../src/live/node-sqlite.ts";
import { restoreNode } from "../../src/live/database-node/restore.ts";
import { DatabaseError } from "../../src/ports/database-errors.ts";
import type { NodeEnv } from "../../src/ports/node.ts";
import type { SqlEngine } from "../../src/ports/sql-engine.ts";
import { hostedSqlNode, type SqlNode, type SqlNodeConfig } from "../../src/programs/sql-node/sql-node.ts";
import { reserveAddresses } from "../ports.mjs";
import { RedisServer } from "./redis-server.ts";
import type { VirtualHost } from "./virtual-host.ts";

// Each node listens for uncaught errors.
process.setMaxListeners(0);

export const IDS = ["n1", "n2", "n3"] as const;
export type Id = (typeof IDS)[number];

export const MODES = {
  quorum: { durability: "quorum" },
  async: { durability: "async" },
  static: { durability: "async", election: "static", primary: "n1" },
} satisfies Record<string, SqlNodeConfig>;

export const SCHEMA = "CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, item TEXT UNIQUE)";
/** A bound on hangs. */
const WAIT = { timeout: 150_000, interval: 150 };

type Options = Pick<RunLiveOptions<unknown>, "services" | "limits"> & {
  /** Default: real time and TCP. */
  readonly host?: VirtualHost;
  /** Changes the ports of each node. */
  readonly adapt?: (env: NodeEnv) => NodeEnv;
  /** Parent of the cluster's folder. Default: the temporary one. */
  readonly parent?: string;
  readonly open?: (path: string) => Promise<SqlEngine>;
};

export class DatabaseCluster {
  readonly folder: string;
  readonly logs: string[] = [];
  readonly refusals = new Map<Id, string>();
  readonly peers: Readonly<Record<string, string>>;
  config: SqlNodeConfig;
  readonly #options: Options;
  readonly #running = new Map<Id, { node: SqlNode; engine: SqlEngine; stop(): Promise<void> }>();

  private constructor(peers: Record<string, string>, config: SqlNodeConfig, options: Options) {
    this.folder = mkdtempSync(join(options.parent ?? tmpdir(), "faultline-copies-"));
    this.peers = peers;
    this.config = config;
    this.#options = options;
    for (const id of IDS) mkdirSync(join(this.folder, id, "db"), { recursive: true });
  }

  static async create(config: SqlNodeConfig, options: Options = {}): Promise<DatabaseCluster> {
    const addresses = await reserveAddresses(IDS.length);
    return new DatabaseCluster(Object.fromEntries(IDS.map((id, i) => [id, addresses[i]!])), config, options);
  }

  file(id: Id): string {
    return join(this.folder, id, "db/orders.db");
  }
  dataDir(id: Id): string {
    return join(this.folder, id, "data");
  }
  node(id: Id): SqlNode {
    return this.#running.get(id)!.node;
  }
  engine(id: Id): SqlEngine {
    return this.#running.get(id)!.engine;
  }
  get running(): Id[] {
    return IDS.filter((id) => this.#running.has(id));
  }
  get primary(): Id | undefined {
    return this.running.find((id) => this.node(id).isPrimary);
  }
  /** Names of the files that a node has kept beside its database. */
  kept(id: Id): string[] {
    const folder = join(this.folder, id, "db");
    return readdirSync(folder).flatMap((name) => (/\.kept-\d+$/.test(name) ? [join(folder, name)] : []));
  }

  async start(...ids: readonly Id[]): Promise<void> {
    for (const id of ids.length === 0 ? IDS : ids) {
      if (this.#running.has(id)) continue;
      const { host, open = openNodeSqlite, adapt = (env: NodeEnv): NodeEnv => env, ...options } = this.#options;
      const engine = await open(this.file(id));
      let node!: SqlNode;
      this.refusals.delete(id);
      const program = hostedSqlNode(engine, {
        onStart: (one) => (node = one),
        onRefused: ({ message }) => this.refusals.set(id, message),
      });
      const live = await (host === undefined ? runLive : host.run.bind(host))<SqlNodeConfig>({
        ...options,
        program: { ...program, start: (env, config) => program.start(adapt(env), config) },
        config: { electionTimeoutMs: 600, heartbeatMs: 150, ...this.config },
        id,
        peers: this.peers,
        dataDir: this.dataDir(id),
        watchdog: false,
        log: (level, message) => this.logs.push(`${id} ${level} ${message}`),
        exit: () => undefined,
      });
      this.#running.set(id, { node, engine, stop: () => live.stop() });
    }
  }

  async stop(...ids: readonly Id[]): Promise<void> {
    await Promise.all(
      (ids.length === 0 ? IDS : ids).map(async (id) => {
        const running = this.#running.get(id);
        this.#running.delete(id);
        await running?.stop();
        running?.engine.close();
      }),
    );
  }

  /** Leaves the files as they are at this moment, as `kill -9` does. */
  async kill(...ids: readonly Id[]): Promise<void> {
    const filter = (path: string): boolean => !/(?:owner|\.lock|\.new|\.next|\.part|\.image-\d+(?:-\w+)?)$/.test(path);
    const killed = ids.filter((id) => this.#running.has(id));
    if (killed.length === 0) return;
    for (const id of killed)
      for (let attempt = 0; ; attempt++) {
        try {
          rmSync(join(this.folder, `${id}.killed`), { recursive: true, force: true });
          cpSync(join(this.folder, id), join(this.folder, `${id}.killed`), {
            recursive: true,
            verbatimSymlinks: true,
            filter,
          });
          break;
        } catch (error) {
          // A thread may just have renamed a file.
          if (attempt === 3) throw error;
        }
      }
    await this.stop(...killed);
    for (const id of killed) {
      rmSync(join(this.folder, id), { recursive: true, maxRetries: 3 });
      renameSync(join(this.folder, `${id}.killed`), join(this.folder, id));
    }
  }

  /** Runs statements on the file of a stopped node, as another program does. */
  async edit(id: Id, sql: string): Promise<void> {
    const engine = await openNodeSqlite(this.file(id));
    engine.exec(sql);
    engine.close();
  }

  fill(id: Id, items: readonly string[]): Promise<void> {
    return this.edit(id, insertItems(items));
  }

  wipe(id: Id, what: "file" | "data" | "both"): void {
    if (what !== "file") rmSync(this.dataDir(id), { recursive: true, force: true });
    if (what !== "data") for (const suffix of ["", "-wal"]) rmSync(this.file(id) + suffix, { force: true });
  }

  putBack(id: Id, backup: string): void {
    this.wipe(id, "file");
    copyFileSync(backup, this.file(id));
  }

  async restore(id: Id, backup: string): Promise<void> {
    await restoreNode(backup, { dataDir: this.dataDir(id), database: this.file(id) });
  }

  /** Inserts an item through whichever node is the primary, until that is acknowledged. */
  async write(item: string): Promise<void> {
    await this.until(() => this.tryWrite(item));
  }

  async tryWrite(item: string, more: readonly SqlStatement[] = []): Promise<boolean> {
    const { primary } = this;
    if (primary === undefined) return false;
    const insert = { sql: "INSERT OR IGNORE INTO orders (item) VALUES (?)", parameters: [item] };
    return this.node(primary)
      .write([{ sql: SCHEMA }, insert, ...more])
      .then(
        () => true,
        (error: unknown) => {
          if (error instanceof DatabaseError || /UNCONFIRMED|BUSY/.test(String(error))) return false;
          throw error;
        },
      );
  }

  /** The items that a node serves, in order; `undefined` while it serves none. */
  items(id: Id): string[] | undefined {
    try {
      return readItems((sql) => this.node(id).read(sql));
    } catch (error) {
      if (error instanceof DatabaseError) return undefined;
      throw error;
    }
  }

  /** True if one node leads, and all that run have its position. */
  get isSettled(): boolean {
    const { primary, running } = this;
    const place = (id: Id): string => `${this.node(id).origin.id} ${this.node(id).position()?.txid}`;
    return primary !== undefined && running.every((id) => this.node(id).lagMs === 0 && place(id) === place(primary));
  }

  /** Waits for equal positions. @returns the items of each running node. */
  async settle(): Promise<(string[] | undefined)[]> {
    let items: (string[] | undefined)[] = [];
    await this.until(() => this.isSettled && (items = this.running.map((id) => this.items(id))).length > 0);
    return items;
  }

  async refusal(id: Id): Promise<string> {
    await this.until(() => this.refusals.has(id));
    return this.refusals.get(id)!;
  }

  async logged(pattern: RegExp): Promise<void> {
    await this.until(() => this.logs.some((line) => pattern.test(line)));
  }

  async until(isDone: () => boolean | Promise<boolean>): Promise<void> {
    const { host } = this.#options;
    const waitVirtually = async (clock: VirtualHost): Promise<void> => {
      for (const endMs = clock.nowMs + WAIT.timeout; !(await isDone());) {
        if (clock.nowMs > endMs) throw new Error("Timed out");
        await clock.sleep(WAIT.interval);
      }
    };
    const waiting: Promise<unknown> = host === undefined ? vi.waitUntil(isDone, WAIT) : waitVirtually(host);
    await waiting.catch((error: unknown) => {
      throw new Error([String(error), ...this.logs, ...this.refusals.values()].join("\n"), { cause: error });
    });
  }

  async close(): Promise<void> {
    await this.stop();
    this.#options.host?.close();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

export const thrice = <T>(one: T): T[] => [one, one, one];

/** A cluster that ends with its test. */
export async function create(
  { onTestFinished }: TestContext,
  config: SqlNodeConfig,
  options: Options = {},
): Promise<DatabaseCluster> {
  const redis = config.election === "lease" && options.services === undefined ? await RedisServer.start() : undefined;
  const services = redis && { services: { redis1: `127.0.0.1:${redis.port}` } };
  const cluster = await DatabaseCluster.create(config, { ...options, ...services });
  onTestFinished(async () => {
    await cluster.close();
    await redis?.stop();
  });
  return cluster;
}

/** A running cluster whose nodes all have the item `a`. */
export async function running(
  context: TestContext,
  config: SqlNodeConfig,
  options?: Options,
): Promise<DatabaseCluster> {
  const cluster = await create(context, config, options);
  await cluster.start();
  await cluster.write("a");
  await cluster.settle();
  return cluster;
}

/**
 * Leaves a database as a killed program does: `first` is in the file, and each of `logged` is a commit in its log.
 */
export async function leaveWithLog(path: string, first: string, ...logged: readonly string[]): Promise<void> {
  const engine = await openNodeSqlite(`${path}.live`);
  engine.exec(`${first}; PRAGMA wal_checkpoint(TRUNCATE)`);
  for (const sql of logged) engine.exec(sql);
  for (const suffix of ["", "-wal"]) copyFileSync(`${path}.live${suffix}`, path + suffix);
  engine.close();
  rmSync(`${path}.live`);
}

/** Writes a closed database in a journal mode: SQLite's default is `delete`. */
export function writeDatabase(path: string, journal: "delete" | "wal", sql: string): void {
  const { Database } = createRequire(import.meta.url)("node-sqlite3-wasm") as typeof import("node-sqlite3-wasm");
  const database = new Database(path);
  database.exec(`PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = ${journal}; ${sql}`);
  database.close();
}

export function insertItems(items: readonly string[]): string {
  return `${SCHEMA}; INSERT INTO orders (item) VALUES ${items.map((item) => `('${item}')`).join(", ")}`;
}

function readItems(all: SqlEngine["all"]): string[] {
  if (all("SELECT 1 FROM sqlite_master WHERE name = 'orders'").length === 0) return [];
  return all("SELECT item FROM orders ORDER BY id").map(({ item }) => String(item));
}

/** The items of a file that no node has open, with its log. The file stays as it is. */
export async function itemsOfFile(path: string): Promise<string[]> {
  for (const suffix of ["", "-wal"])
    if (existsSync(path + suffix)) copyFileSync(path + suffix, `${path}.read${suffix}`);
  const engine = await openNodeSqlite(`${path}.read`);
  const items = readItems((sql) => engine.all(sql));
  engine.close();
  rmSync(`${path}.read`);
  return items;
}
