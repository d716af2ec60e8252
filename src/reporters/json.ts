import { replayLine } from "../trace/replay-line.ts";
import { casesOf, didFail } from "./results/run-cases.ts";
import type { ReportedRun, Reporter, RunsEnd } from "./reporter.ts";
import { formatWarning, listWarnings } from "../trace/warnings.ts";

/** The whole result of each run, one a line. */
export class JsonReporter implements Reporter {
  run({ result, suite }: ReportedRun): string {
    return `${JSON.stringify({ ...result, suite: suite?.result })}\n`;
  }

  end(): string {
    return "";
  }
}

/** One short line of JSON a run, and one at the end, for programs that follow along; `json` has everything. */
export class JsonlReporter implements Reporter {
  #runs = 0;
  #failed = 0;

  run({ result, reportPath, suite }: ReportedRun): string {
    this.#runs++;
    if (result.exitCode !== 0) this.#failed++;
    const failures = (suite?.isBesideRun === false ? suite.cases : casesOf(result))
      .filter(didFail)
      .map(({ name, kind, message }) => ({ name, kind, message }));
    const warnings = listWarnings(result).map(formatWarning);
    return line({
      type: "run",
      scenario: result.scenarioName,
      path: result.source?.path,
      seed: result.seed,
      outcome: result.outcome,
      exitCode: result.exitCode,
      digest: result.digest,
      live: result.live,
      endTimeUs: result.endTime,
      wallMs: result.timing.wallMs,
      failures,
      ...(warnings.length > 0 && { warnings }),
      replay: replayLine(result),
      report: reportPath,
    });
  }

  end({ exitCode, planned }: RunsEnd): string {
    return line({ type: "end", runs: this.#runs, failed: this.#failed, planned, exitCode });
  }
}

function line(value: object): string {
  return `${JSON.stringify(value)}\n`;
}
