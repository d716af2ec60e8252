import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ReplicatedDatabase } from "../../src/components/replication/replicated-database.ts";
import {
  sqlChanges,
  SqliteStateMachine,
  type SqlStatement,
} from "../../src/components/replication/sqlite-state-machine.ts";
import { makeTransaction } from "../../src/components/replication/transaction.ts";
import { FsDisk } from "../../src/ports/defaults/fs-disk.ts";
import { SystemClock } from "../../src/ports/defaults/system-clock.ts";
import type { SqlEngine } from "../../src/ports/sql-engine.ts";
import type { Plain } from "../../src/ports/transport.ts";
import { dump } from "../soak/sqlite-copies.mjs";
import { engineKinds, inFolder } from "./sqlite-engines.ts";
import { describeStateMachine, type WithMachines } from "./state-machine.contract.ts";

const TABLE = "CREATE TABLE pairs (key TEXT PRIMARY KEY, value TEXT NOT NULL)";
const UPSERT = "INSERT INTO pairs (key, value) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value";
/** Statements, each a transaction, whose values a snapshot or an engine could lose. */
const AWKWARD: readonly SqlStatement[] = [
  { sql: "CREATE TABLE loose (x)" },
  {
    sql: "INSERT INTO loose VALUES (?), (?), (?), (?), (?), (?), (5.0), (-0.0), (9e999), (char(65, 0, 66)), (CAST(x'ff' AS TEXT))",
    parameters: [2n ** 63n - 1n, new Uint8Array([0, 255]), "", "ä 漢 🙂", true, 2 ** 60],
  },
  { sql: "DELETE FROM loose WHERE rowid IN (2, 4)" },
  { sql: "CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, a, loud AS (upper(a)) STORED)" },
  { sql: "INSERT INTO counted (a) VALUES ('x'), ('y')" },
  { sql: "DELETE FROM counted WHERE id = 2" },
  { sql: "CREATE TABLE sorted (a TEXT, b BLOB, PRIMARY KEY (b, a)) WITHOUT ROWID" },
  { sql: "INSERT INTO sorted VALUES ('a', x'01'), ('b', x'00')" },
  { sql: 'CREATE TABLE "rowid" (rowid, "it\'s ""a""" REAL)' },
  { sql: 'INSERT INTO "rowid" VALUES (7, 5)' },
  { sql: "CREATE VIRTUAL TABLE words USING fts5(body)" },
  { sql: "INSERT INTO words VALUES ('hello world'), ('hello you')" },
  { sql: "CREATE INDEX by_day ON loose (date(x)) WHERE x IS NOT NULL" },
  { sql: "CREATE VIEW all_pairs AS SELECT key, value FROM pairs" },
  { sql: "CREATE TRIGGER noted AFTER INSERT ON pairs BEGIN INSERT INTO words VALUES (new.value); END" },
];

/** Each would make copies differ: by clock, time zone, chance, connection, file, plan, engine or version. */
const UNSTEADY: readonly SqlStatement[] = [
  "datetime()",
  "unixepoch()",
  "strftime('%s')",
  "unixepoch('subsec')",
  "CURRENT_TIMESTAMP",
  "date('now')",
  "datetime(0, 'unixepoch', 'localtime')",
  "datetime(0, 'unixepoch', 'utc')",
  "julianday()",
  "julianday('NOW')",
  "random()",
  "hex(randomblob(4))",
  "changes()",
  "total_changes()",
  "sqlite_version()",
  "sqlite_source_id()",
  "sin(1)",
  "sqlite_compileoption_get(1)",
  "printf('%s', '')",
  "(SELECT value FROM pairs LIMIT 1)",
  "(SELECT rootpage FROM sqlite_schema)",
  "(SELECT count(*) FROM pragma_function_list)",
]
  .map((value): SqlStatement => ({ sql: `INSERT INTO pairs (key, value) VALUES ('b', ${value})` }))
  .concat([
    { sql: "INSERT INTO pairs (key, value) VALUES ('b', datetime(?))", parameters: ["now"] },
    { sql: "INSERT INTO pairs (key, value) VALUES ('b', julianday(?))", parameters: ["now"] },
    { sql: "UPDATE pairs SET value = datetime(value)" },
    { sql: "UPDATE pairs SET value = 1 LIMIT 1" },
    { sql: "INSERT INTO pairs VALUES ('b', 1); INSERT INTO pairs VALUES ('c', 1)" },
    ...[
      "CREATE TEMP TABLE t (a)",
      "CREATE VIRTUAL TABLE r USING rtree(id, a, b)",
      "CREATE TABLE h (rowid, oid, _rowid_)",
    ].map((sql) => ({ sql })),
    ...[
      "SELECT 1",
      "WITH x AS (SELECT 1) SELECT * FROM x",
      "PRAGMA user_version = 3",
      "ATTACH ':memory:' AS other",
      "BEGIN",
      "VACUUM",
    ].map((sql) => ({ sql })),
    ...["DELETE FROM _replication_position", 'DROP TABLE "_replication_position"', "nonsense"].map((sql) => ({ sql })),
  ]);

const create = { sql: TABLE.replace("TABLE", "TABLE IF NOT EXISTS") };

for (const { name, open } of engineKinds) {
  const withMachines: WithMachines = (body) =>
    inFolder(async (folder) => {
      let engines: SqlEngine[] = [];
      let files = 0;
      try {
        await body(async () => {
          const path = join(folder, `${String(++files)}.db`);
          let engine = await open(path);
          engines.push(engine);
          const machine = new SqliteStateMachine(engine);
          return {
            machine,
            set: (key, value) => ({ statements: [create, { sql: UPSERT, parameters: [key, value] }] }),
            get: (key) => {
              const known = engine.all("SELECT 1 AS found FROM sqlite_master WHERE name = 'pairs'").length > 0;
              const [row] = known ? engine.all("SELECT value FROM pairs WHERE key = ?", [key]) : [];
              return row?.["value"] ?? null;
            },
            failing: (key) => ({
              statements: [
                { sql: "UPDATE pairs SET value = 'half'" },
                { sql: "INSERT INTO pairs (key, value) VALUES (?, 'again')", parameters: [key] },
              ],
            }),
            awkward: AWKWARD.map((statement) => sqlChanges([statement])),
            unsteady: UNSTEADY.map((statement) => sqlChanges([statement])),
            reopen: async () => {
              engine.close();
              engines = engines.filter((one) => one !== engine);
              engine = await open(path);
              engines.push(engine);
              return new SqliteStateMachine(engine);
            },
          };
        });
      } finally {
        for (const engine of engines) engine.close();
      }
    });
  describeStateMachine(`SQLite with ${name}`, withMachines);
}

describe("a replicated SQLite database on a real disk", () => {
  const [{ open: openEngine }] = engineKinds as [(typeof engineKinds)[number]];
  const clock = new SystemClock();

  it("applies what its log has and its state has not, when a process dies between the two", () =>
    inFolder(async (folder) => {
      const disk = await FsDisk.open(join(folder, "files"));
      const statements = (n: number) => ({ statements: [create, { sql: UPSERT, parameters: ["k", String(n)] }] });
      const first = await openEngine(join(folder, "a.db"));
      const database = new ReplicatedDatabase({ disk, clock, machine: new SqliteStateMachine(first) });
      await database.open();
      for (const n of [1, 2, 3]) await database.commit(1, statements(n));
      first.close();
      // The state is from before all of it.
      const second = await openEngine(join(folder, "b.db"));
      const machine = new SqliteStateMachine(second);
      const again = new ReplicatedDatabase({ disk, clock, machine });
      await again.open();
      expect(machine.position).toEqual(database.position);
      expect(second.all("SELECT value FROM pairs")).toEqual([{ value: "3" }]);
      second.close();
    }));

  it("refuses statements that give another answer on every copy, and its own table", () =>
    inFolder(async (folder) => {
      const engine = await openEngine(join(folder, "a.db"));
      const machine = new SqliteStateMachine(engine);
      const refused = [
        "INSERT INTO t VALUES (random())",
        "UPDATE t SET at = datetime('now')",
        "INSERT INTO t VALUES (CURRENT_TIMESTAMP)",
        "SELECT 1",
        "PRAGMA user_version = 3",
        "BEGIN",
        "DELETE FROM _replication_position",
      ];
      for (const sql of refused) expect(machine.refusal({ statements: [{ sql }] })).toEqual(expect.any(String));
      const fine = "INSERT INTO t VALUES ('changes are random')";
      expect(machine.refusal({ statements: [{ sql: fine }] })).toBeUndefined();
      engine.close();
    }));

  it("lets in what is the same everywhere, whatever its words are", () =>
    inFolder(async (folder) => {
      const engine = await openEngine(join(folder, "a.db"));
      const machine = new SqliteStateMachine(engine);
      engine.exec(
        "CREATE TABLE changes (random, at); CREATE TABLE parent (id INTEGER PRIMARY KEY); CREATE TABLE child (a)",
      );
      const fine: readonly (readonly SqlStatement[])[] = [
        [{ sql: "-- random()\nINSERT INTO changes (random) VALUES ('now')" }],
        [{ sql: "UPDATE changes SET random = 1, at = datetime(?, '+1 day')", parameters: ["2024-02-28"] }],
        [{ sql: "UPDATE changes SET at = julianday(?)", parameters: ["2024-02-28"] }],
        [{ sql: "UPDATE changes SET at = printf('N%05d', random)" }],
        [{ sql: "UPDATE changes SET at = substr(?, 1, 3), random = ?", parameters: ["text", 1_700_000_000_000] }],
        [{ sql: "INSERT INTO parent DEFAULT VALUES" }, { sql: "INSERT INTO child VALUES (last_insert_rowid())" }],
        [{ sql: "DELETE FROM changes WHERE rowid IN (SELECT rowid FROM changes ORDER BY rowid LIMIT 1)" }],
        [{ sql: "CREATE TABLE fresh (a, at DEFAULT CURRENT_TIMESTAMP)" }, { sql: "INSERT INTO fresh VALUES (1, 2)" }],
        [{ sql: "INSERT INTO missing (a) VALUES (1)" }],
      ];
      for (const statements of fine) expect(machine.refusal(sqlChanges(statements))).toBeUndefined();
      engine.close();
    }));

  it("judges again where a transaction takes its place: its table may have come since", () =>
    inFolder(async (folder) => {
      const engine = await openEngine(join(folder, "a.db"));
      const machine = new SqliteStateMachine(engine);
      const insert = sqlChanges([{ sql: "INSERT INTO fresh (a) VALUES (1)" }]);
      expect(machine.refusal(insert)).toBeUndefined();
      const table = sqlChanges([{ sql: "CREATE TABLE fresh (a, at DEFAULT CURRENT_TIMESTAMP)" }]);
      const first = makeTransaction(machine.position, 1, table);
      expect(machine.apply(first)).toMatchObject({ ok: true });
      expect(machine.apply(makeTransaction(first.position, 1, insert))).toMatchObject({
        ok: false,
        error: expect.stringContaining("current_timestamp is another time on every copy") as string,
      });
      engine.close();
    }));

  it("applies what a primary of an earlier release let in, as that one did", () =>
    inFolder(async (folder) => {
      const engine = await openEngine(join(folder, "a.db"));
      const machine = new SqliteStateMachine(engine);
      const statements = [{ sql: "CREATE TABLE t (at)" }, { sql: "INSERT INTO t VALUES (datetime())" }];
      expect(machine.apply(makeTransaction(machine.position, 1, { statements }))).toEqual({ ok: true, rows: 1 });
      engine.close();
    }));

  it("leaves no rowid to chance, and takes no such rowid for a full disk", () =>
    inFolder(async (folder) => {
      const engine = await openEngine(join(folder, "a.db"));
      const machine = new SqliteStateMachine(engine);
      engine.exec("CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT); CREATE TABLE loose (a)");
      const last = 2n ** 63n - 1n;
      const both = sqlChanges([{ sql: "INSERT INTO counted VALUES (?), (NULL)", parameters: [last] }]);
      expect(machine.refusal(both)).toContain("full");
      const sum = sqlChanges([{ sql: "INSERT INTO loose (rowid) VALUES (~(1 << 63))" }]);
      expect(machine.apply(makeTransaction(machine.position, 1, sum))).toMatchObject({
        ok: false,
        error: expect.stringContaining("to chance") as string,
      });
      expect(engine.all("SELECT count(*) AS n FROM loose")).toEqual([{ n: 0 }]);
      engine.close();
    }));

  it("goes on when a constraint fails whose name is that of a failure of the machine", () =>
    inFolder(async (folder) => {
      const engine = await openEngine(join(folder, "a.db"));
      const machine = new SqliteStateMachine(engine);
      engine.exec("CREATE TABLE rooms (full UNIQUE, locked); INSERT INTO rooms VALUES (1, 1)");
      const changes = sqlChanges([{ sql: "INSERT INTO rooms VALUES (1, 2)" }]);
      expect(machine.apply(makeTransaction(machine.position, 1, changes))).toEqual({
        ok: false,
        error: "UNIQUE constraint failed: rooms.full",
      });
      engine.close();
    }));

  it.each(engineKinds)("makes a copy that is equal byte for byte, hidden rowids too: $name", ({ open }) =>
    inFolder(async (folder) => {
      const engines = await Promise.all([openEngine(join(folder, "a.db")), open(join(folder, "b.db"))]);
      const [one, other] = engines.map((engine) => new SqliteStateMachine(engine)) as [
        SqliteStateMachine,
        SqliteStateMachine,
      ];
      let position = one.position;
      for (const statement of [create, ...AWKWARD]) {
        const transaction = makeTransaction(position, 1, sqlChanges([statement]));
        position = transaction.position;
        expect(one.apply(transaction)).toMatchObject({ ok: true });
      }
      other.restore(JSON.parse(JSON.stringify(one.snapshot())) as Plain, position);
      expect(dump(engines[1])).toEqual(dump(engines[0]));
      for (const engine of engines) engine.close();
    }),
  );

  it("restores a snapshot of an earlier release", () =>
    inFolder(async (folder) => {
      const engine = await openEngine(join(folder, "a.db"));
      const machine = new SqliteStateMachine(engine);
      const tables = ["CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, a REAL)"];
      const rows = [
        { table: "t", columns: ["id", "a"], values: [[3, 5]] },
        { table: "sqlite_sequence", columns: ["name", "seq"], values: [["t", 9]] },
      ];
      machine.restore({ tables, others: ["CREATE INDEX t_a ON t (a)"], rows }, machine.position);
      engine.run("INSERT INTO t (a) VALUES (1)");
      expect(engine.all("SELECT id, a, typeof(a) AS type FROM t")).toEqual([
        { id: 3, a: 5, type: "real" },
        { id: 10, a: 1, type: "real" },
      ]);
      engine.close();
    }));

  it("takes the whole schema into a snapshot: indexes, views, triggers, generated columns, counters", () =>
    inFolder(async (folder) => {
      const engines = [await openEngine(join(folder, "a.db")), await openEngine(join(folder, "b.db"))] as const;
      const [from, to] = engines;
      const one = new SqliteStateMachine(from);
      from.exec(`CREATE TABLE parent (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, loud TEXT AS (upper(name)));
        CREATE TABLE child (parent INTEGER REFERENCES parent (id), n INTEGER);
        CREATE INDEX by_name ON parent (name);
        CREATE VIEW names AS SELECT name FROM parent;
        CREATE TRIGGER grow AFTER INSERT ON parent BEGIN INSERT INTO child VALUES (new.id, 1); END;
        INSERT INTO parent (name) VALUES ('a'), ('b'); DELETE FROM child WHERE parent = 2; DELETE FROM parent WHERE id = 2;`);
      to.exec("CREATE TABLE parent (other TEXT); INSERT INTO parent VALUES ('old')");
      const other = new SqliteStateMachine(to);
      other.restore(one.snapshot(), one.position);
      expect(other.snapshot()).toEqual(one.snapshot());
      to.run("INSERT INTO parent (name) VALUES ('c')");
      expect(to.all("SELECT id, loud FROM parent ORDER BY id")).toEqual([
        { id: 1, loud: "A" },
        { id: 3, loud: "C" },
      ]);
      expect(to.all("SELECT parent, n FROM child ORDER BY parent")).toEqual([
        { parent: 1, n: 1 },
        { parent: 3, n: 1 },
      ]);
      for (const engine of engines) engine.close();
    }));
});
