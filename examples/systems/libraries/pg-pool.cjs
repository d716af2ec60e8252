const Pool = require(process.env.PACKAGE);

const log = (error) => console.log("error", error.message);
const pool = new Pool({ host: "db", user: "postgres", database: "app" }).on("error", log);
setInterval(() => pool.query("SELECT now()").catch(log), 1_000);
