// One short pass through each use of Faultline, so that `npm test` notices a break of the whole. The later phases of CI go deeper.
import { cpSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { searchPlans } from "../../src/search/search-plans.ts";
import { commandsOf, INSTALL, missingLine, snippetsOf } from "../docs/snippets.ts";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();
const read = (path: string): string => readFileSync(join(folder.path, path), "utf8");

it("runs the README's partition scenario, and writes its timeline", () => {
  const { scripts } = JSON.parse(readFileSync("package.json", "utf8"));
  const snippets = snippetsOf("README.md");
  const commands = snippets.find(({ text }) => text.includes("npm run demo"));
  const shown = snippetsOf(INSTALL).find(({ text }) => text.includes("db1 is cut off from"));
  const [first] = commandsOf({ ...commands!, text: scripts.demo });
  cpSync("scenarios/examples", join(folder.path, "scenarios/examples"), { recursive: true });
  const { code, stdout } = faultline(folder.path, first!.args);
  expect(shown!.text).toContain("Every rule passed");
  expect(missingLine(stdout, shown!.text), stdout).toBeUndefined();
  expect(code).toBe(0);
  const { digest } = JSON.parse(read("reports/five-components-7/result.json"));
  expect(read("reports/five-components-7/timeline.html").replaceAll(" ", "")).toContain(digest);
  expect(Buffer.byteLength(read("reports/five-components-7/timeline.html"))).toBeLessThan(350_000);
  expect(read("reports/five-components-7/overview.svg")).toContain("<svg");
});

it("runs a regression suite, and reports a cluster's lost write to CI", () => {
  const passing = folder.write("calm.yaml", "nodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n");
  const failing = resolve("test/clusters/shown/wall-clock-lease.yaml");
  const flags = ["--seed", "1", "--no-report", "--output-file.junit=junit.xml"];
  const { code, stdout } = faultline(folder.path, ["run", passing, failing, ...flags]);
  expect(stdout).toContain("linearizable failed");
  expect(code).toBe(1);
  expect(read("junit.xml").match(/<testsuite /g)).toHaveLength(2);
  expect(read("junit.xml")).toMatch(/<failure[^]*faultline run .*wall-clock-lease\.yaml\S* --seed 1/);
});

it("finds a race in a service, and shrinks it to one fault", async () => {
  const [loaded] = await loadFile("test/search/services/check-then-act.yaml");
  const { found } = await searchPlans(loaded!, { seed: 1, runs: 30 });
  expect(found?.fingerprint).toMatch(/^at-most-once/);
  expect(found?.input.faults).toHaveLength(1);
});
