// A set-up node: it fills one table and exits.
const pg = require("pg");
const db = new pg.Client({ connectionString: process.env.DATABASE_URL });
db.connect()
  .then(() => db.query("INSERT INTO docks VALUES (1, 'Müller 日本', 25), (2, 'second', 25)"))
  .then(() => db.end());
