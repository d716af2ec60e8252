import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../../../src/examine/examine.ts";
import { isUnreachable, linkPackages } from "../../../e2e/npm.ts";
import { programFiles } from "../../../sim/node/loader/hosted-world.ts";

it("runs the migrations of node-pg-migrate 7 before the service starts", async ({ skip }) => {
  const cwd = programFiles({
    "package.json": "{}",
    "migrations/1700000000000_users.js": `exports.up = (pgm) => pgm.createTable("users", { id: "id", name: "text" });`,
    "migrations/1700000000001_admin.sql": "INSERT INTO users (name) VALUES ('admin');",
    "app.js": `
      const pool = new (require("pg").Pool)({ connectionString: process.env.DATABASE_URL });
      pool.query("SELECT * FROM users").then(({ rows }) => console.log(JSON.stringify(rows)));`,
  });
  skip(isUnreachable(linkPackages(cwd, "pg-migrate-7")));
  const env = { DATABASE_URL: "postgres://postgres@db/postgres" };
  const tool = join(cwd, "node_modules/node-pg-migrate/bin/node-pg-migrate.js");
  const nodes = [
    { name: "db", program: "postgres" },
    { name: "migrate", run: tool, args: ["up"], after: "db", cwd, env },
    { name: "app", run: join(cwd, "app.js"), after: "migrate", env },
  ];

  const { result, trace } = await runScenario(
    { name: "migrations", nodes, duration: "5s" },
    { seed: "1", keepTrace: true },
  );

  expect(result.outcome).toBe("holds");
  const printed = Array.from({ length: trace?.count ?? 0 }, (_, id) => trace?.record(id)).flatMap((record) =>
    record?.kind === "point" && record.name === "stdout" && record.node === "app" ? [record.fields["text"]] : [],
  );
  expect(printed).toEqual(['[{"id":1,"name":"admin"}]']);
});
