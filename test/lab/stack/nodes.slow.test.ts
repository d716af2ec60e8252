import { describe, expect, it } from "vitest";
import { project, SERVER } from "./project.ts";

const ENV = "# comment\nexport A=1\n\nB = 'two words' # why\nKEY=\"first\nsecond\"\nRAW={id}\nC=from file\n";
const { load, run } = project({
  "server.mjs": SERVER,
  "ask.mjs": `for (let i = 0; i < Number(process.argv[3] ?? 1); i++) console.log(await (await fetch(process.argv[2])).text());`,
  "lookup.mjs": `import { lookup } from "node:dns/promises"; console.log((await lookup("api", { all: true })).length);`,
  "env.mjs": `import { homedir } from "node:os";
    const { HOME, ...others } = process.env;
    console.log(JSON.stringify([HOME === homedir() ? others : "HOME is wrong", process.argv.slice(2)]));`,
  "worker.mjs": `console.log("booting"); setTimeout(() => console.log('{"msg":"connected"}'), 700); setInterval(() => {}, 1e3);`,
  "job.mjs": `setTimeout(() => { console.log("migrating"); process.exitCode = Number(process.argv[2]); }, 300);`,
  "late.mjs": `setTimeout(() => { Number.prototype.mark = 1; }, 10);`,
  "plain.env": ENV,
  "windows.env": Buffer.from(`\ufeff${ENV.replaceAll("\n", "\r\n")}`, "utf16le"),
  "later.env": "A=later",
  "wrong.env": "A=1\nSECRET: hunter2\nB=2\n",
});

const seen = (line = ""): unknown => JSON.parse(line.replace(/^\S+ /, ""));

describe("names", () => {
  it("are a node's host name, or that of a group whose nodes answer in an order of the seed", async () => {
    const yaml = `
      nodes:
        - { name: api, run: ./server.mjs, count: 2 }
        - { name: My_db.local, run: ./server.mjs, aliases: [db.example.com] }
        - { name: one, run: ./ask.mjs, args: ["http://api", 8], after: api }
        - { name: two, run: ./ask.mjs, args: ["http://DB.example.com"], after: My_db.local }
        - { name: three, run: ./lookup.mjs }
      duration: 2s`;
    const first = await run(yaml);
    const second = await run(yaml, "2");
    expect(first.result.nodes.map(({ id }) => id)).toEqual(["api1", "api2", "My_db.local", "one", "two", "three"]);
    expect(new Set(first.lines)).toEqual(new Set(["one: api1", "one: api2", "two: My_db.local", "three: 2"]));
    expect(second.lines).not.toEqual(first.lines);
  });

  it("mean the group in faults, rules and expectations", async () => {
    const { result } = await run(`
      nodes: [{ name: api, run: ./server.mjs, count: 2 }, { name: db.main, run: ./server.mjs }]
      faults: [{ kind: kill, node: api, at: 1s, for: 1s }]
      checks: [{ never: { process: down, node: db.main } }, { never: { process: down, all-of: api } }]
      expect: [{ all-of: api, state: { process: up }, within: 1s, after: kill.stop }]
      duration: 4s`);
    expect(result.faults[0]?.groups).toEqual([["api1", "api2"]]);
    expect(result.verdicts.map(({ verdict }) => verdict)).toEqual(["holds", "violated"]);
    expect(result.expects).toMatchObject([{ held: true }]);
  });

  it.each(["kill", "crash"])("lead a client to the next node of a group after a %s", async (kind) => {
    const { lines } = await run(`
      nodes: [{ name: api, run: ./server.mjs, count: 2 }]
      workload: [{ run: ./ask.mjs, args: ["http://api", 6], from: 2s }]
      faults: [{ kind: ${kind}, node: api1, at: 1s }]`);
    expect(lines).toEqual(Array(6).fill("c1: api2"));
  });
});

describe("the environment", () => {
  it("has only HOME and what the file sets, as it was typed", async () => {
    const { lines } = await run(`
      nodes:
        - { run: ./env.mjs, env: &common { V: 1.10, TILL: 007, ID: 12345678901234567890, ON: True, NONE: }, args: [0x10, 1e3] }
        - { run: ./env.mjs, env: { <<: *common, V: 2.0 } }
        - { run: ./env.mjs, env: ["URL=a=b", "EMPTY="] }
      duration: 1s`);
    const common = { V: "1.10", TILL: "007", ID: "12345678901234567890", ON: "True", NONE: "" };
    expect(lines.map(seen)).toEqual([
      [common, ["0x10", "1e3"]],
      [{ ...common, V: "2.0" }, []],
      [{ URL: "a=b", EMPTY: "" }, []],
    ]);
  });

  it("has the node's number and the others of its group", async () => {
    const { lines } = await run(`
      nodes:
        - { name: other, run: ./env.mjs }
        - { name: s3, run: ./env.mjs, count: 3, env: { N: "{index}", P: { eachPeer: "{index}=http://{id}:3000" } } }
      duration: 1s`);
    expect(seen(lines[2])).toEqual([{ N: "2", P: "1=http://s31:3000,3=http://s33:3000" }, []]);
  });

  it.each(["plain.env", "windows.env"])("is read from %s, below later files and env", async (file) => {
    const { lines, result } = await run(`
      nodes: [{ run: ./env.mjs, envFile: [${file}, later.env], env: { C: wins } }]
      duration: 1s`);
    expect(seen(lines[0])).toEqual([{ A: "later", B: "two words", KEY: "first\nsecond", RAW: "{id}", C: "wins" }, []]);
    expect(Object.keys(result.files ?? {}).join()).toContain(file);
  });
});

describe("a change to a built-in object that all nodes saw", () => {
  it("is a note of the run", async () => {
    const { result } = await run("nodes: [{ run: ./late.mjs, count: 2 }]\nduration: 1s");
    expect(result.notes).toEqual([expect.stringContaining("assigned Number.prototype.mark")]);
  });
});

describe("the start order", () => {
  it("waits for a port, an exit with code 0, a line, or a duration", async () => {
    const { starts } = await run(`
      nodes:
        - { name: last, run: ./server.mjs, after: [timed, cache] }
        - { name: cache, program: redis }
        - { name: db, run: ./server.mjs, env: { DELAY: 50 } }
        - { name: migrate, run: ./job.mjs, args: [0], after: db }
        - { name: worker, run: ./worker.mjs, after: migrate, ready: ^connected$ }
        - { name: timed, run: ./worker.mjs, after: worker, ready: 2s }
      duration: 5s`);
    expect(starts).toEqual({ cache: [0], db: [0], migrate: [50], worker: [350], timed: [1050], last: [3050] });
  });

  it("advises ready for a worker that neither listens nor ends", async () => {
    const { result, findings } = await run(`
      nodes: [{ name: worker, run: ./worker.mjs }, { name: api, run: ./server.mjs, after: worker }]
      duration: 5s`);
    expect(result.exitCode).toBe(3);
    expect(findings).toMatch(/^api never started, because worker was never ready: .* Set ready to .*"booting"/);
  });

  it("ends a run without duration when a job before the others fails", async () => {
    const { result, findings } = await run(`
      nodes: [{ name: migrate, run: ./job.mjs, args: [2] }, { name: api, run: ./server.mjs, after: migrate }]
      workload: [{ run: ./ask.mjs, args: ["http://api"], after: api }]`);
    expect([result.exitCode, result.endTime < 1e6]).toEqual([1, true]);
    expect(findings).toContain('migrate exited with code 2 at 0.300 s. Its last line: "migrating"');
    expect(findings).toContain("api never started, because migrate was never ready");
  });
});

describe("a stack that cannot be meant", () => {
  const api = "name: api, run: ./server.mjs";
  it.each([
    [`[{ ${api}, after: db }, { name: db, program: redis, after: api }]`, /2:\d+ .*cycle: api after db after api/],
    [
      `[{ ${api}, after: cach }, { name: cache, program: redis }]`,
      /Unknown node or group "cach".*Did you mean "cache"/s,
    ],
    [`[{ ${api}, prefix: a }]`, /either name or prefix/],
    [`[{ ${api} }, { name: API, program: redis }]`, /"api" is already used by another node/],
    [`[{ ${api}, aliases: [localhost] }]`, /other than localhost/],
    [`[{ ${api}, ready: "(" }]`, /a regular expression/],
    [`[{ ${api}, envFile: none.env }]`, /none\.env not found/],
    [`[{ ${api}, envFile: wrong.env }]`, /^(?!.*hunter2).*wrong\.env:2: Invalid line/s],
    [`[{ ${api}, env: [JUST_A_KEY] }]`, /KEY=VALUE/],
    [`[{ program: redis, envFile: plain.env }]`, /no such key without run/],
  ])("is refused: %s", async (nodes, message) => {
    await expect(load(`nodes: ${nodes}\nduration: 1s`)).rejects.toThrow(message);
  });
});
