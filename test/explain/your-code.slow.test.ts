import { join } from "node:path";
import { expect, it } from "vitest";
import { programFiles } from "../sim/node/loader/hosted-world.ts";
import { explainFailure } from "./screen.ts";

const STORE = `require("node:http").createServer((_, response) => response.writeHead(503).end()).listen(80);`;
const serve = (work: string): string =>
  `require("node:http").createServer(async (_, response) => { await ${work}; response.writeHead(500).end(); }).listen(80);`;

function explain(entry: string, files: Readonly<Record<string, string>>) {
  const folder = programFiles({ "store.js": STORE, ...files });
  const nodes = [
    { name: "store", run: join(folder, "store.js") },
    { name: "api", run: join(folder, entry) },
  ];
  const workload = [{ kind: "http", target: "http://api", rounds: 1, steps: [{ request: "GET /", expect: 200 }] }];
  return explainFailure({ name: "code", nodes, workload });
}

it("shows the project's line for a package that makes its calls in many ways", async () => {
  const { excerpts } = await explain("api.js", {
    "api.js": serve(`require("patient").wait()`),
    "node_modules/patient/index.js": `exports.wait = async () => {\n${'await fetch("http://store/");\n'.repeat(8)}};`,
  });
  expect(excerpts.map(({ file }) => file)).toEqual([expect.stringMatching(/\/api\.js$/)]);
});

const CHUNK = ".next/standalone/.next/server/[root].js";
const BUILD = { [CHUNK]: `${serve('fetch("http://store/")')}\n//# sourceMappingURL=%5Broot%5D.js.map` };

it("finds the source map that a standalone build has left behind", async () => {
  const map = { version: 3, sources: ["../../route.ts"], names: [], mappings: "AAEA" };
  const { screen } = await explain(CHUNK, {
    ...BUILD,
    ".next/server/[root].js.map": JSON.stringify({ version: 3, sections: [{ offset: { line: 0, column: 0 }, map }] }),
    "route.ts": "\n\nawait load();\n",
  });
  expect(screen).toContain("route.ts:3");
  expect(screen).not.toContain("source map");
});

it("says that a source map is missing", async () => {
  expect((await explain(CHUNK, BUILD)).screen).toMatch(/the source map of \S+\[root\]\.js.* is missing/);
});
