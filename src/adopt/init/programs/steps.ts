// Divides the command of a container into the programs that it runs in turn. A script that is too intricate for that stays as it is,
// because a command node has a real shell.
import { posix } from "node:path";
import { AS_USER, dropFlags, readScript, WAITER, WRAPPERS } from "../commands/follow.ts";
import { listCopiedPaths, locateProgram, PATH, type ShellContext } from "../commands/shell-context.ts";
import { listScriptCommands } from "../commands/shell-script.ts";
import { parseShell } from "../../../text/shell-words.ts";

/** One program with its arguments. Its paths are those of the container. */
export interface ProgramStep {
  readonly words: readonly string[];
  readonly workdir: string;
  /** The variables that the commands before it have set. */
  readonly env: Readonly<Record<string, string>>;
  /** Present for a script that runs as it is written: the program that it seems to end with. */
  readonly inner?: ProgramStep | undefined;
}

export const SHELL = /^(ba|a|da|z)?sh$/;
/** Commands that only print, wait for a store, or prepare the container's user. */
const WITHOUT_EFFECT =
  /^(sleep|echo|printf|set|exit|true|:|shopt|umask|ulimit|chown|chmod|nc|pg_isready|mysqladmin|break|continue)$/;
/** Conditions that only look at something. */
const TEST = /^(\[\[?|test|nc|pg_isready|mysqladmin|redis-cli|psql|curl|wget)$/;
const NEEDS_SHELL = /^(\.|source|eval|trap|wait|shift|read|unset|for)$/;
/** These run a program of the virtual environment, which is on the PATH of its node. */
const ENVIRONMENT_RUNNER = /^(poetry|uv|pipenv|pdm)$/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const DEPTH_MAX = 12;

/** @returns no step for a command that only waits or prints. */
export function listSteps(words: readonly string[], context: ShellContext, depth = 0): ProgramStep[] {
  const [first, ...rest] = words;
  if (first === undefined) return [];
  const step = { words, workdir: context.workdir ?? "/", env: context.env ?? {} };
  if (depth > DEPTH_MAX) return [step];
  const next = (others: readonly string[], from = context): ProgramStep[] => listSteps(others, from, depth + 1);
  const [, key, value = ""] = ASSIGNMENT.exec(first) ?? [];
  if (key !== undefined) return next(rest, { ...context, env: { ...context.env, [key]: value } });

  const program = posix.basename(first);
  if (WITHOUT_EFFECT.test(program)) return [];
  if (WAITER.test(program) && rest.includes("--")) return next(rest.slice(rest.indexOf("--") + 1));
  const own = locateProgram(first, context);
  const script = own === undefined ? undefined : readScript(own);
  if (script !== undefined) {
    // The Dockerfile may have made it executable, and its interpreter may lie elsewhere on this machine.
    const interpreter = /^#!\s*(?:\S*\/env\s+(?:-S\s+)?)?(\S+)/.exec(script)?.[1] ?? "sh";
    // Unlike Docker, an interpreter does not search the PATH.
    const onPath = first.includes("/") ? [] : PATH.map((folder) => `${folder}/${first}`);
    const path = onPath.find((one) => listCopiedPaths(one, context.copies ?? []).includes(own ?? "")) ?? first;
    const written = { ...step, words: [posix.basename(interpreter), path, ...rest] };
    return SHELL.test(written.words[0] ?? "")
      ? followScript(written, { script, args: rest, context, depth })
      : [written];
  }
  if (WAITER.test(program)) return [];
  if (WRAPPERS.test(program)) return next(dropFlags(rest));
  if (AS_USER.test(program)) return next(rest.slice(1));
  if (ENVIRONMENT_RUNNER.test(program) && rest[0] === "run") return next(dropFlags(rest.slice(1)));
  if (!SHELL.test(program)) return [step];

  const written = { ...step, words: [program, ...rest] };
  const flag = rest.findIndex((word) => /^-\w*c$/.test(word));
  if (flag >= 0)
    return followScript(written, { script: rest[flag + 1] ?? "", args: rest.slice(flag + 3), context, depth });
  const [path = "", ...args] = dropFlags(rest);
  const file = locateProgram(path.includes("/") ? path : `./${path}`, context);
  const text = file === undefined ? undefined : readScript(file);
  return text === undefined ? [written] : followScript(written, { script: text, args, context, depth });
}

interface ScriptCall {
  readonly script: string;
  readonly args: readonly string[];
  readonly context: ShellContext;
  readonly depth: number;
}

function followScript(written: ProgramStep, { script, args, context, depth }: ScriptCall): ProgramStep[] {
  const commands = listScriptCommands(script, args, { context, isSkipped: () => false });
  const followed = commands.map((command) => ({
    command,
    steps: listSteps(command.words, command.context, depth + 1),
  }));
  const isPlain = followed.every(({ command: { words, isCertain, isBackground, output }, steps }) => {
    if (output !== undefined && !/^(\/dev\/|&)/.test(output)) return false;
    // The shell would drop or split the value of a variable, or expand a pattern.
    const isExpanded = (word: string): boolean =>
      /[*~]/.test(word) || (/^$|\s/.test(word) && !args.includes(word) && (word === "" || !script.includes(word)));
    return steps.length === 0 || (isCertain && !isBackground && !words.some(isExpanded));
  });
  const steps = followed.flatMap((one) => one.steps);
  if (isPlain && !hasIntricateSyntax(script)) return steps;
  const last = steps.at(-1);
  return [{ ...written, inner: last?.inner ?? last }];
}

/** True if the list of a script's commands may lack something that it does. */
function hasIntricateSyntax(script: string): boolean {
  if (/\$\(|`|<|\$[$!?]/.test(script.replace(/^\s*#.*/gm, ""))) return true;
  return parseShell(script).some(({ words, before, after }) => {
    const [first = "", ...others] = words.filter((word) => !/^(then|else|do|!|\{)$/.test(word));
    const isCondition = /^(if|elif|while|until)$/.test(first);
    if (isCondition) return !TEST.test(others.find((word) => !ASSIGNMENT.test(word)) ?? "");
    const isFallback = before === "||" && first !== "exit";
    return NEEDS_SHELL.test(first) || after === "|" || isFallback;
  });
}
