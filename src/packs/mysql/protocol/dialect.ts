// MySQL's own tokens and clauses, and their equivalents for the readers of `packs/sql`. It assumes the default `sql_mode`, without
// ANSI_QUOTES and NO_BACKSLASH_ESCAPES.
import { splitList } from "../../sql/access.ts";

/** The start of a quoted text, a quoted name or a comment. The server runs the content of a comment that begins with `!`. */
export const OPENING = /['"`#]|--(?=\s|$)|\/\*(?:M?!\d*)?/;
const SPECIAL = new RegExp(String.raw`${OPENING.source}|\*\/|-(?=-)|\?`, "g");
const CLOSINGS: Readonly<Record<string, RegExp>> = {
  "'": /\\[^]|''?/g,
  '"': /\\[^]|""?/g,
  "`": /``?/g,
};
const ESCAPES: Readonly<Record<string, string>> = {
  0: "\0",
  b: "\b",
  n: "\n",
  r: "\r",
  t: "\t",
  Z: "\x1a",
  // These two keep their backslash, for LIKE.
  "%": "\\%",
  _: "\\_",
};
const OWN_CLAUSE =
  /^(REPLACE|INSERT (?!INTO \S+ ?\()|UPDATE (?!\S+ SET )|DELETE (?!FROM))|\b(DUPLICATE|SHARE|DUAL|true|false|X')/i;
const UPSERT = /^INSERT INTO (\S+?) ?\(([^)]*)\)(.*?)(?: AS (\w+))? ON DUPLICATE KEY UPDATE (.*)$/i;

/** @returns the index after the end of the quoted text or comment that begins at `start`. */
export function findClosing(sql: string, opening: string, start: number): number {
  const from = start + opening.length;
  if (opening.includes("!")) return from;
  const marks = CLOSINGS[opening];
  if (marks === undefined) {
    const closing = opening === "/*" ? "*/" : "\n";
    const end = sql.indexOf(closing, from);
    return end < 0 ? sql.length : end + closing.length;
  }
  marks.lastIndex = from;
  // Marks of two characters are escapes.
  for (let mark = marks.exec(sql); mark !== null; mark = marks.exec(sql))
    if (mark[0].length === 1) return marks.lastIndex;
  return sql.length;
}

export interface StandardText {
  readonly text: string;
  readonly parameterCount: number;
}

/**
 * Writes standard quotes, `$1` and so on for each `?`, and a space for each comment.
 *
 * @param database  The connection's own, whose name is left out before that of a table.
 */
export function toStandard(sql: string, database = ""): StandardText {
  let text = "";
  let at = 0;
  let parameterCount = 0;
  const own = `\`${database}\`.`;
  for (SPECIAL.lastIndex = 0; ; SPECIAL.lastIndex = at) {
    const { 0: mark, index } = SPECIAL.exec(sql) ?? { index: sql.length };
    const before = sql.slice(at, index);
    if (mark === undefined) return { text: text + before, parameterCount };
    text += before;
    at = OPENING.test(mark) ? findClosing(sql, mark, index) : index + mark.length;
    const inner = sql.slice(index + 1, at - 1);
    if (mark === "?") text += `$${++parameterCount}`;
    else if (mark === "'" || mark === '"') text += `'${unescape(inner, mark).replaceAll("'", "''")}'`;
    else if (mark !== "`") text += mark === "-" ? "- " : " ";
    else if (sql.startsWith(own, index) && isBeforeTable(before, sql.slice(at + 1, at + 70))) at++;
    else text += `"${inner.replaceAll("``", "`").replaceAll('"', '""')}"`;
  }
}

function unescape(text: string, quote: string): string {
  return text.replace(/\\([^])|''|""/g, (pair, letter?: string) =>
    letter === undefined ? (pair[0] === quote ? quote : pair) : (ESCAPES[letter] ?? letter),
  );
}

/** A table may have the name of its database, and then stands before a column in the same way. */
function isBeforeTable(before: string, after: string): boolean {
  return /\b(FROM|JOIN|INTO|(?<!KEY )UPDATE|TABLE)\s+$/i.test(before) || /^`[^`]*`\./.test(after);
}

/** @param sql  As `normalizeSql` writes it. */
export function translateClauses(sql: string): string {
  if (!OWN_CLAUSE.test(sql) && !sql.includes("; ")) return sql;
  const texts: string[] = [];
  // A binary value then has the form that it has in a row.
  const masked = sql.replace(/(\bX)?'([^']*(?:''[^']*)*)'/gi, (text, hex: string | undefined, digits: string) => {
    return `§${texts.push(hex === undefined ? text : `'\\x${digits.toLowerCase()}'`) - 1}`;
  });
  const translated = masked.split("; ").map(translateStatement).join("; ");
  return translated.replace(/§(\d+)/g, (mark, index: string) => texts[Number(index)] ?? mark);
}

function translateStatement(statement: string): string {
  const sql = statement
    .replace(/(?<![\w.])(true|false)\b/gi, (word) => (word.length === 4 ? "1" : "0"))
    .replace(/ LOCK IN SHARE MODE\b/gi, " FOR SHARE")
    .replace(/ FROM DUAL\b/gi, "")
    .replace(/^(INSERT|REPLACE|UPDATE|DELETE)(?: (?:LOW_PRIORITY|HIGH_PRIORITY|DELAYED|QUICK|IGNORE))+ /i, "$1 ")
    .replace(/^(INSERT|REPLACE) (?!INTO )/, "$1 INTO ")
    .replace(/^(\w+ INTO \S+) SET (.*?)(?=(?: AS \w+)? ON DUPLICATE KEY |$)/i, toValuesClause)
    .replace(/^DELETE \w+(?:\.\*)? FROM /, "DELETE FROM ")
    .replace(
      /^UPDATE (\S+(?: (?:AS )?\w+)??)(?:,| (?:INNER |LEFT )?JOIN) (.*?) SET (.*?)( WHERE .*)?$/,
      "UPDATE $1 SET $3 FROM $2$4",
    );
  const [, table, names] = /^REPLACE INTO (\S+?) ?\(([^)]*)\)/.exec(sql) ?? [];
  if (table === undefined || names === undefined)
    return UPSERT.test(sql)
      ? translateUpsert(sql)
      : sql + (/^INSERT IGNORE /i.test(statement) ? " ON CONFLICT DO NOTHING" : "");
  // The text does not show the key, which is usually the first column.
  const [first = "", ...others] = splitList(names);
  const list = (others.length > 0 ? others : [first]).map((name) => `${name} = VALUES(${name})`);
  return translateUpsert(`${sql.replace("REPLACE", "INSERT")} ON DUPLICATE KEY UPDATE ${list.join(", ")}`);
}

function toValuesClause(_whole: string, head: string, list: string): string {
  const pairs = splitList(list).map((item) => /^(\S+?) ?= ?(.*)$/.exec(item) ?? []);
  return `${head} (${pairs.map(([, name]) => name).join(", ")}) VALUES (${pairs.map(([, , value]) => value).join(", ")})`;
}

/** The columns that keep their values stand for the key; if all change, the first one does. */
function translateUpsert(sql: string): string {
  const [, table, names = "", source, alias, list] = UPSERT.exec(sql) ?? [];
  if (list === undefined) return sql;
  const changed = splitList(list).map((item) => /^(?:\w+\.)?(\w+)/.exec(item)?.[1]);
  const columns = splitList(names);
  const kept = columns.filter((name) => !changed.includes(name));
  const given = new RegExp(String.raw`\bVALUES ?\((\w+)\)|\b${alias ?? "excluded"}\.(\w+)`, "gi");
  const keys = (kept.length > 0 ? kept : columns.slice(0, 1)).join(", ");
  return `INSERT INTO ${table} (${names})${source} ON CONFLICT (${keys}) DO UPDATE SET ${list.replace(given, "excluded.$1$2")}`;
}

/** Returns a name between backticks. */
export function quoteName(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}

export function escapeText(text: string): string {
  return text.replace(/['\\]/g, "$&$&");
}

export function quoteText(text: string): string {
  return `'${escapeText(text)}'`;
}
