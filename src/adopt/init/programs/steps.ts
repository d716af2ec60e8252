// The command of a container, and the programs that it seems to run. The command stays as it is written, because a command node has a
// real shell. The list of its programs only tells what must be installed, built or mounted.
import { posix } from "node:path";
import { AS_USER, dropFlags, readScript, WAITER, WRAPPERS } from "../commands/follow.ts";
import { listCopiedPaths, locateProgram, PATH, type ShellContext } from "../commands/shell-context.ts";
import { listScriptCommands } from "../commands/shell-script.ts";

/** One program with its arguments. Its paths are those of the container. */
export interface ProgramStep {
  readonly words: readonly string[];
  readonly workdir: string;
  /** False under a condition that cannot be decided. */
  readonly isCertain: boolean;
}

/** A script of the project that a shell starts by its name, so that it must be executable. */
export interface CalledScript {
  /** In the container, and on this machine. */
  readonly path: string;
  readonly source: string;
}

export interface ContainerCommand {
  /** The first process. */
  readonly first: ProgramStep;
  /** The wrappers before that process, which only the image has. */
  readonly dropped: readonly string[];
  /** The programs that it runs in turn, or else that process itself. The last one is the service. */
  readonly steps: readonly ProgramStep[];
  /** The texts that its shells run. */
  readonly texts: readonly string[];
  readonly scripts: readonly CalledScript[];
}

export interface StartContext extends ShellContext {
  /** The files that the Dockerfile writes, by their paths. */
  readonly texts: Readonly<Record<string, string>>;
}

export const SHELL = /^(ba|a|da|z)?sh$/;
/** These pass signals on to their program, and reap its orphans. */
export const INIT = /^(tini(-static)?|dumb-init|catatonit)$/;
/** These run a program of the virtual environment, which is on the PATH of its node. */
export const ENVIRONMENT_RUNNER = /^(poetry|uv|pipenv|pdm)$/;
/** Commands of the shell itself, and those that only print or wait. */
const NO_PROGRAM =
  /^(sleep|echo|printf|set|exit|true|false|:|shopt|umask|ulimit|chown|chmod|nc|pg_isready|mysqladmin|break|continue|\.|source|eval|trap|wait|shift|read|unset|command|type)$/;
const ASSIGNMENT = /^[A-Za-z_]\w*=/;
const DEPTH_MAX = 12;

export function readContainerCommand(given: readonly string[], context: StartContext): ContainerCommand {
  const dropped: string[] = [];
  let words = given;
  for (let rest = unwrap(words, context); rest !== undefined && rest.length > 0; rest = unwrap(words, context)) {
    dropped.push(posix.basename(words[0] ?? ""));
    words = rest;
  }
  const first = { words: withInterpreter(words, context) ?? words, workdir: context.workdir ?? "/", isCertain: true };
  const reader = new StepReader(context.texts);
  reader.read(first, context, 0);
  const { steps, texts, scripts } = reader;
  return { first, dropped, steps: steps.length > 0 ? steps : [first], texts, scripts };
}

/** @returns the command that a wrapper of the image runs; `undefined` for any other program, and for a file of the project. */
function unwrap([first = "", ...rest]: readonly string[], context: StartContext): readonly string[] | undefined {
  const program = posix.basename(first);
  if (findScript(first, context) !== undefined) return undefined;
  if (INIT.test(program) || program === "docker-entrypoint.sh") return dropFlags(rest);
  if (AS_USER.test(program)) return rest.slice(1);
  if (ENVIRONMENT_RUNNER.test(program) && rest[0] === "run") return dropFlags(rest.slice(1));
  return WAITER.test(program) ? afterDashes(rest) : undefined;
}

/** The command that a script such as wait-for-it.sh runs in the end. */
function afterDashes(words: readonly string[]): readonly string[] {
  return words.includes("--") ? words.slice(words.indexOf("--") + 1) : [];
}

/** The script that a first word means, with its path in the container. */
function findScript(word: string, context: StartContext): { path: string; text: string; source?: string } | undefined {
  const { workdir = "/", copies = [], texts } = context;
  const paths = word.includes("/") ? [posix.resolve(workdir, word)] : PATH.map((folder) => `${folder}/${word}`);
  const written = paths.find((path) => Object.hasOwn(texts, path));
  if (written !== undefined) return { path: written, text: texts[written] as string };
  const source = locateProgram(word, context);
  const text = source === undefined ? undefined : readScript(source);
  if (source === undefined || text === undefined) return undefined;
  const path = paths.find((one) => listCopiedPaths(one, copies).includes(source)) ?? posix.resolve(workdir, word);
  return { path, text, source };
}

/**
 * The words with which Linux starts a script: its interpreter, the options after `#!`, its path and its arguments (execve(2)). The
 * node gets these, because the Dockerfile may have made the script executable, and its interpreter may lie elsewhere on this machine.
 */
function withInterpreter([first = "", ...args]: readonly string[], context: StartContext): string[] | undefined {
  const script = findScript(first, context);
  if (script === undefined) return undefined;
  const [, interpreter = "sh", option = ""] = /^#![ \t]*(\S+)[ \t]*(.*)/.exec(script.text) ?? [];
  const options = option.trim() === "" ? [] : [option.trim()];
  const [program = "sh", ...flags] =
    posix.basename(interpreter) === "env" ? dropFlags(option.trim().split(/\s+/)) : [interpreter, ...options];
  // Unlike Docker, an interpreter does not search the PATH.
  return [posix.basename(program), ...flags, first.includes("/") ? first : script.path, ...args];
}

/** Collects the programs and the scripts that a command leads to. */
class StepReader {
  readonly steps: ProgramStep[] = [];
  readonly texts: string[] = [];
  readonly scripts: CalledScript[] = [];
  readonly #written: StartContext["texts"];

  constructor(written: StartContext["texts"]) {
    this.#written = written;
  }

  read(step: ProgramStep, from: ShellContext, depth: number): void {
    const [first, ...rest] = step.words;
    if (first === undefined || depth > DEPTH_MAX) return;
    const context = { ...from, texts: this.#written };
    const next = (words: readonly string[]): void => this.read({ ...step, words }, from, depth + 1);
    const program = posix.basename(first);
    if (ASSIGNMENT.test(first)) return next(rest);
    if (NO_PROGRAM.test(program)) return;
    const script = findScript(first, context);
    if (script?.source !== undefined) this.scripts.push({ path: script.path, source: script.source });
    if (WAITER.test(program)) return next(afterDashes(rest));
    const inner = withInterpreter(step.words, context) ?? unwrap(step.words, context);
    if (inner !== undefined) return next(inner);
    if (WRAPPERS.test(program)) return next(dropFlags(rest));
    if (!SHELL.test(program)) return void this.steps.push(step);

    const flag = rest.findIndex((word) => /^-\w*c$/.test(word));
    const [path = "", ...args] = dropFlags(rest);
    const text = flag >= 0 ? rest[flag + 1] : findScript(path.includes("/") ? path : `./${path}`, context)?.text;
    if (text === undefined) return void this.steps.push(step);
    if (flag < 0 && WAITER.test(posix.basename(path))) return next(afterDashes(args));
    this.texts.push(text);
    const commands = listScriptCommands(text, flag >= 0 ? rest.slice(flag + 3) : args, {
      context: from,
      isSkipped: () => false,
    });
    for (const { words, context: own, isCertain } of commands)
      this.read({ words, workdir: own.workdir ?? "/", isCertain: isCertain && step.isCertain }, own, depth + 1);
  }
}
