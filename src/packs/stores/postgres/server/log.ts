import { decodeUtf8 } from "../../../../data/utf8.ts";

/** An error in the server's log. */
export interface LoggedError {
  readonly severity: string;
  readonly sqlstate: string;
  readonly message: string;
  /** Empty if no statement ran. */
  readonly statement: string;
}

/** Parses one write to the log. Each field has the SQLSTATE before it, and a tab begins its further lines. */
export function parseLoggedError(bytes: string): LoggedError | undefined {
  const [, sqlstate = "", severity, message = ""] = /^(\w{5}) (ERROR|FATAL|PANIC): {2}(.*)/.exec(bytes) ?? [];
  if (severity === undefined) return undefined;
  const statement = /^\w{5} STATEMENT: {2}([^]*)/m.exec(bytes)?.[1] ?? "";
  return { severity, sqlstate, message: decodeUtf8(message.replace(/ at character \d+$/, "")), statement };
}

export function isReadyLine(bytes: string): boolean {
  return bytes.startsWith("00000 LOG:  database system is ready to accept connections");
}
