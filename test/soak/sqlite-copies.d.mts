import type { sqlChanges, SqliteStateMachine } from "../../src/components/replication/index.ts";
import type { START } from "../../src/components/replication/position.ts";
import type { makeTransaction } from "../../src/components/replication/transaction.ts";
import type { SqlEngine } from "../../src/ports/sql-engine.ts";

type Open = (path: string) => Promise<SqlEngine>;

export function compareCopies(options: {
  readonly system: {
    readonly SqliteStateMachine: typeof SqliteStateMachine;
    readonly makeTransaction: typeof makeTransaction;
    readonly sqlChanges: typeof sqlChanges;
    readonly START: typeof START;
  };
  readonly engines: readonly [Open, Open];
  readonly seed: number;
  readonly statements: number;
}): Promise<{ readonly accepted: number; readonly failed: number; readonly refused: number }>;

/** Everything in a database, with rowids, types and bytes, a row a line. */
export function dump(engine: SqlEngine): readonly string[];
