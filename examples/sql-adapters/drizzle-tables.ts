// The tables of PostgresLock, SqlFencingGuard and SqlEpochBook, for a schema of Drizzle.
import { integer, numeric, pgTable, primaryKey, text, timestamp } from "drizzle-orm/pg-core";

export const locks = pgTable("faultline_locks", {
  key: text().primaryKey(),
  owner: text().notNull(),
  token: numeric({ precision: 20, scale: 0 }).notNull(),
  expiresAt: timestamp("expires_at", { withTimezone: true }).notNull(),
});

export const tokens = pgTable(
  "faultline_tokens",
  { name: text().notNull(), key: text().notNull(), token: numeric({ precision: 20, scale: 0 }).notNull() },
  (table) => [primaryKey({ name: "faultline_tokens_pkey", columns: [table.name, table.key] })],
);

export const epochs = pgTable("faultline_epochs", {
  epoch: integer().primaryKey(),
  server: text().notNull().unique("faultline_epochs_server_key"),
});
