// The one reader of SQL, for PostgreSQL, MySQL and MariaDB. It turns
//
//   UPDATE stock SET n = 0 FROM orders o WHERE o.item = stock.id AND o.id = 7
//
// into an update of `stock` and a read of `orders` where `id` is 7. `syntax.ts` nests the tokens, `clauses.ts` cuts a statement and finds
// the tables of its FROM, and `rows.ts` adds the rows and columns.
//
// It must never miss a table. A table can be named in a FROM, as the target of a change, in a nested query, or inside a function.
// Every part of a statement is therefore either matched by a rule here or passed to `#scan`, and whatever fits neither adds a use of every
// table. Each part is visited a bounded number of times. Triggers, foreign keys and views are not in the text, and are not seen.
import { EVERY_PLACE, type Access } from "../../../../trace/calls/access.ts";
import { normalizeSql } from "../text.ts";
import { isBuiltInCall, isBuiltInTable } from "./built-ins.ts";
import { readSources, splitClauses, type Clauses, type Sources, type Table } from "./clauses.ts";
import { findWhere, listColumns, listIds, readAssignments, readConstant, readSelection, readSets } from "./rows.ts";
import type { Assignment, Bindings } from "./rows.ts";
import { hasKeys, isQuery, parseSyntax, skip, split, visit, type Part, type Parts, type Syntax } from "./syntax.ts";

/** Statements about the session or its transaction. Only their expressions can use a table. */
const SESSION_VERBS = new Set(
  "ABORT BEGIN CLOSE COMMIT DEALLOCATE DISCARD END LISTEN NOTIFY RELEASE RESET ROLLBACK SAVEPOINT SET SHOW START UNLISTEN UNLOCK USE XA".split(
    " ",
  ),
);
/** In an expression, these words show a statement or a clause that no rule has matched. */
const STRAY_WORDS = new Set("ATOMIC CALL DELETE INSERT INTO JOIN SELECT STRAIGHT_JOIN TABLE UPDATE".split(" "));
const MODIFIERS = ["LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "QUICK", "IGNORE"];
/** MySQL joins at most 61. Each table is compared with the whole query, so more would not take linear time. */
const TABLES_MAX = 64;
const RESULT_LENGTH_MAX = 40;

/** The common table expressions that a query can name: the first `count` of one WITH, and those further out. */
interface Scope {
  readonly positions: ReadonlyMap<string, number>;
  readonly count: number;
  readonly outer: Scope | undefined;
}

interface Query {
  readonly parts: Parts;
  readonly scope: Scope | undefined;
}

/** The last reading of each text. A service that polls sends one statement with the same parameters again and again. */
const lastReadings = new WeakMap<Syntax, { readonly bindings: Bindings; readonly accesses: readonly Access[] }>();

/** Returns the use of each table, with that of the outermost statement first. Equal statements may share the result. */
export function readAccesses(sql: string, bindings: Bindings): readonly Access[] {
  const syntax = parseSyntax(sql);
  const last = lastReadings.get(syntax);
  if (last !== undefined && areSameBindings(last.bindings, bindings)) return last.accesses;
  const accesses = readSyntax(sql, syntax, bindings);
  lastReadings.set(syntax, { bindings, accesses });
  return accesses;
}

/**
 * The accesses of an earlier statement with the same text, if they are still known. Parameters only select rows and values, so the
 * tables and modes are those of every such statement.
 */
export function findAccessesOfText(sql: string): readonly Access[] | undefined {
  return lastReadings.get(parseSyntax(sql))?.accesses;
}

function areSameBindings(one: Bindings, other: Bindings): boolean {
  return (
    one.hasNumericBooleans === other.hasNumericBooleans &&
    one.parameters.length === other.parameters.length &&
    one.parameters.every((value, index) => value === other.parameters[index])
  );
}

function readSyntax(sql: string, { statements, isWhole }: Syntax, bindings: Bindings): Access[] {
  const reader = new Reader(sql, bindings);
  for (const statement of statements) reader.read(statement);
  return isWhole && reader.isSure ? reader.accesses : [...reader.accesses, { name: EVERY_PLACE, mode: "unknown" }];
}

class Reader {
  readonly accesses: Access[] = [];
  /** False once a part was not understood. */
  isSure = true;
  readonly #sql: string;
  readonly #bindings: Bindings;
  #queries: Query[] = [];
  #scope: Scope | undefined;

  constructor(sql: string, bindings: Bindings) {
    this.#sql = sql;
    this.#bindings = bindings;
  }

  read(statement: Parts): void {
    this.#queries = [{ parts: statement, scope: undefined }];
    // The list grows while it is read, by the nested queries.
    for (const { parts, scope } of this.#queries) {
      this.#scope = scope;
      this.#readStatement(parts[0]?.key === "WITH" ? this.#readWith(parts.slice(1)) : parts);
    }
  }

  #doubt(): void {
    this.isSure = false;
  }

  #readStatement(parts: Parts): void {
    const verb = parts[0]?.key ?? "";
    const rest = skip(parts.slice(1), ...MODIFIERS);
    if (verb === "INSERT" || verb === "REPLACE") this.#readInsert(skip(rest, "INTO"), parts);
    else if (verb === "UPDATE") this.#readUpdate(rest);
    else if (verb === "DELETE") this.#readDelete(rest);
    else if (verb === "MERGE") this.#readMerge(skip(rest, "INTO"));
    else if (verb === "TRUNCATE") this.#readTruncate(skip(rest, "TABLE"));
    else if (SESSION_VERBS.has(verb) || hasKeys(parts, 0, "PREPARE", "TRANSACTION")) this.#scan(rest);
    else for (const operand of split(parts, "UNION", "INTERSECT", "EXCEPT")) this.#readOperand(operand);
  }

  /** Reads `[RECURSIVE] a [(columns)] AS [[NOT] MATERIALIZED] (…), …`. @returns the statement after it. */
  #readWith(parts: Parts): Parts {
    const isRecursive = parts[0]?.key === "RECURSIVE";
    const positions = new Map<string, number>();
    const outer = this.#scope;
    for (let at = Number(isRecursive); ; at++) {
      const name = parts[at++];
      if (parts[at]?.kind === "parentheses") at++;
      while (["AS", "NOT", "MATERIALIZED"].includes(parts[at]?.key ?? "")) at++;
      const body = parts[at++];
      if (name?.kind !== "name" || body?.kind !== "parentheses") return [];
      // Without RECURSIVE, its own name in its body is that of a table.
      const count = positions.size + Number(isRecursive);
      this.#queries.push({ parts: body.parts, scope: { positions, count, outer } });
      positions.set(identify(name), positions.size);
      this.#scope = { positions, count: positions.size, outer };
      if (parts[at]?.key !== ",") return parts.slice(at);
    }
  }

  #readOperand(operand: Parts): void {
    const parts = skip(operand, "ALL", "DISTINCT");
    const [first] = parts;
    if (first?.key === "SELECT") this.#readSelect(parts.slice(1));
    else if (first?.key === "TABLE")
      this.#readSelect([{ ...first, key: "*" }, { ...first, key: "FROM" }, ...parts.slice(1)]);
    else if (first?.key === "VALUES" || (first !== undefined && isQuery(first.parts))) this.#scan(parts);
    else this.#doubt();
  }

  #readSelect(parts: Parts): void {
    const clauses = splitClauses(parts, ["from", "where", "other", "lock"]);
    if (clauses === undefined) return this.#doubt();
    const { head, other = [], lock } = clauses;
    const list = skip(head, "DISTINCT");
    const readsAll = split(list, ",").some((item) => item.at(-1)?.text === "*" || item.at(-1)?.key === "*");
    const result = this.#formatResult(list);
    const sources = readSources(clauses.from);
    this.#scan(
      head,
      other,
      lock?.filter(({ key }) => key !== "UPDATE"),
    );
    for (const [table, access] of this.#readRows(sources, clauses)) {
      const columns = readsAll ? undefined : [...(access.columns ?? []), ...listColumns([head, other], table)];
      this.#addRead(table, {
        ...access,
        columns,
        isLocking: lock !== undefined,
        ...(result !== undefined && { result }),
      });
    }
  }

  /** MySQL may change any table before SET. PostgreSQL has one there, and reads further ones after FROM. */
  #readUpdate(parts: Parts): void {
    const clauses = splitClauses(parts, ["set", "from", "where", "other", "returning"]);
    if (clauses?.set === undefined) return this.#doubt();
    const candidates = readSources(clauses.head).tables;
    const assignments = readAssignments(clauses.set);
    const aliases = new Set(candidates.map(({ alias }) => alias));
    this.#scan(clauses.set, clauses.other, clauses.returning);
    for (const [index, [table, access]] of this.#readRows(readSources(clauses.head, clauses.from), clauses).entries()) {
      const own = assignments.filter((one) => one.table === table.alias || !aliases.has(one.table ?? ""));
      if (index >= candidates.length || own.length === 0) this.#addRead(table, access);
      else this.#add(table, { ...access, mode: "update", sets: readSets(own, this.#bindings) });
    }
  }

  /** Reads `FROM a [USING b]`, and MySQL's `a, b FROM a JOIN b` and `FROM a, b USING a JOIN b`. */
  #readDelete(parts: Parts): void {
    const clauses = splitClauses(parts, ["from", "using", "where", "other", "returning"]);
    if (clauses?.from === undefined) return this.#doubt();
    const { head, from, using } = clauses;
    // `a.*` stands for the table `a`.
    const named = split(head.length > 0 ? head : from, ",").map(([first, second]) =>
      first?.text === "*" ? first.qualifiers.at(-1) : second === undefined ? first?.text : undefined,
    );
    const joined = readSources(head.length > 0 ? from : using);
    const aliases = new Set(joined.tables.map(({ alias }) => alias));
    const areAliases = named.every((name) => name !== undefined && aliases.has(name));
    if (head.length > 0 && (!areAliases || using !== undefined)) this.#doubt();
    const ownCount = areAliases ? 0 : readSources(from).tables.length;
    this.#scan(clauses.other, clauses.returning);
    const rows = this.#readRows(areAliases ? joined : readSources(from, using), clauses);
    for (const [index, [table, access]] of rows.entries())
      if (index < ownCount || (areAliases && named.includes(table.alias)))
        this.#add(table, { ...access, mode: "delete" });
      else this.#addRead(table, access);
  }

  /** @param statement  All its parts, of which the first ones state what happens to a duplicate. */
  #readInsert(parts: Parts, statement: Parts): void {
    const clauses = splitClauses(parts, ["conflict", "duplicate", "returning"]);
    const [name, ...afterName] = clauses?.head ?? [];
    if (clauses === undefined || name?.kind !== "name") return this.#doubt();
    let source: Parts = afterName[0]?.key === "AS" ? afterName.slice(2) : afterName;
    const list = source[0]?.kind === "parentheses" && !isQuery(source[0].parts) ? source[0].parts : undefined;
    source = skip(source.slice(Number(list !== undefined)), "OVERRIDING", "SYSTEM", "USER");
    if (source[0]?.key === "VALUE" && isQuery(source.slice(1))) source = source.slice(1);
    const { columns, where, ids, alias } = this.#readInsertedRows(list ?? [], source);
    const { conflict = [], duplicate, returning } = clauses;
    this.#scan(
      conflict.filter(({ key }) => key !== "UPDATE"),
      duplicate,
      returning,
    );

    const table = { name, alias: name.text };
    const changes = duplicate ?? split(split(conflict, "SET")[1] ?? [], "WHERE")[0] ?? [];
    const assignments = statement[0]?.key === "REPLACE" ? listReplaced(columns) : readAssignments(changes);
    if (assignments.length === 0 && statement[0]?.key !== "REPLACE") {
      const dependsOnRows = clauses.conflict !== undefined || statement.slice(1, 3).some(({ key }) => key === "IGNORE");
      return this.#add(table, { mode: "insert", where, ids, dependsOnRows });
    }
    const key =
      conflict[0]?.kind === "parentheses" ? conflict[0].parts.map(({ text }) => text) : guessKey(columns, assignments);
    this.#add(table, {
      mode: "update",
      where: Object.fromEntries(
        key.flatMap((column) => (where[column] === undefined ? [] : [[column, where[column]]])),
      ),
      ids,
      sets: readSets(assignments, this.#bindings, { alias, where }),
      columns: [],
    });
  }

  /** Reads `VALUES (…), … [AS alias]`, `SET a = 1, … [AS alias]`, `DEFAULT VALUES`, or a query. */
  #readInsertedRows(list: Parts, source: Parts): InsertedRows {
    const [rows = [], [alias] = []] = split(source.slice(1), "AS");
    const verb = source[0]?.key ?? "";
    let columns = list.filter(({ kind }) => kind === "name");
    let tuples: (readonly Parts[])[] = [];
    if (verb === "SET") {
      const items = split(rows, ",");
      columns = items.flatMap(([column]) => column ?? []);
      tuples = [items.map((item) => item.slice(2))];
    } else if (verb === "VALUES" || verb === "VALUE")
      tuples = rows.filter(({ kind }) => kind === "parentheses").map((tuple) => split(tuple.parts, ","));
    if (tuples.length > 0 || verb === "DEFAULT") this.#scan(source);
    else this.#queries.push({ parts: source, scope: this.#scope });
    const where = Object.create(null) as Record<string, string[]>;
    for (const tuple of tuples)
      for (const [index, expression] of tuple.entries()) {
        const column = columns[index]?.text;
        const value = readConstant(expression, this.#bindings);
        if (column !== undefined && typeof value === "string") (where[column] ??= []).push(value);
      }
    if (tuples.length === 0) return { columns, where, ids: [], alias: "excluded" };
    return { columns, where, ids: listIds(rows, this.#bindings), alias: alias?.text.toLowerCase() ?? "excluded" };
  }

  /** Reads `a USING b ON … WHEN …`. */
  #readMerge(parts: Parts): void {
    const usingAt = parts.findIndex(({ key }) => key === "USING");
    const actionsAt = parts.findIndex(
      (_, i) => hasKeys(parts, i, "WHEN", "MATCHED") || hasKeys(parts, i, "WHEN", "NOT", "MATCHED"),
    );
    if (usingAt < 0 || actionsAt < usingAt) return this.#doubt();
    const actions = parts.slice(actionsAt).filter(({ key }) => !["INSERT", "UPDATE", "DELETE"].includes(key));
    this.#scan(actions);
    const sources = readSources(parts.slice(0, usingAt), parts.slice(usingAt + 1, actionsAt));
    for (const [index, [table, access]] of this.#readRows(sources, {}).entries())
      if (index === 0) this.#add(table, { mode: "unknown" });
      else this.#addRead(table, { ...access, columns: undefined });
  }

  #readTruncate(parts: Parts): void {
    // CASCADE also empties the tables that refer to these.
    if (parts.at(-1)?.key === "CASCADE") this.#doubt();
    const identityAt = parts.findIndex(({ key }) => key === "IDENTITY");
    const sources = readSources(identityAt < 0 ? parts : parts.slice(0, identityAt - 1));
    for (const [table] of this.#readRows(sources, {})) this.#add(table, { mode: "delete" });
  }

  /** Returns a read of the rows that the conditions select in each table. */
  #readRows(sources: Sources, { where }: Pick<Clauses, "where">): [Table, Use][] {
    if (!sources.isWhole || sources.tables.length > TABLES_MAX) this.#doubt();
    const conditions = where === undefined ? sources.conditions : [...sources.conditions, where];
    for (const expression of [...sources.expressions, ...conditions]) this.#scan(expression);
    const selection = readSelection(conditions, this.#bindings);
    const ids = listIds(where ?? [], this.#bindings);
    const isSelective = where !== undefined || sources.hasJoin;
    return sources.tables.slice(0, TABLES_MAX).map((table) => {
      const values = findWhere(selection, table);
      const isLoose = selection.hasAlternatives || (isSelective && Object.keys(values).length === 0);
      const columns = listColumns(conditions, table);
      return [table, { alias: table.alias, mode: "read", where: values, ids, isLoose, columns }];
    });
  }

  /** Finds the queries and the calls in expressions. */
  #scan(...expressions: readonly (Parts | undefined)[]): void {
    const onPart = (part: Part, siblings: Parts, index: number): void => {
      if (isQuery(part.parts)) this.#queries.push({ parts: part.parts, scope: this.#scope });
      if (STRAY_WORDS.has(part.key) || part.key === ";") this.#doubt();
      const isTypeOrAlias = siblings[index - 1]?.key === "AS" || hasKeys(siblings, index - 2, ":", ":");
      const isCall = part.kind === "name" && siblings[index + 1]?.kind === "parentheses" && !isTypeOrAlias;
      if (isCall && !isBuiltInCall(part)) this.#doubt();
    };
    for (const expression of expressions) visit(expression ?? [], onPart);
  }

  /** Only a read can name a common table expression. A change of the same name is one of the table. */
  #addRead(table: Table, use: Use): void {
    const name = identify(table.name);
    for (let scope = this.#scope; scope !== undefined; scope = scope.outer)
      if ((scope.positions.get(name) ?? Infinity) < scope.count) return;
    this.#add(table, use);
  }

  #add({ name }: Table, use: Use): void {
    if (!isBuiltInTable(name)) this.accesses.push({ name: name.text, ...use });
  }

  /** The text of a short list without texts and queries, such as `sum(balance)`. */
  #formatResult(list: Parts): string | undefined {
    const text = this.#sql.slice(list[0]?.start ?? 0, list.at(-1)?.end ?? 0);
    // Quotes and spaces make it longer than its normal form.
    if (text.length > 4 * RESULT_LENGTH_MAX || /['$]|\bSELECT\b/i.test(text)) return undefined;
    const result =
      list[0]?.key === "*" && list.length === 1 ? "*" : normalizeSql(`SELECT ${text}`).slice("SELECT ".length);
    return result.length <= RESULT_LENGTH_MAX ? result : undefined;
  }
}

type Use = Omit<Access, "name">;

interface InsertedRows {
  readonly columns: Parts;
  readonly where: Record<string, string[]>;
  readonly ids: readonly string[];
  /** The name by which an upsert reads the new values, in small letters. */
  readonly alias: string;
}

/** Equal only for two names that every server takes for the same. PostgreSQL folds a word, and MySQL may not. */
function identify({ key, text, qualifiers }: Part): string {
  const isExact = key === "" && text !== text.toLowerCase();
  return JSON.stringify([qualifiers, text, isExact]);
}

/** REPLACE sets every column. Its text does not show the key, which is usually the first one. */
function listReplaced(columns: Parts): Assignment[] {
  return (columns.length > 1 ? columns.slice(1) : columns).map((column) => ({
    table: undefined,
    column: column.text,
    value: [{ ...column, qualifiers: ["excluded"] }],
  }));
}

/** The columns that keep their values stand for the key of an upsert. If all change, the first one does. */
function guessKey(columns: Parts, assignments: readonly Assignment[]): string[] {
  const changed = new Set(assignments.map(({ column }) => column));
  const names = columns.map(({ text }) => text);
  const kept = names.filter((name) => !changed.has(name));
  return kept.length > 0 ? kept : names.slice(0, 1);
}
