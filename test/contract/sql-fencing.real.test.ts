// The epochs and the token check in a real PostgreSQL, with both common clients.
import pg from "pg";
import postgres from "postgres";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { PostgresLock, SqlEpochBook, SqlFencingGuard, StaleTokenError } from "../../src/components/lock/index.ts";
import { SystemTimers } from "../../src/ports/defaults/system-timers.ts";
import { startServer } from "../differential/postgres-server.ts";

describe("in PostgreSQL", () => {
  let server: Awaited<ReturnType<typeof startServer>>;
  let pool: pg.Pool;
  let sql: postgres.Sql;
  const connection = () => ({ host: "127.0.0.1", port: server.port, user: "postgres", database: "postgres", max: 20 });
  beforeAll(async () => {
    server = await startServer({}, false);
    pool = new pg.Pool(connection());
    sql = postgres(connection());
  });
  afterAll(async () => {
    await Promise.all([pool.end(), sql.end()]);
    await server.stop();
  });

  async function begin() {
    const client = await pool.connect();
    await client.query("BEGIN");
    return { client, end: (how: string) => client.query(how).finally(() => client.release()) };
  }

  it("gives each server one epoch without gaps, however many ask at once for a table that is missing", async () => {
    const run = async (text: string, values: string[]) => (await pool.query<object>(text, values)).rows;
    const books = [pool, sql, run, pool].map((client) => new SqlEpochBook({ client }));
    const ids = Array.from({ length: 10 }, (_, i) => `server-'${i}`);
    const answers = await Promise.all(books.map(({ epochOf }) => Promise.all(ids.map(epochOf))));
    for (const answer of answers) expect(answer).toEqual(answers[0]);
    expect(answers[0]?.toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    expect(await new SqlEpochBook({ client: sql }).epochOf("later")).toBe(11);
  });

  it("continues above a row that an operator has inserted, for a role that cannot create tables", async () => {
    await pool.query(`CREATE TABLE moved (epoch integer PRIMARY KEY, server text NOT NULL UNIQUE);
      INSERT INTO moved VALUES (500, 'earlier book'); CREATE ROLE app LOGIN; GRANT SELECT, INSERT ON moved TO app`);
    const client = new pg.Pool({ ...connection(), user: "app" });
    expect(await new SqlEpochBook({ client, table: "public.moved" }).epochOf("a")).toBe(501);
    await client.end();
  });

  it("admits an equal or larger token for each name and key, and refuses a smaller one", async () => {
    const check = (name: string, token: bigint | string, key?: string) =>
      sql.begin((own) => new SqlFencingGuard({ name }).check(own, token, key)).then(() => "admitted", String);
    const large = 9_007_199_254_740_993n;
    expect([
      await check("a", large),
      await check("a", String(large)),
      await check("b", 1n),
      await check("a", 1n, "k"),
    ]).toEqual(Array(4).fill("admitted"));
    expect(await check("a", large - 1n)).toMatch(
      /has accepted the fencing token 9007199254740993, so it refuses 9007199254740992/,
    );
  });

  it.each([
    ["COMMIT", "refused"],
    ["ROLLBACK", "admitted"],
  ])("makes an older token wait for a newer one's %s, and it is then %s", async (how, expected) => {
    const guard = new SqlFencingGuard({ name: how });
    const newer = await begin();
    const older = await begin();
    await guard.check(newer.client, 8);
    const checking = guard.check(older.client, 7).then(
      () => "admitted",
      (error: unknown) => (error instanceof StaleTokenError ? "refused" : error),
    );
    await expect.poll(async () => (await pool.query("SELECT 1 FROM pg_locks WHERE NOT granted")).rowCount).toBe(1);
    await newer.end(how);
    expect(await checking).toBe(expected);
    await older.end("ROLLBACK");
  });

  it.each([
    ["one after the other", [false]],
    ["concurrent", [true]],
    ["of both kinds", [false, true]],
  ])("commits writes in the order of their tokens, with guards that are %s", async (name, kinds) => {
    await pool.query("DROP TABLE IF EXISTS writes; CREATE TABLE writes (id serial, token integer)");
    const guards = kinds.map((concurrent) => new SqlFencingGuard({ name, table: "own_tokens", concurrent }));
    let count = 0;
    const write = (token: number) =>
      sql.begin(async (own) => {
        await guards[count++ % guards.length]?.check(own, token);
        await own`INSERT INTO writes (token) VALUES (${token})`;
      });
    const results = await Promise.allSettled(Array.from({ length: 200 }, (_, i) => write(i + ((i * 7) % 13))));
    const refusals = results.flatMap((result) =>
      result.status === "rejected" ? (result.reason as StaleTokenError).code : [],
    );
    const tokens = (await sql`SELECT token FROM writes ORDER BY id`).map(({ token }) => Number(token));
    expect(new Set(refusals)).toEqual(new Set(["FENCING_STALE"]));
    expect(tokens).toHaveLength(200 - refusals.length);
    expect(tokens).toEqual(tokens.toSorted((a, b) => a - b));
  });

  const countWaiting = async () => (await pool.query("SELECT 1 FROM pg_locks WHERE NOT granted")).rowCount;

  /** Runs a check in a transaction that stays open. */
  async function startCheck(guard: SqlFencingGuard, token: number, level = "READ COMMITTED") {
    const { client, end } = await begin();
    await client.query(`SET TRANSACTION ISOLATION LEVEL ${level}`);
    const outcome = guard.check(client, token).then(
      () => "admitted",
      (error: unknown) => (error as { code: string }).code,
    );
    return { outcome, end };
  }

  it.each([
    ["READ COMMITTED", "admitted"],
    ["REPEATABLE READ", "40001"],
    ["SERIALIZABLE", "40001"],
  ])("makes an equal token wait by default, which under %s ends as %s", async (level, expected) => {
    const guard = new SqlFencingGuard({ name: `serial ${level}` });
    const first = await startCheck(guard, 5, level);
    await first.outcome;
    const second = await startCheck(guard, 5, level);
    await expect.poll(countWaiting).toBe(1);
    await first.end("COMMIT");
    expect(await second.outcome).toBe(expected);
    await second.end("ROLLBACK");
  });

  describe("a concurrent guard", () => {
    async function createGuard(name: string, token: number): Promise<SqlFencingGuard> {
      const guard = new SqlFencingGuard({ name, concurrent: true });
      await sql.begin((own) => guard.check(own, token));
      return guard;
    }

    it.each(["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"])(
      "admits all transactions of the stored token at once under %s",
      async (level) => {
        const guard = await createGuard(`shared ${level}`, 5);
        const checks = await Promise.all(Array.from({ length: 8 }, () => startCheck(guard, 5, level)));
        expect(await Promise.all(checks.map(({ outcome }) => outcome))).toEqual(Array(8).fill("admitted"));
        for (const { end } of checks) expect((await end("COMMIT")).command).toBe("COMMIT");
      },
    );

    it("lets the first transactions of a new token wait only for the one that stores it", async () => {
      const guard = await createGuard("first", 5);
      const first = await startCheck(guard, 6);
      await first.outcome;
      const others = await Promise.all(Array.from({ length: 4 }, () => startCheck(guard, 6)));
      await expect.poll(countWaiting).toBe(4);
      await first.end("COMMIT");
      expect(await Promise.all(others.map(({ outcome }) => outcome))).toEqual(Array(4).fill("admitted"));
      for (const { end } of others) await end("COMMIT");
    });

    it.each([
      ["READ COMMITTED", "FENCING_STALE"],
      ["REPEATABLE READ", "40001"],
    ])("lets no former holder pass a waiting new one: under %s it ends as %s", async (level, expected) => {
      const guard = await createGuard(`fair ${level}`, 5);
      const running = await startCheck(guard, 5, level);
      await running.outcome;
      const newer = await startCheck(guard, 6, level);
      await expect.poll(countWaiting).toBe(1);
      const later = await startCheck(guard, 5, level);
      await expect.poll(countWaiting).toBe(2);
      await running.end("COMMIT");
      expect(await newer.outcome).toBe("admitted");
      await newer.end("COMMIT");
      expect(await later.outcome).toBe(expected);
      await later.end("ROLLBACK");
    });

    it("makes the newer token of an ordinary guard wait too", async () => {
      const running = await startCheck(await createGuard("mixed", 5), 5);
      await running.outcome;
      const newer = await startCheck(new SqlFencingGuard({ name: "mixed" }), 6);
      await expect.poll(countWaiting).toBe(1);
      await running.end("COMMIT");
      expect(await newer.outcome).toBe("admitted");
      await newer.end("COMMIT");
    });
  });

  type Result = pg.QueryResult<object>;
  it.each<[string, (result: Result) => unknown, string]>([
    ["[rows, metadata]", (result) => [result.rows, result], "a list in place of a row"],
    ["rows as lists", ({ rows }) => rows.map((row): unknown[] => Object.values(row)), "a list in place of a row"],
    ["its result in a list", (result) => [result], "is undefined"],
    ["rows without their columns", ({ rows }) => rows.map(() => ({})), "is undefined"],
    ["a count", ({ rowCount }) => rowCount, "expected a list of rows"],
  ])("refuses an adapter that gives %s, at its first use and later", async (shape, reshape, message) => {
    const { client, end } = await begin();
    const timers = new SystemTimers();
    onTestFinished(() => timers.close());
    let isWrong = false;
    const adapt = (target: pg.Pool | pg.PoolClient) => async (text: string, values: string[]) => {
      const result = await target.query<object>(text, values);
      return (isWrong ? reshape(result) : result.rows) as unknown[];
    };
    const adapter = adapt(client);
    const createUses = () => {
      const [guard, concurrent] = [false, true].map((concurrent) => new SqlFencingGuard({ name: "a", concurrent }));
      const book = new SqlEpochBook({ client: adapter });
      const lock = new PostgresLock({ pool: adapt(pool), timers });
      return [
        async () => guard?.check(adapter, 1, "shapes"),
        async () => concurrent?.check(adapter, 1, "shapes"),
        () => book.epochOf("shapes"),
        async () => {
          const result = await lock.using(shape, {}, () => undefined);
          if (result.outcome === "unavailable") throw result.error;
        },
      ];
    };
    const used = createUses();
    for (const use of used) await use();
    isWrong = true;
    for (const use of [...used, ...createUses()])
      await expect(use()).rejects.toThrow(new RegExp(`^OPTION_INVALID: .* cannot read the answer.*${message}`));
    await end("ROLLBACK");
  });

  it("uses the tables of release 0.8.0 as they are", async () => {
    await pool.query(`CREATE SCHEMA old;
      CREATE TABLE old.faultline_epochs (epoch integer PRIMARY KEY, server text NOT NULL UNIQUE);
      CREATE TABLE old.faultline_tokens (name text, key text, token numeric(20) NOT NULL, PRIMARY KEY (name, key));
      INSERT INTO old.faultline_epochs VALUES (1, 'a'), (2, 'b');
      INSERT INTO old.faultline_tokens VALUES ('payouts', '', 8589934595)`);
    const { epochOf } = new SqlEpochBook({ client: pool, table: "old.faultline_epochs" });
    expect([await epochOf("b"), await epochOf("c")]).toEqual([2, 3]);
    for (const concurrent of [false, true]) {
      const guard = new SqlFencingGuard({ name: "payouts", table: "old.faultline_tokens", concurrent });
      await sql.begin((own) => guard.check(own, 8_589_934_595n));
      await expect(sql.begin((own) => guard.check(own, 8_589_934_594n))).rejects.toBeInstanceOf(StaleTokenError);
    }
  });

  it("creates its table again after the first transaction was rolled back", async () => {
    const guard = new SqlFencingGuard({ name: "a", table: "undone" });
    for (const how of ["ROLLBACK", "COMMIT"]) {
      const { client, end } = await begin();
      await guard.check(client, 1);
      await end(how);
    }
    expect((await pool.query("SELECT * FROM undone")).rows).toEqual([{ name: "a", key: "", token: "1" }]);
  });

  it("refuses a check outside a transaction", async () => {
    for (const client of [pool, sql])
      await expect(new SqlFencingGuard({ name: "a" }).check(client, 1)).rejects.toMatchObject({
        code: "FENCING_TRANSACTION",
      });
  });

  it("refuses a table name that is SQL, and a client of another database", () => {
    expect(() => new SqlEpochBook({ client: pool, table: "a; DROP TABLE b" })).toThrow("Invalid option table");
    expect(() => new SqlEpochBook({ client: { query() {}, escapeId() {} } as never })).toThrow(
      "MySQL is not supported",
    );
  });
});
