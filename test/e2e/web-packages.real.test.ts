import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, it } from "vitest";
import { hostedProgram } from "../../src/sim/node/loader/start-process.ts";
import { hostedWorld } from "../sim/node/api/hosts.ts";
import { emptyProject, isUnreachable, linkPackages, type Ended } from "./npm.ts";
import { testFolder } from "./run-cli.ts";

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
