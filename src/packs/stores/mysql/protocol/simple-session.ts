import type { Login, SqlResult, SqlSession } from "../../sql/client.ts";
import { encryptPassword, provePassword } from "../host/passwords.ts";
import { CAPABILITY, COMMAND, encodeInteger, encodePacket, PacketParser, parseGreeting } from "./packets.ts";
import { PayloadReader, type Packet, type ServerError } from "./packets.ts";
import { Response } from "./response.ts";
import { encodeUtf8 } from "../../../../data/utf8.ts";

const { foundRows, protocol41, transactions, secureConnection, multiStatements, multiResults, pluginAuth } = CAPABILITY;
const CAPABILITIES =
  foundRows | protocol41 | transactions | secureConnection | multiStatements | multiResults | pluginAuth;
/** MariaDB's capability to mark the columns with JSON. */
const EXTENDED_METADATA = 0x8;
/** utf8mb4_general_ci, which both servers have. */
const COLLATION = 45;
const PACKET_MAX = 1 << 30;
/** The client's number for a lost connection. */
const LOST = 2013;

/** Messages of caching_sha2_password. */
export const NEEDS_PASSWORD = "\x01\x04";
export const REQUEST_KEY = "\x02";

export interface QueryResult extends SqlResult {
  error?: ServerError;
}

/** A client of the text protocol. Its owner moves the bytes. */
export class SimpleSession implements SqlSession {
  /** Of the latest query. */
  result: QueryResult = { columns: [], rows: [] };
  readonly #parser = new PacketParser();
  readonly #login: Omit<Login, "port">;
  #unsent = "";
  #isSecure = false;
  /** A query that waits for the end of the log-in. */
  #queued: string | Uint8Array | undefined;
  #nonce: string | undefined;
  #isLoggingIn = true;
  #response: Response | undefined = new Response({ format: "login", hasEof: true, rowsMax: 0 });

  /** @param login  An empty `database` selects none. */
  constructor(login: Omit<Login, "port">) {
    this.#login = login;
  }

  get isIdle(): boolean {
    return this.#response === undefined;
  }

  /** Returns the packet that asks for TLS. Its owner sends it after the server's handshake, and starts TLS before it passes that on. */
  requestTls(): string {
    this.#isSecure = true;
    return encodePacket(1, this.#encodeLoginHead());
  }

  /** @param sql  Text, or bytes that are sent as they are. */
  query(sql: string | Uint8Array): void {
    this.result = { columns: [], rows: [] };
    if (this.#isLoggingIn) this.#queued = sql;
    else {
      this.#unsent += encodePacket(0, encodeInteger(COMMAND.query, 1) + Buffer.from(sql).toString("latin1"));
      this.#response = new Response({ format: "text", hasEof: true, rowsMax: Infinity });
    }
  }

  end(): void {
    this.#unsent += encodePacket(0, encodeInteger(COMMAND.quit, 1));
  }

  read(bytesMax: number): string {
    const bytes = this.#unsent.slice(0, bytesMax);
    this.#unsent = this.#unsent.slice(bytes.length);
    return bytes;
  }

  write(bytes: string): void {
    this.#parser.push(bytes);
    for (let packet = this.#parser.next(); packet !== undefined; packet = this.#parser.next()) {
      const response = this.#response;
      response?.push(packet.payload);
      if (response?.isComplete === true) this.#finish(response);
      else if (this.#isLoggingIn) this.#authenticate(packet);
    }
  }

  close(message = "the server closed the connection"): void {
    if (!this.isIdle) this.result.error ??= { isFatal: true, errno: LOST, sqlstate: "08006", message };
    this.#response = undefined;
  }

  #finish({ results, error }: Response): void {
    const { fields: columns = [], rows = [] } = results.findLast(({ fields }) => fields.length > 0) ?? {};
    const queued = this.#queued;
    this.result = { columns, rows, ...(error && { error }) };
    this.#response = undefined;
    this.#queued = undefined;
    this.#isLoggingIn = false;
    if (queued !== undefined && error === undefined) this.query(queued);
  }

  #authenticate({ sequence, payload }: Packet): void {
    // The request for TLS has taken one number.
    const step = this.#isSecure && this.#nonce === undefined ? 2 : 1;
    const answer = this.#answerChallenge(payload);
    if (answer !== undefined) this.#unsent += encodePacket(sequence + step, answer);
  }

  #answerChallenge(payload: string): string | undefined {
    const password = encodeUtf8(this.#login.password ?? "");
    if (this.#nonce === undefined) {
      const { nonce, plugin } = parseGreeting(payload);
      this.#nonce = nonce;
      return this.#encodeLogin(plugin, provePassword(plugin, { password, nonce }));
    }
    if (payload === NEEDS_PASSWORD) return this.#isSecure ? `${password}\0` : REQUEST_KEY;
    if (payload.startsWith("\x01-")) return encryptPassword(payload.slice(1), { password, nonce: this.#nonce });
    if (!payload.startsWith("\xfe")) return undefined;
    // The account has another plugin.
    const reader = new PayloadReader(payload, 1);
    return provePassword(reader.text(), { password, nonce: (this.#nonce = reader.bytes(20)) });
  }

  #encodeLoginHead(): string {
    const ofDatabase = this.#login.database === "" ? 0 : CAPABILITY.connectWithDb;
    return [
      encodeInteger(CAPABILITIES | ofDatabase | (this.#isSecure ? CAPABILITY.ssl : 0), 4),
      encodeInteger(PACKET_MAX, 4),
      encodeInteger(COLLATION, 1).padEnd(20, "\0"),
      encodeInteger(EXTENDED_METADATA, 4),
    ].join("");
  }

  #encodeLogin(plugin: string, proof: string): string {
    const { user, database } = this.#login;
    return [
      this.#encodeLoginHead(),
      encodeUtf8(`${user}\0`),
      encodeInteger(proof.length, 1) + proof,
      database === "" ? "" : encodeUtf8(`${database}\0`),
      `${plugin}\0`,
    ].join("");
  }
}
