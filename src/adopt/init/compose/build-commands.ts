// The commands of a Dockerfile's `RUN`, each with the place where it runs.
import { posix } from "node:path";
import { splitCommands } from "../../../text/shell-words.ts";
import type { Copy } from "../commands/shell-context.ts";
import type { Instruction } from "./dockerfile-instructions.ts";
import { expandText, type Variables } from "./dockerfile-words.ts";

export interface BuildCommand {
  /** With the variables of the build replaced, and without the assignments before the program. */
  readonly words: readonly string[];
  /** Its working directory in the image. */
  readonly workdir: string;
  /** The variables that its stage and its line have set. */
  readonly env: Variables;
  /** The files of the project that its stage has at that point. */
  readonly copies: readonly Copy[];
  /** The line of its instruction. */
  readonly line: number;
  /** True if it is the first command after a `then`. */
  readonly isConditional?: boolean;
}

const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const SHELL_WORD = /^(then|else|do|fi|done|esac|export|[{}()])$/;

export function listBuildCommands(
  { text, list, documents, line }: Instruction,
  place: Pick<BuildCommand, "workdir" | "env" | "copies">,
): BuildCommand[] {
  if (list !== undefined) return [{ ...place, words: list, line }];
  // `RUN <<EOF` runs its document, and any other command only reads it.
  const script = /^<<\S+$/.test(text) ? (documents[0]?.text ?? "") : text;
  const commands: BuildCommand[] = [];
  let { workdir, env } = place;
  for (const written of splitCommands(script)) {
    const expand = (word: string): string[] => {
      const value = expandText(word, env);
      const isSplit = /^\$\{?\w+\}?$/.test(word) && !script.includes(`"${word}"`);
      return isSplit ? (value.match(/\S+/g) ?? []) : [value];
    };
    const all = written.flatMap(expand);
    const start = all.findIndex((word) => !ASSIGNMENT.test(word) && !SHELL_WORD.test(word) && word !== "env");
    const assigned = (start < 0 ? all : all.slice(0, start)).flatMap((word) => {
      const [, key, value = ""] = ASSIGNMENT.exec(word) ?? [];
      return key === undefined ? [] : [[key, value] as const];
    });
    const own = { ...env, ...Object.fromEntries(assigned) };
    const words = all.slice(start);
    if (start < 0) env = own;
    else if (words[0] === "cd") workdir = posix.resolve(workdir, words[1] ?? ".");
    else commands.push({ words, workdir, env: own, copies: place.copies, line, isConditional: all[0] === "then" });
  }
  return commands;
}
