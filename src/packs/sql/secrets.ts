import type { CallSecret } from "../../trace/calls/call.ts";

const TEXT = "'(?:[^']|'')*'";
const INSERT = /\b(?:INSERT(?:\s+IGNORE)?|REPLACE)\s+INTO\s[^(]*\(([^)]*)\)\s*VALUES\s*/gi;
const TOKEN = new RegExp(String.raw`${TEXT}|\$\d+|\w+|\S`, "y");
/** `password = $1`, also through a function: `password = crypt($1, …)`. */
const COMPARISON = new RegExp(String.raw`(?<!\w)(\w+)"?\s*=\s*(?:\w+\(\s*)?(${TEXT}|\$\d+)`, "g");

/**
 * Finds the texts and parameters that a statement inserts into a column, assigns to it, or compares with it.
 *
 * @param getParameter  Returns the value of `$n`.
 */
export function findColumnValues(sql: string, getParameter: (n: string) => string | undefined): CallSecret[] {
  const found: CallSecret[] = [];
  const add = (name: string, word: string): void => {
    const value = word.startsWith("$") ? getParameter(word.slice(1)) : word.slice(1, -1).replaceAll("''", "'");
    if (value !== undefined) found.push({ name, value });
  };
  for (const [, name = "", word = ""] of sql.matchAll(COMPARISON)) add(name, word);
  for (const { 0: head, 1: list = "", index } of sql.matchAll(INSERT)) {
    const names = list.split(",").map((name) => name.replace(/["\s]/g, ""));
    let depth = 0;
    let column = 0;
    for (let at = index + head.length; at < sql.length;) {
      TOKEN.lastIndex = at;
      const [word = " "] = TOKEN.exec(sql) ?? [];
      at += word.length;
      if (word === "(") column = depth++ === 0 ? 0 : column;
      else if (word === ")") depth--;
      else if (word === ",") column += Number(depth === 1);
      else if (depth <= 0 && word !== " ") break;
      // A text inside another call, such as gen_salt('bf'), is no value of the column.
      else if (depth <= 2 && /^['$]./s.test(word)) add(names[column] ?? "", word);
    }
  }
  return found;
}
