import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Statement as MysqlStatement } from "../../../../src/packs/stores/mysql/protocol/statement.ts";
import { Statement as PostgresStatement } from "../../../../src/packs/stores/postgres/protocol/statement.ts";
import { maskSecrets } from "../../../../src/text/secrets/masks.ts";
import { MYSQL, POSTGRES } from "./awkward-statements.ts";

const DIALECTS = [
  { name: "PostgreSQL", cases: POSTGRES, read: (sql: string) => new PostgresStatement(sql) },
  { name: "MySQL", cases: MYSQL, read: (sql: string) => new MysqlStatement(sql, { database: "shop" }) },
];

describe.each(DIALECTS)("the reader of SQL for $name", ({ cases, read }) => {
  it.for(cases)("finds the tables of %j", ([sql, reads, writes = ""]) => {
    const { footprint, isRead } = read(sql);
    expect(footprint.reads.join(" ")).toBe(reads);
    expect(footprint.writes.join(" ")).toBe(writes);
    expect(isRead).toBe(writes === "");
  });

  it.each([
    "CALL transfer(1, 2)",
    "SELECT transfer(1, 2)",
    "SELECT id FROM users WHERE may_see(id)",
    "SELECT shop.lower(name) FROM users",
    "SELECT * FROM list_users()",
    "SELECT * INTO copy FROM users",
    "EXECUTE prepared",
    "ALTER TABLE users ADD x int",
    "TRUNCATE users CASCADE",
    "BEGIN NOT ATOMIC SELECT 1; END",
    "SET STATEMENT max_statement_time = 1 FOR UPDATE users SET age = 1",
    "SELECT 1 FROM users WHERE (id = 1",
    `SELECT 1 FROM ${Array.from({ length: 65 }, (_, i) => `t${i}`).join()}`,
  ])("takes %j to use every table", (sql) => {
    const { reads, writes } = read(sql).footprint;
    expect(reads).toContain("*");
    expect(writes).toContain("*");
  });

  it.each([
    ["BEGIN", true],
    ["SELECT 1", true],
    ["SHOW TIMEZONE", true],
    ["SET NAMES 'utf8'", false],
    ["SELECT 1; COMMIT", false],
    ["ROLLBACK TO SAVEPOINT a", false],
  ])("finds no table in %s", (sql, isRead) => {
    expect(read(sql)).toMatchObject({ accesses: [], isRead });
  });

  it.each([
    ["SET search_path TO public", true],
    ["SAVEPOINT a; SELECT 1", true],
    ["SET NAMES 'utf8'; DELETE FROM jobs", false],
    ["UPDATE jobs SET state = 1", false],
    ["NOTIFY jobs", false],
  ])("knows whether %s changes only its session", (sql, isOfSession) => {
    expect(read(sql).isOfSession).toBe(isOfSession);
  });

  it("derives the subject and the assigned value from the first table", () => {
    const { subject, assigns } = read("UPDATE users SET updated_at = 5, age = age + 1, name = 'ann' WHERE id > 7");
    expect(subject).toEqual({ name: "users", ids: ["7"] });
    expect(assigns).toEqual({ name: "name", value: "ann" });
  });

  // A reader that backtracks overflows its stack here, and a quadratic one does not end.
  it.each([
    ["a text of 9 MB", () => `UPDATE users SET password = '${"x".repeat(9e6)}'`, ["users"]],
    ["20,000 rows", () => `INSERT INTO users (a) VALUES ${"(1),".repeat(2e4)}(2)`, ["users"]],
    ["10,000 queries", () => `SELECT ${"(SELECT 1 FROM users),".repeat(1e4)}1`, []],
    ["100,000 nested parentheses", () => `SELECT ${"(".repeat(1e5)}1${")".repeat(1e5)}`, ["*"]],
  ])("reads %s", (_, create, writes) => {
    const statement = read(create());
    expect(statement.footprint.writes).toEqual(writes);
    expect(maskSecrets(statement.brief)).not.toContain("xxx");
    expect(statement.findSecrets().length).toBeLessThanOrEqual(1);
  });

  it("never throws for a statement that has lost or gained words", async () => {
    const words = cases.map(([sql]) => sql.split(/\b/));
    const edits = fc.array(fc.tuple(fc.nat(), fc.nat(2), fc.constantFrom(...words.flat())), { maxLength: 4 });
    await fc.assert(
      fc.property(fc.constantFrom(...words), edits, (original, changes) => {
        const changed = [...original];
        for (const [at, count, word] of changes) changed.splice(at % changed.length, count, word);
        const statement = read(changed.join(""));
        expect(() => [statement.footprint, statement.brief, statement.findSecrets()]).not.toThrow();
      }),
      { numRuns: 1_000 },
    );
  });
});
