import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { formatLine, formatLocation, CodeLocator } from "../../src/explain/code-locations.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { runScenario } from "../../src/examine/examine.ts";
import type { FaultInput } from "../../src/lab/scenario/model.ts";
import type { Row } from "../../src/results/explanation.ts";
import { explainFailure, formatAccount } from "../explain/screen.ts";

/** A service of the search's measurements, with these faults. */
async function explain(service: string, faults: FaultInput[]) {
  const { input } = (await loadFile(`test/search/services/${service}.yaml`))[0]!;
  const plain = await runScenario(toLoadedScenario({ ...input, faults }), { seed: "1" });
  const { result } = await explainRun(plain);
  expect(result.digest).toBe(plain.result.digest);
  return (result.explanation && { ...result.explanation, screen: formatAccount(result) })!;
}

const placesOf = (rows: readonly Row[]) => rows.map(({ place, caller }) => formatLine((caller ?? place)!));

describe("an explanation", () => {
  it("names an effect that happened twice at the handler's line", async () => {
    const explanation = await explain("blind-retry", [{ kind: "reset", at: { after: "api -> pay POST /charges" } }]);
    expect(explanation).toMatchObject({ pattern: "effect-twice" });
    expect(explanation.title).toMatch(/^POST \/charges took effect twice for o\d+$/);
    expect(placesOf(explanation.rows.filter(({ isBad }) => isBad))).toEqual(["blind-retry.js:7"]);
    expect(explanation.excerpts[0]?.lines.find(({ number }) => number === 7)?.text).toContain("retry(3");
    expect(explanation.screen).toMatch(/> .*POST \/charges .*services\/kit\.js:10 ← blind-retry\.js:7/);
  });

  it("has the check's own line in its title, and shows the call that was never sent", async () => {
    const fault = { kind: "kill", at: { before: "api -> cache SADD shipments" }, for: "1ms" } as const;
    const explanation = await explain("dual-write", [fault]);

    expect(explanation.title).toBe("Half-done work in POST /orders: accepted, but never done: id0");
    expect(explanation.columns.map(({ note }) => note)).toEqual(["", "retry of A"]);
    expect(placesOf(explanation.rows.filter(({ type }) => type === "unsent"))).toEqual(["dual-write.js:9"]);
  });

  it("lists the commands of a transaction before the call that commits them", async () => {
    const nodes = [
      { name: "cache", program: "redis" },
      { name: "api", run: resolve("test/explain/fixtures/batch.cjs"), after: "cache" },
    ];
    const checks = [{ "at-most-once": { call: "cache INCR sold", by: "key" } }];
    const { rows } = await explainFailure({ name: "batch", nodes, checks, duration: "1s" });
    expect(rows.map(({ text }) => text)).toEqual([
      "SET last 1",
      "INCR sold",
      "EXEC",
      "SET last 2",
      "INCR sold",
      "EXEC",
    ]);
  });

  it("lists them before that call, too, if a fault prevented it", async () => {
    const { rows } = await explainFailure((await loadFile("examples/checkout/restarted.yaml"))[0]!.input, "7");
    const words = rows.filter(({ column }) => column === 0).map(({ text }) => text.split(" ")[0]);
    expect(words).toEqual(["HGETALL", "pay:", "HSET", "SREM", "api1", "EXEC", "the"]);
  });

  it("is absent from a run that passes", async () => {
    expect(await explain("blind-retry", [])).toBeUndefined();
  });
});

describe("the line of a step", () => {
  it.each([
    ["a helper that sends all queries", { a: "db:3 orders:10", b: "db:3 orders:11", c: "db:3 orders:12" }, "orders:10"],
    ["a router around the handler", { a: "orders:10 router:4", b: "users:7 router:4" }, "orders:10"],
    ["both, in one file", { a: "kit:9 orders:10 kit:45", b: "kit:60 kit:45" }, "kit:9 ← orders:10"],
    ["a helper of one call", { a: "pay:3 orders:10" }, "pay:3 ← orders:10"],
    ["no wrapper", { a: "orders:10" }, "orders:10"],
  ])("is the innermost with the handler's, beside %s", (_, stacks, wanted) => {
    const toFrame = (text: string) => ({ file: text.split(":")[0]!, line: Number(text.split(":")[1]) });
    const steps = Object.entries(stacks).map(([kind, text]) => [kind, text.split(" ").map(toFrame)] as const);
    const [, stack] = steps[0]!;
    expect(formatLocation(new CodeLocator(steps).choose([stack])[0]!)).toBe(wanted);
  });
});
