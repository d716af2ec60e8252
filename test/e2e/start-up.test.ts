import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultline, testFolder } from "./run-cli.ts";

/** Parts of the package that a run of its own programs has no use for. Each module costs about 1 ms of every start. */
const UNUSED = [
  ...[
    "sim/node/api/",
    "system/live/",
    "system/lua/",
    "system/programs/redis/server.js",
    "system/programs/pos-adapter/",
  ],
  ...[
    "sim/node/loader/hosted-program.js",
    "sim/node/loader/modules.js",
    "lab/report/page/runs-page.js",
    "lab/report/write-report.js",
    "lab/report/picture/overview-thread.js",
    "lab/explore/sweep",
    "lab/run/verify.js",
    "lab/run/spinning.js",
  ],
  ...["integrations/", "cli/reporters/html.js", "cli/reporters/junit.js", "cli/sweep"],
  ...["node_modules/jiti/", "node_modules/fast-check/", "node_modules/acorn/"],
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
  const scripts = scriptsOf(["run", "small.yaml", "--no-report"]);
  expect(scripts.some((url) => url.endsWith("system/programs/ha-node/ha-node.js"))).toBe(true);
  expect(scripts.filter((url) => UNUSED.some((part) => url.includes(`/${part}`)))).toEqual([]);
});
