// The nodes that `init` writes are run with the real tools. Each service listens only if it finds the row that its tool was to insert.
import { expect, it } from "vitest";
import { isUnreachable, linkPackages } from "../../e2e/npm.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { createFolder } from "../../suite/folder.ts";
import { writeFiles } from "./run-init.ts";

const CREATE = '"CREATE TABLE users (name text)"';
const INSERT = `"INSERT INTO users VALUES ('ann')"`;
const SERVE = '({ name }) => require("http").createServer((_, response) => response.end(name)).listen(3000)';
const SERVER = `new (require("pg").Pool)({ connectionString: process.env.DATABASE_URL })
  .query("SELECT name FROM users").then(({ rows }) => rows[0]).then(${SERVE});`;

interface Project {
  readonly tool: string;
  readonly driver?: string;
  readonly scripts?: Record<string, string>;
  readonly files: Record<string, string>;
}

const TOOLS: Project[] = [
  {
    tool: "knex",
    files: {
      "knexfile.js": 'module.exports = { client: "pg", connection: process.env.DATABASE_URL };',
      "migrations/1.js": `exports.up = (knex) => knex.raw(${CREATE}); exports.down = () => {};`,
      "seeds/1.js": `exports.seed = (knex) => knex.raw(${INSERT});`,
    },
  },
  {
    tool: "sequelize-cli",
    files: {
      "config/config.json": '{ "development": { "use_env_variable": "DATABASE_URL", "dialect": "postgres" } }',
      "migrations/1.js": `exports.up = ({ sequelize }) => sequelize.query(${CREATE});`,
      "seeders/1.js": `exports.up = ({ sequelize }) => sequelize.query(${INSERT});`,
    },
  },
  {
    tool: "typeorm",
    scripts: { "migration:run": "typeorm migration:run -d source.js" },
    files: {
      "source.js": `class Users1700000000000 { async up(db) { await db.query(${CREATE}); await db.query(${INSERT}); } }
        exports.source = new (require("typeorm").DataSource)({ type: "postgres", url: process.env.DATABASE_URL, migrations: [Users1700000000000] });`,
    },
  },
  {
    tool: "migrate-mongo",
    driver: "mongodb",
    files: {
      "migrate-mongo-config.js":
        'module.exports = { mongodb: { url: process.env.MONGODB_URI }, migrationsDir: "migrations", changelogCollectionName: "changelog" };',
      "migrations/1.js": 'exports.up = (db) => db.collection("users").insertOne({ name: "ann" });',
      "server.js": `new (require("mongodb").MongoClient)(process.env.MONGODB_URI).db().collection("users").findOne().then(${SERVE});`,
    },
  },
];

it.runIf(IS_SUPPORTED).for(TOOLS)(
  "prepares the database with $tool",
  ({ tool, driver = "pg", scripts, files }, { skip }) => {
    const { FAULTLINE_MONGODB } = process.env;
    skip(driver === "mongodb" && FAULTLINE_MONGODB === undefined);
    const manifest = { scripts: { start: "node server.js", ...scripts }, dependencies: { [tool]: "*", [driver]: "*" } };
    const { path, env, run } = createFolder({ "package.json": JSON.stringify(manifest), "server.js": SERVER });
    Object.assign(env, { FAULTLINE_MONGODB });
    writeFiles(path, files);
    skip(isUnreachable(linkPackages(path, "migration-tools")));
    expect(run("init").text).toMatch(/✓ migrate runs to its end[^]*✓ app answers GET \/ with 200/);
  },
);

it.runIf(IS_SUPPORTED)("runs a service with SQLite as a command, after its migration on the same disk", () => {
  const open = 'const db = new (require("node:sqlite").DatabaseSync)(__dirname + "/shop.db");';
  const { run } = createFolder({
    "package.json": JSON.stringify({ scripts: { start: "node migrate.js && node server.js" } }),
    "migrate.js": `${open} db.exec(${CREATE}); db.exec(${INSERT});`,
    "server.js": `${open} (${SERVE})(db.prepare("SELECT name FROM users").get());`,
  });
  expect(run("init").text).toMatch(
    /app: it uses node:sqlite, so it runs as a command[^]*✓ app answers GET \/ with 200/,
  );
});
