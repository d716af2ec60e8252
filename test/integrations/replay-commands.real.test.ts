// Every command that a failure prints gives that failure again, and no test passes without a verdict.
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { installCopy } from "../docs/installed-copy.ts";
import { testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();

/** Runs a line in a shell. `npx` only starts the installed command, so the line runs without it. */
function shell(line: string): { readonly code: number | null; readonly text: string } {
  const PATH = [join(folder.path, "node_modules/.bin"), dirname(process.execPath), process.env["PATH"]].join(":");
  const options = { cwd: folder.path, encoding: "utf8", env: { PATH, NO_COLOR: "1" } } as const;
  const { status, stdout, stderr } = spawnSync("sh", ["-c", line.replace("npx ", "")], options);
  return { code: status, text: stdout + stderr };
}

function findLine(text: string, pattern: RegExp): string {
  const [, line] = pattern.exec(text) ?? [];
  expect(line, text).toBeDefined();
  return line ?? "";
}

beforeAll(() => {
  installCopy(folder.path);
  const modules = join(folder.path, "node_modules");
  for (const name of ["vitest", "fast-check"]) symlinkSync(resolve("node_modules", name), join(modules, name));
  mkdirSync(join(modules, ".bin"));
  symlinkSync(resolve("node_modules/vitest/vitest.mjs"), join(modules, ".bin/vitest"));
  symlinkSync("../faultline/dist/cli/start.js", join(modules, ".bin/faultline"));
  folder.write("package.json", '{ "type": "module" }');
  folder.write("api.mjs", 'fetch("http://nobody/").catch(() => {}); console.log("up"); setInterval(() => {}, 500);');
  folder.write(
    "warns.yaml",
    "nodes: [{ name: api, run: ./api.mjs, count: 2, observe: { role=up: up } }]\nduration: 1s\n",
  );
});

describe("the command line", () => {
  const REPLAY = /replay (?:npx )?(faultline .*)/;

  it.each([
    ["--strict", 3, "looked up the host"],
    ['--checks "at-most-one role=up"', 1, "at-most-one role=up"],
  ])("repeats a run and a sweep with %s", (flag, code, reason) => {
    const run = shell(`faultline run warns.yaml ${flag}`);
    const sweep = shell(`faultline sweep warns.yaml --seeds 2 --workers 1 ${flag}`);
    const lines = [
      findLine(run.text, REPLAY),
      "faultline run --last-failed",
      "faultline replay reports/warns-1 --no-report",
      findLine(sweep.text, REPLAY),
      "faultline sweep --last-failed --workers 1",
    ];
    for (const ended of [run, sweep, ...lines.map(shell)])
      expect(ended).toEqual({ code, text: expect.stringContaining(reason) as string });
  });
});

describe("node:test", () => {
  it("repeats a strict test, in its runner and on the command line", () => {
    folder.write("strict.mjs", 'import { simTest } from "faultline/node-test";\nsimTest("is quiet", "warns.yaml");');
    const { text } = shell("FAULTLINE_STRICT=1 node --test strict.mjs");
    expect(shell(findLine(text, /replay {2}(npx faultline env FAULTLINE.*)/))).toEqual({
      code: 1,
      text: expect.stringContaining("looked up the host") as string,
    });
    expect(shell(findLine(text, /(npx faultline run .*)/)).code).toBe(3);
  });

  it("repeats a subtest", () => {
    folder.write(
      "nested.mjs",
      `import { test } from "node:test";
       import { simulate } from "faultline";
       test("failover", (t) => t.test("after a crash", (context) => simulate("warns.yaml", () => { throw new Error("WRONG"); }, { context })));`,
    );
    const again = shell(findLine(shell("node --test nested.mjs").text, /replay {2}(npx faultline env FAULTLINE.*)/));
    expect(again).toEqual({ code: 1, text: expect.stringContaining("WRONG") as string });
  });
});

describe("vitest", () => {
  let text = "";
  beforeAll(() => {
    folder.write(
      "all.test.mjs",
      `import * as fc from "fast-check";
       import { simulate } from "faultline";
       import { simulateProperty } from "faultline/fast-check";
       import { explore } from "faultline/vitest";
       import { describe, expect, test, vi } from "vitest";
       vi.setConfig({ testTimeout: 60_000 });
       const stub = { nodes: [{ name: "s", program: "http-stub", config: { routes: {} } }] };
       const fail = (why) => simulate(stub, () => { throw new Error(why); }, { reports: "own" });
       describe("redis", () => test("survives", () => fail("FIRST")));
       describe("raft", () => test("survives", () => fail("SECOND")));
       test.each(["-3s", "+3s"])("%s skew", (offset) => fail("SKEW" + offset));
       test.each([1, 2])("замок", (n) => fail("SAME" + n));
       test("false", () => simulateProperty(stub, fc.nat(), (_, n) => n < 0, { reports: false }));
       explore("judged", { scenario: { name: "one", nodes: [{ program: "ha-node" }], duration: "12s" }, runs: 1, shrinkRuns: 0, reports: false }, () => { throw new Error("JUDGE"); });
       test("forgotten", () => { simulate(stub, (sim) => sim.sleep("1s"), { reports: false }); });
       test("secret", () => simulate(
         { nodes: [{ name: "api", run: "api.mjs", env: { DB_PASSWORD: ["hunter", "2-is-long"].join("") } }] },
         () => expect({ word: ["hunter", "2-is-long"].join("") }).toEqual({ word: "" }),
         { reports: false },
       ));`,
    );
    ({ text } = shell("vitest run all.test.mjs"));
  });

  it("gives every failed test a report of its own", () => {
    expect(readdirSync(join(folder.path, "own")).filter((name) => name !== ".gitignore")).toHaveLength(6);
  });

  it("fails a test that ends before its simulation", () => {
    expect(text).toContain("The test ended before its simulation did");
    expect(text).toContain("10 failed (10)");
    expect(text).not.toContain("Unhandled");
  });

  it("masks a secret in the diff of an assertion", () => {
    expect(text).toMatch(/\+ +"word": "/);
    expect(text).not.toContain("hunter2-is-long");
  });

  it.each(["SECOND", "SKEW-3s", "returned false", "JUDGE"])("repeats only the test that failed with %s", (reason) => {
    const again = shell(
      findLine(text, new RegExp(`Error: [^\\n]*${reason}[^]*?(?:replay|again) +(npx faultline env FAULTLINE.*)`)),
    );
    expect(again.text).toContain(reason);
    expect(again.text).toContain("1 failed | 9 skipped");
  });
});

describe("faultline env", () => {
  it("passes on its variables, the arguments and the exit code", () => {
    const code = "console.log(process.env.A, process.argv[1]); process.exitCode = 5";
    expect(shell(`faultline env A=b=c node -e "${code}" -- --open`)).toEqual({ code: 5, text: "b=c --open\n" });
  });

  it.each([
    ["A=1", "got no command"],
    ["A=1 make test", 'got "make"'],
    ["A=1 npx npx absent", 'No package "absent"'],
  ])("refuses %s", (words, reason) => {
    expect(shell(`faultline env ${words}`)).toEqual({ code: 2, text: expect.stringContaining(reason) as string });
  });
});
