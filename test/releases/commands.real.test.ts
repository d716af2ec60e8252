// Command lines that worked with an earlier release, on the files of that time.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { run } from "../e2e/npm.ts";
import { faultlineWarm } from "../e2e/in-process.ts";
import { testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();

const RELEASES = [
  {
    version: "0.3.0",
    regressionCase: "charged-twice",
    search: "explore-shop-plain",
    merged: { failures: [{ seed: "5" }, { seed: "11" }], groups: [{ count: 2 }] },
  },
  {
    version: "0.4.0",
    regressionCase: "points-at-once",
    search: "explore-bikes-list",
    merged: { failures: [{ seed: "pairs-1" }], groups: [{ count: 1 }] },
  },
  {
    version: "0.5.0",
    regressionCase: "votes-search-seed-2-counter-adds-up",
    search: "explore-votes-search",
    merged: { failures: [{ seed: "2" }], groups: [{ count: 1 }, { count: 1, isSecondary: true }] },
  },
  {
    version: "0.6.0",
    regressionCase: "gossip-seed-1-replicas-agree",
    search: "explore-gossip",
    merged: { failures: [{ seed: "1" }], groups: [{ count: 1 }] },
  },
  {
    version: "0.7.0",
    regressionCase: "careless-seed-1-no-stale-token",
    search: "sweep-careless",
    merged: { failures: [{ seed: "1" }, { seed: "2" }], groups: [{ count: 2 }] },
  },
  {
    version: "0.8.0",
    regressionCase: "forgetful-nodes-converge",
    search: "sweep-forgetful",
    merged: { failures: [{ seed: "1" }, { seed: "2" }, { seed: "3" }], groups: [{ count: 3 }] },
  },
  {
    version: "0.9.0",
    regressionCase: "brittle-seed-incidents-1-work-resumes",
    search: "explore-brittle",
    merged: { failures: [{ seed: "incidents-1" }], groups: [{ count: 1 }] },
  },
];

describe.each(RELEASES)("the release $version", ({ version, regressionCase, search, merged }) => {
  const release = join(import.meta.dirname, version);
  /** Each line of `exits.txt` has a file and its exit code at seed 1. */
  const exits = readFileSync(join(release, "programs/exits.txt"), "utf8")
    .trim()
    .split("\n")
    .map((line) => line.split(" "));

  it.each(exits)("runs %s, which exits with %s", async (file, code) => {
    const outcome = await faultlineWarm(folder.path, [
      "run",
      join(release, "programs", file),
      "--seed",
      "1",
      "--no-report",
    ]);
    // Up to 0.5, a queue passed if dequeues without an answer explained its missing messages. Now that is not decided.
    const isCorrected = file === "shelf-synced.yaml" && /\? queue-delivers .* may have taken/.test(outcome.stdout);
    expect(outcome.code, outcome.stdout + outcome.stderr).toBe(isCorrected ? 3 : Number(code));
  });

  it("passes the finding of a search as a regression case", async () => {
    const outcome = await faultlineWarm(folder.path, ["corpus", join(release, "corpus")]);
    expect(outcome.code, outcome.stdout + outcome.stderr).toBe(0);
    expect(outcome.stdout).toContain(regressionCase);
  });

  it("merges the result of a search", async () => {
    const { code, stdout } = await faultlineWarm(folder.path, ["merge", join(release, "sweeps", search), "--json"]);
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject(merged);
  });
});

it("finds the race in a list of requests that 0.4.0 could search", async () => {
  const list = join(import.meta.dirname, "0.4.0/programs/bikes-list.yaml");
  const outcome = await faultlineWarm(folder.path, ["explore", list, "--runs", "0", "--workers", "1"]);
  expect(outcome.code, outcome.stdout + outcome.stderr).toBe(1);
});

it("finds the lost vote in a cluster that 0.5.0 could search", async () => {
  const cluster = join(import.meta.dirname, "0.5.0/programs/votes-search.yaml");
  const outcome = await faultlineWarm(folder.path, [
    "explore",
    cluster,
    "--runs",
    "2",
    "--workers",
    "1",
    "--shrink-for",
    "1s",
  ]);
  expect(outcome.code, outcome.stdout + outcome.stderr).toBe(1);
});

it("prints the incidents of a search that 0.9.0 stored", async () => {
  const search = join(import.meta.dirname, "0.9.0/sweeps/explore-brittle");
  const { stdout } = await faultlineWarm(folder.path, ["merge", search]);
  const rows = readFileSync(join(search, "incidents.txt"), "utf8").trim().split("\n");
  for (const row of rows) expect(stdout).toMatch(new RegExp(row));
});

it.each([
  ["0.7.0", "failover.test.mjs", 2],
  ["0.8.0", "waits.test.mjs", 2],
  ["0.9.0", "normal.test.mjs", 1],
])("passes the scripts that were written for node:test against %s", (version, file, tests) => {
  const { code, text } = run(join(import.meta.dirname, version, "programs"), ["node", "--test", file]);
  expect(code, text).toBe(0);
  expect(text).toMatch(new RegExp(`pass ${tests}$`, "m"));
});
