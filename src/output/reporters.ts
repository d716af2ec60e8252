// Start here. The router takes what a command reports, gives it to each chosen reporter, and writes their text to its place.
//
// An example. `faultline run shop.yaml --reporter github --output-file.json=out.json` has three reporters:
//
// 1. The console, which people always get. It prints each scenario as soon as that has ended.
// 2. JSON. Like the console, it has a shape for each command, which `run-reporters.ts` or `sweep-reporters.ts` supplies.
// 3. GitHub. Like JUnit and the page of many runs, it reads only the test results of `results/test-result.ts`, and writes at the end.
import { appendFile } from "node:fs/promises";
import { dirname } from "node:path";
import { writeWhole } from "../report/write-whole.ts";
import { isForPrograms, isStory, type ReporterChoice, type ReporterName } from "./names.ts";
import type { CommandEnd, Reporter } from "./reporter.ts";
import { writing } from "./reports-folder.ts";
import type { CommandResults, SweepTotals, TestResult, TestResults } from "./results/test-result.ts";

/** Where text goes that is in no file. */
export interface Streams {
  readonly stdout: { write(text: string): unknown };
  readonly stderr: { write(text: string): unknown };
  /** For lines that a CI service is to obey; default as for people. */
  readonly commands?: { write(text: string): unknown };
}

/** Environment variables read by reporters; GitHub Actions sets both. */
export interface ReporterEnv {
  readonly GITHUB_WORKSPACE?: string | undefined;
  readonly GITHUB_STEP_SUMMARY?: string | undefined;
}

/** The reporters that read test results, and so serve every command. */
type SharedName = "github" | "html" | "junit";
export type OwnName = Exclude<ReporterName, SharedName>;

/** How one kind of command is reported. */
export interface CommandFormats<Reported> {
  /** Loads a reporter that has a shape of its own for this command. */
  open(name: OwnName, options: OwnOptions): Promise<Reporter<Reported>>;
  /** Removes the secrets, before any reporter sees them. */
  mask?(reported: Reported): Reported;
  /** Called only if a chosen reporter reads test results. */
  toTests(reported: Reported): Promise<TestResults>;
}

export interface OwnOptions {
  /** True if a format for programs has stdout. */
  readonly isStdoutTaken: boolean;
  /** See {@link ReporterSettings.page}. */
  readonly page: string | undefined;
}

export interface ReporterSettings {
  readonly choice: ReporterChoice;
  readonly streams: Streams;
  readonly env: ReporterEnv;
  /** A file for the page of many runs, beside the reporters that were asked for. */
  readonly page?: string | undefined;
  /** A page quotes nothing that a program sent or printed. */
  readonly isBare?: boolean | undefined;
}

interface Channel<Reported> {
  readonly reporter: Reporter<Reported>;
  readonly stream: Streams["stdout"];
  readonly file: string | undefined;
  /** Everything written so far, for a file that appears whole. */
  text: string;
}

/**
 * The reporters of one command, each with its place: a file, or stdout. A format for programs has stdout to itself; what
 * people read then goes to stderr. People always get something: the story, unless they asked for dots.
 */
export class Reporters<Reported> {
  readonly #formats: CommandFormats<Reported>;
  readonly #settings: ReporterSettings;
  readonly #channels: Channel<Reported>[] = [];
  readonly #tests: TestResult[] = [];
  #sweep: SweepTotals | undefined;
  #needsTests = false;

  private constructor(formats: CommandFormats<Reported>, settings: ReporterSettings) {
    this.#formats = formats;
    this.#settings = settings;
  }

  /** Loads the chosen reporters. */
  static async open<Reported>(
    formats: CommandFormats<Reported>,
    settings: ReporterSettings,
  ): Promise<Reporters<Reported>> {
    const { choice, page } = settings;
    const reporters = new Reporters(formats, settings);
    const names = choice.names.some(isStory) ? choice.names : ["default" as const, ...choice.names];
    for (const name of names) await reporters.#addChannel(name, choice.files[name]);
    if (page !== undefined) await reporters.#addChannel("html", page);
    return reporters;
  }

  async report(given: Reported): Promise<void> {
    const reported = this.#formats.mask?.(given) ?? given;
    for (const channel of this.#channels) write(channel, (await channel.reporter.report?.(reported)) ?? "");
    if (!this.#needsTests) return;
    const { tests, sweep } = await this.#formats.toTests(reported);
    this.#tests.push(...tests);
    this.#sweep = sweep;
  }

  /** Writes what comes last, and the files. */
  async end(end: CommandEnd): Promise<void> {
    const { GITHUB_STEP_SUMMARY: jobPage = "" } = this.#settings.env;
    for (const channel of this.#channels) {
      const { reporter, file } = channel;
      write(channel, reporter.end?.(end) ?? "");
      if (file !== undefined) await writing(file, () => writeWhole(file, channel.text));
      const summary = jobPage === "" ? undefined : reporter.jobSummary?.(end);
      if (summary !== undefined) await writing(jobPage, () => appendFile(jobPage, summary));
    }
  }

  async #addChannel(name: ReporterName, file: string | undefined): Promise<void> {
    const { choice, streams, page } = this.#settings;
    const isStdoutTaken = choice.names.some((other) => isForPrograms(other) && choice.files[other] === undefined);
    let stream = isStdoutTaken && !isForPrograms(name) ? streams.stderr : streams.stdout;
    if (name === "github") stream = streams.commands ?? stream;
    const isShared = name === "github" || name === "html" || name === "junit";
    this.#needsTests ||= isShared;
    const reporter = await (isShared
      ? this.#openShared(name, file)
      : this.#formats.open(name, { isStdoutTaken, page }));
    this.#channels.push({ reporter, stream, file, text: "" });
  }

  async #openShared(name: SharedName, file: string | undefined): Promise<Reporter<Reported>> {
    const { env, isBare } = this.#settings;
    const collect = ({ planned }: CommandEnd): CommandResults => ({ tests: this.#tests, sweep: this.#sweep, planned });
    switch (name) {
      case "github": {
        const { formatAllAnnotations, formatJobSummary } = await import("./github.ts");
        return {
          // Annotations must begin a line, so they wait until the other reporters have written of each run.
          end: () => formatAllAnnotations(this.#tests, env.GITHUB_WORKSPACE ?? "."),
          jobSummary: (end) => formatJobSummary(collect(end)),
        };
      }
      case "html": {
        const { formatPage } = await import("./html.ts");
        return { end: (end) => formatPage(collect(end), { folder: file === undefined ? "." : dirname(file), isBare }) };
      }
      case "junit": {
        const { formatJunit } = await import("./junit.ts");
        return { end: () => formatJunit(this.#tests) };
      }
    }
  }
}

function write(channel: Channel<never>, text: string): void {
  if (channel.file !== undefined) channel.text += text;
  else if (text !== "") channel.stream.write(text);
}
