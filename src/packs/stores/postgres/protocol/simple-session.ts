import type { SqlResult, SqlSession } from "../../sql/client.ts";
import {
  encodeMessage,
  MessageParser,
  parseDataRow,
  parseError,
  parseRowDescription,
  type ServerError,
} from "./messages.ts";
import { encodeUtf8 } from "../../../../data/utf8.ts";

const VERSION_3 = "\0\u0003\0\0";

export interface QueryResult extends SqlResult {
  error?: ServerError;
}

/** A client of the simple protocol that needs no password. Its owner moves the bytes. */
export class SimpleSession implements SqlSession {
  /** Of the latest query. */
  result: QueryResult = { columns: [], rows: [] };
  readonly #parser = new MessageParser();
  #unsent: string;
  /** ReadyForQuery messages that are due. */
  #awaited = 1;
  #copyData: string | undefined;

  constructor({ user, database }: { readonly user: string; readonly database: string }) {
    this.#unsent = encodeMessage(
      "",
      VERSION_3 + encodeUtf8(`user\0${user}\0database\0${database}\0client_encoding\0UTF8\0\0`),
    );
  }

  /** True when everything is answered, or the connection has ended. */
  get isIdle(): boolean {
    return this.#awaited <= 0;
  }

  /** @param copyData  The input of a `COPY … FROM STDIN`. */
  query(sql: string, copyData?: string): void {
    this.result = { columns: [], rows: [] };
    this.#copyData = copyData;
    this.#unsent += encodeMessage("Q", `${encodeUtf8(sql)}\0`);
    this.#awaited++;
  }

  end(): void {
    this.#unsent += encodeMessage("X", "");
  }

  /** Takes bytes for the server. */
  read(bytesMax: number): string {
    const bytes = this.#unsent.slice(0, bytesMax);
    this.#unsent = this.#unsent.slice(bytes.length);
    return bytes;
  }

  /** Receives bytes of the server. */
  write(bytes: string): void {
    this.#parser.push(bytes);
    for (let message = this.#parser.next(); message !== undefined; message = this.#parser.next()) {
      const { type, body } = message;
      if (type === "T") this.result = { columns: parseRowDescription(body), rows: [] };
      else if (type === "D") this.result.rows.push(parseDataRow(body));
      else if (type === "E") this.result.error = parseError(body);
      else if (type === "Z") this.#awaited--;
      else if (type === "G")
        this.#unsent += encodeMessage("d", encodeUtf8(this.#copyData ?? "")) + encodeMessage("c", "");
    }
  }

  /** The connection has ended. */
  close(message = "the server closed the connection"): void {
    if (!this.isIdle) this.result.error ??= { isFatal: true, sqlstate: "08006", message, position: 0 };
    this.#awaited = -Infinity;
  }
}
