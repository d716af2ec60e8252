// `.ci/run` in a small project of its own, whose test files pass or fail as each test here arranges it.
import { cpSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { run } from "./e2e/npm.ts";
import { testFolder } from "./e2e/run-cli.ts";

const root = testFolder();
const PASSES = 'it("works", () => {});';
const FAILS = 'it("works", () => expect(1).toBe(2));';
const NEEDS_RETRY = 'let tries = 0; it("works", { retry: 1 }, () => expect(++tries).toBe(2));';

function createProject(tests: Record<string, string>) {
  const folder = mkdtempSync(join(root.path, "project-"));
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  cpSync(".ci", join(folder, ".ci"), { recursive: true });
  // It installs nothing. A gate around this test may have installed the Node.js for Wine.
  write(".ci/install.sh", "install_for_phases() { unset WINDOWS_NODE; }\n");
  mkdirSync(join(folder, "test"));
  mkdirSync(join(folder, "node_modules/.bin"), { recursive: true });
  symlinkSync(resolve("node_modules/vitest/vitest.mjs"), join(folder, "node_modules/.bin/vitest"));
  write("package.json", '{ "scripts": { "postprepare": "true" } }');
  write(
    "vitest.config.mjs",
    `const exclude = (process.env.ALREADY_RUN ?? "").split(" ").filter(Boolean);
    export default { test: { projects: [{ test: { name: "real", globals: true, exclude, tags: [{ name: "release" }] } }] } };`,
  );
  const setTest = (name: string, text: string) => write(`test/${name}.real.test.ts`, text);
  for (const [name, text] of Object.entries(tests)) setTest(name, text);
  return { write, setTest, gate: (...args: string[]) => run(folder, [".ci/run", ...args]) };
}

it("repeats only the file that failed, until it passes", () => {
  const { setTest, gate } = createProject({ good: PASSES, bad: FAILS });
  expect(gate("real")).toMatchObject({ code: 1, text: expect.stringMatching(/CPU time\n2 passed, 1 failed\n$/) });

  // A whole run begins with that file, and does not run it a second time.
  const { text } = gate("real");
  expect(text).toMatch(/changed or failed last.*bad\.real.*processes and browsers.*good\.real/s);
  expect(text).toMatch(/\n2 passed, 1 failed\n$/);

  setTest("bad", PASSES);
  const repeated = gate("failed");
  expect(repeated.text).not.toContain("good.real");
  expect(repeated).toMatchObject({ code: 0, text: expect.stringMatching(/\n2 passed, 0 failed\n$/) });
  expect(gate("failed")).toMatchObject({ code: 2, text: expect.stringContaining("No failure is on record") });
});

it("keeps the failures of a phase while other phases run", () => {
  const { gate } = createProject({ bad: FAILS });
  expect(gate("real").code).toBe(1);
  expect(gate("wine").code).toBe(0);
  expect(gate("failed")).toMatchObject({ code: 1, text: expect.stringContaining("bad.real") });
});

it("resumes a release at a phase, and refuses an unknown one", () => {
  const { gate, write } = createProject({ first: PASSES });
  write(".ci/laptop.sh", "echo on a laptop\n");
  const { code, text } = gate("--from=laptop");
  expect(text).not.toContain("first.real");
  expect(text).toMatch(/\non a laptop\n.*\n2 passed, 0 failed\n$/s);
  expect(code).toBe(0);
  expect(gate("--from=lap")).toMatchObject({ code: 2, text: expect.stringContaining('Invalid argument "--from=lap"') });
});

it("fails a test that needs a retry in a second run", () => {
  const { gate } = createProject({ flaky: NEEDS_RETRY });
  expect(gate("real")).toMatchObject({ code: 0, text: expect.stringContaining("flaky: passed only at a retry") });
  expect(gate("real")).toMatchObject({
    code: 1,
    text: expect.stringContaining("Needed a retry in an earlier run too"),
  });
});

it("has each phase of the gate, and each shard of a phase, in the workflow for pull requests", () => {
  const [, phases = ""] = /^GATE=\((.*)\)$/m.exec(readFileSync(".ci/run", "utf8")) ?? [];
  const workflow = parse(readFileSync(".github/workflows/checks.yml", "utf8")) as {
    jobs: { gate: { strategy: { matrix: { part: string[] } } } };
  };
  const words = workflow.jobs.gate.strategy.matrix.part.flatMap((part) => part.split(" "));
  const shards = words.filter((word) => word.startsWith("--shard"));
  expect(new Set(words.filter((word) => !shards.includes(word)))).toEqual(new Set(phases.split(" ")));
  expect(shards).toEqual(shards.map((_, index) => `--shard=${index + 1}/${shards.length}`));
});
