// The code that PostgreSQL, MySQL and MariaDB share: their statements as calls, their transactions, and their tables as a store.
//
// An example. A client sends `UPDATE stock SET n = $1 WHERE id = $2` with the values 0 and 7. The decoder of its protocol makes a
// `SqlStatement` of that, and `reader` finds its one *access*: an update of the column `n` of `stock`, in the row whose `id` is 7.
// Rules, searches and explanations know the statement only by its accesses. A statement that is not wholly understood uses every
// table. Inside a transaction a statement is *tentative*, and `transaction.ts` decides its *fate* when that transaction ends.
import type { Access } from "../../../trace/calls/access.ts";
import type { CallAnswer, CallDetails, CallId, CallRequest, CallSecret, Fate } from "../../../trace/calls/call.ts";
import { listAccessedIds, RequestWithAccesses } from "../../../trace/calls/use.ts";
import { findAccessesOfText, readAccesses } from "./reader/read-accesses.ts";
import { parseSyntax } from "./reader/syntax.ts";
import { findColumnValues } from "./secrets.ts";
import { abbreviate, inlineParameters } from "./summary.ts";
import { normalizeSql } from "./text.ts";
import { decodeValue, formatValues, type Values } from "./values.ts";
import { findChange, listCounterparts, type RowCounts } from "./changes.ts";
import { findOwnKind, nameOwnStatement } from "./own-statements.ts";

const PARAMETERS_SHOWN = 20;
const INERT_VERBS = ["", "SELECT", "WITH", "VALUES", "TABLE", "BEGIN", "START", "SHOW"];
const SESSION_VERBS = "SET RESET DISCARD DEALLOCATE USE LISTEN UNLISTEN SAVEPOINT RELEASE ROLLBACK".split(" ");

/**
 * A request in SQL with its parameters. The tokens of this folder are those of PostgreSQL, which are close to the standard. The
 * statement of another dialect translates its text in {@link standard}.
 */
export class SqlStatement extends RequestWithAccesses implements CallRequest {
  /** As the client sent it. */
  readonly sql: string;
  readonly offset: number;
  isPartial = false;
  isTentative = false;
  commits: readonly CallRequest[] | undefined;
  fate: Fate | undefined;
  resolves: CallRequest["resolves"];
  /** Set by its answer. */
  counts: RowCounts | undefined;
  readonly #values: Values;
  #operation: string | undefined;
  #kind: string | undefined;
  #isRead: boolean | undefined;
  #accesses: readonly Access[] | undefined;

  constructor(sql: string, values: Values = [], offset = 0) {
    super();
    this.sql = sql;
    this.#values = values;
    this.offset = offset;
  }

  /** The text with standard quotes and comments, and with parameters such as `$1`. */
  get standard(): string {
    return this.sql;
  }

  /** Such as `UPDATE accounts SET balance = $2 WHERE id = $1 [7, 950]`. */
  get operation(): string {
    if (this.#operation !== undefined) return this.#operation;
    const shown = formatValues(this.#values.slice(0, PARAMETERS_SHOWN)).map((value) => value ?? "NULL");
    if (this.#values.length > PARAMETERS_SHOWN) shown.push("…");
    const text = this.showParameters(normalizeSql(this.standard));
    return (this.#operation = text + (shown.length === 0 ? "" : ` [${shown.join(", ")}]`));
  }

  get kind(): string {
    return (this.#kind ??= findOwnKind(this.sql) ?? this.showParameters(normalizeSql(this.standard, true)));
  }

  /** The kind of `SELECT 1` reads like a query for all columns. */
  get label(): string | undefined {
    return nameOwnStatement(this.sql) ?? /^SELECT \d+( AS \w+)?$/.exec(this.operation)?.[0];
  }

  get summary(): string {
    return nameOwnStatement(this.sql) ?? inlineParameters(normalizeSql(this.standard), formatValues(this.#values));
  }

  get brief(): string {
    return abbreviate(this.summary, this.accesses[0]);
  }

  get accesses(): readonly Access[] {
    const { standard, hasNumericBooleans } = this;
    return (this.#accesses ??= readAccesses(standard, { parameters: formatValues(this.#values), hasNumericBooleans }));
  }

  get control(): CallRequest["control"] {
    const { operation } = this;
    if (/^(COMMIT|END)\b(?! PREPARED)|; COMMIT$/i.test(operation))
      return /^(BEGIN|START)\b/.test(operation) ? undefined : "commit";
    if (/^(BEGIN|START TRANSACTION)\b/.test(operation)) return "begin";
    return /^(ROLLBACK|ABORT)( WORK| TRANSACTION)?$/i.test(operation) ? "rollback" : undefined;
  }

  get change(): CallRequest["change"] {
    return /^INSERT /i.test(this.operation) ? "creates" : undefined;
  }

  /** A COMMIT or a SET has an effect, although it names no table. */
  override get isRead(): boolean {
    return (this.#isRead ??=
      listVerbs(this.standard).every((verb) => INERT_VERBS.includes(verb)) && this.#changesNoTable());
  }

  get isOfSession(): boolean {
    const isOwn = (verb: string): boolean => SESSION_VERBS.includes(verb) || INERT_VERBS.includes(verb);
    return listVerbs(this.standard).every(isOwn) && this.#changesNoTable();
  }

  #changesNoTable(): boolean {
    const accesses = this.#accesses ?? findAccessesOfText(this.standard) ?? this.accesses;
    return accesses.every(({ mode }) => mode === "read");
  }

  get changes(): CallRequest["changes"] {
    const change = this.counts && findChange(this.standard, this.counts);
    return change && [change];
  }

  get details(): CallDetails {
    return { text: this.sql, parameters: formatValues(this.#values) };
  }

  /** A statement without conditions, such as the call of a function that takes a lock, has its first parameter. */
  listIds(): CallId[] {
    const ids = listAccessedIds(this);
    const value = ids.length === 0 ? this.field("$1") : undefined;
    return value === undefined ? ids : [{ name: "$1", value, isPayload: this.accesses.length > 0 }];
  }

  findSecrets(answer?: Pick<CallAnswer, "details">): CallSecret[] {
    const { columns = [], rows = [] } = (answer?.details ?? {}) as { columns?: string[]; rows?: Values[] };
    const read = rows.flatMap((row) => columns.map((name, i) => ({ name, value: row[i] ?? "" })));
    return [...findColumnValues(this.standard, (n) => this.field(`$${n}`)), ...read];
  }

  get fieldNames(): string[] {
    const { where = {}, sets = {} } = this.#findWrite() ?? {};
    return [
      ...Object.keys({ ...where, ...sets }),
      ...this.#values.slice(0, PARAMETERS_SHOWN).map((_, index) => `$${index + 1}`),
    ];
  }

  /** `$1` and so on, `args.N`, counted from 0, or a column that it inserts, sets or selects by. */
  field(name: string): string | undefined {
    const decode = (value: string | null): string => (value === null ? "NULL" : decodeValue(value));
    if (name === "") return JSON.stringify([normalizeSql(this.standard), ...this.#values.map(decode)]);
    if (Number.isNaN(parseParameter(name))) return this.#readColumn(name)?.[0];
    const value = this.#values[parseParameter(name) - 1];
    return value === undefined ? undefined : decode(value);
  }

  listFields(name: string): (string | undefined)[] | undefined {
    if (Number.isNaN(parseParameter(name))) {
      const values = this.#readColumn(name);
      return values !== undefined && values.length > 1 ? values : undefined;
    }
    const counterparts = listCounterparts(this.standard, parseParameter(name));
    return counterparts?.map((number) => (number === undefined ? undefined : this.field(`$${number}`)));
  }

  #findWrite(): Access | undefined {
    const { accesses } = this;
    return (
      accesses.find(({ mode }) => mode === "insert") ?? accesses.find(({ mode }) => mode !== "read") ?? accesses[0]
    );
  }

  #readColumn(name: string): string[] | undefined {
    const { where = {}, sets = {} } = this.#findWrite() ?? {};
    const values = (Object.hasOwn(where, name) ? where[name] : undefined) ?? [Object.hasOwn(sets, name) && sets[name]];
    // An access has only the start of a long value.
    const whole = values.filter((value) => typeof value === "string").filter((value) => !value.endsWith("…"));
    return whole.length === values.length ? whole : undefined;
  }

  /** Gives the parameters of a normalized text the form that they have in the dialect. */
  protected showParameters(sql: string): string {
    return sql;
  }

  protected get hasNumericBooleans(): boolean {
    return false;
  }
}

/** The first word of each statement. That of one in parentheses is empty. */
function listVerbs(sql: string): string[] {
  return parseSyntax(sql).statements.map(([first]) => first?.key ?? "");
}

/** Returns the number of the parameter `$N` or `args.N`, counted from 1; `NaN` for another name. */
function parseParameter(name: string): number {
  const [, fromOne, fromZero] = /^(?:\$(\d+)|args\.(\d+))$/.exec(name) ?? [];
  return fromOne === undefined ? Number(fromZero) + 1 : Number(fromOne);
}
