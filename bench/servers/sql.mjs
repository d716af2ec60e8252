// 250 reads and 250 commits.
import mysql from "mysql2/promise";

const db = await mysql.createConnection("mysql://root@db/test");
for (let i = 0; i < 250; i++) {
  await db.query("SELECT n FROM t WHERE id = 1");
  await db.query("UPDATE t SET n = n + 1 WHERE id = 1");
}
await db.end();
