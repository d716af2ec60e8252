import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { oneProgram } from "./programs.ts";
import { faultlineInProcess } from "./in-process.ts";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();

/** As much of `--json` as is looked at. */
interface Told {
  readonly nodes: { readonly found: readonly { version: string }[]; missing: string[] };
  readonly examinations: readonly {
    readonly checks: readonly { name: string; outcome: string }[];
    readonly leaks: readonly { what: string; node: string; place: string; next: string }[];
    readonly partings: readonly { check: string; node: string; place: string; event: string; suspects: string[] }[];
  }[];
  readonly exitCode: number;
}

function doctor(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const { code, stdout, stderr } = faultline(folder.path, ["doctor", ...args, "--json"], env);
  return { code, stderr, told: (stdout === "" ? undefined : JSON.parse(stdout)) as Told };
}

/** A scenario that says what it took when it was loaded. */
function takenAtLoad(name: string, head: string): string {
  return oneProgram(name, `env.observer.state("taken", String(taken));`, { head });
}

const CLEAN = oneProgram("clean", `env.timers.create("one", () => env.observer.point("done")).arm(10);`);
const outcomes = (told: Told): string[] =>
  (told.examinations[0]?.checks ?? []).map(({ name, outcome }) => `${name}: ${outcome}`);

describe("faultline doctor", () => {
  it("finds nothing in what depends on its seed alone, and says where it looked", () => {
    folder.write("clean.ts", CLEAN);
    const { code, stdout, stderr } = faultline(folder.path, ["doctor", "clean.ts", "--seed", "7"]);
    expect(stderr).toBe("");
    expect(stdout).toMatch(/^Node v\d+\.\d+\.\d+, \w+ \w+, time zone \S+, locale \S+$/m);
    expect(stdout).toMatch(/^clean {2}seed 7 {2}clean\.ts$/m);
    for (const check of ["no call leaves the simulation", "repeated in this process", "repeated in another process"])
      expect(stdout).toMatch(new RegExp(`^ {2}✓ ${check} `, "m"));
    expect(stdout).toMatch(/^ {2}✓ repeated in another environment +time zone, locale, /m);
    expect(stdout).toMatch(/^✓ The run depends only on scenario and seed {2}exit 0$/m);
    expect(code).toBe(0);
  });

  it("lists all at once what a simulated machine has not, and passes over what it has", () => {
    const head = `import { fork } from "node:cluster"; import { createHook } from "node:async_hooks";`;
    const body = "setTimeout(() => { Date.now(); fork(); }, 100); Math.random(); createHook({}).enable();";
    folder.write("everyday.ts", oneProgram("everyday", body, { head }));
    const { code, told } = doctor(["everyday.ts"]);
    const leaks = told.examinations[0]?.leaks.filter(({ node }) => node === "n1") ?? [];
    expect(leaks.map(({ what }) => what)).toEqual(["node:async_hooks.createHook", "node:cluster.fork"]);
    expect(leaks[1]?.next).toMatch(/^put the program in a file .* workers$/);
    expect(code).toBe(4);
  });

  it("names a leak with place, event and what to do, and compares nothing then", () => {
    const body = `env.observer.state("luck", String(Math.random()));`;
    folder.write("lucky.ts", oneProgram("lucky", body, { isStrict: true }));
    const { code, stdout } = faultline(folder.path, ["doctor", "lucky.ts"]);
    expect(stdout).toMatch(/^ {2}✗ no call leaves the simulation +2 found$/m);
    expect(stdout).toMatch(/^ {2}– repeated in another process +not compared: /m);
    expect(stdout).toMatch(/^✗ n1 called Math\.random {2}lucky\.ts:3:\d+$/m);
    expect(stdout).toMatch(/^ {2}at 0\.000 s, handling record 0: t=0\.000000 n1 process=up /m);
    expect(stdout).toMatch(/^ {2}next: use env\.random$/m);
    expect(stdout).toMatch(/^✗ 1 of 1 run depends on more than scenario and seed {2}exit 4$/m);
    expect(code).toBe(4);
  });

  it("finds where runs in two processes part, with both values", () => {
    folder.write("clock-at-load.ts", takenAtLoad("clock-at-load", "const taken = Date.now();"));
    const { code, stdout } = faultline(folder.path, ["doctor", "clock-at-load.ts"]);
    expect(stdout).toMatch(
      /^✗ The run differs from record 1 on when repeated in another process {2}clock-at-load\.ts:3:\d+$/m,
    );
    expect(stdout).toMatch(
      /^ {2}here {3}t=0\.000000 n1 taken=\d+ {2}\(cause 0\)\n {2}there {2}t=0\.000000 n1 taken=\d+ /m,
    );
    expect(stdout).toMatch(/^ {2}of n1, written while n1 handled t=0\.000000 n1 process=up /m);
    expect(code).toBe(4);
  });

  it("says on what of its surroundings a run depends", () => {
    const reads = `["clean.ts", "lucky.ts"].map((file) => readFile(file).then(() => order.push(file)))`;
    folder.write("clean.ts", CLEAN);
    // So long that it is read last on every machine, however busy, as long as nobody turns the order round.
    folder.write("lucky.ts", `${CLEAN}// ${"long ".repeat(4_000_000)}`);
    const head = [
      `import { readFile } from "node:fs/promises";`,
      `const order: string[] = []; await Promise.all(${reads});`,
      `const zone = new Date(0).getHours(); const locale = (1.5).toLocaleString(); const year = new Date().toISOString().slice(0, 4);`,
      `const taken = [zone, locale, process.env["MY_SETTING"], year, order[0]].join();`,
    ].join(" ");
    folder.write("at-load.ts", takenAtLoad("at-load", head));
    const { code, told, stderr } = doctor(["at-load.ts"], { MY_SETTING: "yes" });
    expect(outcomes(told), stderr).toEqual([
      "traps: ok",
      "same process: ok",
      "other process: ok",
      "other surroundings: differs",
    ]);
    const [parting] = told.examinations[0]?.partings ?? [];
    expect(parting).toMatchObject({ check: "other surroundings", node: "n1" });
    expect(parting?.suspects).toEqual(["time zone", "locale", "environment variables", "date", "order of file reads"]);
    expect(parting?.place).toMatch(/^at-load\.ts:3:\d+$/);
    expect(parting?.event).toMatch(/n1 process=up/);
    expect(code).toBe(4);
  });

  it("finds what an earlier run of the same process left behind", () => {
    folder.write(
      "remembers.ts",
      oneProgram("remembers", `env.observer.state("runs", String(++runs));`, { head: "let runs = 0;" }),
    );
    const { code, told } = doctor(["remembers.ts"]);
    expect(told.examinations[0]?.partings[0]).toMatchObject({ check: "same process", node: "n1" });
    expect(told.examinations[0]?.partings[0]?.place).toMatch(/^remembers\.ts:3:\d+$/);
    expect(code).toBe(4);
  });

  it("compares with the Nodes that are named, and says which are not there", () => {
    const other = join(folder.path, "other-node");
    const absent = join(folder.path, "no-node");
    copyFileSync(process.execPath, other);
    folder.write("clean.ts", CLEAN);
    const { code, told, stderr } = doctor(["clean.ts", "--node", other], { FAULTLINE_NODES: absent });
    expect(told.nodes.missing).toEqual([absent]);
    expect(stderr).toContain(`no supported Node binary at ${absent}, which is listed in FAULTLINE_NODES`);
    expect(told.nodes.found).toContainEqual({ version: process.version, path: other });
    expect(outcomes(told).filter((one) => one === "other Node: ok")).toHaveLength(told.nodes.found.length);
    expect(code).toBe(0);
  });

  it.each([
    ["a file that is not there", ["doctor", "nowhere.ts"], "SCENARIO_NOT_FOUND"],
    [
      "a seed that is none",
      ["doctor", "clean.ts", "--seed", "a b"],
      `Invalid --seed "a b"; expected 1 to 64 characters`,
    ],
    [
      "a Node that is none",
      ["doctor", "clean.ts", "--node", "clean.ts"],
      `Invalid --node "clean.ts"; expected the path of a Node.js binary of version 26 or later.`,
    ],
  ])("exits 2 for %s", async (_, args, text) => {
    folder.write("clean.ts", CLEAN);
    const { code, stdout, stderr } = await faultlineInProcess(folder.path, args);
    expect(stderr).toContain(text);
    expect(stdout).toBe("");
    expect(code).toBe(2);
  });

  it("checks only the machine if no scenario is named", async () => {
    const { code, stdout } = await faultlineInProcess(folder.path, ["doctor"]);
    expect(stdout).toMatch(/^(no )?live runs.*\n\nTo check that the runs of a scenario repeat, name its file\.\n$/m);
    expect(code).toBe(0);
  });
});
