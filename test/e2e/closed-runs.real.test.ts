import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { searchPlans } from "../../src/index.ts";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();

/** An example of each folder but the slow `elector`, and two scenarios of which only one has the decoder of their calls. */
const FILES = [
  "cache/stale",
  "checkout/charged-twice",
  "deploy/abrupt",
  "faults/collecting",
  "job-worker/one-worker",
  "lost-answer/jobs",
  "pack/tickets",
  "stack/counter",
  "transfer/lost-update",
].map((name) => resolve(`examples/${name}.yaml`));
FILES.push(
  resolve("test/packs/fixtures/notes/notes.yaml"),
  folder.write(
    "undecoded.yaml",
    `name: undecoded
nodes:
  - { name: notes, run: ./echo.mjs }
  - { name: api, run: ${resolve("test/packs/fixtures/notes/api.mjs")}, after: notes }
workload: [{ kind: http, target: "http://api", until: 1s, steps: [{ request: POST /count }] }]
faults: [{ kind: hold, at: { before: api -> notes write, nth: 2 }, for: 400ms, optional: true }]`,
  ),
);
folder.write("echo.mjs", 'import net from "node:net"; net.createServer((one) => one.resume().end("1")).listen(7100);');

function run(files: readonly string[]): Record<string, unknown> {
  const { stdout } = faultline(folder.path, ["run", ...files, "--no-report", "--reporter", "jsonl"]);
  const lines = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  return Object.fromEntries(
    lines.flatMap(({ scenario, digest, outcome, verdicts }) =>
      digest === undefined ? [] : [[scenario, { digest, outcome, verdicts }]],
    ),
  ) as Record<string, unknown>;
}

describe("a run", () => {
  it(
    "has the same digest and verdicts alone, beside other scenarios, and in reverse order",
    { timeout: 600_000 },
    () => {
      const alone = Object.assign({}, ...FILES.map((file) => run([file]))) as Record<string, unknown>;
      expect(Object.keys(alone)).toHaveLength(FILES.length);
      expect(run(FILES)).toEqual(alone);
      expect(run(FILES.toReversed())).toEqual(alone);
    },
  );
});

describe("a search", () => {
  it("has the same shrunk finding in searchPlans and in faultline explore", async () => {
    const path = resolve("examples/checkout/shop.yaml");
    const { found } = await searchPlans((await loadFile(path))[0]!, { seed: 1 });
    // Without --shrink-for, explore shrinks the single fault of an incident only briefly.
    const flags = ["--seeds", found!.seed, "--bail", "--workers", "1", "--shrink-for", "10m"];
    expect(faultline(folder.path, ["explore", path, ...flags]).code).toBe(1);
    const reports = join(folder.path, "reports/explore-shop");
    const written = parse(readFileSync(join(reports, `${found!.input.name}.yaml`), "utf8")) as {
      found: { scenario: string };
    };
    // The paths of the scenario and the nodes start at the file's folder.
    written.found.scenario = resolve(reports, written.found.scenario);
    expect({ ...written, nodes: [] }).toEqual({ ...found!.input, nodes: [] });
  });
});
