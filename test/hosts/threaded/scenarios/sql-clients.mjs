// Four sessions that collide. Everything that they learn is printed, and so enters the digest.
import { setTimeout as sleep } from "node:timers/promises";
import mysql from "mysql2/promise";

const pool = mysql.createPool("mysql://app:secret@db/shop");
const pick = () => 1 + Math.floor(Math.random() * 3);

async function order() {
  const session = await pool.getConnection();
  try {
    await session.query("BEGIN");
    await session.query("UPDATE stock SET units = units - 1 WHERE id = ?", [pick()]);
    await session.execute("INSERT INTO orders (item, token, at) VALUES (?, UUID(), NOW(6))", [pick()]);
    await session.query("UPDATE stock SET units = units + 1 WHERE id = ?", [pick()]);
    await session.query("COMMIT");
  } finally {
    session.release();
  }
}

async function shop() {
  for (let done = 0, tries = 0; done < 4 && tries < 30; tries++)
    await order().then(
      () => done++,
      (error) => (console.log(error.code), sleep(error.fatal ? 200 : 1)),
    );
}

await Promise.all([shop(), shop(), shop(), shop()]);
await pool.query("SELECT *, RAND() FROM orders JOIN stock ON item = stock.id").then(
  ([rows]) => console.log(JSON.stringify(rows)),
  (error) => console.log(error.code),
);
await pool.end().catch(() => {});
