import type { SplitBrainGuard } from "../../components/guard/split-brain-guard.ts";
import type { ProxyNode, Standing } from "../../components/proxy/proxy-node.ts";
import type { SessionMark } from "../../components/proxy/session-mark.ts";
import type { SqlStatement } from "../../components/replication/sqlite-state-machine.ts";
import type { GuardedNode, GuardHttpOptions } from "../guard-http.ts";
import type { SqlRow, SqlValue } from "../../ports/sql-engine.ts";
import type { Backup, SqlNode, SqlWritten } from "../../programs/sql-node/sql-node.ts";

export interface ClusterNodeParts {
  readonly node: SqlNode;
  readonly appPort: number;
  /** Where the application of a node is reached, as `http://node-1:8080`. */
  urlOf(name: string): string | undefined;
  close(): Promise<void>;
}

/** A running member of the replicated database, with its copy of the data, its guard and its proxy. `startNode` returns it. */
export class ClusterNode implements ProxyNode, GuardedNode {
  /** For `expressGuard` and its like, which take this object as it is. */
  readonly http: GuardHttpOptions;
  readonly #parts: ClusterNodeParts;
  #closed: Promise<void> | undefined;

  constructor(parts: ClusterNodeParts) {
    this.#parts = parts;
    this.http = {
      nodeId: parts.node.id,
      onReplica: "forward",
      primaryUrl: (name) => parts.urlOf(name) ?? `http://${name}`,
    };
  }

  /** Where the application has to listen: behind the proxy, or in its place where there is none. */
  get appPort(): number {
    return this.#parts.appPort;
  }
  get id(): string {
    return this.#parts.node.id;
  }
  get guard(): SplitBrainGuard {
    return this.#parts.node.guard;
  }
  /** True if writes are accepted here now. */
  get isPrimary(): boolean {
    return this.#parts.node.isPrimary;
  }
  get epoch(): number {
    return this.#parts.node.epoch;
  }
  /** For how long this copy may have lacked something, ms; 0 at the primary. */
  get lagMs(): number {
    return this.#parts.node.lagMs;
  }
  /** Name of the primary; `undefined` while there is none that can be reached. */
  primary(): string | undefined {
    const name = this.#parts.node.primary();
    return name === undefined || name === this.id || this.#parts.urlOf(name) !== undefined ? name : undefined;
  }
  position(): SessionMark | undefined {
    return this.#parts.node.position();
  }
  standing(mark: SessionMark): Standing {
    return this.#parts.node.standing(mark);
  }

  /** Rows of this node's copy, which may lag. @throws {SqlError} also for a statement that changes something. */
  read(sql: string, parameters: readonly SqlValue[] = []): readonly SqlRow[] {
    return this.#parts.node.read(sql, parameters);
  }

  /**
   * Runs one statement, or several as one transaction, on every copy.
   *
   * @throws {DatabaseError} when this node may not write: nothing was changed. `expressGuardErrors` and its like answer it.
   * @throws {SqlError} when a statement failed, so that none had an effect.
   * @throws {FaultlineError} `WRITE_UNCONFIRMED` when it may have taken effect.
   * @example
   * await node.write("INSERT INTO orders (item) VALUES (?)", ["tea"]);
   */
  write(sql: string, parameters?: readonly SqlValue[]): Promise<SqlWritten>;
  write(statements: readonly SqlStatement[]): Promise<SqlWritten>;
  write(sql: string | readonly SqlStatement[], parameters: readonly SqlValue[] = []): Promise<SqlWritten> {
    return this.#parts.node.write(typeof sql === "string" ? [{ sql, parameters }] : sql);
  }

  /**
   * Writes the database, as this node has it now, to a single file. Reads and writes continue meanwhile.
   *
   * @throws {FaultlineError} `DATABASE_BACKUP` if the path is that of an open database, or cannot be written.
   * @example
   * await node.backup("/backups/orders.db");
   */
  backup(path: string): Promise<Backup> {
    return this.#parts.node.backup(path);
  }

  /** Ends it in order. Call it when the application takes no more requests. */
  close(): Promise<void> {
    this.#closed ??= this.#parts.close();
    return this.#closed;
  }
}
