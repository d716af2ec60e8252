import { join } from "node:path";
import { defineScenario, sweep } from "../../src/index.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { shrinkRun } from "../../src/search/sweep/shrink-failures.ts";
import { findListSurvey, listPairSeeds } from "../../src/search/strategies/pairs/pair-seeds.ts";

export interface Settings {
  readonly name?: string;
  readonly env?: Record<string, string>;
  readonly checks?: readonly unknown[];
  readonly count?: number;
  /** Adds a second Redis. */
  readonly hasStore?: boolean;
  readonly date?: string;
  readonly setup?: readonly unknown[];
}

/** A scenario of shop.mjs. A step that is a text is its request. */
export function shop(
  steps: readonly unknown[],
  { name = "shop", env = {}, checks = ["serializable"], count = 2, setup, date, hasStore = false }: Settings = {},
) {
  const written = steps.map((step) => (typeof step === "string" ? { request: step } : step));
  return toLoadedScenario(
    defineScenario({
      name,
      nodes: [
        { name: "cache", program: "redis" },
        ...(hasStore ? [{ name: "store", program: "redis" }] : []),
        { name: "mail", program: "http-stub", config: { routes: { "POST /send": { status: 202 } } } },
        { name: "api", run: join(import.meta.dirname, "shop.mjs"), count, env },
      ],
      workload: [
        { kind: "http", target: "http://api", clients: 1, rounds: 1, steps: written, ...(setup && { setup }) },
      ],
      checks,
      ...(date && { date }),
    } as never),
  );
}

/** Tries the pairs of a scenario, and none of its faults. */
export async function tryPairs(loaded: ReturnType<typeof shop>, shard?: string) {
  const seeds = listPairSeeds([await findListSurvey(loaded)]).join();
  const result = await sweep([loaded], { seeds, plans: "search", shard });
  const reports = Object.values(result.tallies[0]?.pairs ?? {});
  const find = async (index = 0) => {
    const finding = (await shrinkRun({ plan: result.plan, scenarios: [loaded] }, result.failures[index]!))!;
    const [violation] = finding.run.result.verdicts.flatMap((verdict) => verdict.violation ?? []);
    return { ...finding, violation: violation!, comparison: violation!.comparison! };
  };
  return {
    result,
    reports,
    find,
    headlines: result.failures.map(({ headline }) => headline),
    list: result.plan.scenarios[0]!.list!,
  };
}
