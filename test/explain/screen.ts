import { stripVTControlCharacters } from "node:util";
import { expect } from "vitest";
import { listAccountParts } from "../../src/output/console/account-lines.ts";
import { joinParts } from "../../src/output/console/line-budget.ts";
import { readAccount } from "../../src/results/account.ts";
import type { RunResult } from "../../src/results/result.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { runScenario } from "../../src/examine/examine.ts";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";
import { explainRun } from "../../src/examine/explain-run.ts";

/** Runs a scenario that fails. @returns its explanation, and the console's text of it. */
export async function explainFailure(input: ScenarioInput, seed = "1") {
  const { result } = await explainRun(await runScenario(toLoadedScenario(input), { seed }));
  expect(result.outcome).toBe("violated");
  const explanation = result.explanation!;
  const screen = formatAccount(result);

  return { ...explanation, result, screen };
}

/** The headline of a failed run and what follows it, as text. */
export function formatAccount(result: RunResult): string {
  const account = readAccount(result)!;
  return stripVTControlCharacters([`✗ ${account.headline}`, ...joinParts(listAccountParts(account))].join("\n"));
}

/** The numbers of the lines of a file that a screen names. */
export function listLines(screen: string, file: string): number[] {
  const lines = [...screen.matchAll(/([\w.-]+):(\d+)/g)].flatMap(([, name, line]) =>
    name === file ? Number(line) : [],
  );
  return [...new Set(lines)].sort((a, b) => a - b);
}
