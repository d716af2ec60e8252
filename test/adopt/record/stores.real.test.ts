// `init` starts projects on real servers.
import { readFileSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { expect, it, vi } from "vitest";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { findServer, hasServer } from "../../hosts/threaded/installed.ts";
import { writeFiles, type Files } from "../init/run-init.ts";

const root = testFolder().path;
// The command receives no variable but the PATH.
const servers = (["mariadb", "mongodb"] as const).flatMap((program) => findServer(program) ?? []).map(dirname);
vi.stubEnv("PATH", [process.env["PATH"], ...servers].join(delimiter));
const LISTEN = 'import { createServer } from "node:http";\ncreateServer((_, response) => response.end()).listen(3000);';

async function init(name: string, files: Files, manifest: object) {
  const folder = writeFiles(join(root, name), {
    "package.json": JSON.stringify({ type: "module", ...manifest }),
    ...files,
  });
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  return { folder, ...(await faultlineInProcess(folder, ["init"])) };
}

it.runIf(hasServer("mariadb"))(
  "starts a service on MariaDB after its migrations, without a seed that fails",
  async () => {
    const { stdout, folder } = await init(
      "mariadb",
      {
        "compose.yaml": "services: { db: { image: mariadb, environment: { MARIADB_ROOT_PASSWORD: swordfish } } }",
        ".env": "DATABASE_URL=mysql://ann:hunter2@localhost/shop",
        "drizzle/0000_a.sql":
          "CREATE TABLE `a` (id int);\n--> statement-breakpoint\nCREATE TABLE b (id int);--> statement-breakpoint\nCREATE INDEX i ON b (id);",
        "seed.js": 'throw new Error("Seeding is switched off");',
        "server.js": `import mysql from "mysql2/promise";
await (await mysql.createConnection(process.env.DATABASE_URL)).query("SELECT * FROM a, b");\n${LISTEN}`,
      },
      { scripts: { start: "node server.js", seed: "node seed.js" }, dependencies: { mysql2: "3", "drizzle-orm": "0" } },
    );
    expect(stdout).toMatch(
      /! seed: left out, because it fails: Error: Seeding is switched off[^]*✓ app answers GET \/ with 200/,
    );
    expect(readFileSync(join(folder, "scenarios/mariadb.yaml"), "utf8")).not.toMatch(/hunter2|swordfish|run: \S*seed/);
  },
);

it.runIf(hasServer("mongodb"))("starts a service that logs in to its own database of MongoDB", async () => {
  const { stdout } = await init(
    "mongodb",
    {
      ".env.example": "MONGODB_URI=mongodb://ann:hunter2@127.0.0.1:27018/shop",
      "server.js": `import { MongoClient } from "mongodb";
await new MongoClient(process.env.MONGODB_URI).db().collection("a").insertOne({});\n${LISTEN}`,
    },
    { scripts: { start: "node server.js" }, dependencies: { mongodb: "7" } },
  );
  expect(stdout).toContain("✓ app answers GET / with 200");
});
