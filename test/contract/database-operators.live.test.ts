// Random actions of an operator on three nodes. `SEQUENCES=1..500` chooses other seeds.
import {
  copyFileSync,
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { followLinks } from "../../src/live/sqlite-files.ts";
import {
  DatabaseCluster,
  type Id,
  IDS,
  insertItems,
  itemsOfFile,
  leaveWithLog,
  MODES,
  SCHEMA,
  writeDatabase,
} from "./database-cluster.ts";
import { VirtualHost } from "./virtual-host.ts";

const [FIRST = 1, LAST = 30] = process.env["SEQUENCES"]?.split("..").map(Number) ?? [];
const BY_HAND = "by hand";

const node = fc.constantFrom(...IDS);
/** The way in which an operator's file comes to a node. */
const arrival = fc.record({
  /** `log`: with commits in a log of its own. */
  form: fc.constantFrom("delete", "wal", "log"),
  by: fc.constantFrom("move", "move", "copy", "symbolic link", "hard link"),
  isAnalyzed: fc.boolean(),
  isReordered: fc.boolean(),
});
type Arrival = typeof arrival extends fc.Arbitrary<infer Value> ? Value : never;
const actions = fc.record({
  kind: fc.constantFrom(
    "back up",
    "restore",
    "put back",
    "put back folders",
    "wipe",
    "wipe two",
    "edit",
    "look",
    "kill",
    "kill all",
    "move in",
    "move in",
    "copy over",
    "analyze",
  ),
  arrival,
  node,
  isKilled: fc.boolean(),
  wiped: fc.constantFrom("file", "data", "both"),
  /** Chooses among the backups, and the order of starts. */
  pick: fc.nat(11),
});
const sequences = fc.record({
  mode: fc.constantFrom("quorum", "quorum", "async", "static"),
  /** Nodes that have rows at the first start. */
  filled: fc.subarray([...IDS]),
  arrivals: fc.tuple(arrival, arrival, arrival),
  /** The nodes have run without rows before, and were killed. */
  hasRun: fc.boolean(),
  areEqual: fc.constantFrom(true, true, false),
  /** Low values make the logs too short for a replay. */
  snapshotEntries: fc.constantFrom(4, 8_192),
  actions: fc.array(actions, { minLength: 3, maxLength: 5 }),
});
type Sequence = typeof sequences extends fc.Arbitrary<infer Value> ? Value : never;
type Action = Sequence["actions"][number];

/** Acts, follows the advice of each refusal, and knows which items the cluster must have. */
class Operator {
  readonly #cluster: DatabaseCluster;
  readonly #sequence: Sequence;
  readonly #host: VirtualHost;
  readonly #backups: string[] = [];
  #required = new Set<string>();
  /** Writes without an acknowledgement that counts. */
  #possible = new Set<string>();
  /** The items of each file that the operator has supplied. */
  readonly #supplied: string[][] = [];
  /** Files that no node may change, with their bytes. */
  readonly #untouchable = new Map<string, Buffer>();
  #count = 0;

  constructor(cluster: DatabaseCluster, sequence: Sequence, host: VirtualHost) {
    this.#host = host;
    this.#cluster = cluster;
    this.#sequence = sequence;
  }

  async begin(): Promise<void> {
    const cluster = this.#cluster;
    const { filled, areEqual, arrivals, hasRun } = this.#sequence;
    const rowsOf = (id: Id): string[] => ["old", areEqual ? "older" : `old of ${id}`];
    if (hasRun) {
      await cluster.start();
      await cluster.until(
        async () =>
          (await cluster
            .node(cluster.primary ?? "n1")
            .write([{ sql: SCHEMA }])
            .catch(() => 0)) !== 0,
      );
      await cluster.settle();
      await cluster.kill(...IDS);
    }
    for (const [i, id] of filled.entries()) {
      await this.#supply(id, rowsOf(id), arrivals[i]!);
      if (arrivals[i]!.by !== "hard link") continue;
      await cluster.start(id);
      expect(await cluster.refusal(id)).toContain("is a hard link");
      await cluster.stop(id);
      cluster.refusals.clear();
      for (const path of [cluster.file(id), `${cluster.file(id)}-wal`].filter(existsSync)) {
        copyFileSync(path, `${path}.copy`);
        renameSync(`${path}.copy`, path);
      }
    }
    const [chosen] = filled;
    if (chosen !== undefined) this.#required = new Set(rowsOf(chosen));
    await cluster.start();
    if (chosen !== undefined && filled.length > 1 && !areEqual) {
      await cluster.until(() => cluster.refusals.size > 0);
      expect([...cluster.refusals.values()][0]).toMatch(/different databases|differs from/);
      await cluster.stop();
      for (const id of filled) expect(await itemsOfFile(followLinks(cluster.file(id)))).toEqual(rowsOf(id));
      await cluster.restore(chosen, cluster.file(chosen));
      await cluster.start();
    }
    await this.#check();
    await this.#backUp("n2");
  }

  async act({ kind, node, isKilled, wiped, pick, arrival }: Action): Promise<void> {
    const cluster = this.#cluster;
    const backup = this.#backups[pick % this.#backups.length]!;
    const end = (...ids: Id[]): Promise<void> => (isKilled ? cluster.kill(...ids) : cluster.stop(...ids));
    if (kind === "back up") await this.#backUp(node);
    else if (kind === "analyze") {
      // Statistics may order rows differently, but no statement here depends on that.
      cluster.engine(node).exec(isKilled ? "ANALYZE" : "VACUUM");
      await this.#host.sleep(15_000);
    } else if (kind === "restore") {
      await end(...IDS);
      await cluster.restore(node, backup);
      this.#required = new Set(await itemsOfFile(backup));
      this.#possible.clear();
    } else if (kind === "wipe two") {
      const others = IDS.filter((id) => id !== node);
      await end(...(pick % 2 === 0 ? others : IDS));
      for (const id of others) cluster.wipe(id, "both");
    } else if (kind === "kill" || kind === "kill all") {
      const writing = this.#tryWrite(false);
      await cluster.kill(...(kind === "kill" ? [node] : IDS));
      void writing.catch(() => undefined);
    } else if (kind === "put back folders") {
      const folder = join(cluster.folder, node);
      const old = join(cluster.folder, "old");
      await cluster.stop(node);
      cpSync(folder, old, { recursive: true });
      await cluster.start(node);
      await this.#check();
      await end(node);
      rmSync(folder, { recursive: true });
      renameSync(old, folder);
      // With `async`, a node that lags may win an election.
      if (this.#sequence.mode === "async") await cluster.settle();
    } else {
      await end(node);
      for (let i = 0; i < pick; i++) await this.#tryWrite(true);
      if (kind === "put back") cluster.putBack(node, backup);
      else if (kind === "copy over") copyFileSync(backup, cluster.file(node));
      else if (kind === "move in") await this.#supply(node, [BY_HAND, `moved in ${++this.#count}`], arrival);
      else if (kind === "wipe") cluster.wipe(node, wiped);
      else
        await cluster.edit(
          node,
          kind === "look" ? "SELECT * FROM orders" : `INSERT INTO orders (item) VALUES ('${BY_HAND}')`,
        );
    }
    await cluster.start(...IDS.slice(pick % 3), ...IDS);
    await this.#check(["edit", "put back", "copy over", "move in"].includes(kind) ? node : undefined);
  }

  /** Fails unless each supplied file can be read whole: in the cluster, in a kept file, or where it was moved to. */
  async end(): Promise<void> {
    const cluster = this.#cluster;
    expect(cluster.logs.filter((line) => / error /.test(line) && /differ|changed by/.test(line))).toEqual([]);
    await cluster.stop();
    const names = readdirSync(cluster.folder, { recursive: true, encoding: "utf8" });
    const paths = names.filter((name) => /\.db(?:\.kept-\d+)?$/.test(name) && !/backup-|^linked/.test(name));
    const files: string[][] = [];
    for (const path of paths.map((name) => followLinks(join(cluster.folder, name))).filter(existsSync))
      files.push(await itemsOfFile(path));
    for (const items of this.#supplied) expect(files).toContainEqual(expect.arrayContaining(items));
    for (const [path, bytes] of this.#untouchable) expect(readFileSync(path).equals(bytes), path).toBe(true);
  }

  /** Puts a file at a stopped node's path. The log of the former file stays, unless the new one brings its own. */
  async #supply(id: Id, items: string[], { form, by, isAnalyzed, isReordered }: Arrival): Promise<void> {
    const target = this.#cluster.file(id);
    const path = join(this.#cluster.folder, `${by === "hard link" ? "linked" : "supplied"}-${++this.#count}.db`);
    const indexes = ["CREATE INDEX one ON orders (item, id)", "CREATE INDEX two ON orders (id, item)"];
    const first = [insertItems(items.slice(0, 1)), ...(isReordered ? indexes.toReversed() : indexes)].join("; ");
    const second = `${insertItems(items.slice(1))}; ${isAnalyzed ? "ANALYZE" : ""}`;
    if (form === "log") await leaveWithLog(path, first, second);
    else writeDatabase(path, form, `${first}; ${second}`);
    this.#supplied.push(items);
    const suffixes = form === "log" && by !== "symbolic link" ? ["", "-wal"] : [""];
    for (const suffix of suffixes) {
      const from = path + suffix;
      const to = target + suffix;
      if (by !== "copy") rmSync(to, { force: true });
      if (by === "hard link") this.#untouchable.set(from, readFileSync(from));
      const copy = (): void => {
        copyFileSync(from, followLinks(target) + suffix);
        rmSync(from);
      };
      ({ move: renameSync, copy, "symbolic link": symlinkSync, "hard link": linkSync })[by](from, to);
    }
  }

  /** Follows the advice of a refusal. */
  #moveAway(id: Id): void {
    const path = this.#cluster.file(id);
    const away = join(this.#cluster.folder, `away-${++this.#count}`);
    mkdirSync(away);
    for (const suffix of ["", "-wal"].filter((one) => existsSync(path + one)))
      renameSync(path + suffix, join(away, `orders.db${suffix}`));
  }

  async #backUp(id: Id): Promise<void> {
    const path = join(this.#cluster.folder, `backup-${this.#backups.length}.db`);
    await this.#cluster.node(id).backup(path);
    expect(await itemsOfFile(path)).toEqual(expect.arrayContaining([...this.#required]));
    this.#backups.push(path);
  }

  /** With `async`, an acknowledged write is safe only once all nodes have it. */
  async #tryWrite(isCounted: boolean): Promise<void> {
    const item = `item ${++this.#count}`;
    this.#possible.add(item);
    const isDone = await this.#cluster.tryWrite(item);
    if (isDone && isCounted && this.#sequence.mode === "quorum") this.#required.add(item);
  }

  /** @param damaged  The only node that may refuse. */
  async #check(damaged?: Id): Promise<void> {
    const cluster = this.#cluster;
    const item = `item ${++this.#count}`;
    let copies: (string[] | undefined)[] = [];
    await cluster.until(async () => {
      copies = cluster.running.map((id) => cluster.items(id));
      expect(copies.flat()).not.toContain(BY_HAND);
      for (const [id, refusal] of cluster.refusals) {
        expect([id, refusal]).toEqual([damaged, expect.stringMatching(/move the file away|is a hard link/)]);
        await cluster.stop(id);
        this.#moveAway(id);
        await cluster.start(id);
      }
      if (!cluster.isSettled) return false;
      copies = IDS.map((id) => cluster.items(id));
      if (copies.every((copy) => copy?.includes(item))) return true;
      await cluster.tryWrite(item);
      return false;
    });
    this.#required.add(item);
    const [items = []] = copies;
    expect(copies).toEqual([items, items, items]);
    expect(items).toEqual(expect.arrayContaining([...this.#required]));
    expect(items.filter((one) => !this.#required.has(one) && !this.#possible.has(one))).toEqual([]);
    this.#required = new Set(items);
  }
}

describe("after an operator's actions the copies are equal, and have every write that no restore removed", () => {
  const seeds = Array.from({ length: LAST - FIRST + 1 }, (_, i) => FIRST + i);
  it.each(seeds)("seed %d", async (seed) => {
    const sequence = (await fc.sample(fc.noBias(sequences), { seed, numRuns: 1 }))[0]!;
    const host = new VirtualHost();
    const cluster = await DatabaseCluster.create(
      {
        ...MODES[sequence.mode],
        snapshotEntries: sequence.snapshotEntries,
      },
      { host },
    );
    const operator = new Operator(cluster, sequence, host);
    let done = 0;
    try {
      await operator.begin();
      for (const action of sequence.actions) {
        done++;
        await operator.act(action);
      }
      await operator.end();
    } catch (error) {
      const logs = cluster.logs.join("\n");
      throw new Error(`Action ${done} of ${JSON.stringify(sequence)}: ${String(error)}\n${logs}`, { cause: error });
    } finally {
      await cluster.close();
    }
  });
});
