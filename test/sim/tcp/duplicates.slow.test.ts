import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { programFiles } from "../node/loader/hosted-world.ts";

it("delivers no order twice and leaves no connection open, over a link that doubles half of all segments", async () => {
  const folder = programFiles({
    "counter.cjs": `const seen = new Set();
      require("net").createServer((socket) => socket.on("error", () => {}).on("data", (order) => {
        require("assert")(!seen.has(String(order)), "an order arrived twice");
        seen.add(String(order));
        socket.end("ok");
      })).listen(8000);`,
    "sender.cjs": `setInterval(() => require("net").connect(8000, "counter").on("error", () => {}).end(crypto.randomUUID()).resume(), 20);`,
  });
  const { result } = await runScenario(
    {
      name: "duplicates",
      nodes: ["counter", "sender"].map((name) => ({ name, run: join(folder, `${name}.cjs`) })),
      faults: [{ kind: "duplicate", links: "all", rate: "50%", at: "1s", for: "10s" }],
      duration: "12s",
    },
    { seed: "1" },
  );
  expect(result.verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
  expect(result.warnings?.map(({ text }) => text).join() ?? "").not.toContain("still open");
});
