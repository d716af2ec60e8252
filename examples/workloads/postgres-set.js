// Adds elements as rows. A standby refuses them until it is promoted.
import pg from "pg";

let db;

export async function open(host) {
  db = new pg.Client({ host, user: "postgres" }).on("error", () => {});
  await db.connect();
}
export const close = () => db.end();
export const setup = () => db.query("CREATE TABLE IF NOT EXISTS elements (id int)");
export const add = (element) => db.query("INSERT INTO elements VALUES ($1)", [element]);
export const read = async () => (await db.query("SELECT id FROM elements")).rows.map(({ id }) => id);
export const isDefinite = (error) => error.code === "25006";
