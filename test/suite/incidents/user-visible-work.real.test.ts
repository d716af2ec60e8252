import { expect, it } from "vitest";
import { createFolder } from "../folder.ts";

const API = `import { createServer } from "node:http";
const post = (path) => fetch("http://store" + path, { method: "POST" }).then((answer) => answer.text(), () => {});
let count = 0;
setInterval(() => post("/reports"), 20_000);
createServer(async (_, response) => {
  if (++count % 20 === 0) await post("/refunds");
  response.end();
}).listen(80);`;

it("compares a slow job, but not a call that only some requests make", async () => {
  const folder = createFolder({
    "api.mjs": API,
    "api.yaml": `nodes:
  - { name: store, program: http-stub, config: { routes: { POST /*: { status: 201 } } } }
  - { name: api, run: ./api.mjs }
workload: [{ kind: http, target: "http://api", clients: 1, rate: 1/s, until: 128s, steps: [{ request: POST /orders }] }]
incidents: { only: [store answers 503], timings: 1 }`,
  });
  await folder.runWarm("run api.yaml --update --no-report");
  expect(folder.read("api.accepted")).toContain("POST /reports to store");
  expect(folder.read("api.accepted")).not.toContain("/refunds");
});
