// Lets PostgresLock and SqlFencingGuard use an instance or a transaction of Sequelize.
import { QueryTypes, type Sequelize, type Transaction } from "sequelize";
import type { SqlClient } from "faultline/components/lock";

export function fromSequelize(db: Sequelize, transaction?: Transaction): SqlClient {
  // With `null`, the lock does not join a transaction of the current async context.
  return (text, bind) => db.query(text, { bind, transaction: transaction ?? null, type: QueryTypes.SELECT });
}
