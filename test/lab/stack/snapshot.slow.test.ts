import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { StartUpCost } from "../../../src/survey/start-up-cost.ts";
import { surveyScenario } from "../../../src/examine/discovery.ts";
import { findSnapshot, SNAPSHOTS_MAX } from "../../../src/lab/run/snapshot/find-snapshot.ts";
import { createStrategy } from "../../../src/search/strategies/strategies.ts";
import type { TraceRecord } from "../../../src/trace/record.ts";
import { project } from "./project.ts";

const { load, run } = project({
  // Applies each file of a folder once, and keeps what it is sent in a file and in memory.
  "app.mjs": `
    import fs from "node:fs";
    import { createServer } from "node:http";
    const { FOLDER } = process.env;
    if (!fs.existsSync("/tmp/data")) {
      fs.mkdirSync("/tmp/data");
      const texts = FOLDER ? fs.readdirSync(FOLDER).map((name) => fs.readFileSync(FOLDER + "/" + name)) : [];
      fs.writeFileSync("/tmp/data/log", texts.join(), { mode: 0o640 });
      fs.linkSync("/tmp/data/log", "/tmp/data/same");
      fs.symlinkSync("same", "/tmp/data/link");
      console.log("migrated");
    }
    let memory = "";
    createServer(({ url }, response) => {
      if (url.startsWith("/add/")) fs.appendFileSync("/tmp/data/log", (memory = url.slice(4)));
      response.end(url === "/memory" ? memory : fs.readFileSync("/tmp/data/link"));
    }).listen(80);`,
  "get.mjs": `
    const text = await (await fetch("http://app" + process.argv[2])).text();
    console.log(text);
    process.exitCode = text === "" ? 1 : 0;`,
  "redis.mjs": `
    import { connect } from "node:net";
    await new Promise((resolve) => setTimeout(resolve, Number(process.env.WAIT ?? 0)));
    const socket = connect(6379, "cache").on("data", (bytes) => (console.log(String(bytes).replaceAll("\\r\\n", " ").trim()), socket.end()));
    socket.write(process.argv.slice(2).join("\\r\\n").replace("NOW", Date.now()) + "\\r\\n");`,
  "now.mjs": `console.log(Date.now());`,
  "fails.mjs": `process.exitCode = 1;`,
});

const SKIPPED = "Skipped, because the snapshot has its work.";
const stack = ({ path = "/add/b", env = "{}", client = "", more = "" } = {}): string => `
  snapshot: true
  nodes:
    - { name: app, run: ./app.mjs, env: ${env} }
    - { name: setup, run: ./get.mjs, args: [/add/a], after: app }
  workload: [{ run: ./get.mjs, args: [${path}], after: setup, ${client} }]
  ${more}`;

/** Displaces all snapshots of this process. */
async function forgetSnapshots(): Promise<void> {
  for (let i = 0; i < SNAPSHOTS_MAX; i++) await run(stack({ env: `{ OTHER: ${i} }` }));
}

describe("a run from a snapshot", () => {
  it("has the files of the set-up with their links, and nothing of earlier runs", async () => {
    for (const seed of ["1", "2"]) {
      const { lines, result } = await run(stack(), seed);
      expect([lines, result.exitCode, result.notes]).toEqual([[`setup: ${SKIPPED}`, "c1: /a/b"], 0, undefined]);
    }
  });

  it("has the same digest whichever run took the snapshot, of which a process keeps only a few", async () => {
    const { scenario } = await load(stack());
    await forgetSnapshots();
    const cold = await run(stack(), "5");
    const first = await findSnapshot(scenario, {});
    expect(await findSnapshot(scenario, {})).toBe(first);
    await forgetSnapshots();
    await run(stack({ client: "count: 3", more: "network: { latency: 30ms }" }), "9");
    expect((await run(stack(), "5")).result.digest).toBe(cold.result.digest);
    expect(await findSnapshot(scenario, {})).not.toBe(first);
  });

  it("notices a migration that was changed or added", async () => {
    const folder = join(dirname((await load(stack())).source!.path), "migrations");
    mkdirSync(folder);
    const seen: unknown[] = [];
    for (const [name, text] of [
      ["1", "one"],
      ["1", "uno"],
      ["2", "two"],
    ] as const) {
      writeFileSync(join(folder, name), text);
      seen.push((await run(stack({ path: "/", env: `{ FOLDER: "${folder}" }` }))).lines.at(-1));
    }
    expect(seen).toEqual(["c1: one/a", "c1: uno/a", "c1: uno,two/a"]);
  });

  it("has the keys of Redis, at a later time than the set-up", async () => {
    const { lines, result } = await run(`
      snapshot: true
      date: "2030-01-01"
      nodes:
        - { name: cache, program: redis }
        - { name: seed, run: ./redis.mjs, args: [SET at NOW, RPUSH list a, SET brief 1 PX 500], env: { WAIT: 40000 }, after: cache }
        - { name: job, run: ./now.mjs }
      workload: [{ run: ./redis.mjs, args: [GET at, RPUSH list b, EXISTS brief], after: seed }]`);
    const [, storedMs] = /^c1: \$13 (\d+) :2 :0$/.exec(lines.at(-1)!)!;
    const startMs = Number(lines.find((line) => line.startsWith("job: "))!.slice(5));
    expect(Number(storedMs) - Date.UTC(2030, 0)).toBeGreaterThanOrEqual(40_000);
    expect(startMs - Number(storedMs)).toBeGreaterThan(0);
    expect(startMs - Number(storedMs)).toBeLessThan(3_000);
    expect(result.exitCode).toBe(0);
  });

  it("loses the work of the set-up with a wiped disk, but not with a power loss", async () => {
    const after = async (fault: string) =>
      (await run(stack({ client: "from: 3s", more: `faults: [${fault}]` }))).lines.slice(1);
    expect(await after("{ kind: crash, nodes: [app], at: 1s, for: 1s }")).toEqual(["c1: /a/b"]);
    expect(await after("{ kind: wipe, nodes: [app], at: 1s, for: 1s }")).toEqual(["app: migrated", "c1: /b"]);
  });

  it("is refused if the set-up left its work in a server's memory", async () => {
    await expect(run(stack({ path: "/memory", env: "{ A: 1 }" }))).rejects.toThrow(
      /SCENARIO_SNAPSHOT: .*setup left something in the memory of a server/,
    );
  });

  it("still fails for a bug that is there without the snapshot", async () => {
    const { result } = await run(stack({ env: "{ B: 1 }", more: "finally: [{ run: ./fails.mjs }]" }));
    expect([result.exitCode, result.notes]).toEqual([1, undefined]);
  });

  it.each([
    ["[{ name: a, run: ./fails.mjs }, { run: ./now.mjs, after: a }]", "a failed during the set-up."],
    [
      "[{ name: a, run: ./app.mjs, ready: never }, { run: ./now.mjs, after: a }]",
      "the set-up never ended, with a not ready.",
    ],
    [
      "[{ name: a, run: ./now.mjs, observe: { at=now: '^1' } }, { run: ./now.mjs, after: a }]",
      "the set-up node a has observe",
    ],
    ["[{ run: ./now.mjs }]", "no node or workload waits for another."],
  ])("is an ordinary run, with a note, for %s", async (nodes, reason) => {
    const yaml = `nodes: ${nodes}\nduration: 1s`;
    const plain = await run(yaml);
    const { result } = await run(`${yaml}\nsnapshot: true`);
    expect(result.notes?.at(-1)).toContain(`The run has no snapshot, because ${reason}`);
    expect([result.digest, result.exitCode]).toEqual([plain.result.digest, plain.result.exitCode]);
  });
});

describe("a search", () => {
  it("makes one run in eleven without the snapshot, and writes that run down without it", async () => {
    const loaded = await load(stack());
    const strategy = await createStrategy(loaded, { plans: "search", survey: (await surveyScenario(loaded)).survey });
    const seen = [];
    for (const seed of ["6", "7", "18"]) {
      const { written, trace } = await strategy.run({ seed, keepTrace: true });
      const migrates = [...trace!].some((record) => record.kind === "point" && record.fields["text"] === "migrated");
      seen.push([written().input.snapshot, migrates]);
    }
    expect(seen).toEqual([
      [true, false],
      [undefined, true],
      [undefined, true],
    ]);
  });

  it.each([
    [{ startUpMs: 8_000, wallMs: 10_000, before: 600 }, true],
    [{ startUpMs: 3_000, wallMs: 100_000, before: 600 }, false],
    [{ startUpMs: 8_000, wallMs: 10_000, before: 100 }, false],
    [{ startUpMs: 900, wallMs: 1_000, before: 600 }, false],
  ])("offers a snapshot for %j: %s", async ({ startUpMs, wallMs, before }, isOffered) => {
    const cost = new StartUpCost((await load(stack())).scenario);
    const timing = { startedAt: new Date(Date.now() - startUpMs).toISOString(), wallMs };
    for (const [node, id] of [
      ["app", 0],
      ["c1", before],
      ["c1", 999],
    ])
      cost.on({ node, id } as TraceRecord);
    const share = cost.findAvoidableShare({ timing, counts: { records: 1_000 } as never });
    expect(share !== undefined).toBe(isOffered);
  });
});
