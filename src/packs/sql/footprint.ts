import type { Footprint } from "../../trace/calls/call.ts";

const NAME = String.raw`(?:ONLY )?(?:(\w+)\.)?("[^"]+"|\w+)`;
const WRITE = new RegExp(
  String.raw`\b(?:INSERT INTO|MERGE INTO|DELETE FROM|TRUNCATE(?: TABLE)?|(?<!FOR |DO |KEY )UPDATE) ${NAME}`,
  "gi",
);
const READ = new RegExp(
  String.raw`\b(?:(?<!DELETE |DISTINCT )FROM|JOIN|USING(?! \()) \(*(?!SELECT\b|LATERAL\b|VALUES\b)${NAME}(?![\w(])`,
  "gi",
);
/** Functions in whose arguments FROM names no table. */
const NO_TABLE = /\b(extract|substring|trim|overlay) ?\([^()]*?\bFROM\b/gi;
const COMMON_TABLE = /\b(\w+)(?: ?\([\w, ]*\))? AS (?:NOT )?(?:MATERIALIZED )?\(/gi;
/** The call of a procedure or of a function that is not known to leave the tables alone. */
const OPAQUE =
  /^(CALL|DO|EXECUTE)\b|^SELECT (\* FROM )?(?!pg_|now|set_config|version|current_|nextval|exists)[\w.]+ ?\(/i;
const ANY = ["*"];

/**
 * The tables that a statement reads and writes. A heuristic without a grammar.
 *
 * @param sql  As `normalizeSql` writes it, with its literals masked.
 */
export function findFootprint(sql: string): Footprint {
  const text = sql.replace(NO_TABLE, "(");
  const common = [...text.matchAll(COMMON_TABLE)].map(([, name]) => name);
  const find = (pattern: RegExp): string[] => {
    const all = [...text.matchAll(pattern)].flatMap(([, schema = "", name = ""]) =>
      /^(pg_|information_schema)/.test(schema || name) || common.includes(name) ? [] : name.replaceAll('"', ""),
    );
    return [...new Set(all)];
  };
  const reads = find(READ);
  const writes = find(WRITE);
  if (reads.length + writes.length === 0 && OPAQUE.test(text)) return { reads: ANY, writes: ANY };
  // These statements depend on the rows that are there.
  const isConditional = /\b(UPDATE|DELETE|MERGE|ON CONFLICT)\b/i.test(text);
  return { reads: isConditional ? [...new Set([...reads, ...writes])] : reads, writes };
}
