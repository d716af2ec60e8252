import pg from "pg";
import { TIMEOUT_MS } from "./config.mjs";
import { report } from "./log.mjs";

export const pool = new pg.Pool({
  connectionString: "postgres://postgres@db/billing",
  max: 5,
  idleTimeoutMillis: 120_000,
  connectionTimeoutMillis: TIMEOUT_MS,
  query_timeout: TIMEOUT_MS,
});
pool.on("error", report).on("connect", (client) => client.on("error", () => {}));
