// Reads PostgreSQL's protocol at the socket, so it sees every driver in JavaScript, also inside the sandbox of Jest.
import net, { type Socket } from "node:net";
import { decodeUtf8 } from "../../../packs/sql/values.ts";
import {
  BodyReader,
  MessageParser,
  parseDataRow,
  parseRowDescription,
  type WireMessage,
} from "../../../packs/postgres/protocol/messages.ts";
import type { Statement } from "../events.ts";
import { beforeCall, handling, log, now, type Handling } from "./log.ts";

const VERSION_3 = 0x3_00_00;
const ROWS_MAX = 20;
const TABLE = /\b(?:INSERT\s+INTO|UPDATE|DELETE\s+FROM)\s+(?:ONLY\s+)?(?:"?\w+"?\.)?"?(\w+)/i;
const SCHEMA_CHANGE = /^(CREATE|ALTER) /;

/** The messages of a client up to one ReadyForQuery. */
interface Cycle {
  readonly start: number;
  /** The request whose handler sent them. */
  readonly owner: Handling | undefined;
  /** The name of its prepared statement. */
  name: string;
  sql: string;
  hasRun: boolean;
  readonly tags: string[];
  readonly rows: (string | null)[][];
  hasFailed: boolean;
}

export function tapPostgres(): void {
  const connections = new WeakMap<Socket, Connection | null>();
  beforeCall(net.Socket.prototype, "write", (socket: Socket, chunk) => {
    let connection = connections.get(socket);
    if (connection === null) return;
    const bytes = ArrayBuffer.isView(chunk) ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength) : undefined;
    if (connection !== undefined) return connection.send(bytes?.toString("latin1") ?? "");
    // A request for TLS has eight bytes. If the server declines it, the session starts on the same socket.
    if (bytes?.length === 8) return;
    const isStart =
      bytes !== undefined &&
      bytes.length > 8 &&
      bytes.readInt32BE(0) === bytes.length &&
      bytes.readInt32BE(4) === VERSION_3;
    connections.set(socket, (connection = isStart ? new Connection() : null));
    if (connection !== null) tapReads(socket, connection);
  });
}

/** With the option `onread`, Node.js gives the bytes to a callback, which it keeps under a symbol. */
function tapReads(socket: Socket, connection: Connection): void {
  const key = Object.getOwnPropertySymbols(socket).find(({ description }) => description === "kBufferCb");
  if (key !== undefined && typeof Reflect.get(socket, key) === "function")
    beforeCall(socket, key, (_, length, buffer) =>
      connection.receive(Buffer.from((buffer as Uint8Array).subarray(0, length as number)).toString("latin1")),
    );
  else beforeCall(socket, "push", (_, data) => Buffer.isBuffer(data) && connection.receive(data.toString("latin1")));
}

class Connection {
  readonly #sent = new MessageParser();
  readonly #received = new MessageParser();
  readonly #statements = new Map<string, string>();
  /** Column names by statement. A driver may ask for them only once. */
  readonly #columns = new Map<string, string[]>();
  readonly #cycles: Cycle[] = [];
  #open: Cycle | undefined;
  #isReady = false;
  /** The statements of tests in the open transaction. */
  #transaction: { start: number; statements: Statement[]; isMigration: boolean; isShared: boolean } | undefined;

  send(bytes: string): void {
    this.#sent.push(bytes);
    for (let message = this.#sent.next(); message !== undefined; message = this.#sent.next()) this.#onSent(message);
  }

  receive(bytes: string): void {
    this.#received.push(bytes);
    for (let message = this.#received.next(); message !== undefined; message = this.#received.next())
      this.#onReceived(message);
  }

  #onSent({ type, body }: WireMessage): void {
    if (!"QPBS".includes(type)) return;
    // Later messages of a cycle may be sent by the socket's own listener, so the first one decides the owner.
    if (this.#open === undefined) {
      this.#open = {
        start: now(),
        owner: handling.getStore(),
        name: "",
        sql: "",
        hasRun: false,
        tags: [],
        rows: [],
        hasFailed: false,
      };
      this.#cycles.push(this.#open);
    }
    const cycle = this.#open;
    const reader = new BodyReader(body);
    if (type === "Q") {
      cycle.sql = decodeUtf8(body.slice(0, -1));
      cycle.hasRun = true;
    } else if (type === "P") {
      const [name = "", sql = ""] = body.split("\0");
      this.#statements.set((cycle.name = name), decodeUtf8(sql));
    } else if (type === "B") {
      reader.text(); // The portal.
      const name = reader.text();
      const sql = this.#statements.get((cycle.name = name)) ?? "";
      cycle.sql = cycle.owner === undefined ? inlineValues(sql, reader) : sql;
      cycle.hasRun = true;
    }
    if (type === "Q" || type === "S") this.#open = undefined;
  }

  #onReceived({ type, body }: WireMessage): void {
    const [cycle] = this.#cycles;
    if (!this.#isReady || cycle === undefined) this.#isReady ||= type === "Z";
    else if (type === "T")
      this.#columns.set(
        cycle.name,
        parseRowDescription(body).map(({ name }) => name),
      );
    else if (type === "D" && cycle.owner === undefined && cycle.rows.length < ROWS_MAX)
      cycle.rows.push(parseDataRow(body));
    else if (type === "E") cycle.hasFailed = true;
    else if (type === "C") this.#complete(cycle, body.slice(0, -1));
    else if (type === "Z") this.#finish(this.#cycles.shift() as Cycle, body === "I");
  }

  #complete({ tags, owner, sql }: Cycle, tag: string): void {
    tags.push(tag);
    const [, verb, count] = /^(INSERT|UPDATE|DELETE) (?:\d+ )?([1-9]\d*)$/.exec(tag) ?? [];
    if (owner === undefined || verb === undefined) return;
    const key = `${verb} ${TABLE.exec(sql)?.[1] ?? ""}`;
    owner.changes[key] = (owner.changes[key] ?? 0) + Number(count);
  }

  #finish({ start, owner, name, sql, hasRun, tags, rows, hasFailed }: Cycle, isIdle: boolean): void {
    const transaction = (this.#transaction ??= { start, statements: [], isMigration: false, isShared: false });
    transaction.isMigration ||= tags.some((tag) => SCHEMA_CHANGE.test(tag));
    transaction.isShared ||= owner !== undefined;
    if (owner === undefined && hasRun && !hasFailed) {
      const names = this.#columns.get(name) ?? [];
      const named = rows.map((row) =>
        Object.fromEntries(row.map((value, i) => [names[i] ?? "", value && decodeUtf8(value)])),
      );
      transaction.statements.push({ type: "statement", start, end: now(), sql, rows: named });
    }
    if (!isIdle) return;
    this.#transaction = undefined;
    // Some tests run in a transaction that they share with the service, and roll it back at their end.
    if (transaction.isMigration || ((tags.includes("ROLLBACK") || hasFailed) && !transaction.isShared)) return;
    transaction.statements.forEach(log);
    if (tags.includes("ROLLBACK") && owner === undefined) log({ type: "undone", start: transaction.start, end: now() });
  }
}

/** Writes each parameter as a literal, whose type the server infers as it does for a parameter. */
function inlineValues(sql: string, reader: BodyReader): string {
  const formats = reader.list(() => reader.int16());
  const values = reader.list(() => reader.value());
  return sql.replace(/'[^']*'|"[^"]*"|\$(\d+)/g, (text, number: string | undefined) => {
    const index = Number(number) - 1;
    const value = values[index];
    if (value === undefined || value === null) return value === null ? "NULL" : text;
    const isBinary = (formats[index] ?? formats[0]) === 1;
    return `'${isBinary ? `\\x${Buffer.from(value, "latin1").toString("hex")}` : decodeUtf8(value).replaceAll("'", "''")}'`;
  });
}
