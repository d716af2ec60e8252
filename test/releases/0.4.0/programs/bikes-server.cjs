// Signs people up by mail, and books bikes. `pg` comes from the checkout's packages, since the bar links only `faultline`.
const { createServer } = require("node:http");
const { connect } = require("node:net");
const { randomUUID } = require("node:crypto");
const { text } = require("node:stream/consumers");
const pg = require("pg");
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));

const mail = (to, subject, body) =>
  new Promise((resolve, reject) => {
    const lines = ["EHLO api", "MAIL FROM:<desk@example.com>", `RCPT TO:<${to}>`, "DATA", `To: ${to}\r\nSubject: ${subject}\r\n\r\n${body}\r\n.`, "QUIT"];
    const socket = connect(25, "smtp.example").on("error", reject).on("close", resolve);
    socket.on("data", (reply) => /(^|\n)\d{3} [^\n]*\n$/.test(reply) && lines.length > 0 && socket.write(lines.shift() + "\r\n"));
  });

async function book(person, place) {
  const db = await pool.connect();
  try {
    await db.query("BEGIN");
    const { rows } = await db.query(`SELECT free FROM docks WHERE id = $1 ${process.env.LOCK ?? ""}`, [place]);
    await db.query("UPDATE docks SET free = $2 WHERE id = $1", [place, rows[0].free - 1]);
    const made = await db.query("INSERT INTO bikes (place, person) VALUES ($1, $2) RETURNING id", [place, person]);
    await db.query("COMMIT");
    db.release();
    return made.rows[0];
  } catch (error) {
    db.release(error);
    throw error;
  }
}

createServer(async (request, response) => {
  const url = new URL(request.url, "http://api");
  const person = /person=(\w+)/.exec(request.headers.cookie ?? "")?.[1];
  const answer = (status, body = {}, headers = {}) => response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(body));
  try {
    const form = new URLSearchParams(await text(request));
    if (url.pathname === "/people") {
      const [name, token] = [form.get("name"), randomUUID()];
      await pool.query("INSERT INTO people (name, token) VALUES ($1, $2)", [name, token]);
      for (let i = 0; i < Number(process.env.MAILS ?? 1); i++) await mail(`${name}@example.com`, "Your bike", `Open http://api/confirm?code=${token}`);
      return answer(201, {}, { "set-cookie": `person=${name}; Path=/` });
    }
    if (url.pathname === "/confirm") {
      const { rowCount } = await pool.query("UPDATE people SET confirmed = true WHERE token = $1", [url.searchParams.get("code")]);
      return answer(rowCount === 1 ? 200 : 403);
    }
    if (person === undefined) return answer(401);
    if (request.method === "POST") return answer(201, await book(person, Number(form.get("place"))));
    answer(200, (await pool.query("SELECT id, place FROM bikes WHERE person = $1 ORDER BY id", [person])).rows);
  } catch {
    answer(503);
  }
}).listen(3200);
