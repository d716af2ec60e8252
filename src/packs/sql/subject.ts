import type { CallRequest } from "../../trace/calls/call.ts";

const TABLE = /\b(?:FROM|INTO|(?<!FOR |DO )UPDATE) ([\w.]+)/;
/** The part of a statement that selects rows; of an INSERT, its values. */
const SELECTION = /\b(?:WHERE|VALUES)\b(.*?)(?:\b(?:ORDER BY|GROUP BY|LIMIT|RETURNING|FOR UPDATE|ON CONFLICT)\b|$)/;
const VALUE = /\$(\d+)|'((?:[^']|'')*)'|(?<![\w.])\d+\b/g;
const IDS_MAX = 32;

/**
 * The first table of a statement, and the values by which it selects rows. A heuristic without a grammar.
 *
 * @param sql  As `normalizeSql` writes it.
 */
export function findSubject(sql: string, parameters: readonly (string | null)[]): CallRequest["subject"] {
  const name = TABLE.exec(sql)?.[1];
  if (name === undefined) return undefined;
  const values = [...(SELECTION.exec(sql)?.[1] ?? "").matchAll(VALUE)].slice(0, IDS_MAX);
  const ids = values.flatMap(([text, number, quoted]) =>
    number === undefined ? (quoted ?? text) : (parameters[Number(number) - 1] ?? []),
  );
  return { name, ids };
}

/** True for a query, or the start of a transaction. */
export function isReading(sql: string): boolean {
  return /^(SELECT|WITH|BEGIN|START|SHOW)\b/i.test(sql) && !/\b(INSERT|(?<!FOR |KEY )UPDATE|DELETE|COMMIT)\b/.test(sql);
}

/** Writes each parameter in its place. */
export function inlineParameters(sql: string, parameters: readonly (string | null)[]): string {
  return sql.replace(/'(?:[^']|'')*'|\$(\d+)/g, (text, number: string | undefined) => {
    const value = number === undefined ? undefined : parameters[Number(number) - 1];
    if (value === undefined) return text;
    return value === null ? "NULL" : /^-?\d+(\.\d+)?$/.test(value) ? value : `'${value.replaceAll("'", "''")}'`;
  });
}

/** The first column that an UPDATE sets to a constant. Identifiers and time stamps, which ORMs set along, come last. */
export function findAssignment(sql: string): CallRequest["assigns"] {
  const list = /^UPDATE .*? SET (.*?)(?: WHERE |$)/.exec(sql)?.[1] ?? "";
  const all = [
    ...list.matchAll(/(?:^|,) ?(?:\w+\.)?(\w+) ?= ?(?:'((?:[^']|'')*)'|(-?[\d.]+|true|false))(?= ?,|$|::)/gi),
  ];
  const [, name, quoted, plain] = all.find(([, column = ""]) => !/^(id|updated_?at)$/i.test(column)) ?? [];
  return name === undefined ? undefined : { name, value: quoted ?? plain ?? "" };
}
