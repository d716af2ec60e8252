// The rows and columns that a statement uses. A heuristic without a grammar: it omits what it does not recognise.
import type { Access, RowValues } from "../../trace/calls/access.ts";
import type { CallAnswer } from "../../trace/calls/call.ts";

const NAME = String.raw`[A-Za-z_][\w$]*`;
/** A quoted text stands as `§` and its number, so that no keyword is found inside it. */
const VALUE = String.raw`(?:§\d+|-?\d+(?:\.\d+)?|true|false)`;
const CAST = String.raw`(?:::[\w ]+?(?:\[\])?(?=[^\w ]| [A-Z]|$))?`;
const CONSTANT = new RegExp(`^(${VALUE})${CAST}$`, "i");
const NO_KEYWORD = String.raw`(?!(?:WHERE|JOIN|LEFT|INNER|ON|GROUP|ORDER|LIMIT|OFFSET|FOR|FROM|HAVING|RETURNING|USING|using)\b)`;
const TABLE = new RegExp(
  String.raw`\b(?:FROM|JOIN|[Uu][Ss][Ii][Nn][Gg]) (?:ONLY )?((?:${NAME}\.)?${NAME})(?![\w(])(?: (?:AS )?${NO_KEYWORD}(${NAME}))?`,
  "g",
);
const CONDITION = new RegExp(
  String.raw`(?<![\w.]|NOT )(?!NOT )(?:(${NAME})\.)?(${NAME})\)? ?(?:= ?(?:lower\()?(${VALUE})(?! ?[-+*/|])|IN \((${VALUE}(?:, ?${VALUE})*)\)|= ?ANY ?\((§\d+))`,
  "gi",
);
const INSERT =
  /^INSERT INTO ([\w$.]+)(?: AS \w+)? ?(?:\(([^)]*)\))?(.*?)(?: ON CONFLICT ?(?:\(([^)]*)\))?(.*?))?(?: RETURNING .*)?$/;
const UPDATE = /^UPDATE (?:ONLY )?([\w$.]+)(?: (?:AS )?(\w+))? SET (.*?)((?: FROM | WHERE ).*?)?(?: RETURNING .*)?$/;
const SUBQUERY = /\(\s?(?=SELECT\b|WITH\b|INSERT INTO|UPDATE |DELETE FROM)/g;
const RESULT_MAX = 40;

type Where = Record<string, string[]>;

/** @param sql  As `normalizeSql` writes it, with its parameters in their places. */
export function findAccesses(sql: string): Access[] {
  const texts: string[] = [];
  const masked = sql.replace(
    /'((?:[^']|'')*)'/g,
    (_, text: string) => `§${texts.push(text.replaceAll("''", "'")) - 1}`,
  );
  const read = (value: string): string =>
    toBoolean(value.startsWith("§") ? (texts[Number(value.slice(1))] ?? "") : value);
  const common = new Set(
    [...masked.matchAll(/(\w+)(?: ?\([^()]*\))? AS (?:NOT )?(?:MATERIALIZED )?\(/gi)].map(([, name]) => name),
  );
  return masked
    .split("; ")
    .flatMap(cutSubqueries)
    .flatMap((query) => readQuery(query, read))
    .filter(({ name }) => !common.has(name));
}

function toBoolean(text: string): string {
  return /^(t|true)$/i.test(text) ? "true" : /^(f|false)$/i.test(text) ? "false" : text;
}

/** The statement and each query in it, without the queries that they contain. */
function cutSubqueries(sql: string): string[] {
  const queries: string[] = [];
  let rest = sql;
  for (const { index } of [...sql.matchAll(SUBQUERY)].reverse()) {
    const end = findClosing(rest, index);
    queries.unshift(rest.slice(index + 1, end).trim());
    rest = `${rest.slice(0, index)}(¤)${rest.slice(end + 1)}`;
  }
  return [rest, ...queries].flatMap((query) =>
    query.replace(/^WITH .*?\(¤\) (?=SELECT|INSERT|UPDATE|DELETE)/, "").split(/ (?:UNION|EXCEPT|INTERSECT)(?: ALL)? /i),
  );
}

function findClosing(text: string, start: number): number {
  for (let at = start, depth = 0; at < text.length; at++) {
    depth += text[at] === "(" ? 1 : text[at] === ")" ? -1 : 0;
    if (depth === 0) return at;
  }
  return text.length;
}

/** Splits at the commas outside parentheses. */
export function splitList(text: string): string[] {
  const items = [""];
  for (let at = 0; at < text.length; at++) {
    const end = text[at] === "(" ? findClosing(text, at) : at;
    if (text[at] === ",") items.push("");
    else items.push((items.pop() ?? "") + text.slice(at, end + 1));
    at = end;
  }
  return items.map((item) => item.trim());
}

function readQuery(sql: string, read: (value: string) => string): Access[] {
  const insert = INSERT.exec(sql);
  if (insert !== null) return readInsert(insert, read);
  const [, name, alias, list, rest = ""] = UPDATE.exec(sql) ?? [];
  if (name === undefined || list === undefined) {
    if (!/^(SELECT|DELETE) /.test(sql)) return [];
    const [first, ...others] = readTables(sql, read);
    return first === undefined ? [] : [sql.startsWith("DELETE") ? { ...first, mode: "delete" } : first, ...others];
  }
  const [first, ...others] = readTables(`UPDATE FROM ${name} ${alias ?? name}${rest}`, read);
  return first === undefined ? [] : [{ ...first, mode: "update", sets: readAssignments(list, read) }, ...others];
}

function readAssignments(list: string, read: (value: string) => string): RowValues {
  return Object.fromEntries(
    splitList(list).flatMap((item) => {
      const [, column, text = ""] = /^(?:\w+\.)?(\w+) ?= ?(.*)$/.exec(item) ?? [];
      const value = text === "NULL" ? text : CONSTANT.exec(text)?.[1];
      return column === undefined ? [] : [[column, value === undefined ? null : read(value)]];
    }),
  );
}

function readInsert(
  [, name = "", names = "", source = "", keys, action = ""]: string[],
  read: (value: string) => string,
): Access[] {
  const columns = splitList(names);
  const where: Where = Object.create(null) as Where;
  const tuples = /^ ?VALUES ?(.*)$/.exec(source)?.[1];
  for (const tuple of splitList(tuples ?? ""))
    for (const [i, text] of splitList(tuple.slice(1, -1)).entries()) {
      const column = columns[i];
      const value = CONSTANT.exec(text)?.[1];
      if (column && value !== undefined) (where[column] ??= []).push(read(value));
    }
  const sources = tuples === undefined ? readTables(source.trim(), read) : [];
  const list = /DO UPDATE SET (.*?)(?: WHERE |$)/.exec(action)?.[1];
  if (list === undefined) return [{ name, mode: "insert", where }, ...sources];
  const sets = { ...readAssignments(list, read) };
  for (const [, column = "", given = ""] of list.matchAll(/(\w+) ?= ?excluded\.(\w+)(?=,|$)/gi))
    sets[column] = where[given]?.[0] ?? null;
  const key = Object.fromEntries(
    splitList(keys ?? "").flatMap((column) => (where[column] ? [[column, where[column]]] : [])),
  );
  return [{ name, mode: "update", where: key, sets, columns: [] }, ...sources];
}

/** A read of each table in a query. A condition without a table counts for all of them. */
function readTables(sql: string, read: (value: string) => string): Access[] {
  const from = sql.search(/\bFROM /);
  const result = sql
    .slice(0, Math.max(0, from))
    .replace(/^\w+ ?(DISTINCT )?/, "")
    .trim();
  const tail = sql.slice(from);
  const certain = removeAlternatives(tail.replace(/ (GROUP|ORDER) BY .*/, ""));
  const conditions = [...certain.matchAll(CONDITION)];
  const joins = [...tail.matchAll(/(\w+)\.(\w+) ?= ?(\w+)\.(\w+)/g)];
  const isWhole = /(^|[,.] ?)\*(,|$)/.test(result);
  const words = [...sql.matchAll(/(?:([\w$]+)\.)?([A-Za-z_][\w$]*)/g)];
  return [...tail.matchAll(TABLE)].map(([, name = "", alias = name]) => {
    const isOwn = (table: string | undefined): boolean => table === undefined || table === alias || table === name;
    const where: Where = Object.create(null) as Where;
    for (const [, table, column = "", one, list, array] of conditions) {
      if (!isOwn(table)) continue;
      const values = array === undefined ? (one ?? list ?? "").split(/, ?/).map(read) : readArray(read(array));
      (where[column] ??= []).push(...values);
    }
    // A condition on the other side of a join holds for this side too.
    for (const [, ...sides] of joins)
      for (const [table, column = "", otherTable, otherColumn] of [sides, [...sides.slice(2), ...sides]]) {
        const value = conditions.find(([, one, name]) => one === otherTable && name === otherColumn)?.[3];
        if (table === alias && value !== undefined) where[column] ??= [read(value)];
      }
    const isUnknown = Object.keys(where).length === 0 && /\b(WHERE|JOIN)\b/.test(tail);
    return {
      name,
      alias,
      mode: "read",
      where,
      isLoose: isUnknown || /\bOR\b/.test(certain),
      columns: isWhole ? undefined : [...new Set(words.flatMap(([, table, word = ""]) => (isOwn(table) ? word : [])))],
      isLocking: /\bFOR (NO KEY |KEY )?(UPDATE|SHARE)\b/i.test(tail),
      ...(result.length <= RESULT_MAX && !/[§¤]/.test(result) && { result }),
    };
  });
}

/** Empties the parentheses whose conditions need not hold. */
function removeAlternatives(text: string): string {
  let result = "";
  for (let at = 0; at < text.length;) {
    const start = text.indexOf("(", at);
    if (start < 0) return result + text.slice(at);
    const end = findClosing(text, start);
    const inner = removeAlternatives(text.slice(start + 1, end));
    result += text.slice(at, start);
    result += /\bOR\b/.test(inner) || result.endsWith("NOT ") ? "(¤)" : `(${inner})`;
    at = end + 1;
  }
  return result;
}

function readArray(text: string): string[] {
  return text
    .slice(1, -1)
    .split(",")
    .map((item) => item.replace(/^"|"$/g, ""));
}

/** The first rows of an answer in the columns of one table. An ORM may prefix a column with the table's alias. */
export function readRows({ details }: Omit<CallAnswer, "request">, { alias }: Access): RowValues[] {
  const { rows = [], columns = [] } = (details ?? {}) as { rows?: (string | null)[][]; columns?: string[] };
  const prefixed = columns.map((column) =>
    /^(.+?)(?:__?|\.)/.test(column) && alias !== undefined && column.startsWith(alias)
      ? /^(?:__?|\.)(.+)/.exec(column.slice(alias.length))?.[1]
      : undefined,
  );
  // A table `order` may have a column `order_id` beside plain ones.
  const isPrefixed = prefixed.some(Boolean) && columns.every((column) => /[_.]/.test(column));
  const names = isPrefixed ? prefixed : columns;
  return rows.map((row) =>
    Object.fromEntries(
      names.flatMap((name, i) => (name === undefined ? [] : [[name, row[i] == null ? null : toBoolean(row[i])]])),
    ),
  );
}

/** The statement without the lists that hide its table and its conditions. */
export function abbreviate(sql: string): string {
  if (sql.length <= 70) return sql;
  const plain = sql
    .replace(/^SELECT (?:(?! FROM ).){25,} FROM /, "SELECT … FROM ")
    .replace(/^SELECT … FROM \(SELECT .*? FROM (.*)\) \w+ (WHERE|ORDER BY) /, "SELECT … FROM $1 $2 ")
    .replace(/^(SELECT .*? FROM \S+)(?: (?:AS )?\w+)?? (?:LEFT |INNER )?JOIN .*? WHERE /, "$1 … WHERE ")
    .replace(/^(INSERT INTO \S+?) ?\([^)]{25,}\) VALUES/, "$1 (…) VALUES");
  const [, table, alias] = [...sql.matchAll(TABLE)][0] ?? [];
  if (table === undefined || !sql.startsWith("SELECT") || /[^\w]/.test(alias ?? table)) return plain;
  return plain
    .replace(`FROM ${table} ${alias ?? ""} `, `FROM ${table} `)
    .replace(new RegExp(String.raw`(?<![\w'@.])${alias ?? table}\.`, "g"), "");
}
