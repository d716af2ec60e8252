import { READS_CLOCK, SqlError, type SqlEngine } from "../../ports/sql-engine.ts";
import { depthsOf, isWord, sqlTokens, sqlVerb, statementEnd, type SqlToken } from "../../ports/sql-text.ts";
import { compile, functionRefusal, isDateFunction, type SqlProgram } from "./sql-program.ts";
import { POSITION_TABLE, quote, tablesOf } from "./sql-tables.ts";

export interface StatementFacts {
  /** Why it may do something else on another copy, or nothing that a copy needs. */
  readonly refusal?: string | undefined;
  /** It has to run without clock. */
  readonly callsDates: boolean;
  /** None of its parameters may be a word for the clock or the time zone. */
  readonly callsJulianday: boolean;
  readonly changesSchema: boolean;
  /** Queries that may give no row after it: a rowid so large that SQLite would soon choose others by chance. */
  readonly rowidChecks: readonly string[];
  readonly isCompiled: boolean;
}

/** SQLite has this many rowids left before it chooses by chance, or says that the disk is full. https://www.sqlite.org/autoinc.html */
const ROWID_MAX = 0x7fff_ffff_0000_0000n;

/** Of a statement that was not compiled. */
const UNKNOWN: StatementFacts = {
  callsDates: false,
  callsJulianday: false,
  changesSchema: false,
  rowidChecks: [],
  isCompiled: false,
};

const VERBS = ["insert", "replace", "update", "delete", "create", "drop", "alter"];
const MODULES = ["fts5", "fts5vocab"];
/** Tables that SQLite makes up from what this one connection and file are like. */
const OF_THIS_COPY = /^(?:pragma_\w+|dbstat|sqlite_(?!sequence$)\w+|bytecode|tables_used)$/;
/** Failures that another engine, or version of SQLite, need not share. A table that is missing may still come before the statement runs. */
const OF_ENGINE =
  /^(?:near |incomplete input|unrecognized token|no such (?:function|module|collation)|wrong number of arg)/;
/** Facts that are remembered. */
const KNOWN_MAX = 500;

/** Judges by what SQLite says of a statement if it does the same on every copy. */
export class SqlRules {
  readonly #engine: SqlEngine;
  readonly #known = new Map<string, StatementFacts>();

  constructor(engine: SqlEngine) {
    this.#engine = engine;
  }

  factsOf(sql: string): StatementFacts {
    const known = this.#known.get(sql);
    if (known !== undefined) return known;
    const facts = this.#judge(sql);
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    if (facts.isCompiled) this.#known.set(sql, facts);
    return facts;
  }

  /** The schema is another one. */
  forget(): void {
    this.#known.clear();
  }

  #judge(sql: string): StatementFacts {
    const tokens = sqlTokens(sql);
    const verb = sqlVerb(tokens);
    const refusal = textRefusal(tokens, verb);
    if (refusal !== undefined) return { ...UNKNOWN, refusal };
    const program = compile(this.#engine, sql);
    if (typeof program === "string")
      return { ...UNKNOWN, refusal: OF_ENGINE.test(program) ? program : this.#callRefusal(sql, tokens) };
    // Functions of these are SQLite's own, which rewrite the schema.
    const isInternal = verb === "alter" || verb === "drop";
    const calls = isInternal ? [] : program.functions;
    return {
      refusal: isInternal ? undefined : this.#programRefusal(program, tokens),
      callsDates: calls.some(({ name }) => isDateFunction(name)),
      callsJulianday: calls.some(({ name, isPure }) => name === "julianday" && !isPure),
      changesSchema: program.changesSchema,
      rowidChecks: isInternal ? [] : this.#rowidChecks(program),
      isCompiled: true,
    };
  }

  #programRefusal(program: SqlProgram, tokens: readonly SqlToken[]): string | undefined {
    if (program.leavesFile) return "temporary tables and attached databases are on this copy alone";
    if (program.readsSchema) return "the table of the schema is not the same on every copy";
    const foreign = program.opensVirtualTable ? tokens.find(({ text }) => OF_THIS_COPY.test(nameOf(text))) : undefined;
    if (foreign !== undefined) return `${foreign.text} is not the same on every copy`;
    for (const { name } of program.functions) {
      const refusal = functionRefusal(name, (one) => this.#isDeclaredSteady(one));
      if (refusal !== undefined) return `${refusal}: send the value as a parameter`;
    }
    const careless = CAREFUL.find(
      ({ name, isHarmless }) =>
        program.functions.some((one) => one.name === name && !(one.isPure && name === "julianday")) &&
        !this.#textsWith(tokens).every((text) => callsOf(text, name).every(isHarmless)),
    );
    return careless?.refusal;
  }

  /** A statement, and everything in the schema that it may set off. */
  #textsWith(tokens: readonly SqlToken[]): readonly (readonly SqlToken[])[] {
    const schema = this.#engine.all("SELECT sql FROM sqlite_master WHERE sql IS NOT NULL");
    return [tokens, ...schema.map(({ sql }) => sqlTokens(String(sql)))];
  }

  #rowidChecks({ tables, setsRowid, writesVirtualTable }: SqlProgram): string[] {
    const sequence = `SELECT 1 FROM sqlite_sequence WHERE seq > ${String(ROWID_MAX)}`;
    const isWritten = ({ name, type }: { readonly name: string; readonly type: string }): boolean =>
      (setsRowid && tables.includes(name)) || (writesVirtualTable && type === "shadow" && name.endsWith("_content"));
    const written = setsRowid || writesVirtualTable ? tablesOf(this.#engine).filter(isWritten) : [];
    const checks = written.flatMap(({ name, rowid }) =>
      rowid === undefined ? [] : [`SELECT 1 FROM ${quote(name)} WHERE ${quote(rowid)} > ${String(ROWID_MAX)}`],
    );
    return tables.includes("sqlite_sequence") ? [...checks, sequence] : checks;
  }

  /** A function that the application defined, for every copy alike. */
  #isDeclaredSteady(name: string): boolean {
    const sql = "SELECT count(*) AS n FROM pragma_function_list WHERE name = ? AND builtin = 0 AND flags & 0x800";
    return this.#engine.all(sql, [name])[0]?.["n"] !== 0;
  }

  /** Of a statement that does not compile yet, as its table is still to be made: looks at each call by itself. */
  #callRefusal(sql: string, tokens: readonly SqlToken[]): string | undefined {
    const depths = depthsOf(tokens);
    for (const [i, token] of tokens.entries()) {
      const isCall = tokens[i + 1]?.text === "(";
      if (token.kind !== "word" || !(isCall || isWord(token, "current_date", "current_time", "current_timestamp")))
        continue;
      const end = isCall ? tokens.findIndex(({ text }, k) => k > i && text === ")" && depths[k] === depths[i]) : i;
      const last = tokens[end];
      const call = last === undefined ? "" : `SELECT ${sql.slice(token.at, last.at + last.text.length)}`;
      const program = call === "" ? "" : compile(this.#engine, call);
      if (typeof program === "string") continue;
      const refusal = this.#programRefusal(program, tokens) ?? this.#clockRefusal(call);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }

  #clockRefusal(query: string): string | undefined {
    try {
      this.#engine.withoutClock?.(() => this.#engine.all(query));
      return undefined;
    } catch (error) {
      return clockRefusal(error);
    }
  }
}

/** Advice for a statement that failed because it would have read the clock. */
export function clockRefusal(error: unknown): string | undefined {
  if (!(error instanceof SqlError)) throw error;
  const reason = String(error.facts["reason"]);
  return reason.includes(READS_CLOCK) ? `${reason}: send the time as a parameter` : undefined;
}

/** True if a parameter would make `julianday` read clock or time zone. */
export function isClockWord(value: unknown): boolean {
  return typeof value === "string" && /^(?:now|subsec|subsecond|localtime|utc)$/i.test(value);
}

/** Finds the reasons for a refusal that are visible in the text. */
function textRefusal(tokens: readonly SqlToken[], verb: string): string | undefined {
  if (tokens.slice(statementEnd(tokens)).some(({ text }) => text !== ";"))
    return "more than one statement in one text: send each by itself";
  if (!VERBS.includes(verb)) return "not a statement that changes data";
  if (tokens.some(({ text }) => nameOf(text) === POSITION_TABLE)) return `${POSITION_TABLE} belongs to the replication`;
  if (verb === "create") {
    if (isWord(tokens[1], "temp", "temporary")) return "temporary tables and triggers are on this copy alone";
    const module = tokens[tokens.findIndex((token) => isWord(token, "using")) + 1];
    if (isWord(tokens[1], "virtual") && module !== undefined && !MODULES.includes(nameOf(module.text)))
      return `not every engine has the module ${module.text}; every one has fts5`;
    const foreign = tokens.find(({ text }) => OF_THIS_COPY.test(nameOf(text)));
    if (isWord(tokens[1], "view", "trigger") && foreign !== undefined)
      return `${foreign.text} is not the same on every copy`;
  }
  return hasLooseLimit(tokens, verb)
    ? "LIMIT without ORDER BY takes other rows on another copy: say ORDER BY, or select the rows first"
    : undefined;
}

/** True if a LIMIT has no ORDER BY at its level of parentheses, or ends an UPDATE, which some engines refuse. */
function hasLooseLimit(tokens: readonly SqlToken[], verb: string): boolean {
  const depths = depthsOf(tokens);
  const ordered = new Set<number>();
  return tokens.some((token, i) => {
    const depth = depths[i] as number;
    if (token.text === "(") ordered.delete(depth + 1);
    if (isWord(token, "select") || token.text === ";") ordered.delete(depth);
    if (isWord(token, "order")) ordered.add(depth);
    return isWord(token, "limit") && (!ordered.has(depth) || (depth === 0 && (verb === "update" || verb === "delete")));
  });
}

/** Functions that may be called with some arguments only, as the text has them. */
const CAREFUL = [
  {
    name: "julianday",
    isHarmless: (values: readonly SqlToken[]) => values.length > 0 && values.every(isConstant),
    refusal: "julianday() of a column may read the clock: use unixepoch(), or send the value as a parameter",
  },
  ...["substr", "substring"].map((name) => ({
    name,
    isHarmless: (values: readonly SqlToken[]) =>
      !values.some(({ kind, text }) => kind === "sign" && /\d{10}/.test(text)),
    refusal: `versions of SQLite differ in what ${name}() makes of numbers beyond 2^31`,
  })),
  ...["printf", "format"].map((name) => ({
    name,
    isHarmless: ([format]: readonly SqlToken[]) => format?.kind === "text" && isNeverEmpty(format.text.slice(1, -1)),
    refusal: `some versions of SQLite make NULL of an empty text of ${name}(): use ||, or a format with some text of its own`,
  })),
];

/** A literal or a parameter, but none of the words for the clock. */
function isConstant({ kind, text }: SqlToken): boolean {
  return kind === "variable" || (kind === "text" && !isClockWord(text.slice(1, -1))) || /^[\d,.+-]/.test(text);
}

/** True if a format gives text for all values: a character or a number comes before any error in it. */
function isNeverEmpty(format: string): boolean {
  return /^(?:%[-+ 0,#!]*(?:\d+|\*)?(?:\.(?:\d+|\*))?l{0,2}[sqQwczn])*(?:[^%]|%%|%[-+ 0,#!]*\d*(?:\.\d+)?l{0,2}[dixXofeEgGp])/.test(
    format,
  );
}

function callsOf(tokens: readonly SqlToken[], name: string): readonly (readonly SqlToken[])[] {
  const depths = depthsOf(tokens);
  return tokens.flatMap((token, i) => {
    if (!isWord(token, name) || tokens[i + 1]?.text !== "(") return [];
    const end = tokens.findIndex(({ text }, k) => k > i && text === ")" && depths[k] === depths[i]);
    return [tokens.slice(i + 2, end)];
  });
}

function nameOf(text: string): string {
  return text.replace(/^["'`[](.*)["'`\]]$/s, "$1").toLowerCase();
}
