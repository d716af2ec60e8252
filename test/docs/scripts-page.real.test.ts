import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { run, type Ended } from "../e2e/npm.ts";
import { installCopy } from "./installed-copy.ts";
import { missingLine, snippetsOf } from "./snippets.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-scripts-"));
afterAll(() => rmSync(folder, { recursive: true }));
installCopy(folder);
for (const name of ["vitest", "fast-check", "ioredis"])
  symlinkSync(resolve("node_modules", name), join(folder, "node_modules", name));
mkdirSync(join(folder, "node_modules/.bin"));
symlinkSync("../vitest/vitest.mjs", join(folder, "node_modules/.bin/vitest"));
symlinkSync("../faultline/dist/cli/start.js", join(folder, "node_modules/.bin/faultline"));
writeFileSync(join(folder, "package.json"), '{ "type": "module" }\n');
cpSync("examples/scripts", join(folder, "scripts"), { recursive: true });

const snippets = snippetsOf("docs/guides/tests.md");
for (const { file, text } of snippets) if (file?.includes(".test.") === true) writeFileSync(join(folder, file), text);

const vitest = (...files: string[]): Ended =>
  run(folder, ["npx", "vitest", "run", "--no-isolate", "--maxWorkers=1", "--testTimeout=60000", ...files]);

describe("the scripts of the manual", () => {
  it("has a first test that fails as shown, at its own line, and whose replay commands repeat the run", () => {
    const { code, text } = vitest("failover.test.ts");
    expect(code).toBe(1);
    expect(
      missingLine(text, snippets.find(({ language }) => language === "text")?.text ?? "none"),
      text,
    ).toBeUndefined();
    expect(text).toMatch(/Expected: "fenced"\nReceived: "open"\n\n ❯ failover\.test\.ts:12:/);

    const report = /report {2}(reports\/the-old-leader-steps-down-\w{6}-1)\//.exec(text)?.[1] ?? "none";
    const readDigest = (): string =>
      /"digest": "\w+"/.exec(readFileSync(join(folder, report, "result.json"), "utf8"))?.[0] ?? "";
    const digest = readDigest();
    rmSync(join(folder, report), { recursive: true });
    const again = run(folder, ["sh", "-c", /replay {2}(.*)/.exec(text)?.[1] ?? "true"]);
    expect(again.text).toContain("expected 'open' to be 'fenced'");
    expect(readDigest()).toBe(digest);
    const replayed = run(folder, ["node", "node_modules/faultline/dist/cli/start.js", "replay", report, "--no-report"]);
    expect(replayed.text).toContain("The script fails: expected 'open' to be 'fenced'");
    expect(replayed.text).toMatch(
      /does not repeat its assertions\. This command does:\n {2}npx faultline env FAULTLINE_SEED=1 npx vitest/,
    );
    expect(replayed.code, replayed.text).toBe(0);
  });

  it("has tests that pass, as do the examples of at most 25 lines", () => {
    const first = readFileSync(join(folder, "failover.test.ts"), "utf8");
    writeFileSync(join(folder, "patient.test.ts"), first.replace('"100ms"', '"2s"'));
    const { code, text } = vitest("patient", "breaker", "requests", "properties", "scripts/");
    expect(text).toContain("8 passed");
    expect(code, text).toBe(0);
    for (const file of readdirSync("examples/scripts"))
      expect(readFileSync(join("examples/scripts", file), "utf8").trimEnd().split("\n").length).toBeLessThanOrEqual(25);
  });

  it("has a test for node:test", () => {
    const { code, text } = run(folder, ["node", "--test", "node.test.mjs"]);
    expect(code, text).toBe(0);
  });
});

it("stops a script whose test has timed out, and names the right one of two concurrent tests", () => {
  writeFileSync(
    join(folder, "timeouts.test.ts"),
    `import { simulate } from "faultline/vitest";
     import { test } from "vitest";
     const cluster = { nodes: [{ program: "ha-node", count: 3 }] };
     test("hangs", { timeout: 500 }, () => simulate(cluster, () => new Promise(() => {})));
     test("loops", { timeout: 500 }, () => simulate(cluster, async (sim) => { for (;;) await sim.sleep("1ms"); }));
     test.concurrent("fails", (context) => simulate(cluster, (sim) => sim.until(() => false), { context, reports: false }));
     test.concurrent("passes", () => simulate(cluster, (sim) => sim.until(() => sim.leader())));\n`,
  );
  const { text } = vitest("timeouts");
  expect(text).toContain("3 failed | 1 passed");
  expect(text).toContain("npx vitest run timeouts.test.ts -t fails");
  expect(text).not.toContain("Unhandled");
});
