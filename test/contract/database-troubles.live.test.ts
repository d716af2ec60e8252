// Random sequences of partitions, kills, maintenance and damage. The right rows win, and an undamaged cluster reports nothing.
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import * as fc from "fast-check";
import seedrandom from "seedrandom";
import { it, type TestContext } from "vitest";
import type { NodeEnv } from "../../src/ports/node.ts";
import { type DatabaseCluster, type Id, IDS, MODES, running, thrice } from "./database-cluster.ts";
import { engineKinds } from "./sqlite-engines.ts";
import { VirtualHost } from "./virtual-host.ts";

// `TROUBLE_SEEDS=300` tries more seeds.
const SEEDS = Array.from({ length: Number(process.env["TROUBLE_SEEDS"] ?? 4) }, (_, i) => i + 1);
/** Longer than the pause between two comparisons. */
const ROUND_MS = 13_000;
const OWNERS = ["owner-1-end", "owner-2-end", "owner-3-end"];
const ALARM = /differ|changed by|cannot be compared/;

/** A write through a mapping of a file in memory leaves its times alone, as a faulty disk does. */
const PARENT = existsSync("/dev/shm") ? "/dev/shm" : tmpdir();
const FLIP = `
import mmap, sys
with open(sys.argv[1], "r+b") as file:
    pages = mmap.mmap(file.fileno(), 0)
    pages[pages.find(b"owner-2-end") + int(sys.argv[2])] ^= 1 << int(sys.argv[3])
`;

const troubles = fc.record({
  kind: fc.constantFrom(
    "isolation",
    "isolation",
    "flapping",
    "loss",
    "kill",
    "restart",
    "ANALYZE",
    "VACUUM",
    "flipped bit",
    "changed rows",
  ),
  target: fc.constantFrom("primary", "primary", ...IDS),
  steps: fc.integer({ min: 2, max: 12 }),
  /** Comes on these nodes just before a damage. */
  maintenance: fc.record({ sql: fc.constantFrom("ANALYZE", "VACUUM"), nodes: fc.subarray([...IDS]) }),
  byte: fc.nat(10),
  bit: fc.nat(6),
});
type Trouble = typeof troubles extends fc.Arbitrary<infer Drawn> ? Drawn : never;

class TroubledCluster {
  readonly host = new VirtualHost();
  cluster!: DatabaseCluster;
  readonly damaged = new Set<Id>();
  readonly #seed: number;
  readonly #random: () => number;
  #isLost: (ends: readonly string[]) => boolean = () => false;

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = seedrandom(String(seed));
  }

  async start(t: TestContext): Promise<void> {
    const seed = this.#seed;
    const adapt = (env: NodeEnv): NodeEnv => ({
      ...env,
      transport: {
        ...env.transport,
        send: (to, message) => (this.#isLost([env.id, to]) ? undefined : env.transport.send(to, message)),
      },
    });
    const config = { ...Object.values(MODES)[seed % 3]!, snapshotEntries: seed % 2 === 0 ? 8 : 8_192 };
    const { open } = engineKinds[Math.floor(seed / 3) % engineKinds.length]!;
    this.cluster = await running(t, config, { host: this.host, adapt, open, parent: PARENT });
    const accounts = [
      { sql: "CREATE TABLE IF NOT EXISTS accounts (owner TEXT, cents INT)" },
      { sql: "DELETE FROM accounts" },
      ...OWNERS.map((owner) => ({ sql: "INSERT INTO accounts VALUES (?, 0)", parameters: [owner] })),
    ];
    await this.cluster.until(() => this.cluster.tryWrite("accounts", accounts));
    await this.cluster.settle();
  }

  async suffer(trouble: Trouble): Promise<void> {
    const { cluster, host } = this;
    const { kind, target, steps } = trouble;
    const id = target === "primary" ? (cluster.primary ?? "n1") : target;
    if (kind === "flipped bit" || kind === "changed rows") return this.#damage(id, trouble);
    if (kind === "kill") await cluster.kill(id);
    else if (kind === "restart") await cluster.stop(id);
    else if (kind === "loss") this.#isLost = () => this.#random() < 0.3;
    else if (kind === "ANALYZE" || kind === "VACUUM") cluster.engine(id).exec(kind);
    else this.#isLost = (ends) => ends.includes(id) && (kind === "isolation" || host.nowMs % 1_500 < 1_000);
    await this.#writeFor(steps);
    this.#isLost = () => false;
    await cluster.start();
    await this.#writeFor(3);
  }

  ownersAt(id: Id): unknown[] {
    const rows = this.cluster.node(id).read("SELECT owner FROM accounts ORDER BY rowid");
    return rows.map(({ owner }) => owner);
  }

  /** Damages one copy while writes go on, and waits for its repair. */
  async #damage(id: Id, { kind, maintenance, byte, bit, steps }: Trouble): Promise<void> {
    const { cluster } = this;
    await cluster.settle();
    // The pause moves the last commits into the file.
    await this.host.sleep(1_000);
    const keptBefore = cluster.kept(id).length;
    for (const node of maintenance.nodes) cluster.engine(node).exec(maintenance.sql);
    if (kind === "changed rows")
      cluster.engine(id).exec(`UPDATE accounts SET owner = 'by hand' WHERE rowid = ${1 + (byte % 3)}`);
    else {
      execFileSync("python3", ["-c", FLIP, cluster.file(id), String(byte), String(bit)]);
      cluster.engine(id).exec("PRAGMA shrink_memory");
    }
    this.damaged.add(id);
    await this.#writeFor(steps);
    // A checkpoint of the application's own connection may have overwritten a flipped bit with the right page.
    const isHarmless = (): boolean => cluster.items(id) !== undefined && this.ownersAt(id).join() === OWNERS.join();
    await cluster.until(() => cluster.isSettled && (cluster.kept(id).length > keptBefore || isHarmless()));
  }

  /** Writes on every node that believes it leads, so that a former primary has writes to drop. Each write changes the accounts' page. */
  async #writeFor(steps: number): Promise<void> {
    const { cluster, host } = this;
    for (let i = 0; i < steps; i++) {
      for (const id of cluster.running.filter((one) => cluster.node(one).isPrimary)) {
        const statements = [
          { sql: "INSERT INTO orders (item) VALUES (?)", parameters: [`${id} ${host.nowMs}`.repeat(50)] },
          { sql: `DELETE FROM orders WHERE id % 7 = ${i}` },
          { sql: "UPDATE accounts SET cents = cents + 1 WHERE rowid = 3" },
        ];
        cluster
          .node(id)
          .write(statements)
          .catch(() => undefined);
      }
      await host.sleep(300);
    }
  }
}

async function expectRightRows(t: TestContext, seed: number, sequence: readonly Trouble[]): Promise<TroubledCluster> {
  const troubled = new TroubledCluster(seed);
  await troubled.start(t);
  const { cluster, host, damaged } = troubled;
  for (const trouble of sequence) await troubled.suffer(trouble);
  await cluster.write("last");
  await host.sleep(ROUND_MS);
  const [items, ...others] = await cluster.settle();
  const log = cluster.logs.join("\n");
  t.expect(others, log).toEqual([items, items]);
  t.expect(
    IDS.map((id) => troubled.ownersAt(id)),
    log,
  ).toEqual(thrice(OWNERS));
  const alarms = cluster.logs.filter((line) => ALARM.test(line));
  t.expect(
    alarms.filter((line) => !damaged.has(line.slice(0, 2) as Id)),
    log,
  ).toEqual([]);
  return troubled;
}

it.for(SEEDS)("ends with the right rows, and only a damaged node reports a difference: seed %d", async (seed, t) => {
  await expectRightRows(t, seed, await fc.sample(fc.noBias(troubles), { seed, numRuns: 4 }));
});

it("notices a flipped bit on the primary that a write has given a valid checksum", async (t) => {
  const maintenance = { sql: "ANALYZE" as const, nodes: [] };
  const flip: Trouble = { kind: "flipped bit", target: "primary", steps: 1, maintenance, byte: 0, bit: 5 };
  const { cluster, damaged } = await expectRightRows(t, 0, [flip]);
  t.expect(IDS.filter((id) => cluster.kept(id).length > 0)).toEqual([...damaged]);
  t.expect(cluster.logs.join("\n")).toContain("by a fault of the disk");
});
