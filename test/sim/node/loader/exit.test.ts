import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { EXIT_CASES } from "./exit-cases.ts";
import { HostedWorld, programFiles } from "./hosted-world.ts";

async function run(source: string, program = {}): Promise<{ prints: string[]; ends: unknown[] }> {
  const world = new HostedWorld(join(programFiles({ "main.mjs": source }), "main.mjs"), { program });
  await world.run(10_000);
  const ends = world.records("state").filter(({ key, value }) => key === "process" && value === "down");
  return { prints: world.printed.map((line) => line.replace(/^\S+ \S+ /, "")), ends: ends.map(({ fields }) => fields) };
}

describe("a hosted process", () => {
  it.each(EXIT_CASES)("ends when its event loop is empty: $name", async ({ source, prints, code = 0 }) => {
    expect(await run(source)).toMatchObject({ prints, ends: [{ incarnation: 1, reason: "exit", code }] });
  });

  it.each([
    ["listens", `(await import("node:net")).createServer().listen(80);`],
    ["has an interval", `setInterval(() => {}, 3000);`],
    ["connects, even unreferenced", `(await import("node:net")).connect(80, "192.0.2.9").unref();`],
  ])("stays up while it %s", async (_name, source) => {
    expect((await run(source)).ends).toEqual([]);
  });

  it("stays up if `start` gives it the ports", async () => {
    expect((await run("", { start: () => undefined })).ends).toEqual([]);
  });
});
