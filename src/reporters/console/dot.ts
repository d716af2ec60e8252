import { pc } from "./output.ts";
import { casesOf, didFail } from "../results/run-cases.ts";
import { formatRepeatLine } from "../../trace/replay-line.ts";
import type { ReportedRun, Reporter } from "../reporter.ts";
import { Tally } from "./story.ts";
import { formatWarning, listWarnings } from "../../trace/warnings.ts";

/**
 * Prints one character for each run: `·` passed, `!` passed with a warning, `✗` violated a rule, `?` anything else. Details of failures follow
 * at the end.
 */
export class DotReporter implements Reporter {
  readonly #tally = new Tally();
  readonly #failures: string[] = [];

  run(run: ReportedRun): string {
    const { result } = run;
    this.#tally.add(run);
    if (result.exitCode === 0) {
      const warnings = listWarnings(result).map((warning) => `  warning ${formatWarning(warning)}\n`);
      if (warnings.length === 0) return "·";
      this.#failures.push(
        `${pc.yellow("!")} ${pc.bold(result.scenarioName)}  seed ${result.seed}\n${warnings.join("")}`,
      );
      return pc.yellow("!");
    }
    const what = casesOf(result)
      .filter(didFail)
      .map(({ name, message }) => `  ${name}: ${message}\n`);
    this.#failures.push(
      run.suite?.isBesideRun === false
        ? run.suite.format(run.suite)
        : `${pc.red("✗")} ${pc.bold(result.scenarioName)}  seed ${result.seed}  ${pc.dim(`exit ${String(result.exitCode)}`)}\n${what.join("")}  ${formatRepeatLine(result)}\n`,
    );
    return result.outcome === "violated" ? pc.red("✗") : pc.yellow("?");
  }

  end({ planned }: { readonly planned: number }): string {
    return `\n${this.#failures.map((failure) => `\n${failure}`).join("")}\n${this.#tally.line(planned)}`;
  }
}
