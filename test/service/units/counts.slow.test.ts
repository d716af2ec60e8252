// The metrics `lost`, `repeated` and `delay` of a scenario without checks.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import { judgeSuite } from "../../../src/suite/judge-suite.ts";
import { runRows } from "../../../src/suite/run-rows.ts";
import { openSuite } from "../../../src/suite/suite-run.ts";
import { buildSuiteTable } from "../../../src/suite/suite-table.ts";
import { createShop, ERRORS, NO_ANSWER, runShop } from "./shop.ts";

const kill = (node: string) => ({ kind: "kill", node, at: "4s", for: "2s" });

describe("learned counts", () => {
  it.each([
    ["forgets", ERRORS, 4, 0],
    ["retries", ERRORS, 0, 0],
    ["retries", NO_ANSWER, 0, 0],
    ["no-key", NO_ANSWER, 0, 4],
    ["batches", NO_ANSWER, 0, 4],
    ["dead-letter", ERRORS, 0, 0],
    ["tells-client", ERRORS, 0, 0],
    ["stores", kill("store"), 4, 0],
    ["scripts", kill("store"), 4, 0],
    ["mails", kill("mail"), 4, 0],
    ["numbers", ERRORS, undefined, undefined],
  ])("of a shop that %s, under %j", async (mode, fault, lost, repeated) => {
    const { counts, result } = await runShop(mode, { faults: [fault], strict: true });
    expect(counts).toEqual({ lost, repeated });
    const failed = result.verdicts.flatMap(({ checker, violation }) => (violation === undefined ? [] : checker));
    expect(failed).toEqual([...(lost ? ["no-lost-work"] : []), ...(repeated ? ["no-repeated-work"] : [])]);
    expect(result.exitCode).toBe(failed.length === 0 ? 0 : 1);
  });

  it("wait for an hourly reconciler, and show its delay", async () => {
    const { counts, result } = await runShop("reconciles");
    expect(counts.lost).toBe(0);
    expect(result.metrics?.["delay"]?.value).toBeGreaterThan(3_500e6);
  });

  it("are inconclusive if the same run without faults has as much damage, until a line denies that flow", async () => {
    const [load] = createShop("").workload!;
    const more = { workload: [{ ...load, until: "30s" }], explore: { baseline: "8s" } };
    const { result } = await runShop("free-orders", more);
    const { reason = "" } = result.verdicts.find(({ checker }) => checker === "no-lost-work")!;
    expect(result.exitCode).toBe(3);
    expect(reason).toMatch(/^even without faults, \d of 60 accepted orders never reached pay POST \/charges/);
    const denial = parse(/protectedCalls: .*/.exec(reason)![0]) as object;
    expect((await runShop("free-orders", { ...more, ...denial })).result.exitCode).toBe(0);
    expect((await runShop("retries", more)).counts.lost).toBe(0);
  });

  it("never pass a shop that fails, if a second bug drops or doubles some orders without a fault", async () => {
    const first = fc.constantFrom(["forgets", ERRORS] as const, ["no-key", NO_ANSWER] as const);
    const second = fc.tuple(fc.constantFrom("drops", "doubles"), fc.integer({ min: 3, max: 12 }));
    const property = fc.property(first, second, async ([mode, fault], bug) => {
      expect((await runShop([mode, ...bug].join(" "), { faults: [fault] })).result.exitCode).not.toBe(0);
    });
    await fc.assert(property, { numRuns: 12 });
  });

  it("leave out an exempted call", async () => {
    const { counts } = await runShop("forgets", { protectedCalls: [{ call: "pay POST /charges", by: "none" }] });
    expect(counts.lost).toBeUndefined();
  });

  it("can have a limit", async () => {
    const { result } = await runShop("forgets", { expect: [{ metric: "lost", max: 3 }] });
    expect(result.expects).toMatchObject([{ held: false, reason: expect.stringMatching(/was 4/) }]);
  });

  it.each([
    ["forgets", ERRORS, "4 of 20 accepted orders never reached pay POST /charges"],
    ["no-key", NO_ANSWER, "pay POST /charges took effect more than once for 4 of 20 values of json.order"],
  ])("print a check that fails a shop that %s, and passes its fix", async (mode, fault, text) => {
    const { result, counts } = await runShop(mode, { faults: [fault] });
    expect(result.workCounts).toMatchObject([{ text }]);
    const pasted = { faults: [fault], ...(parse(`checks: [all, ${result.workCounts![0]!.check}]`) as object) };
    expect(await runShop(mode, pasted)).toMatchObject({ result: { exitCode: 1 }, counts });
    expect((await runShop("retries", pasted)).result.exitCode).toBe(0);
  });
});

describe("a table of incidents", () => {
  async function buildTable(mode: string) {
    const incidents = {
      only: [],
      timings: 2,
      add: [{ name: "pay fails", faults: [{ kind: "stub-errors", for: "2s" }] }],
    };
    const { loaded, problems } = checkScenario(createShop(mode, { faults: [], incidents }), createCatalog());
    expect(problems).toEqual([]);
    const suite = await openSuite(loaded!, { output: undefined, isUpdate: false });
    await runRows(
      suite.all.filter(({ planned }) => planned.name === "pay fails"),
      { workers: 1 },
    );
    const { rows, notes } = buildSuiteTable(judgeSuite(suite.parts, { isShard: false }));
    return { row: rows.find(({ title }) => title === "pay fails")!, notes: notes.join("\n") };
  }

  it("fails a row with a count", async () => {
    const { row } = await buildTable("forgets");
    expect(row).toMatchObject({ verdictText: "failed", metrics: { "lost work": "4", "repeated work": "0" } });
    expect(row.reason).toMatch(/^4 of \d+ accepted orders never reached pay POST \/charges$/);
  });

  it("shows no zero where nothing was learned", async () => {
    const { row, notes } = await buildTable("numbers");
    expect(row.verdictText).toBe("survived");
    expect(row.metrics).not.toHaveProperty("lost work");
    expect(notes).toMatch(/Lost and repeated work: not counted.*\{uuid\}/);
  });
});
