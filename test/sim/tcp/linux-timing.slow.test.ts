import { join } from "node:path";
import { expect, it } from "vitest";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { asFound } from "../../../src/search/findings/shrunk-file.ts";
import { programFiles } from "../node/loader/hosted-world.ts";

const found = { seed: "1", fingerprint: "any", version: "0.9.0" };

it.each<[string, number, (input: ScenarioInput) => ScenarioInput]>([
  ["a scenario", 16, (input) => input],
  ["a new finding", 16, (input) => asFound(input, "finding", found)],
  ["a finding of an earlier release", 16, (input) => ({ ...input, found })],
  ["a scenario that states an earlier kernel", 16, (input) => ({ ...input, kernelRevision: 2 })],
])("in %s, a client that keeps writing through a cut is back at %i s", async (_name, seconds, change) => {
  const folder = programFiles({
    "server.js": `require("net").createServer((socket) => socket.resume()).listen(80);`,
    "client.js": `const socket = require("net").connect(80, "server"); setInterval(() => socket.write("x"), 100);`,
  });
  const scenario = change({
    name: "cut",
    nodes: [
      { name: "server", run: join(folder, "server.js") },
      { name: "client", run: join(folder, "client.js"), after: "server" },
    ],
    faults: [{ kind: "partition", shape: "isolate", node: "server", at: "1s", for: "10s" }],
    duration: "20s",
  });
  const { trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
  const records = Array.from({ length: trace?.count ?? 0 }, (_, id) => trace?.record(id));
  const first = records.find((record) => record?.kind === "delivered" && record.time > 2e6);
  expect(Math.floor((first?.time ?? 0) / 1e6)).toBe(seconds);
});

it("orders overdue timers as Node.js does, and repeats a SYN as Linux does", async () => {
  const folder = programFiles({
    "server.js": `require("net").createServer().listen(80);`,
    "client.js": `const seen = [], note = (name) => () => seen.push(name), start = Date.now();
      setTimeout(note("renew-1"), 1000);
      setTimeout(() => setTimeout(note("expire"), 1100), 100);
      setTimeout(() => setTimeout(note("renew-2"), 1000), 400);
      require("net").connect(80, "server", () => console.log(seen.join(" ") + ", connected at", Math.floor((Date.now() - start) / 1000), "s"));`,
  });
  const { trace } = await runScenario(
    {
      name: "stalls",
      nodes: ["server", "client"].map((name) => ({ name, run: join(folder, `${name}.js`) })),
      faults: [
        { kind: "partition", shape: "isolate", node: "server", at: "0s", for: "3500ms" },
        { kind: "pause", node: "client", at: "700ms", for: "1200ms" },
      ],
      duration: "10s",
    },
    { seed: "1", keepTrace: true },
  );
  const records = Array.from({ length: trace?.count ?? 0 }, (_, id) => trace?.record(id));
  const printed = records.flatMap((record) =>
    record?.kind === "point" && record.name === "stdout" ? [record.fields["text"]] : [],
  );
  expect(printed).toEqual(["renew-1 renew-2 expire, connected at 4 s"]);
});
