import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { referencePages } from "../../scripts/build-docs.mjs";
import { at, defineFault, runScenario, shrinkScenario, type FaultInput, type ScenarioInput } from "../../src/index.ts";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { writeReport } from "../../src/report/write-report.ts";
import { scenarioSchema } from "../../src/lab/scenario/model.ts";
import { ScenarioError } from "../../src/lab/scenario/problems.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { exampleConnectivity } from "../../src/sim/faults/network/connectivity.ts";
import { collecting, gcPauses } from "./own-faults.ts";
import { scenarioJsonSchema } from "../../src/catalog/json-schema.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-own-faults-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const kindsDrawn = async (plan: ScenarioInput["plan"], seed: string): Promise<readonly string[]> => {
  const { faults: _, ...template } = collecting;
  return (await runScenario({ ...template, duration: "15s", plan }, { seed })).result.faults.map(({ kind }) => kind);
};

describe("a kind of fault that a project defines", () => {
  it("has the types of its fields", () => {
    // @ts-expect-error a pause has a length
    const lacking = gcPauses({ node: "n1", every: "1s" });
    // @ts-expect-error a fault of the package is checked as before
    const wrong = at("1s", { kind: "crash", node: 5 });
    expect([lacking.kind, wrong.kind]).toEqual(["gc-pauses", "crash"]);
  });

  it("is in the schema, and suggested for a name that is nearly its own", () => {
    expect(JSON.stringify(scenarioJsonSchema())).toContain('"const":"gc-pauses"');
    const misspelt = { kind: "gc-pause", node: "n1", at: "1s" } as unknown as FaultInput;
    const { problems } = checkScenario({ ...collecting, faults: [misspelt] }, createCatalog());
    expect(problems).toMatchObject([
      { code: "SCENARIO_UNKNOWN_KIND", path: ["faults", 0, "kind"], nearest: "gc-pauses" },
    ]);
    const short = at("1s", gcPauses({ node: "n1", every: "1s", pause: "0s" }));
    expect(checkScenario({ ...collecting, faults: [short] }, createCatalog()).problems).toMatchObject([
      { path: ["faults", 0, "pause"] },
    ]);
  });

  it("has its section in the reference", () => {
    const pages = referencePages({
      known: createCatalog().names,
      checkers: createCatalog().checkers,
      faultKinds: [gcPauses],
      scenarioSchema,
      describeConnectivity: exampleConnectivity,
    });
    const section = (pages["docs/reference/faults.md"] ?? "").split("\n| **gc-pauses** |")[1];
    expect(section).toContain(gcPauses.about);
    expect(section).toMatch(/\| `pause` +\| duration, required \| Length of each pause\. +\|/);
    expect(section).toContain("- { kind: gc-pauses, node: leader,");
  });

  it("does what it says, in the story and in the report, and again from the stored result", async () => {
    const { result, trace } = await runScenario(collecting, { seed: "1", keepTrace: true });
    expect(result.faults[0]).toMatchObject({ kind: "gc-pauses", touched: 4, groups: [["n2"]] });
    const story = result.story.map(({ text }) => text).join("\n");
    expect(story).toMatch(/^n2 stops every 1s to collect garbage\./);
    expect(story).toContain("n2 collects no more garbage.");
    const { html } = await writeReport(folder, result, trace!);
    expect(readFileSync(html, "utf8")).toContain("collect garbage");
    const again = await runScenario(result.scenario as unknown as ScenarioInput, { seed: "1" });
    expect(again.result.digest).toBe(result.digest);
  });

  it("is drawn by a plan that names it, and by no other", async () => {
    expect(new Set(await kindsDrawn({ kinds: ["gc-pauses"], count: 5 }, "3"))).toContain("gc-pauses");
    const others = await Promise.all(["1", "2", "3", "4", "5"].map((seed) => kindsDrawn({ count: 10 }, seed)));
    expect(others.flat()).not.toContain("gc-pauses");
  });

  it("is what is left when a failure is shrunk to it", async () => {
    const failing: ScenarioInput = { ...collecting, checks: [{ never: { process: "paused" } }] };
    const shrunk = await shrinkScenario(failing, { seed: "1" });
    expect(shrunk.scenario.faults?.map(({ kind }) => kind)).toEqual(["gc-pauses"]);
  });

  it("has a name that no other kind has", () => {
    const definition = {
      family: "clocks" as const,
      about: "Does nothing.",
      touches: "Nothing.",
      start: () => undefined,
    };
    for (const kind of ["crash", "cut-short", "redis-loading"])
      expect(() => defineFault({ ...definition, kind })).toThrow(ScenarioError);
    expect(() => defineFault({ ...definition, kind: "gc-pauses" })).toThrow(
      /The fault kind "gc-pauses" is already defined/,
    );
    expect(() => defineFault({ ...definition, kind: "GC pauses" })).toThrow(/lower-case/);
  });
});
