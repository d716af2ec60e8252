// The tokens of SQL, as far as they decide where a statement ends and what a reader sees. No grammar.
import { memoizeByText } from "./memoize.ts";

export interface Token {
  readonly kind: "space" | "word" | "name" | "literal" | "other";
  readonly text: string;
  readonly start: number;
}

/** Written in capitals in an operation, so that a pattern fits every driver. None of them is a likely name of a column. */
const KEYWORDS = new Set(
  `ALL AND AS ASC BY DELETE DESC DISTINCT DO END EXISTS FOR FROM GROUP HAVING IF IN INNER INSERT INTO IS JOIN LEFT LIMIT NOT NOWAIT NULL
  OFFSET ON OR ORDER RETURNING SAVEPOINT SELECT SET TABLE TO UPDATE VALUES WHERE WITH`.split(/\s+/),
);
/** Words that are keywords only after another one. */
const PAIRS =
  /^(ON CONFLICT|DO NOTHING|FOR SHARE|(UPDATE|SHARE) SKIP|SKIP LOCKED|CREATE (INDEX|SCHEMA)|START TRANSACTION|INSERT IGNORE|ON DUPLICATE|DUPLICATE KEY)$/;
/** Groups: space, the start of a quoted text or comment, a number, a word. */
const TOKEN =
  /(\s+|--[^\r\n]*)|([Ee]?'|"|\/\*|\$(?:[A-Za-z_\u0080-\uffff][\w\u0080-\uffff]*)?\$)|(\d+(?:\.\d+)?(?:[Ee][+-]?\d+)?)|([A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*)|\$\d+|[^]/y;

const splitPlain = memoizeByText((sql): readonly string[] => normalizeEach(sql, false));
const splitMasked = memoizeByText((sql): readonly string[] => normalizeEach(sql, true));

/** Reads the token that begins at an index. */
export function readToken(sql: string, start: number): Token {
  TOKEN.lastIndex = start;
  const [text = "", space, opening, number, word] = TOKEN.exec(sql) ?? [];
  if (opening === undefined)
    return { kind: space ? "space" : number ? "literal" : word ? "word" : "other", text, start };
  const kind = opening === "/*" ? "space" : opening === '"' ? "name" : "literal";
  return { kind, text: sql.slice(start, findClosing(sql, opening, start + opening.length)), start };
}

export function* tokenize(sql: string): Generator<Token> {
  for (let at = 0; at < sql.length;) {
    const token = readToken(sql, at);
    at += token.text.length;
    yield token;
  }
}

/** The content of a quoted name or text. Escapes with a backslash stay as they are. */
export function unquote({ text }: Token): string {
  if (text.startsWith("$")) {
    const tagLength = text.indexOf("$", 1) + 1;
    return text.slice(tagLength, -tagLength);
  }
  const quote = text.startsWith('"') ? '"' : "'";
  return text.slice(text.indexOf(quote) + 1, -1).replaceAll(quote + quote, quote);
}

/** @returns the index after the end of a quoted text or comment. */
function findClosing(sql: string, opening: string, from: number): number {
  if (opening.startsWith("$")) {
    const end = sql.indexOf(opening, from);
    return end < 0 ? sql.length : end + opening.length;
  }
  // Marks of one character close, as does the end of the outermost comment. Longer ones are escapes.
  const marks = opening === "/*" ? /\/\*|\*\//g : opening === '"' ? /""?/g : opening === "'" ? /''?/g : /\\[^]|''?/g;
  marks.lastIndex = from;
  for (let depth = 1, mark = marks.exec(sql); mark !== null; mark = marks.exec(sql)) {
    depth += mark[0] === "/*" ? 1 : mark[0] === "*/" || mark[0].length === 1 ? -1 : 0;
    if (depth === 0) return marks.lastIndex;
  }
  return sql.length;
}

/**
 * One line without comments, with keywords in capitals, and without the quotes around simple names and the schema `public`.
 *
 * @param masksLiterals  Replaces each number and quoted text by `*`.
 */
export function normalizeSql(sql: string, masksLiterals = false): string {
  return splitStatements(sql, masksLiterals).join("; ");
}

/** The statements of a text as they are written, without empty ones. */
export function cutStatements(sql: string): string[] {
  const statements: string[] = [];
  let start: number | undefined;
  for (const token of tokenize(sql)) {
    if (token.text !== ";") start ??= token.kind === "space" ? undefined : token.start;
    else if (start !== undefined) {
      statements.push(sql.slice(start, token.start));
      start = undefined;
    }
  }
  return start === undefined ? statements : [...statements, sql.slice(start)];
}

/** The statements of a text, each as {@link normalizeSql} writes it. */
export function splitStatements(sql: string, masksLiterals = false): readonly string[] {
  return masksLiterals ? splitMasked(sql) : splitPlain(sql);
}

function normalizeEach(sql: string, masksLiterals: boolean): string[] {
  const statements: string[][] = [[]];
  /** The last word in capitals, or a semicolon; empty after any other token. */
  let previous = ";";
  for (const { kind, text } of tokenize(sql)) {
    const capitals = kind === "word" || text === ";" ? text.toUpperCase() : "";
    const isKeyword = previous === ";" || KEYWORDS.has(capitals) || PAIRS.test(`${previous} ${capitals}`);
    if (kind !== "space") previous = capitals;
    const parts = statements.at(-1) as string[];
    if (text === ";") statements.push([]);
    else if (text === "." && parts.at(-1) === "public") parts.pop();
    else if (kind === "space") parts.push(parts.at(-1)?.trim() === "" ? "" : " ");
    else if (kind === "word") parts.push(isKeyword ? capitals : text);
    else if (kind === "name") parts.push(/^"\w+"$/.test(text) ? text.slice(1, -1) : text);
    else parts.push(kind === "literal" && masksLiterals ? "*" : text.replace(/\s+/g, " "));
  }
  return statements.map((parts) => parts.join("").trim()).filter((statement) => statement !== "");
}
