import { readHello } from "../../../../ports/tls-hello.ts";
import type { CallAnswer, CallReader, CallRequest } from "../../../../trace/calls/call.ts";
import { ROWS_MAX } from "../../sql/values.ts";
import { createAnswer } from "./answer.ts";
import { toStandard } from "./dialect.ts";
import { CAPABILITY, COMMAND, LOGIN_HEAD, PacketParser, parseLogin, PayloadReader } from "./packets.ts";
import { readInteger, STATUS, type Packet } from "./packets.ts";
import { Response, type ResponseOptions } from "./response.ts";
import { Parameters, parseQuery, type Field } from "./rows.ts";
import { Statement } from "./statement.ts";
import { FateLog, TransactionLog } from "./transaction.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** MariaDB's id for the statement that was prepared last. */
const LATEST = 0xffff_ffff;

/** A statement that the server has parsed. */
interface Prepared {
  readonly sql: string;
  readonly standard: string;
  readonly parameters: Parameters;
  fields: readonly Field[];
}

interface Pending {
  /** Absent for a command that does not count as a call. */
  readonly request: CallRequest | undefined;
  readonly response: Response;
  readonly prepared?: Prepared | undefined;
  /** True if it ends the session's transaction, as a new log-in does. */
  readonly isReset?: boolean;
}

/**
 * Calls of MySQL and MariaDB: the log-in, each query, and each preparation and execution of a prepared statement. It begins after the
 * server's hello. It names requests correctly without any answer, since the origins of calls are read from the client's side alone.
 */
export class MysqlCallReader implements CallReader {
  readonly #requests = new PacketParser();
  readonly #answers = new PacketParser();
  readonly #transaction = new TransactionLog();
  readonly #fates = new FateLog();
  readonly #pending: Pending[] = [];
  readonly #statements = new Map<number, Prepared>();
  #latest: Prepared | undefined;
  #hasLoggedIn = false;
  /** The bytes after a request for TLS, until its hello is known to be over. */
  #afterTlsRequest: string | undefined;
  #lastSequence = 0;
  #hasEof = true;
  #database = "";
  /** Those that the client has asked for in its log-in. */
  capabilities = 0;

  /** True after the log-in, while no command is under way. */
  get isIdle(): boolean {
    return this.#hasLoggedIn && this.#pending.length === 0 && !this.#requests.hasRest;
  }

  /** The oldest call without an answer. */
  get running(): CallRequest | undefined {
    return this.#pending[0]?.request;
  }

  get isInTransaction(): boolean {
    return (this.#fates.status & STATUS.inTransaction) !== 0;
  }

  readRequests(data: string): CallRequest[] {
    const parser = this.#requests;
    const found: CallRequest[] = [];
    parser.push(this.#skipHello(data));
    for (let packet = parser.next(); packet !== undefined; packet = parser.next()) {
      const pending = this.#onRequest(packet, Math.max(0, packet.start - parser.length + data.length));
      if (pending === undefined) continue;
      this.#pending.push(pending);
      if (pending.request !== undefined) found.push(pending.request);
      if (pending.request instanceof Statement) this.#transaction.add(pending.request);
    }
    return found;
  }

  readAnswers(data: string): CallAnswer[] {
    const found: CallAnswer[] = [];
    this.#answers.push(data);
    for (let packet = this.#answers.next(); packet !== undefined; packet = this.#answers.next()) {
      const [pending] = this.#pending;
      pending?.response.push(packet.payload);
      if (pending?.response.isComplete !== true) continue;
      this.#pending.shift();
      this.#finish(pending);
      if (pending.request !== undefined)
        found.push(createAnswer(pending.request, pending.response, this.isInTransaction));
    }
    return found;
  }

  #skipHello(data: string): string {
    if (this.#afterTlsRequest === undefined) return data;
    const bytes = this.#afterTlsRequest + data;
    const rest = bytes.length < 4 ? undefined : bytes[3] === "\x02" ? bytes : readHello(bytes)?.rest;
    this.#afterTlsRequest = rest === undefined ? bytes : undefined;
    return rest ?? "";
  }

  #onRequest({ sequence, payload }: Packet, offset: number): Pending | undefined {
    // Other packets continue a log-in, or carry a local file.
    const isCommand = sequence === 0 && this.#lastSequence !== 255;
    this.#lastSequence = payload === "" ? 0 : sequence;
    if (this.#hasLoggedIn) return isCommand ? this.#onCommand(payload, offset) : undefined;
    if (payload.length === LOGIN_HEAD) {
      this.#afterTlsRequest = "";
      this.#requests.push(this.#skipHello(this.#requests.takeRest()));
      return undefined;
    }
    const { capabilities, user, database } = parseLogin(payload);
    this.#hasLoggedIn = true;
    this.capabilities = capabilities;
    this.#fates.countsFoundRows = (capabilities & CAPABILITY.foundRows) !== 0;
    this.#hasEof = (capabilities & CAPABILITY.deprecateEof) === 0;
    return this.#onLogin({ user, database }, offset);
  }

  #onLogin({ user, database }: { readonly user: string; readonly database: string }, offset: number): Pending {
    this.#database = database;
    const operation = `CONNECT ${user}${database === "" ? "" : `@${database}`}`;
    return { ...this.#await("login", { operation, kind: "CONNECT", offset, isHandshake: true }), isReset: true };
  }

  #onCommand(payload: string, offset: number): Pending | undefined {
    const reader = new PayloadReader(payload, 1);
    const upkeep = (operation: string): CallRequest => ({ operation, kind: operation, offset, isHandshake: true });
    switch (payload.charCodeAt(0)) {
      case COMMAND.query:
        return this.#onQuery(parseQuery(payload), offset);
      case COMMAND.initDb:
        return this.#onQuery(`USE \`${decodeUtf8(reader.bytes())}\``, offset);
      case COMMAND.prepare:
        return this.#onPrepare(decodeUtf8(reader.bytes()), offset);
      case COMMAND.execute:
      case COMMAND.bulkExecute: {
        const prepared = this.#find(payload);
        const { sql = `EXECUTE ${reader.integer(4)}`, standard = sql, parameters } = prepared ?? {};
        const statement = new Statement(sql, { values: parameters?.read(payload) ?? [], offset, standard });
        return this.#await("binary", statement, prepared);
      }
      case COMMAND.sendLongData:
        this.#find(payload)?.parameters.addLongData(payload);
        return undefined;
      case COMMAND.closeStatement:
        return void this.#statements.delete(reader.integer(4));
      case COMMAND.quit:
        return undefined;
      case COMMAND.fetch:
      case COMMAND.fieldList:
        return this.#await("rows", undefined);
      case COMMAND.ping:
        return this.#await("single", upkeep("PING"));
      case COMMAND.resetConnection:
        return { ...this.#await("text", upkeep("RESET CONNECTION")), isReset: true };
      case COMMAND.changeUser: {
        const user = reader.text();
        reader.bytes(reader.integer(1)); // The proof of the password.
        const database = reader.text();
        return this.#onLogin({ user, database }, offset);
      }
      default:
        return this.#await("single", undefined);
    }
  }

  #onQuery(sql: string, offset: number): Pending {
    this.#database = /^\s*USE\s+`?([^\s`;]+)/i.exec(sql)?.[1] ?? this.#database;
    return this.#await("text", new Statement(sql, { offset, database: this.#database }));
  }

  #onPrepare(sql: string, offset: number): Pending {
    const { text: standard, parameterCount } = toStandard(sql, this.#database);
    this.#latest = { sql, standard, parameters: new Parameters(parameterCount), fields: [] };
    const { operation, kind } = new Statement(sql, { standard });
    const names = { operation: `PREPARE ${operation}`, kind: `PREPARE ${kind}` };
    return this.#await("prepare", { ...names, offset, isHandshake: true, details: { text: sql } }, this.#latest);
  }

  /** An id that no answer has shown belongs to the latest statement, since drivers prepare one just before its first use. */
  #find(payload: string): Prepared | undefined {
    const id = readInteger(payload, 1, 4);
    const prepared = this.#statements.get(id) ?? this.#latest;
    if (prepared !== undefined && id !== LATEST) this.#statements.set(id, prepared);
    return prepared;
  }

  #await(format: ResponseOptions["format"], request: CallRequest | undefined, prepared?: Prepared): Pending {
    return { request, prepared, response: new Response({ format, hasEof: this.#hasEof, rowsMax: ROWS_MAX, prepared }) };
  }

  #finish({ request, response, prepared, isReset }: Pending): void {
    const { statementId, results } = response;
    if (statementId !== undefined && prepared !== undefined) this.#statements.set(statementId, prepared);
    if (request instanceof Statement) this.#fates.read(request, response);
    else if (isReset === true) this.#fates.reset(results[0]?.status ?? STATUS.autocommit);
    if (this.#pending.length === 0) this.#transaction.align(this.#fates.status);
  }
}
