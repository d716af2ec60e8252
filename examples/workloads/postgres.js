import pg from "pg";

const APPEND = "INSERT INTO lists VALUES ($1, ARRAY[$2::int]) ON CONFLICT (id) DO UPDATE SET items = lists.items || $2";
let db;

export async function open(node) {
  db = new pg.Client({ host: node, user: "postgres" });
  await db.connect();
}
export const close = () => db.end();
export const setup = () => db.query("CREATE TABLE lists (id int PRIMARY KEY, items int[])");
// A serialization failure or a deadlock: the transaction was rolled back.
export const isDefinite = (error) => error.code === "40001" || error.code === "40P01";

export async function transaction(steps) {
  await db.query(`ROLLBACK; BEGIN ISOLATION LEVEL ${process.env.LEVEL}`);
  const lists = [];
  for (const [f, key, value] of steps) {
    if (f === "append") await db.query(APPEND, [key, value]);
    else lists.push((await db.query("SELECT items FROM lists WHERE id = $1", [key])).rows[0]?.items);
  }
  await db.query("COMMIT");
  return lists;
}
