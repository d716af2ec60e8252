// Decides which commands of a shell script run. Nothing is executed: tests of variables and files are evaluated, and
// every other condition is unknown.
import { existsSync } from "node:fs";
import { interpolate } from "../../../lab/scenario/compose/interpolate.ts";
import { changeFolder, locate, type ShellContext } from "./shell-context.ts";
import { parseShell, type ShellCommand } from "../../../text/shell-words.ts";

export interface ScriptCommand {
  readonly words: readonly string[];
  readonly context: ShellContext;
  /** False under a condition that is unknown. */
  readonly isCertain: boolean;
  readonly isBackground: boolean;
  readonly output: ShellCommand["output"];
}

/** `undefined` is unknown. */
type Truth = boolean | undefined;

interface Block {
  runs: Truth;
  /** True if an earlier branch has run. */
  wasTaken: Truth;
  /** Of a `case`: its word, and the patterns before the next `)`. */
  readonly choice?: { readonly subject: string; patterns: string[] };
}

const KEYWORD = /^(if|then|elif|else|fi|while|until|for|do|done|case|esac|\{|\})$/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const DECLARATION = /^(local|readonly|declare|typeset)$/;
const FUNCTION = /^(?:function ([\w-]+)|([\w-]+) ?\(\))/;
/** Bounds a function that calls itself. */
const CALLS_MAX = 5;
/** The folder of the script itself, which is taken to be the working directory. */
const OWN_FOLDER = /^\$\(\s*dirname .*?\)/;

const not = (truth: Truth): Truth => (truth === undefined ? undefined : !truth);
const and = (a: Truth, b: Truth): Truth => (a === false || b === false ? false : a && b);
const or = (a: Truth, b: Truth): Truth => not(and(not(a), not(b)));

/** The state that the functions of a script share with it. */
interface Script {
  readonly functions: Map<string, readonly ShellCommand[]>;
  readonly locals: Record<string, string>;
  readonly commands: ScriptCommand[];
  /** True for a command that has no counterpart in the scenario. */
  readonly isSkipped: (command: ScriptCommand) => boolean;
  context: ShellContext;
  hasEnded: boolean;
}

interface Call {
  readonly args: readonly string[];
  /** Unknown under a condition that is unknown. */
  readonly runs: Truth;
  readonly depth: number;
  /** Of a function: the place of its first command among those of the script. */
  readonly firstCommand?: number;
}

/** Lists the commands of a script in order, with their variables expanded. Every command is taken to succeed. */
export function listScriptCommands(
  text: string,
  args: readonly string[],
  { context, isSkipped }: Pick<Script, "context" | "isSkipped">,
): ScriptCommand[] {
  const { functions, rest } = extractFunctions(parseShell(text));
  const script: Script = { functions, locals: {}, commands: [], context, isSkipped, hasEnded: false };
  runCommands(rest, script, { args, runs: true, depth: 0 });
  return script.commands;
}

/** Separates the bodies of functions, which do not run where they stand. */
function extractFunctions(all: readonly ShellCommand[]): Pick<Script, "functions"> & { rest: ShellCommand[] } {
  const functions: Script["functions"] = new Map();
  const rest: ShellCommand[] = [];
  let body: ShellCommand[] | undefined;
  let depth = 0;
  for (const command of all) {
    const [, named, plain] = body === undefined ? (FUNCTION.exec(command.words.join(" ")) ?? []) : [];
    const name = named ?? plain;
    let { words } = command;
    if (name !== undefined) {
      body = [];
      functions.set(name, body);
      const brace = words.findIndex((word) => word.endsWith("{"));
      words = brace < 0 ? [] : ["{", ...words.slice(brace + 1)];
    }
    (body ?? rest).push({ ...command, words });
    if (body !== undefined && words[0] === "{") depth++;
    else if (body !== undefined && words[0] === "}" && --depth === 0) body = undefined;
  }
  return { functions, rest };
}

function runCommands(list: readonly ShellCommand[], script: Script, call: Call): void {
  const blocks: Block[] = [];
  /** The success of the commands so far, as `$?` has it. */
  let status: Truth = true;
  let isCondition = false;
  for (const { words: written, before, after, output } of list) {
    const { context, locals } = script;
    const known = { ...context.variables, ...context.env, ...locals };
    const expand = (word: string): readonly string[] => expandWord(word, known, call.args);
    const words = [...written];
    const keyword = KEYWORD.test(words[0] ?? "") ? words.shift() : undefined;
    if (keyword === "case") {
      const [subject = ""] = expand(words.splice(0, 2)[0] ?? "");
      blocks.push({ runs: false, wasTaken: false, choice: { subject, patterns: [] } });
    } else if (keyword === "{") blocks.push({ runs: before === "||" ? not(status) : status, wasTaken: false });
    else if (keyword !== undefined) applyKeyword(keyword, blocks, status);
    if (keyword !== undefined) isCondition = /^(if|elif|while|until|for)$/.test(keyword);
    const isBranch = enterBranch(blocks.at(-1), words, after);
    if (words.length === 0) {
      status = true;
      continue;
    }

    const expanded = words.flatMap(expand);
    const isTest = isCondition || /^(!|\[\[?|test)$/.test(expanded[0] ?? "");
    const succeeds: Truth = isTest ? evaluate(expanded, context) : true;
    const isReached: Truth = keyword !== undefined || isBranch || isReachedAfter(before, status);
    status = keyword === undefined ? combineStatus(status, before, succeeds) : succeeds;
    const runs = blocks.reduce((all, block) => and(all, block.runs), isReached);
    if (isTest || runs === false) continue;
    runCommand({ words: expanded, runs, isBackground: after === "&", output }, script, call);
    if (script.hasEnded || (runs === true && /^(return|exit)$/.test(expanded[0] ?? ""))) return;
  }
}

/** Opens, continues or closes a conditional or a loop. */
function applyKeyword(keyword: string, blocks: Block[], status: Truth): void {
  const block = blocks.at(-1);
  if (/^(if|while|until|for)$/.test(keyword)) blocks.push({ runs: undefined, wasTaken: false });
  else if (/^(fi|done|esac|\})$/.test(keyword)) blocks.pop();
  else if (block !== undefined && keyword === "then") beginBranch(block, status);
  else if (block !== undefined && keyword === "else") beginBranch(block, true);
}

/** A branch runs if its condition holds, and no earlier branch has run. */
function beginBranch(block: Block, holds: Truth): void {
  block.runs = and(not(block.wasTaken), holds);
  block.wasTaken = or(block.wasTaken, holds);
}

/** The receiver of a pipe only filters the output of a command, so it does not count. */
function isReachedAfter(operator: string, status: Truth): Truth {
  if (operator === "&&") return status;
  if (operator === "||") return not(status);
  return operator !== "|";
}

function combineStatus(status: Truth, operator: string, succeeds: Truth): Truth {
  if (operator === "&&") return and(status, succeeds);
  if (operator === "||") return or(status, succeeds);
  return succeeds;
}

interface ExpandedCommand {
  readonly words: readonly string[];
  /** Unknown under a condition of its own function that is unknown. */
  readonly runs: Truth;
  readonly isBackground: boolean;
  readonly output: ShellCommand["output"];
}

function runCommand({ words, runs, isBackground, output }: ExpandedCommand, script: Script, call: Call): void {
  const { context, functions } = script;
  const [first = "", ...args] = words;
  const body = call.depth < CALLS_MAX ? functions.get(first) : undefined;
  const certainty = and(call.runs, runs);
  const isCertain = certainty === true;
  if (first === "export") {
    if (isCertain) exportVariables(args, script, call);
  } else if (DECLARATION.test(first) || words.every((word) => ASSIGNMENT.test(word))) {
    if (runs === true) Object.assign(script.locals, readAssignments(words));
  } else if (first === "cd") script.context = changeFolder(args[0] ?? ".", context);
  else if (body !== undefined)
    runCommands(body, script, { args, runs: certainty, depth: call.depth + 1, firstCommand: script.commands.length });
  else if (first !== "return") script.commands.push({ words, context, isCertain, isBackground, output });
  const endsScript = first === "exit" || (first === "exec" && args.length > 0);
  if (isCertain && endsScript) script.hasEnded = true;
}

function readAssignments(words: readonly string[]): Record<string, string> {
  const matches = words.map((word) => ASSIGNMENT.exec(word)).filter((match) => match !== null);
  return Object.fromEntries(matches.map(([, key = "", value = ""]) => [key, value]));
}

/** A function that starts a proxy goes on to export its address. If the proxy is left out, its address must be left out too. */
function exportVariables(words: readonly string[], script: Script, { firstCommand = Infinity }: Call): void {
  const { context, locals, commands, isSkipped } = script;
  if (commands.slice(firstCommand).some(isSkipped)) return;
  const named = Object.entries(locals).filter(([name]) => words.includes(name));
  script.context = { ...context, env: { ...context.env, ...Object.fromEntries(named), ...readAssignments(words) } };
}

/** Takes a pattern of a `case` from the start of the words. @returns true if a branch begins there. */
function enterBranch(block: Block | undefined, words: string[], after: string): boolean {
  const isLast = /^\(?[^(]*\)$/.test(words[0] ?? "");
  if (block?.choice === undefined || !(isLast || (words.length === 1 && after === "|"))) return false;
  const { subject, patterns } = block.choice;
  patterns.push((words.shift() ?? "").replace(/^\(|\)$/g, ""));
  if (!isLast) return false;
  const matches = (pattern: string): Truth => {
    if (pattern === "*") return true;
    if (/[$`]/.test(subject) || /[$[]/.test(pattern)) return undefined;
    const source = pattern
      .split("*")
      .map((part) =>
        part
          .split("?")
          .map((text) => RegExp.escape(text))
          .join("."),
      )
      .join(".*");
    return new RegExp(`^${source}$`, "s").test(subject);
  };
  beginBranch(block, patterns.splice(0).map(matches).reduce(or));
  return true;
}

function expandWord(word: string, known: Readonly<Record<string, string>>, args: readonly string[]): readonly string[] {
  if (/^\$\{?[@*]\}?$/.test(word)) return args;
  // Arguments get names, which the syntax of Compose can expand.
  const named = word
    .replace(OWN_FOLDER, ".")
    .replace(/\$(\{?)([1-9])/g, "$$$1_ARGUMENT$2")
    .replaceAll("$#", `${args.length}`);
  const lookUp = (name: string): string | undefined => {
    if (name.startsWith("_ARGUMENT")) return args[Number(name.slice(-1)) - 1];
    return Object.hasOwn(known, name) ? known[name] : undefined;
  };
  try {
    return [interpolate(named, lookUp, () => undefined)];
  } catch {
    return [word];
  }
}

function evaluate(words: readonly string[], context: ShellContext): Truth {
  if (words[0] === "!") return not(evaluate(words.slice(1), context));
  if (!/^(\[\[?|test)$/.test(words[0] ?? "") || words.some((word) => /\$[({]|`|\*/.test(word))) return undefined;
  const parts = words.slice(1).filter((word) => !/^\]\]?$/.test(word));
  const [a = "", b = "", c = ""] = parts;
  if (a === "!") return not(evaluate(["test", ...parts.slice(1)], context));
  if (parts.length === 1) return a !== "";
  if (parts.length === 2 && /^-[nz]$/.test(a)) return (b === "") === (a === "-z");
  if (parts.length === 2 && /^-[defx]$/.test(a)) return existsSync(locate(b, context));
  if (parts.length === 3 && /^(==?|-eq|!=|-ne)$/.test(b)) return (a === c) === /^(==?|-eq)$/.test(b);
  return undefined;
}
