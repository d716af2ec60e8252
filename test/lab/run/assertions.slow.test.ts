// The assertions of a program, from its code to the commands that report them.
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { build } from "rolldown";
import { beforeAll, describe, expect, it } from "vitest";
import { defineProgram, defineScenario, runScenario } from "../../../src/index.ts";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { simulate } from "../../../src/integrations/tests/simulate.ts";
import { agree } from "../../../src/components/assertions/assertions.ts";
import { readAccount } from "../../../src/results/account.ts";
import { surveyScenario } from "../../../src/examine/discovery.ts";
import { dealSeed, DENSE } from "../../../src/plans/generators.ts";
import { openSubject } from "../../../src/plans/random-plan.ts";
import { sweepScenario } from "../../../src/search/sweep/sweep.ts";
import type { SuiteResult } from "../../../src/suite/suite.ts";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const folder = testFolder();
beforeAll(() => {
  mkdirSync(join(folder.path, "node_modules"));
  symlinkSync(resolve("."), join(folder.path, "node_modules/faultline"), "junction");
});

const IMPORT = `import { agree, always, faultPoint, rarely, sometimes, unreachable } from "faultline/components";`;
const LOAD = `workload: [{ kind: http, target: "http://s:8000", rate: 2/s, until: 3s, steps: [{ request: POST /add, retries: 2 }] }]`;
const faultline = (line: string) => faultlineInProcess(folder.path, line.split(" "));

async function run(file: string, rest = "duration: 2s", count = 1) {
  const path = folder.write(
    `${file.replace(/\W/g, "-")}.yaml`,
    `nodes: [{ name: s, run: ./${file}, count: ${count} }]\n${rest}\n`,
  );
  const [loaded] = await loadFile(join(folder.path, path));
  const { result } = await runScenario(loaded!, { seed: 1 });
  return { ...result, main: readAccount(result)?.main };
}

/** A server whose handler runs a statement at its second request, and catches what that throws. */
function serve(file: string, statement: string, head = "") {
  const lines = [
    `import assert from "node:assert"; import { createServer } from "node:http"; ${head}`,
    `let calls = 0;`,
    `createServer((request, response) => { try { if (++calls === 2) { ${statement}; } response.end(); } catch { response.writeHead(500).end(); } }).listen(8000);`,
  ];
  folder.write(file, lines.join("\n"));
  return file;
}

describe("the assertions that a program already has", () => {
  it("fail the run although they are caught, with their message, values and line", async () => {
    const { main, exitCode } = await run(serve("caught.mjs", `assert.strictEqual(calls, 1, "only once")`), LOAD);
    expect(exitCode).toBe(1);
    expect(main?.checker).toBe("assertions-hold");
    expect(main?.violation.message).toMatch(/"only once" at .* with \{ actual: 2, expected: 1 \}, at .*caught\.mjs:3$/);
    const line = /allowErrors: .*/.exec(main?.violation.hint ?? "")![0];
    expect((await run("caught.mjs", `${LOAD}\n${line}`)).exitCode).toBe(0);
  });

  it("include console.assert", async () => {
    const { main } = await run(serve("console.mjs", `console.assert(false, "%d calls", calls)`), LOAD);
    expect(main?.violation.message).toContain(`"2 calls"`);
  });

  it.each([
    ["throws.mjs", `assert.throws(() => assert.ok(false))`, ""],
    ["rejects.mjs", `void assert.rejects(async () => { await null; assert.ok(false); })`, ""],
    ["library.mjs", `check()`, `import { check } from "./node_modules/check.mjs";`],
  ])("do not count in %s", async (file, statement, head) => {
    folder.write(
      "node_modules/check.mjs",
      `import assert from "node:assert"; export const check = () => assert.ok(false);`,
    );
    expect((await run(serve(file, statement, head), LOAD)).exitCode).toBe(0);
  });

  it("do not count in a final check that tries again", async () => {
    folder.write("retry.mjs", `import assert from "node:assert"; try { assert.fail("not yet"); } catch {}`);
    expect((await run(serve("calm.mjs", ""), `${LOAD}\nfinally: [{ run: ./retry.mjs }]`)).exitCode).toBe(0);
  });

  it("are reported once if they end their process", async () => {
    folder.write("dies.mjs", `import assert from "node:assert"; setTimeout(() => assert.equal(1, 2), 500);`);
    const { verdicts } = await run("dies.mjs");
    expect(verdicts.flatMap(({ checker, violation }) => (violation ? checker : []))).toEqual(["no-uncaught-exception"]);
  });
});

describe("the six functions", () => {
  const BREAK = `setTimeout(() => always(1 > 2, "it holds", { left: 1 }), 500);\nif (Date.now() < 0) unreachable("the past");`;

  it.each([
    ["module.mjs", IMPORT],
    ["common.cjs", `const { always, unreachable } = require("faultline/components");`],
    ["typed.mts", `${IMPORT} const unused: number = 1;`],
  ])("work in %s", async (file, head) => {
    folder.write(file, `${head}\n${BREAK}`);
    const { main, properties } = await run(file);
    expect(main?.violation.message).toMatch(
      new RegExp(`"it holds" at 0.5\\d+ s with \\{ left: 1 \\}, at .*${file}:2$`),
    );
    expect(properties).toMatchObject([
      { kind: "always", broken: 1 },
      { kind: "unreachable", name: "the past", reached: 0, broken: 0 },
    ]);
  });

  it("name the line of the source in a bundle", async () => {
    const input = folder.write("source.mjs", `${IMPORT}\n\n\n${BREAK}`);
    await build({
      input: join(folder.path, input),
      platform: "node",
      output: { file: join(folder.path, "bundle.mjs"), sourcemap: true, minify: true },
    });
    expect((await run("bundle.mjs")).main?.violation.message).toMatch(/source\.mjs:4$/);
  });

  it("fail a test's script", async () => {
    folder.write("scripted.mjs", `${IMPORT}\n${BREAK}`);
    const scenario = { nodes: [{ name: "s", run: join(folder.path, "scripted.mjs") }] };
    await expect(simulate(scenario, (sim) => sim.sleep("1s"), { reports: false })).rejects.toThrow("it holds");
  });

  it("count as a check if they hold, so that a run with faults passes by them alone", async () => {
    const program = defineProgram("reporter", () => agree("the owner", "n1"));
    const faults = [{ kind: "kill", node: "n2", at: "1s", for: "1s" } as const];
    const scenario = defineScenario({ name: "agree", nodes: [{ program, count: 2 }], faults, duration: "3s" });
    const { result } = await runScenario(scenario, { seed: 1 });
    expect(result.verdicts).toContainEqual(expect.objectContaining({ checker: "assertions-hold", verdict: "holds" }));
    expect(result.warnings).toBeUndefined();
  });

  it("show both reports of a disagreement, also across a restart", async () => {
    const program = defineProgram("reporter", ({ incarnation }) => agree("the owner", { incarnation }));
    const faults = [{ kind: "kill", node: "n2", at: "1s", for: "1s" } as const];
    const scenario = { name: "agree", nodes: [{ program, count: 2 }], duration: "3s" };
    expect((await runScenario(defineScenario(scenario), { seed: 1 })).result.exitCode).toBe(0);
    const { result } = await runScenario(defineScenario({ ...scenario, faults }), { seed: 1 });
    expect(readAccount(result)?.steps.map(({ text }) => text)).toEqual([
      "n1 reports { incarnation: 1 } as the owner.",
      expect.stringMatching(/^n2 reports \{ incarnation: 2 \} as the owner, at .*assertions\.slow\.test\.ts:\d+\.$/),
    ]);
  });
});

/** Only a kill between its two writes breaks it. When it starts, it repairs the index if the expression `repairsIf` is true. */
function writeStore(file: string, { repairsIf = "false", mark = `faultPoint("between the writes")` } = {}) {
  const lines = [
    `${IMPORT} import fs from "node:fs"; import { createServer } from "node:http"; import { channel } from "node:diagnostics_channel";`,
    `const read = (file) => (fs.existsSync(file) ? Number(fs.readFileSync(file, "utf8")) : 0);`,
    `let count = read("log");`,
    `if (${repairsIf}) fs.writeFileSync("index", String(count));`,
    `always(read("index") === count, "the index covers the log");`,
    `sometimes(count > 0, "it starts with data");`,
    `sometimes(count < 0, "the count is negative");`,
    `createServer((request, response) => {`,
    `  fs.writeFileSync("log", String(++count)); ${mark}; fs.writeFileSync("index", String(count));`,
    `  response.end();`,
    `}).listen(8000);`,
  ];
  folder.write(file, lines.join("\n"));
  return file;
}

describe("a fault at a marked moment", () => {
  it.each([
    ["point.mjs", `faultPoint("between the writes")`, `at: { before: s point between the writes }`],
    ["state.mjs", `channel("faultline:step").publish("between")`, `when: { step: between }`],
  ])("comes before the next statement of %s", async (file, mark, start) => {
    const rest = `${LOAD}\nfaults: [{ kind: kill, ${start}, for: 1s }]`;
    expect((await run(writeStore(file, { mark }), rest)).main?.violation.message).toContain("the index covers the log");
    expect((await run(writeStore(`fixed-${file}`, { mark, repairsIf: "true" }), rest)).exitCode).toBe(0);
  });

  it("holds the answer of a paused process back", async () => {
    const rest = `${LOAD}\nfaults: [{ kind: pause, at: { before: s point between the writes }, for: 800ms }]`;
    const { metrics } = await run(writeStore("paused.mjs"), rest);
    expect(metrics?.["wait"]?.value).toBeGreaterThan(750_000);
  });
});

describe("a table", () => {
  const table = (file: string, rows: string) =>
    folder.write(
      file.replace(".mjs", ".yaml"),
      `nodes: [{ name: s, run: ./${file} }]\n${LOAD}\nexplore: { without: [power-loss] }\nincidents: ${rows}\n`,
    );

  it("finds a bug that needs a rare path and a fault point, and its shrunk file has just those", async () => {
    // The store repairs its index after any other kill.
    const mark = `if (rarely("take it slowly")) { fs.writeFileSync("slow", ""); faultPoint("between the writes"); fs.rmSync("slow"); }`;
    table(writeStore("rare.mjs", { mark, repairsIf: `!fs.existsSync("slow")` }), "{ only: [storms], timings: 30 }");
    const { stdout, code } = await faultline("run rare.yaml --workers 1");
    expect(code).toBe(1);
    expect(stdout).toMatch(/broken in 1 run +always +the index covers the log +rare\.mjs:5/);
    const [, file] = /shrunk .*replay (\S+)/.exec(stdout)!;
    const [shrunk] = await loadFile(join(folder.path, file!));
    expect(shrunk!.scenario.faults.map(({ kind }) => kind).sort()).toEqual(["kill", "rare-path"]);
    expect((await faultline(`replay ${file!} --no-report`)).stdout).toContain(
      "An assertion failed: the index covers the log",
    );
  });

  it("lists the properties, can require them, and warns of one that is no longer reached", async () => {
    table(writeStore("listed.mjs", { repairsIf: "true" }), "{ only: [s is killed], timings: 1 }");
    const accepted = await faultline("run listed.yaml --workers 1 --update");
    expect(accepted.code).toBe(0);
    expect(accepted.stdout).toMatch(/reached in 1 run +sometimes +it starts with data +listed\.mjs:6/);
    expect(accepted.stdout).toMatch(/never reached +sometimes +the count is negative +listed\.mjs:7/);
    const { properties } = JSON.parse(
      readFileSync(join(folder.path, "reports/suite-listed/suite.json"), "utf8"),
    ) as SuiteResult;
    expect(properties?.map(({ kind, reached }) => `${kind} ${reached}`)).toEqual([
      "always 1",
      "sometimes 1",
      "sometimes 0",
      "faultPoint 1",
    ]);
    expect((await faultline("run listed.yaml --workers 1 --require-coverage")).code).toBe(3);

    const stored = readFileSync(join(folder.path, "listed.accepted"), "utf8");
    folder.write("listed.accepted", stored.replace("it starts with data", "the count is negative"));
    const { stdout, code } = await faultline("run listed.yaml --workers 1");
    expect(stdout).toContain(`No run reaches "the count is negative" any more.`);
    expect(code).toBe(0);
  });
});

describe("a search", () => {
  /** Only a second kill soon after a restart breaks it. */
  async function countFailedStorms(file: string, mark: string) {
    const lines = [
      `${IMPORT} import fs from "node:fs";`,
      `always(!fs.existsSync("recovering"), "a recovery is never cut short");`,
      `if (fs.existsSync("data")) { fs.writeFileSync("recovering", ""); ${mark}; setTimeout(() => fs.rmSync("recovering"), 150); }`,
      `fs.writeFileSync("data", ""); setInterval(() => {}, 1_000);`,
    ];
    folder.write(file, lines.join("\n"));
    const text = `nodes: [{ name: s, run: ./${file}, count: 2 }]\nduration: 20s\nexplore: { without: [power-loss] }\n`;
    const [loaded] = await loadFile(join(folder.path, folder.write(`${file}.yaml`, text)));
    const subject = openSubject(loaded!, { survey: (await surveyScenario(loaded!)).survey, isSearch: true });
    const all = Array.from({ length: 400 }, (_, run) => String(run + 1));
    const seeds = all.filter((seed) => dealSeed(subject, seed).generator === DENSE).slice(0, 22);
    let failed = 0;
    await sweepScenario(loaded!, {
      seeds: seeds.join(),
      plans: "search",
      onRun: ({ exitCode }) => (failed += exitCode),
    });
    return failed;
  }

  it("goes on from the moment at which a storm has reached a sometimes, and so finds what comes after it", async () => {
    const guided = await countFailedStorms("guided.mjs", `sometimes(true, "it recovers")`);
    const blind = await countFailedStorms("blind.mjs", "");
    expect(guided).toBeGreaterThan(blind);
  });
});

describe("a sweep", () => {
  it("counts the runs of each property, and can require them", async () => {
    await run(writeStore("swept.mjs"), LOAD);
    const { stdout, code } = await faultline("sweep swept-mjs.yaml --seeds 1..3 --workers 1 --require-coverage");
    expect(stdout).toMatch(/held in 3 runs +always +the index covers the log/);
    expect(code).toBe(3);
  });
});

describe("a never rule on a state that no node publishes", () => {
  it("holds if the source has its channel, and is inconclusive for a typo", async () => {
    const file = writeStore("never.mjs", { mark: `if (count < 0) channel("faultline:impossible").publish("yes")` });
    expect((await run(file, `${LOAD}\nchecks: [{ never: { impossible: "yes" } }]`)).exitCode).toBe(0);
    expect((await run(file, `${LOAD}\nchecks: [{ never: { imposible: "yes" } }]`)).exitCode).toBe(3);
  });
});
