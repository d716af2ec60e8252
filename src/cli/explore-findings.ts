import { createHash } from "node:crypto";
import { join } from "node:path";
import type { Failure } from "../lab/search/failure.ts";
import { scenarioYaml } from "../lab/search/shrink/scenario-yaml.ts";
import { reduceFailure, type Finding, type FindingOptions } from "../lab/search/shrink/finding.ts";
import { identifyLike, listMildestFirst } from "../lab/search/signatures.ts";
import { shrunkText } from "../lab/search/shrink/shrunk-file.ts";
import { scenarioAt, type SweepResult } from "../lab/search/sweep/result.ts";
import { resolveScenario } from "../lab/search/sweep/run-batch.ts";
import type { Survey } from "../lab/plan/survey.ts";
import { plural } from "../lab/report/words.ts";
import { writeWhole } from "../lab/report/write-whole.ts";
import { writeRun } from "../lab/run/write-run.ts";
import { fileKind } from "../lab/scenario/load-kinds.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { withRunFor } from "../lab/scenario/run-files.ts";
import { onSignals } from "./ending.ts";
import { StatusLine } from "./progress.ts";
import { writing } from "./reports-folder.ts";
import { findCatalog } from "../lab/catalog/catalog.ts";

/** Limit on the failure signatures that are shrunk. */
const FINDINGS_MAX = 5;
const SHRINK_RUNS = 150;
/** A run that keeps more faults failed by a coincidence, so up to this number of runs are shrunk. */
const [FAULTS_WANTED, FAILURES_TRIED] = [3, 3];

export interface WrittenFinding extends Finding {
  /** The run of the search that it comes from. */
  readonly failure: Failure;
  /** Its scenario, and the folder of its report; absent without a report. */
  readonly files?: { readonly scenario: string; readonly folder: string };
}

interface Output {
  readonly folder: string;
  readonly isBare: boolean;
}

/** Shrinks the mildest run of each failure signature, and writes it as a scenario with its report. Ctrl-C ends the shrinking. */
export async function writeFindings(
  result: SweepResult,
  scenarios: readonly LoadedScenario[],
  output: Output | undefined,
): Promise<WrittenFinding[]> {
  const findings: WrittenFinding[] = [];
  const line = new StatusLine();
  const interruption = onSignals();
  const { signal } = interruption;
  try {
    for (const [i, group] of result.groups.slice(0, FINDINGS_MAX).entries()) {
      // Two runs that differ have no failure to keep.
      if (group.fingerprint === "non-deterministic") continue;
      const { finding, failure, template } = await reduceGroup(group.fingerprint, {
        result,
        scenarios,
        signal,
        onStep: ({ runs, faults }) =>
          line.update(() => `shrinking finding ${i + 1}: ${plural(faults, "fault")} after ${plural(runs, "run")}`),
      });
      const taken = findings.map(({ input }) => input.name);
      const named = taken.includes(finding.input.name)
        ? rename(finding, `${finding.input.name.slice(0, 61)}-${i + 1}`)
        : finding;
      findings.push({ ...named, failure, ...(output !== undefined && (await write(named, template, output))) });
    }
  } finally {
    line.clear();
    interruption.release();
  }
  return findings;
}

interface Reduced {
  readonly finding: Finding;
  readonly failure: Failure;
  readonly template: LoadedScenario;
}

interface GroupOptions extends Pick<FindingOptions, "signal" | "onStep"> {
  readonly result: SweepResult;
  readonly scenarios: readonly LoadedScenario[];
}

async function reduceGroup(signature: string, { result, scenarios, signal, onStep }: GroupOptions): Promise<Reduced> {
  const count = ({ finding }: Reduced): number => finding.input.faults?.length ?? 0;
  let best: Reduced | undefined;
  for (const failure of listMildestFirst(result.failures, signature).slice(0, FAILURES_TRIED)) {
    const index = scenarioAt(result, failure);
    const template = scenarios[index] as LoadedScenario;
    const finding = await reduceFailure(await resolveScenario({ plan: result.plan, scenarios }, index, failure.seed), {
      template,
      survey: result.plan.scenarios[index]?.survey as Survey,
      seed: failure.seed,
      identify: (run) => Promise.resolve(identifyLike(signature, run)),
      runsMax: SHRINK_RUNS,
      signal,
      onStep,
    });
    const reduced = { finding, failure, template };
    if (best === undefined || count(reduced) < count(best)) best = reduced;
    if (count(best) <= FAULTS_WANTED || signal?.aborted === true) break;
  }
  return best as Reduced;
}

function rename(finding: Finding, name: string): Finding {
  const input = { ...finding.input, name };
  const result = { ...finding.run.result, scenarioName: name, scenario: input as Finding["run"]["result"]["scenario"] };
  return { ...finding, input, run: { ...finding.run, result } };
}

async function write(
  { input, run }: Finding,
  { source }: LoadedScenario,
  { folder, isBare }: Output,
): Promise<Pick<WrittenFinding, "files" | "run">> {
  const codeFile = source !== undefined && fileKind(source.path) === "code" ? source.path : undefined;
  const path = join(folder, `${input.name}${codeFile === undefined ? ".yaml" : ".ts"}`);
  const text =
    codeFile === undefined
      ? scenarioYaml(withRunFor(folder, input, findCatalog(input).names.programs))
      : await shrunkText(input, { codeFile, folder });
  await writing(path, () => writeWhole(path, text));
  const result = { ...run.result, source: { path, sha256: createHash("sha256").update(text).digest("hex") } };
  const { directory } = await writing(folder, () =>
    writeRun(folder, result, run.trace, { isBare, shrunkFrom: source?.path }),
  );
  return { files: { scenario: path, folder: directory }, run: { ...run, result } };
}
