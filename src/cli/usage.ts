import { existsSync } from "node:fs";
import { nearest } from "../text/nearest.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { SEED_PATTERN } from "../sim/kernel/rng.ts";
import { parseDuration } from "../text/units.ts";
import { shellWord } from "../results/replay-line.ts";

/** A command line that cannot be understood: exit 2. */
export class UsageError extends Error {
  override name = "UsageError";
}

export const NAME_FILES =
  "Missing file; expected scenario files or folders; for replay, shrink, diff and merge, results.";

/**
 * Parses the whole number of a flag.
 *
 * @param given  Value from the argument parser.
 */
export function wholeNumber(flag: string, given: unknown): number {
  const count = typeof given === "string" && /^[0-9]+$/.test(given) ? Number(given) : 0;
  if (Number.isSafeInteger(count) && count > 0) return count;
  throw new UsageError(`Invalid ${flag} ${JSON.stringify(given)}; expected an integer from 1.`);
}

/** One seed; a range is for sweeps. */
export function oneSeed(given: unknown): string {
  const text = typeof given === "string" ? given : JSON.stringify(given);
  if (/^\d+\.\.\d+$/.test(text))
    throw new UsageError(
      `Invalid --seed "${text}"; expected one seed; for a range, use faultline sweep --seeds ${text}.`,
    );
  if (typeof given === "string" && SEED_PATTERN.test(text)) return text;
  throw new UsageError(
    `Invalid --seed ${JSON.stringify(text)}; expected 1 to 64 characters of [0-9A-Za-z._-], starting with a letter or digit.`,
  );
}

/**
 * Maximum number of failing runs for `--bail`: 1 without a value, 0 (no limit) without the option.
 *
 * @throws {ScenarioError} `BAIL` for an invalid number.
 */
export function bailOf(given: string | undefined): number {
  if (given === undefined) return 0;
  if (given === "") return 1;
  const count = /^[0-9]+$/.test(given) ? Number(given) : 0;
  if (Number.isSafeInteger(count) && count > 0) return count;
  throw new ScenarioError({
    code: "BAIL",
    file: "--bail",
    message: "Invalid number of failures.",
    expected: "an integer from 1",
    got: JSON.stringify(given),
  });
}

/** Facts of the argument parser about a verb's options. */
export interface KnownOptions {
  readonly string: readonly string[];
  readonly boolean: readonly string[];
  readonly array: readonly string[];
}

/** Options that may be repeated, beside those that are lists. */
const REPEATED = ["reporter", "output-file", "outputFile"];
/** Options that may stand without a value, or with an empty one. */
const MAY_BE_EMPTY = ["bail", "grep", "t"];

/**
 * Rejects arguments that the parser accepts with an unintended meaning: `--verify=1` means false, `--no-reports`
 * means a folder called false, and a repeated option means a list.
 *
 * @param args  The command line without program and script.
 */
export function checkFlags(
  argv: Readonly<Record<string, unknown>>,
  options: KnownOptions,
  args: readonly string[],
): void {
  for (const arg of args) {
    const [, name = "", value = ""] = /^--(?:no-)?([\w-]+)=(.*)$/s.exec(arg) ?? [];
    if (options.boolean.includes(name) && value !== "true" && value !== "false")
      throw new UsageError(`Invalid --${name} ${JSON.stringify(value)}; expected --${name} or --no-${name}.`);
  }
  for (const name of options.string) {
    const value = argv[name];
    if (options.array.includes(name) || REPEATED.includes(name) || value === undefined) continue;
    if (Array.isArray(value))
      throw new UsageError(`--${name} was given ${String(value.length)} times; expected one value.`);
    if (value === false) throw new UsageError(`Unknown option --no-${name}. Omit --${name} instead.`);
    if (value === "" && !MAY_BE_EMPTY.includes(name)) throw new UsageError(`--${name} requires a value.`);
  }
}

/** Suggested command for a file in the place of a verb; `undefined` for any other word. */
export function verbForFile(word: string): string | undefined {
  if (!existsSync(word)) return undefined;
  return `Unknown command "${word}". Did you mean faultline run ${shellWord(word)}?`;
}

/** Advice for pairs of contradictory options. */
const CLASHES: Readonly<Record<string, string>> = {
  "workers queue":
    "--workers and --queue exclude each other; expected --workers for processes on this machine, or --queue for the workers of a fleet.",
};

/**
 * Rewrites an error of the argument parser in the style of this project, and adds the nearest valid name.
 *
 * @param message  Message of the parser.
 * @param flags  Options of the verb.
 * @param args  The command line without program and script.
 */
export function usageWords(message: string, flags: readonly string[], args: readonly string[] = []): string {
  const command = args.find((arg) => !arg.startsWith("-"));
  if (message.startsWith("Did you mean ") && command !== undefined)
    return verbForFile(command) ?? `Unknown command "${command}". ${message}`;
  // Positional arguments are files, nearly everywhere of scenarios.
  if (message.startsWith("Not enough non-option arguments")) return NAME_FILES;
  const unknown = /^Unknown arguments?: (.+)$/.exec(message)?.[1];
  if (unknown !== undefined) {
    const lines = unknown.split(", ").map((name) => unknownArgument(name, flags));
    // The parser reports both spellings of an option.
    return [...new Set(lines)].join("\n");
  }
  const [, one, other] = /^Arguments (\S+) and (\S+) are mutually exclusive/.exec(message) ?? [];
  if (one !== undefined && other !== undefined) return CLASHES[`${one} ${other}`] ?? message;
  const value = /Argument: ([\w-]+), Given: (.+), Choices: (.+)/.exec(message);
  if (value === null) return message;
  const [, option = "", given = "", choices = ""] = value;
  const names = choices.split(", ").map((choice) => choice.replaceAll('"', ""));
  return `Invalid --${option} ${given}; expected one of ${names.join(", ")}.${didYouMean(nearest(given.replaceAll('"', ""), names), "")}`;
}

function unknownArgument(name: string, flags: readonly string[]): string {
  const file = verbForFile(name);
  if (file !== undefined) return file;
  if (name === "live")
    return "Only faultline run takes --live. Sweeps, searches, replays and shrinking need runs that repeat exactly, and a live run does not.";
  const written = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return `Unknown option or argument "${written}".${didYouMean(nearest(written, flags), "--")}`;
}

function didYouMean(near: string | undefined, prefix: string): string {
  return near === undefined ? "" : ` Did you mean ${prefix}${near}?`;
}

/** A duration of real time in a flag, ms. */
export function parseRealTime(
  flag: string,
  text: string,
  bounds: { readonly min: number; readonly max: number },
): number {
  const ms = Math.round((parseDuration(text) ?? -1) / 1_000);
  if (ms >= bounds.min && ms <= bounds.max) return ms;
  const expected = `a duration with a unit, from ${String(bounds.min)}ms to ${String(bounds.max / 1_000)}s`;
  const message = "Invalid duration.";
  throw new ScenarioError({ code: "DURATION", file: flag, message, expected, got: JSON.stringify(text) });
}
