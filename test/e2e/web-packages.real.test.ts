import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, describe, expect, it } from "vitest";
import { hostedProgram } from "../../src/sim/node/loader/start-process.ts";
import { hostedWorld } from "../sim/node/api/hosts.ts";
import { emptyProject, isUnreachable, linkPackages, type Ended } from "./npm.ts";
import { faultline, testFolder } from "./run-cli.ts";

const INSTALL_MS = 600_000;

const folder = testFolder();
let project = "";
let installed: Ended;

beforeAll(() => {
  project = emptyProject(join(folder.path, "web"));
  installed = linkPackages(project, "web-packages");
  cpSync("test/e2e/web-packages", project, { recursive: true });
}, INSTALL_MS);

beforeEach((context) => {
  context.skip(isUnreachable(installed), installed.text);
  expect(installed.code, installed.text).toBe(0);
});

/** Runs a file on two nodes for 5 s: `n1` serves, `n2` asks. */
async function runFile(file: string): Promise<{ readonly printed: readonly string[]; readonly digest: string }> {
  const nodes = ["n1", "n2"].map((id) => {
    const program = hostedProgram({ file: join(project, file), name: "web", env: { ID: "{id}" } });
    return [id, (node: Parameters<typeof program.start>[0]): unknown => program.start(node, {})] as const;
  });
  const world = hostedWorld(Object.fromEntries(nodes));
  await world.run(5_000);
  for (const { error } of world.cluster.errors) throw error;
  const lines = world.records("point").filter(({ name }) => name === "stdout" || name === "stderr");
  return { digest: world.digest, printed: lines.map(({ fields }) => String(fields["text"])) };
}

it.each([
  [
    "express.mjs",
    [
      "long 50000",
      'file {"name":"a.txt","bytes":7}',
      'static import compression from "compression";',
      "late late",
      "none 404",
    ],
  ],
  [
    "fastify.mjs",
    ["ordered { ordered: 2 }", "refused ERR_BAD_REQUEST", "closed ECONNREFUSED ENOTFOUND", "late ECONNABORTED"],
  ],
  [
    "clients.mjs",
    [
      "got { url: '/busy' }",
      "node-fetch { url: '/node-fetch' }",
      "undici { url: '/undici' }",
      "pool 200 200 200",
      "closed ECONNREFUSED",
    ],
  ],
  ["sockets.mjs", ["ws echo hello", "socket.io 42"]],
  ["small-servers.mjs", ["hono me", 'koa {"path":"/a"}', "supertest { path: '/b' }"]],
])("%s runs on simulated nodes with its packages as they are published", async (file, printed) => {
  const seen = await runFile(file);
  expect(seen.printed).toEqual(printed);
  // Also when modules were loaded before.
  expect(await runFile(file)).toEqual(seen);
});

/** The runs of one command. Each has nodes that start one after the other, and each node has its steps. */
const ORDERS = {
  "the package, then fetch on another node": [[["package"], ["fetch"]]],
  "the package, then fetch on the same node": [[["package", "fetch"]]],
  "the package, then fetch in another run": [[["package"]], [["fetch"]]],
  "fetch, then the package, in each of these ways": [
    [["fetch", "package"], ["package"], ["fetch"]],
    [["package", "fetch"]],
  ],
};

// Node.js loads its own undici once, so each order needs a new process.
describe.each([{ name: "undici" }, { name: "undici-6" }, { name: "undici-8" }])(
  "the built-in fetch works beside the package $name",
  ({ name }) => {
    const steps: Record<string, string> = {
      package: `assert.equal(await (await (await import("${name}")).request("http://api/ping")).body.text(), "pong");`,
      fetch: 'assert.equal(await (await fetch("http://api/ping")).text(), "pong");',
    };

    it.each(Object.entries(ORDERS))("%s", (order, runs) => {
      const cases = join(project, `${name} ${order}`);
      mkdirSync(cases, { recursive: true });
      const files = runs.map((programs, run) => {
        const nodes = programs.map((program, i) => {
          const file = `${program.join("-")}.mjs`;
          const lines = ['import assert from "node:assert";', ...program.map((step) => steps[step])];
          writeFileSync(join(cases, file), lines.join("\n"));
          return { name: `step${i}`, run: `./${file}`, after: i === 0 ? "api" : `step${i - 1}` };
        });
        const api = { name: "api", program: "http-stub", config: { routes: { "GET /ping": { body: "pong" } } } };
        writeFileSync(join(cases, `run${run}.json`), JSON.stringify({ nodes: [api, ...nodes], duration: "30s" }));
        return `run${run}.json`;
      });
      const { code, stdout, stderr } = faultline(cases, ["run", ...files, "--no-report", "--workers", "1"]);
      expect(code, stdout + stderr).toBe(0);
    });
  },
);
