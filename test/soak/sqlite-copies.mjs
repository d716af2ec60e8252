// Two copies of a replicated SQLite database are given the same random statements, with other clocks, time zones and engines, and one of
// them is made again from a snapshot on the way: each statement is refused, or both are equal, byte for byte.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { SHAPES, sqlStatements } from "./sql-statements.mjs";

const PER_RUN = 50;
const ZONES = ["UTC", "America/New_York"];

/**
 * @param options.system  Of the package: `SqliteStateMachine`, `makeTransaction`, `sqlChanges` and `START`.
 * @param options.engines  Opens a file, for each of the two copies.
 * @returns How many statements took effect, failed on both, and were refused.
 */
export async function compareCopies({ system, engines, seed, statements }) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-copies-"));
  const zone = process.env.TZ;
  const count = { accepted: 0, failed: 0, refused: 0 };
  let files = 0;
  const open = (i) => engines[i](join(folder, `${String(++files)}.db`));
  try {
    const functions = [];
    const infinities = new Set();
    for (const i of [0, 1]) {
      const engine = await open(i);
      functions.push(...engine.all("SELECT DISTINCT name, narg, type FROM pragma_function_list ORDER BY name, narg"));
      infinities.add(engine.all("SELECT 'Inf' + 0 > 0 AS isNumber")[0].isNumber);
      engine.close();
    }
    // From 3.55 on, SQLite reads the text 'Inf' as a number. The manual names that difference, which no refusal can foresee.
    const isComparable = ({ sql }) => infinities.size === 1 || !sql.includes("1e999");
    const known = [...new Map(functions.map((one) => [`${one.name}/${String(one.narg)}`, one])).values()];
    const property = fc.property(
      fc.array(sqlStatements(known).filter(isComparable), { minLength: PER_RUN, maxLength: PER_RUN }),
      async (run) => {
        const pair = await Promise.all([0, 1].map(open));
        try {
          play(system, pair, run, count);
        } catch {
          // Again, with a look after each statement: the first one that parts them is named.
          play(system, await Promise.all([0, 1].map(open)), run, { ...count }, true);
          throw new Error("the copies differed, and did not when the same was done again");
        } finally {
          for (const engine of pair) engine.close();
        }
      },
    );
    await fc.assert(property, {
      seed,
      numRuns: Math.ceil(statements / PER_RUN),
      endOnFailure: true,
    });
  } finally {
    if (zone === undefined) delete process.env.TZ;
    else process.env.TZ = zone;
    rmSync(folder, { recursive: true });
  }
  return count;
}

function play({ SqliteStateMachine, makeTransaction, sqlChanges, START }, engines, run, count, isStepwise = false) {
  const machines = engines.map((engine) => new SqliteStateMachine(engine));
  const [first, second] = machines;
  let position = START;
  /** What came of each transaction at the first, which asks before it takes one. */
  const chain = [];
  const commit = (statement) => {
    const changes = JSON.parse(JSON.stringify(sqlChanges([statement])));
    if (first.refusal(changes) !== undefined) return false;
    const transaction = makeTransaction(position, 1, changes);
    position = transaction.position;
    chain.push([transaction, first.apply(transaction)]);
    return true;
  };
  const follow = () => {
    for (const [transaction, result] of chain.splice(0)) {
      const own = second.apply(transaction);
      if (own.ok !== result.ok || own.rows !== result.rows)
        throw new Error(
          `${JSON.stringify(transaction.changes)} gave ${JSON.stringify(result)} and ${JSON.stringify(own)}`,
        );
    }
    requireSame(engines);
  };
  const half = run.length / 2;
  for (const sql of SHAPES) if (!commit({ sql })) throw new Error(`refused: ${sql}`);
  for (const [i, statement] of run.entries()) {
    elsewhere(0, () => {
      const isIn = commit(statement);
      count[!isIn ? "refused" : chain.at(-1)[1].ok ? "accepted" : "failed"]++;
    });
    if (isStepwise) {
      try {
        elsewhere(1, follow);
      } catch (error) {
        throw new Error(`${error.message}\nafter ${JSON.stringify(sqlChanges([statement]))}`, { cause: error });
      }
    }
    if (i !== half) continue;
    elsewhere(1, follow);
    second.restore(JSON.parse(JSON.stringify(first.snapshot())), first.position);
    requireSame(engines);
  }
  elsewhere(1, follow);
}

/** Runs `work` in the time zone of a copy, and by a clock that is an hour off for the second; SQLite's own in WebAssembly is Node's. */
function elsewhere(copy, work) {
  const { now } = Date;
  process.env.TZ = ZONES[copy];
  Date.now = () => now.call(Date) + copy * 3_600_000;
  try {
    work();
  } finally {
    Date.now = now;
  }
}

function requireSame(engines) {
  const [first, second] = engines.map(dump);
  const line = first.findIndex((one, i) => one !== second[i]);
  if (line >= 0 || first.length !== second.length)
    throw new Error(`the copies differ:\n  ${first.at(line) ?? "(nothing)"}\n  ${second.at(line) ?? "(nothing)"}`);
}

/** Everything that is in a database, with rowids, types and bytes, a row a line. */
export function dump(engine) {
  const quote = (name) => `"${name.replaceAll('"', '""')}"`;
  const schema = engine
    .all("SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY name")
    .map((row) => JSON.stringify(row));
  const tables = engine.all(
    "SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main' AND type <> 'view' ORDER BY name",
  );
  const rows = tables
    .filter(({ name }) => !/^sqlite_(?:schema|master)$/.test(name))
    .flatMap(({ name, type, wr }) => {
      const columns = engine
        .all("SELECT name FROM pragma_table_xinfo(?) WHERE hidden <> 1", [name])
        .map((column) => quote(column.name));
      const own = columns.map(
        (column) => `typeof(${column}) || ' ' || hex(${column}) || ' ' || coalesce(hex(quote(${column})), '')`,
      );
      const parts = wr === 1 || type === "virtual" ? own : ["CAST(rowid AS TEXT)", ...own];
      const order = wr === 1 || type === "virtual" ? "" : " ORDER BY rowid";
      return engine
        .all(`SELECT ${parts.map((part, i) => `${part} AS c${String(i)}`).join(", ")} FROM ${quote(name)}${order}`)
        .map((row) => `${name} ${JSON.stringify(row)}`);
    });
  return [...schema, ...rows];
}
