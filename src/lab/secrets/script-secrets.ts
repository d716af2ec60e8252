// Passwords in the set-up scripts of databases, where no name stands directly before them.
import { isSecretKey, isSecretValue } from "../../text/secrets/fields.ts";

/** The last group of each pattern is the password. */
const COMMANDS = [
  /\bACL SETUSER\b[^\n]*?\s>([^\s"']+)/gi,
  /\bmasterauth "?([^\s"]+)/gi,
  /\.(?:auth|changeUserPassword)\(\s*["'][^"']*["']\s*,\s*(["'])(.+?)\1/g,
  /\bSET PASSWORD\b[^=;]*=\s*(?:PASSWORD\()?'([^']+)'/gi,
];
const INSERT = /\bINSERT\s+INTO\s+[^\s(]+\s*\(([^)]*)\)\s*VALUES((?:'[^']*'|[^;'])*)/gi;
const SQL_TOKEN = /(?:'[^']*')+|[(),]/g;

export function findScriptSecrets(script: string): string[] {
  // Most texts of a scenario are single words, and each `matchAll` copies its pattern.
  if (!/[\s(]/.test(script)) return [];
  const passwords = COMMANDS.flatMap((command) => [...script.matchAll(command)].map((match) => match.at(-1) as string));
  const inserted = [...script.matchAll(INSERT)].flatMap(([, columns = "", rows = ""]) =>
    listInsertedSecrets(columns.split(","), rows),
  );
  return [...passwords, ...inserted];
}

/** The first text of each value in a column with the name of a secret. That is the password in `crypt('…', gen_salt('bf'))`. */
function listInsertedSecrets(columns: readonly string[], rows: string): string[] {
  const names = columns.map((column) => column.replace(/\W/g, ""));
  const found: string[] = [];
  let depth = 0;
  let column = 0;
  let isFirstText = true;
  for (const [token] of names.some(isSecretKey) ? rows.matchAll(SQL_TOKEN) : []) {
    if (token === "(") depth++;
    else if (token === ")") depth--;
    else if (token === "," && depth <= 1) {
      column = depth === 0 ? 0 : column + 1;
      isFirstText = true;
    } else if (token !== "," && isFirstText) {
      isFirstText = false;
      const name = names[column] ?? "";
      const value = token.slice(1, -1).replaceAll("''", "'");
      if (isSecretKey(name) && isSecretValue(name, value)) found.push(value);
    }
  }
  return found;
}
