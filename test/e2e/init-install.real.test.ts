import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { junitProblems } from "../output/junit-schema.ts";
import { RedisServer } from "../contract/redis-server.ts";
import { snippetsOf } from "../docs/snippets.ts";
import { copyFixture, emptyProject, install, isUnreachable, pack, run, type Ended } from "./npm.ts";
import { testFolder } from "./run-cli.ts";
import { expectEveryKind, FOLDER, TEST_COUNT } from "../verdicts/warnings/kinds.ts";

/** Packages that come from the registry, over whatever line there is: a bound on hangs. */
const INSTALL_MS = 600_000;
/** How many packages an installation may add to an empty project. */
const PACKAGES_MAX = 45;
const folder = testFolder();
const projectAt = (name: string): string => emptyProject(join(folder.path, name));
/** npm's remarks that have to do with this package. */
const remarks = ({ text }: Ended): string[] => text.split("\n").filter((line) => /^npm (warn|error)/.test(line));

/** Pastes the README's test into a project that has vitest and ioredis. It must pass, and type-check under `strict`. */
function expectReadmeTest(project: string): void {
  const { text = "" } = snippetsOf("README.md").find(({ file }) => file === "billing.test.ts") ?? {};
  writeFileSync(join(project, "billing.test.ts"), text);
  const tested = run(project, ["npx", "vitest", "run", "billing.test.ts"]);
  expect(tested.text).toMatch(/Tests {2}1 passed/);
  const tsc = ["node", resolve("node_modules/typescript7/bin/tsc"), "--strict", "--noEmit", "--skipLibCheck"];
  expect(run(project, [...tsc, "billing.test.ts"])).toEqual({ code: 0, text: "" });
}

let tarball = "";
beforeAll(() => {
  tarball = pack();
});

describe("a new project", () => {
  it(
    "passes the tests that init writes; a line taken out makes them fail, with the stack and the replay line",
    { timeout: INSTALL_MS },
    async (context) => {
      const project = projectAt("new");
      const installed = install(project, "--save-dev", tarball);
      context.skip(isUnreachable(installed), installed.text);
      expect(installed.code, installed.text).toBe(0);
      expect(remarks(installed)).toEqual([]);
      expect(Number(/added (\d+) packages/.exec(installed.text)?.[1])).toBeLessThanOrEqual(PACKAGES_MAX);
      expect(run(project, ["npx", "faultline", "init"])).toMatchObject({ code: 0 });
      expect(readFileSync(join(project, ".github/workflows/faultline.yml"), "utf8")).toContain("- run: npm test\n");
      const completed = install(project);
      expect(completed.code, completed.text).toBe(0);

      const passes = run(project, ["npm", "test"]);
      expect(passes.text).toMatch(/Tests {2}2 passed/);
      expect(passes.code).toBe(0);

      const service = join(project, "scenarios/tickets.ts");
      writeFileSync(service, readFileSync(service, "utf8").replace(/^.*\.sync\(.*\n/m, ""));
      const fails = run(project, ["npm", "test"]);
      expect(fails.code).toBe(1);
      expect(fails.text).toContain("Tests  1 failed | 1 passed");
      expect(fails.text).toMatch(
        /threw Error: Ticket \d+ was sold twice[^]*stack +at scenarios\/tickets\.ts:\d+:\d+\n/,
      );
      const replay = /npx (faultline run \S+ --seed 1)$/m.exec(fails.text)?.[1] ?? "";
      const again = run(project, ["npx", ...replay.split(" ")]);
      expect(again.text).toContain("was sold twice");
      expect(again.code).toBe(1);

      // The installed command finds the project's config file, and reports to CI in a format that its schema takes.
      const told = run(project, ["npm", "run", "test:faults", "--", "--no-report", "--output-file.junit=junit.xml"]);
      expect(told.code).toBe(1);
      const junit = readFileSync(join(project, "junit.xml"), "utf8");
      expect(await junitProblems(junit)).toEqual([]);
      expect(junit).toMatch(/replay (npx )?faultline run scenarios\/tickets\.ts --seed 1/);
    },
  );
});

describe("a project that has older packages", () => {
  const SPLIT = "node_modules/faultline/scenarios/examples/split-2-3.yaml";
  /** What a report looks like is for other tests. */
  const QUICK = { FAULTLINE_REPORT: "false" };
  let project = "";
  let installed: Ended;

  beforeAll(() => {
    project = projectAt("older");
    copyFixture(project, "older-peers");
    installed = install(project, "--ignore-scripts", "--save-dev", tarball);
    cpSync("test/e2e/installed", project, { recursive: true });
  }, INSTALL_MS);

  beforeEach((context) => {
    context.skip(isUnreachable(installed), installed.text);
    expect(installed.code, installed.text).toBe(0);
  });

  it.each(["express", "fastify", "hono", "better-sqlite3"])("uses its %s", (name) => {
    const used = run(project, ["node", "peer.mjs", name]);
    expect(used.text).toBe(`${name} works\n`);
  });

  it("uses its ioredis, and its bullmq for a fleet", async () => {
    const server = await RedisServer.start();
    try {
      const address = `redis://127.0.0.1:${String(server.port)}`;
      expect(run(project, ["node", "peer.mjs", "ioredis", address]).text).toBe("ioredis works\n");
      const worker = "node_modules/.bin/faultline worker --workers 1";
      const sweep = `node_modules/.bin/faultline sweep ${SPLIT} --seeds 1..2`;
      // The worker waits for the sweep, however long that takes to begin, and is ended after it.
      const script = `${worker} & ${sweep}; code=$?; kill $!; wait; exit $code`;
      const fleet = run(project, ["sh", "-c", script], { FAULTLINE_QUEUE: address });
      expect(fleet.code, fleet.text).toBe(0);
    } finally {
      await server.stop();
    }
  });

  it("passes the README's test", () => {
    expectReadmeTest(project);
  });

  it("runs scripts with jest 30, also after one that times out", () => {
    const env = { ...QUICK, NODE_OPTIONS: "--experimental-vm-modules" };
    const { text } = run(project, ["node_modules/.bin/jest", "--testTimeout=60000", "script.test.mjs"], env);
    expect(text).toContain("3 failed, 1 passed");
    expect(text).toMatch(/Expected: "leader"\s+Received: "down"[^]*npx jest script.test.mjs -t "fails at its line"/);
    expect(text).toContain("simulate() cannot run with fake timers");
  });

  it("prints every kind of warning in jest 30, and fails a strict test", () => {
    const folder = join(project, "warnings");
    cpSync(FOLDER, folder, { recursive: true });
    // It has a `vitest.spec.mjs` too, which the later tests must not find.
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const args = ["../node_modules/.bin/jest", "--testTimeout=60000", "jest.spec.mjs"];
    expectEveryKind((env) => run(folder, args, { ...env, NODE_OPTIONS: "--experimental-vm-modules" }).text, {
      passed: `${TEST_COUNT} passed`,
      failed: `${TEST_COUNT} failed`,
    });
  });

  it("runs a scenario", () => {
    const ran = run(project, ["node_modules/.bin/faultline", "run", SPLIT], QUICK);
    expect(ran.code, ran.text).toBe(0);
  });

  /** One test passes, and one fails with the program's own line and none of this package. */
  function expectStory({ code, text }: Ended): void {
    expect(code, text).toBe(1);
    expect(text).toContain("no-uncaught-exception failed at 0.100 s  seed=1");
    expect(text).toMatch(/threw RangeError: no such order\n[^]*stack +at small\.mjs:14:11\s+0\.100 s /);
  }

  it.each(["threads", "forks", "vmThreads", "vmForks"])("tests with vitest 3 in the pool %s", (pool) => {
    const tested = run(project, ["node_modules/.bin/vitest", "run", "--pool", pool, "vitest.spec.mjs"], QUICK);
    expect(tested.text).toContain("1 failed | 3 passed");
    expectStory(tested);
  });

  /** The line that a failure prints runs this test alone, in a shell. */
  function expectReplay({ text }: Ended, isAlone: RegExp): void {
    const line = /replay {2}(npx faultline env FAULTLINE_SEED=1 .*)$/m.exec(text)?.[1] ?? "no line";
    const again = run(project, ["sh", "-c", line], QUICK);
    expect(again.text).toMatch(isAlone);
    expectStory(again);
  }

  it("tests with jest 30, as ES modules", () => {
    const env = { ...QUICK, NODE_OPTIONS: "--experimental-vm-modules" };
    const tested = run(project, ["node_modules/.bin/jest", "jest.test.mjs"], env);
    expect(tested.text).toContain("1 failed, 1 skipped, 3 passed");
    expectStory(tested);
    expectReplay(tested, /1 failed, 4 skipped/);
  });

  it("tests with node:test", () => {
    const tested = run(project, ["node", "--test", "node-test.mjs"], QUICK);
    expect(tested.text).toMatch(/pass 3$[^]*fail 1$[^]*skipped 1$/m);
    expectStory(tested);
    expectReplay(tested, /pass 0$[^]*fail 1$/m);
  });
});

describe("a git repository", () => {
  it("installs from its URL, built and without a remark", { timeout: INSTALL_MS }, (context) => {
    const clone = join(folder.path, "clone");
    const cloned = run(process.cwd(), ["git", "clone", "--quiet", "--depth", "1", `file://${process.cwd()}`, clone]);
    expect(cloned.code, cloned.text).toBe(0);
    const project = projectAt("from-git");
    const installed = install(project, "--save-dev", `git+file://${clone}`);
    context.skip(isUnreachable(installed), installed.text);
    expect(installed.code, installed.text).toBe(0);
    expect(remarks(installed)).toEqual([]);
    expect(existsSync(join(project, "node_modules/faultline/dist/index.d.ts"))).toBe(true);
    const listed = run(project, ["npx", "faultline", "list", "node_modules/faultline/scenarios/examples"]);
    expect(listed.code, listed.text).toBe(0);
  });

  it("passes the README's test", { timeout: INSTALL_MS }, (context) => {
    const project = projectAt("readme");
    const installed = install(project, "--save-dev", `git+file://${process.cwd()}`, "vitest", "ioredis", "@types/node");
    context.skip(isUnreachable(installed), installed.text);
    expect(installed.code, installed.text).toBe(0);
    expectReadmeTest(project);
  });
});
