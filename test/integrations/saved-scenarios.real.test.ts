// What a failed test saves must run on the command line, wherever its programs and rules are defined.
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { installCopy } from "../docs/installed-copy.ts";
import { faultline, testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();
const program = (
  name: string,
): string => `defineProgram("${name}", ({ id, peers, clock, timers, transport, observer }) => {
  let heard = clock.monotonic();
  transport.subscribe(() => (heard = clock.monotonic()));
  every(timers, { name: "beat", periodMs: 100 }, () => {
    if (id === "n1") for (const to of peers) transport.send(to, { type: "app.beat" });
    observer.state("role", id === "n1" || clock.monotonic() - heard > 400 ? "leader" : "follower");
  });
})`;
const IMPORTS = 'import { defineInvariant, defineProgram, defineScenario, every } from "faultline";';
const RULE = `defineInvariant("one", "One leads.", (all) => all.filter(({ role }) => role === "leader").length < 2)`;
const CUT = `faults: [{ kind: "partition", shape: "isolate", node: "n1", at: "1s", for: "1s" }], duration: "3s"`;

function node(...args: string[]): string {
  const env = { PATH: process.env["PATH"] ?? "", NO_COLOR: "1" };
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder.path, encoding: "utf8", env });
  return stdout + stderr;
}

function expectReplay(path: string): void {
  const { code, stdout, stderr } = faultline(folder.path, ["replay", path, "--no-report"]);
  expect(stdout + stderr).toContain("the same run");
  expect(code).toBe(1);
}

let output = "";
beforeAll(() => {
  installCopy(folder.path);
  symlinkSync(resolve("node_modules/vitest"), join(folder.path, "node_modules/vitest"));
  folder.write("package.json", '{ "type": "module" }');
  folder.write(
    "beat.ts",
    `${IMPORTS}
     export default defineScenario({ name: "imported", nodes: [{ program: ${program("beat")}, count: 3 }], checks: [{ "at-most-one": { role: "leader" } }], duration: "12s" });`,
  );
  folder.write(
    "saves.test.ts",
    `${IMPORTS}
     import { explore, simTest } from "faultline/vitest";
     import { beforeAll, describe } from "vitest";
     import imported from "./beat.ts";
     const limits = { runs: 10, shrinkRuns: 3, seed: 1 };
     explore("imported", { scenario: imported, ...limits });
     describe("a suite", () => {
       const checks = [${RULE}];
       simTest("inline", defineScenario({ name: "inline", nodes: [{ program: ${program("inline")}, count: 3 }], checks, ${CUT} }));
     });
     beforeAll(() => void defineScenario({ name: "hook", nodes: [{ program: ${program("late")} }], duration: "1s" }));
     explore("late", { scenario: { ...imported, name: "hooked", nodes: [{ program: "late", count: 3 }] }, ...limits });`,
  );
  output = node(resolve("node_modules/vitest/vitest.mjs"), "run", "--root", ".", "saves.test.ts");
}, 120_000);

describe("a failure that a test has saved", () => {
  it("is replayed with an imported program", () => {
    const [, path = output] = /replay {4}npx faultline replay (reports\/imported\S+\.yaml)/.exec(output) ?? [];
    expect(readFileSync(join(folder.path, path), "utf8")).toContain("use: [ ../beat.ts ]");
    expectReplay(path);
  });

  it("is replayed with a program and a rule of the test file", () => {
    expectReplay(/reports\/inline-\w{6}-1/.exec(output)?.[0] ?? output);
  });

  it.each(["imported", "inline"])(
    "has the command of the test %s on its page, since no file has its faults",
    (name) => {
      const [page = output] = new RegExp(`reports/${name}\\S+/timeline\\.html`).exec(output) ?? [];
      const [command = output] = new RegExp(`npx faultline env .* -t .*${name}"?`).exec(output) ?? [];
      const html = readFileSync(join(folder.path, page), "utf8");
      expect(html.match(/(?:npx )?faultline (?:env|run) [^<]*/)?.[0].replaceAll("&quot;", '"')).toBe(command);
    },
  );

  it("says so if only the test can repeat it, and gives that command", () => {
    expect(output).toMatch(
      /only with the command below\. Outside the test runner, \.\/saves\.test\.ts cannot provide.*\n +again +npx faultline env FAULTLINE_EXPLORE=\S+ npx vitest run saves\.test\.ts -t late/,
    );
  });

  it("is replayed if a test of node:test builds its scenario in its body", () => {
    folder.write(
      "body.mjs",
      `${IMPORTS}
       import test from "node:test";
       import { simTest } from "faultline/node-test";
       const beat = ${program("beat")};
       const one = ${RULE};
       const scenario = {};
       test("builds", () => void Object.assign(scenario, defineScenario({ name: "body", nodes: [{ program: beat, count: 3 }], checks: [one], ${CUT} })));
       simTest("fails", { scenario });`,
    );
    const printed = node("body.mjs");
    expect(printed).toContain("one failed");
    expectReplay(/reports\/body-\w{6}-1/.exec(printed)?.[0] ?? printed);
  });
});

it("keeps a finding of a scenario in code without an import from the reports", () => {
  folder.write(
    "cut.ts",
    `${IMPORTS}
     export default defineScenario({ name: "cut", nodes: [{ program: ${program("beat")}, count: 3 }], checks: [${RULE}], ${CUT} });`,
  );
  expect(faultline(folder.path, ["shrink", "cut.ts", "--runs", "1", "--out", "found/cut.ts"]).code).toBe(0);
  expect(faultline(folder.path, ["shrink", "found/cut.ts", "--runs", "1", "--keep"]).code).toBe(0);
  rmSync(join(folder.path, "found"), { recursive: true });
  expect(faultline(folder.path, ["corpus"]).stdout).toContain("all as expected");
});
