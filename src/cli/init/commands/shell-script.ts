// Decides which commands of a shell script run. Nothing is executed: tests of variables and files are evaluated, and
// every other condition is unknown.
import { existsSync } from "node:fs";
import { interpolate } from "../compose/variables.ts";
import { changeFolder, locate, type Place } from "./place.ts";
import { parseShell } from "./shell-words.ts";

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
}

const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
/** The folder of the script itself, which is taken to be the working directory. */
const OWN_FOLDER = /^\$\(\s*dirname .*?\)/;

const not = (truth: Truth): Truth => (truth === undefined ? undefined : !truth);
const and = (a: Truth, b: Truth): Truth => (a === false || b === false ? false : a && b);
const or = (a: Truth, b: Truth): Truth => not(and(not(a), not(b)));

/** Lists the commands of a script in order, with their variables expanded. Every command is taken to succeed. */
export function listScriptCommands(text: string, args: readonly string[], from: Place): ScriptCommand[] {
  const commands: ScriptCommand[] = [];
  const blocks: Block[] = [];
  const locals: Record<string, string> = {};
  let place = from;
  let status: Truth = true;
  let isCondition = false;
  for (const { words: written, before, after } of parseShell(text)) {
    const words = [...written];
    const block = blocks.at(-1);
    const keyword = /^(if|then|elif|else|fi|while|until|for|do|done|case|esac|\{|\})$/.test(words[0] ?? "")
      ? words.shift()
      : "";
    if (/^(function \S+|[\w-]+ ?\(\))/.test(words.join(" "))) {
      // The body of a function does not run where it stands.
      if (words.join(" ").includes("{")) blocks.push({ runs: false, wasTaken: false });
      else status = false;
      continue;
    }
    if (keyword === "{") blocks.push({ runs: before === "||" ? not(status) : status, wasTaken: false });
    else if (/^(if|while|until|for|case)$/.test(keyword ?? "")) blocks.push({ runs: undefined, wasTaken: false });
    else if (/^(fi|done|esac|\})$/.test(keyword ?? "")) blocks.pop();
    else if (block !== undefined && (keyword === "then" || keyword === "else")) {
      const holds = keyword === "else" || status;
      [block.runs, block.wasTaken] = [and(not(block.wasTaken), holds), or(block.wasTaken, holds)];
    }
    if (keyword !== "") isCondition = /^(if|elif|while|until|for)$/.test(keyword ?? "");
    if (words.length === 0 || keyword === "case") {
      status = true;
      continue;
    }
    const known = { ...place.variables, ...place.env, ...locals };
    const expanded = words.flatMap((word) => expandWord(word, known, args));
    const isTest = isCondition || /^(!|\[\[?|test)$/.test(expanded[0] ?? "");
    const own: Truth = isTest ? evaluate(expanded, place) : true;
    const chained: Truth =
      keyword !== "" ? true : before === "&&" ? status : before === "||" ? not(status) : before !== "|";
    status =
      keyword === "" && before === "&&" ? and(status, own) : keyword === "" && before === "||" ? or(status, own) : own;
    const runs = blocks.reduce((all, one) => and(all, one.runs), chained);
    if (isTest || runs === false) continue;
    const assigned = expanded.slice(expanded[0] === "export" ? 1 : 0).map((word) => ASSIGNMENT.exec(word));
    if (assigned.every((match) => match !== null)) {
      if (runs === undefined) continue;
      const values = Object.fromEntries(assigned.map(([, key = "", value = ""]) => [key, value]));
      if (expanded[0] === "export") place = { ...place, env: { ...place.env, ...values } };
      else Object.assign(locals, values);
    } else if (expanded[0] === "cd") place = changeFolder(expanded[1] ?? ".", place);
    else commands.push({ words: expanded, place, isCertain: runs === true, isBackground: after === "&" });
    if (runs === true && /^(exec|exit)$/.test(expanded[0] ?? "") && (expanded[0] === "exit" || expanded.length > 1))
      break;
  }
  return commands;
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
