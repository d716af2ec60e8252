import { readFileSync } from "node:fs";
import yargs, { type Argv, type PositionalOptions } from "yargs";
import { formatHelp, formatVerbHelp } from "./help.ts";
import { stdout } from "../output/console/output.ts";
import { checkFlags, UsageError, usageWords, type KnownOptions } from "./usage.ts";
import { isArgument, nameOf, VERBS, type Command, type Verb } from "./verbs.ts";

/**
 * Parses any command line.
 *
 * @returns `undefined` if yargs has answered it, as for `--help`.
 * @throws {UsageError}
 */
export async function parseWithYargs(args: readonly string[]): Promise<Command | undefined> {
  if (args.some((arg) => arg === "--help" || arg === "-h")) {
    const verb = args.map(findVerb).find((found) => found !== undefined);
    stdout.write(
      verb === undefined ? formatHelp() : formatVerbHelp(verb, Math.min(100, process.stdout.columns || 100)),
    );
    return undefined;
  }
  let command: Command | undefined;
  // Only a line that names no verb needs the others.
  const named = findVerb(args[0] ?? "");
  const bare = yargs([...args])
    .scriptName("faultline")
    // `usageWords` parses the English messages, and the bundle has no others.
    .locale("en")
    .usage("$0 <command>");
  const parser = addVerbs(bare, (typed) => (command = typed), named === undefined ? VERBS : [named])
    .demandCommand(1, "Missing command; expected one of those listed by faultline --help, such as run.")
    .check((argv, known) => {
      checkFlags(argv, known as unknown as KnownOptions, args);
      return true;
    }, true)
    .strict()
    .recommendCommands()
    .alias("help", "h")
    .version(readOwnVersion())
    .exitProcess(false)
    .fail((message: string | null, error: Error | undefined, usage: object) => {
      throw error ?? new UsageError(usageWords(message ?? "Invalid command line.", flagsOf(usage), args));
    });
  await parser.parseAsync();
  return command;
}

/** Adds verbs to a parser. @param onCommand  Receives the command that was typed. */
export function addVerbs(parser: Argv, onCommand: (command: Command) => void, verbs: readonly Verb[] = VERBS): Argv {
  for (const verb of verbs) {
    const [usage, about, options] = verb;
    parser.command(
      usage,
      about,
      (command) => {
        for (const [name, option] of Object.entries(options))
          if (isArgument(verb, name)) command.positional(name, option as PositionalOptions);
          else command.option(name, option);
        return command;
      },
      (values) => onCommand({ verb, values }),
    );
  }
  return parser.completion("completion", "print a shell script that completes commands and options");
}

function findVerb(word: string): Verb | undefined {
  return VERBS.find((verb) => nameOf(verb) === word);
}

/** Options of the verb that was read; the types of yargs omit this method. */
function flagsOf(usage: { getDescriptions?(): object }): readonly string[] {
  return Object.keys(usage.getDescriptions?.() ?? {});
}

function readOwnVersion(): string {
  return (JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as { version: string })
    .version;
}
