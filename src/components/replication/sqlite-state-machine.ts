import { FailStopError } from "../../ports/errors.ts";
import { SqlError, type SqlEngine, type SqlParameter } from "../../ports/sql-engine.ts";
import type { Plain } from "../../ports/transport.ts";
import { formatPosition, parsePosition, START, type Position } from "./position.ts";
import { parameterRefusal, plainParameter, sqlParameter } from "./sql-parameters.ts";
import { clockRefusal, isClockWord, SqlRules, type StatementFacts } from "./sql-rules.ts";
import { POSITION_TABLE, schemaRefusal } from "./sql-tables.ts";
import { copySettings, putSnapshot, takeSnapshot, type SqliteSnapshot } from "./sqlite-snapshot.ts";
import type { StateMachine, Transaction } from "./transaction.ts";

/** One statement and what its parameters are. */
export interface SqlStatement {
  readonly sql: string;
  readonly parameters?: readonly SqlParameter[];
}

interface StoredStatement {
  readonly sql: string;
  readonly parameters?: readonly Plain[];
}

/**
 * Failures of this machine, and not of the statement: other copies may succeed. SQLite's own words (`sqlite3_errstr`), whole: a table
 * may be called `busy`.
 */
const LOCAL = new Set([
  "attempt to write a readonly database",
  "database disk image is malformed",
  "database is locked",
  "database or disk is full",
  "database table is locked",
  "disk I/O error",
  "file is not a database",
  "interrupted",
  "locking protocol",
  "out of memory",
  "unable to open database file",
]);

/** Uses what most transactions use; never applied. */
const FIRST_USE: readonly SqlStatement[] = [
  { sql: "CREATE TABLE _replication_trial (id INTEGER PRIMARY KEY, a UNIQUE)" },
  { sql: "INSERT INTO _replication_trial (a) VALUES (?)", parameters: ["a"] },
];

/** Ends a transaction that was only a trial. */
class TrialEnd extends Error {}

/** Encodes the statements of a transaction as plain data, for the log and the network. */
export function sqlChanges(statements: readonly SqlStatement[]): Plain {
  const stored = statements.map(({ sql, parameters = [] }) => ({ sql, parameters: parameters.map(plainParameter) }));
  return { statements: stored, isChecked: true };
}

/**
 * A {@link StateMachine} in a SQLite database. The changes of a transaction are made by {@link sqlChanges}.
 *
 * Data and position are written by one SQLite transaction, so no crash can tell them apart. Statements are run again on every copy:
 * those that depend on more than the data and the parameters are refused, as {@link SqlRules} says. A statement that fails (a constraint)
 * undoes its transaction everywhere alike; the position moves on.
 */
export class SqliteStateMachine implements StateMachine {
  readonly isDurable = true;
  readonly #engine: SqlEngine;
  readonly #rules: SqlRules;
  #position: Position;
  #origin: string;

  constructor(engine: SqlEngine) {
    this.#engine = engine;
    this.#rules = new SqlRules(engine);
    // Statements do different things without these.
    engine.exec("PRAGMA foreign_keys = ON; PRAGMA recursive_triggers = OFF; PRAGMA ignore_check_constraints = OFF");
    engine.exec(
      `CREATE TABLE IF NOT EXISTS ${POSITION_TABLE} (id INTEGER PRIMARY KEY CHECK (id = 1), position TEXT NOT NULL)`,
    );
    const { position = START, origin = "" } = readStoredPosition(engine) ?? {};
    this.#position = position;
    this.#origin = origin;
    // The first use of an engine in WebAssembly compiles it, which takes longer than a heartbeat may.
    this.refusal(sqlChanges(FIRST_USE));
  }

  get position(): Position {
    return this.#position;
  }

  /** Declares the present content to be that of `position`, in the history that began at `origin`. */
  begin(position: Position, origin: string): void {
    const engine = this.#engine;
    const columns = engine.all(`SELECT 1 FROM pragma_table_info('${POSITION_TABLE}') WHERE name = 'origin'`);
    if (origin !== "" && columns.length === 0) engine.exec(`ALTER TABLE ${POSITION_TABLE} ADD COLUMN origin TEXT`);
    this.#origin = origin;
    this.#savePosition(position);
    this.#position = position;
  }

  refusal(changes: Plain): string | undefined {
    const statements = statementsOf(changes);
    if (statements.length === 0) return "changes of a SQLite database are { statements: [{ sql, parameters }] }.";
    const facts = statements.map((one) => this.#factsOf(one));
    const refused = facts.findIndex(({ refusal }) => refusal !== undefined);
    if (refused >= 0) return refusalText(facts[refused]?.refusal, statements[refused]);
    const isClear = facts.every(
      ({ callsDates, changesSchema, rowidChecks, isCompiled }, i) =>
        isCompiled && !callsDates && !changesSchema && (rowidChecks.length === 0 || !hasLargeNumber(statements[i])),
    );
    return isClear ? undefined : this.#try(statements);
  }

  apply({ changes, position }: Transaction): Plain {
    const engine = this.#engine;
    const result = engine.transaction(() => {
      // First of all: `last_insert_rowid()` is 1 then, whatever this connection did before.
      this.#savePosition(position);
      return this.#run(changes);
    });
    this.#position = position;
    return result;
  }

  snapshot(): Plain {
    return takeSnapshot(this.#engine) as unknown as Plain;
  }

  restore(snapshot: Plain, position: Position): void {
    const engine = this.#engine;
    const work = (): void => {
      engine.transaction(() => {
        putSnapshot(engine, snapshot as unknown as SqliteSnapshot);
        this.#savePosition(position);
      });
    };
    // A row may no longer satisfy the conditions that were true when it was written.
    engine.exec("PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON");
    try {
      if (engine.withShadowTables === undefined) work();
      else engine.withShadowTables(work);
    } finally {
      engine.exec("PRAGMA foreign_keys = ON; PRAGMA ignore_check_constraints = OFF");
      // Virtual tables read their shadow tables again.
      engine.exec("PRAGMA writable_schema = RESET");
      this.#rules.forget();
    }
    this.#position = position;
  }

  /** Runs the statements of a transaction and undoes them: some can only be judged after others, or by the values they work on. */
  #try(statements: readonly StoredStatement[]): string | undefined {
    let refusal: string | undefined;
    try {
      this.#engine.transaction(() => {
        refusal = this.#trial(statements);
        throw new TrialEnd();
      });
    } catch (error) {
      if (!(error instanceof TrialEnd)) throw error;
    } finally {
      this.#rules.forget();
    }
    return refusal;
  }

  #trial(statements: readonly StoredStatement[]): string | undefined {
    for (const statement of statements) {
      const facts = this.#factsOf(statement);
      if (facts.refusal !== undefined) return refusalText(facts.refusal, statement);
      try {
        this.#step(statement, facts, true);
      } catch (error) {
        // Any other failure undoes the transaction on every copy alike, but for those that would end them all.
        const refusal = clockRefusal(error) ?? localFailure(error) ?? rowidFailure(error, statement);
        return refusal === undefined ? undefined : refusalText(refusal, statement);
      }
      const refusal = facts.changesSchema ? schemaRefusal(this.#engine) : undefined;
      if (refusal !== undefined) return refusalText(refusal, statement);
    }
    return undefined;
  }

  #run(changes: Plain): Plain {
    const engine = this.#engine;
    // Earlier releases judged by other rules, and ran what they had let in.
    const { isChecked = false } = changes as { readonly isChecked?: boolean };
    engine.exec("SAVEPOINT changes");
    try {
      let rows = 0;
      for (const statement of statementsOf(changes)) {
        const facts = this.#factsOf(statement);
        // The schema may have changed since the primary asked.
        if (isChecked && facts.refusal !== undefined) throw new SqlError(statement.sql, facts.refusal);
        rows += this.#step(statement, facts, isChecked);
      }
      engine.exec("RELEASE changes");
      return { ok: true, rows };
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      if (localFailure(error) !== undefined)
        throw new FailStopError(
          "SQLite could not apply a transaction that other copies may have applied.",
          { reason: String(error.facts["reason"]) },
          { cause: error },
        );
      engine.exec("ROLLBACK TO changes");
      engine.exec("RELEASE changes");
      this.#rules.forget();
      return { ok: false, error: String(error.facts["reason"]) };
    }
  }

  #step({ sql, parameters = [] }: StoredStatement, facts: StatementFacts, isChecked: boolean): number {
    const engine = this.#engine;
    const work = (): number => engine.run(sql, parameters.map(sqlParameter));
    const rows = isChecked && facts.callsDates ? (engine.withoutClock?.(work) ?? 0) : work();
    if (isChecked && facts.rowidChecks.some((query) => engine.all(query).length > 0))
      throw new SqlError(sql, "a rowid near 2^63 would leave the next ones to chance");
    if (facts.changesSchema) this.#rules.forget();
    return rows;
  }

  #factsOf({ sql, parameters = [] }: StoredStatement): StatementFacts {
    const facts = this.#rules.factsOf(sql);
    if (facts.refusal !== undefined) return facts;
    const refusal = parameters.map(parameterRefusal).find((one) => one !== undefined);
    if (refusal !== undefined) return { ...facts, refusal };
    if (facts.callsJulianday && parameters.some(isClockWord))
      return { ...facts, refusal: "julianday() would read the clock: send the time as a parameter" };
    return facts.callsDates && this.#engine.withoutClock === undefined
      ? { ...facts, refusal: "this engine cannot keep date functions from the clock: send the value as a parameter" }
      : facts;
  }

  #savePosition(position: Position): void {
    const [column, value] = this.#origin === "" ? ["", ""] : [", origin", `, '${this.#origin.replaceAll("'", "''")}'`];
    this.#engine.exec(
      `REPLACE INTO ${POSITION_TABLE} (id, position${column}) VALUES (1, '${formatPosition(position)}'${value})`,
    );
  }
}

/** Reads a database's position, and the origin of its history (`""` for none), without changing the file. */
export function readStoredPosition(engine: SqlEngine): { position: Position; origin: string } | undefined {
  if (engine.all("SELECT 1 FROM sqlite_master WHERE name = ?", [POSITION_TABLE]).length === 0) return undefined;
  const [row] = engine.all(`SELECT * FROM ${POSITION_TABLE}`);
  return row && { position: parsePosition(String(row["position"])), origin: String(row["origin"] ?? "") };
}

/** Replaces the tables, statistics and position of one database by those of another, in memory. */
export function copyDatabase({ from, to }: { readonly from: SqlEngine; readonly to: SqlEngine }): void {
  new SqliteStateMachine(to).restore(
    takeSnapshot(from) as unknown as Plain,
    readStoredPosition(from)?.position ?? START,
  );
  copySettings({ from, to });
}

/** Why this machine, and not the statement, failed; `undefined` when it was the statement. */
function localFailure(error: unknown): string | undefined {
  if (!(error instanceof SqlError)) return undefined;
  const reason = String(error.facts["reason"]);
  // Without memory, WebAssembly stops with a `RuntimeError`.
  const { cause } = error;
  const isCrash = cause instanceof RangeError || (cause instanceof Error && cause.name === "RuntimeError");
  return LOCAL.has(reason) || isCrash ? reason : undefined;
}

/** A rowid that another version of SQLite may take. */
function rowidFailure(error: unknown, statement: StoredStatement): string | undefined {
  const reason = error instanceof SqlError ? error.facts["reason"] : "";
  return reason === "datatype mismatch" && hasLargeNumber(statement) ? reason : undefined;
}

/** True if a statement contains a number near 2^63. As a rowid, SQLite may report it as a full disk, and versions differ in which they take. */
function hasLargeNumber(statement: StoredStatement | undefined): boolean {
  return /\d{18}|\de\+?\d\d|0x/i.test(JSON.stringify(statement));
}

function refusalText(refusal: string | undefined, statement: StoredStatement | undefined): string {
  return `${refusal ?? ""}. In: ${statement?.sql ?? ""}`;
}

function statementsOf(changes: Plain): readonly StoredStatement[] {
  const { statements } = (changes ?? {}) as { statements?: Plain };
  if (!Array.isArray(statements)) return [];
  const all = statements as readonly Plain[];
  return all.every(isStatement) ? all : [];
}

function isStatement(value: Plain): value is StoredStatement & Plain {
  return typeof value === "object" && value !== null && typeof (value as { sql?: Plain }).sql === "string";
}
