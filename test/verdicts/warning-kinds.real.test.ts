// Each kind of warning reaches every reporter and test runner. Jest is not installed here: `init-install.real.test.ts` has its turn.
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { RunResult } from "../../src/results/result.ts";
import { installCopy } from "../docs/installed-copy.ts";
import { expectEveryKind, FOLDER, TEST_COUNT, TEXTS } from "./warnings/kinds.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-warnings-"));
afterAll(() => rmSync(folder, { recursive: true }));
cpSync(FOLDER, folder, { recursive: true });
installCopy(folder);
symlinkSync(resolve("node_modules/vitest"), join(folder, "node_modules/vitest"));

function node(args: readonly string[], env: Record<string, string>) {
  const options = { cwd: folder, encoding: "utf8", env: { NO_COLOR: "1", ...env } } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  return { status, text: stdout + stderr };
}

const read = (file: string): string => readFileSync(join(folder, file), "utf8");
const ofScenarios = (Object.keys(TEXTS) as (keyof typeof TEXTS)[]).filter((kind) => kind !== "script");

describe.each([
  { verb: "run", flags: [] },
  { verb: "sweep", flags: ["--seeds=1", "--workers=1"] },
])("every kind of warning under $verb", ({ verb, flags }) => {
  it.each([false, true])("reaches the console, JUnit and GitHub, with strict %s", (isStrict) => {
    const name = `${verb}-${isStrict}`;
    const files = [`--output-file.junit=${name}.xml`, `--output-file.json=${name}.json`];
    const args = [verb, ...ofScenarios.map((kind) => `${kind}.yaml`), ...flags, "--no-report", ...files];
    const cli = ["node_modules/faultline/dist/cli/start.js", ...args, "--reporter=default,github"];
    const { status, text } = node([...cli, ...(isStrict ? ["--strict"] : [])], { GITHUB_STEP_SUMMARY: `${name}.md` });
    expect(status, text).toBe(isStrict ? 3 : 0);
    const lines = text.split("\n");
    const annotations = lines.filter((line) => line.startsWith("::")).join();
    const forPeople = lines.filter((line) => !line.startsWith("::")).join();
    for (const kind of ofScenarios)
      for (const output of [forPeople, annotations, read(`${name}.xml`), read(`${name}.md`)])
        expect(output).toContain(TEXTS[kind]);
    const failedSuites = read(`${name}.xml`).match(/<testsuite .*(errors|failures)="[1-9]/g) ?? [];
    expect(failedSuites).toHaveLength(isStrict ? ofScenarios.length : 0);
    if (verb !== "run") return;
    const results = read(`${name}.json`)
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as RunResult);
    const kinds = results.map(({ scenarioName, warnings }) => [scenarioName, warnings?.map(({ kind }) => kind)]);
    expect(Object.fromEntries(kinds)).toEqual(Object.fromEntries(ofScenarios.map((kind) => [kind, [kind]])));
  });
});

it("prints every kind in vitest, and fails a strict test", () => {
  const args = [resolve("node_modules/vitest/vitest.mjs"), "run", "--root=.", "--reporter=default", "vitest.spec.mjs"];
  expectEveryKind((env) => node(args, env).text, { passed: `${TEST_COUNT} passed`, failed: `${TEST_COUNT} failed` });
});

it("prints every kind in node:test, and fails a strict test", () => {
  const summaries = { passed: `pass ${TEST_COUNT}`, failed: `fail ${TEST_COUNT}` };
  expectEveryKind((env) => node(["--test", "node-test.mjs"], env).text, summaries);
});
