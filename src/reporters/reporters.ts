import { appendFile } from "node:fs/promises";
import { writeWhole } from "../report/write-whole.ts";
import { writing } from "./reports-folder.ts";
import { maskRun } from "../lab/secrets/find-secrets.ts";
import { isForPrograms, isStory, type ReporterChoice, type ReporterName } from "./names.ts";
import type { ReportedRun, Reporter, RunsEnd } from "./reporter.ts";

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

interface PageChoice {
  /** A file for the suite page, beside the reporters that were asked for. */
  readonly suitePage?: string | undefined;
  readonly isBare?: boolean;
}

interface StoryChoice {
  /** Takes the place of the reporter `default`. */
  readonly story?: Reporter;
}

interface ReporterOptions extends PageChoice {
  readonly endsWithTally: boolean;
  readonly env: ReporterEnv;
  readonly file: string | undefined;
}

interface Channel {
  readonly reporter: Reporter;
  readonly file: string | undefined;
  write(text: string): void;
  /** Everything written, for a file that appears whole. */
  text: string;
}

/**
 * The reporters of one command, each with its place: a file, or stdout. A format for programs has stdout to itself; what
 * people read then goes to stderr. People always get something: the story, unless they asked for dots.
 */
export class Reporters {
  readonly #channels: readonly Channel[];
  readonly #env: ReporterEnv;

  private constructor(channels: readonly Channel[], env: ReporterEnv) {
    this.#channels = channels;
    this.#env = env;
  }

  /** Loads the chosen reporters. */
  static async open(
    { names, files, suitePage, isBare = false, story }: ReporterChoice & PageChoice & StoryChoice,
    streams: Streams,
    env: ReporterEnv,
  ): Promise<Reporters> {
    const isStdoutTaken = names.some((name) => isForPrograms(name) && files[name] === undefined);
    const forPeople = isStdoutTaken ? streams.stderr : streams.stdout;
    const hasStory = names.some(isStory);
    const open = async (name: ReporterName, file = files[name]): Promise<Channel> => {
      const people = name === "github" ? (streams.commands ?? forPeople) : forPeople;
      const stream = isForPrograms(name) ? streams.stdout : people;
      const channel: Channel = {
        reporter:
          name === "default" && story !== undefined
            ? story
            : await reporterOf(name, { endsWithTally: !isStdoutTaken, env, file, isBare, suitePage }),
        file,
        text: "",
        write(text) {
          if (file !== undefined) channel.text += text;
          else if (text !== "") stream.write(text);
        },
      };
      return channel;
    };
    const chosen = (hasStory ? names : ["default" as const, ...names]).map((name) => open(name));
    return new Reporters(
      await Promise.all(suitePage === undefined ? chosen : [...chosen, open("html", suitePage)]),
      env,
    );
  }

  run(given: ReportedRun): void {
    const run = maskRun(given);
    for (const channel of this.#channels) channel.write(channel.reporter.run(run));
  }

  /** Writes what comes last, and the files. */
  async end(end: RunsEnd): Promise<void> {
    for (const channel of this.#channels) {
      const { reporter, file } = channel;
      channel.write(reporter.end(end));
      if (file !== undefined) await writing(file, () => writeWhole(file, channel.text));
      const { GITHUB_STEP_SUMMARY: page = "" } = this.#env;
      if (reporter.jobSummary !== undefined && page !== "") {
        const text = reporter.jobSummary(end);
        await writing(page, () => appendFile(page, text));
      }
    }
  }
}

async function reporterOf(
  name: ReporterName,
  { endsWithTally, env, file, suitePage, isBare = false }: ReporterOptions,
): Promise<Reporter> {
  switch (name) {
    case "default":
    case "verbose":
      return new (await import("./console/story.ts")).StoryReporter({
        endsWithTally,
        suitePage,
        isVerbose: name === "verbose",
      });
    case "dot":
      return new (await import("./console/dot.ts")).DotReporter();
    case "github":
      return new (await import("./github.ts")).GithubReporter(env.GITHUB_WORKSPACE ?? ".");
    case "html":
      return new (await import("./html.ts")).HtmlReporter(file, { isBare });
    case "json":
      return new (await import("./json.ts")).JsonReporter();
    case "jsonl":
      return new (await import("./json.ts")).JsonlReporter();
    case "junit":
      return new (await import("./junit.ts")).JunitReporter();
    case "csv":
      throw new RangeError("Only a sweep has the reporter csv.");
  }
}
