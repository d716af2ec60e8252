import type { Access } from "../../trace/calls/access.ts";
import type { CallAnswer, CallDetails, CallRequest, CallSecret, Fate, Footprint } from "../../trace/calls/call.ts";
import { abbreviate, findAccesses } from "./access.ts";
import { findFootprint } from "./footprint.ts";
import { findColumnValues } from "./secrets.ts";
import { findAssignment, findSubject, inlineParameters, isReading } from "./subject.ts";
import { normalizeSql } from "./text.ts";
import { decodeValue, formatValues, type Values } from "./values.ts";

const PARAMETERS_SHOWN = 20;

/**
 * A request in SQL with its parameters. The readers of this folder know the syntax of PostgreSQL, which is close to the standard. The
 * statement of another dialect translates its text by the protected members.
 */
export class SqlStatement implements CallRequest {
  /** As the client sent it. */
  readonly sql: string;
  readonly offset: number;
  isPartial = false;
  isTentative = false;
  commits: readonly CallRequest[] | undefined;
  fate: Fate | undefined;
  resolves: CallRequest["resolves"];
  readonly #values: Values;
  #operation: string | undefined;

  constructor(sql: string, values: Values = [], offset = 0) {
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
    return this.showParameters(normalizeSql(this.standard, true));
  }

  get summary(): string {
    return inlineParameters(normalizeSql(this.standard), formatValues(this.#values));
  }

  get brief(): string {
    return abbreviate(this.summary);
  }

  get accesses(): readonly Access[] {
    return findAccesses(this.translateClauses(this.summary));
  }

  get control(): CallRequest["control"] {
    const { operation } = this;
    if (/^(COMMIT|END)\b(?! PREPARED)|; COMMIT$/i.test(operation))
      return /^(BEGIN|START)\b/.test(operation) ? undefined : "commit";
    if (/^(BEGIN|START TRANSACTION)\b/.test(operation)) return "begin";
    return /^(ROLLBACK|ABORT)( WORK| TRANSACTION)?$/i.test(operation) ? "rollback" : undefined;
  }

  get assigns(): CallRequest["assigns"] {
    return findAssignment(this.translateClauses(this.summary));
  }

  get change(): CallRequest["change"] {
    return /^INSERT /i.test(this.operation) ? "creates" : undefined;
  }

  get isRead(): boolean {
    return isReading(this.translateClauses(normalizeSql(this.standard)));
  }

  get subject(): CallRequest["subject"] {
    return findSubject(this.translateClauses(normalizeSql(this.standard)), formatValues(this.#values));
  }

  get footprint(): Footprint {
    return findFootprint(this.translateClauses(normalizeSql(this.standard, true)));
  }

  get details(): CallDetails {
    return { text: this.sql, parameters: formatValues(this.#values) };
  }

  findSecrets(answer?: Pick<CallAnswer, "details">): CallSecret[] {
    const { columns = [], rows = [] } = (answer?.details ?? {}) as { columns?: string[]; rows?: Values[] };
    const read = rows.flatMap((row) => columns.map((name, i) => ({ name, value: row[i] ?? "" })));
    return [...findColumnValues(this.standard, (n) => this.field(`$${n}`)), ...read];
  }

  /** `$1` and so on, or `args.N`, counted from 0. */
  field(name: string): string | undefined {
    const decode = (value: string | null): string => (value === null ? "NULL" : decodeValue(value));
    if (name === "") return JSON.stringify([normalizeSql(this.standard), ...this.#values.map(decode)]);
    const [, fromOne, fromZero] = /^(?:\$(\d+)|args\.(\d+))$/.exec(name) ?? [];
    const value = this.#values[fromOne === undefined ? Number(fromZero) : Number(fromOne) - 1];
    return value === undefined ? undefined : decode(value);
  }

  /** Gives the parameters of a normalized text the form that they have in the dialect. */
  protected showParameters(sql: string): string {
    return sql;
  }

  /** Replaces the dialect's own clauses in a normalized text by standard ones that use the same rows. */
  protected translateClauses(sql: string): string {
    return sql;
  }
}
