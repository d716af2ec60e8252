import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { recheck } from "../../src/runner/plans/generate-plan.ts";
import { sweep } from "../../src/search/sweep/sweep.ts";
import { IS_SUPPORTED } from "../packs/threaded/installed.ts";

// `node test/clusters/measure.mjs` makes the whole searches. These are seeds at which they find each bug.
const FOUND = JSON.parse(readFileSync("test/clusters/found.json", "utf8")) as Record<string, [string, string]>;

/** A change of the simulator moves the timing of a seed. The same run of other series plays the same tactic, and stands in for it. */
function listSeeds(first: string): string {
  const number = /\d+$/.exec(first)![0];
  return [first, ...Array.from({ length: 20 }, (_, i) => `again${i}-${number}`)].join();
}

describe.each(Object.entries(FOUND))("a search of %s that names no fault", (name, [first, rule]) => {
  const file = `test/clusters/${name}.yaml`;
  it.runIf(IS_SUPPORTED || !readFileSync(file, "utf8").includes("command"))(
    `breaks ${rule}, but not after the fix`,
    async () => {
      const loaded = (await loadFile(file))[0]!;
      const nodes = loaded.input.nodes.map((group) => ({ ...group, env: { ...(group.env as object), FIXED: "1" } }));
      const { failures } = await sweep([loaded], { seeds: listSeeds(first), plans: "search", bail: 1 });
      expect(failures.map(({ what }) => what[0])).toEqual([rule]);
      const { seed } = failures[0]!;
      const fixed = await sweep([recheck(loaded, { ...loaded.input, nodes })], { seeds: seed, plans: "search" });
      expect(fixed.tallies[0]?.outcomes).toEqual({ holds: 1 });
    },
  );
});
