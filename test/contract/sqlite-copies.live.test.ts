import * as fc from "fast-check";
import { expect, it } from "vitest";
import { sqlChanges, SqliteStateMachine } from "../../src/components/replication/index.ts";
import { START } from "../../src/components/replication/position.ts";
import { makeTransaction } from "../../src/components/replication/transaction.ts";
import { openNodeSqlite } from "../../src/live/node-sqlite.ts";
import { compareCopies } from "../soak/sqlite-copies.mjs";

const STATEMENTS = 500;

// The soak makes 20,000 of each pair of engines: `npm run soak -- --area replicated-sqlite`.
it("two copies are equal after any statement that is let in", async () => {
  const seen = await compareCopies({
    system: { SqliteStateMachine, makeTransaction, sqlChanges, START },
    engines: [openNodeSqlite, openNodeSqlite],
    seed: Number(fc.readConfigureGlobal().seed),
    statements: STATEMENTS,
  });
  expect(seen.accepted + seen.failed + seen.refused).toBe(STATEMENTS);
  // Of random calls many are refused; what is let in has to be worth comparing.
  expect(seen.accepted).toBeGreaterThan(STATEMENTS / 4);
});
