// Commands on the cases, searches and suites that each release has stored, and on the programs of 0.12.0 and later.
import { cpSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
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
  {
    version: "0.10.0",
    regressionCase: "lossy-seed-1-leads-to",
    search: "explore-lossy",
    merged: { failures: [{ seed: "incident.pay-refuses-connections.1" }], groups: [{ count: 1 }] },
  },
  {
    version: "0.11.0",
    regressionCase: "lossy-seed-1-leads-to",
    search: "explore-lossy",
    merged: { groups: [{ count: 2 }] },
  },
  { version: "0.14.0", regressionCase: "torn-desk", search: "explore-desk-torn", merged: { groups: [{ count: 1 }] } },
];

describe.each(RELEASES)("the release $version", ({ version, regressionCase, search, merged }) => {
  const release = join(import.meta.dirname, version);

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

it.each([
  "0.9.0/sweeps/explore-brittle",
  "0.10.0/sweeps/explore-lossy",
  "0.10.0/sweeps/sweep-tight",
  "0.11.0/sweeps/explore-lossy",
  "0.11.0/sweeps/sweep-tight",
])("prints the rows that %s stored", async (stored) => {
  const search = join(import.meta.dirname, stored);
  const { stdout } = await faultlineWarm(folder.path, ["merge", search]);
  const rows = readFileSync(join(search, "incidents.txt"), "utf8").trim().split("\n");
  for (const row of rows) expect(stdout).toMatch(new RegExp(row));
});

const SHOP = { accepted: "sticky-shop.accepted", known: /redis fails over.*known/, rows: 4 };

describe.each([
  { version: "0.12.0", script: "steps.test.mjs", ...SHOP },
  { version: "0.13.0", script: "lease.test.mjs", ...SHOP },
  { version: "0.14.0", script: "production.test.mjs", accepted: "torn-desk.accepted", known: /storms.*known/, rows: 2 },
])("the programs of $version", ({ version, script, accepted, known, rows }) => {
  const release = join(import.meta.dirname, version);
  /** Each line of `exits.txt` has a file and its exit code at seed 1. */
  const exits = readFileSync(join(release, "programs/exits.txt"), "utf8")
    .trim()
    .split("\n")
    .map((line) => line.split(" "));

  it.each(exits)("runs %s, which exits with %s", async (file = "", code = "") => {
    const scenario = join(release, "programs", file);
    const outcome = await faultlineWarm(folder.path, ["run", scenario, "--seed", "1", "--no-report"]);
    expect(outcome.code, outcome.stdout + outcome.stderr).toBe(Number(code));
  });

  it("passes the script that was written for node:test", () => {
    const { code, text } = run(join(release, "programs"), ["node", "--test", script]);
    expect(code, text).toBe(0);
    expect(text).toMatch(/pass 1$/m);
  });

  it("passes its suites against their accepted results, and keeps their known failure", async () => {
    const args = ["run", join(release, "suites"), "--workers", "1", "--no-report"];
    const { code, stdout, stderr } = await faultlineWarm(folder.path, args);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(known);
  });

  it("has a stored result that does not differ from the accepted one", async () => {
    const files = [accepted, "suite.json"].map((name) => join(release, "suites", name));
    const { code, stdout, stderr } = await faultlineWarm(folder.path, ["diff", ...files]);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toContain(`0 of ${rows} rows`);
  });
});

it.each(["desk-storms-storm-1.yaml", "explore/desk-torn-seed-3-assertions-hold.yaml"])(
  "fails the finding %s of 0.14.0",
  async (file) => {
    const args = ["run", join(import.meta.dirname, "0.14.0/findings", file), "--no-report"];
    const { code, stdout, stderr } = await faultlineWarm(folder.path, args);
    expect(code, stdout + stderr).toBe(1);
  },
);

describe.each(["0.10.0", "0.11.0"])("the suites of %s", (version) => {
  const project = testFolder();
  beforeAll(() => {
    for (const part of ["programs", "suites"])
      cpSync(join(import.meta.dirname, version, part), join(project.path, part), { recursive: true });
    const modules = join(project.path, "programs/node_modules");
    mkdirSync(modules);
    symlinkSync(process.cwd(), join(modules, "faultline"), "junction");
    symlinkSync(join(process.cwd(), "node_modules/ioredis"), join(modules, "ioredis"), "junction");
  });

  async function expectPass(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await faultlineWarm(project.path, [
      "run",
      ...args,
      "--workers",
      "1",
      "--no-report",
    ]);
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  }

  it("pass against their accepted results, and keep their known failure", async () => {
    expect(await expectPass("suites")).toMatch(/redis fails over.*known/);
  });

  it("pass in one row of the cluster", async () => {
    expect(await expectPass("suites/cluster.yaml", "--grep", "is isolated")).toContain("the leader of db is isolated");
  });

  it("have a stored result that does not differ from the accepted one", async () => {
    const files = ["suites/sticky-shop.accepted", "suites/suite.json"];
    const { code, stdout, stderr } = await faultlineWarm(project.path, ["diff", ...files]);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toContain("0 of 4 rows");
  });
});
