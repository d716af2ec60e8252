import { expect, it } from "vitest";
import { explainCluster } from "../../src/explain/cluster/explain-cluster.ts";
import { runStack, server } from "../packs/http/stack.ts";

/** n1 copies each write to n2, and greets it when it returns. n2 answers reads from half a second later on. */
const createStore = (greeting: string) =>
  server(
    `if (q.url === "/hello") return (readsAt = Date.now() + 500), s.end();
if (q.url === "/copy") return save(JSON.parse(body)), s.end();
if (ID === "n2" && (q.method === "PUT" || Date.now() < readsAt)) return s.writeHead(503).end();
if (q.method === "GET") return s.end(JSON.stringify({ value: data[q.url] ?? null }));
save({ [q.url]: body });
send("copy", { [q.url]: body }).catch(() => (isAway = true)).then(() => s.end());`,
    `const fs = require("node:fs");
const { ID } = process.env;
let readsAt = Infinity;
const data = fs.existsSync("data") ? JSON.parse(fs.readFileSync("data", "utf8")) : {};
const save = (more) => fs.writeFileSync("data", JSON.stringify(Object.assign(data, more)));
const post = (path, value) => fetch("http://n2:3000/" + path, { method: "POST", body: JSON.stringify(value) });
const send = (path, value) => (isAway ? Promise.reject() : post(path, value));
let isAway = false;
setInterval(() => isAway && post("hello", ${greeting}).then(() => (isAway = false), () => {}), 200);`,
  );

const SCENARIO = `nodes: [{ name: n, count: 2, run: ./store.cjs, env: { ID: "{id}" } }]
faults: [{ kind: kill, node: n2, at: 1s, for: 1s }]
workload:
  - kind: http
    target: http://n:3000
    generator: register
    clients: 4
    rate: 40/s
    until: 3s
    steps:
      - { request: "GET /{key}", as: { read: "{key}", value: json.value } }
      - { request: "PUT /{key}", body: "{n}", as: { write: "{key}", value: "{n}" } }`;

async function listSteps(store: string, scenario = SCENARIO): Promise<string> {
  const ran = await runStack(scenario, { "store.cjs": store });
  expect(ran.outcome, ran.findings).toBe("violated");
  return explainCluster(ran)!
    .steps.map(({ text }) => text)
    .join("\n");
}

it("names the messages that reach a node again, and lack the write that it has missed", async () => {
  expect(await listSteps(createStore("{}"))).toMatch(
    /acknowledges the write of (\d+) .* n2 is down.*\nn1 reaches n2 again with "POST \/hello" and "POST \/copy", but no message seems to bring it \1\./,
  );
});

it("names them too if the node ended after the write, and before its copy was due", async () => {
  const lateCopy = 'setTimeout(() => send("copy", { [q.url]: body }).catch(() => (isAway = true)), 300), s.end();';
  const store = createStore("{}").replace(/send\("copy".*?s\.end\(\)\);/, lateCopy);
  const steps = await listSteps(store, SCENARIO.replace("until: 3s", "until: 2s").replace("at: 1s", "at: 2100ms"));
  expect(steps).not.toContain("n2 is down");
  expect(steps).toMatch(/n1 reaches n2 again with "POST \/hello", but no message seems to bring it \d+\./);
});

it("does not blame those messages if one has the write, and the node ignores it", async () => {
  const steps = await listSteps(createStore("{ all: Object.entries(data) }"));
  expect(steps).toContain("n2 is down");
  expect(steps).not.toContain("again");
});
