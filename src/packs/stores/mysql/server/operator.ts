import type { Session } from "../../../../hosts/threaded/server-kind.ts";
import { OPERATOR, type Account } from "../config.ts";
import { SimpleSession, type QueryResult } from "../protocol/simple-session.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** Faultline's own client inside a server. It connects at its first statement, and again after its connection has ended. */
export class Operator {
  readonly #connect: () => Session;
  readonly #setup: string;
  readonly #account: Account;
  #open: { readonly link: Session; readonly client: SimpleSession } | undefined;

  /** @param options.setup  Statements for each new connection. */
  constructor(
    connect: () => Session,
    { setup = "SET NAMES utf8mb4", account = { user: OPERATOR, password: "" } } = {},
  ) {
    this.#connect = connect;
    this.#setup = setup;
    this.#account = account;
  }

  /** A statement that waits too long, as for a lock, has a fatal error. @param sql  Text, or bytes that are sent as they are. */
  query(sql: string | Uint8Array): QueryResult {
    if (this.#open === undefined || this.#open.link.isClosed) {
      this.#open = { link: this.#connect(), client: new SimpleSession({ ...this.#account, database: "" }) };
      const result = this.query(this.#setup);
      if (result.error !== undefined) return (this.close(), result);
    }
    const { link, client } = this.#open;
    client.query(sql);
    for (let unsent = client.read(Infinity); !client.isIdle;) {
      let seen = 0;
      const next = link.request(unsent, (received) => {
        client.write(received.slice(seen, (seen = received.length)));
        const bytes = client.read(Infinity);
        return client.isIdle || bytes !== "" ? bytes : undefined;
      });
      if (next === undefined) client.close("the server did not answer");
      else unsent = next;
    }
    return client.result;
  }

  /** Returns the rows as text, with NULL as an empty one; none after an error. */
  readRows(sql: string): string[][] {
    return this.query(sql).rows.map((row) => row.map((bytes) => decodeUtf8(bytes ?? "")));
  }

  close(): void {
    const { link, client } = this.#open ?? {};
    this.#open = undefined;
    if (link === undefined || client === undefined || link.isClosed) return;
    client.end();
    link.request(client.read(Infinity), () => undefined);
  }
}
