const sql = require(process.env.PACKAGE)("postgres://postgres@db/app");

const log = (error) => console.log("error", error.message);
const post = (url) => fetch(url, { method: "POST" }).catch(log);

async function main() {
  if (process.argv[2] === "listener") {
    await sql.listen("orders", () => post("http://api/mails"));
    await sql.listen("orders", () => post("http://api/audits"));
  } else setInterval(() => sql.notify("orders", "new").catch(log), 1_000);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
