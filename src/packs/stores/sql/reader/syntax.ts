// The tokens of a statement as a tree, in which each pair of parentheses is one part. A clause is then a flat list.
import { memoizeByText } from "../memoize.ts";
import { tokenize, unquote, type Token } from "../text.ts";

export interface Part {
  /** A `name` is a word or a quoted name, with the names before it that dots join to it. */
  readonly kind: "name" | "number" | "text" | "parameter" | "symbol" | "parentheses" | "brackets";
  /** A symbol, or a word in capitals that may be a keyword because it has no quotes and no dots. Otherwise empty. */
  readonly key: string;
  /** Without quotes. Of a parameter, its number. */
  readonly text: string;
  /** The schema and the table before a name. */
  readonly qualifiers: readonly string[];
  /** The content of parentheses or brackets. */
  readonly parts: Parts;
  readonly start: number;
  readonly end: number;
}

export type Parts = readonly Part[];

export interface Syntax {
  readonly statements: readonly Parts[];
  /** False if parentheses do not match, or nest too deeply. */
  readonly isWhole: boolean;
}

/** Bounds the recursion of every reader. ORMs stay below 20. */
const DEPTH_MAX = 100;
const QUALIFIERS_MAX = 3;
const NONE: readonly never[] = [];

/** A tree is much larger than its text. */
const TREES_MAX = 200;

export const parseSyntax = memoizeByText(buildTree, TREES_MAX);

function buildTree(sql: string): Syntax {
  const top: Part[] = [];
  const open: { readonly opening: Token; readonly outer: Part[] }[] = [];
  let parts = top;
  let isWhole = true;
  for (const token of tokenize(sql)) {
    if (token.kind === "space") continue;
    if (token.text === "(" || token.text === "[") {
      open.push({ opening: token, outer: parts });
      parts = [];
      if (open.length > DEPTH_MAX) break;
    } else if (token.text === ")" || token.text === "]") {
      const group = open.pop();
      isWhole &&= group !== undefined;
      if (group === undefined) continue;
      const { text, start } = group.opening;
      const kind = text === "(" ? "parentheses" : "brackets";
      group.outer.push({ kind, key: "", text: "", qualifiers: NONE, parts, start, end: token.start + 1 });
      parts = group.outer;
    } else append(parts, token);
  }
  return { statements: split(top, ";").filter(({ length }) => length > 0), isWhole: isWhole && open.length === 0 };
}

function append(parts: Part[], token: Token): void {
  const part = createPart(token);
  const before = parts.at(-1)?.key === "." ? parts.at(-2) : undefined;
  const isMember = part.kind === "name" || part.key === "*";
  if (!isMember || before?.kind !== "name" || before.qualifiers.length === QUALIFIERS_MAX) return void parts.push(part);
  const qualifiers = [...before.qualifiers, before.text];
  parts.splice(-2, 2, { ...part, kind: "name", key: "", qualifiers, start: before.start });
}

function createPart(token: Token): Part {
  const { text, start } = token;
  const create = (kind: Part["kind"], key: string, own: string): Part => ({
    kind,
    key,
    text: own,
    qualifiers: NONE,
    parts: NONE,
    start,
    end: start + text.length,
  });
  if (token.kind === "word") return create("name", text.toUpperCase(), text);
  if (token.kind === "name") return create("name", "", unquote(token));
  if (token.kind === "literal")
    return /^\d/.test(text) ? create("number", "", text) : create("text", "", unquote(token));
  return /^\$\d/.test(text) ? create("parameter", "", text.slice(1)) : create("symbol", text, text);
}

/** Splits a list at each part that has one of the keys. */
export function split(parts: Parts, ...keys: readonly string[]): Parts[] {
  const items: Part[][] = [[]];
  for (const part of parts)
    if (keys.includes(part.key)) items.push([]);
    else items.at(-1)?.push(part);
  return items;
}

/** True if the parts from an index on have these keys. */
export function hasKeys(parts: Parts, index: number, ...keys: readonly string[]): boolean {
  return keys.every((key, i) => parts[index + i]?.key === key);
}

/** Returns the parts after the first ones that have one of the keys. */
export function skip(parts: Parts, ...keys: readonly string[]): Parts {
  const index = parts.findIndex(({ key }) => !keys.includes(key));
  return index < 0 ? NONE : parts.slice(index);
}

const QUERY_STARTS = ["SELECT", "WITH", "VALUES", "TABLE"];
const AFTER_QUERY = ["UNION", "INTERSECT", "EXCEPT", "ORDER", "LIMIT", "OFFSET", "FETCH", "FOR"];

/** True for `SELECT …` and `(SELECT …) UNION …`, and false for `(SELECT …) + 1` and `(SELECT …) a JOIN b`. */
export function isQuery(parts: Parts): boolean {
  const [first, second] = parts;
  if (first?.kind !== "parentheses") return QUERY_STARTS.includes(first?.key ?? "");
  return (second === undefined || AFTER_QUERY.includes(second.key)) && isQuery(first.parts);
}

/** Calls the listener for each part of an expression, also in parentheses, but not in its queries. */
export function visit(parts: Parts, onPart: (part: Part, siblings: Parts, index: number) => void): void {
  for (const [index, part] of parts.entries()) {
    onPart(part, parts, index);
    if (part.parts.length > 0 && !isQuery(part.parts)) visit(part.parts, onPart);
  }
}
