import { execFile, spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { type ClusterNode, startNode } from "../../src/live/index.ts";
import { CopyRefusedError } from "../../src/programs/index.ts";
import { javascriptOf } from "../contract/javascript.ts";
import { compileSystem } from "../contract/live-process.ts";
import { reserveAddresses } from "../ports.mjs";
import { commandsOf, snippetsOf } from "./snippets.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-database-docs-"));
afterAll(() => rmSync(folder, { recursive: true }));
beforeAll(() => {
  compileSystem(folder);
});

/** Programs of the page, each with the output that follows it. */
const programs = ["replicated-database"].flatMap((page) => {
  const snippets = snippetsOf(`docs/database/${page}.md`);
  return snippets.flatMap(({ language, text, file = "" }, i) =>
    language === "ts" && snippets[i + 1]?.language === "text"
      ? [{ page, file, text, printed: snippets[i + 1]?.text ?? "" }]
      : [],
  );
});

it.each(programs)("$file prints what the page about the $page says", ({ page, file, text, printed }) => {
  const program = join(folder, file.replace(/\.ts$/, ".js"));
  writeFileSync(
    program,
    javascriptOf(`docs/database/${page}.md`, text)
      .replaceAll(/"faultline\/components\/([\w-]+)"/g, `"./src/components/$1/index.js"`)
      .replaceAll(`"faultline/live"`, `"./src/live/index.js"`),
  );
  const data = mkdtempSync(join(folder, "data-"));
  const run = spawnSync(process.execPath, [program, data], { encoding: "utf8", env: { NO_COLOR: "1" } });
  expect(run.stderr).toBe("");
  expect(run.stdout).toBe(printed);
  expect(run.status).toBe(0);
});

type Environment = Readonly<Record<string, string>>;

async function createEnvironments(name: string): Promise<[Environment, Environment, Environment]> {
  const peers = (await reserveAddresses(3)).map((address, i) => `node-${i}=${address}`).join(",");
  const environment = (i: number): Environment => ({
    LITEFS_NODE_ID: `node-${i}`,
    LITEFS_LEADER_ELECTION: "raft",
    LITEFS_DURABILITY: "quorum",
    LITEFS_RAFT_PEERS: peers,
    LITEFS_MOUNT_PATH: join(folder, name, `${i}/litefs`),
    LITEFS_DATA_PATH: join(folder, name, `${i}/data`),
  });
  return [environment(0), environment(1), environment(2)];
}

async function start(environment: Environment): Promise<ClusterNode> {
  const node = await startNode(environment, {
    schema: "CREATE TABLE IF NOT EXISTS orders (item TEXT)",
    log: () => undefined,
    waitMsMax: 60_000,
  });
  onTestFinished(() => node.close());
  return node;
}

/** Does not block, because the nodes run in this process. */
function faultline(args: readonly string[], env: Environment): Promise<{ code: unknown; output: string }> {
  return new Promise((done) => {
    const options = { cwd: folder, env: { PATH: process.env["PATH"], ...env } };
    execFile(process.execPath, [resolve("dist/cli/main.js"), ...args], options, (error, stdout, stderr) =>
      done({ code: error?.code ?? 0, output: stdout + stderr }),
    );
  });
}

it("backs up, starts a new cluster and sets one back with the commands of the page", async () => {
  const [backUp, restore] = snippetsOf("docs/database/replicated-database.md").flatMap(commandsOf);
  const done = { code: 0, output: expect.stringContaining("orders.db") as string };
  const WAIT = { timeout: 60_000 };
  const expectItems = (nodes: readonly ClusterNode[], items: readonly string[]): Promise<void> =>
    vi.waitFor(() => {
      for (const node of nodes) expect(node.read("SELECT item FROM orders").map(({ item }) => item)).toEqual(items);
    }, WAIT);
  const write = async (nodes: readonly ClusterNode[], item: string): Promise<void> => {
    const sql = "INSERT INTO orders SELECT ?1 WHERE ?1 NOT IN orders";
    await vi.waitFor(() => nodes.find(({ isPrimary }) => isPrimary)!.write(sql, [item]), WAIT);
  };
  const old = await createEnvironments("old");
  const fresh = await createEnvironments("new");
  const nodes = await Promise.all(old.map(start));
  await write(nodes, "tea");
  await expectItems(nodes, ["tea"]);
  expect(await faultline(backUp!.args, old[1])).toEqual(done);
  const from = `${old[0]["LITEFS_RAFT_PEERS"]}`.split(",")[2]!;
  expect(await faultline(["backup", "far-orders.db", "--from", from], {})).toEqual(done);
  await write(nodes, "mistake");
  expect(await faultline(restore!.args, old[2])).toMatchObject({ code: 1 });
  await Promise.all(nodes.map((node) => node.close()));

  expect(await faultline(restore!.args, fresh[0])).toEqual(done);
  expect(await faultline(restore!.args, old[2])).toEqual(done);
  for (const environments of [fresh, old.toReversed()]) {
    const started = await Promise.all(environments.map(start));
    await write(started, "coffee");
    await expectItems(started, ["tea", "coffee"]);
    await Promise.all(started.map((node) => node.close()));
  }

  copyFileSync(join(folder, "new/0/litefs/db.sqlite3"), join(folder, "old/0/litefs/db.sqlite3"));
  await expect(start(old[0])).rejects.toThrow(CopyRefusedError);
});

it("takes a node's folders or its settings file instead of its variables", async () => {
  const data = join(folder, "alone/data");
  const database = join(folder, "alone/db.sqlite3");
  const settings = { PRIMARY_HOSTNAME: "localhost", MOUNT_PATH: join(folder, "alone"), DATA_PATH: data };
  writeFileSync(join(folder, "litefs.json"), JSON.stringify(settings));
  const node = await start(settings);
  expect(await faultline(["backup", "a.db", "--data", data], {})).toMatchObject({ code: 0 });
  expect(await faultline(["backup", "b.db", "--settings", "litefs.json"], {})).toMatchObject({ code: 0 });
  await node.close();
  expect(await faultline(["restore", "a.db", "--data", data, "--database", database], {})).toMatchObject({ code: 0 });
  expect((await faultline(["restore", "b.db", "--settings", "litefs.json"], {})).output).toContain("db.sqlite3.kept-2");
  expect(await faultline(["restore", "a.db"], {})).toMatchObject({ code: 2 });
});
