import { readAccount } from "../../results/account.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { assert } from "../../ports/errors.ts";
import { replayLine } from "../../results/replay-line.ts";
import type { RunResult } from "../../results/result.ts";
import { labelWarning, listWarnings } from "../../results/warnings.ts";
import { plural } from "../../text/words.ts";
import { nameFailedRules } from "./fingerprint-words.ts";
import { pc } from "./output.ts";
import { formatWarningLine } from "./rule-lines.ts";
import type { ReportedRun, Reporter } from "../reporter.ts";

/** The default reporter of `corpus`: one line for each case that behaves as expected, and the reason for each other one. */
export class CorpusReporter implements Reporter<ReportedRun> {
  readonly #counts = { open: 0, fixed: 0, unexpected: 0, stale: 0, warned: 0, inconclusive: 0 };

  report({ result, kept, reportPath }: ReportedRun): string {
    assert(kept !== undefined, "corpus reports only kept cases");
    const { state, isAsKept, next } = kept;
    const expected = nameFailedRules(kept.expected, result);
    const observed = nameFailedRules(kept.observed, result);
    const { seed, source, scenarioName } = result;
    const name = source?.path ?? scenarioName;
    const warnings = listWarnings(result).map((warning) => formatWarningLine(labelWarning(warning), warning.text));
    this.#counts[state]++;
    if (!isAsKept) this.#counts[kept.isStale ? "stale" : "unexpected"]++;
    else if (warnings.length > 0) this.#counts[result.exitCode === 0 ? "warned" : "inconclusive"]++;
    const mark = warnings.length === 0 ? pc.green("✓") : pc.yellow(result.exitCode === 0 ? "!" : "?");
    const lines = isAsKept
      ? [`${mark} ${state.padEnd(5)} ${name}  ${pc.dim(`seed ${seed}, ${observed}`)}`, ...warnings]
      : [
          `${kept.isStale ? pc.yellow("?") : pc.red("✗")} ${state.padEnd(5)} ${pc.bold(name)}  ${pc.dim(`seed ${seed}`)}`,
          `  expected ${expected}`,
          `  observed ${observed.startsWith(expected) ? `${expected} in another way${observed.slice(expected.length)}` : observed}`,
          ...describeFailure(result),
          `  ${next}`,
          ...warnings,
          ...(reportPath === undefined ? [] : [`  report ${reportPath}`]),
          ...(state === "fixed" ? [`  replay ${replayLine(result)}`] : []),
        ];
    return createMask({ result })(`${lines.join("\n")}\n`);
  }

  end(): string {
    const { open, fixed, unexpected, stale, warned, inconclusive } = this.#counts;
    const verdicts = [
      ...(unexpected > 0 ? [pc.red(`${unexpected} not as expected`)] : []),
      ...(stale > 0 ? [pc.yellow(`${stale} inconclusive, to be renewed`)] : []),
      ...(inconclusive > 0 ? [pc.yellow(`${inconclusive} inconclusive, because of a warning`)] : []),
    ];
    const verdict = verdicts.length === 0 ? pc.green("all as expected") : verdicts.join(", ");
    const warnings = warned === 0 ? "" : `, ${warned} with a warning`;
    return `${plural(open + fixed, "kept failure")}: ${open} open, ${fixed} fixed; ${verdict}${warnings}\n`;
  }
}

function describeFailure(result: RunResult): string[] {
  const { checker, violation } = readAccount(result)?.main ?? {};
  return violation === undefined ? [] : [`  ${checker} failed: ${violation.message}`];
}
