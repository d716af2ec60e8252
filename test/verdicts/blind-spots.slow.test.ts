// A run must not pass in silence if it has seen something wrong, or has checked less than it seems.
import { describe, expect, it } from "vitest";
import { exploreReport } from "../../src/output/console/explore-report.ts";
import { sweep } from "../../src/search/sweep/sweep.ts";
import { formatWarning, listWarnings } from "../../src/results/warnings.ts";
import { project } from "../lab/stack/project.ts";

const { run, load } = project({
  "checks.mjs": `console.log("check balance is false"); setInterval(() => {}, 1000);`,
  "paths.mjs": `let n = 0; setInterval(() => console.log(n++ % 2 ? "path idle" : "path usual"), 1000);`,
  "db.mjs": `
    import { existsSync, writeFileSync } from "node:fs";
    import { createServer } from "node:http";
    const status = existsSync("/tmp/ran") ? 500 : 200;
    writeFileSync("/tmp/ran", "");
    createServer((_, response) => response.writeHead(status).end()).listen(80);`,
  "draining.mjs": `
    import { createServer } from "node:http";
    let status = 200;
    process.on("SIGTERM", () => { status = 503; setTimeout(() => process.exit(0), 8000); });
    createServer((_, response) => response.writeHead(status).end()).listen(80);`,
  "app.mjs": `setInterval(() => fetch("http://db").then((response) => response.text(), () => {}), 1000);`,
});

it("warns of acknowledged writes that were lost with their only disk", async () => {
  const { result } = await run(`
    nodes: [{ program: ha-node, count: 3, config: { durability: async } }]
    workload: [{ kind: kv, clients: 4, rate: 100/s, from: 2500ms, until: 3500ms }]
    faults:
      - { kind: partition, shape: isolate, node: leader, at: 3s, for: 1s }
      - { kind: wipe, node: leader, at: 3150ms, for: 1s }
    duration: 7s`);
  expect(result.outcome).toBe("holds");
  expect(listWarnings(result).map(formatWarning).join()).toMatch(
    /^no-lost-ack: write .* is lost.*; tolerated because the disk of n\d was wiped/,
  );
});

it.each(["(?<check>\\w+)", "(\\w+)"])("takes the value of a state with a placeholder from %s", async (group) => {
  const { findings } = await run(`
    nodes: [{ name: n, run: ./checks.mjs, observe: { "check>{id}": '^check (?<id>\\w+) is ${group}' } }]
    checks: [{ never: { check: "false" } }]
    duration: 1s`);
  expect(findings).toContain("check>balance=false");
});

it("lists an entry of sometimes that no run of a search reached", async () => {
  const loaded = await load(`
    nodes: [{ name: n, run: ./paths.mjs, observe: { path: '^path (\\w+)' } }]
    checks: [{ never: { path: wrong } }]
    sometimes: [{ name: the rare path runs, state: { path: rare } }]
    duration: 9s`);
  const result = await sweep([loaded], { seeds: "1..2", plans: "search" });
  const report = exploreReport({ result, exitCode: 0, startedAt: "2026-01-01T00:00:00Z" });
  expect(report).toContain('No run had "the rare path runs".');
});

// These are about `recovers`. `work-resumes` would report them first.
describe("a server that fails every call after its restart", () => {
  const runFor = (duration: string, earlier = "") =>
    run(`
      nodes: [{ name: db, run: ./db.mjs }, { name: app, run: ./app.mjs }]
      faults: [${earlier}{ kind: kill, node: db, at: 3500ms, for: 1s }]
      skipChecks: [work-resumes]
      duration: ${duration}`);

  it("fails also if the run ends before the deadline", async () => {
    const { result, findings } = await runFor("12s");
    expect(result.outcome).toBe("violated");
    expect(findings).toContain("into a longer run");
  });

  it("breaks the rule also if another fault had healed before the first call", async () => {
    const { result } = await runFor("40s", "{ kind: pause, node: db, at: 100ms, for: 10ms }, ");
    expect(result.verdicts.find(({ checker }) => checker === "recovers")?.verdict).toBe("violated");
  });
});

it.each([
  ["a server that is still shutting down", "draining.mjs", "holds"],
  ["its next process", "db.mjs", "violated"],
])("after a SIGTERM, judges the failed calls to %s", async (_, server, outcome) => {
  const { result } = await run(`
    nodes: [{ name: db, run: ./${server} }, { name: app, run: ./app.mjs }]
    faults: [{ kind: stop, node: db, at: 3500ms, for: 1s }]
    skipChecks: [work-resumes]
    duration: 10s`);
  expect(result.outcome).toBe(outcome);
});
