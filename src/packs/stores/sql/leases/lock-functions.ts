// Reads a statement that only calls the lock functions of its server, such as `SELECT pg_try_advisory_lock(hashtext($1)) AS got`.
import { parseSyntax, split, type Parts } from "../reader/syntax.ts";
import type { SqlStatement } from "../statement.ts";

/** A function of a server for exclusive locks that end with their connection. */
export interface LockFunction {
  readonly action: "take" | "release" | "release-all";
  /** True if the lock ends with its transaction. */
  readonly isForTransaction?: boolean;
  /** True if it returns nothing, so that any answer without an error is a success. */
  readonly isVoid?: boolean;
  /** The number of its first arguments that name the lock. Default: all. */
  readonly keyLength?: number;
}

/** By name, in lower case. */
export type LockFunctions = ReadonlyMap<string, LockFunction>;

export interface LockUse extends LockFunction {
  /** The values in its arguments, without the functions around them: `job:7` for `hashtext('job:' || 7)`. */
  readonly key: string;
  /** The column that has its result. */
  readonly column: number;
}

/** A function inside an expression, or one that is called for each row of a table, is left out: the answer does not show what it did. */
export function listLockUses(statement: SqlStatement, functions: LockFunctions): LockUse[] {
  const [parts = [], another] = parseSyntax(statement.standard).statements;
  if (another !== undefined || parts[0]?.key !== "SELECT" || parts.some(({ key }) => key === "FROM" || key === "WHERE"))
    return [];
  return split(parts.slice(1), ",").flatMap(([name, args, ...rest], column) => {
    const known = name?.kind === "name" ? functions.get(name.text.toLowerCase()) : undefined;
    const isPlain = rest.every(({ kind, key }) => (kind === "name" && key !== "IS") || key.startsWith(":"));
    if (known === undefined || args?.kind !== "parentheses" || !isPlain) return [];
    const names = split(args.parts, ",").slice(0, known.keyLength);
    return { ...known, column, key: names.map((one) => joinValues(one, statement)).join(":") };
  });
}

function joinValues(expression: Parts, statement: SqlStatement): string {
  const values = expression.map(({ kind, key, text, parts }) => {
    if (kind === "parameter") return statement.field(`$${text}`) ?? "";
    if (kind === "text" || kind === "number" || key === "-" || key === "+") return text;
    return key === "," ? ":" : joinValues(parts, statement);
  });
  return values.join("");
}
