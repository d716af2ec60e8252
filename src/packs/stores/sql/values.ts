// Parameters and the rows of results. Bytes are Latin-1 strings, one character a byte.
import type { Access, RowValues } from "../../../trace/calls/access.ts";
import type { CallAnswer, CallId } from "../../../trace/calls/call.ts";
import { truncate } from "../../../trace/decoder.ts";
import { decodeUtf8 } from "../../../data/utf8.ts";

/** Rows of an answer that a call keeps. */
export const ROWS_MAX = 5;
/** Length of a parameter or a column for people. */
const VALUE_MAX = 200;

/** Each value as bytes; `null` for NULL. */
export type Values = readonly (string | null)[];

/** `integer`: drivers read it as a number. `number`: any other numeric type, which a double may not hold. */
export type ColumnKind = "integer" | "number" | "boolean" | "json" | "text";

export interface Column {
  readonly name: string;
  readonly kind: ColumnKind;
}

/** A value as text. One in the binary format appears as `\x` and its bytes. */
export function decodeValue(bytes: string): string {
  const text = decodeUtf8(bytes);
  // eslint-disable-next-line no-control-regex -- Text has no such characters.
  return /[\0-\x08\ufffd]/.test(text) ? `\\x${Buffer.from(bytes, "latin1").toString("hex")}` : text;
}

/** Such as `SELECT 2: (7, 950), (8, 1050)`. */
export function describeResult(tags: readonly string[], rows: readonly Values[]): string {
  const shown = rows.map((row) => `(${row.map((value) => value ?? "NULL").join(", ")})`).join(", ");
  return `${tags.join("; ") || (shown === "" ? "ok" : "rows")}${shown === "" ? "" : `: ${shown}`}`;
}

export function formatValues(values: Values): Values {
  // A character has at most four bytes. The cut may fall inside the last one, which is then dropped.
  const cut = (bytes: string): string =>
    bytes.length > 4 * VALUE_MAX ? bytes.slice(0, 4 * VALUE_MAX + 8).replace(/[\xc0-\xff][\x80-\xbf]*$/, "") : bytes;
  return values.map((bytes) => (bytes === null ? null : truncate(decodeValue(cut(bytes)), VALUE_MAX)));
}

/** PostgreSQL answers `t` and `f`, and accepts further spellings. */
export function normalizeBoolean(text: string): string {
  return /^(t|true)$/i.test(text) ? "true" : /^(f|false)$/i.test(text) ? "false" : text;
}

/** The columns of the first rows of an answer. */
export function listAnswerFields({ details }: Omit<CallAnswer, "request">): CallId[] {
  const { rows = [], columns = [] } = (details ?? {}) as { rows?: Values[]; columns?: string[] };
  return rows.flatMap((row) => columns.flatMap((name, i) => (row[i] == null ? [] : { name, value: row[i] })));
}

/** The first rows of an answer in the columns of one table. An ORM may prefix a column with the table's alias. */
export function readRows({ details }: Omit<CallAnswer, "request">, { alias }: Access): RowValues[] {
  const { rows = [], columns = [] } = (details ?? {}) as { rows?: (string | null)[][]; columns?: string[] };
  const prefixed = columns.map((column) =>
    /^(.+?)(?:__?|\.)/.test(column) && alias !== undefined && column.startsWith(alias)
      ? /^(?:__?|\.)(.+)/.exec(column.slice(alias.length))?.[1]
      : undefined,
  );
  // A table `order` may have a column `order_id` beside plain ones.
  const isPrefixed = prefixed.some(Boolean) && columns.every((column) => /[_.]/.test(column));
  const names = isPrefixed ? prefixed : columns;
  return rows.map((row) =>
    Object.fromEntries(
      names.flatMap((name, i) =>
        name === undefined ? [] : [[name, row[i] == null ? null : normalizeBoolean(row[i])]],
      ),
    ),
  );
}
