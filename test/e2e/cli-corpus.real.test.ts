import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { FindingOrigin } from "../../src/search/findings/shrunk-file.ts";
import { faultlineWarm } from "./in-process.ts";
import { testFolder } from "./run-cli.ts";

const folder = testFolder();
/** Nobody leads within a millisecond, whatever else happens. */
folder.write(
  "late.yaml",
  `name: late
nodes: [{ program: ha-node, count: 3 }]
faults: [{ id: noise, kind: skew, node: n3, offset: 1s, at: 500ms, until: 1s }]
expect: [{ some-of: all, state: { role: leader }, by: 1ms }]
duration: 3s
`,
);
const corpus = join(folder.path, "scenarios/corpus");

/** Changes the one kept file. @returns its text before and after. */
function edit(change: (text: string) => string): { before: string; after: string } {
  const [name = ""] = readdirSync(corpus);
  const before = readFileSync(join(corpus, name), "utf8");
  const after = change(before);
  expect(after).not.toBe(before);
  writeFileSync(join(corpus, name), after);
  return { before, after };
}
const kept = (): string => readFileSync(join(corpus, readdirSync(corpus)[0] ?? ""), "utf8");

describe("faultline corpus", () => {
  it("says what is missing where nothing is kept", async () => {
    const { code, stdout, stderr } = await faultlineWarm(folder.path, ["corpus", "late.yaml"]);
    expect([code, stdout]).toEqual([2, ""]);
    expect(stderr).toContain("late.yaml CORPUS_EMPTY: Found no kept failure.");
    expect(stderr).toContain("faultline shrink --keep");
  });

  it("runs what shrink keeps, as long as it fails as recorded", async () => {
    const shrunk = await faultlineWarm(folder.path, ["shrink", "late.yaml", "--seed", "3", "--keep"]);
    expect(shrunk.stdout).toContain("shrunk 1 → 0 faults");
    expect(shrunk.code).toBe(0);
    expect(readdirSync(corpus)).toHaveLength(1);
    expect((parse(kept()) as { found: FindingOrigin }).found).toMatchObject({
      seed: "3",
      recurs: "8 of 8",
      newSeeds: 3,
    });
    const { code, stdout } = await faultlineWarm(folder.path, ["corpus"]);
    expect(stdout).toMatch(/^✓ open {2}scenarios\/corpus\/\S+\.yaml {2}seed 3, it fails as expect:/);
    expect(stdout).toContain("1 kept failure: 1 open, 0 fixed; all as expected\n");
    expect(code).toBe(0);
  });

  it("is judged in the same way by a run of its folder, and skipped by a sweep", async () => {
    folder.write("scenarios/calm.yaml", "nodes: [{ program: ha-node, count: 3 }]\nduration: 1s\n");
    const run = await faultlineWarm(folder.path, ["run", "scenarios", "--no-report"]);
    expect(run.stdout).toMatch(/kept failure \(open\)[^]*Still fails as recorded/);
    expect(run.code).toBe(0);
    const swept = await faultlineWarm(folder.path, [
      "sweep",
      "scenarios",
      "--seeds",
      "1",
      "--workers",
      "1",
      "--no-report",
    ]);
    expect(swept.stderr).toContain("Skipped 1 kept case");
    expect(swept.code).toBe(0);
  });

  it("writes the version that reproduced a failure, and changes nothing else in its file", async () => {
    const { before, after } = edit(
      (text) => `# Looked at on a Friday.\n${text.replace(/version: .*/, "version: 0.0.0")}`,
    );
    await faultlineWarm(folder.path, ["corpus"]);
    expect(kept()).toBe(after);
    expect((await faultlineWarm(folder.path, ["corpus", "--update"])).code).toBe(0);
    expect(kept()).toBe(`# Looked at on a Friday.\n${before}`);
  });

  it("says in words how a bug has come back", async () => {
    const found = "found: { seed: '1', version: 0.7.0, fingerprint: x, fixedBy: nothing }";
    const text = `nodes: [{ program: ha-node, count: 3 }]\nchecks: [{ never: { role: leader } }]\nduration: 2s\n${found}\n`;
    const { stdout } = await faultlineWarm(folder.path, ["corpus", folder.write("back.yaml", text), "--no-report"]);
    expect(stdout).toMatch(/^ {2}never role=leader failed: n\d .*leader/m);
  });

  it("does not let a failure that was fixed come back", async () => {
    edit((text) => text.replace(/( +)version: .*/, "$&\n$1fixedBy: elections begin in time"));
    const { code, stdout } = await faultlineWarm(folder.path, ["corpus"]);
    expect(stdout).toMatch(
      /^✗ fixed scenarios\/corpus\/\S+\.yaml {2}seed 3\n {2}expected it passes\n {2}observed it fails as /,
    );
    expect(stdout).toContain("It was fixed by: elections begin in time.");
    expect(stdout).toContain("0 open, 1 fixed; 1 not as expected\n");
    expect(code).toBe(1);
    expect((await faultlineWarm(folder.path, ["run", "scenarios", "--no-report"])).code).toBe(1);
  });

  it("takes a fixed failure that passes, and asks what fixed one that passes and is open", async () => {
    edit((text) => text.replace("by: 1ms", "by: 2s").replace(/duration: .*/, "duration: 3s"));
    const fixed = await faultlineWarm(folder.path, ["corpus"]);
    expect([fixed.code, fixed.stdout]).toEqual([
      0,
      expect.stringMatching(/^✓ fixed .*seed 3, it passes, and 3 of 3 new seeds pass\n/),
    ]);
    edit((text) => text.replace(/\n +fixedBy: .*/, ""));
    const open = await faultlineWarm(folder.path, ["corpus"]);
    expect([open.code, open.stdout]).toEqual([1, expect.stringContaining("--fixed-by")]);
  });
});
