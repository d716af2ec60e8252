import { createRunSuite, didFail } from "./results/run-cases.ts";
import { cell, formatAnnotations, formatRow } from "./github-text.ts";
import { formatWarning, listWarnings } from "../trace/warnings.ts";
import type { ReportedRun, ReportedSuite, Reporter, RunsEnd } from "./reporter.ts";
import { formatChanges, formatSuite } from "./github-incidents.ts";

/** Rows of failures on a job's page, which holds 1 MiB at most. */
const FAILURES_SHOWN = 200;

/** GitHub Actions: an annotation for each failure, on the line of code that failed or of the scenario that asks, and the page of the job. */
export class GithubReporter implements Reporter {
  readonly #root: string;
  readonly #annotations: string[] = [];
  readonly #failures: string[] = [];
  readonly #warnings: string[] = [];
  readonly #suites: ReportedSuite[] = [];
  #runs = 0;
  #failed = 0;

  /** @param root  The folder of the repository: annotations name files below it. */
  constructor(root: string) {
    this.#root = root;
  }

  run(run: ReportedRun): string {
    const suite = createRunSuite(run);
    const { seed = "", replay = "" } = suite.run ?? {};
    const failures = suite.cases.filter(didFail);
    this.#runs++;
    if (failures.length > 0) this.#failed++;
    this.#annotations.push(formatAnnotations(suite, this.#root));
    if (run.suite?.isBesideRun === false) {
      this.#suites.push(run.suite);
      return "";
    }
    this.#failures.push(
      ...failures.map(({ name, message }) => formatRow([suite.scenario, seed, name, message], replay)),
    );
    for (const warning of listWarnings(run.result))
      this.#warnings.push(`${cell(`${suite.scenario} (seed ${seed}): warning of ${formatWarning(warning)}`)}\n\n`);
    return "";
  }

  /** Annotations must begin a line: what others write of each run is over by now. */
  end(): string {
    return this.#annotations.join("");
  }

  jobSummary({ planned }: RunsEnd): string {
    return this.#formatRuns(planned) + this.#suites.map(formatSuite).join("");
  }

  #formatRuns(planned: number): string {
    const passed = this.#runs - this.#failed;
    const open = planned - this.#runs;
    const warnings = this.#warnings.slice(0, FAILURES_SHOWN).join("");
    const [suite] = this.#suites;
    const title =
      suite !== undefined && planned === 1
        ? suite.table.summary
        : `${passed} of ${planned} ${suite ? "scenarios" : "runs"} passed`;
    const head = `## Faultline: ${title}\n\n${formatChanges(this.#suites)}${warnings}`;
    const notRun = open === 0 ? "" : `${String(open)} did not run.\n\n`;
    if (this.#failures.length === 0) return `${head}${notRun}`;
    const more = this.#failures.length - FAILURES_SHOWN;
    const rows = this.#failures.slice(0, FAILURES_SHOWN).join("");
    const rest = more > 0 ? `\n${String(more)} more failures are in the log.\n` : "";
    return `${head}${notRun}| scenario | seed | what | why | replay |\n| --- | --- | --- | --- | --- |\n${rows}${rest}\n`;
  }
}
