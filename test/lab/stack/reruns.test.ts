import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { programFiles } from "../../sim/node/loader/hosted-world.ts";

it("restarts a program that has finished, but no job that another node waited for", async () => {
  const run = join(programFiles({ "main.cjs": `console.log("runs")` }), "main.cjs");
  const { trace } = await runScenario(
    {
      name: "reruns",
      nodes: [
        { name: "migrate", run },
        { name: "report", run, after: "migrate" },
      ],
      faults: [{ kind: "restart", nodes: ["all"], how: "kill", down: "1s", at: "1s" }],
      duration: "3s",
    },
    { seed: "1", keepTrace: true },
  );
  const printers = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? record.node : [],
  );
  expect(printers).toEqual(["migrate", "report", "report"]);
});
