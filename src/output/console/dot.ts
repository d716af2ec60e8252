import { pc } from "./output.ts";
import { casesOf } from "../results/run-cases.ts";
import { didFail } from "../results/test-result.ts";
import type { RunResult } from "../../results/result.ts";
import { formatRepeatLine } from "../../results/replay-line.ts";
import type { ReportedTest, Reporter } from "../reporter.ts";
import { Tally } from "./story.ts";
import { formatWarning, listWarnings } from "../../results/warnings.ts";

/**
 * Prints one character for each run: `·` passed, `!` passed with a warning, `✗` violated a rule, `?` anything else. Details of failures follow
 * at the end.
 */
export class DotReporter implements Reporter<ReportedTest> {
  readonly #tally = new Tally();
  readonly #failures: string[] = [];

  async report(test: ReportedTest): Promise<string> {
    this.#tally.add(test);
    if (test.result.exitCode === 0) return this.#addPass(test.kind === "suite" ? test.sample : test.result);
    this.#failures.push(
      test.kind === "suite" ? (await import("./suite-lines.ts")).suiteReport(test) : formatFailedRun(test.result),
    );
    const { outcome } = test.kind === "suite" ? test : test.result;
    return outcome === "violated" ? pc.red("✗") : pc.yellow("?");
  }

  #addPass(result: RunResult): string {
    const warnings = listWarnings(result).map((warning) => `  warning ${formatWarning(warning)}\n`);
    if (warnings.length === 0) return "·";
    this.#failures.push(`${pc.yellow("!")} ${pc.bold(result.scenarioName)}  seed ${result.seed}\n${warnings.join("")}`);
    return pc.yellow("!");
  }

  end({ planned }: { readonly planned: number }): string {
    return `\n${this.#failures.map((failure) => `\n${failure}`).join("")}\n${this.#tally.line(planned)}`;
  }
}

function formatFailedRun(result: RunResult): string {
  const head = `${pc.red("✗")} ${pc.bold(result.scenarioName)}  seed ${result.seed}  ${pc.dim(`exit ${String(result.exitCode)}`)}`;
  const failed = casesOf(result)
    .filter(didFail)
    .map(({ name, message }) => `  ${name}: ${message}\n`);
  return `${head}\n${failed.join("")}  ${formatRepeatLine(result)}\n`;
}
