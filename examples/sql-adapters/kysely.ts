// Lets PostgresLock and SqlFencingGuard use an instance or a transaction of Kysely.
import { CompiledQuery, type Kysely } from "kysely";
import type { SqlClient } from "faultline/components/lock";

export function fromKysely(db: Pick<Kysely<unknown>, "executeQuery">): SqlClient {
  return async (text, values) => (await db.executeQuery(CompiledQuery.raw(text, values))).rows;
}
