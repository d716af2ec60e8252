// A small bank on PostgreSQL.
const { createServer } = require("node:http");
const pg = require("pg");
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));
createServer(async (request, response) => {
  const id = Number(request.url.split("/")[2]);
  let db;
  try {
    db = await pool.connect();
    await db.query("BEGIN");
    const { rows } = await db.query(`SELECT cents FROM purses WHERE id = $1 ${process.env.LOCK ?? ""}`, [id]);
    await db.query("UPDATE purses SET cents = $2 WHERE id = $1", [id, rows[0].cents + 1]);
    await db.query("INSERT INTO coins (purse) VALUES ($1)", [id]);
    await db.query("COMMIT");
    db.release();
    response.writeHead(201).end();
  } catch (error) {
    db?.release(error);
    response.writeHead(503).end();
  }
}).listen(Number(process.env.PORT));
