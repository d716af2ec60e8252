import { describe, expect, it } from "vitest";
import { project } from "./project.ts";

const { run } = project({
  "package.json": '{ "type": "module" }',
  // The standby connects to the primary, which answers a request once the standby has echoed it.
  "member.js": `
    import { createServer } from "node:http";
    import * as net from "node:net";
    const { PRIMARY, FAILS } = process.env;
    const waiting = [];
    let standby;
    if (PRIMARY) {
      const link = net.connect(81, PRIMARY, () => console.log("following"));
      link.pipe(link);
    } else {
      net.createServer((link) => (standby = link.on("data", () => waiting.splice(0).forEach((end) => end(200))))).listen(81);
      createServer((_, response) => {
        const end = (status) => response.headersSent || response.writeHead(status).end();
        const isBroken = FAILS && performance.now() > 1200;
        if (isBroken && FAILS === "at once") return end(500);
        if (!isBroken) waiting.push(end);
        standby.write("x");
        setTimeout(end, 300, 500);
      }).listen(80);
    }`,
  "other.js": "setInterval(() => {}, 100);",
});

describe("a request that fails at a member of a cluster", () => {
  it.each([
    ["is excused by a pause of the standby", "", "kind: pause, node: standby", "holds"],
    ["is excused by a cut from the standby", "", "kind: partition, shape: isolate, node: standby", "holds"],
    ["is not excused by a fault outside the cluster", "late", "kind: pause, node: other", "violated"],
    ["is not excused if it fails at once with a 500", "at once", "kind: pause, node: standby", "violated"],
  ])("%s", async (_, fails, fault, outcome) => {
    const { result } = await run(`
      nodes:
        - { name: primary, run: ./member.js, env: { FAILS: "${fails}" } }
        - { name: standby, run: ./member.js, env: { PRIMARY: primary }, after: primary, ready: following }
        - { name: other, run: ./other.js }
      workload:
        - { kind: http, target: "http://primary", after: standby, until: 2s, rate: 10/s, steps: [{ request: PUT /, expect: 200 }] }
      faults: [{ ${fault}, at: 1s, for: 2s, optional: true }]
      duration: 5s`);
    expect(result.counts.ok).toBeLessThan(result.counts.operations);
    expect(result.outcome).toBe(outcome);
  });
});
