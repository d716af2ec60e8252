// A write that a SqlFencingGuard protects, in a transaction of Drizzle.
import type { NodePgDatabase } from "drizzle-orm/node-postgres";
import { bigint, pgTable } from "drizzle-orm/pg-core";
import type { SqlFencingGuard } from "faultline/components/lock";
import { fromDrizzle } from "./drizzle.ts";

const payouts = pgTable("payouts", { token: bigint({ mode: "bigint" }).notNull() });

export async function pay(db: NodePgDatabase, guard: SqlFencingGuard, fencing: bigint): Promise<void> {
  await db.transaction(async (tx) => {
    await guard.check(fromDrizzle(tx), fencing);
    await tx.insert(payouts).values({ token: fencing });
  });
}
