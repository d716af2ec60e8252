// Command lines that worked with an earlier release, on the files of that time.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultline, testFolder } from "../e2e/run-cli.ts";

const release = join(import.meta.dirname, "51cd305");
const folder = testFolder();

/** Each line of `exits.txt` has a file and its exit code at seed 1. */
const exits = readFileSync(join(release, "programs/exits.txt"), "utf8")
  .trim()
  .split("\n")
  .map((line) => line.split(" "));

it.each(exits)("runs %s, which exits with %s", (file, code) => {
  const outcome = faultline(folder.path, ["run", join(release, "programs", file), "--seed", "1", "--no-report"]);
  expect(outcome.code, outcome.stdout + outcome.stderr).toBe(Number(code));
});

it("passes the finding of a search as a regression case", () => {
  const outcome = faultline(folder.path, ["corpus", join(release, "corpus")]);
  expect(outcome.code, outcome.stdout + outcome.stderr).toBe(0);
  expect(outcome.stdout).toContain("charged-twice");
});

it("merges the result of a search", () => {
  const { code, stdout } = faultline(folder.path, ["merge", join(release, "sweeps/explore-shop-plain"), "--json"]);
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({ failures: [{ seed: "5" }, { seed: "11" }], groups: [{ count: 2 }] });
});
