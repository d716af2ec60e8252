import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../../../src/runner/run-scenario.ts";
import { testFolder } from "../../../../e2e/run-cli.ts";

const folder = testFolder();

it("lookups that hang take two threads in turn, and leave the others to file calls", async () => {
  folder.write(
    "app.cjs",
    `const note = (what) => () => console.log(what, Math.round(performance.now() / 1000));
    setTimeout(() => {
      for (let i = 0; i < 5; i++) require("dns").lookup("peer", note("lookup"));
      require("fs").stat(".", note("file"));
    }, 1000);`,
  );
  const lines: unknown[] = [];
  await runScenario(
    {
      name: "look-ups",
      nodes: [
        { name: "app", run: join(folder.path, "app.cjs") },
        { name: "peer", program: "redis" },
      ],
      faults: [{ kind: "dns-slow", node: "app", by: "2s", at: "500ms" }],
      duration: "9s",
    },
    {
      seed: 1,
      listeners: [
        {
          triggers: ["point:stdout"],
          on: (record) => void lines.push("fields" in record ? record.fields["text"] : ""),
        },
      ],
    },
  );
  expect(lines).toEqual(["file 1", "lookup 3", "lookup 3", "lookup 5", "lookup 5", "lookup 7"]);
});
