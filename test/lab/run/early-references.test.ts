import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { loadScenarioFile } from "../../../src/lab/scenario/load.ts";
import { findCatalog } from "../../../src/catalog/catalog.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-early-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("gives a node its own clock and dice also where the file took them for later when it was loaded", async () => {
  const path = join(folder, "early.ts");
  writeFileSync(
    path,
    `import { defineProgram, defineScenario } from "faultline";
    import { randomUUID } from "node:crypto";
    import { setTimeout as sleep } from "node:timers/promises";
    const { now } = Date; const { random } = Math; const later = setTimeout; const Day = Date; const id = randomUUID; const wait = sleep;
    const program = defineProgram("early", ({ observer }) => {
      later(() => observer.point("later", { at: now(), dice: random(), day: new Day().getTime(), id: id() }), 100);
      void wait(200).then(() => observer.point("waited", { at: now() }));
    });
    export default defineScenario({ name: "early", nodes: [{ program, count: 1 }], duration: "1s" });`,
  );
  const before = Date.now;
  const [loaded] = await loadScenarioFile({
    path,
    findCatalog,
    packageModule: () => import("../../../src/index.ts"),
  });
  expect(Date.now).toBe(before);
  const runs = [await runScenario(loaded!, { seed: "1", keepTrace: true }), await runScenario(loaded!, { seed: "1" })];
  expect(runs[0]!.result.digest).toBe(runs[1]!.result.digest);
  const start = Date.UTC(2026, 0, 1);
  const points = [...runs[0]!.trace!].filter((record) => record.kind === "point" && record.origin === "program");
  expect(points).toMatchObject([
    { time: 100_000, name: "later", fields: { at: start + 100, day: start + 100 } },
    { time: 200_000, name: "waited", fields: { at: start + 200 } },
  ]);
});
