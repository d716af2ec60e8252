import { type SqlEngine, SqlError, type SqlRow } from "../../ports/sql-engine.ts";

/** SQLite's own description of a statement: its compiled program, with those of its triggers, defaults and checks. */
export interface SqlProgram {
  /** Functions that it calls, in small letters; `isPure`: where SQLite itself forbids them clock and time zone, as in a CHECK. */
  readonly functions: readonly { readonly name: string; readonly isPure: boolean }[];
  /** True if it uses another database than the file: temporary tables, or an attached one. */
  readonly leavesFile: boolean;
  /** True if it reads the schema table, which has page numbers. */
  readonly readsSchema: boolean;
  readonly opensVirtualTable: boolean;
  readonly writesVirtualTable: boolean;
  /** Tables in whose rows it writes, of those with rowids. */
  readonly tables: readonly string[];
  /** True if it may set a rowid that SQLite did not choose. */
  readonly setsRowid: boolean;
  readonly changesSchema: boolean;
}

const CALL = /^(?:Function|PureFunc|Agg\w+)$/;

/**
 * Compiles a statement without running it.
 *
 * @returns Why it does not compile, in the words of SQLite, for one that does not.
 * @see https://www.sqlite.org/opcode.html
 */
export function compile(engine: SqlEngine, sql: string): SqlProgram | string {
  let steps: readonly SqlRow[];
  try {
    steps = engine.all(`EXPLAIN ${sql}`);
  } catch (error) {
    if (error instanceof SqlError) return String(error.facts["reason"]);
    throw error;
  }
  const has = (opcode: string, test: (step: SqlRow) => boolean = () => true): boolean =>
    steps.some((step) => step["opcode"] === opcode && test(step));
  const calls = steps.filter((step) => CALL.test(String(step["opcode"])));
  return {
    functions: calls.map(({ opcode, p4 }) => ({
      name: String(p4)
        .replace(/\(-?\d+\)$/, "")
        .toLowerCase(),
      isPure: opcode === "PureFunc",
    })),
    leavesFile: has("Transaction", ({ p1 }) => p1 !== 0),
    readsSchema: has("OpenRead", ({ p2, p3 }) => p2 === 1 && p3 === 0),
    opensVirtualTable: has("VOpen"),
    writesVirtualTable: has("VUpdate"),
    tables: [...new Set(steps.flatMap(({ opcode, p4 }) => (opcode === "Insert" && p4 !== null ? [String(p4)] : [])))],
    setsRowid: has("MustBeInt"),
    changesSchema: has("SetCookie"),
  };
}

/** Functions that every engine has, and that make the same of the same values on every copy. Arguments of the date functions decide. */
const STEADY = new Set(
  `-> ->> abs avg ceil ceiling char coalesce concat concat_ws count cume_dist date datetime degrees dense_rank first_value floor format
  fts5_get_locale fts5_insttoken fts5_locale glob group_concat hex highlight if ifnull iif instr json json_array json_array_insert
  json_array_length json_error_position json_extract json_group_array json_group_object json_insert json_object json_patch json_pretty
  json_quote json_remove json_replace json_set json_type json_valid jsonb jsonb_array jsonb_array_insert jsonb_extract jsonb_group_array
  jsonb_group_object jsonb_insert jsonb_object jsonb_patch jsonb_remove jsonb_replace jsonb_set julianday lag last_value lead length like
  likelihood likely lower ltrim match max min mod nth_value ntile nullif octet_length percent_rank pi printf quote radians rank replace
  round row_number rtrim sign snippet sqrt strftime string_agg substr substring subtype sum time timediff total trim trunc typeof unhex
  unicode unistr unistr_quote unixepoch unlikely upper zeroblob`.split(/\s+/),
);

/** Each transaction begins with the same one, see {@link SqliteStateMachine}. */
const OF_TRANSACTION = "last_insert_rowid";
const DATES = new Set(["date", "time", "datetime", "unixepoch", "strftime", "timediff"]);

const CLOCK = new Set(["current_date", "current_time", "current_timestamp"]);
const CHANCE = new Set(["random", "randomblob"]);
/** Made by the C library of each platform. https://www.sqlite.org/lang_mathfunc.html */
const MATHS = new Set(
  "acos acosh asin asinh atan atan2 atanh bm25 cos cosh exp ln log log10 log2 pow power sin sinh tan tanh".split(" "),
);

/** True if the function's arguments decide if it reads clock or time zone. */
export function isDateFunction(name: string): boolean {
  return DATES.has(name);
}

/** Why a function may give something else on another copy; `undefined` when it does not. */
export function functionRefusal(name: string, isDeclaredSteady: (name: string) => boolean): string | undefined {
  if (STEADY.has(name) || name === OF_TRANSACTION) return undefined;
  if (CLOCK.has(name)) return `${name} is another time on every copy`;
  if (CHANCE.has(name)) return `${name}() gives something else on every copy`;
  if (MATHS.has(name)) return `${name}() differs in its last digits between machines`;
  if (name === "changes" || name === "total_changes") return `${name}() counts what this copy did before`;
  // SQLite lists these as if an application had defined them.
  const isExtension = name.startsWith("geopoly_");
  return !isExtension && isDeclaredSteady(name)
    ? undefined
    : `${name}() is not the same with every engine and version of SQLite`;
}
