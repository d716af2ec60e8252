// Decides which commands of a shell script run. Nothing is executed: tests of variables and files are evaluated, and
// every other condition is unknown.
import { existsSync } from "node:fs";
import { interpolate } from "../compose/variables.ts";
import { changeFolder, locate, type Place } from "./place.ts";
import { parseShell, type ShellCommand } from "./shell-words.ts";

export interface ScriptCommand {
  readonly words: readonly string[];
  readonly place: Place;
  /** False under a condition that is unknown. */
  readonly isCertain: boolean;
  readonly isBackground: boolean;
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

const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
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
  place: Place;
  hasEnded: boolean;
}

interface Call {
  readonly args: readonly string[];
  /** Unknown under a condition that is unknown. */
  readonly runs: Truth;
  readonly depth: number;
}

/** Lists the commands of a script in order, with their variables expanded. Every command is taken to succeed. */
export function listScriptCommands(text: string, args: readonly string[], place: Place): ScriptCommand[] {
  const { functions, rest } = extractFunctions(parseShell(text));
  const script: Script = { functions, locals: {}, commands: [], place, hasEnded: false };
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
      functions.set(name, (body = []));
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
  const { locals, functions } = script;
  const blocks: Block[] = [];
  let status: Truth = true;
  let isCondition = false;
  for (const { words: written, before, after } of list) {
    const { place } = script;
    const known = { ...place.variables, ...place.env, ...locals };
    const expand = (word: string): readonly string[] => expandWord(word, known, call.args);
    const words = [...written];
    const block = blocks.at(-1);
    const keyword = /^(if|then|elif|else|fi|while|until|for|do|done|case|esac|\{|\})$/.test(words[0] ?? "")
      ? words.shift()
      : "";
    if (keyword === "{") blocks.push({ runs: before === "||" ? not(status) : status, wasTaken: false });
    else if (keyword === "case") {
      const [subject = ""] = expand(words.splice(0, 2)[0] ?? "");
      blocks.push({ runs: false, wasTaken: false, choice: { subject, patterns: [] } });
    } else if (/^(if|while|until|for)$/.test(keyword ?? "")) blocks.push({ runs: undefined, wasTaken: false });
    else if (/^(fi|done|esac|\})$/.test(keyword ?? "")) blocks.pop();
    else if (block !== undefined && (keyword === "then" || keyword === "else")) {
      const holds = keyword === "else" || status;
      [block.runs, block.wasTaken] = [and(not(block.wasTaken), holds), or(block.wasTaken, holds)];
    }
    if (keyword !== "") isCondition = /^(if|elif|while|until|for)$/.test(keyword ?? "");
    const isBranch = enterBranch(blocks.at(-1), words, after);
    if (words.length === 0) {
      status = true;
      continue;
    }
    const expanded = words.flatMap(expand);
    const isTest = isCondition || /^(!|\[\[?|test)$/.test(expanded[0] ?? "");
    const own: Truth = isTest ? evaluate(expanded, place) : true;
    const chained: Truth =
      keyword !== "" || isBranch ? true : before === "&&" ? status : before === "||" ? not(status) : before !== "|";
    status =
      keyword === "" && before === "&&" ? and(status, own) : keyword === "" && before === "||" ? or(status, own) : own;
    const runs = blocks.reduce((all, one) => and(all, one.runs), chained);
    if (isTest || runs === false) continue;
    const [first = "", ...rest] = expanded;
    const assigned = (/^(export|local|readonly)$/.test(first) ? rest : expanded).map((word) => ASSIGNMENT.exec(word));
    const body = call.depth < CALLS_MAX ? functions.get(first) : undefined;
    const isCertain = and(call.runs, runs);
    if (assigned.every((match) => match !== null)) {
      if (runs === undefined || (first === "export" && !isCertain)) continue;
      const values = Object.fromEntries(assigned.map(([, key = "", value = ""]) => [key, value]));
      if (first === "export") script.place = { ...place, env: { ...place.env, ...values } };
      else Object.assign(locals, values);
    } else if (first === "cd") script.place = changeFolder(rest[0] ?? ".", place);
    else if (body !== undefined) runCommands(body, script, { args: rest, runs: isCertain, depth: call.depth + 1 });
    else if (!/^(return|local)$/.test(first))
      script.commands.push({ words: expanded, place, isCertain: isCertain === true, isBackground: after === "&" });
    script.hasEnded ||= isCertain === true && (first === "exit" || (first === "exec" && rest.length > 0));
    if (script.hasEnded || (runs === true && /^(return|exit)$/.test(first))) return;
  }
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
    const source = pattern.replace(/[^\w*?]/g, "\\$&").replace(/[*?]/g, (sign) => (sign === "*" ? ".*" : "."));
    return new RegExp(`^${source}$`, "s").test(subject);
  };
  const holds = patterns.splice(0).map(matches).reduce(or);
  [block.runs, block.wasTaken] = [and(not(block.wasTaken), holds), or(block.wasTaken, holds)];
  return true;
}

function expandWord(word: string, known: Readonly<Record<string, string>>, args: readonly string[]): readonly string[] {
  if (/^\$\{?[@*]\}?$/.test(word)) return args;
  // Arguments get names, which the syntax of Compose can expand.
  const named = word
    .replace(OWN_FOLDER, ".")
    .replace(/\$(\{?)([1-9])/g, "$$$1_ARGUMENT$2")
    .replaceAll("$#", `${args.length}`);
  const lookUp = (name: string): string | undefined =>
    name.startsWith("_ARGUMENT")
      ? args[Number(name.slice(-1)) - 1]
      : Object.hasOwn(known, name)
        ? known[name]
        : undefined;
  try {
    return [interpolate(named, lookUp, () => undefined)];
  } catch {
    return [word];
  }
}

function evaluate(words: readonly string[], place: Place): Truth {
  if (words[0] === "!") return not(evaluate(words.slice(1), place));
  if (!/^(\[\[?|test)$/.test(words[0] ?? "") || words.some((word) => /\$[({]|`|\*/.test(word))) return undefined;
  const parts = words.slice(1).filter((word) => !/^\]\]?$/.test(word));
  const [a = "", b = "", c = ""] = parts;
  if (a === "!") return not(evaluate(["test", ...parts.slice(1)], place));
  if (parts.length === 1) return a !== "";
  if (parts.length === 2 && /^-[nz]$/.test(a)) return (b === "") === (a === "-z");
  if (parts.length === 2 && /^-[defx]$/.test(a)) return existsSync(locate(b, place));
  if (parts.length === 3 && /^(==?|-eq|!=|-ne)$/.test(b)) return (a === c) === /^(==?|-eq)$/.test(b);
  return undefined;
}
