import { expect, it } from "vitest";
import { Command } from "../../src/packs/stores/redis/call-reader.ts";
import { SqlStatement } from "../../src/packs/stores/sql/statement.ts";
import {
  COUNT_RUNNING,
  formatExtend,
  formatFindHolder,
  formatGrant,
  formatRelease,
} from "../../src/system/components/lock/postgres/lock-statements.ts";
import { findTables, hasCommitted, waitForCreator } from "../../src/system/components/lock/sql/table-catalog.ts";

it.each([
  ["PostgresLock's acquire", formatGrant("locks")],
  ["PostgresLock's extend", formatExtend("locks")],
  ["PostgresLock's release", formatRelease("locks")],
  ["PostgresLock's holder lookup", formatFindHolder("locks")],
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
    return Promise.resolve([{ found: "{}", status: "committed" }]);
  };
  const table = { name: "locks", columns: "key text", component: "PostgresLock" };
  await findTables(query, table);
  await hasCommitted(query, { id: "1", serverLife: "1" }, table);
  await waitForCreator(query, table);
  expect(summaries).toEqual(["Faultline's table lookup", "Faultline's table lookup", "Faultline's table set-up"]);
});

it("shows the length of a packed argument, and keeps UTF-8", () => {
  const command = new Command(["evalsha", "9f", "1", "jobs", "\x92\xa1a\x01", Buffer.from("é").toString("latin1")], 0);
  expect(command.summary).toBe("Lua script jobs <4 bytes> é");
});
