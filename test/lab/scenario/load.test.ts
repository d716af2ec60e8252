import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { loadScenarioFile } from "../../../src/lab/scenario/load.ts";
import { ScenarioError } from "../../../src/lab/scenario/problems.ts";
import type { KnownNames } from "../../../src/lab/scenario/validate.ts";
import { z } from "zod";
import { findCatalog } from "../../../src/catalog/catalog.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-load-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const node = z.string().meta({ names: "node" });
const peer = z.string().meta({ names: "peer" });
const known: KnownNames = {
  programs: new Map([
    [
      "ha-node",
      {
        config: z.strictObject({
          electionTimeoutMs: z.int().min(10).optional(),
          voters: z.array(peer).optional(),
          weights: z.record(peer, z.int()).optional(),
          guard: z.object({ pollMs: z.int().optional() }).optional(),
        }),
      },
    ],
    ["redis", {}],
  ]),
  workloads: new Map([["kv", { config: z.strictObject({ readPercent: z.int().optional(), store: node.optional() }) }]]),
  checks: new Map([
    ["single-primary", "duration"],
    ["no-lost-ack", "none"],
    ["no-false-alarm", "count"],
    ["my-own", "any"],
  ]),
};

function load(text: string, file = "t.yaml") {
  const path = join(folder, file);
  writeFileSync(path, text);
  return loadScenarioFile({
    path,
    findCatalog: (raw, source) => ({ ...findCatalog(raw, source), names: known }),
    packageModule: () => Promise.resolve({}),
  });
}

/** The problems of a text, as `CODE nearest @ line what stands there`. */
async function complaints(text: string, file?: string): Promise<string[]> {
  const error: unknown = await load(text, file).then(
    () => new Error("It loaded."),
    (thrown: unknown) => thrown,
  );
  if (!(error instanceof ScenarioError)) throw error;
  return error.problems.map(({ code, nearest = "–", line = 0, col = 0 }) => {
    const there = /^[^,:}\]]*/.exec((text.split("\n")[line - 1] ?? "").slice(col - 1))?.[0].trimEnd();
    return `${code} ${nearest} @ ${String(line)} ${there ?? ""}`;
  });
}

const GOOD = `name: t
nodes:
  - { program: ha-node, count: 5 }
workload:
  - { kind: kv, clients: 3, rate: 50/s, target: any }
faults:
  - { id: cut, kind: partition, shape: split, groups: [[leader, any-follower], [rest]], at: 10s, for: 30s }
expect:
  - { node: cut.leader, state: { fence: fenced }, within: 1s, after: cut.start }
  - { some-of: "cut.group[1]", state: { role: leader }, within: 2s, after: cut.start }
duration: 60s
`;

describe("loading a scenario file", () => {
  it("reads a good one into integer microseconds, and keeps what was written", async () => {
    const [loaded] = await load(GOOD);
    expect(loaded?.scenario.duration).toBe(60_000_000);
    expect(loaded?.scenario.faults[0]).toMatchObject({ id: "cut", at: 10_000_000 });
    expect(loaded?.input.duration).toBe("60s");
    expect(loaded?.source?.sha256).toMatch(/^[0-9a-f]{64}$/);
  });

  it("reads back what it stored", async () => {
    const [loaded] = await load(GOOD);
    const [again] = await load(JSON.stringify(loaded?.input), "t.json");
    expect({ ...again?.scenario, catalog: undefined, nodeList: undefined }).toEqual({
      ...loaded?.scenario,
      catalog: undefined,
      nodeList: undefined,
    });
  });

  it.each([
    [
      "an unknown key",
      GOOD.replace("duration: 60s", "duration: 60s\nduratoin: 1s"),
      ["SCENARIO_UNKNOWN_KEY duration @ 12 duratoin"],
    ],
    ["a key of another level", GOOD.replace("rate: 50/s", "rat: 50/s"), ["SCENARIO_UNKNOWN_KEY rate @ 5 rat"]],
    ["a bare number for a duration", GOOD.replace("duration: 60s", "duration: 60"), ["SCENARIO_DURATION 60ms @ 11 60"]],
    ["a bare number for a rate", GOOD.replace("50/s", "50"), ["SCENARIO_RATE – @ 5 50"]],
    [
      "a bare number in a program's settings",
      GOOD.replace("count: 5", "count: 5, config: { electionTimeout: 300 }"),
      ["SCENARIO_DURATION 300ms @ 3 300"],
    ],
    [
      "an unknown setting of a program",
      GOOD.replace("count: 5", "count: 5, config: { electionTimout: 3s }"),
      ["SCENARIO_UNKNOWN_KEY electionTimeout @ 3 electionTimout"],
    ],
    [
      "an unknown setting that a schema would leave out in silence",
      GOOD.replace("count: 5", "count: 5, config: { guard: { pol: 3s } }"),
      ["SCENARIO_UNKNOWN_KEY poll @ 3 pol"],
    ],
    [
      "text that is no duration in a program's settings",
      GOOD.replace("count: 5", "count: 5, config: { electionTimeout: 5 seconds }"),
      ["SCENARIO_DURATION 5s @ 3 5 seconds"],
    ],
    [
      "a duration that a program's settings do not allow",
      GOOD.replace("count: 5", "count: 5, config: { electionTimeout: 1ms }"),
      ["SCENARIO_RANGE – @ 3 1ms"],
    ],
    [
      "a voter that is no node",
      GOOD.replace("count: 5", "count: 5, config: { voters: [n1, n2, n9] }"),
      ["SCENARIO_UNKNOWN_NODE n1 @ 3 n9"],
    ],
    [
      "a voter that runs another program",
      GOOD.replace("workload:", "  - { program: redis, prefix: redis }\nworkload:").replace(
        "count: 5",
        "count: 5, config: { weights: { redis1: 2 } }",
      ),
      ["SCENARIO_UNKNOWN_NODE – @ 3 2"],
    ],
    [
      "an unknown setting of a workload",
      GOOD.replace("rate: 50/s", "rate: 50/s, config: { readPercnt: 90 }"),
      ["SCENARIO_UNKNOWN_KEY readPercent @ 5 readPercnt"],
    ],
    [
      "a setting of a workload that is of another type",
      GOOD.replace("rate: 50/s", "rate: 50/s, config: { readPercent: 90% }"),
      ["SCENARIO_TYPE – @ 5 90%"],
    ],
    [
      "a bare number for a checker's bound",
      GOOD.replace("expect:", "checks: [{ single-primary: { bound: 10 } }]\nexpect:"),
      ["SCENARIO_DURATION 10s @ 8 10"],
    ],
    [
      "a time for a bound that counts",
      GOOD.replace("expect:", "checks: [{ no-false-alarm: { bound: 10s } }]\nexpect:"),
      ["SCENARIO_TYPE – @ 8 10s"],
    ],
    [
      "an unknown option of a checker",
      GOOD.replace("expect:", "checks: [{ single-primary: { buond: 10s } }]\nexpect:"),
      ["SCENARIO_UNKNOWN_KEY bound @ 8 buond"],
    ],
    [
      "a bound of a checker that has none",
      GOOD.replace("expect:", "checks: [{ no-lost-ack: { bound: 10s } }]\nexpect:"),
      ["SCENARIO_UNKNOWN_KEY – @ 8 bound"],
    ],
    [
      "an unknown fault kind",
      GOOD.replace("kind: partition", "kind: partitoin"),
      ["SCENARIO_UNKNOWN_KIND partition @ 7 partitoin"],
    ],
    ["a typo in a node name", GOOD.replace("any-follower]", "n7]"), ["SCENARIO_UNKNOWN_NODE n1 @ 7 n7"]],
    ["an unknown program", GOOD.replace("ha-node", "ha-nod"), ["SCENARIO_UNKNOWN_PROGRAM ha-node @ 3 ha-nod"]],
    ["an unknown workload", GOOD.replace("kind: kv", "kind: kw"), ["SCENARIO_UNKNOWN_WORKLOAD kv @ 5 kw"]],
    ["an unknown target", GOOD.replace("target: any", "target: n12"), ["SCENARIO_UNKNOWN_NODE n1 @ 5 n12"]],
    [
      "an unknown checker",
      GOOD.replace("expect:", "checks: [single-primry]\nexpect:"),
      ["SCENARIO_UNKNOWN_CHECK single-primary @ 8 single-primry"],
    ],
    [
      "an unknown fault in an expectation",
      GOOD.replace("after: cut.start", "after: cutt.start"),
      ["SCENARIO_UNKNOWN_FAULT cut @ 9 cutt.start"],
    ],
    [
      "a role no target names",
      GOOD.replace("node: cut.leader", "node: cut.majority"),
      ["SCENARIO_UNKNOWN_ROLE – @ 9 cut.majority"],
    ],
    ["a group that is not there", GOOD.replace("group[1]", "group[2]"), ['SCENARIO_UNKNOWN_GROUP – @ 10 "cut.group[2']],
    ["a fault after the end", GOOD.replace("duration: 60s", "duration: 5s"), ["SCENARIO_CONTRADICTION – @ 7 10s"]],
    [
      "a key given twice",
      GOOD.replace("duration: 60s", "duration: 60s\nduration: 61s"),
      ["SCENARIO_DUPLICATE_KEY – @ 12 duration"],
    ],
    ["text that is not YAML", "name: [", ["SCENARIO_SYNTAX – @ 1 ["]],
    [
      "more nodes than a run can hold",
      GOOD.replace("  - { program: ha-node, count: 5 }", "  - { program: ha-node, count: 1000 }\n".repeat(3)),
      ["SCENARIO_TOO_LARGE – @ 3 - { program"],
    ],
    ["a missing key", GOOD.replace("duration: 60s\n", ""), ["SCENARIO_MISSING_KEY – @ 1 name"]],
    [
      "a value that holds itself",
      GOOD.replace("nodes:", "nodes: &all").replace("count: 5", "count: 5, config: *all"),
      ["SCENARIO_CYCLE – @ 3 *all"],
    ],
  ])("tells where %s stands", async (_, text, expected) => {
    expect(await complaints(text)).toEqual(expected);
  });

  it("tells every problem at once, in order of place", async () => {
    const text = GOOD.replace("50/s", "50").replace("duration: 60s", "duration: 60");
    expect(await complaints(text)).toEqual(["SCENARIO_RATE – @ 5 50", "SCENARIO_DURATION 60ms @ 11 60"]);
  });

  it("rejects faults that contradict each other, at the second of them", async () => {
    const text = GOOD.replace(
      "expect:",
      "  - { kind: crash, node: n1, at: 5s, for: 20s }\n  - { kind: crash, node: n1, at: 10s, for: 2s }\nexpect:",
    );
    const found = await complaints(text);
    expect(found.some((line) => /^SCENARIO_CONTRADICTION – @ 9/.test(line))).toBe(true);
  });

  it("says what was expected and what was got", async () => {
    await expect(load(GOOD.replace("duration: 60s", "duration: 60"))).rejects.toThrow(
      `t.yaml:11:11 SCENARIO_DURATION: "duration" has no unit.\n  Expected a duration with a unit, such as "300ms", "10s" or "2h"; got 60. Did you mean "60ms"?`,
    );
  });

  it("lists only similar kinds after a typo, and all of them without a suggestion", async () => {
    const withFault = (kind: string) => load(`nodes: [{ program: redis }]\nfaults: [{ kind: ${kind}, at: 1s }]`);
    await expect(withFault("partiton")).rejects.toThrow(/one of partition, .{0,150}…; got "partiton". Did you mean/);
    await expect(withFault("meteor-strike")).rejects.toThrow(/one of partition, .*disk-full.*write-burst; got/);
  });

  it("quotes the path of a missing program as it is written, and corrects one from the working directory", async () => {
    const withRun = (run: string) => load(`nodes: [{ name: w, run: ${run} }]\nduration: 1s`);
    await expect(withRun("../wrker.ts")).rejects.toThrow(/scenario file; got "\.\.\/wrker\.ts"\.$/);
    await expect(withRun("src/index.ts")).rejects.toThrow(/got "src\/index\.ts"\. Did you mean ".+\/src\/index\.ts"/);
  });

  it("tells of a file that is missing, and of one of no known type", async () => {
    const missing = loadScenarioFile({
      path: join(folder, "nope.yaml"),
      findCatalog: (raw, source) => ({ ...findCatalog(raw, source), names: known }),
      packageModule: () => Promise.resolve({}),
    });
    await expect(missing).rejects.toThrow("nope.yaml:1:1 SCENARIO_NOT_FOUND");
    await expect(load("x", "t.txt")).rejects.toThrow("SCENARIO_FILE_TYPE");
  });

  it("takes a .cjs file for a program, but only where one may stand", async () => {
    await expect(load("", "job.cjs")).rejects.toThrow("SCENARIO_FILE_TYPE");
    const options = { path: join(folder, "job.cjs"), findCatalog, packageModule: () => Promise.resolve({}) };
    const [loaded] = await loadScenarioFile({ ...options, mayBeProgram: true });
    expect(loaded?.scenario.nodes).toMatchObject([{ run: expect.stringContaining("job.cjs") }]);
  });

  it("gives faults without an id their kind as one", async () => {
    const [loaded] = await load(
      GOOD.replace(
        "expect:",
        "  - { kind: crash, node: n1, at: 45s }\n  - { kind: crash, node: n2, at: 46s }\nexpect:",
      ),
    );
    expect(loaded?.scenario.faults.map((fault) => fault.id)).toEqual(["cut", "crash", "crash-2"]);
  });

  it("runs the files that a scenario uses, once, before it is checked", async () => {
    const uses = { runs: 0 };
    const packageModule = (): Promise<object> => Promise.resolve({ uses });
    writeFileSync(join(folder, "used.mjs"), 'import { uses } from "faultline";\nuses.runs++;\n');
    const [yaml, code] = ["uses.yaml", "uses.mjs"].map((file) => join(folder, file)) as [string, string];
    writeFileSync(yaml, `use: [./used.mjs]\n${GOOD}`);
    const input = { name: "uses", use: ["./used.mjs"], nodes: [{ program: "ha-node" }], duration: "1s" };
    writeFileSync(code, `export default ${JSON.stringify(input)};\n`);
    for (const path of [yaml, code]) {
      await loadScenarioFile({
        path,
        packageModule,
        findCatalog: (raw, source) => ({ ...findCatalog(raw, source), names: known }),
      });
      expect(uses.runs, path).toBe(1);
    }
    await expect(load(`use: [./nowhere.mjs]\n${GOOD}`)).rejects.toThrow("t.yaml:1:7 SCENARIO_RUN_FILE");
  });
});
