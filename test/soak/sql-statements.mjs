// Random SQL for `sqlite-copies.mjs`: every function that an engine lists, on tables of every shape.
import * as fc from "fast-check";

/** Tables that each run begins with, one transaction each. */
export const SHAPES = [
  "CREATE TABLE plain (a, b TEXT, c REAL)",
  "CREATE TABLE keyed (id INTEGER PRIMARY KEY, a, b TEXT UNIQUE, c REAL DEFAULT 1.5)",
  "CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, a, loud AS (upper(a)) STORED, long AS (length(a)), day AS (date(a)))",
  "CREATE TABLE sorted (b TEXT, a, c, PRIMARY KEY (b, a)) WITHOUT ROWID",
  "CREATE TABLE typed (a ANY, b TEXT, c REAL, d BLOB, n INTEGER CHECK (n < 1000)) STRICT",
  "CREATE TABLE dated (a, at TEXT DEFAULT CURRENT_TIMESTAMP)",
  "CREATE TABLE child (a INTEGER REFERENCES keyed (id) ON DELETE CASCADE, b)",
  "CREATE TABLE changes (random, a)",
  "CREATE VIRTUAL TABLE words USING fts5(a, b)",
  "CREATE INDEX keyed_a ON keyed (a, c)",
  "CREATE INDEX plain_day ON plain (date(b), lower(b)) WHERE a IS NOT NULL",
  "CREATE VIEW both AS SELECT a, b FROM plain UNION ALL SELECT a, b FROM keyed",
  "CREATE TRIGGER noted AFTER INSERT ON keyed BEGIN INSERT INTO changes VALUES (new.id, new.a); END",
  "CREATE TRIGGER worded AFTER DELETE ON keyed BEGIN INSERT INTO words VALUES (old.a, datetime(old.b)); END",
];

const COLUMNS = {
  plain: ["a", "b", "c", "rowid"],
  keyed: ["id", "a", "b", "c"],
  counted: ["id", "a"],
  sorted: ["a", "b", "c"],
  typed: ["a", "b", "c", "d", "n"],
  dated: ["a", "at"],
  child: ["a", "b"],
  changes: ["random", "a"],
  words: ["a", "b"],
};

const text = fc.constantFrom(
  ...[
    "now",
    "NOW",
    "localtime",
    "utc",
    "subsec",
    "unixepoch",
    "auto",
    "+1 day",
    "start of month",
    "2024-02-29 12:34:56.789",
  ],
  ...["2024-01-01", "12:00", "1700000000", "", "a", "B", "größe", "漢字 🙂", "it's", "%d|%s|%f|%q", '[1,2.5,"x"]'],
  ...['{"a":{"b":1e2}}', "$.a", "$[0]", "0x1F", "1e5", " 12 ", "-0.0", "xyzzy", "_%", "*a*", "é", "﻿bom"],
);
const number = fc.oneof(
  fc.constantFrom(0, -0, 1, -1, 2, 5, 100, 2 ** 31, 2 ** 53, 1.5, 0.1, 1 / 3, 1e-7, 1e300, -2.5, 2460000.5, 1.7e9),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.integer({ min: -1000, max: 1000 }),
);
/** Parameters of every type that there is. */
const value = fc.oneof(
  text,
  number,
  fc.boolean(),
  fc.constant(null),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.uint8Array({ maxLength: 6 }),
);

const quoted = (one) => `'${one.replaceAll("'", "''")}'`;
const literal = fc.oneof(
  text.map(quoted),
  number.map((one) => (Object.is(one, -0) ? "-0.0" : String(one))),
  fc.constantFrom("NULL", "x'00ff'", "x''", "9223372036854775807", "-9223372036854775808", "5.0", "1e999", "TRUE"),
);

/**
 * @param functions  `pragma_function_list` of the engines.
 * @returns An arbitrary of `{ sql, parameters }`.
 */
export function sqlStatements(functions) {
  const callable = functions.filter(({ name }) => !/^(?:->>?|match|fts5|rtree|sqlite_log)/.test(name));
  const expression = (columns) =>
    fc.letrec((tie) => {
      const one = tie("expression");
      const call = fc.constantFrom(...callable).chain(({ name, narg, type }) =>
        fc
          .array(one, narg < 0 ? { minLength: 0, maxLength: 3 } : { minLength: narg, maxLength: narg })
          // Numbers beyond 2^31 of a column are one of the known differences between versions.
          .map((values) => values.map((one, i) => (/^substr/.test(name) && i > 0 ? String(i - 2) : one)))
          .map(
            (values) => `${name}(${values.join(", ")})${type === "w" && !name.startsWith("group") ? " OVER ()" : ""}`,
          ),
      );
      const date = fc
        .tuple(fc.constantFrom("date", "datetime", "time", "unixepoch", "julianday"), fc.array(one, { maxLength: 3 }))
        .map(([name, values]) => `${name}(${values.join(", ")})`);
      const formatted = fc
        .tuple(fc.constantFrom("'%Y-%m-%d %H:%M:%f'", "'%s'", "'%J'"), fc.array(one, { maxLength: 3 }))
        .map(([format, values]) => `strftime(${[format, ...values].join(", ")})`);
      const printed = fc
        .tuple(fc.constantFrom("'%05d'", "'N%s'", "'%.3f %s'", "'%s'", "'%!.20g'"), one, one)
        .map((values) => `printf(${values.join(", ")})`);
      const binary = fc
        .tuple(one, fc.constantFrom("||", "+", "-", "*", "/", "%", "=", "<", "IS", "&", "<<", "LIKE"), one)
        .map(([left, sign, right]) => `(${left} ${sign} ${right})`);
      const cast = fc
        .tuple(one, fc.constantFrom("TEXT", "REAL", "INTEGER", "BLOB", "NUMERIC"))
        .map(([from, type]) => `CAST(${from} AS ${type})`);
      const choice = fc.tuple(one, one, one).map(([a, b, c]) => `CASE WHEN ${a} THEN ${b} ELSE ${c} END`);
      const leaf = fc.oneof(literal, fc.constant("?"), ...(columns.length > 0 ? [fc.constantFrom(...columns)] : []));
      return {
        expression: fc.oneof(
          { maxDepth: 3, depthSize: "small", withCrossShrink: true },
          { arbitrary: leaf, weight: 5 },
          { arbitrary: call, weight: 3 },
          { arbitrary: fc.oneof(date, formatted, printed), weight: 1 },
          { arbitrary: binary, weight: 2 },
          { arbitrary: cast, weight: 1 },
          { arbitrary: choice, weight: 1 },
        ),
      };
    }).expression;

  /** For a column. A REAL of -2^63 as a rowid is one of the known differences between versions. */
  const valueFor = (column, from) =>
    expression(from).map((one) => (/^(?:rowid|id)$/.test(column) ? `CAST(${one} AS INTEGER)` : one));
  const table = fc.constantFrom(...Object.keys(COLUMNS));
  const where = (columns) =>
    fc
      .option(expression(columns), { nil: undefined, freq: 3 })
      .map((one) => (one === undefined ? "" : ` WHERE ${one}`));
  const conflict = fc.constantFrom("INSERT", "INSERT", "INSERT OR IGNORE", "INSERT OR REPLACE", "REPLACE");
  const rows = (columns, from) =>
    fc.array(
      fc.tuple(...columns.map((column) => valueFor(column, from))).map((one) => `(${one.join(", ")})`),
      { minLength: 1, maxLength: 3 },
    );
  const insert = table.chain((name) =>
    fc
      .subarray(COLUMNS[name], { minLength: 1 })
      .chain((columns) =>
        fc
          .tuple(conflict, rows(columns, []), fc.constantFrom("", "", "", " RETURNING 1", " ON CONFLICT DO NOTHING"))
          .map(
            ([verb, values, end]) => `${verb} INTO ${name} (${columns.join(", ")}) VALUES ${values.join(", ")}${end}`,
          ),
      ),
  );
  const copy = fc
    .tuple(table, table)
    .chain(([to, from]) =>
      fc
        .subarray(COLUMNS[to], { minLength: 1 })
        .chain((columns) =>
          fc
            .tuple(
              fc.tuple(...columns.map((column) => valueFor(column, COLUMNS[from]))),
              where(COLUMNS[from]),
              fc.constantFrom("", "", " GROUP BY 1", " ORDER BY 1", " LIMIT 2", " ORDER BY 1, 2 LIMIT 2"),
            )
            .map(
              ([values, filter, end]) =>
                `INSERT OR IGNORE INTO ${to} (${columns.join(", ")}) SELECT ${values.join(", ")} FROM ${from}${filter}${end}`,
            ),
        ),
    );
  const update = table.chain((name) =>
    fc
      .constantFrom(...COLUMNS[name])
      .chain((column) => fc.tuple(fc.constant(column), valueFor(column, COLUMNS[name]), where(COLUMNS[name])))
      .map(([column, to, filter]) => `UPDATE OR IGNORE ${name} SET ${column} = ${to}${filter}`),
  );
  const remove = table.chain((name) =>
    where(COLUMNS[name]).map((filter) => `DELETE FROM ${name}${filter || " WHERE false"}`),
  );
  const schema = fc.oneof(
    fc
      .tuple(table, fc.integer({ min: 1, max: 3 }), expression([]))
      .map(([name, n, to]) => `ALTER TABLE ${name} ADD COLUMN more${String(n)} DEFAULT (${to})`),
    fc
      .tuple(table, fc.integer({ min: 1, max: 3 }), expression(["a"]))
      .map(([name, n, of]) => `CREATE INDEX IF NOT EXISTS by${String(n)} ON ${name} (${of})`),
    fc
      .tuple(fc.integer({ min: 1, max: 3 }), expression(["a"]))
      .map(([n, of]) => `CREATE TABLE made${String(n)} AS SELECT ${of} AS a, a AS b FROM both`),
    fc
      .tuple(table, fc.integer({ min: 1, max: 2 }), expression(["new.a"]))
      .map(
        ([name, n, to]) =>
          `CREATE TRIGGER IF NOT EXISTS on${String(n)} AFTER UPDATE ON ${name} BEGIN INSERT INTO plain (a) VALUES (${to}); END`,
      ),
    fc.constantFrom(
      ...[
        "DROP TABLE IF EXISTS made1",
        "DROP INDEX IF EXISTS by1",
        "DROP TRIGGER IF EXISTS on1",
        "ALTER TABLE plain RENAME COLUMN b TO b",
      ],
      ...[
        "CREATE TEMP TABLE mine (a)",
        "PRAGMA user_version = 5",
        "ATTACH ':memory:' AS other",
        "ANALYZE",
        "VACUUM",
        "BEGIN",
        "COMMIT",
      ],
      ...["CREATE TABLE hidden (rowid, oid, _rowid_)", "INSERT INTO plain (a) SELECT rootpage FROM sqlite_schema"],
      ...[
        "INSERT INTO plain (a) SELECT name FROM pragma_function_list",
        "INSERT INTO words (words) VALUES ('optimize')",
      ],
      ...["INSERT INTO plain (a) VALUES (1); DELETE FROM plain", "-- a remark\nINSERT INTO plain (a) VALUES (1)"],
    ),
  );
  const sql = fc.oneof(
    { arbitrary: insert, weight: 8 },
    { arbitrary: copy, weight: 3 },
    { arbitrary: update, weight: 4 },
    { arbitrary: remove, weight: 1 },
    { arbitrary: schema, weight: 1 },
  );
  // Now and then fewer values than parameters: those that are missing are NULL.
  return sql.chain((one) => {
    const length = one.split("?").length - 1;
    return fc.record({
      sql: fc.constant(one),
      parameters: fc.array(value, { size: "max", minLength: length >> 1, maxLength: length }),
    });
  });
}
