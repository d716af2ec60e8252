import { DatabaseError } from "../../ports/database-errors.ts";
import type { FaultlineError } from "../../ports/errors.ts";
import type { Log } from "../../ports/log.ts";
import type { Timers } from "../../ports/timers.ts";
import type { SqlNode } from "../../programs/sql-node/sql-node.ts";

const PERIOD_MS = 50;

/** Has each new primary run the application's `CREATE TABLE IF NOT EXISTS …` before anything else is expected of it. */
export class SchemaKeeper {
  readonly #node: SqlNode;
  readonly #statements: readonly string[];
  readonly #log: Log;
  /** Of the last leadership that has run them. */
  #leadership = "";
  #isRunning = false;
  #error: unknown;

  constructor(options: { node: SqlNode; statements: readonly string[]; timers: Timers; log: Log }) {
    this.#node = options.node;
    this.#statements = options.statements;
    this.#log = options.log;
    if (this.#statements.length === 0) return;
    const timer = options.timers.create("schema", () => {
      timer.arm(PERIOD_MS);
      if (this.#node.isPrimary && this.#present !== this.#leadership && !this.#isRunning) void this.#run(this.#present);
    });
    timer.arm(0);
  }

  /**
   * True if the tables must exist here: a primary has created them, or a replica has data. @throws the error of a
   * failed statement.
   */
  get isReady(): boolean {
    if (this.#error !== undefined) throw this.#error as Error;
    if (this.#statements.length === 0) return true;
    const node = this.#node;
    return node.isPrimary ? this.#leadership === this.#present : (node.position()?.txid ?? 0n) > node.origin.txid;
  }

  /** Epochs begin again after a restore. */
  get #present(): string {
    return `${this.#node.origin.id} ${this.#node.epoch}`;
  }

  async #run(leadership: string): Promise<void> {
    this.#isRunning = true;
    try {
      await this.#node.write(this.#statements.map((sql) => ({ sql })));
      this.#leadership = leadership;
    } catch (error) {
      // A node that is not the primary tries again if it becomes one.
      if (error instanceof DatabaseError || (error as FaultlineError).code === "WRITE_UNCONFIRMED") return;
      this.#leadership = leadership;
      this.#error = error;
      this.#log("error", "A statement of the schema failed.", { error });
    } finally {
      this.#isRunning = false;
    }
  }
}
