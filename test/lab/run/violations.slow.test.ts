// A run keeps each distinct violation: of assertions, and of crashes with or without a handler.
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { runScenario } from "../../../src/index.ts";
import { formatProperties } from "../../../src/output/console/property-lines.ts";
import { readAccount } from "../../../src/results/account.ts";
import { listViolations } from "../../../src/results/violations.ts";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const folder = testFolder();
beforeAll(() => {
  mkdirSync(join(folder.path, "node_modules"));
  symlinkSync(resolve("."), join(folder.path, "node_modules/faultline"), "junction");
});

const HEAD = `import assert from "node:assert/strict"; import { agree, always, exclusive, faultPoint, monotonic, sometimes } from "faultline/components"; setInterval(() => {}, 1000);`;
const faultline = (line: string) => faultlineInProcess(folder.path, line.split(" "));
let files = 0;

/** The lines begin at line 2. */
async function run(lines: readonly string[], { node = "", rest = "", others = "" } = {}) {
  const file = folder.write(`p${++files}.mjs`, [HEAD, ...lines].join("\n"));
  const text = `nodes: [{ name: s, run: ./${file}, ${node} }, ${others}]\nduration: 6s\n${rest}\n`;
  const [loaded] = await loadFile(join(folder.path, folder.write(`p${files}.yaml`, text)));
  const { result } = await runScenario(loaded!, { seed: 1 });
  const broken = listViolations(result).map(({ identity }) => identity.replace(/ at \S*p\d+\.mjs/, " at "));
  return { ...result, broken, table: formatProperties(result.properties) };
}

it("finds the place of a crash while a client fills the batch of records", async () => {
  const { exitCode, broken, error } = await run(["setTimeout(() => null.length, 100);"], {
    others: "{ name: web, program: http-stub, config: { routes: { GET /: {} } } }",
    rest: `workload: [{ kind: http, target: "http://web", clients: 8, rate: 800/s, until: 2s, steps: [{ request: GET / }] }]`,
  });
  expect(error).toBeUndefined();
  expect([exitCode, broken]).toEqual([1, [expect.stringContaining("no-uncaught-exception")]]);
});

describe("the identity of an assertion", () => {
  it.each([
    ["two messages", [`always(false, "a");`, `always(false, "b");`], ["a", "b"]],
    ["literal numbers", [`always(false, "phase 1");`, `always(false, "phase 2");`], ["phase 1", "phase 2"]],
    ["one message on two lines", [`always(false, "a");`, `always(false, "a");`], ["a", "a (2)"]],
    ["a helper", [`const check = (name) => always(false, name);`, `check("a"); check("b");`], ["a", "b"]],
    ["ids", ["for (const id of [7, crypto.randomUUID()]) always(false, `order ${id} is paid`);"], ["order # is paid"]],
  ])("tells %s apart", async (_, lines, sites) => {
    expect((await run(lines)).broken).toEqual(sites.map((site) => `assertions-hold: ${site}`));
  });

  it("is the line of a node:assert without a message, whatever its values are", async () => {
    const line = (values: string) =>
      `for (const [a, b] of [[1, 2], ["x", "y"]]) try { assert.equal(${values}); } catch {}`;
    const { broken } = await run([line("a, b"), line("b, a")]);
    expect(new Set(broken).size).toBe(2);
    expect((await run(["", line("b, a")])).broken).toEqual([broken[1]]);
  });

  it("gives each case of a loop its own row", async () => {
    const { table } = await run(["for (const n of [1, 2]) sometimes(n === 1, `shard ${n} is served`);"]);
    expect(table).toEqual([
      expect.stringMatching(/reached in 1 run .* shard 1 is served/),
      expect.stringMatching(/never reached .* shard 2 is served/),
    ]);
  });

  it("stays its own among thousands, which the table only counts", async () => {
    const many = Array.from({ length: 3_000 }, (_, i) => `always(true, "a${i}"); faultPoint("p${i}");`);
    const { table } = await run([...many, `always(false, "the\\nlast");`]);
    expect(table).toEqual([
      expect.stringMatching(/broken in 1 run +always +the last .*:3002/),
      expect.stringContaining("6,000 more assertions held or reached"),
    ]);
  });

  it("has no part of a secret", async () => {
    const node = `env: { PAY_API_KEY: "sk_live_4HxQm9ZrT/vWbKpL aYd7" }`;
    const result = await run(["always(false, `the key ${process.env.PAY_API_KEY} is loaded once`);"], { node });
    expect(result.broken).toHaveLength(1);
    expect(JSON.stringify({ ...result, scenario: null })).not.toMatch(/HxQm|vWbKpL|aYd/);
  });
});

describe("an assertion that cannot be read", () => {
  it.each([
    [`always(Promise.resolve(false), "m");`, "an await is missing"],
    [`agree("k", new (class Entry { #value = 1; })());`, "instance of Entry"],
    [`agree({ slot: 1 }, "one"); agree({ slot: 2 }, "two");`, "must be a text"],
    [`monotonic("k", "7");`, "must be a finite number"],
  ])("is inconclusive: %s", async (line, words) => {
    const { exitCode, verdicts, table } = await run([line]);
    expect(exitCode).toBe(3);
    expect(verdicts.find(({ checker }) => checker === "assertions-hold")?.reason).toContain(words);
    expect(table[0]).toContain("inconclusive in 1 run");
  });

  it("still fails with details that throw when they are printed", async () => {
    const details = `{ [Symbol.for("nodejs.util.inspect.custom")]() { throw new Error("no"); } }`;
    expect((await run([`agree("k", { ...${details} });`, `always(false, "m", ${details});`])).broken).toEqual([
      "assertions-hold: m",
    ]);
  });

  it("can be skipped, as a broken one can", async () => {
    expect((await run([`always(false, "m");`], { rest: "skipChecks: [assertions-hold]" })).exitCode).toBe(0);
  });
});

describe("reports", () => {
  it("of one moment are told in their order", async () => {
    const [step] = readAccount(await run([`agree("k", 1); agree("k", 2);`]))!.steps;
    expect(step?.text).toMatch(/^s reports 1 as k, and then s reports 2 as k/);
  });

  /** s1 holds a lease for the first 2 s, and s2 from then on. */
  const holder = (check: string) => [
    `const start = Date.now(), isFirst = process.env.ID === "s1"; let isHeld = isFirst;`,
    `setTimeout(() => setTimeout(() => (isHeld = !isFirst), 200), 2000);`,
    `setInterval(() => { if (!(${check})) return; faultPoint("checked"); exclusive("the ledger", process.env.ID); }, 100);`,
  ];
  const BY_CLOCK = "Date.now() - start < 2000 === isFirst";
  const paused = (at: string) => ({
    node: `count: 2, env: { ID: "{id}" }`,
    rest: `faults: [{ kind: pause, node: s1, at: ${at}, for: 3s }]`,
  });

  it.each([
    ["trusts a flag", "isHeld", "1050ms", ["assertions-hold: the ledger"]],
    ["checks its lease", BY_CLOCK, "1050ms", []],
    ["is paused after that check", BY_CLOCK, "{ before: s1 point checked, nth: 5 }", []],
  ])("of exclusive judge a paused holder that %s", async (_, check, at, broken) => {
    const result = await run(holder(check), paused(at));
    expect(result.broken).toEqual(broken);
    expect(result.faults[0]?.touched).toBeGreaterThan(0);
  });

  it.each([
    ["the count of {node}", "", []],
    ["the count", "", ["assertions-hold: the count"]],
    [
      "the count of {node}",
      "faults: [{ kind: kill, node: s1, at: 2s, for: 1s }]",
      ["assertions-hold: the count of {node}"],
    ],
  ])("of monotonic judge %s with %j", async (key, rest, broken) => {
    const lines = [
      `let count = 0; setInterval(() => monotonic("${key}", ++count), process.env.ID === "s1" ? 100 : 300);`,
    ];
    expect((await run(lines, { node: `count: 2, env: { ID: "{id}" }`, rest })).broken).toEqual(broken);
  });
});

describe("an uncaught error", () => {
  const listen = (body: string, event = "uncaughtException") => `process.on("${event}", (error) => { ${body} });`;
  const PLAIN = `setTimeout(() => { throw new Error("no price"); }, 500);`;
  const CRASH = ["no-uncaught-exception: s throws Error: no price at :3"];

  it.each([
    ["exits", listen("process.exit(1);"), PLAIN],
    [
      "waits for the disk and exits",
      listen(`process.getBuiltinModule("fs").writeFileSync("a", "", { flush: true }); process.exit(1);`),
      PLAIN,
    ],
    ["exits with 0", listen("process.exit(0);"), PLAIN],
    ["exits a little later", listen("setTimeout(() => process.exit(1), 3000);"), PLAIN],
    ["listens to the exit", listen("process.exit(0);", "exit"), PLAIN],
    ["exits during the start", listen("process.exit(1);"), `throw new Error("no price");`],
    [
      "takes rejections and exits",
      listen("process.exit(1);", "unhandledRejection"),
      `Promise.reject(new Error("no price"));`,
    ],
  ])("is one crash if its handler %s", async (_, handler, line) => {
    expect((await run([handler, line])).broken).toEqual(CRASH);
  });

  it("fails for an error of programming, although the process goes on", async () => {
    const { broken, errors } = await run([listen(""), `setTimeout(() => undefined.cents, 500);`]);
    expect(broken).toEqual([expect.stringMatching(/^no-uncaught-exception: s throws TypeError: .* at :3$/)]);
    expect(errors?.[0]?.place).toMatch(/mjs:3:\d+$/);
  });

  it.each([PLAIN, `fetch("http://s:9999/");`])("only warns if the process outlives %s", async (line) => {
    const stop = `faults: [{ kind: stop, node: s, at: 2s, for: 1s }]`;
    const { exitCode, warnings } = await run([listen(""), line, listen("process.exit(0);", "SIGTERM")], { rest: stop });
    expect(exitCode).toBe(0);
    expect(warnings?.map(({ text }) => text)).toContainEqual(expect.stringContaining("its handler let it go on"));
  });

  it("is still allowed by allowErrors", async () => {
    const lines = [listen("console.error(error); process.exit(1);"), PLAIN];
    expect((await run(lines, { rest: "allowErrors: [no price]" })).broken).toEqual([]);
  });

  it("fails in a child process whose handler exits", async () => {
    folder.write("child.mjs", [listen("process.exit(1);"), "", PLAIN].join("\n"));
    const lines = [`(await import("node:child_process")).fork(new URL("./child.mjs", import.meta.url));`];
    expect((await run(lines)).broken).toEqual([expect.stringMatching(/s throws Error: no price at .*child\.mjs:3$/)]);
  });

  it("does not hide an equal one of another line", async () => {
    const line = (second: number) => `if (new Date().getSeconds() === ${second}) setTimeout(() => null.cents, 2000);`;
    expect((await run([line(0), line(2)], { node: "restart: always" })).broken).toHaveLength(2);
  });

  it.each([
    ["the absence of its dependency", "throw error;", 0],
    ["its own mistake", "return undefined.cents;", 1],
  ])("that a supervised process catches before it exits counts by whether it is %s", async (_, fallback, exitCode) => {
    const lines = [
      `async function poll() { try { await (await fetch("http://prices/tea")).text(); } catch (error) { ${fallback} } }`,
      `setInterval(() => poll().catch((error) => { console.error(error); process.exit(1); }), 300);`,
    ];
    const others = `{ name: prices, program: http-stub, config: { routes: { GET /tea: { json: 1 } } } }`;
    const rest = "faults: [{ kind: kill, node: prices, at: 1s, for: 1s }]";
    expect((await run(lines, { node: "restart: always", others, rest })).exitCode).toBe(exitCode);
  });
});

describe("an accepted failure", () => {
  const write = (line: string) => {
    const lines = [
      `import fs from "node:fs"; import { createServer } from "node:http"; import { always } from "faultline/components";`,
      `const isRestart = fs.existsSync("mark"); fs.writeFileSync("mark", "");`,
      `always(!isRestart, "the statistics of run " + process.pid + " survive");`,
      line,
      `createServer((request, response) => response.end()).listen(80);`,
    ];
    folder.write("bank.mjs", lines.join("\n"));
    const load = `workload: [{ kind: http, target: "http://bank", rate: 1/s, steps: [{ request: GET / }] }]`;
    folder.write(
      "bank.yaml",
      `nodes: [{ name: bank, run: ./bank.mjs }]\n${load}\nincidents: { only: [bank is killed], timings: 1 }\n`,
    );
  };
  const RUN = "run bank.yaml --workers 1 --no-report";
  const NEW = `always(!isRestart, "no money appears");`;

  it("hides no new one, and an older file then needs an update", async () => {
    write("");
    expect((await faultline(`${RUN} --update`)).code).toBe(0);
    write(NEW);
    const { code, stdout } = await faultline(RUN);
    expect(code).toBe(1);
    expect(stdout).toContain("new failure: assertions-hold: no money appears");

    const text = readFileSync(join(folder.path, "bank.accepted"), "utf8");
    folder.write("bank.accepted", text.replace(/revision: \d+/, "revision: 6").replace(/ +(under|amount): .*\n/g, ""));
    const older = await faultline(RUN);
    expect(older.code).toBe(3);
    expect(older.stdout).toMatch(/not comparable[^]*--update/);
    write("");
    expect((await faultline(RUN)).code).toBe(0);
  });

  it("is checked by validate", async () => {
    write("");
    folder.write("bank.accepted", "version: 2\nrows: 7\n");
    const { code, stderr } = await faultline("validate bank.yaml");
    expect(code).toBe(2);
    expect(stderr).toContain("The accepted results are damaged");
  });
});
