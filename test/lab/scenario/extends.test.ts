import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { loadFile, scenarioFiles } from "../../../src/cli/scenario-files.ts";
import { filesBehind } from "../../../src/runner/files/files-behind.ts";
import { runScenario } from "../../../src/examine/examine.ts";

const root = realpathSync(mkdtempSync(join(tmpdir(), "faultline-extends-")));
afterAll(() => rmSync(root, { recursive: true }));

const BASE = `name: shop
about: The whole shop.
nodes:
  - { name: pay, program: http-stub, config: { routes: { GET /a: { status: 200, takes: 1s }, GET /b: {} } } }
  - { name: api, run: ./api.js, restart: always, env: [A=1, B=2] }
network: { latency: { uniform: { min: 1ms, max: 2ms } }, loss: 1% }
faults: [{ kind: kill, node: api, at: 1s, for: 1s }]
duration: 3s
`;
const EXTENDS = "extends: ../shop.yaml\n";

function write(variant: string, files: Record<string, string> = {}) {
  const folder = mkdtempSync(join(root, "case-"));
  const all = { "shop.yaml": BASE, "api.js": "setInterval(() => {}, 1e3);", "cases/slow.yaml": variant, ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const file = join(folder, "cases/slow.yaml");
  return { folder, file, load: async () => (await loadFile(file))[0]! };
}

it("merges nodes by name, and replaces other lists", async () => {
  const { input } = await write(`${EXTENDS}nodes:
  - { name: cache, program: redis }
  - { name: api, count: 2, restart: null, env: { B: 007 } }
  - { name: pay, config: { routes: { GET /a: { status: 503 }, GET /b: null } } }
network: { latency: { logNormal: { median: 2ms, p99: 9ms } } }
faults: []`).load();
  expect(input).toEqual({
    name: "slow",
    nodes: [
      { name: "pay", program: "http-stub", config: { routes: { "GET /a": { status: 503, takes: "1s" } } } },
      { name: "api", run: expect.stringContaining("api.js"), count: 2, env: { A: "1", B: "007" } },
      { name: "cache", program: "redis" },
    ],
    network: { latency: { logNormal: { median: "2ms", p99: "9ms" } }, loss: "1%" },
    faults: [],
    duration: "3s",
  });
});

it("replaces a node by one of another kind", async () => {
  const { input } = await write(`${EXTENDS}nodes: [{ name: api, program: redis }]`).load();
  expect(input.nodes[1]).toEqual({ name: "api", program: "redis" });
});

it("changes a group without a name, and adds one with another program", async () => {
  const files = { "shop.yaml": "nodes: [{ program: ha-node, count: 3 }]\nduration: 1s" };
  const { input } = await write(`${EXTENDS}nodes: [{ program: redis }, { count: 5 }]`, files).load();
  expect(input.nodes).toEqual([{ program: "ha-node", count: 5 }, { program: "redis" }]);
});

it("starts each path at the file that has it, through a chain", async () => {
  const { folder, load } = write("extends: ../db/with-db.yaml\nnodes: [{ name: api, envFile: ./slow.env }]", {
    "db/with-db.yaml": `${EXTENDS}nodes: [{ name: db, program: postgres, config: { init: ./schema.sql } }]`,
    "db/schema.sql": "",
    "cases/slow.env": "C=3",
  });
  const [, api, db] = (await load()).input.nodes;
  expect(resolve(api!.run!)).toBe(join(folder, "api.js"));
  expect(resolve(api!.envFile as string)).toBe(join(folder, "cases/slow.env"));
  expect(resolve(db!.config!["init"] as string)).toBe(join(folder, "db/schema.sql"));
});

it("gives a result that runs again without either file", async () => {
  const { folder, file, load } = write(`${EXTENDS}duration: 4s`);
  const { result } = await runScenario(await load(), { seed: 1 });
  for (const path of [file, join(folder, "shop.yaml")]) rmSync(path);
  expect((await runScenario(result.scenario as never, { seed: 1 })).result.digest).toBe(result.digest);
});

it.each([
  ["its own value", `${EXTENDS}nodes:\n  - { name: api, count: many }`, BASE, /slow\.yaml:3:25/],
  [
    "an inherited value of a changed node",
    `${EXTENDS}nodes: [{ name: api, count: 2 }]`,
    BASE.replace("always", "often"),
    /shop\.yaml:5:42/,
  ],
  ["an inherited file", EXTENDS, BASE.replace("api.js", "gone.js"), /shop\.yaml:5:23.*gone\.js not found/s],
  ["a syntax error in the base", EXTENDS, "nodes: [\n", /shop\.yaml:\d+:\d+.*SCENARIO_SYNTAX/s],
  ["a mistyped node", `${EXTENDS}nodes: [{ name: apy, count: 2 }]`, BASE, /slow\.yaml:2:17.*Did you mean "api"/s],
  ["a missing base", "extends: ./shop.yaml", BASE, /slow\.yaml:1:10.*shop\.yaml not found/s],
  ["several bases", "extends: [a.yaml, b.yaml]", BASE, /one YAML or JSON file/],
  ["a base that is no scenario", EXTENDS, "- 1", /is no scenario/],
  [
    "a cycle",
    EXTENDS,
    "extends: ./cases/slow.yaml",
    /shop\.yaml:1:10.*extends itself: .*slow\.yaml → .*shop\.yaml → .*slow\.yaml/s,
  ],
])("points at %s", async (_, variant, base, message) => {
  await expect(write(variant, { "shop.yaml": base }).load()).rejects.toThrow(message);
});

it("is found in a folder, unlike a tsconfig.json, and is watched with its base", () => {
  const { folder, file } = write(`${EXTENDS}strict: true`, {
    "cases/other.json": '{ "extends": "../settings.json" }',
    "cases/third.json": '{ "extends": "@tsconfig/node20/tsconfig.json" }',
    "settings.json": "{}",
  });
  expect(scenarioFiles([join(folder, "cases")]).map((path) => basename(path))).toEqual(["slow.yaml"]);
  expect(filesBehind([file])).toEqual(expect.arrayContaining([join(folder, "shop.yaml"), join(folder, "api.js")]));
});
