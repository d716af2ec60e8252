// Cases whose seed gives another run today, and the command that renews them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { toolVersion } from "../../src/lab/run/tool-version.ts";
import { faultlineWarm } from "./in-process.ts";
import { testFolder } from "./run-cli.ts";

const folder = testFolder();
const corpus = (...args: string[]) => faultlineWarm(folder.path, ["corpus", ...args, "--no-report"]);
const read = (file: string): string => readFileSync(join(folder.path, file), "utf8");

/** The seed decides which node is elected, and at the seed 1 that is n1. */
function writeCase(file: string, version: string, fingerprint = "expect:* role=leader by 2s:undisturbed"): string {
  const scenario = {
    nodes: [{ program: "ha-node", count: 3 }],
    expect: [{ node: "n1", state: { role: "leader" }, by: "2s" }],
    duration: "2s",
    kernelRevision: 1,
    found: { seed: "1", version, fingerprint },
  };
  return folder.write(file, JSON.stringify(scenario, undefined, 2));
}

it.each(["old.yaml", "old.json"])("an open case of an earlier release that passes is renewed: %s", async (name) => {
  const file = writeCase(name, "0.6.0");
  const before = await corpus(file);
  expect(before.stdout).toContain(`corpus ${file} --update`);
  expect(before.code).toBe(3);
  expect((await corpus(file, "--update")).code).toBe(0);
  expect(read(file)).toMatch(/"?seed"?: "?renewed-\d+/);
  expect(read(file)).toContain(toolVersion());
  expect((await corpus(file)).code).toBe(0);
});

it("an open case of this release that passes is not as expected", async () => {
  expect((await corpus(writeCase("new.yaml", toolVersion()))).code).toBe(1);
});

it("a case that no seed renews stays as it is", async () => {
  const file = writeCase("gone.yaml", "0.6.0", "single-primary");
  const before = read(file);
  const { code, stdout } = await corpus(file, "--update");
  expect(stdout).toContain("None of 100 further seeds renews it.");
  expect(code).toBe(3);
  expect(read(file)).toBe(before);
});
