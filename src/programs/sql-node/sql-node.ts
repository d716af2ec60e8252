import type { GuardCoordinator, GuardPrimary } from "../../components/guard/guard-state.ts";
import { SplitBrainGuard, type SplitBrainGuardOptions } from "../../components/guard/split-brain-guard.ts";
import { markShown, type ProxyNode, type Standing, standingOn } from "../../components/proxy/proxy-node.ts";
import { formatMark, type SessionMark } from "../../components/proxy/session-mark.ts";
import { WriteTooLargeError } from "../../components/replication/replication-errors.ts";
import {
  readStoredPosition,
  sqlChanges,
  SqliteStateMachine,
  type SqlStatement,
} from "../../components/replication/sqlite-state-machine.ts";
import { DatabaseError, NotPrimaryError } from "../../ports/database-errors.ts";
import { FailStopError, FaultlineError, LiteFSConfigError } from "../../ports/errors.ts";
import type { NodeEnv, Program, RunningProgram } from "../../ports/node.ts";
import { SqlError, type SqlEngine, type SqlParameter, type SqlRow } from "../../ports/sql-engine.ts";
import type { Plain } from "../../ports/transport.ts";
import type { HaNodeConfig } from "../ha-node/config.ts";
import { startHaNode, type HaNodeFacts } from "../ha-node/ha-node.ts";
import { CopyKeeper } from "./copy-keeper.ts";
import { LocalCopy, readContent } from "./local-copy.ts";
import { readDurability } from "./node-record.ts";
import { baseOf, CONTENT } from "./origin.ts";
import { Session } from "./session.ts";

/** Room in a message for everything but the write. */
const ENVELOPE_BYTES = 65_536;
const BACKUP_RETRY_MS = 50;

type CopyHost = Pick<CopyKeeper, "origin" | "isReadable" | "isWorking" | "isAwaitingTakeover" | "takeImage"> & {
  readonly isDisputed?: boolean;
  readonly session: Pick<Session, "facts" | "commit"> | undefined;
};

export interface Backup {
  readonly path: string;
  readonly bytes: number;
  /** Of its last transaction. */
  readonly position: string;
}

/** Configuration of a `sql-node`: an `ha-node`'s, with settings of its guard. */
export interface SqlNodeConfig extends Omit<HaNodeConfig, "guard" | "reads"> {
  /**
   * True to found a cluster while some peers have not answered. Pass it only for the first start of a cluster: after a lost disk, it
   * founds a second, empty one. Default false.
   */
  readonly assumeFirstStart?: boolean;
  readonly guard?: Pick<SplitBrainGuardOptions, "isEnabled" | "interval" | "pollMs" | "checkMsMax" | "log" | "onState">;
}

export interface SqlWritten {
  readonly rows: number;
  /** Of the transaction, in the words of the proxy's cookie. */
  readonly mark: string;
}

/**
 * The handle by which an application reads and writes at one member of a replicated SQLite database. `startHttpProxy`
 * takes it too.
 *
 * Reads are local and may be old; a proxy before the application has each session see its own writes. A write is a transaction of
 * statements, made on the primary alone, and done when `durability` says: in a majority's logs, or in the primary's.
 */
export class SqlNode implements ProxyNode {
  readonly id: string;
  /** For `expressGuard` and its like, before the application's routes. */
  readonly guard: SplitBrainGuard;
  readonly #env: NodeEnv;
  readonly #engine: SqlEngine;
  readonly #copy: CopyHost;
  #lastCoordinator: GuardCoordinator | undefined;

  /** @param options.facts  Of a node whose file is used as it is; {@link sqlNode} passes `copy` instead. */
  constructor(
    options: { env: NodeEnv; engine: SqlEngine; config: SqlNodeConfig } & ({ facts: HaNodeFacts } | { copy: CopyHost }),
  ) {
    const { env, engine, config } = options;
    const { id, clock, timers, observer } = env;
    this.id = id;
    this.#env = env;
    this.#engine = engine;
    this.#copy = "copy" in options ? options.copy : fixedCopy(options.facts);
    const primary: GuardPrimary = {
      isPrimary: () => this.isPrimary,
      primaryHostname: () => this.#otherPrimary(),
    };
    this.guard = new SplitBrainGuard({
      clock,
      timers,
      observer,
      primary,
      nodeId: id,
      ...config.guard,
      coordinator: () => this.#coordinator(),
    });
  }

  get isPrimary(): boolean {
    return this.#facts?.isPrimary === true && !this.#copy.isAwaitingTakeover;
  }
  get epoch(): number {
    return this.#facts?.epoch ?? 0;
  }
  get lagMs(): number {
    return this.#facts?.replication?.lagMs ?? Infinity;
  }
  primary(): string | undefined {
    return this.#facts?.leader === "" ? undefined : this.#facts?.leader;
  }
  position(): SessionMark | undefined {
    const replication = this.#facts?.replication;
    return replication === undefined ? undefined : markShown(replication.database);
  }
  standing(mark: SessionMark): Standing {
    const replication = this.#facts?.replication;
    if (replication === undefined) return "behind";
    // A mark from before a restore has an epoch of another history, for which the session would wait for ever.
    return mark.txid <= this.origin.txid ? "reached" : standingOn(replication.database, mark);
  }
  /** Name of the cluster's history, which a restore changes, and the number of its first state. */
  get origin(): { readonly id: string; readonly txid: bigint } {
    const { origin } = this.#copy;
    return { id: origin?.id ?? "", txid: origin === undefined ? 0n : baseOf(origin).txid };
  }
  /** True while a whole database is being read or transferred for this node. */
  get isLoading(): boolean {
    return this.#copy.isWorking;
  }

  /**
   * Runs one statement that changes nothing, on this node's copy.
   *
   * @throws {SqlError} also when it would change something.
   * @throws {DatabaseError} `ENOCOPY` while the node's file is not a copy of the cluster's database.
   */
  read(sql: string, parameters: readonly SqlParameter[] = []): readonly SqlRow[] {
    const engine = this.#engine;
    if (!this.#copy.isReadable) throw this.#noCopy();
    const query = (): readonly SqlRow[] => {
      engine.exec("PRAGMA query_only = ON");
      try {
        return engine.all(sql, parameters);
      } finally {
        engine.exec("PRAGMA query_only = OFF");
      }
    };
    // A read does not claim a file that the node may still refuse.
    return this.#copy instanceof CopyKeeper && engine.file !== undefined ? engine.file.read(query) : query();
  }

  /**
   * Makes one transaction of these statements, each run again on every copy.
   *
   * @throws {SqlError} when a statement failed, so that none had an effect, on any copy.
   * @throws {ChangesRefusedError} for a statement that would do something else on every copy.
   * @throws {WriteTooLargeError} when no message could carry it to the other nodes.
   * @throws {DatabaseError} when this node may not write, or `ECOPIESDIFFER`: nothing was changed.
   * @throws {FaultlineError} `WRITE_UNCONFIRMED` when it may have taken effect.
   */
  async write(statements: readonly SqlStatement[]): Promise<SqlWritten> {
    const { session } = this.#copy;
    if (session === undefined || this.#copy.isAwaitingTakeover)
      throw new NotPrimaryError(undefined, { nodeId: this.id });
    if (this.#copy.isDisputed === true)
      throw new DatabaseError(
        "ECOPIESDIFFER",
        "The copies of the database differ, and no majority of them agrees. Writes are refused; the node's log says what to do.",
        { nodeId: this.id },
      );
    const changes = sqlChanges(statements);
    const bytes = Buffer.byteLength(JSON.stringify(changes));
    if (bytes > this.#writeBytesMax) throw new WriteTooLargeError(bytes, this.#writeBytesMax);
    const { position, result } = await session.commit(changes);
    const { ok, rows = 0, error = "it failed" } = result as { ok: boolean; rows?: number; error?: string };
    if (!ok) throw new SqlError(statements.map(({ sql }) => sql).join("; "), error);
    return { rows, mark: formatMark({ txid: position.txid, epoch: session.facts.epoch }) };
  }

  /**
   * Writes the database, as this node has it now, to a single file. Reads and writes continue meanwhile.
   *
   * @throws {FaultlineError} `DATABASE_BACKUP` if the path is that of an open database, or cannot be written.
   * @throws {DatabaseError} `ENOCOPY`
   */
  async backup(path: string): Promise<Backup> {
    for (;;) {
      const taken = this.#copy.takeImage(path);
      if (taken === undefined) throw this.#noCopy();
      if (taken !== "busy") {
        const image = await taken.image;
        await image.publish();
        return { path, bytes: image.size, position: taken.facts.position };
      }
      await new Promise<void>((resolve) => this.#env.timers.create("backup", resolve).arm(BACKUP_RETRY_MS));
    }
  }

  get #facts(): HaNodeFacts | undefined {
    return this.#copy.session?.facts;
  }

  /** Also on a node without peers, whose log later members receive. */
  get #writeBytesMax(): number {
    const { messageBytesMax = Infinity } = this.#env.transport;
    return messageBytesMax - Math.min(ENVELOPE_BYTES, Math.ceil(messageBytesMax / 2));
  }

  #noCopy(): DatabaseError {
    return new DatabaseError("ENOCOPY", "This node has no copy of the cluster's database; try again later.", {
      nodeId: this.id,
    });
  }

  #otherPrimary(): string | undefined {
    const leader = this.primary();
    return leader === this.id ? undefined : leader;
  }

  #coordinator(): GuardCoordinator {
    // The guard keeps this object, and each session has its own coordinator.
    const current = (): GuardCoordinator => {
      this.#lastCoordinator = this.#facts?.coordinator ?? this.#lastCoordinator;
      if (this.#lastCoordinator !== undefined) return this.#lastCoordinator;
      throw new FaultlineError("NODE_STARTING", "this node has not read its disk yet.");
    };
    current();
    return {
      get state() {
        return current().state;
      },
      checkAndResolveSplitBrain: () => current().checkAndResolveSplitBrain(),
    };
  }
}

/** A file that is used as it is, on an engine that gives no access to it. */
function fixedCopy(facts: HaNodeFacts): CopyHost {
  const session = { facts, commit: (changes: Plain) => facts.commit(changes) };
  return {
    session,
    origin: undefined,
    isReadable: true,
    isWorking: false,
    isAwaitingTakeover: false,
    takeImage: () => undefined,
  };
}

/** Functions of the program around a `sql-node`. */
export interface SqlNodeHost {
  onStart(node: SqlNode): void;
  /** The founding voters, read for each history. Default: those of the settings. */
  voters?(): readonly string[];
  /** True if the settings name no durability: the node keeps that of its data folder, or takes that of its cluster. */
  readonly followsDurability?: boolean;
  /** The node has left its history, or begins its first. */
  onNewHistory?(): void;
  /** The node needs an operator. Default: its process ends with the error. */
  onRefused?(error: FailStopError): void;
}

/**
 * Creates the program of one member of a replicated SQLite database.
 *
 * @param engine   Of this node alone, open as long as the program runs; its tables are changed by {@link
 * SqlNode.write} and nothing else. Rows that it has at the first start become the cluster's first state.
 * @param onStart  Is given the node before anything else happens.
 * @example
 * const program = sqlNode(await openNodeSqlite("data/n1.db"), (node) => serve(node));
 * await runLive({ program, config: { durability: "quorum" }, id: "n1", peers, dataDir: "data/n1" });
 */
export function sqlNode(engine: SqlEngine, onStart: (node: SqlNode) => void): Program<SqlNodeConfig> {
  return hostedSqlNode(engine, { onStart });
}

/** {@link sqlNode} for `startNode`. */
export function hostedSqlNode(engine: SqlEngine, host: SqlNodeHost): Program<SqlNodeConfig> {
  return {
    name: "sql-node",
    ambient: "refuse",
    start(env: NodeEnv, config: SqlNodeConfig): RunningProgram {
      const { guard, assumeFirstStart, ...own } = config;
      const { copy, ...running } = startCopy({
        env,
        engine,
        host,
        config: own,
        isFirstStart: assumeFirstStart === true,
      });
      const node = new SqlNode({ env, engine, copy, config: { ...(guard && { guard }) } });
      void node.guard.start();
      host.onStart(node);
      return {
        ...running,
        stop: () => {
          node.guard.stop();
          running.stop?.();
        },
      };
    },
  };
}

function startCopy(options: {
  readonly env: NodeEnv;
  readonly engine: SqlEngine;
  readonly host: SqlNodeHost;
  readonly config: HaNodeConfig;
  readonly isFirstStart: boolean;
}): RunningProgram & { readonly copy: CopyHost } {
  const { env, engine, host } = options;
  const config = (): HaNodeConfig => ({ ...options.config, ...(host.voters && { voters: host.voters() }) });
  const { file } = engine;
  const { dataFolder: folder } = env;
  const followed =
    host.followsDurability === true && folder !== undefined ? { stored: readDurability(folder) } : undefined;
  if (file === undefined || folder === undefined) {
    if (readStoredPosition(engine) === undefined && readContent(engine) === CONTENT.rows)
      throw new FailStopError(
        "The database has rows, and cannot be taken over with this engine. Open it with openNodeSqlite or betterSqliteEngine.",
      );
    // Without a file, nodes exchange no reports.
    if (followed !== undefined && followed.stored === undefined)
      throw new LiteFSConfigError(
        "LITEFS_CONFIG",
        'With this engine, a new node cannot learn the durability of its cluster. Set DURABILITY to "quorum" for a new cluster, and to that of the other nodes otherwise.',
        { missing: ["DURABILITY"] },
      );
    const stored = followed?.stored && { durability: followed.stored };
    const { facts, ...running } = startHaNode(env, { ...config(), ...stored }, new SqliteStateMachine(engine));
    return { ...running, copy: fixedCopy(facts) };
  }
  Session.checkConfig(env, config());
  const keeper = new CopyKeeper({
    env,
    config,
    followed,
    isFirstStart: options.isFirstStart,
    copy: new LocalCopy({ engine, file, folder }),
    onNewHistory: () => host.onNewHistory?.(),
    onRefused: (error) => {
      if (host.onRefused === undefined) throw error;
      host.onRefused(error);
    },
  });
  return { copy: keeper, stop: () => keeper.stop(), control: (order) => keeper.session?.running.control?.(order) };
}
