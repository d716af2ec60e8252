import { existsSync, mkdtempSync, readdirSync, readFileSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { listSources } from "./bundle.ts";
import { faultline, testFolder } from "./run-cli.ts";

/** Parts of the package that a run of its own programs has no use for. Every start would compile them. */
const UNUSED = [
  "sim/node/api/",
  "src/live/",
  "programs/lua/",
  "programs/redis/server.ts",
  "programs/pos-adapter/",
  "sim/node/loader/hosted-program.ts",
  "sim/node/loader/modules.ts",
  "report/suite/",
  "report/write-report.ts",
  "-library.cjs",
  "packs/command/",
  "packs/component-rules/receipts/pack.ts",
  "packs/http/",
  "packs/maelstrom/",
  "packs/smtp/",
  "packs/stores/",
  "packs/workloads/",
  "hosts/",
  "search/sweep",
  "runner/verify.ts",
  "lab/run/spinning.ts",
  "integrations/",
  "output/html.ts",
  "output/junit.ts",
  "cli/sweep",
  "output/results/",
  "output/sweep",
  "output/console/sweep",
  "node_modules/jiti/",
  "node_modules/fast-check/",
  "node_modules/yargs/",
];

const folder = testFolder();
folder.write("small.yaml", "name: small\nnodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n");

/** Every script that a command loads, as Node's own coverage lists them. */
function scriptsOf(args: readonly string[]): readonly string[] {
  const coverage = mkdtempSync(join(folder.path, "coverage-"));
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
  expect(files.length).toBeLessThan(60);
  const scripts = files.flatMap(listSources);
  expect(scripts.some((url) => url.endsWith("programs/ha-node/ha-node.ts"))).toBe(true);
  expect(scripts.filter((url) => UNUSED.some((part) => url.includes(part)))).toEqual([]);
});

it("suggests the names of packs that a small run would not load", () => {
  folder.write("typo.yaml", "nodes: [{ program: ha-node }]\nfaults: [{ kind: postgres-slw, at: 1s }]\nduration: 2s\n");
  const { code, stderr } = faultline(folder.path, ["run", "typo.yaml"]);
  expect(code).toBe(2);
  expect(stderr).toContain('Did you mean "postgres-slow"?');
});

it("judges by a rule of another pack as it does with all packs", () => {
  folder.write("listed.yaml", "nodes: [{ program: ha-node }]\nchecks: [no-lost-receipt]\nduration: 1s\n");
  const { stdout } = faultline(folder.path, ["run", "listed.yaml", "--no-report", "--json"]);
  const { verdicts } = JSON.parse(stdout) as { verdicts: { checker: string }[] };
  expect(verdicts.map(({ checker }) => checker)).toContain("no-lost-receipt");
});

describe("the bytecode of the package's own chunks", () => {
  const runWith = (home: string, env = {}): string => {
    const args = ["run", "small.yaml", "--seed", "1", "--no-report", "--json"];
    const { code, stdout, stderr } = faultline(folder.path, args, { XDG_CACHE_HOME: join(folder.path, home), ...env });
    expect(code, stderr).toBe(0);
    return (JSON.parse(stdout) as { digest: string }).digest;
  };
  const readEntries = (home: string): Map<string, string> => {
    const cache = join(folder.path, home, "faultline/chunks");
    return new Map(
      readdirSync(cache).map((name) => [join(cache, name), readFileSync(join(cache, name), "base64url").slice(0, 16)]),
    );
  };

  it("is saved once, replaced if it is damaged, and changes no digest", () => {
    const digest = runWith("cache");
    const saved = readEntries("cache");
    expect(saved.size).toBeGreaterThan(0);
    expect(runWith("cache")).toBe(digest);
    // Each entry begins with a random number, so one that was written again differs.
    expect(readEntries("cache")).toEqual(saved);

    for (const path of saved.keys()) truncateSync(path, 1_000);
    expect(runWith("cache")).toBe(digest);
    for (const path of saved.keys()) expect(statSync(path).size).toBeGreaterThan(1_000);
  });

  it("is not kept with FAULTLINE_CODE_CACHE=off", () => {
    runWith("no-cache", { FAULTLINE_CODE_CACHE: "off" });
    expect(existsSync(join(folder.path, "no-cache"))).toBe(false);
  });
});
