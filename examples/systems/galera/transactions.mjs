// Lists as the rows of the table that the scenario's setup creates.
import mysql from "mysql2/promise";

const APPEND = "INSERT INTO lists VALUES (?, ?) ON DUPLICATE KEY UPDATE items = CONCAT(items, ',', VALUES(items))";
let db;

export async function open(node) {
  db = await mysql.createConnection({ host: node, user: "root", database: "app" });
}
export const close = () => db.destroy();
// Galera reports the loser of a conflict between members as a deadlock, and snapshot isolation reports one within a member
// as ER_CHECKREAD. Both roll the transaction back.
export const isDefinite = (error) => error.code === "ER_LOCK_DEADLOCK" || error.code === "ER_CHECKREAD";

export async function transaction(steps) {
  await db.beginTransaction();
  const lists = [];
  for (const [f, key, value] of steps) {
    if (f === "append") await db.query(APPEND, [key, value]);
    else lists.push((await db.query("SELECT items FROM lists WHERE id = ?", [key]))[0][0]?.items);
  }
  await db.commit();
  return lists;
}
