// A step with `sql`: a statement by which a test prepares or reads the database. Its rows are the JSON of its answer.
import type { NodeEnv } from "../../../ports/node.ts";
import { truncate } from "../../../trace/decoder.ts";
import { formatExactJson, parseExactNumber } from "../../../data/exact-json.ts";
import { findUrlClient } from "../../stores/queries/clients.ts";
import { sendStatement } from "../../stores/queries/send-statement.ts";
import type { SqlClient, SqlResult } from "../../stores/sql/client.ts";
import type { ColumnKind } from "../../stores/sql/values.ts";
import { Content } from "../content.ts";
import { fillText, type Scope } from "../values.ts";
import { requireMachine } from "../wire.ts";
import type { OutgoingRequest, Result } from "./user-agent.ts";
import { decodeUtf8, encodeUtf8 } from "../../../data/utf8.ts";

interface Written {
  readonly request?: string | undefined;
  readonly sql?: string | undefined;
}

export const SQL_METHOD = "SQL";

/** Gives a step with `sql` the name under which a run shows it. The name has no values, which may be secrets. */
export function toStep<One extends Written>(written: One): One & { readonly request: string } {
  const start = (written.sql ?? "").replace(/\s+/g, " ").replace(/ ?(['(]| (SET|WHERE|VALUES) ).*/i, "");
  return written.request === undefined
    ? { ...written, request: `${SQL_METHOD} ${truncate(start)}` }
    : (written as One & { readonly request: string });
}

export function parseDatabaseUrl(text: string | undefined): URL | undefined {
  const url = text !== undefined && /^\w+:\/\/[^/]/.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  return url && findUrlClient(url) && url;
}

/** A kept value stands between the quotes of a literal. */
export function fillStatement(
  { sql = "", request = "" }: Written,
  url: URL,
  scope: Scope,
): OutgoingRequest & { readonly json: undefined } {
  const body = fillText(sql, scope, (findUrlClient(url) as SqlClient).escapeText);
  return { method: SQL_METHOD, url, path: request.slice(SQL_METHOD.length + 1), headers: [], body, json: undefined };
}

/** The status is 200, or 409 if the server refuses the statement. */
export function sendFilledStatement(
  env: NodeEnv,
  { url, body }: OutgoingRequest,
  onResult: (result: Result) => void,
): void {
  const startedAtMs = env.clock.monotonic();
  const client = findUrlClient(url) as SqlClient;
  const [user, password, database] = [url.username, url.password, url.pathname.slice(1)].map(decodeURIComponent);
  const id = requireMachine(env).resolveAll(url.hostname)[0] ?? url.hostname;
  const login = client.completeLogin({ port: Number(url.port), user, password, database });
  sendStatement(env, { ...login, id, client, sql: body ?? "" }, (result) => {
    const { error } = result;
    const common = { latencyMs: env.clock.monotonic() - startedAtMs, idleMs: 0, isRedirected: false };
    if (error?.isFatal === true) return onResult({ ...common, error: error.message, mayHaveArrived: true });
    const head = { status: error === undefined ? 200 : 409, headers: [] };
    onResult({ ...common, answer: new Content(head, encodeUtf8(error?.message ?? formatRows(result))) });
  });
}

function formatRows({ columns, rows }: SqlResult): string {
  const toValue = (bytes: string | null | undefined, kind: ColumnKind): ReturnType<typeof parseExactNumber> =>
    typeof bytes !== "string" ? null : kind === "integer" ? parseExactNumber(bytes) : decodeUtf8(bytes);
  return formatExactJson(
    rows.map((row) => Object.fromEntries(columns.map(({ name, kind }, i) => [name, toValue(row[i], kind)]))),
  );
}
