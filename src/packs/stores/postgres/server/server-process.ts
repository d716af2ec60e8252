// One life of the program `postgres`: it joins the scheduler to the node's clocks, disk and TCP.
import { NodeDisk } from "../../../../hosts/node-disk.ts";
import { isFinalId } from "../../../../lab/scenario/nodes.ts";
import { abortRun, takeChildTurns } from "../../../../sim/real-processes.ts";
import type { Connection } from "../../../../sim/tcp/connection.ts";
import { Hosts } from "../../../../sim/tcp/hosts.ts";
import { tcp } from "../../../../sim/tcp/tcp-stack.ts";
import { FailStopError, FaultlineError, ProcessExit } from "../../../../ports/errors.ts";
import type { Machine } from "../../../../ports/machine.ts";
import type { NodeEnv, NodeId, RunningProgram } from "../../../../ports/node.ts";
import type { Timer } from "../../../../ports/timers.ts";
import type { Message } from "../../../../ports/transport.ts";
import { truncate } from "../../../../trace/decoder.ts";
import type { PostgresForkServer } from "../host/fork-server.ts";
import { normalizeSql } from "../../sql/text.ts";
import { findIgnoredInSql } from "../ignored-settings.ts";
import { ClientLink } from "./client-link.ts";
import { isReadyLine, parseLoggedError } from "./log.ts";
import { EndlessTurn, Scheduler, SIGINT, SIGTERM, type LockWait } from "./scheduler.ts";
import { SimpleSession, type QueryResult } from "../protocol/simple-session.ts";
import { SqlStore } from "../../sql/store.ts";
import { PostgresDialect } from "../store/dialect.ts";
import type { Store } from "../../../../lab/pack/store.ts";
import { findStandbyError } from "./standby-sql.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** An empty file on the node's disk, which lends its latency and its faults to the real WAL. A wipe removes it. */
export const WAL_FILE = "pg_wal";
/** Twice the default of `max_connections`, as in PostgreSQL. */
const BACKLOG = 200;
const TEXT_MAX = 200;
/** By `LockTagType`. A row is locked through the transaction that wrote it, as is a new key of a unique index. */
const LOCKS = [
  "table",
  "extension",
  "database",
  "page",
  "row",
  "row",
  "transaction",
  "row",
  "object",
  "user",
  "advisory",
];

export interface ServerOptions {
  readonly env: NodeEnv;
  readonly machine: Machine;
  readonly forkServer: PostgresForkServer;
  readonly port: number;
  readonly cpuLimitMs: number;
  /** Receives settings of clients that can have no effect. */
  readonly onIgnored: (setting: string) => void;
}

export class ServerProcess implements RunningProgram {
  readonly #options: ServerOptions;
  readonly #env: NodeEnv;
  readonly #scheduler: Scheduler<ClientLink | SimpleSession>;
  readonly #disk: NodeDisk;
  readonly #timer: Timer;
  /** Flushes take no time during a start, and during a `stop` that cannot wait. */
  #isDiskInstant = true;
  #phase: "running" | "stopping" | "ended" = "running";
  #deadlineUs = Infinity;
  #lastFatal = "one of its processes crashed";
  #slowMs = 0;
  #failovers = 0;
  /** `undefined` for all statements. */
  #slowSharePpm: number | undefined;

  constructor(options: ServerOptions) {
    const { env, forkServer, cpuLimitMs } = (this.#options = options);
    const { clock, random } = (this.#env = env);
    const switchOff = (): void => this.onProcessEnd();
    this.#disk = new NodeDisk({ env, files: forkServer.files, mark: WAL_FILE, clockAheadUs: 0, switchOff });
    this.#timer = env.timers.create("postgres", () => this.#settle());
    this.#scheduler = new Scheduler<ClientLink | SimpleSession>(forkServer, {
      cpuLimitMs,
      monotonicUs: () => this.#monotonicUs(),
      wallUs: () => clock.wallMicros?.() ?? clock.wall() * 1_000,
      uint32: () => random.uint32(),
      flush: (done) => this.#flush(done),
      onLog: (bytes, client) => {
        if (!(client instanceof SimpleSession)) this.#onLog(bytes, client);
      },
      onLockWait: ({ waiter, holder, ...wait }) => {
        if (waiter instanceof ClientLink && !(holder instanceof SimpleSession))
          this.#onLockWait({ ...wait, waiter, holder });
      },
    });
  }

  /** Boots and listens. A recovery from the WAL may go on for a moment, in which clients receive 57P03. */
  start(): void {
    const { machine, port } = this.#options;
    this.#env.observer.state("postgres", "starting");
    this.#settle();
    this.#isDiskInstant = false;
    const onReady = (): void => {
      const socket = typeof listener === "string" ? undefined : listener.accept();
      if (socket !== undefined) this.#admit(socket);
    };
    const listener = machine.service(tcp).listen({ port, backlog: BACKLOG, onReady });
  }

  /** A fast shutdown, which is what Docker's image asks for: each client receives 57P01. */
  terminate(): boolean {
    this.#phase = "stopping";
    this.#env.observer.state("postgres", "stopping");
    this.#scheduler.signal(SIGINT);
    this.#settle();
    return true;
  }

  stop(): void {
    this.#isDiskInstant = true;
    this.#scheduler.signal(SIGINT);
    this.#runTurns();
  }

  control({ type, byMs, sharePpm, peer, port }: Message): void {
    if (type === "postgres.slow") {
      this.#slowMs = Number(byMs);
      this.#slowSharePpm = typeof sharePpm === "number" ? sharePpm : undefined;
    } else if (type === "postgres.demote") this.#demote();
    else if (type === "postgres.terminate")
      this.#terminateOne(({ socket }) => peer === undefined || (socket.peer === peer && socket.peerPort === port));
    else
      throw new FaultlineError("POSTGRES_ORDER", `postgres does not accept the message "${type}"; use its faults.`, {
        order: type,
      });
  }

  onProcessEnd(): void {
    if (this.#phase !== "ended") this.#scheduler.kill();
    this.#phase = "ended";
  }

  openStore(): Store {
    const dialect = new PostgresDialect((database) => {
      const session = new SimpleSession({ user: "postgres", database });
      this.#scheduler.connect(session);
      return (sql) => this.#queryAtOnce(session, sql);
    });
    return new SqlStore(dialect);
  }

  /** Runs a statement within this event. One that would wait, as for a lock, ends its session instead. */
  #queryAtOnce(session: SimpleSession, sql: string): QueryResult | undefined {
    const wasInstant = this.#isDiskInstant;
    this.#isDiskInstant = true;
    session.query(sql);
    this.#settle();
    const { isIdle } = session;
    if (!isIdle) this.#scheduler.signal(SIGTERM, session);
    if (!isIdle) this.#settle();
    this.#isDiskInstant = wasInstant;
    return isIdle ? session.result : undefined;
  }

  #monotonicUs(): number {
    const { clock } = this.#env;
    return clock.monotonicMicros?.() ?? clock.monotonic() * 1_000;
  }

  #admit(socket: Connection): void {
    const { machine, onIgnored } = this.#options;
    const findAddress = (id: NodeId): string => Hosts.of(machine.names).addressOf(id) ?? "127.0.0.1";
    const link = new ClientLink({
      socket,
      // The entries of `finally` are the operator, who needs no password.
      remote: isFinalId(socket.peer) ? undefined : { address: findAddress(socket.peer), port: socket.peerPort },
      local: { address: findAddress(this.#env.id), port: socket.port },
      offersTls: machine.findRealTls?.(socket.peer) === undefined,
      delay: (onEnd) => this.#delay(socket, onEnd),
      onReady: () => this.#settle(),
      onTimeout: () => this.#env.observer.point("postgres.timeout", { to: socket.peer }),
      onBytes: (bytes) => findIgnoredInSql(bytes).forEach((setting) => onIgnored(setting)),
    });
    this.#scheduler.connect(link);
    this.#settle();
  }

  /** Runs the server until all its processes wait, and arms the timer for the first deadline. */
  #settle(): void {
    const deadlineUs = this.#runTurns();
    if (this.#phase === "ended") return;
    this.#disk.endTurn();
    if (!this.#scheduler.isRunning)
      throw this.#phase === "stopping"
        ? new ProcessExit(0)
        : new FailStopError(`PostgreSQL has shut down: ${this.#lastFatal}`);
    if (deadlineUs === this.#deadlineUs && this.#timer.isArmed) return;
    this.#deadlineUs = deadlineUs;
    if (deadlineUs === Infinity) this.#timer.cancel();
    else this.#timer.arm(Math.ceil((deadlineUs - this.#monotonicUs()) / 1_000));
  }

  #runTurns(): number {
    try {
      return takeChildTurns(() => this.#scheduler.settle());
    } catch (error) {
      if (!(error instanceof EndlessTurn)) throw error;
      this.onProcessEnd();
      const { id: node } = this.#env;
      const statement = decodeUtf8(error.statement).trim();
      const where =
        statement === "" ? "" : ` in the statement: ${truncate(statement.replace(/\s+/g, " "), TEXT_MAX)}\n `;
      const advice =
        "The clock does not advance while a statement computes. If it is not an endless loop, raise limits.cpuPerEvent in the scenario.";
      abortRun(
        `PostgreSQL on "${node}" used ${this.#options.cpuLimitMs} ms of CPU time without a wait${where || "."} ${advice}`,
        { node, statement },
      );
      return Infinity;
    }
  }

  #flush(done: (isOk: boolean) => void): void {
    if (this.#isDiskInstant) return done(true);
    this.#disk.sync((isOk) => {
      done(isOk);
      this.#settle();
    });
  }

  #delay({ peer }: Connection, onEnd: () => void): boolean {
    if (this.#slowMs === 0) return false;
    const { random, timers, observer } = this.#env;
    if (this.#slowSharePpm !== undefined && random.integer(0, 999_999) >= this.#slowSharePpm) return false;
    const ms = random.integer(0, this.#slowMs);
    observer.point("postgres.delay", { to: peer, ms });
    timers
      .create("slow statement", () => {
        onEnd();
        this.#settle();
      })
      .arm(ms);
    return true;
  }

  #demote(): void {
    this.#failovers++;
    for (const client of this.#scheduler.clients.filter((one) => one instanceof ClientLink)) {
      this.#env.observer.point("postgres.demoted", { to: client.socket.peer });
      client.standby.demote(this.#failovers);
    }
    this.#settle();
  }

  #terminateOne(isMeant: (client: ClientLink) => boolean): void {
    const clients = this.#scheduler.clients.filter((one) => one instanceof ClientLink).filter(isMeant);
    if (clients.length === 0) return;
    const client = clients[this.#env.random.integer(0, clients.length - 1)] as ClientLink;
    this.#env.observer.point("postgres.terminated", { to: client.socket.peer });
    this.#scheduler.signal(SIGTERM, client);
    this.#settle();
  }

  #onLog(bytes: string, client: ClientLink | undefined): void {
    if (isReadyLine(bytes)) this.#env.observer.state("postgres", "serving");
    const logged = parseLoggedError(bytes);
    const error = logged && { ...logged, ...findStandbyError(logged.message) };
    // A backend that cannot send logs an error that no client receives.
    if (error === undefined || (error.sqlstate === "08006" && client?.socket.failure !== undefined)) return;
    const { severity, sqlstate } = error;
    const message = truncate(error.message.replaceAll(this.#options.forkServer.data.path, "$PGDATA"), TEXT_MAX);
    if (severity === "PANIC" || client === undefined) this.#lastFatal = message;
    const to = client?.socket.peer ?? "";
    this.#env.observer.point("postgres.error", {
      to,
      severity,
      sqlstate,
      message,
      statement: summarizeStatement(error.statement),
    });
  }

  #onLockWait({ waiter: { socket }, holder, lockType, statement }: LockWait<ClientLink>): void {
    this.#env.observer.point("call.waits", {
      peer: socket.peer,
      port: socket.peerPort,
      lock: LOCKS[lockType] ?? "other",
      holder: holder?.socket.peer ?? "",
      holderPort: holder?.socket.peerPort ?? 0,
      statement: summarizeStatement(statement),
    });
  }
}

function summarizeStatement(statement: string): string {
  return truncate(normalizeSql(decodeUtf8(statement)), TEXT_MAX);
}
