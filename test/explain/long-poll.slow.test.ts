// A long poll that has got its headers still waits for the rest of its answer.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runScenario } from "../../src/index.ts";
import { explainRun } from "../../src/examine/explain-run.ts";

const FILES = {
  "hub.cjs": `const polls = [];
setInterval(() => polls.splice(0).forEach((response) => response.end("changed")), 2000);
require("node:http").createServer((request, response) => {
  if (request.method === "PUT") return void response.end();
  response.write("\\n");
  polls.push(response);
}).listen(80);`,
  "replica.cjs": `const call = (method, path) => new Promise((done) => {
  require("node:http").request("http://hub" + path, { method, agent: false }, (answer) => answer.resume().on("close", done))
    .on("error", () => setTimeout(done, 1000)).end();
});
(async () => {
  for (;;) {
    await call("GET", "/changes");
    await call("PUT", "/checkpoint");
  }
})();`,
};

it("names a long poll whose connection the server lost after the headers", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-poll-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  const run = await runScenario(
    {
      name: "long-poll",
      nodes: [
        { name: "hub", run: join(folder, "hub.cjs") },
        { name: "replica", run: join(folder, "replica.cjs"), after: "hub" },
      ],
      faults: [{ kind: "half-open", end: "server", at: "11s" }],
      duration: "25s",
    },
    { seed: 1, keepTrace: true },
  );
  const { result } = await explainRun(run);
  expect(result.clusterExplanation?.steps.map(({ text }) => text).join("\n")).toMatch(
    /replica sends GET \/changes to hub at replica.cjs:7, and still waits for the rest of the answer .* hub lost at 11.000 s/,
  );
});
