import { describe, expect, it } from "vitest";
import { z } from "zod";
import { defineChecker } from "../../../src/lab/checkers/checker.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import type { Program } from "../../../src/ports/node.ts";
import { defineProgram } from "../../../src/programs/define-program.ts";
import { registerProgram, registerWorkload, registerChecker } from "../../../src/catalog/register.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";

const started: unknown[] = [];
registerProgram(
  defineProgram({
    name: "ticker",
    config: z.object({ tickMs: z.int().min(1).default(100), next: z.string().meta({ names: "peer" }).optional() }),
    start: (_, config) => {
      started.push(config);
    },
  }),
);
registerProgram(defineProgram({ name: "labelled", config: z.object({ label: z.string() }), start: () => undefined }));
// Written before programs could declare a schema: its `config` is a matter of its own.
registerProgram({ name: "older", config: { tickMs: 5 }, start: () => ({}) } as object as Program);
registerWorkload({
  name: "pokes",
  program: defineProgram("poker", () => undefined),
  config: z.strictObject({ pauseMs: z.int() }),
});
registerChecker(
  defineChecker("own-rule", { title: "", rule: "", triggers: [], create: () => ({ on: () => undefined }) }),
);

const scenario = (config: Record<string, unknown>, program = "ticker", rest = {}) => ({
  name: "declared",
  nodes: [{ program, count: 3, config }],
  duration: "1s",
  checks: ["no-uncaught-exception"],
  ...rest,
});

const codes = (raw: unknown, from?: "file") =>
  checkScenario(raw, createCatalog(), from).problems.map(({ code, path }) => `${code} ${path.join(".")}`);

describe("the settings that a program declares", () => {
  it("reach it with their defaults, whatever the scenario wrote", async () => {
    started.length = 0;
    await runScenario(scenario({ next: "n2" }), { seed: "1" });
    expect(started).toEqual([1, 2, 3].map(() => ({ tickMs: 100, next: "n2" })));
  });

  it("are checked before anything runs, unknown ones too", () => {
    expect(codes(scenario({ tick: "5ms" }))).toEqual([]);
    expect(codes(scenario({ tickMs: 5 }))).toEqual([]);
    expect(codes(scenario({ tick: 5 }))).toEqual(["SCENARIO_DURATION nodes.0.config.tick"]);
    expect(codes(scenario({ tik: "5ms" }))).toEqual(["SCENARIO_UNKNOWN_KEY nodes.0.config.tik"]);
    expect(codes(scenario({ next: "n4" }))).toEqual(["SCENARIO_UNKNOWN_NODE nodes.0.config.next"]);
  });

  it("are text where the program wants text, even if they read as a duration", () => {
    const { problems } = checkScenario(scenario({ label: "5s" }, "labelled"), createCatalog());
    expect(problems.map(({ message, expected, got }) => [message, expected, got])).toEqual([
      [
        '"label" of "nodes[0].config" is a duration, which would reach the program as "labelMs".',
        "a value other than a duration",
        '"5s"',
      ],
    ]);
  });

  it("may be anything where it declares none, whatever else it calls config", () => {
    expect(codes(scenario({ tik: 5 }, "older"))).toEqual([]);
  });

  it("are checked where it is started without a scenario, too", () => {
    const { start } = defineProgram({ name: "strict", config: z.strictObject({}), start: () => undefined });
    expect(() => start({} as never, { tick: 1 })).toThrow('PROGRAM_CONFIG: The settings of "strict" are not right');
  });

  it.each([
    ["a static election without its primary", { election: "static", durability: "async" }, "election"],
    ["a static election that waits for a majority", { election: "static", primary: "n1" }, "election"],
    ["an election by lease without its store", { election: "lease", durability: "async" }, "election"],
    ["halt locks without replicas that follow", { halt: {} }, "halt"],
  ])("of an ha-node refuse %s", (_, config, key) => {
    expect(codes(scenario(config, "ha-node"))).toEqual([`SCENARIO_CONTRADICTION nodes.0.config.${key}`]);
  });
});

describe("the settings of a workload", () => {
  it.each([
    ["kv", { readPercent: 90, attemptTimeout: "100ms" }, { readPercnt: 90 }],
    ["sessions", { reads: 2, requestTimeout: "2s" }, { reads: "2" }],
    ["receipts", { receipts: 0, syncAt: ["1s"], createAt: [] }, { syncAt: [1] }],
    ["pokes", { pause: "1s" }, { pause: 1 }],
  ])("of %s are checked like any key", (kind, right, wrong) => {
    const withClients = (config: object) => scenario({}, "ticker", { workload: [{ kind, config }] });
    expect(codes(withClients(right))).toEqual([]);
    expect(codes(withClients(wrong))).toEqual([
      expect.stringContaining(`workload.0.config.${Object.keys(wrong)[0] as string}`),
    ]);
  });
});

describe("the bound of a checker", () => {
  const bound = (name: string, value: unknown) => scenario({}, "ticker", { checks: [{ [name]: { bound: value } }] });

  it("has its unit in a file, and may be a number of µs in code, which is stored with its unit", () => {
    expect(codes(bound("leader-exists", 10), "file")).toEqual(["SCENARIO_DURATION checks.0.leader-exists.bound"]);
    const { loaded } = checkScenario(bound("leader-exists", 8_000_000), createCatalog());
    expect(loaded?.input.checks).toEqual([{ "leader-exists": { bound: "8s" } }]);
    expect(loaded?.scenario.checks).toEqual([{ "leader-exists": { bound: 8_000_000 } }]);
  });

  it("may be either for a checker that does not say what it takes", () => {
    expect(codes(bound("own-rule", 10), "file")).toEqual([]);
    expect(codes(bound("own-rule", "10s"), "file")).toEqual([]);
  });
});
