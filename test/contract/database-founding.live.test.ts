// A late start and a lost disk, in simulated time, with real database files.
import { describe, it, type TestContext } from "vitest";
import type { SqlNodeConfig } from "../../src/programs/sql-node/sql-node.ts";
import { create, MODES, thrice, type DatabaseCluster } from "./database-cluster.ts";
import { VirtualHost } from "./virtual-host.ts";

const PATIENCE_MS = 10_000;

async function createCluster(context: TestContext, config: SqlNodeConfig) {
  const host = new VirtualHost();
  const cluster = await create(context, config, { host });
  /** @returns true if a node has acknowledged the write in time. */
  const tryToWrite = async (item: string): Promise<boolean> => {
    const endMs = host.nowMs + PATIENCE_MS;
    let isWritten = false;
    await cluster.until(async () => (isWritten = await cluster.tryWrite(item)) || host.nowMs > endMs);
    return isWritten;
  };
  return { cluster, tryToWrite };
}

/** n1 and n2 write without n3. Then n1 is down, and n2 has lost its disk. */
async function loseSecondCopy(cluster: DatabaseCluster): Promise<void> {
  await cluster.write("a");
  await cluster.write("b");
  await cluster.settle();
  await cluster.stop();
  cluster.wipe("n2", "both");
}

describe.for(["quorum", "async", "static"] as const)("a new cluster with %s", (mode) => {
  it("takes no write until its late node has answered", async (context) => {
    const { cluster, tryToWrite } = await createCluster(context, MODES[mode]);
    await cluster.start("n1", "n2");
    context.expect(await tryToWrite("early")).toBe(false);
    await cluster.logged(/waits for n3, which may have a database.*ASSUME_FIRST_START/);
    await cluster.start("n3");
    await cluster.write("a");
    context.expect(await cluster.settle()).toEqual(thrice(["a"]));
  });
});

it("founds no second cluster after a late start and a lost disk", async (context) => {
  const { cluster, tryToWrite } = await createCluster(context, { ...MODES.quorum, assumeFirstStart: true });
  await cluster.start("n1", "n2");
  await loseSecondCopy(cluster);
  cluster.config = MODES.quorum;
  await cluster.start("n2", "n3");
  context.expect(await tryToWrite("second")).toBe(false);
  await cluster.start("n1");
  await cluster.write("c");
  context.expect(await cluster.settle()).toEqual(thrice(["a", "b", "c"]));
});

it("elects no founder that has missed every write with the vote of a wiped node", async (context) => {
  const { cluster, tryToWrite } = await createCluster(context, MODES.quorum);
  await cluster.start();
  await cluster.settle();
  await cluster.stop("n3");
  await loseSecondCopy(cluster);
  await cluster.start("n2", "n3");
  context.expect(await tryToWrite("second")).toBe(false);
  await cluster.start("n1");
  await cluster.write("c");
  context.expect(await cluster.settle()).toEqual(thrice(["a", "b", "c"]));
});

it("names the rows and the age of two clusters that meet, and advises no deletion", async (context) => {
  const { cluster } = await createCluster(context, { ...MODES.quorum, assumeFirstStart: true });
  await cluster.start("n1", "n2");
  await loseSecondCopy(cluster);
  await cluster.start("n2", "n3");
  await cluster.write("second");
  await cluster.start("n1");
  await cluster.logged(/^n1 error .*This node has 2 rows, in a cluster that was founded \d+ s ago\. n2 has 1 row, in/);
  await cluster.logged(/^n2 error .*This node has 1 row, .* n1 has 2 rows, .*so delete nothing/);
  context.expect(cluster.logs.filter((line) => /\bempty\b/.test(line))).toEqual([]);
  context.expect(cluster.items("n1")).toEqual(["a", "b"]);
});
