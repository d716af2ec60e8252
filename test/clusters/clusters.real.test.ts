// Small clusters with one bug each. `shown` has a saved finding of each, and `npm run bench:planted` searches for the bugs.
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";
import { recheck } from "../../src/plans/generate-plan.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { expectFirstScreen } from "../explain/first-screen.ts";
import { runFile, type Ran } from "../packs/http/stack.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";
import { FIRST_SCREENS } from "./first-screens.ts";

const BROKEN_RULES = {
  "counted-twice": "counter-adds-up",
  // The lost write of this finding still exists at one node.
  "early-ack": "replicas-agree",
  "lagging-successor": "linearizable",
  "partial-write": "linearizable",
  "stale-backup": "linearizable",
  "unsynced-decision": "bank-balances",
  "wall-clock-lease": "linearizable",
  "zombie-delete": "set-complete",
};

const load = async (path: string) => (await loadFile(`test/clusters/${path}.yaml`))[0]!;

function withFix(loaded: LoadedScenario): LoadedScenario {
  const nodes = loaded.input.nodes.map((group) => ({ ...group, env: { ...(group.env as object), FIXED: "1" } }));
  return recheck(loaded, { ...loaded.input, nodes });
}

describe.each(Object.entries(BROKEN_RULES))("%s", (name, rule) => {
  const canRun = IS_SUPPORTED || !readFileSync(`test/clusters/${name}.yaml`, "utf8").includes("command");

  describe.runIf(canRun)("its saved finding", () => {
    let run: Ran;
    beforeAll(async () => {
      run = await runFile(`test/clusters/shown/${name}.yaml`);
    });

    it(`breaks ${rule}, but not after the fix`, async () => {
      expect(run.result.verdicts.find(({ checker }) => checker === rule)?.verdict).toBe("violated");
      const fixed = withFix(await load(`shown/${name}`));
      expect((await runScenario(fixed, { seed: "1" })).result.outcome).toBe("holds");
    });

    it("has its faults, nodes and operations on the first screen, and no others", async () => {
      expect(run.outcome).toBe("violated");
      await expectFirstScreen(run, FIRST_SCREENS[name]!);
    });
  });
});

// Later versions have no such bug, so FAULTLINE_COMMANDS must name this one.
it.runIf(process.env["FAULTLINE_COMMANDS"]?.includes("3.4.16"))(
  "the first screen of etcd 3.4.16 has the write that was not synced",
  async () => {
    await expectFirstScreen(await runFile("reports/samples/etcd-lost-write/etcd-lost-write.yaml", "7"), {
      faults: ["crash"],
      operations: ["etcd write # ✓", "etcd write # ✓", "etcd read #, not #"],
      says: [/its last sync was at .*, before the write arrived, and it loses \d+ unsynced bytes/],
    });
  },
);
