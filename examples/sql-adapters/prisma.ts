// Lets PostgresLock and SqlFencingGuard use a client or a transaction of Prisma.
import type { SqlClient } from "faultline/components/lock";

export function fromPrisma(db: { $queryRawUnsafe<Rows>(text: string, ...values: string[]): Promise<Rows> }): SqlClient {
  return (text, values) => db.$queryRawUnsafe<object[]>(text, ...values);
}
