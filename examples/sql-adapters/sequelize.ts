// Lets PostgresLock and SqlFencingGuard use an instance or a transaction of Sequelize.
import { QueryTypes, type Sequelize, type Transaction } from "sequelize";
import type { SqlClient } from "faultline/components/lock";

export function fromSequelize(db: Sequelize, transaction?: Transaction): SqlClient {
  // With `null`, the lock does not join a transaction of the current async context.
  const options = { transaction: transaction ?? null, useMaster: true };
  return (text, bind) => db.query(text, { ...options, bind, type: QueryTypes.SELECT });
}
