import { consoleReport } from "./console-report.ts";
import type { ReportedRun, Reporter, RunsEnd } from "../reporter.ts";
import { isInconclusive } from "../../trace/findings.ts";
import { listWarnings } from "../../trace/warnings.ts";

interface StoryOptions {
  /** Print a total after several runs. */
  readonly endsWithTally: boolean;
  /** Named above that total. */
  readonly suitePage?: string | undefined;
  /** Give every rule a line. */
  readonly isVerbose: boolean;
}

/** The default reporter: prints the story of each run, its rules, and the command that repeats it. */
export class StoryReporter implements Reporter {
  readonly #tally = new Tally();
  readonly #options: StoryOptions;

  constructor(options: StoryOptions) {
    this.#options = options;
  }

  run(run: ReportedRun): string {
    this.#tally.add(run);
    const { suite } = run;
    if (suite?.isBesideRun === false) return suite.format(suite, this.#options);
    const story = consoleReport({ ...run, isVerbose: this.#options.isVerbose });
    return suite === undefined ? story : story.slice(0, -1) + suite.format(suite);
  }

  end({ planned }: RunsEnd): string {
    const { endsWithTally, suitePage } = this.#options;
    if (!endsWithTally || planned < 2) return "";
    return `${suitePage === undefined ? "" : `All runs: ${suitePage}\n`}${this.#tally.line(planned)}`;
  }
}

/** The last line of several runs: `3/3 scenarios PASS`. */
export class Tally {
  #runs = 0;
  #warned = 0;
  readonly #failed: string[] = [];
  readonly #inconclusive: string[] = [];

  add({ result }: ReportedRun): void {
    this.#runs++;
    if (result.exitCode === 0 && listWarnings(result).length > 0) this.#warned++;
    const list = isInconclusive(result.outcome) ? this.#inconclusive : this.#failed;
    if (result.exitCode !== 0) list.push(`${result.scenarioName} (exit ${String(result.exitCode)})`);
  }

  /** @param planned  Scenarios that were asked for. */
  line(planned: number): string {
    const open = planned - this.#runs;
    const notes = [
      ...(this.#warned === 0 ? [] : [`${String(this.#warned)} with a warning`]),
      ...(this.#failed.length === 0 ? [] : [`failed: ${this.#failed.join(", ")}`]),
      ...(this.#inconclusive.length === 0 ? [] : [`inconclusive: ${this.#inconclusive.join(", ")}`]),
      ...(open === 0 ? [] : [`${String(open)} did not run`]),
    ];
    const passed = this.#runs - this.#failed.length - this.#inconclusive.length;
    return `${String(passed)}/${String(planned)} scenarios PASS${notes.length === 0 ? "" : `; ${notes.join("; ")}`}\n`;
  }
}
