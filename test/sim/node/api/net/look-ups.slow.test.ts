import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../../../src/examine/examine.ts";
import { testFolder } from "../../../../e2e/run-cli.ts";

const folder = testFolder();
folder.write(
  "app.cjs",
  `const note = (what) => (error) => console.log(what, error?.code ?? "ok", Math.round(performance.now() / 1000));
  setTimeout(() => {
    for (let i = 0; i < 5; i++) require("dns").lookup("peer", note("lookup"));
    require("fs").stat(".", note("file"));
  }, 1000);`,
);

async function listLines(fault: object): Promise<unknown[]> {
  const lines: unknown[] = [];
  const nodes = [
    { name: "app", run: join(folder.path, "app.cjs") },
    { name: "peer", program: "redis" },
  ];
  await runScenario(
    { name: "look-ups", nodes, faults: [{ node: "app", at: "500ms", ...fault } as never], duration: "9s" },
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
  return lines;
}

it("lookups that hang take two threads in turn, and leave the others to file calls", async () => {
  const lines = await listLines({ kind: "dns-slow", by: "2s" });
  expect(lines).toEqual(["file ok 1", ...[3, 3, 5, 5, 7].map((second) => `lookup ok ${second}`)]);
});

it("a query that a short partition has lost succeeds when it is repeated after 5 s", async () => {
  const lines = await listLines({ kind: "partition", shape: "isolate", for: "1s" });
  expect(new Set(lines)).toEqual(new Set(["file ok 1", "lookup ok 6"]));
});
