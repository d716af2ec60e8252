import type { Fate } from "../../../trace/calls/call.ts";
import { readToken, splitStatements } from "./sql-text.ts";
import type { Statement } from "./statement.ts";

/** Only a text with one of these words can begin or end a transaction. */
const CONTROL = /\b(begin|start|commit|end|rollback|abort|savepoint|release|prepare)\b/i;
const TO_SAVEPOINT = /^ROLLBACK( WORK| TRANSACTION)? TO\b/i;

/** The statements and savepoints of one transaction. A name may be in use several times, and then means the latest savepoint. */
class Transaction {
  #entries: (Statement | string)[] = [];

  add(statement: Statement): void {
    this.#entries.push(statement);
  }

  /** Applies a statement about a savepoint. @returns the statements that it undoes; `undefined` if it is about none. */
  applySavepoint(sql: string): Statement[] | undefined {
    const text = splitStatements(sql)[0] ?? "";
    const isRollback = TO_SAVEPOINT.test(text);
    if (!isRollback && !/^(SAVEPOINT|RELEASE)\b/.test(text)) return undefined;
    const name = readLastName(sql);
    const index = this.#entries.lastIndexOf(name);
    if (text.startsWith("SAVEPOINT")) this.#entries.push(name);
    else if (index >= 0 && isRollback) return listStatements(this.#entries.splice(index + 1));
    else if (index >= 0) this.#entries.push(...listStatements(this.#entries.splice(index)));
    return [];
  }

  /** Ends it. @returns the statements that are left. */
  take(): Statement[] {
    return listStatements(this.#entries.splice(0));
  }
}

function listStatements(entries: readonly (Statement | string)[]): Statement[] {
  return entries.filter((entry) => typeof entry !== "string");
}

/** The name or quoted text at the end of a statement, as the server reads it. */
function readLastName(sql: string): string {
  let name = "";
  for (let at = 0; at < sql.length;) {
    const { kind, text } = readToken(sql, at);
    at += text.length;
    if (kind === "word") name = text.toLowerCase();
    else if (kind === "name" || kind === "literal")
      name = text.replace(/^(?:[Ee]?(['"])|(\$\w*\$))([^]*)(?:\1|\2)$/, "$3").replace(/['"]$/, "");
  }
  return name;
}

/** Follows the transactions of a connection in its requests, since a pipeline sends COMMIT before it has any answer. */
export class TransactionLog {
  #open: Transaction | undefined;

  /** Marks a statement as tentative, or as the commit of others. */
  add(statement: Statement): void {
    if (CONTROL.test(statement.sql))
      for (const part of statement.parts ?? [statement]) this.#apply(part.sql, statement);
    statement.isTentative = this.#open !== undefined && statement.commits === undefined;
    if (statement.isTentative) this.#open?.add(statement);
  }

  /** The server has answered everything, and has no open transaction. */
  reset(): void {
    this.#open = undefined;
  }

  #apply(sql: string, statement: Statement): void {
    const text = (splitStatements(sql)[0] ?? "").toUpperCase();
    const open = this.#open;
    if (/^(BEGIN|START TRANSACTION)\b/.test(text)) this.#open ??= new Transaction();
    const [, verb] = /^(COMMIT|ROLLBACK) PREPARED\b/.exec(text) ?? [];
    if (verb !== undefined) statement.resolves = { name: readLastName(sql), isCommit: verb === "COMMIT" };
    if (open === undefined || verb !== undefined || open.applySavepoint(sql) !== undefined) return;
    if (!/^(COMMIT|END|ROLLBACK|ABORT|PREPARE TRANSACTION)\b/.test(text)) return;
    if (/^(COMMIT|END)/.test(text)) statement.commits = open.take();
    this.#open = text.endsWith("AND CHAIN") ? new Transaction() : undefined;
  }
}

/** Sets the fate of each statement from the answers, which show what the server did with every form of transaction. */
export class FateLog {
  readonly #open = new Transaction();
  #hasFailed = false;

  /** The server has completed a statement with this tag. */
  complete(statement: Statement, tag: string, whole: Statement): void {
    // A further fetch from a cursor has no effect of its own.
    if (statement.fate !== undefined) return;
    const undone = /^(SAVEPOINT|RELEASE|ROLLBACK)$/.test(tag) ? this.#open.applySavepoint(statement.sql) : undefined;
    if (undone !== undefined) settle(undone, { type: "none" });
    else if (tag === "ROLLBACK") settle(this.#open.take(), { type: "none" });
    else if (tag === "COMMIT") settle(this.#open.take(), { type: "committed", by: whole });
    else if (tag === "PREPARE TRANSACTION")
      settle(this.#open.take(), { type: "prepared", by: whole, name: readLastName(statement.sql) });
    if (/^(COMMIT|ROLLBACK|PREPARE TRANSACTION)$/.test(tag)) statement.fate = { type: "committed", by: whole };
    else if (/^(INSERT 0|UPDATE|DELETE|MERGE) 0$/.test(tag)) statement.fate = { type: "none" };
    else {
      statement.fate = { type: "open" };
      this.#open.add(statement);
    }
  }

  /** The server has refused a statement, and skips those that follow it. */
  fail([failed, ...skipped]: readonly Statement[], isConflict: boolean): void {
    this.#hasFailed = true;
    settle(skipped, { type: "none" });
    if (failed === undefined) return;
    // A procedure may have committed a part of its work.
    const mayCommit = !failed.isTentative && !isConflict && /^\s*(CALL\b|DO\b[^]*\bCOMMIT\b)/i.test(failed.sql);
    failed.fate = { type: mayCommit ? "unknown" : "none" };
  }

  /** The server is ready again. Outside a transaction, it has committed all statements since the last time, or none. */
  finish(isIdle: boolean, last: Statement | undefined): void {
    if (isIdle) settle(this.#open.take(), this.#hasFailed ? { type: "none" } : { type: "committed", by: last });
    this.#hasFailed = false;
  }
}

function settle(statements: readonly Statement[], fate: Fate): void {
  for (const statement of statements) statement.fate = fate;
}
