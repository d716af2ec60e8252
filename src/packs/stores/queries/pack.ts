// Statements that a scenario itself sends to any of the SQL servers: the entry `sql` of `finally`, and the client of the `sql` step.
//
// An example. When the run is over, a client of its own sends the query, and its result must equal the expected one:
//
//   nodes: [{ name: db, program: postgres, config: { init: "CREATE TABLE t (n int);" } }]
//   finally: [{ sql: SELECT count(*) FROM t, equals: 0 }]
//
// A *final check* is an entry of `finally`. `clients.ts` chooses the client for the server's protocol, and `send-statement.ts` sends
// one statement and returns its rows.
import { z } from "zod";
import type { FinalKind, Pack } from "../../../lab/pack/pack.ts";
import { plainSchema } from "../../../lab/scenario/config-schema.ts";
import type { Program } from "../../../ports/node.ts";
import { SQL_CLIENTS } from "./clients.ts";
import { sendFinalSql, type FinalSqlConfig } from "./final-sql.ts";

export const finalSqlFields = z.strictObject({
  sql: z.string().min(1).describe("A query for a node with the program postgres, mysql or mariadb."),
  node: z.string().optional().describe("The node for `sql`; default the only one."),
  database: z.string().optional().describe("The database for `sql`; default that of the node."),
  equals: plainSchema.optional().describe("For `sql`: the expected value, row, or list of rows."),
});

const finalClient: Program<FinalSqlConfig> = {
  name: "sql-query",
  ambient: "refuse",
  start(env, config) {
    sendFinalSql(env, config);
    return {};
  },
};

const finalSql: FinalKind = {
  key: "sql",
  fields: finalSqlFields,
  serves: SQL_CLIENTS.flatMap(({ programs }) => programs),
  program: finalClient,
};

export const queries: Pack = { name: "sql-queries", finals: [finalSql] };
