// What the rules make of a service whose lock is in PostgreSQL, in the simulator.
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { faultline, testFolder } from "../e2e/run-cli.ts";
import { longCount } from "../long-count.ts";

const folder = testFolder();
mkdirSync(join(folder.path, "node_modules"));
symlinkSync(resolve("node_modules/pg"), join(folder.path, "node_modules/pg"));
symlinkSync(resolve("."), join(folder.path, "node_modules/faultline"));

const SCENARIO = "test/components/postgres/service.yaml";
const worker = readFileSync("test/components/postgres/worker.mjs", "utf8");
const CRASH = { kind: "crash", node: "db", at: "1s", for: "10ms" };

function run(program: string, faults: readonly object[], migration = "") {
  folder.write("worker.mjs", program);
  const text = readFileSync(SCENARIO, "utf8").replace('"off"', '"off", wal_writer_delay: 10s');
  const scenario = parse(text.replace("CREATE TABLE", `${migration}CREATE TABLE`)) as object;
  const file = folder.write("service.json", JSON.stringify({ ...scenario, faults, duration: "5s" }));
  return faultline(folder.path, ["run", file, "--no-report", "--reporter", "verbose"]);
}

it("passes a crash and a pause, and does not take the lock's statements for the service's work", () => {
  const { code, stdout } = run(worker, [CRASH, { kind: "pause", node: "w1", at: "2s", for: "2s" }]);
  expect(code, stdout).toBe(0);
  expect(stdout).toContain('INSERT INTO invoices (token) VALUES ($1) is protected by the lock "invoices"');
  expect(stdout).not.toContain("lock_request");
});

it("does not tolerate a grant that a crash has undone", () => {
  const lazy = `pool.on("connect", (client) => {
    const query = client.query.bind(client);
    client.query = (text, values) => query(text.replace("'synchronous_commit', 'on'", "'synchronous_commit', 'off'"), values);
  });`;
  const program = worker.replace("const lock =", `${lazy}\nconst lock =`).replaceAll("ttlMs: 1500", "ttlMs: 9000");
  // The guard would create its table with a durable commit, which takes the grants to the disk too.
  const migration = "CREATE TABLE faultline_tokens (name text, key text, token numeric, PRIMARY KEY (name, key));";
  const { code, stdout } = run(program, [CRASH], migration);
  expect(code, stdout).toBe(1);
  expect(stdout).toMatch(/lock-mutex +failed/);
  expect(stdout).not.toMatch(/fencing-grows +failed/);
});

const RUNS = longCount({ release: 20, full: 200 });

it(`has no finding in ${RUNS} runs of a search`, { timeout: 3_600_000 }, () => {
  const { code, stdout } = faultline(folder.path, ["explore", resolve(SCENARIO), "--runs", `${RUNS}`, "--no-report"]);
  expect(code, stdout).toBe(0);
  expect(stdout).toContain(`${RUNS} runs, no finding`);
});
