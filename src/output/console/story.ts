import { consoleReport } from "./console-report.ts";
import type { CommandEnd, ReportedTest, Reporter } from "../reporter.ts";
import { isInconclusive } from "../../results/findings.ts";
import { listWarnings } from "../../results/warnings.ts";

interface StoryOptions {
  /** Print a total after several runs. */
  readonly endsWithTally: boolean;
  /** Named above that total. */
  readonly page?: string | undefined;
  /** Give every rule a line. */
  readonly isVerbose: boolean;
}

/** The default reporter: prints the story of each run, its rules, and the command that repeats it. */
export class StoryReporter implements Reporter<ReportedTest> {
  readonly #tally = new Tally();
  readonly #options: StoryOptions;

  constructor(options: StoryOptions) {
    this.#options = options;
  }

  async report(test: ReportedTest): Promise<string> {
    const { isVerbose } = this.#options;
    this.#tally.add(test);
    if (test.kind === "suite") return (await import("./suite-lines.ts")).suiteReport(test, { isVerbose });
    const story = consoleReport({ ...test, isVerbose });
    if (test.asAccepted === undefined) return story;
    return story.slice(0, -1) + (await import("./suite-lines.ts")).formatAsAccepted(test.asAccepted);
  }

  end({ planned }: CommandEnd): string {
    const { endsWithTally, page } = this.#options;
    if (!endsWithTally || planned < 2) return "";
    return `${page === undefined ? "" : `All runs: ${page}\n`}${this.#tally.line(planned)}`;
  }
}

/** The last line of several runs: `3/3 scenarios PASS`. */
export class Tally {
  #runs = 0;
  #warned = 0;
  readonly #failed: string[] = [];
  readonly #inconclusive: string[] = [];

  add(test: ReportedTest): void {
    const { exitCode } = test.result;
    const run = test.kind === "suite" ? test.sample : test.result;
    const outcome = test.kind === "suite" ? test.outcome : run.outcome;
    this.#runs++;
    if (exitCode === 0 && listWarnings(run).length > 0) this.#warned++;
    const list = isInconclusive(outcome) ? this.#inconclusive : this.#failed;
    if (exitCode !== 0) list.push(`${run.scenarioName} (exit ${String(exitCode)})`);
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
