// Connects the two latest major versions of each driver that the manual lists, with default options, and writes and reads a value.
// `node test/soak/drivers.mjs FOLDER [NODE...]` installs them into the folder, and runs them with each of the given Node.js.
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

const REDIS = ["redis", "redis-server"];
const MYSQL = ["mysql", "mariadb"];
/** The package, its major versions, and the programs to which it connects. */
const DRIVERS = [
  // Version 7 opens no connection on Node.js 14 or later, with or without a simulator.
  ["pg", [8], ["postgres"]],
  ["postgres", [3, 4], ["postgres"]],
  ["mongodb", [7, 8], ["mongodb"]],
  ["mongoose", [8, 9], ["mongodb"]],
  ["mysql2", [2, 3], MYSQL],
  // It lacks the authentication of MySQL 8 and later.
  ["mysql", [2], ["mariadb"]],
  // Version 2 hashes a password for MySQL wrongly, and so needs `allowPublicKeyRetrieval` on any server.
  ["mariadb", [2], ["mariadb"]],
  ["mariadb", [3], MYSQL],
  ["ioredis", [5, 6], REDIS],
  ["redis", [5, 6], REDIS],
  ["bullmq", [5, 6], REDIS],
  // Version 5 is widely used, but has only a beta.
  ["redlock", [3, 4, "5.0.0-beta.2"], REDIS],
];
const ACCOUNT = { user: "app", password: "secret", database: "shop" };
const CLI = join(import.meta.dirname, "../../dist/cli/main.js");

const folder = resolve(process.argv[2]);
const runtimes = process.argv.length > 3 ? process.argv.slice(3) : [process.execPath];
const dependencies = { ioredis: "5" };
mkdirSync(join(folder, "scenarios"), { recursive: true });
for (const [driver, majors, programs] of DRIVERS)
  for (const major of majors) {
    const alias = `${driver}-v${Number.parseInt(major)}`;
    dependencies[alias] = `npm:${driver}@${major}`;
    for (const program of programs) {
      const name = `${alias}-on-${program}`;
      const nodes = [{ name: "db", program, config: REDIS.includes(program) ? {} : ACCOUNT }];
      const workload = [{ run: "../client.cjs", after: "db", env: { DRIVER: driver, PACKAGE: alias } }];
      writeFileSync(join(folder, "scenarios", `${name}.yaml`), JSON.stringify({ name, nodes, workload }));
    }
  }
writeFileSync(join(folder, "package.json"), JSON.stringify({ private: true, dependencies }));
copyFileSync(join(import.meta.dirname, "servers/driver-client.cjs"), join(folder, "client.cjs"));

const run = (file, args) => spawnSync(file, args, { cwd: folder, stdio: "inherit" }).status === 0;
if (!run("npm", ["install", "--ignore-scripts", "--legacy-peer-deps", "--no-audit", "--no-fund"])) process.exit(2);
for (const runtime of runtimes)
  if (!run(runtime, [CLI, "sweep", "scenarios", "--seeds", "1", "--workers", "1", "--no-report"])) process.exitCode = 1;
