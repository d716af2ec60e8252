// The safe setup of examples/payouts in the simulator, with a real PostgreSQL.
import { spawn } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { javascriptOf } from "../contract/javascript.ts";
import { hasPgBouncer, startPgBouncer } from "../contract/pgbouncer.ts";
import { openPg } from "../contract/postgres-pools.ts";
import { RedisServer } from "../contract/redis-server.ts";
import { startServer } from "../differential/postgres-server.ts";
import { faultline, testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();
cpSync("examples/payouts", folder.path, { recursive: true });
mkdirSync(join(folder.path, "node_modules"));
for (const name of ["pg", "ioredis"])
  symlinkSync(resolve("node_modules", name), join(folder.path, "node_modules", name));
symlinkSync(resolve("."), join(folder.path, "node_modules", "faultline"));
const worker = readFileSync("examples/payouts/worker.ts", "utf8");

function run(program: string) {
  folder.write("worker.ts", program);
  return faultline(folder.path, ["run", "payouts.yaml", "--no-report", "--logs"]);
}

describe("examples/payouts", () => {
  it("passes, and its guard refuses the paused worker", () => {
    const { code, stdout, stderr } = run(worker);
    expect(code, stdout).toBe(0);
    expect(stderr).toMatch(/FENCING_STALE: "payouts" has accepted the fencing token \d+, so it refuses 4294967297/);
  });

  it("fails if the database does not compare the tokens", () => {
    const careless = '(text, values) => client.query(text.replace(/ WHERE stored.*excluded.token/, ""), values)';
    const { code, stdout } = run(worker.replace("guard.check(client,", `guard.check(${careless},`));
    expect(code, stdout).toBe(1);
    expect(stdout).toContain("no-stale-token failed");
  });

  it.skipIf(!hasPgBouncer)("pays through PgBouncer, outside the simulator", async () => {
    const database = await startServer({}, false);
    onTestFinished(() => database.stop());
    const redis = await RedisServer.start();
    onTestFinished(() => redis.stop());
    const bouncer = await startPgBouncer(database.port);
    onTestFinished(() => bouncer.stop());
    const pool = openPg({ port: database.port });
    await pool.query(readFileSync("examples/payouts/schema.sql", "utf8"));
    const env = {
      DATABASE_URL: `postgres://postgres@127.0.0.1:${bouncer.port}/postgres`,
      REDIS_URL: `redis://127.0.0.1:${redis.port}`,
    };
    folder.write("worker.mjs", javascriptOf("worker.ts", worker));
    const child = spawn(process.execPath, ["worker.mjs"], { cwd: folder.path, env, stdio: "inherit" });
    onTestFinished(() => void child.kill());
    const countPayouts = async () => (await pool.query("SELECT FROM payouts")).rowCount;
    await expect.poll(countPayouts, { timeout: 30_000 }).toBeGreaterThan(1);
  });
});
