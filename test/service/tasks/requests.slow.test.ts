import { describe, expect, it } from "vitest";
import { allRight, BURST, CACHE, describeStep, explain, fixture, grade, PAY } from "./explain.ts";

const shop = (FRAMEWORK: string, faults: object[] = []) => ({
  nodes: [CACHE, PAY, { name: "api", run: fixture("shop.cjs"), env: { FRAMEWORK } }, BURST],
  faults,
});
const LABELS = "set first second batched script fetch https answered thenable printed later";

describe("20 overlapping requests", () => {
  it.each(["http", "express", "fastify"])("have the request and line of each step under %s", async (framework) => {
    const run = await explain(shop(framework));
    const files = run.log.points.filter(({ point }) => point.name.startsWith("disk."));
    expect(grade(run)).toEqual({ ...allRight(LABELS), file: 60 });
    expect(new Set(files.map((step) => `${step.point.name} ${/write|rename/.exec(run.readLine(step)!)?.[0]}`))).toEqual(
      new Set(["disk.write write", "disk.sync write", "disk.rename rename"]),
    );
    const served = run.log.calls.filter(({ node }) => node === "user");
    expect(served.map(({ served }) => served?.name)).toEqual(served.map(describeStep));
    const waits = run.log.calls.filter(
      (step) => describeStep(step).includes("_https") && step.time - step.issuedAt! > 5_000,
    );
    expect(waits.length).toBeGreaterThan(10);
  });

  it("keep them when the driver sends its commands again", async () => {
    const run = await explain(shop("http", [{ kind: "reset", at: { after: "api -> cache INCR r7_second" } }]));
    const counts = grade(run);
    expect(Object.keys(counts).sort()).toEqual([...LABELS.split(" "), "file"].sort());
    expect(run.log.calls.filter((step) => describeStep(step) === "INCR r7_second")).toHaveLength(2);
  });

  it("keep them when a call is held", async () => {
    const run = await explain(
      shop("http", [{ kind: "hold", at: { before: "api -> cache GET r7_first" }, for: "300ms" }]),
    );
    expect(grade(run)).toMatchObject(allRight(LABELS));
  });

  it.each([
    [{ before: "api -> cache GET r7_batched" }, "GET r7_batched", "_batched"],
    [{ after: "api -> pay POST /charges/r7_fetch" }, "POST /charges/r7_fetch", "_fetch"],
    [{ before: "api disk write *r7_file" }, expect.stringContaining("disk write"), "writeFile"],
  ])("name the step of a fault at %j", async (at, text, line) => {
    const { origins, readLine } = await explain(shop("http", [{ id: "f", kind: "kill", node: "api", at }]));
    expect(origins.faults).toMatchObject([{ fault: "f", text }]);
    expect(origins.tasks[origins.faults[0]!.task!]!.name).toBe("POST /orders/r7");
    expect(readLine(origins.faults[0]!)).toContain(line);
  });
});
