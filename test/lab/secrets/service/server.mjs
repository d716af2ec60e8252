// A service that is careless with its secrets: it sends them, stores them, prints them, and dies with them.
import { createServer } from "node:http";
import { URLSearchParams } from "node:url";

const { env } = process;
const pool = env.USES_DB && new (await import("pg")).default.Pool({ connectionString: env.DATABASE_URL });
pool?.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
const base64 = (text) => Buffer.from(text).toString("base64");
const built = { apiKey: "literalKey4Tq9Xw2Lp" };
// No file contains these two: only a column and a header name them.
const made = "Token7Hs2Kq".replace(/^/, "column");
const session = "Value5Rd8Zm".replace(/^/, "cookie");
console.log(env);

async function store(body) {
  await pool.query("INSERT INTO users (name, password, api_token) VALUES ($1, $2, $3)", [
    body.name,
    body.password,
    made,
  ]);
  await pool.query("SELECT $1::text, $2::bytea", [env.ENCRYPTION_SECRET, Buffer.from(env.JWT_SECRET)]);
  console.log(made);
}

async function register(body) {
  await fetch(`http://mail/send?k=${encodeURIComponent(env.MAIL_KEY)}`, {
    method: "POST",
    headers: { "x-account": env.STRIPE_SECRET_KEY, "x-login": base64(`me:${env.SMTP_PASS}`), "x-built": built.apiKey },
    body: JSON.stringify({ pad: "-".repeat(1_150), pem: env.SIGNING, again: JSON.stringify([env.SMTP_PASS]) }),
  });
  await fetch(env.SLACK_WEBHOOK_URL, { method: "POST", body: new URLSearchParams({ s: env.SMTP_PASS }) });
  if (env.USES_DB) await store(body);
  console.log("-".repeat(175), env.STRIPE_SECRET_KEY);
  console.log(Buffer.from(env.ENCRYPTION_SECRET).toString("hex"), base64(env.MAIL_KEY));
}

createServer(async (request, response) => {
  let text = "";
  for await (const chunk of request) text += chunk;
  try {
    await register(JSON.parse(text));
  } catch (error) {
    throw new Error(`${error.name} for ${env.DATABASE_URL}, ${env.JWT_SECRET}, ${text}`, { cause: error });
  }
  response.writeHead(201, { "set-cookie": `sid=${session}; Path=/` });
  response.end(JSON.stringify({ echo: request.headers.authorization, hook: env.SLACK_WEBHOOK_URL }));
}).listen(3000);
