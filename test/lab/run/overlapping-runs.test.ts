import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { sandbox } from "../../../src/sim/node/patches/sandbox.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-overlap-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("serves the first program that calls Node's API, also when another run is under way", async () => {
  const file = join(folder, "server.cjs");
  writeFileSync(
    file,
    `require("net").createServer((socket) => socket.end("hello")).listen(80, () => {
      require("net").connect(80, "127.0.0.1").on("data", (text) => console.log(String(text)));
    });`,
  );
  // Node's API for programs is loaded by the run below, and must not keep a patched function for its own.
  sandbox.install();
  try {
    const scenario = { name: "overlap", nodes: [{ run: file, count: 1 }], duration: "1s" };
    const { result, trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
    expect(result.error).toBeUndefined();
    expect([...trace!].some((record) => record.kind === "point" && record.fields["text"] === "hello")).toBe(true);
  } finally {
    sandbox.dispose();
  }
});
