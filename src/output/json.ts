// JSON and JSONL for `run` and `corpus`.
import { includeAccount } from "../results/account.ts";
import { commandLine, formatJudgingFlags, replayLine, shellWord } from "../results/replay-line.ts";
import type { RunResult } from "../results/result.ts";
import { formatWarning, listWarnings } from "../results/warnings.ts";
import type { CommandEnd, ReportedTest, Reporter } from "./reporter.ts";
import { casesOf } from "./results/run-cases.ts";
import { listSuiteCases } from "./results/suite-cases.ts";
import { didFail } from "./results/test-result.ts";

/** The whole result of each scenario, one a line. */
export class JsonReporter implements Reporter<ReportedTest> {
  report(test: ReportedTest): string {
    return line({ ...findRunFields(test), suite: test.kind === "suite" ? test.result : test.asAccepted });
  }
}

/** One short line of JSON a scenario, and one at the end, for programs that follow along; `json` has everything. */
export class JsonlReporter implements Reporter<ReportedTest> {
  #runs = 0;
  #failed = 0;

  report(test: ReportedTest): string {
    const result = findRunFields(test);
    this.#runs++;
    if (result.exitCode !== 0) this.#failed++;
    const cases = test.kind === "suite" ? listSuiteCases(test.result, test.explained) : casesOf(result);
    const failures = cases.filter(didFail).map(({ name, kind, message }) => ({ name, kind, message }));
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
      report: test.kind === "suite" ? test.page : test.reportPath,
    });
  }

  end({ exitCode, planned }: CommandEnd): string {
    return line({ type: "end", runs: this.#runs, failed: this.#failed, planned, exitCode });
  }
}

/** In both formats a suite has the fields of a run. Its outcome, exit code and command are its own, and the rest is its sample's. */
function findRunFields(test: ReportedTest): RunResult {
  if (test.kind !== "suite") return includeAccount(test.result);
  const { exitCode, path, flags } = test.result;
  const testCommand = commandLine(`run ${shellWord(path)}${formatJudgingFlags(flags)}`);
  return { ...test.sample, outcome: test.outcome, exitCode, testCommand };
}

function line(value: object): string {
  return `${JSON.stringify(value)}\n`;
}
