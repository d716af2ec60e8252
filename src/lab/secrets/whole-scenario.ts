import { existsSync, readFileSync } from "node:fs";
import { ScenarioError } from "../scenario/problems.ts";
import { decodeText } from "../scenario/decode-text.ts";
import { fileKind } from "../scenario/load-kinds.ts";
import { hashWholeScenario } from "./mask-result.ts";
import { restoreScenario } from "./restore-scenario.ts";
import type { Plain } from "../../data/plain.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";

interface StoredPlace {
  /** The result's file, for errors. */
  readonly file?: string;
  /** Loads a scenario file. The default reads YAML and JSON, and runs no code. */
  readonly load?: (path: string) => Promise<readonly { readonly input: unknown }[]>;
}

/**
 * Returns the scenario of a stored result with its secrets. They come from the records, or else from the file in which they are
 * written.
 *
 * @throws {ScenarioError} `RESULT_MASKED` if neither has them.
 */
export async function findWholeScenario(
  { result, trace }: { readonly result: RunResult; readonly trace?: Trace | undefined },
  { file = "result.json", load = loadData }: StoredPlace = {},
): Promise<Plain> {
  if (result.masked === undefined) return result.scenario;
  const { sha256 } = result.masked;
  const from = result.shrunkFrom ?? result.source?.path;
  const isWhole = (scenario: Plain): boolean => hashWholeScenario({ scenario }) === sha256;
  const kept = trace?.withheld?.scenario;
  if (kept !== undefined && isWhole(kept)) return kept;
  const originals = from !== undefined && existsSync(from) ? await load(from) : [];
  const whole = originals.map(({ input }) => restoreScenario(result.scenario, input) as Plain).find(isWhole);
  if (whole !== undefined) return whole;
  throw new ScenarioError({
    code: "RESULT_MASKED",
    file,
    message: "The secrets in the result's scenario are masked.",
    expected: `its trace.bin beside it${from === undefined ? "" : `, or ${from} with the secrets that the run had`}`,
  });
}

async function loadData(path: string): Promise<{ readonly input: unknown }[]> {
  if (fileKind(path) !== "data") return [];
  const { readScenarioData } = await import("../scenario/load-data.ts");
  const text = decodeText(readFileSync(path), path);
  // Only its secrets are needed, so paths among the settings of programs may stay as they are.
  return [{ input: (await readScenarioData({ path, text }, () => Promise.resolve(new Map()))).value }];
}
