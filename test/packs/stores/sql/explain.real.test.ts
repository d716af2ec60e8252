// The reader of SQL against EXPLAIN. The files `fixtures/*.jsonl` have what Knex, Sequelize, TypeORM and Drizzle sent to each server.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Statement as MysqlStatement } from "../../../../src/packs/stores/mysql/protocol/statement.ts";
import { Statement as PostgresStatement } from "../../../../src/packs/stores/postgres/protocol/statement.ts";
import { runScenario } from "../../../../src/examine/examine.ts";
import { hasServer } from "../../../hosts/threaded/installed.ts";
import { MYSQL, POSTGRES } from "./awkward-statements.ts";

interface Sent {
  /** The library that wrote it. */
  readonly by?: string;
  readonly sql: string;
}

const fixture = (name: string): string => join(import.meta.dirname, "fixtures", name);
const SERVERS = [
  { program: "postgres", awkward: POSTGRES, read: (sql: string) => new PostgresStatement(sql) },
  { program: "mariadb", awkward: MYSQL, read: (sql: string) => new MysqlStatement(sql, { database: "shop" }) },
].filter(({ program }) => program === "postgres" || hasServer("mariadb"));

/** @returns for each statement, texts such as `uses posts` and `changes users`. */
async function explain(program: string, statements: readonly Sent[]): Promise<string[][]> {
  const env = { PROGRAM: program, STATEMENTS: Buffer.from(JSON.stringify(statements)).toString("base64") };
  const scenario = {
    name: "explain",
    nodes: [{ name: "db", program, config: { database: "shop", init: fixture("schema.sql") } }],
    workload: [{ run: fixture("explain.mjs"), after: "db", env }],
  };
  const { result, trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
  expect(result.errors ?? result.error).toBeUndefined();
  return [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? [JSON.parse(String(record.fields["text"])) as string[]] : [],
  );
}

it.each(SERVERS)("the reader of SQL misses no table that $program uses", async ({ program, awkward, read }) => {
  const lines = readFileSync(fixture(`${program}.jsonl`), "utf8")
    .trim()
    .split("\n");
  const statements = [...lines.map((line) => JSON.parse(line) as Sent), ...awkward.map(([sql]): Sent => ({ sql }))];

  const explained = await explain(program, statements);

  expect(explained).toHaveLength(statements.length);
  const problems = statements.flatMap(({ by, sql }, index) => {
    const { reads, writes } = read(sql).footprint;
    const uses = explained[index]!;
    if (writes.includes("*")) return by === undefined ? [] : [`not understood: ${sql}`];
    if (by !== undefined && uses.length === 0) return [`EXPLAIN shows no table: ${sql}`];
    const found = [...[...reads, ...writes].map((name) => `uses ${name}`), ...writes.map((name) => `changes ${name}`)];
    return uses.filter((use) => !found.some((one) => one.toLowerCase() === use)).map((use) => `${use}: ${sql}`);
  });
  expect(problems).toEqual([]);
});
