// Random actions of an operator on three nodes. `SEQUENCES=1..500` chooses other seeds.
import { cpSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { DatabaseCluster, type Id, IDS, itemsOfFile, MODES } from "./database-cluster.ts";
import { VirtualHost } from "./virtual-host.ts";

const [FIRST = 1, LAST = 30] = process.env["SEQUENCES"]?.split("..").map(Number) ?? [];
const BY_HAND = "by hand";

const node = fc.constantFrom(...IDS);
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
  ),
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
  readonly #backups: string[] = [];
  #required = new Set<string>();
  /** Writes without an acknowledgement that counts. */
  #possible = new Set<string>();
  #count = 0;

  constructor(cluster: DatabaseCluster, sequence: Sequence) {
    this.#cluster = cluster;
    this.#sequence = sequence;
  }

  async begin(): Promise<void> {
    const cluster = this.#cluster;
    const { filled, areEqual } = this.#sequence;
    const rowsOf = (id: Id): string[] => ["old", areEqual ? "older" : `old of ${id}`];
    for (const id of filled) await cluster.fill(id, rowsOf(id));
    const [chosen] = filled;
    if (chosen !== undefined) this.#required = new Set(rowsOf(chosen));
    await cluster.start();
    if (chosen !== undefined && filled.length > 1 && !areEqual) {
      await cluster.until(() => cluster.refusals.size > 0);
      expect([...cluster.refusals.values()][0]).toMatch(/different databases|differs from/);
      await cluster.stop();
      for (const id of filled) expect(await itemsOfFile(cluster.file(id))).toEqual(rowsOf(id));
      await cluster.restore(chosen, cluster.file(chosen));
      await cluster.start();
    }
    await this.#check();
    await this.#backUp("n2");
  }

  async act({ kind, node, isKilled, wiped, pick }: Action): Promise<void> {
    const cluster = this.#cluster;
    const backup = this.#backups[pick % this.#backups.length]!;
    const end = (...ids: Id[]): Promise<void> => (isKilled ? cluster.kill(...ids) : cluster.stop(...ids));
    if (kind === "back up") await this.#backUp(node);
    else if (kind === "restore") {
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
      const [folder, old] = [join(cluster.folder, node), join(cluster.folder, "old")];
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
      else if (kind === "wipe") cluster.wipe(node, wiped);
      else
        await cluster.edit(
          node,
          kind === "look" ? "SELECT * FROM orders" : `INSERT INTO orders (item) VALUES ('${BY_HAND}')`,
        );
    }
    await cluster.start(...IDS.slice(pick % 3), ...IDS);
    await this.#check(kind === "edit" || kind === "put back" ? node : undefined);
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
        expect([id, refusal]).toEqual([damaged, expect.stringContaining("move the file away")]);
        await cluster.stop(id);
        cluster.wipe(id, "file");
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
    const sequence = fc.sample(sequences, { seed, numRuns: 1, unbiased: true })[0]!;
    const cluster = await DatabaseCluster.create(
      {
        ...MODES[sequence.mode],
        snapshotEntries: sequence.snapshotEntries,
      },
      { host: new VirtualHost() },
    );
    const operator = new Operator(cluster, sequence);
    let done = 0;
    try {
      await operator.begin();
      for (const action of sequence.actions) {
        done++;
        await operator.act(action);
      }
    } catch (error) {
      const logs = cluster.logs.join("\n");
      throw new Error(`Action ${done} of ${JSON.stringify(sequence)}: ${String(error)}\n${logs}`, { cause: error });
    } finally {
      await cluster.close();
    }
  });
});
