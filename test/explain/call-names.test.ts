import { expect, it } from "vitest";
import { isGuardStatement } from "../../src/packs/component-rules/effects/activity.ts";
import { Command } from "../../src/packs/stores/redis/call-reader.ts";
import { SqlStatement } from "../../src/packs/stores/sql/statement.ts";
import {
  COUNT_RUNNING,
  formatExtend,
  formatFindHolder,
  formatGrant,
  formatMove,
  MARKER,
  formatRelease,
} from "../../src/components/lock/postgres/lock-statements.ts";
import { addMarker } from "../../src/components/lock/sql/table-markers.ts";
import { findScope, findTables, hasCommitted, waitForCreator } from "../../src/components/lock/sql/table-catalog.ts";

const TARGET = { table: "locks", name: "locks", stallMs: 1_500 };

it.each([
  ["PostgresLock's acquire", formatGrant(TARGET)],
  ["PostgresLock's extend", formatExtend(TARGET)],
  ["PostgresLock's release", formatRelease(TARGET)],
  ["PostgresLock's holder lookup", formatFindHolder(TARGET)],
  ["PostgresLock's lookup in its former table", formatMove({ table: "a.locks", former: "b.locks" })],
  ["PostgresLock's backend count", COUNT_RUNNING],
  ["SELECT 1", "select 1"],
  [undefined, "SELECT * FROM locks"],
])("labels a statement as %s", (label, sql) => {
  expect(new SqlStatement(sql).label).toBe(label);
});

it("names the statements with which a component finds and creates its table", async () => {
  const summaries: string[] = [];
  const query = (sql: string) => {
    summaries.push(new SqlStatement(sql).summary);
    return Promise.resolve([{ found: sql.startsWith("WITH") ? "true" : "{}", scope: "[]", status: "committed" }]);
  };
  const table = { name: "locks", columns: "key text", component: "PostgresLock", marker: MARKER };
  await findTables(query, table);
  await findScope(query, table);
  await hasCommitted(query, { id: "1", serverLife: "1" }, table);
  await waitForCreator(query, table);
  await addMarker(query, table, { table: "a.locks", schemaName: "b" });
  expect(summaries).toEqual(
    ["lookup", "lookup", "lookup", "set-up", "set-up"].map((name) => `Faultline's table ${name}`),
  );
});

it("tells the block that writes a marker from a block of the user", async () => {
  const statements = [new SqlStatement("DO 'BEGIN DELETE FROM jobs; END'")];
  const query = (sql: string) => {
    statements.push(new SqlStatement(sql));
    return Promise.resolve([{ attempts: "{}" }]);
  };
  const marker = { ...MARKER, isInUserTransaction: true };
  const table = { name: "tokens", columns: "key text", component: "SqlFencingGuard", marker };
  await addMarker(query, table, { table: "a.tokens", schemaName: "b" });
  expect(statements.map(isGuardStatement)).toEqual([false, true, true]);
});

it("takes the lookups of a table for reads", async () => {
  const statements: SqlStatement[] = [];
  const query = (sql: string) => {
    statements.push(new SqlStatement(sql));
    return Promise.resolve([{ found: "{}", scope: "[]" }]);
  };
  const table = { name: "locks", columns: "key text", component: "PostgresLock", marker: MARKER };
  await findTables(query, table);
  await findScope(query, table);
  expect(statements.map(({ accesses }) => accesses)).toEqual([[], []]);
});

it("shows the length of a packed argument, and keeps UTF-8", () => {
  const command = new Command(["evalsha", "9f", "1", "jobs", "\x92\xa1a\x01", Buffer.from("é").toString("latin1")], 0);
  expect(command.summary).toBe("Lua script jobs <4 bytes> é");
});
