// The rule on a real PostgreSQL: its dump and rollback, and services with one race each.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { recheck } from "../../src/plans/generate-plan.ts";
import { runReliably } from "../../src/lab/run/run-reliably.ts";
import { followScript } from "../../src/races/scripted-client.ts";
import { List } from "../../src/search/strategies/pairs/list.ts";
import { writeFinding } from "../../src/search/shrink/write-finding.ts";
import type { Testbed } from "../../src/races/testbed.ts";
import { listChanges } from "../../src/races/stores.ts";
import { project } from "../lab/stack/project.ts";
import { tryPairs } from "./shop.ts";

const RACES = "test/search/races";

describe("the store of PostgreSQL", () => {
  const { load } = project({
    "idle.mjs": 'import { createServer } from "node:http"; createServer().listen(80);',
    "schema.sql": `
      CREATE SCHEMA other;
      CREATE TABLE "Line" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, t text, twice int GENERATED ALWAYS AS (id * 2) STORED, doc json, f float8, b bytea);
      CREATE TABLE other.path (n smallserial, line int REFERENCES "Line" ON DELETE CASCADE, tags text[]);
      CREATE TABLE parts (k int) PARTITION BY RANGE (k);
      CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
      CREATE FUNCTION count_it() RETURNS trigger AS $$ BEGIN INSERT INTO parts VALUES (1); RETURN NEW; END $$ LANGUAGE plpgsql;
      CREATE TRIGGER counted AFTER INSERT ON "Line" FOR EACH ROW EXECUTE FUNCTION count_it();
      INSERT INTO "Line" (t, doc, f, b) VALUES ('it''s "ü" \\', '{"a":  1}', 0.1 + 0.2, '\\x00ff'), (NULL, 'null', 'NaN', NULL);
      INSERT INTO other.path (line, tags) VALUES (1, '{a,"b c"}'), (1, NULL);`,
  });
  const CONTENT = `SELECT (SELECT string_agg(l::text, '|' ORDER BY id) FROM "Line" l) || (SELECT string_agg(p::text, '|' ORDER BY n) FROM other.path p)
    || (SELECT count(*) FROM parts) || (SELECT string_agg(last_value::text, '|' ORDER BY sequencename) FROM pg_sequences) AS "all"`;

  it("shows each change, and brings back every row and sequence", async () => {
    const loaded = await load(`
      nodes: [{ name: db, program: postgres, config: { init: ./schema.sql } }, { name: api, run: ./idle.mjs, after: db }]
      workload: [{ kind: http, target: "http://api", database: "postgres://postgres@db/postgres", steps: [{ request: GET / }] }]`);
    const seen: Record<string, unknown> = {};
    function* run(testbed: Testbed) {
      const send = (sql: string) => testbed.advance({ sql }, 1);
      const before = yield* testbed.takeCheckpoint();
      seen["before"] = (yield* send(CONTENT)).body;
      yield* testbed.stores.markIds();
      yield* send(`DELETE FROM "Line" WHERE id = 1; UPDATE "Line" SET t = 'x'; INSERT INTO "Line" (t) VALUES ('y')`);
      const { dumps } = yield* testbed.takeCheckpoint();
      seen["changes"] = listChanges(before.dumps, dumps)
        .map(({ type, location, column = "" }) => `${type} ${location} ${column}`.trim())
        .sort();
      seen["ids"] = [...dumps.values()].flatMap(({ issuedIds = [] }) => issuedIds);
      yield* testbed.rollBack(before);
      seen["after"] = (yield* send(CONTENT)).body;
      yield* send("CREATE TABLE late ()");
      seen["failed"] = yield* testbed.stores.restore(before.dumps);
    }
    const { result } = await runReliably((await List.load(loaded)).testbedScenario, {
      seed: "1",
      extensions: [followScript({ endsRun: true, run })],
    });
    expect(result.error).toBeUndefined();
    expect(JSON.stringify(seen["before"])).toContain("ü");
    expect(seen).toMatchObject({
      changes: ["gone Line", "gone path", "gone path", "new Line", "new low", "set Line t"],
      ids: ["70010003"],
      after: seen["before"],
      failed: "db",
    });
  });
});

describe("serializable alone", () => {
  const names = readdirSync(RACES).flatMap((file) => /^(.*)\.yaml$/.exec(file)?.[1] ?? []);
  const open = async (path: string, env = {}) => {
    const loaded = (await loadFile(path, "serializable"))[0]!;
    const nodes = loaded.input.nodes.map((node) =>
      node.run === undefined ? node : { ...node, env: { ...(node.env as object), ...env } },
    );
    return tryPairs(recheck(loaded, { ...loaded.input, nodes }));
  };

  for (const name of names)
    it(`finds the one race of ${name}, and none after its fix`, async () => {
      expect((await open(`${RACES}/${name}.yaml`)).result.groups.map(({ what }) => what)).toEqual([["serializable"]]);
      const { result, reports } = await open(`${RACES}/${name}.yaml`, { FIXED: "1" });
      expect(result.failures).toEqual([]);
      expect(reports.filter(({ verdict }) => verdict === "holds").length).toBeGreaterThan(1);
    });
});

describe("the script beside a finding", () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-proof-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  // It waits for a second caller, as a slow database would by chance.
  const SERVER = `import { createServer } from "node:http";
    const likes = new Map();
    let release;
    const meet = () => release ? release() : new Promise((resolve) => { release = resolve; setTimeout(resolve, 5000).unref(); });
    const server = createServer(async ({ method, url, headers }, response) => {
      if (url === "/posts") return response.setHeader("set-cookie", "user=ann").end(JSON.stringify({ id: likes.set("7", 0).size + 6 }));
      if (headers.cookie !== "user=ann") return response.writeHead(401).end();
      const id = url.split("/")[2];
      const next = likes.get(id) + 1;
      if (method === "POST") await (process.env.PORT ? meet() : fetch("http://log/lines", { method })), likes.set(id, next);
      response.end(JSON.stringify({ likes: likes.get(id) }));
    }).listen(process.env.PORT ?? 80, process.env.HOST, () => console.log(server.address().port));`;

  it("shows the race on a real process, and needs its URL", async () => {
    writeFileSync(join(folder, "server.mjs"), SERVER);
    writeFileSync(
      join(folder, "posts.yaml"),
      `name: posts
nodes: [{ name: api, run: ./server.mjs }, { name: log, program: http-stub, config: { routes: { POST /lines: { status: 202 } } } }]
workload:
  - kind: http
    target: http://api
    rounds: 1
    setup: [{ request: POST /posts, keep: { post: json.id } }]
    steps: [{ request: "POST /posts/{post}" }, { request: "GET /posts/{post}" }, { request: "POST /posts/{post}" }]
checks: [serializable]`,
    );
    const origin = (await loadFile(join(folder, "posts.yaml")))[0]!;
    const { files } = await writeFinding(await (await tryPairs(origin)).find(), { folder, origin, isBare: false });
    expect(readFileSync(files.scenario, "utf8")).toMatch(/- overlap:\n +- \{ request: "POST/);
    const server = spawn(process.execPath, [join(folder, "server.mjs")], { env: { PORT: "0", HOST: "127.0.0.1" } });
    try {
      const url = `http://127.0.0.1:${String(await once(server.stdout, "data")).trim()}`;
      const run = (...args: string[]) => promisify(execFile)(process.execPath, [files.proof!, ...args]);
      expect((await run(url)).stdout).toContain(
        'A  POST /posts/7 -> 200 {"likes":1}\nB  POST /posts/7 -> 200 {"likes":1}',
      );
      await expect(run()).rejects.toMatchObject({ code: 2, stderr: expect.stringContaining("Pass the URL") as string });
    } finally {
      server.kill();
    }
  });
});
