import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { READS_CLOCK, SqlError, type SqlEngine } from "../../src/ports/sql-engine.ts";
import { inFolder, type EngineKind } from "./sqlite-engines.ts";

/** What every {@link SqlEngine} promises, in one process. */
export function describeSqlEngine({ name, open, isExclusive }: EngineKind): void {
  const withEngine = <T>(body: (engine: SqlEngine, path: string) => T | Promise<T>): Promise<T> =>
    inFolder(async (folder) => {
      const path = join(folder, "test.db");
      const engine = await open(path);
      try {
        engine.exec("CREATE TABLE t (a INTEGER PRIMARY KEY, b TEXT, c REAL); CREATE INDEX t_b ON t (b)");
        return await body(engine, path);
      } finally {
        engine.close();
      }
    });
  const caught = (work: () => unknown): unknown => {
    try {
      return { value: work() };
    } catch (error) {
      return error;
    }
  };

  describe(`SQL engine contract: ${name}`, () => {
    it("keeps texts, numbers and nulls as they are", async () => {
      const rows = await withEngine((engine) => {
        engine.run("INSERT INTO t VALUES (?, ?, ?), (2, NULL, ?)", [9_007_199_254_740_991, "ä 漢 🙂 \n'\"", 0.1, -2.5]);
        return engine.all("SELECT * FROM t ORDER BY a DESC");
      });
      expect(rows).toEqual([
        { a: 9_007_199_254_740_991, b: "ä 漢 🙂 \n'\"", c: 0.1 },
        { a: 2, b: null, c: -2.5 },
      ]);
    });

    it("counts the rows that a statement changed, and gives those that it returns", async () => {
      const seen = await withEngine((engine) => [
        engine.run("INSERT INTO t (a, b) VALUES (1, 'x'), (2, 'y'), (3, 'x')"),
        engine.run("UPDATE t SET c = 1 WHERE b = ?", ["x"]),
        engine.all("UPDATE t SET b = 'z' WHERE a >= ? RETURNING a, b", [2]).length,
        engine.all("SELECT count(*) AS n FROM t WHERE b = 'z'"),
        engine.all("DELETE FROM t WHERE a = 1"),
        engine.run("DELETE FROM t WHERE a = 1"),
      ]);
      expect(seen).toEqual([3, 2, 2, [{ n: 2 }], [], 0]);
    });

    it("commits what a transaction did as a whole, and gives what it gave", async () => {
      const seen = await withEngine((engine) => {
        const given = engine.transaction(() => {
          engine.run("INSERT INTO t (a) VALUES (1)");
          return engine.run("INSERT INTO t (a) VALUES (2)");
        });
        return [given, engine.all("SELECT a FROM t ORDER BY a")];
      });
      expect(seen).toEqual([1, [{ a: 1 }, { a: 2 }]]);
    });

    it("rolls back all of a transaction that throws, says why, and can begin another", async () => {
      const seen = await withEngine((engine) => {
        engine.run("INSERT INTO t (a) VALUES (1)");
        const reason = new Error("the caller's own");
        const own = caught(() =>
          engine.transaction(() => {
            engine.run("INSERT INTO t (a) VALUES (2)");
            throw reason;
          }),
        );
        const constraint = caught(() =>
          engine.transaction(() => {
            engine.run("INSERT INTO t (a) VALUES (3)");
            engine.run("INSERT INTO t (a) VALUES (1)");
          }),
        );
        engine.transaction(() => engine.run("INSERT INTO t (a) VALUES (4)"));
        return { isOwn: own === reason, constraint, rows: engine.all("SELECT a FROM t ORDER BY a") };
      });
      expect(seen.isOwn).toBe(true);
      expect(seen.constraint).toBeInstanceOf(SqlError);
      expect(seen.rows).toEqual([{ a: 1 }, { a: 4 }]);
    });

    it("refuses a transaction in a transaction, and work that is not done when it returns", async () => {
      const seen = await withEngine((engine) => {
        const nested = caught(() => engine.transaction(() => engine.transaction(() => 1)));
        const promised = caught(() =>
          engine.transaction(() => {
            engine.run("INSERT INTO t (a) VALUES (1)");
            return Promise.resolve();
          }),
        );
        return [nested, promised, engine.all("SELECT * FROM t")] as const;
      });
      expect(seen[0]).toMatchObject({ code: "SQL", message: expect.stringContaining("do not nest") as string });
      expect(seen[1]).toMatchObject({ code: "SQL", message: expect.stringContaining("synchronous") as string });
      expect(seen[2]).toEqual([]);
    });

    it("tells the statement and the engine's reason of a failure", async () => {
      const error = await withEngine((engine) => caught(() => engine.all("SELECT missing   FROM\n t")));
      expect(error).toBeInstanceOf(SqlError);
      expect(error).toMatchObject({
        code: "SQL",
        message: "SQL: no such column: missing, in: SELECT missing FROM t",
        facts: { sql: "SELECT missing   FROM\n t", reason: "no such column: missing" },
      });
    });

    it("gives no integer that it would have to round, and no bytes", async () => {
      const seen = await withEngine((engine) =>
        ["SELECT 9007199254740993 AS x", "SELECT x'00' AS x"].map((sql) => caught(() => engine.all(sql))),
      );
      for (const error of seen) expect(error).toBeInstanceOf(SqlError);
    });

    it("syncs each commit of a WAL, and lets nobody change that", async () => {
      const seen = await withEngine((engine) => ({
        modes: [engine.all("PRAGMA journal_mode"), engine.all("PRAGMA synchronous")],
        errors: ["PRAGMA journal_mode = DELETE", "PRAGMA main.synchronous=OFF", "pragma locking_mode(normal)"].map(
          (sql) => caught(() => engine.all(sql)),
        ),
        after: [engine.all("PRAGMA journal_mode"), engine.all("PRAGMA synchronous")],
      }));
      expect(seen.modes).toEqual([[{ journal_mode: "wal" }], [{ synchronous: 2 }]]);
      for (const error of seen.errors)
        expect(error).toMatchObject({ message: expect.stringContaining("is fixed") as string });
      expect(seen.after).toEqual(seen.modes);
    });

    it("has everything again when it is closed and opened, and answers nothing while it is closed", async () => {
      const seen = await withEngine(async (engine, path) => {
        engine.run("INSERT INTO t (a) VALUES (7)");
        engine.close();
        engine.close();
        const closed = [caught(() => engine.all("SELECT 1")), caught(() => engine.transaction(() => 1))];
        const again = await open(path);
        try {
          return { closed, rows: again.all("SELECT a FROM t") };
        } finally {
          again.close();
        }
      });
      for (const error of seen.closed)
        expect(error).toMatchObject({ message: expect.stringContaining("closed") as string });
      expect(seen.rows).toEqual([{ a: 7 }]);
    });

    it("says so when it cannot open", async () => {
      const error = await inFolder((folder) =>
        open(join(folder, "no", "such", "folder.db")).catch((reason: unknown) => reason),
      );
      expect(error).toBeInstanceOf(Error);
    });

    it("binds each type of JavaScript as one type of SQLite", async () => {
      const values = [
        5,
        -0,
        3_000_000_000,
        2 ** 53,
        1.5,
        Infinity,
        NaN,
        true,
        false,
        2n ** 63n - 1n,
        new Uint8Array([0, 255]),
        "5",
        null,
      ];
      const seen = await withEngine((engine) => {
        engine.exec("CREATE TABLE v (x)");
        for (const value of values) engine.run("INSERT INTO v VALUES (?)", [value]);
        return engine
          .all("SELECT typeof(x) || ' ' || coalesce(quote(x), '') AS x FROM v ORDER BY rowid")
          .map(({ x }) => x);
      });
      expect(seen).toEqual([
        "integer 5",
        "integer 0",
        "integer 3000000000",
        "real 9007199254740992.0",
        "real 1.5",
        "real 9.0e+999",
        "null NULL",
        "integer 1",
        "integer 0",
        "integer 9223372036854775807",
        "blob X'00FF'",
        "text '5'",
        "null NULL",
      ]);
    });

    it("counts parameters from the first, whatever their names, and takes NULL for one that is missing", async () => {
      const seen = await withEngine((engine) => [
        engine.all("SELECT ? AS a, ? AS b", ["x"]),
        engine.all("SELECT ?2 AS a, ?1 AS b", ["x", "y"]),
        engine.all("SELECT :n AS a, @n AS b, :n AS c, ? AS d, '?' AS e", ["x", "y", "z"]),
        caught(() => engine.all("SELECT ?", ["x", "y"])),
        caught(() => engine.all("SELECT ?", [undefined as unknown as null])),
      ]);
      expect(seen.slice(0, 3)).toEqual([
        [{ a: "x", b: null }],
        [{ a: "y", b: "x" }],
        [{ a: "x", b: "y", c: "x", d: "z", e: "?" }],
      ]);
      for (const error of seen.slice(3)) expect(error).toBeInstanceOf(SqlError);
    });

    it("takes no text that an engine would cut or change on its way", async () => {
      const seen = await withEngine((engine) => [
        caught(() => engine.all("SELECT ?", ["a\0b"])),
        engine.all("SELECT hex(?) AS x", ["\ud800"]),
      ]);
      expect(seen).toEqual([expect.any(SqlError), [{ x: "EFBFBD" }]]);
    });

    it("refuses a second statement in one text, and knows the semicolons of a trigger, a text and a remark", async () => {
      const seen = await withEngine((engine) => {
        engine.run("CREATE TRIGGER g AFTER INSERT ON t BEGIN UPDATE t SET c = 1; DELETE FROM t WHERE a < 0; END;");
        const two = ["INSERT INTO t (a) VALUES (1); INSERT INTO t (a) VALUES (2)", "", "-- nothing"];
        const errors = two.map((sql) => caught(() => engine.run(sql)));
        engine.run("-- one; two\nINSERT INTO t (a, b) VALUES (3, 'x; y') /* ; */;");
        return [errors, engine.all("SELECT * FROM t")];
      });
      expect(seen).toEqual([
        [expect.any(SqlError), expect.any(SqlError), expect.any(SqlError)],
        [{ a: 3, b: "x; y", c: 1 }],
      ]);
    });

    it("counts the rows of a statement that gives rows, and none for one that changes the schema", async () => {
      const seen = await withEngine((engine) => [
        engine.run("INSERT INTO t (a) VALUES (1), (2), (3) RETURNING a"),
        engine.run("CREATE TABLE u (a)"),
        engine.run("WITH x (a) AS (SELECT 5) INSERT INTO t (a) SELECT a FROM x"),
        engine.run("WITH x (a) AS (SELECT 5) SELECT a FROM x"),
      ]);
      expect(seen).toEqual([3, 0, 1, 0]);
    });

    it("enforces foreign keys, and takes no name for a text", async () => {
      const seen = await withEngine((engine) => {
        engine.exec("CREATE TABLE child (t REFERENCES t)");
        return [
          caught(() => engine.run("INSERT INTO child VALUES (7)")),
          caught(() => engine.run('INSERT INTO t (b) VALUES ("text")')),
        ];
      });
      expect(seen[0]).toMatchObject({ message: expect.stringContaining("FOREIGN KEY constraint failed") as string });
      expect(seen[1]).toMatchObject({ message: expect.stringContaining("no such column") as string });
    });

    it("gives REALs of any size, and takes a setting in a text for a text", async () => {
      const seen = await withEngine((engine) => engine.all("SELECT 1e300 AS x, 'PRAGMA synchronous = OFF' AS y"));
      expect(seen).toEqual([{ x: 1e300, y: "PRAGMA synchronous = OFF" }]);
    });

    it("names every function that a statement calls, also in defaults, checks and triggers", async () => {
      const seen = await withEngine((engine) => {
        engine.exec(`CREATE TABLE d (a CHECK (length(a) < 9), at DEFAULT CURRENT_TIMESTAMP);
          CREATE TRIGGER g AFTER INSERT ON d BEGIN INSERT INTO t (c) VALUES (random()); END`);
        return engine.all("EXPLAIN INSERT INTO d (a) VALUES (upper(?))").map(({ p4 }) => p4);
      });
      expect(seen).toEqual(expect.arrayContaining(["length(1)", "current_timestamp(0)", "random(0)", "upper(1)"]));
    });

    it("can keep its functions of date and time from the clock, wherever their values come from", async () => {
      const seen = await withEngine((engine) => {
        const timeless = <T>(work: () => T): T => (engine.withoutClock as (own: () => T) => T).call(engine, work);
        const fixed =
          "SELECT date('2024-02-29', '+1 year') AS a, unixepoch(?) AS b, strftime('%H', 0.5) AS c, typeof(unixepoch(5)) AS d";
        const before = engine.all(fixed, ["2024-01-01"]);
        engine.exec("INSERT INTO t (b) VALUES ('now')");
        const clock = [
          "SELECT datetime()",
          "SELECT time('NOW')",
          "SELECT unixepoch('subsec')",
          "SELECT strftime('%s')",
          "SELECT date(b) FROM t",
          "SELECT datetime(0, 'unixepoch', 'localtime')",
          "SELECT timediff('2024-01-01', 'now')",
        ];
        return {
          before,
          errors: timeless(() => clock.map((sql) => caught(() => engine.all(sql)))),
          within: timeless(() => engine.all(fixed, ["2024-01-01"])),
          after: clock.map((sql) => caught(() => engine.all(sql).length)),
        };
      });
      expect(seen.before).toEqual([{ a: "2025-03-01", b: 1_704_067_200, c: "00", d: "integer" }]);
      expect(seen.within).toEqual(seen.before);
      for (const error of seen.errors)
        expect(error).toMatchObject({ message: expect.stringContaining(READS_CLOCK) as string });
      expect(seen.after).toEqual(seen.after.map(() => ({ value: 1 })));
    });

    it("lets the tables of a virtual one be written when it is asked to", async () => {
      const seen = await withEngine((engine) => {
        engine.exec("CREATE VIRTUAL TABLE f USING fts5(x)");
        return engine.withShadowTables?.(() => engine.run("INSERT INTO f_content VALUES (5, 'text')"));
      });
      expect(seen).toBe(1);
    });

    if (!isExclusive) return;
    it("has the file for itself, and leaves it to the next when it is closed", async () => {
      const seen = await withEngine(async (engine, path) => {
        engine.run("INSERT INTO t (a) VALUES (1)");
        const second = await open(path).catch((reason: unknown) => reason);
        engine.run("INSERT INTO t (a) VALUES (2)");
        engine.close();
        const third = await open(path);
        const rows = third.all("SELECT a FROM t");
        third.close();
        return { second, rows };
      });
      expect(seen.second).toBeInstanceOf(SqlError);
      expect(seen.rows).toEqual([{ a: 1 }, { a: 2 }]);
    });
  });
}
