import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { listSources } from "./bundle.ts";
import { faultline, testFolder } from "./run-cli.ts";

/** Parts of the package that a run of its own programs has no use for. Every start would compile them. */
const UNUSED = [
  "sim/node/api/",
  "system/live/",
  "system/lua/",
  "system/programs/redis/server.ts",
  "system/programs/pos-adapter/",
  "sim/node/loader/hosted-program.ts",
  "sim/node/loader/modules.ts",
  "report/page/runs-page.ts",
  "report/write-report.ts",
  "node_modules/d3-node/",
  "search/sweep",
  "runner/verify.ts",
  "lab/run/spinning.ts",
  "integrations/",
  "cli/reporters/html.ts",
  "cli/reporters/junit.ts",
  "cli/sweep",
  "node_modules/jiti/",
  "node_modules/fast-check/",
  "node_modules/acorn/",
  "node_modules/yargs/",
  "node_modules/tinyglobby/",
];

const folder = testFolder();
folder.write("small.yaml", "name: small\nnodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n");

/** Every script that a command loads, as Node's own coverage lists them. */
function scriptsOf(args: readonly string[]): readonly string[] {
  const coverage = join(folder.path, "coverage");
  const { code, stderr } = faultline(folder.path, args, { NODE_V8_COVERAGE: coverage });
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  return readdirSync(coverage).flatMap((file) => {
    const { result } = JSON.parse(readFileSync(join(coverage, file), "utf8")) as { result: { url: string }[] };
    return result.map(({ url }) => url);
  });
}

it("loads for a small run only what it needs", () => {
  const files = scriptsOf(["run", "small.yaml", "--no-report"]).filter((url) => url.startsWith("file:"));
  // Each file costs about 1 ms.
  expect(files.length).toBeLessThan(100);
  const scripts = files.flatMap(listSources);
  expect(scripts.some((url) => url.endsWith("system/programs/ha-node/ha-node.ts"))).toBe(true);
  expect(scripts.filter((url) => UNUSED.some((part) => url.includes(part)))).toEqual([]);
});
