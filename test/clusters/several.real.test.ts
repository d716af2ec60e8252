// A cluster with several independent bugs gives a finding for each, although one of them fails almost every run.
import { resolve } from "node:path";
import { expect, it } from "vitest";
import { faultlineWarm } from "../e2e/in-process.ts";
import { testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();

it.each([
  ["three-rules", "16", [/epoch of a node went back/, /no slot is free/, /read|write/i]],
  ["one-rule", "6", [/with partitions/, /with a power loss/]],
  ["two-crashes", "16", [/a peer has timed out/, /no slot is free/, /negative interval/]],
  ["stuck", "8", [/epoch of a node went back/, /majority-serves/]],
])("finds each bug of %s once", { tags: "release", timeout: 900_000 }, async (name, runs, bugs) => {
  const file = resolve(`test/clusters/several/${name}.yaml`);
  const { stdout } = await faultlineWarm(folder.path, ["explore", file, "--runs", runs, "--no-report"]);
  const findings = stdout.split(/^✗ Finding \d+:/m).slice(1);
  expect(findings).toHaveLength(bugs.length);
  for (const bug of bugs) expect(findings).toContainEqual(expect.stringMatching(bug));
});
