// The clauses of a statement, and the items of its FROM.
import { hasKeys, isQuery, skip, split, type Part, type Parts } from "./syntax.ts";

/** `head` is the part before the first keyword. `other` has the clauses that only sort, group or limit the rows. */
export type ClauseName =
  | "head"
  | "set"
  | "from"
  | "using"
  | "where"
  | "lock"
  | "conflict"
  | "duplicate"
  | "returning"
  | "other";

export type Clauses = Partial<Record<ClauseName, Part[]>> & { readonly head: Part[] };

/** The keywords that begin a clause. */
interface Opening {
  readonly name: ClauseName;
  readonly length: number;
}

/** A word that some dialect allows as a name counts only before what must follow it. */
function findOpening(parts: Parts, at: number): Opening | undefined {
  const next = parts[at + 1];
  const open = (name: ClauseName, isSo = true, length = 1): Opening | undefined =>
    isSo ? { name, length } : undefined;
  switch (parts[at]?.key) {
    case "SET":
      return open("set");
    case "FROM":
      return open("from", !hasKeys(parts, at - 2, "IS", "DISTINCT") && !hasKeys(parts, at - 2, "NOT", "DISTINCT"));
    case "USING":
      return open("using", next?.kind !== "parentheses" || isQuery(next.parts));
    case "WHERE":
      return open("where");
    case "RETURNING":
      return open("returning");
    case "GROUP":
    case "ORDER":
      return open("other", next?.key === "BY");
    case "HAVING":
    case "LIMIT":
    case "FETCH":
      return open("other");
    case "OFFSET":
      return open("other", next?.kind === "number" || next?.kind === "parameter");
    case "WINDOW":
      return open("other", parts[at + 2]?.key === "AS");
    case "FOR":
      return open("lock", ["UPDATE", "SHARE", "NO", "KEY"].includes(next?.key ?? ""));
    case "LOCK":
      return open("lock", next?.key === "IN");
    case "ON":
      if (hasKeys(parts, at + 1, "DUPLICATE", "KEY", "UPDATE")) return open("duplicate", true, 4);
      return open("conflict", next?.key === "CONFLICT", 2);
    default:
      return undefined;
  }
}

/**
 * Splits a statement at the given clauses, and drops their keywords. The keywords of `other` stay.
 *
 * @returns `undefined` if a clause appears twice.
 */
export function splitClauses(parts: Parts, names: readonly ClauseName[]): Clauses | undefined {
  const clauses: Clauses = { head: [] };
  let current: Part[] = clauses.head;
  for (let at = 0; at < parts.length;) {
    const opening = findOpening(parts, at);
    if (opening !== undefined && names.includes(opening.name)) {
      const { name, length } = opening;
      if (clauses[name] !== undefined && name !== "other" && name !== "lock") return undefined;
      current = clauses[name] ?? [];
      clauses[name] = current;
      if (name !== "other") at += length;
      else current.push(parts[at++] as Part);
    } else current.push(parts[at++] as Part);
  }
  return clauses;
}

export interface Table {
  readonly name: Part;
  /** Its name, if it has no other. */
  readonly alias: string;
}

export interface Sources {
  readonly tables: Table[];
  /** The queries, and the calls of functions, that give rows. */
  readonly expressions: Parts[];
  /** The conditions of the joins. */
  readonly conditions: Parts[];
  hasJoin: boolean;
  /** False if an item has a form that is not known here, and may hide a table. */
  isWhole: boolean;
}

const JOIN_KINDS = ["NATURAL", "LEFT", "RIGHT", "FULL", "OUTER", "INNER", "CROSS"];
const INDEX_HINTS = ["USE", "FORCE", "IGNORE"];

/** Reads lists such as `a, b AS x LEFT JOIN (SELECT …) c ON …`. */
export function readSources(...lists: readonly (Parts | undefined)[]): Sources {
  const sources: Sources = { tables: [], expressions: [], conditions: [], hasJoin: false, isWhole: true };
  for (const list of lists) if (list !== undefined) addList(list, sources);
  return sources;
}

function addList(list: Parts, sources: Sources): void {
  for (const joined of split(list, ",")) {
    const items = split(joined, "JOIN", "STRAIGHT_JOIN");
    sources.hasJoin ||= items.length > 1;
    for (const item of items) {
      const own = item === items.at(-1) ? item : item.slice(0, item.findLastIndex(isNoJoinKind) + 1);
      const conditionAt = own.findIndex(({ key }) => key === "ON" || key === "USING");
      if (conditionAt >= 0) sources.conditions.push(own.slice(conditionAt + 1));
      addSource(conditionAt < 0 ? own : own.slice(0, conditionAt), sources);
    }
  }
}

function isNoJoinKind({ key }: Part): boolean {
  return !JOIN_KINDS.includes(key);
}

function addSource(item: Parts, sources: Sources): void {
  const [first, ...rest] = skip(item, "ONLY", "LATERAL");
  const isCall = first?.kind === "name" && rest[0]?.kind === "parentheses";
  const suffix = readSuffix(isCall ? rest.slice(1) : rest);
  sources.isWhole &&= suffix !== undefined;
  if (isCall) sources.expressions.push([first, rest[0] as Part]);
  else if (first?.kind === "name") sources.tables.push({ name: first, alias: suffix?.alias ?? first.text });
  else if (first?.kind !== "parentheses") sources.isWhole = false;
  else if (isQuery(first.parts)) sources.expressions.push([first]);
  else addList(first.parts, sources);
}

/** Reads `[WITH ORDINALITY] [[AS] alias [(columns)]] [USE INDEX (…)]…`. @returns `undefined` for anything else. */
function readSuffix(parts: Parts): { readonly alias: string | undefined } | undefined {
  let at = hasKeys(parts, 0, "WITH", "ORDINALITY") ? 2 : 0;
  if (parts[at]?.key === "AS") at++;
  const name = parts[at];
  const hasAlias = name?.kind === "name" && !INDEX_HINTS.includes(name.key);
  if (hasAlias) at += parts[at + 1]?.kind === "parentheses" && !isQuery(parts[at + 1]?.parts ?? []) ? 2 : 1;
  while (INDEX_HINTS.includes(parts[at]?.key ?? "") && parts[at + 2]?.kind === "parentheses") at += 3;
  return at === parts.length ? { alias: hasAlias ? name.text : undefined } : undefined;
}
