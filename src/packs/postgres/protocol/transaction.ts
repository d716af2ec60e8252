import { splitStatements } from "./sql-text.ts";
import type { Statement } from "./statement.ts";

/** Only a text with one of these words can begin or end a transaction. */
const CONTROL = /\b(begin|start|commit|end|rollback|abort|savepoint)\b/i;

/** Follows the transactions of a connection in its requests, since a pipeline sends COMMIT before it has any answer. */
export class TransactionLog {
  /** The statements and the names of the savepoints of the open transaction. */
  #entries: (Statement | string)[] | undefined;

  /** Marks a statement as tentative, or as the commit of others. */
  add(statement: Statement): void {
    const isControl = CONTROL.test(statement.sql);
    for (const part of isControl ? splitStatements(statement.sql) : []) this.#apply(part.toUpperCase(), statement);
    statement.isTentative = this.#entries !== undefined && statement.commits === undefined;
    if (statement.isTentative) this.#entries?.push(statement);
  }

  /** The server has answered everything, and has no open transaction. */
  reset(): void {
    this.#entries = undefined;
  }

  #apply(part: string, statement: Statement): void {
    const entries = this.#entries;
    if (/^(BEGIN|START TRANSACTION)\b/.test(part)) this.#entries ??= [];
    if (entries === undefined) return;
    const name = part.split(" ").at(-1) ?? "";
    if (part.startsWith("SAVEPOINT ")) entries.push(name);
    else if (/^ROLLBACK\b.* TO /.test(part)) entries.length = entries.lastIndexOf(name) + 1;
    else if (/^(COMMIT|END|ROLLBACK|ABORT)\b/.test(part)) {
      if (/^(COMMIT|END)/.test(part)) statement.commits = entries.filter((entry) => typeof entry !== "string");
      this.#entries = part.endsWith("AND CHAIN") ? [] : undefined;
    }
  }
}
