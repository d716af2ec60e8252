// The tactics that hold a protected write back across a takeover.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { SHARES } from "../../src/search/strategies/shares.ts";
import { pickFamily } from "../../src/search/strategies/sites/families.ts";
import { SiteSearch } from "../../src/search/strategies/sites/site-search.ts";

const PROGRAMS = join(import.meta.dirname, "../verdicts/metamorphic/programs");

/** Makes the first run of a search that belongs to a tactic. */
async function runTactic(bug: string, family: string, { firstRun }: { firstRun: number }, scale = 1) {
  const loaded = toLoadedScenario({
    name: "tokens",
    nodes: [
      { name: "redis", program: "redis" },
      { name: "store", run: join(PROGRAMS, "token-store.mjs"), env: { BUG: bug, REFUSAL: 200 } },
      { name: "w", count: 2, run: join(PROGRAMS, "holder.mjs"), env: { SHAPE: "fence", SCALE: scale } },
    ],
    duration: "4s",
  });
  const search = new SiteSearch(loaded, (await surveyScenario(loaded)).survey);
  const seeds = Array.from({ length: 100 }, (_, i) => String(i + 1));
  const isDue = (run: ReturnType<typeof pickFamily>) => run.family === family && run.turn === firstRun;
  const seed = seeds.find((one) => isDue(pickFamily(one, search.space)))!;
  const { result, hits } = await search.run({ seed }, { isVaried: true });
  const { verdict, violation } = result.verdicts.find(({ checker }) => checker === "no-stale-token")!;
  return { kinds: hits.map(({ fault }) => fault.kind), verdict, headline: violation?.headline };
}

const ACCEPTED = "store accepted a write with a stale fencing token";

describe("a write that is held across a takeover", () => {
  it("shows a resource that checks no token", async () => {
    expect(await runTactic("yes", "delays", SHARES.staleWrite)).toMatchObject({ kinds: ["hold"], headline: ACCEPTED });
  });

  it("arrives although the takeover takes longer than an idle connection lasts", async () => {
    const run = await runTactic("yes", "delays", SHARES.staleWrite, 3);
    expect(run).toMatchObject({ kinds: ["hold", "reset"], headline: ACCEPTED });
  });

  it("shows a resource that forgets its highest token in a restart", async () => {
    const run = await runTactic("forgets", "kills", SHARES.staleWriteAfterRestart);
    expect(run).toMatchObject({ kinds: ["hold", "reset", "kill"], headline: ACCEPTED });
  });

  it("passes a resource that refuses it in the body of a success", async () => {
    const run = await runTactic("", "kills", SHARES.staleWriteAfterRestart);
    expect(run).toMatchObject({ kinds: ["hold", "reset", "kill"], verdict: "holds" });
  });
});
