// A server that opens its port before it can serve.
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { createInit } from "./run-init.ts";

const init = createInit();

function initServer(statuses: { early: number; late: number }, keys = "") {
  const server = `let status = ${statuses.early};
setTimeout(() => (status = ${statuses.late}), 3500);
require("node:http").createServer((_, answer) => answer.writeHead(status).end()).listen(3000);`;
  const compose = `services: { web: { build: ., ports: ["3000"]${keys} } }`;
  const dockerfile = 'FROM node\nCOPY . .\nCMD ["node", "server.js"]';
  return init({ "server.js": server, "compose.yaml": compose, Dockerfile: dockerfile }, []);
}

describe("a server that listens before it serves", () => {
  it.each([
    [503, 200, { request: "GET /" }],
    [404, 302, { request: "GET /" }],
    [503, 401, "6s"],
    [404, 404, undefined],
    [200, 200, undefined],
  ])("gets the ready for %d and then %d", async (early, late, ready) => {
    const { nodes, stdout } = await initServer({ early, late });
    expect((nodes["web"] as { ready?: unknown }).ready).toEqual(ready);
    expect(stdout).not.toContain("✗");
  });

  it("gets the health check of Compose", async () => {
    const keys = ", healthcheck: { test: 'curl -f http://localhost:3000/up || exit 1' }";
    const { nodes, stdout } = await initServer({ early: 503, late: 200 }, keys);
    expect(nodes["web"]).toMatchObject({ ready: { request: "GET /up" } });
    expect(stdout).toContain("✓ web answers GET /up with 200");
  });

  it("is reported if that check never passes", async () => {
    const keys = ", healthcheck: { test: [CMD, wget, 'localhost:3000/up'] }";
    const { stdout, code } = await initServer({ early: 503, late: 503 }, keys);
    expect(stdout).toMatch(/GET \/up on port 3000 last got 503[^]*init could not start the service\.\n$/);
    expect(code).toBe(0);
  });

  it("gets a hint in a scenario without ready", async () => {
    const { folder, paths } = await initServer({ early: 503, late: 200 });
    const path = paths[0]!;
    writeFileSync(path, readFileSync(path, "utf8").replace(/^ +ready: .*\n|^incidents: .*\n/gm, ""));
    const { stdout } = await faultlineInProcess(folder, ["run", "--no-report"]);
    expect(stdout).toContain("web had only just opened its port. If it listens before it can serve, give it ready:");
  });
});
