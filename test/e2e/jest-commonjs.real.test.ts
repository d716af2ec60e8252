// A CommonJS project with Jest and ts-jest, and no flag of Node.js.
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { linkPackages, run, type Ended } from "./npm.ts";
import { testFolder } from "./run-cli.ts";

const FIRST = `import { defineProgram, defineScenario, registerProgram, runScenario, simulate } from "faultline";
import { CircuitBreaker } from "faultline/components/circuit-breaker";
import { simTest } from "faultline/jest";

const cluster = { nodes: [{ program: "ha-node", count: 3 }], duration: "2s" };
afterEach(() => jest.useRealTimers());

test("runs a file", () =>
  simulate({ nodes: [{ name: "api", run: "./api.js" }] }, async (sim) => {
    expect(await (await sim.fetch("http://api/")).json()).toEqual({ ok: true });
  }));

test("fails at its line", () =>
  simulate(cluster, async (sim) => {
    expect(await sim.until(() => sim.leader())).toBe("nobody");
  }));

test("times out", () => simulate(cluster, () => new Promise(() => {})), 500);

test("refuses fake timers", async () => {
  jest.useFakeTimers();
  await expect(simulate(cluster, () => {})).rejects.toThrow("cannot run with fake timers");
});

test("has the components", async () => expect(await new CircuitBreaker().call(() => 7)).toBe(7));
`;

/** Both files run this in one process. Each has its own globals, and its own program of that name. */
const IN_EACH_FILE = `
registerProgram(defineProgram("greeter", ({ id, peers, transport }) => peers.forEach((to) => transport.send(to, { type: "hello", id }))));
simTest("sends its own objects", defineScenario({ name: "one", nodes: [{ program: "greeter", count: 2 }], duration: "1s" }));

const hasty = defineProgram("hasty", ({ timers }) => timers.create("order", () => { throw new RangeError("no such order"); }).arm(1));
simTest("fails with the program's line", defineScenario({ name: "one", nodes: [{ program: hasty, count: 1 }], duration: "1s" }));

test("gives its programs the simulated clock", async () => {
  const seen: number[] = [];
  const reader = defineProgram("reader", ({ clock }) => void seen.push(Date.now() - clock.wall()));
  await runScenario(defineScenario({ name: "one", nodes: [{ program: reader, count: 1 }], duration: "1s" }), { seed: "1" });
  expect(seen).toEqual([0]);
});
`;
const SECOND = `import { defineProgram, defineScenario, registerProgram, runScenario } from "faultline";
import { simTest } from "faultline/jest";
`;

const folder = testFolder();
const project = join(folder.path, "service");

function runJest(compilerOptions: object, env = {}): Ended {
  const tsconfig = { compilerOptions: { target: "ES2023", strict: true, skipLibCheck: true, ...compilerOptions } };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify(tsconfig));
  const jest = [process.execPath, "../node_modules/jest/bin/jest.js", "--runInBand", "--no-cache"];
  return run(project, jest, { FAULTLINE_REPORT: "false", ...env });
}

beforeAll(() => {
  expect(linkPackages(folder.path, "jest-commonjs")).toMatchObject({ code: 0 });
  mkdirSync(join(project, "node_modules"), { recursive: true });
  symlinkSync(process.cwd(), join(project, "node_modules", "faultline"), "junction");
  const files = {
    "package.json": JSON.stringify({ jest: { transform: { "\\.ts$": "ts-jest" }, testTimeout: 60_000 } }),
    "api.js": `require("node:http").createServer((_, response) => response.end('{"ok":true}')).listen(80);`,
    "first.spec.ts": FIRST + IN_EACH_FILE,
    "second.spec.ts": SECOND + IN_EACH_FILE,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);
});

function expectResults({ text }: Ended): void {
  expect(text).toContain("4 failed, 7 passed");
  expect(text).toMatch(/Expected: "nobody"[^]*npx jest first.spec.ts -t "fails at its line"/);
  for (const file of ["first", "second"])
    expect(text).toMatch(new RegExp(`threw RangeError: no such order[^]*stack +at .*${file}\\.spec\\.ts:\\d+`));
}

it("runs scripts, scenarios and components", () => {
  const ended = runJest({ module: "nodenext", isolatedModules: true });
  expectResults(ended);
  expect(ended.text).not.toContain("--experimental-vm-modules");
});

it.each([{ module: "node16" }, { module: "nodenext" }])("checks their types with %j", (options) =>
  expectResults(runJest(options)),
);

it("runs them with the flag for ES modules too", () => {
  expectResults(runJest({ module: "nodenext", isolatedModules: true }, { NODE_OPTIONS: "--experimental-vm-modules" }));
});
