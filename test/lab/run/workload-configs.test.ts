import { describe, expect, it } from "vitest";
import { z } from "zod";
import { runScenario } from "../../../src/examine/examine.ts";
import type { ClientConfig } from "../../../src/lab/pack/workload.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { defineProgram } from "../../../src/programs/define-program.ts";
import { registerWorkload } from "../../../src/catalog/register.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";

const scenario = (kind: string, config: Readonly<Record<string, unknown>>) => ({
  name: "options",
  nodes: [{ program: "ha-node" }],
  workload: [{ kind, clients: 1, rate: "1/s", config }],
  duration: "1s",
});
const problems = (kind: string, config: Readonly<Record<string, unknown>>): string[] =>
  checkScenario(scenario(kind, config), createCatalog(), "file").problems.map(
    ({ code, path }) => `${code} ${path.join(".")}`,
  );

describe("the options of a workload", () => {
  it.each([
    ["kv", { readPercents: 20 }, "SCENARIO_UNKNOWN_KEY workload.0.config.readPercents"],
    ["kv", { readPercent: 120 }, "SCENARIO_RANGE workload.0.config.readPercent"],
    // An attempt that is over at once would be repeated at the same moment, for ever.
    ["kv", { attemptTimeout: "0ms" }, "SCENARIO_RANGE workload.0.config.attemptTimeout"],
    ["sessions", { requestTimeout: 5 }, "SCENARIO_DURATION workload.0.config.requestTimeout"],
    ["receipts", { createAt: "5s" }, "SCENARIO_TYPE workload.0.config.createAt"],
  ])("of %s are refused when they are wrong: %j", (kind, config, problem) => {
    expect(problems(kind, config)).toEqual([problem]);
  });

  it("of one's own are checked by its schema, and by nothing without one", async () => {
    const seen: unknown[] = [];
    const program = defineProgram<ClientConfig>("pausing", (_, config) => void seen.push(config));
    registerWorkload({ name: "pausing", program, config: z.strictObject({ pauseMs: z.int().min(1) }) });
    registerWorkload({ name: "open", program });
    expect(problems("pausing", { pause: "1s" })).toEqual([]);
    expect(problems("pausing", { paus: "1s" })).toContain("SCENARIO_UNKNOWN_KEY workload.0.config.paus");
    expect(problems("open", { paus: "1s" })).toEqual([]);
    await runScenario(scenario("pausing", { pause: "1s" }), { seed: "1" });
    expect(seen).toMatchObject([{ pauseMs: 1_000, client: 0, nodes: ["n1"] }]);
  });
});
