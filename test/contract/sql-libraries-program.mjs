// Runs in the folder that sql-libraries.ts prepares.
import { PrismaPg } from "@prisma/adapter-pg";
import { drizzle } from "drizzle-orm/node-postgres";
import knex from "knex";
import * as kysely from "kysely";
import pg from "pg";
import sequelize from "sequelize";
import { fromDrizzle } from "./drizzle.js";
import { fromKnex } from "./knex.js";
import { fromKysely } from "./kysely.js";
import prisma from "./prisma-client/index.js";
import { fromPrisma } from "./prisma.js";
import { fromSequelize } from "./sequelize.js";

export { fromSequelize };
export const createSequelize = (options) => new sequelize.Sequelize(options);
export { pay } from "./pay.js";

export function Drizzle(connectionString, query_timeout) {
  const pool = new pg.Pool({ connectionString, query_timeout, max: 1 }).on("error", () => {});
  const db = drizzle(pool);
  const transact = (work) => db.transaction((tx) => work(fromDrizzle(tx), tx));
  return { db, pool: fromDrizzle(db), transact, close: () => pool.end() };
}

export function Prisma(connectionString, query_timeout) {
  const db = new prisma.PrismaClient({ adapter: new PrismaPg({ connectionString, query_timeout, max: 1 }) });
  const transact = (work) => db.$transaction((tx) => work(fromPrisma(tx), tx), { maxWait: 30_000, timeout: 30_000 });
  return { db, pool: fromPrisma(db), transact, close: () => db.$disconnect() };
}

export function Knex(connection, timeoutMs) {
  const db = knex({
    client: "pg",
    connection,
    pool: { min: 0, max: 1, maxConnectionLifetimeMillis: 1_000 },
    log: { warn() {} },
  });
  const transact = (work) => db.transaction((tx) => work(fromKnex(tx), tx));
  return { db, pool: fromKnex(db, timeoutMs), transact, close: () => db.destroy() };
}

export function Kysely(connectionString, query_timeout) {
  const pool = new pg.Pool({ connectionString, query_timeout, maxLifetimeSeconds: 1, max: 1 }).on("error", () => {});
  const db = new kysely.Kysely({ dialect: new kysely.PostgresDialect({ pool }) });
  const transact = (work) => db.transaction().execute((tx) => work(fromKysely(tx), tx));
  return { db, pool: fromKysely(db), transact, close: () => db.destroy() };
}

export function Sequelize(url, query_timeout) {
  const db = new sequelize.Sequelize(url, {
    dialectOptions: { query_timeout },
    pool: { max: 1, maxUses: 10 },
    logging: false,
  });
  const transact = (work) => db.transaction((tx) => work(fromSequelize(db, tx), tx));
  return { db, pool: fromSequelize(db), transact, close: () => db.close() };
}
