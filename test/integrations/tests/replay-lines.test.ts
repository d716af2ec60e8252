import { describe, expect, it } from "vitest";
import { replayLines } from "../../../src/integrations/tests/replay-lines.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { split } from "../vitest/bully.ts";

describe("the lines that run a failure again", () => {
  it("name the test as a pattern that a shell takes as it is", () => {
    const line = (name: string): string | undefined =>
      replayLines({ test: { file: "test/a b.test.ts", name }, variable: "FAULTLINE_SEED=7" })[0];
    expect(line("holds")).toBe('replay  npx faultline env FAULTLINE_SEED=7 npx vitest run "test/a b.test.ts" -t holds');
    expect(line("keeps one leader")).toMatch(/ -t "keeps one leader"$/);
    expect(line("holds (always)")).toMatch(/ -t "holds \\\(always\\\)"$/);
    expect(line("it's $5")).toMatch(/ -t "it's \\u00245"$/);
  });

  it("have no character that sh, cmd or PowerShell reads within double quotes", () => {
    const name = 'takes "100%" of `a|b` in C:\\, now!';
    const [line = ""] = replayLines({ test: { file: "a.test.ts", name }, variable: "FAULTLINE_SEED=7" });
    const [, pattern = ""] = / -t "([^"$`%!|]*)"$/.exec(line) ?? [];
    expect(name).toMatch(new RegExp(`^${pattern}$`));
  });

  it("ask the runner that the test is of", () => {
    const line = (runner: "jest" | "node:test"): string | undefined =>
      replayLines({ test: { file: "a.test.mjs", name: "one (of two)", runner }, variable: "FAULTLINE_SEED=7" })[0];
    expect(line("jest")).toBe(
      'replay  npx faultline env FAULTLINE_SEED=7 NODE_OPTIONS=--experimental-vm-modules npx jest a.test.mjs -t "one \\(of two\\)"',
    );
    expect(line("node:test")).toBe(
      'replay  npx faultline env FAULTLINE_SEED=7 node --test --test-name-pattern="one \\(of two\\)" a.test.mjs',
    );
  });

  it("name the command line too where the scenario is a file", () => {
    const loaded = { ...toLoadedScenario(split), source: { path: "scenarios/split.yaml", sha256: "" } };
    expect(
      replayLines({ test: { file: "a.test.ts", name: "holds" }, variable: "FAULTLINE_SEED=7", loaded, seed: "7" }),
    ).toEqual([
      "replay  npx faultline env FAULTLINE_SEED=7 npx vitest run a.test.ts -t holds",
      "        npx faultline run scenarios/split.yaml --seed 7",
    ]);
  });
});
