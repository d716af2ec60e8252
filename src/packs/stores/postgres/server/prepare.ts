// Prepares the files with which every run starts: user, database and `init`. That happens once in a process, outside of any run, on a
// clock and with random numbers of its own. All seeds therefore start from the same rows.
// oxlint-disable-next-line no-restricted-imports -- A hash is the same on every machine.
import { hash } from "node:crypto";
import { truncate } from "../../../../trace/decoder.ts";
import { DEFAULT_PORT, findAccount, type PostgresConfig } from "../config.ts";
import type { Snapshot } from "../../../../hosts/data-directory.ts";
import { loadEmptyCluster } from "../host/empty-cluster.ts";
import type { InitScript } from "../../../../hosts/init-scripts.ts";
import type { PostgresInstallation } from "../host/programs.ts";
import { PostgresForkServer } from "../host/fork-server.ts";
import { SimpleSession, type QueryResult } from "../protocol/simple-session.ts";
import { splitScript } from "../protocol/split-script.ts";
import { formatSettings } from "../settings.ts";
import { findAdvice, isHarmless } from "./dumps.ts";
import { EndlessTurn, Scheduler, SIGINT } from "./scheduler.ts";
import { createScriptError } from "../host/init-format.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** Virtual time that the scripts may spend in waits. */
const WAIT_US_MAX = 3_600_000_000;
/** The scripts begin so long before the run, ms. */
const LEAD_MS = 1_000;
/** Prepared databases that a process keeps. */
const KEPT_MAX = 4;

export interface Recipe {
  readonly installation: PostgresInstallation;
  readonly config: PostgresConfig;
  readonly scripts: readonly InitScript[];
  readonly epochMs: number;
  readonly cpuLimitMs: number;
}

const prepared = new Map<string, Snapshot>();

/** @throws {ScenarioError} for a setting or a statement that the server rejects. */
export function prepareDatabase(recipe: Recipe): Snapshot {
  const { installation, config, scripts, epochMs } = recipe;
  const key = hash("sha256", JSON.stringify([installation.bin, config, scripts, epochMs]));
  const snapshot = prepared.get(key) ?? build(recipe);
  prepared.delete(key);
  prepared.set(key, snapshot);
  for (const old of [...prepared.keys()].slice(0, -KEPT_MAX)) prepared.delete(old);
  return snapshot;
}

function build(recipe: Recipe): Snapshot {
  const { installation, config, scripts } = recipe;
  const forkServer = PostgresForkServer.lease(installation);
  let server: SetupServer | undefined;
  try {
    const access = `local all all trust\nhost all all all ${config.password === undefined ? "trust" : "scram-sha-256"}\n`;
    const files = new Map(loadEmptyCluster(installation, forkServer.data))
      .set("/postgresql.conf", Buffer.from(`${formatSettings(config.settings)}port = ${config.port ?? DEFAULT_PORT}\n`))
      .set("/pg_hba.conf", Buffer.from(access));
    forkServer.data.restore(files);
    server = new SetupServer(forkServer, recipe);
    server.start();
    server.run({ file: "config", text: formatAccountSql(config) }, findAccount({}));
    for (const script of scripts) server.run(script, findAccount(config));
    server.stop();
    return forkServer.data.capture();
  } finally {
    server?.kill();
    forkServer.release();
  }
}

function formatAccountSql(config: PostgresConfig): string {
  const { user, database } = findAccount(config);
  const quote = (text: string, mark = '"'): string => mark + text.replaceAll(mark, mark + mark) + mark;
  return [
    user === "postgres" ? "" : `CREATE ROLE ${quote(user)} SUPERUSER LOGIN;`,
    config.password === undefined ? "" : `ALTER ROLE ${quote(user)} PASSWORD ${quote(`${config.password}`, "'")};`,
    database === "postgres" ? "" : `CREATE DATABASE ${quote(database)} OWNER ${quote(user)} STRATEGY file_copy;`,
  ].join("");
}

/** A server whose only client is this code, and whose clock jumps to the next deadline while that client waits. */
class SetupServer {
  readonly #scheduler: Scheduler;
  readonly #version: string;
  #nowUs = 0;
  #randomState = 1;
  #log = "";

  constructor(forkServer: PostgresForkServer, { epochMs, cpuLimitMs, installation }: Recipe) {
    this.#version = installation.version;
    this.#scheduler = new Scheduler(forkServer, {
      cpuLimitMs,
      monotonicUs: () => this.#nowUs,
      wallUs: () => Math.max(0, epochMs - LEAD_MS) * 1_000 + this.#nowUs,
      // The high bits of a linear congruential generator.
      uint32: () => (this.#randomState = (Math.imul(this.#randomState, 1_664_525) + 1_013_904_223) >>> 0) >>> 8,
      flush: (done) => done(true),
      onLog: (bytes) => (this.#log = (this.#log + bytes).slice(-600)),
    });
  }

  start(): void {
    this.#scheduler.settle();
    if (this.#scheduler.isRunning) return;
    const log = decodeUtf8(this.#log).replace(/^\w{5} | in file "[^"]*" line \d+/gm, "");
    throw createScriptError("config.settings", `PostgreSQL did not start:\n  ${log.trim().replaceAll("\n", "\n  ")}`);
  }

  /** Runs a script as psql does: in a session of its own, one statement at a time, up to the first error. */
  run({ file, text }: InitScript, account: { readonly user: string; readonly database: string }): void {
    let current = account;
    let session = this.#connect(current);
    for (const step of splitScript(text)) {
      if (step.kind === "unknown")
        throw createScriptError(
          file,
          `The psql command ${step.text} is not supported; only \\connect DATABASE [USER] and \\encoding are.`,
          step.line,
        );
      if (step.kind === "connect") {
        session.end();
        current = { user: step.user ?? current.user, database: step.text || current.database };
        session = this.#connect(current);
      } else session.query(step.text, step.data);
      const { error } = this.#await(session, () =>
        createScriptError(file, `The statement did not finish: ${truncate(step.text)}`, step.line),
      );
      if (error === undefined) continue;
      const failure = { script: text, statement: step.text, error };
      if (isHarmless(failure, account)) continue;
      const advice = findAdvice(failure, this.#version);
      const line = step.line + (step.text.slice(0, error.position).match(/\n/g)?.length ?? 0);
      throw createScriptError(
        file,
        `${error.message} (SQLSTATE ${error.sqlstate}), in: ${truncate(step.text.replace(/\s+/g, " "))}${advice === undefined ? "" : `\n  ${advice}`}`,
        line,
      );
    }
    session.end();
    this.#scheduler.settle();
  }

  stop(): void {
    this.#scheduler.signal(SIGINT);
    if (!this.#advanceUntil(() => !this.#scheduler.isRunning)) throw new Error(`PostgreSQL did not stop: ${this.#log}`);
  }

  kill(): void {
    this.#scheduler.kill();
  }

  #connect(account: { readonly user: string; readonly database: string }): SimpleSession {
    const session = new SimpleSession(account);
    this.#scheduler.connect(session);
    return session;
  }

  #await(session: SimpleSession, createError: () => Error): QueryResult {
    try {
      // Each statement has a `now()` of its own.
      this.#nowUs++;
      if (this.#advanceUntil(() => session.isIdle)) return session.result;
    } catch (error) {
      if (!(error instanceof EndlessTurn)) throw error;
    }
    throw createError();
  }

  #advanceUntil(isDone: () => boolean): boolean {
    for (;;) {
      const deadlineUs = this.#scheduler.settle();
      if (isDone()) return true;
      if (deadlineUs > WAIT_US_MAX) return false;
      this.#nowUs = deadlineUs;
    }
  }
}
