import { describe, expect, it } from "vitest";
import { createProject, FAILS, PASSES } from "./gate-project.ts";
import { readText } from "./read-text.mjs";

const LEDGER = "test/ledger.tsv";
const A = "test/a.real.test.ts";
const B = "test/b.real.test.ts";

describe("a run", () => {
  it("repeats only the file that failed, also after other runs, until it passes", () => {
    const { write, gate } = createProject({ [A]: PASSES, [B]: FAILS });
    expect(gate("test/")).toMatchObject({ code: 1, text: expect.stringMatching(/CPU time\n1 passed, 1 failed\n$/) });
    expect(gate(A)).toMatchObject({ code: 0, text: expect.stringContaining("Left out 1 of 2 test files") });

    write(B, PASSES);
    const repeated = gate("failed");
    expect(repeated.text).not.toContain(A);
    expect(repeated).toMatchObject({ code: 0, text: expect.stringMatching(/\n1 passed, 0 failed\n$/) });
    expect(gate("failed")).toMatchObject({ code: 2, text: expect.stringContaining("No failure is on record") });
  });

  it.each([
    ["an import that fails", 'import "./gone.ts";'],
    ["a hook that fails", `describe("suite", () => { afterAll(() => expect(1).toBe(2)); ${PASSES} });`],
    ["an error that nothing catches", 'it("works", () => { void Promise.reject(new Error("lost")); });'],
    ["a worker that ends", 'it("works", () => { process.kill(process.pid, "SIGKILL"); });'],
  ])("fails for %s", (_, text) => {
    const { gate, plan } = createProject({ [A]: text });
    expect(gate(A)).toMatchObject({ code: 1, text: expect.stringMatching(/ passed, [12] failed\n$/) });
    expect(plan("failed")).toEqual([A]);
  });

  it("counts the tests of npm test, and goes on after their failure", () => {
    const { gate, plan } = createProject({ "test/quick.test.ts": `${PASSES} ${FAILS}`, [B]: FAILS });
    expect(gate("unit", B)).toMatchObject({ code: 1, text: expect.stringMatching(/\n1 passed, 2 failed\n$/) });
    expect(plan("failed")).toEqual(["unit", B]);
  });

  it("fails a test that needs a retry in a second run", () => {
    const { gate } = createProject({ [A]: 'let tries = 0; it("works", { retry: 1 }, () => expect(++tries).toBe(2));' });
    expect(gate(A)).toMatchObject({ code: 0, text: expect.stringContaining("flaky: passed only at a retry") });
    expect(gate(A)).toMatchObject({ code: 1, text: expect.stringContaining("Needed a retry in an earlier run too") });
  });

  it("runs a long test apart from the rest of its file, and each exactly once", () => {
    const long = `${A} > a (long) > test`;
    const text = `describe("a (long)", () => { it("test", () => expect(1).toBe(2)); it("test too", () => {}); }); ${PASSES}`;
    const { gate, plan, read, write } = createProject({ [A]: text }, { [A]: 1, [long]: 500 });
    write(LEDGER, `${read(LEDGER)}next\t${A}\n`);
    expect(gate("slice").text).toMatch(/some tests of 1 more.*\n0 skipped.*\n2 passed, 0 failed\n$/);
    expect(gate(long).text).toMatch(/\n0 skipped.*\n0 passed, 1 failed\n$/);
    expect(gate(A).text).toMatch(/\n2 passed, 1 failed\n$/);
    expect(plan("failed")).toEqual([long]);
  });

  it("refuses an unknown name, and a damaged ledger", () => {
    const { gate, write } = createProject({});
    expect(gate("lap top")).toMatchObject({ code: 2, text: expect.stringContaining('Invalid argument "lap top"') });
    write(LEDGER, "# A conflict\n<<<<<<< HEAD\n");
    expect(gate()).toMatchObject({ code: 2, text: expect.stringContaining(`${LEDGER}:2: invalid line`) });
  });
});

describe("the tests of a change", () => {
  const SECONDS = {
    "test/sim/tcp/long.real.test.ts": 40,
    "test/sim/tcp/short.real.test.ts": 20,
    "test/sim/disk/cheap.real.test.ts": 1,
    "test/suite/rows.real.test.ts": 2,
    "test/contract/sockets.real.test.ts": 3,
  };
  const TCP = [
    "test/sim/tcp/short.real.test.ts",
    "test/sim/tcp/long.real.test.ts",
    "test/sim/disk/cheap.real.test.ts",
    "test/contract/sockets.real.test.ts",
  ];

  function createUnchanged() {
    const files = {
      ...Object.fromEntries(Object.keys(SECONDS).map((file) => [file, PASSES])),
      "test/contract/sockets.real.test.ts": 'import { open } from "../../src/sim/tcp/socket.ts";',
      "src/sim/tcp/socket.ts": "",
      "src/suite/rows.ts": "",
    };
    // The steps fill the first slices.
    const project = createProject(files, { ...SECONDS, arm64: 50, folders: 50, laptop: 50, mutants: 50, soak: 50 });
    project.gate("update");
    project.gate("update");
    expect(project.plan("changed")).toEqual([]);
    return project;
  }

  it("are the nearest and then the cheapest that fit, in any history", () => {
    const { write, plan, gate, forgetHistory } = createUnchanged();
    write("src/sim/tcp/socket.ts", "// changed");
    expect(plan("changed")).toEqual(TCP);
    forgetHistory();
    expect(plan("changed")).toEqual(TCP);
    expect(plan("changed", "--budget=80")).toEqual(TCP.toSpliced(1, 1));
    expect(gate("--budget=80", "--plan").text).toMatch(/Left out 2 of 5 test files.* 1 test a change/);
  });

  it("outlast one update, behind those of newer changes", () => {
    const { write, plan, gate } = createUnchanged();
    write("src/sim/tcp/socket.ts", "// changed");
    gate("update");
    write("src/suite/rows.ts", "// changed");
    expect(plan("changed")).toEqual(["test/suite/rows.real.test.ts", ...TCP]);
    gate("update");
    expect(plan("changed")).toEqual(["test/suite/rows.real.test.ts"]);
  });

  it("include a file that the ledger lacks, and none that is gone", () => {
    const { write, remove, plan, gate, read } = createUnchanged();
    remove("test/suite/rows.real.test.ts");
    write("test/suite/new.real.test.ts", PASSES);
    expect(plan("changed")).toEqual(["test/suite/new.real.test.ts"]);
    gate("update");
    expect(read(LEDGER)).toMatch(/^time\ttest\/suite\/new.real.test.ts\t.*\testimate$/m);
    expect(read(LEDGER)).not.toContain("rows.real");
  });
});

describe("an update", () => {
  it("selects one slice after the other, until every entry has run", () => {
    const files = Array.from({ length: 60 }, (_, index) => `test/${index}.real.test.ts`);
    const seconds = Object.fromEntries(files.map((file, index) => [file, 20 + ((index * 37) % 200)]));
    const { gate, plan } = createProject(Object.fromEntries(files.map((file) => [file, PASSES])), seconds);
    const always = plan("always");
    const unseen = new Set(plan("release").filter((name) => !always.includes(name)));
    expect(unseen.size).toBeGreaterThan(files.length);
    for (let gates = 0; gates < 20 && unseen.size > 0; gates++) {
      expect(gate("update").code).toBe(0);
      for (const name of plan("slice")) unseen.delete(name);
    }
    expect([...unseen]).toEqual([]);
  });

  it("records the CPU time of a test and of its child, and no time of a file that failed or was skipped", () => {
    const spin = "while (process.cpuUsage().user < 500_000);";
    const { gate, read } = createProject({
      [A]: `import { execFileSync } from "node:child_process";
        it("spins", () => void execFileSync(process.execPath, ["-e", "${spin}"]), 60_000);`,
      [B]: FAILS,
      "test/c.real.test.ts": 'it.skip("works", () => {});',
    });
    gate("test/");
    gate("times");
    const cpu = Number(/^time\ttest\/a.real.test.ts\t\S+\t(\S+)\tmeasured$/m.exec(read(LEDGER))?.[1]);
    expect(cpu).toBeGreaterThanOrEqual(0.5);
    expect(read(LEDGER).match(/test\/\w(?=.*\testimate$)/gm)).toEqual(["test/b", "test/c"]);
  });

  it("gives long tests their own entries, drops a renamed one, and reports one that no slice can hold", () => {
    const test = (name: string, cpu: number) => ({ name, state: "passed", wall: cpu, cpu, error: "" });
    const tests = [test("short", 2), test("medium", 30), test("long", 100), test("endless", 900)];
    const log = JSON.stringify({ file: A, wall: 1_033, cpu: 1_033, error: "", tests });
    const { gate, read } = createProject({ [A]: PASSES, log }, { [`${A} > renamed`]: 100 });
    expect(gate("times", "log")).toMatchObject({
      code: 1,
      text: expect.stringContaining(`${A} > endless is longer than a slice`),
    });
    expect(read(LEDGER).match(/(?<=^time\ttest\/a.real.test.ts).*/gm)).toEqual([
      "\t33.0\t33.0\tmeasured",
      " > endless\t900.0\t900.0\tmeasured",
      " > long\t100.0\t100.0\tmeasured",
    ]);
  });
});

it("has a step for each part of the simulations", () => {
  const parts = readText("test/simulations.mjs").match(/(?<=^ {2})\w+(?=: \[)/gm)!;
  const calls = readText(".ci/entries.mjs").match(/(?<=\$\{SIMULATIONS\} )[\w ]+/g)!;
  expect(calls.flatMap((call) => call.split(" ")).sort()).toEqual(parts.sort());
});
