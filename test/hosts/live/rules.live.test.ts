// Each rule that opts in to live runs catches a bug on real processes, and passes its fix.
import { createRequire } from "node:module";
import { afterAll, describe, expect, it } from "vitest";
import { requireLiveSupport } from "./support.ts";

interface RuleCase {
  readonly rules: readonly string[];
}
interface Build {
  remove(): void;
}

const require = createRequire(import.meta.url);
const { ruleCases } = require("./rule-cases.mjs") as { ruleCases: RuleCase[] };

describe("a rule that is checked live", { tags: "release" }, () => {
  let build: Promise<Build> | undefined;
  afterAll(async () => (await build)?.remove());

  for (const ruleCase of ruleCases)
    it(`catches its bug: ${ruleCase.rules.join(", ")}`, async (context) => {
      await requireLiveSupport(context);
      const { buildWithBugs, tryCase } = require("./rule-trials.mjs") as {
        buildWithBugs: () => Promise<Build>;
        tryCase: (ruleCase: RuleCase, build: Build) => Promise<string[]>;
      };
      expect(await tryCase(ruleCase, await (build ??= buildWithBugs()))).toEqual([]);
    });
});
