// The failed requests of a cluster whose standbys refuse every request.
import { expect, it } from "vitest";
import { runStack } from "../packs/http/stack.ts";

// The leader resigns for good after half a second without a ping. Its standby takes over four seconds later.
const MEMBER = `const { ID, LEADER } = process.env;
let pingedAt = 1000, leads = ID === LEADER;
setInterval(() => {
  const silence = performance.now() - pingedAt;
  if (ID === LEADER) leads &&= silence < 500;
  else if (silence > 4500) leads = true;
  else fetch("http://" + LEADER + "/ping", { signal: AbortSignal.timeout(90) }).then(() => (pingedAt = performance.now()), () => {});
}, 100);
require("node:http").createServer((request, response) => {
  if (request.url === "/ping") pingedAt = performance.now();
  response.writeHead(leads || request.url === "/ping" ? 201 : 503).end();
}).listen(80);`;

// Three clients ask two nodes, so one failover halves the refusals of the standby, and the other doubles them.
it.each(["n1", "n2"])("counts the requests that the failover from %s has cost", async (leader) => {
  const { result, trace } = await runStack(
    `nodes: [{ name: n, count: 2, run: ./n.cjs, env: { ID: "{id}", LEADER: ${leader} } }]
workload: [{ kind: http, target: "http://n", clients: 3, rate: 12/s, until: 30s, steps: [{ request: POST /bookings }] }]
faults: [{ kind: partition, shape: split, groups: [[n1], [n2]], at: 10s, for: 6s }]`,
    { "n.cjs": MEMBER },
  );
  const servedInFourSeconds = [...trace].filter(
    (record) =>
      record.kind === "complete" && record.outcome === "ok" && record.time > 5_000_000 && record.time < 9_000_000,
  );
  expect(servedInFourSeconds.length).toBeGreaterThan(10);
  expect(Math.abs(result.metrics!["unserved"]!.value - servedInFourSeconds.length)).toBeLessThan(7);
});
