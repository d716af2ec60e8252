import { isatty } from "node:tty";
import { styleText } from "node:util";
import { visibleText } from "../../text/visible-text.ts";

/**
 * Marks our own colour codes until they are written. Text of users may contain codes too, which a terminal must not
 * obey.
 */
const OWN = "\u009b";
const ESCAPE = "\u001b";

/** The beginnings of the codes that {@link pc} makes, and of no others. */
const OWN_CODE = new RegExp(`${OWN}(?=\\[(?:1|2|22|31|32|33|39)m)`);

/** Text as a terminal may have it: our colours are codes, and every other control character is shown as `\u001b`. */
export function shown(text: string): string {
  return text.split(OWN_CODE).map(visibleText).join(ESCAPE);
}

const STDOUT = 1;

/** Unlike the default of `styleText`, this also obeys `--color` and `--no-color`. */
function wantsColours({ NO_COLOR = "", FORCE_COLOR = "", TERM }: NodeJS.ProcessEnv): boolean {
  if (NO_COLOR !== "" || process.argv.includes("--no-color")) return false;
  if (FORCE_COLOR !== "") return FORCE_COLOR !== "0" && FORCE_COLOR !== "false";
  return process.argv.includes("--color") || (isatty(STDOUT) && TERM !== "dumb");
}

const HAS_COLOURS = wantsColours(process.env);

function coloured(style: "bold" | "dim" | "red" | "green" | "yellow"): (text: string) => string {
  if (!HAS_COLOURS) return (text) => text;
  return (text) => styleText(style, shown(text), { validateStream: false }).replaceAll(ESCAPE, OWN);
}

/** Colours for text that goes through {@link stdout} and {@link stderr}, which alone make codes of them. */
export const pc = {
  bold: coloured("bold"),
  dim: coloured("dim"),
  red: coloured("red"),
  green: coloured("green"),
  yellow: coloured("yellow"),
} as const;

/** A stream of this process, as commands write to it. */
export interface Output {
  readonly write: (text: string) => void;
}

/** Workflow commands of CI services: `::name` at the beginning of a line, `##[name]` and similar anywhere. */
const COMMAND = /^([^\S\n]*):(?=:)|##(?=\w*\[)/gm;

/**
 * Text as it may stand in a terminal and in the log of a CI service: what either would obey is shown as `\u001b` or `\u003a`, which
 * JSON reads back as the character itself.
 */
export function inert(text: string): string {
  return shown(text).replace(COMMAND, (_, indent?: string) => (indent === undefined ? "#\\u0023" : `${indent}\\u003a`));
}

/** `process.stdout` as it was before {@link keepStdout}. */
let ownWrite: ((text: string) => boolean) | undefined;

export const stdout: Output = {
  write(text) {
    if (ownWrite === undefined) process.stdout.write(inert(text));
    else ownWrite(inert(text));
  },
};

export const stderr: Output = {
  write(text) {
    process.stderr.write(inert(text));
  },
};

/** The streams of a command; `commands` is for lines that a CI service is to obey. */
export const OUTPUT = {
  stdout,
  stderr,
  commands: {
    write(text: string): void {
      process.stdout.write(shown(text));
    },
  },
} as const;

/** Where people read: stderr when a program reads stdout. */
export function forPeople(isStdoutTaken: boolean): Output {
  return isStdoutTaken ? stderr : stdout;
}

/** True if the command line asks for machine-readable output on stdout. */
export function isStdoutTaken(argv: Readonly<Record<string, unknown>>): boolean {
  if (argv["json"] === true) return true;
  const files = argv["output-file"] ?? {};
  const reporters = [argv["reporter"]].flat().filter((list) => typeof list === "string");
  const names = reporters.flatMap((list) => list.split(","));
  return names.some((name) => ["html", "json", "jsonl", "junit"].includes(name) && !Object.hasOwn(files, name));
}

/** Leaves stdout to what commands write: everything else in this process, as `console.log` in a program, writes to stderr. */
export function keepStdout(): void {
  if (ownWrite !== undefined) return;
  ownWrite = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
}

/** A reader that has seen enough, as `head`, is no reason to fail: the command goes on, and says what it has to by its exit code. */
export function outliveReaders(): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
    });
}

/** Does something once everything has arrived that was written until now. */
export function onceWritten(then: () => void): void {
  process.stdout.write("", () => process.stderr.write("", then));
}
