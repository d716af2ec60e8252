import { join } from "node:path";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { runScenario } from "../../src/examine/examine.ts";
import type { RunResult } from "../../src/results/result.ts";
import type { Trace } from "../../src/trace/trace.ts";

export const SHOP = join(import.meta.dirname, "shop/shop.yaml");

/** An explained run of two services and Redis, which charges one order twice. */
export async function runShop(): Promise<{ result: RunResult; trace: Trace }> {
  const [loaded] = await loadFile(SHOP);
  const { result, trace } = await explainRun(await runScenario(loaded!, { seed: "1", keepTrace: true }));
  return { result, trace: trace! };
}
