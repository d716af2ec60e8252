import type { FinishedRun } from "../../lab/run/run-once.ts";
import { reportLine, writtenRun, type ReportedTest } from "./replay-lines.ts";

/** Writes the report of a run that a test accepts, and prints its place. Every test runner shows that line beside the test. */
export async function reportPass(
  run: FinishedRun,
  { reports, ...named }: Omit<ReportedTest, "variable"> & { readonly reports: string },
): Promise<void> {
  const { scenarioName, seed } = run.result;
  const write = (): Promise<string> => writtenRun(reports, run, { ...named, variable: `FAULTLINE_SEED=${seed}` });
  console.log(await reportLine(`${scenarioName} (seed ${seed}): report `, reports, write));
}
