import { plural } from "../lab/report/words.ts";
import { createFinding, listSignatures, type SearchFinding } from "../lab/search/findings.ts";
import type { ShrinkStep } from "../lab/search/shrink/shrink.ts";
import { writeFinding, type FindingFiles } from "../lab/search/shrink/write-finding.ts";
import type { SweepResult } from "../lab/search/sweep/result.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { onSignals } from "./ending.ts";
import { StatusLine } from "./progress.ts";
import { writing } from "./reports-folder.ts";

/** Limit on the failure signatures that are shrunk. */
const FINDINGS_MAX = 5;

export interface WrittenFinding extends SearchFinding {
  /** Absent without a report. */
  readonly files?: FindingFiles;
}

/** Shrinks the failures of a search with a line of progress, and writes them. Ctrl-C ends the shrinking. */
export async function writeFindings(
  result: SweepResult,
  scenarios: readonly LoadedScenario[],
  output: { readonly folder: string; readonly isBare: boolean } | undefined,
): Promise<WrittenFinding[]> {
  const findings: WrittenFinding[] = [];
  const source = { plan: result.plan, scenarios };
  const line = new StatusLine();
  const { signal, release } = onSignals();
  const onStep = ({ runs, faults }: ShrinkStep): void =>
    line.update(
      () => `shrinking finding ${findings.length + 1}: ${plural(faults, "fault")} after ${plural(runs, "run")}`,
    );
  try {
    for (const signature of listSignatures(result).slice(0, FINDINGS_MAX)) {
      const taken = findings.map(({ input }) => input.name);
      const finding = await createFinding(signature, { source, result, taken, signal, onStep });
      if (finding === undefined) continue;
      const written =
        output && (await writing(output.folder, () => writeFinding(finding, { ...output, origin: finding.template })));
      findings.push({ ...finding, ...written });
    }
  } finally {
    line.clear();
    release();
  }
  return findings;
}
