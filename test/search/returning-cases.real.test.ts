// A kept case catches its bug wherever the scenario that it came from does, although the program's timing has changed since.
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { faultline, testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();
const run = (line: string) => faultline(folder.path, line.split(" "));
const node = (program: string, keys = ""): string =>
  `{ name: ${program}, run: ./service.mjs, env: { PROGRAM: ${program} }${keys} }`;
const cut = (name: string): string =>
  `{ id: cut, kind: partition, shape: split, groups: [[${name}], [server]], at: 1s, for: 5s }`;
const NUMBERS = ', observe: { number: "^number (\\\\d+)" }';

const SCENARIOS = {
  lease: [node("lease", ", count: 2, observe: { role: (leader|follower) }"), cut("leader"), "at-most-one role=leader"],
  retry: [
    node("retry"),
    "{ kind: pause, node: server, at: 1s, for: 3s }",
    '{ at-most-once: { line: "^charged (.+)" } }',
  ],
  crash: [node("crash"), cut("crash"), "no-uncaught-exception"],
  stall: [
    node("stall", ", observe: { feed=live: tick }"),
    cut("stall"),
    "eventually feed=live fresh=true after=cut.stop within=4s",
  ],
  unsynced: [
    node("unsynced", NUMBERS),
    "{ kind: crash, node: unsynced, at: 2s, for: 500ms }",
    "never-decreases number",
  ],
  clock: [node("clock", NUMBERS), "{ kind: skew, node: clock, offset: -2s, at: 2s }", "never-decreases number"],
} as const;

function setProgram(isFixed: boolean, factor = 1): void {
  folder.write("settings.mjs", `export const isFixed = ${isFixed};\nexport const factor = ${factor};\n`);
}

const listCases = (): string[] => readdirSync(join(folder.path, "scenarios/corpus"));
const readCase = (name: string): string => readFileSync(join(folder.path, "scenarios/corpus", name), "utf8");

/** The exit code of each scenario or case, by the name of its bug. */
function judge(line: string): Record<string, number> {
  const lines = run(`${line} --no-report --reporter jsonl`).stdout.trim().split("\n").slice(0, -1);
  const runs = lines.map((text) => JSON.parse(text) as { scenario: string; exitCode: number });
  return Object.fromEntries(runs.map(({ scenario, exitCode }) => [scenario.split("-")[0] ?? "", exitCode]));
}

function keepAndFix(names: readonly string[]): void {
  rmSync(join(folder.path, "scenarios"), { recursive: true, force: true });
  setProgram(false);
  for (const name of names) expect(run(`shrink ${name}.yaml --keep --measure-for 0s`).code).toBe(0);
  expect(run("corpus --fixed-by nothing")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("No case was marked") as string,
  });
  setProgram(true);
  expect(run("corpus --fixed-by care").stdout).toContain(`0 open, ${names.length} fixed; all as expected\n`);
}

function expectCaught(names: readonly string[], factor: number): void {
  setProgram(false, factor);
  const failing = Object.fromEntries(names.map((name) => [name, 1]));
  expect(judge(`run ${names.map((name) => `${name}.yaml`).join(" ")}`)).toEqual(failing);
  expect(judge("corpus")).toEqual(failing);
}

beforeAll(() => {
  folder.write("service.mjs", readFileSync("test/search/returning/service.mjs", "utf8"));
  for (const [name, [own, fault, check]] of Object.entries(SCENARIOS))
    folder.write(
      `${name}.yaml`,
      `nodes: [${node("server")}, ${own}]\nfaults: [${fault}]\nchecks: [${check}]\ndisk: { model: ext4 }\nduration: 12s\n`,
    );
});

describe("a kept case", () => {
  beforeAll(() => keepAndFix(["lease"]));

  it("catches its bug with three times its periods, also in JUnit", () => {
    expectCaught(["lease"], 3);
    expect(run("corpus --output-file.junit=junit.xml").stdout).toMatch(/report reports\/lease-\S+\/timeline\.html/);
    expect(readFileSync(join(folder.path, "junit.xml"), "utf8")).toContain('failures="1"');
  });

  it("is not replaced by another one, and keeps its name when it is kept again", () => {
    setProgram(false);
    const [name = ""] = listCases();
    const before = readCase(name);
    const second = name.replace(".yaml", "-2.yaml");
    expect(run(`shrink scenarios/corpus/${name} --keep --measure-for 0s --runs 1`).stdout).toContain(
      `wrote scenarios/corpus/${second}`,
    );
    expect(run(`shrink lease.yaml --out scenarios/corpus/${name}`).stderr).toContain("It already exists");
    expect(readCase(name)).toBe(before);
    rmSync(join(folder.path, "scenarios/corpus", second));
  });
});

it("judges the time limit of a case as that of its scenario, whose author chose the fault", () => {
  keepAndFix(["stall"]);
  expectCaught(["stall"], 3);
});

it("calls a fixed case inconclusive if its rule has nothing to check", () => {
  mkdirSync(join(folder.path, "idle/corpus"), { recursive: true });
  const write = (key: string): string =>
    folder.write(
      "idle/corpus/idle.yaml",
      `nodes: [{ program: ha-node }]\nduration: 1s\nfound: { seed: "1", version: 0.7.0, fingerprint: "recovers:overdue", fixedBy: care${key} }\n`,
    );
  const idle = expect.stringContaining("recovers had nothing to check") as string;
  write(", exercises: recovers");
  expect(run("corpus idle")).toMatchObject({ code: 3, stdout: idle });
  expect(run("run idle --no-report")).toMatchObject({ code: 3, stdout: idle });
  write("");
  expect(run("corpus idle")).toMatchObject({ code: 3, stdout: idle });
  expect(run("corpus idle").stdout).toContain("corpus idle/corpus/idle.yaml --update");
});

it("catches six bugs with their periods and timeouts multiplied by 0.5, 1.5 and 3", () => {
  const names = Object.keys(SCENARIOS);
  keepAndFix(names);
  for (const factor of [0.5, 1.5, 3]) expectCaught(names, factor);
});
