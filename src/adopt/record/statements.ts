// Sorts the statements that tests send to PostgreSQL by their use for a replay.
import { cutStatements, normalizeSql, readToken } from "../../packs/sql/text.ts";
import type { RecordedStep } from "./recorded-step.ts";

/** The stack's own migrations fill these tables, and the catalog is no data of a test. */
const BOOKKEEPING = /migrations?(_lock)?\b|sequelizemeta|typeorm_metadata|\bpg_\w+|information_schema/i;

export interface UsefulStatement {
  readonly kind: Exclude<RecordedStep["kind"], "request">;
  readonly sql: string;
}

/** @returns `undefined` for transactions, settings, and changes of the schema. */
export function classifyStatement(text: string): UsefulStatement | undefined {
  const parts = cutStatements(text).flatMap((sql) => classifyOne(toOneLine(sql)) ?? []);
  const kind = (["fixture", "clear", "query"] as const).find((one) => parts.some((part) => part.kind === one));
  return kind && { kind, sql: parts.map(({ sql }) => sql).join("; ") };
}

/** Drops comments and line breaks, except in literals. */
function toOneLine(sql: string): string {
  let line = "";
  for (let at = 0, wasSpace = false; at < sql.length;) {
    const { kind, text } = readToken(sql, at);
    line += kind !== "space" ? text : wasSpace ? "" : " ";
    at = at + text.length;
    wasSpace = kind === "space";
  }
  return line.trim();
}

function classifyOne(sql: string): UsefulStatement | undefined {
  const plain = normalizeSql(sql, true);
  if (/^DO\b/i.test(plain) && /\bTRUNCATE\b/i.test(sql)) return { kind: "clear", sql };
  if (BOOKKEEPING.test(plain) && !/^TRUNCATE\b/i.test(plain)) return undefined;
  // A table that is dropped and created again is empty afterwards.
  const dropped = /^DROP\s+TABLE\s+(?:IF\s+EXISTS\s+)?(.*?)(\s+CASCADE)?$/is.exec(sql)?.[1];
  if (dropped !== undefined) return { kind: "clear", sql: `TRUNCATE ${dropped} RESTART IDENTITY CASCADE` };
  if (/^(TRUNCATE\b|DELETE FROM (?!.*\b(WHERE|USING)\b))/i.test(plain)) return { kind: "clear", sql };
  if (/^(INSERT|UPDATE|DELETE|MERGE|CALL)\b|^WITH\b.*\b(INSERT|UPDATE|DELETE)\b|^SELECT setval\b/i.test(plain))
    return { kind: "fixture", sql };
  return /^(SELECT|WITH)\b/i.test(plain) ? { kind: "query", sql } : undefined;
}

/** Changes each quoted text and each whole number. The listener also receives its column, as far as the text shows it. */
export function mapLiterals(sql: string, change: (value: string, column: string) => string | undefined): string {
  const [head = "", list] = /^\s*INSERT\s+INTO\s[^(]*\(([^)]*)\)\s*VALUES/i.exec(sql) ?? [];
  const columns = list?.split(",").map((name) => name.replace(/["\s]/g, ""));
  const table = /\b(?:INTO|UPDATE|FROM)\s+(?:"?\w+"?\.)?"?(\w+)/i.exec(sql)?.[1] ?? "";
  let depth = 0;
  let index = 0;
  let compared = "";
  const tokens = /'([^']*(?:''[^']*)*)'|"?([A-Za-z_]\w*)"?\s*(?:=|IN\b)|"[^"]*"|[A-Za-z_]\w*|([\d.]+)|[(),]/gi;
  const tail = sql.slice(head.length).replace(tokens, (text, quoted?: string, name?: string, digits?: string) => {
    if (name !== undefined) compared = name;
    else if (text === "(" && depth++ === 0) index = 0;
    else if (text === ")") depth--;
    else if (text === "," && depth === 1) index++;
    const value = quoted?.replaceAll("''", "'") ?? digits;
    const column = columns === undefined || compared !== "" ? compared : (columns[index] ?? "");
    const changed =
      value === undefined ? undefined : change(value, column === "id" ? `${table.replace(/s$/, "")}_id` : column);
    return changed === undefined ? text : `'${changed.replaceAll("'", "''")}'`;
  });
  return head + tail;
}
