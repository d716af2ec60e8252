// Small clusters with one bug each. `shown` has a saved finding of each, and `node test/clusters/measure.mjs` measures the searches.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";
import { recheck } from "../../src/runner/plans/generate-plan.ts";
import { runScenario } from "../../src/runner/run-scenario.ts";
import { sweep } from "../../src/search/sweep/sweep.ts";
import { IS_SUPPORTED } from "../packs/threaded/installed.ts";

const BROKEN_RULES = {
  "counted-twice": "counter-adds-up",
  "early-ack": "set-complete",
  "lagging-successor": "linearizable",
  "partial-write": "linearizable",
  "stale-backup": "linearizable",
  "unsynced-decision": "bank-balances",
  "wall-clock-lease": "linearizable",
  "zombie-delete": "set-complete",
};
/** In this saved finding, the lost write still exists at one node. */
const RULES_OF_SAVED: Record<string, string> = { ...BROKEN_RULES, "early-ack": "replicas-agree" };
const SEARCH_MS = 900_000;

const load = async (path: string) => (await loadFile(`test/clusters/${path}.yaml`))[0]!;

function withFix(loaded: LoadedScenario): LoadedScenario {
  const nodes = loaded.input.nodes.map((group) => ({ ...group, env: { ...(group.env as object), FIXED: "1" } }));
  return recheck(loaded, { ...loaded.input, nodes });
}

describe.each(Object.entries(BROKEN_RULES))("%s", (name, rule) => {
  const canRun = IS_SUPPORTED || !readFileSync(`test/clusters/${name}.yaml`, "utf8").includes("command");

  it.runIf(canRun)(`breaks ${RULES_OF_SAVED[name]!} in its saved finding, but not after the fix`, async () => {
    const saved = await load(`shown/${name}`);
    const { verdicts } = (await runScenario(saved, { seed: "1" })).result;
    expect(verdicts.find(({ checker }) => checker === RULES_OF_SAVED[name])?.verdict).toBe("violated");
    expect((await runScenario(withFix(saved), { seed: "1" })).result.outcome).toBe("holds");
  });

  it.runIf(canRun)(
    `breaks ${rule} in a search that names no fault, but not after the fix`,
    { tags: "release", timeout: SEARCH_MS },
    async () => {
      const loaded = await load(name);
      const { failures } = await sweep([loaded], { seeds: "1..200", plans: "search", bail: 1 });
      expect(failures.map(({ what }) => what[0])).toEqual([rule]);
      const fixed = await sweep([withFix(loaded)], { seeds: failures[0]!.seed, plans: "search" });
      expect(fixed.tallies[0]?.outcomes).toEqual({ holds: 1 });
    },
  );
});
