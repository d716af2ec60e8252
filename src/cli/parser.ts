import { readFileSync } from "node:fs";
import yargs, { type Argv, type PositionalOptions } from "yargs";
import { EXAMPLES, formatHelp } from "./help.ts";
import { stdout } from "./output.ts";
import { checkFlags, UsageError, usageWords, type KnownOptions } from "./usage.ts";
import { VERBS, type Command } from "./verbs.ts";

/**
 * Parses any command line.
 *
 * @returns `undefined` if yargs has answered it, as for `--help`.
 * @throws {UsageError}
 */
export async function parseWithYargs(args: readonly string[]): Promise<Command | undefined> {
  if (args.some((arg) => arg === "--help" || arg === "-h") && !args.some(isVerb)) {
    stdout.write(formatHelp());
    return undefined;
  }
  let command: Command | undefined;
  const bare = yargs([...args])
    .scriptName("faultline")
    // `usageWords` parses the English messages, and the bundle has no others.
    .locale("en")
    .usage("$0 <command>");
  const parser = addVerbs(bare, (typed) => (command = typed))
    .demandCommand(1, "Missing command; expected one of those listed by faultline --help, such as run.")
    .check((argv, known) => {
      checkFlags(argv, known as unknown as KnownOptions, args);
      return true;
    }, true)
    .strict()
    .recommendCommands()
    .alias("help", "h")
    .version(readOwnVersion())
    .wrap(process.stdout.columns > 0 ? Math.min(120, process.stdout.columns) : 100)
    .exitProcess(false)
    .fail((message: string | null, error: Error | undefined, usage: object) => {
      throw error ?? new UsageError(usageWords(message ?? "Invalid command line.", flagsOf(usage)));
    });
  await parser.parseAsync();
  return command;
}

/** Adds all verbs to a parser. @param onCommand  Receives the command that was typed. */
export function addVerbs(parser: Argv, onCommand: (command: Command) => void): Argv {
  for (const verb of VERBS) {
    const [usage, about, options] = verb;
    parser.command(
      usage,
      about,
      (command) => {
        for (const [name, option] of Object.entries(options))
          if (new RegExp(`[<[]${name}\\b`).test(usage)) command.positional(name, option as PositionalOptions);
          else command.option(name, option);
        for (const [example, purpose] of EXAMPLES)
          if (firstWord(example) === firstWord(usage)) command.example(`$0 ${example}`, purpose);
        return command;
      },
      (values) => onCommand({ verb, values }),
    );
  }
  return parser.completion("completion", "print a shell script that completes commands and options");
}

function isVerb(word: string): boolean {
  return VERBS.some(([usage]) => firstWord(usage) === word);
}

function firstWord(text: string): string {
  return text.split(" ")[0] ?? "";
}

/** Options of the verb that was read; the types of yargs omit this method. */
function flagsOf(usage: { getDescriptions?(): object }): readonly string[] {
  return Object.keys(usage.getDescriptions?.() ?? {});
}

function readOwnVersion(): string {
  return (JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as { version: string })
    .version;
}
