// The server behaves in the simulation as it does outside, also through its ends.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import mysql from "mysql2/promise";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../../../src/cli/scenario-files.ts";
import { fixture, HAS_MARIADB, PROGRAMS, runInput } from "./database.ts";
import { withFreeServer } from "./free-server.ts";

const QUICK = [
  'clock and random values: {"seconds":1,"isOnTime":true,"repeated":[]}',
  'repeatable read: ["","","new"]',
  'waiters of a row: {"next":10,"meanwhile":"","written":"0123"}',
  'waiters of a key: [0,"refused","refused","refused"]',
  "deadlock on a gap: [0,1213]",
  "metadata lock: [0,2]",
  "named lock: [0,1]",
  "statement timeout: true",
  'kill: {"insert":0,"victim":"lost"}',
  "indexes on many rows: [252,1]",
];
const ALL = [...QUICK, 'lock wait timeout: {"errno":1205,"isOnTime":true}', 'idle session: "lost"', "event: [0,1]"];

const load = async (name: string) => (await loadFile(fixture(`${name}.yaml`)))[0]!;

describe.each(PROGRAMS)("%s", (program) => {
  it("has its locks, time limits and events on virtual time", async () => {
    expect((await runInput(await load(`${program}-semantics`))).lines).toEqual(ALL);
  });

  const askFreeServer = async (variables: object) => {
    const { stdout } = await withFreeServer(program, async (url) => {
      const connection = await mysql.createConnection(url);
      await connection.query("CREATE DATABASE test");
      await connection.end();
      const env = { DATABASE_URL: `${url}/test`, ...variables };
      return promisify(execFile)(process.execPath, [fixture("semantics.mjs")], { env });
    });
    return stdout.trim().split("\n");
  };

  if (program === "mariadb")
    it("gives the same results as a free server in the quick cases", { timeout: 300_000 }, async () => {
      expect(await askFreeServer({ QUICK: "1" })).toEqual(QUICK);
    });

  it("gives the same results as a free server", { timeout: 300_000 }, async () => {
    expect(await askFreeServer({})).toEqual(ALL);
  });

  describe("an acknowledged commit", () => {
    it("survives a kill, a power loss and a stop", async () => {
      const { lines, result } = await runInput(await load(`${program}-restarts`));
      expect(result.outcome).toBe("holds");
      expect(JSON.parse(lines[0]!)).toSatisfy(({ acknowledged, unknown }) => acknowledged > 40 && unknown > 20);
    });

    it.each([
      ["kill", "holds"],
      ["crash", "violated"],
    ])("with innodb_flush_log_at_trx_commit=2, after a %s the count %s", async (kind, outcome) => {
      const settings = { innodb_flush_log_at_trx_commit: 2 };
      const { result, lines } = await runInput({
        name: "unsynced",
        nodes: [{ name: "db", program, config: { database: "bank", init: fixture("schema.sql"), settings } }],
        workload: [{ run: fixture("counter.mjs"), after: "db" }],
        faults: ["2300ms", "5700ms"].map((at) => ({ kind, node: "db", at, for: "500ms" })),
      } as never);
      const { acknowledged, stored } = JSON.parse(lines[0]!);
      expect([result.outcome, stored < acknowledged]).toEqual([outcome, kind === "crash"]);
    });
  });
});

it.runIf(HAS_MARIADB)("transfers with FOR UPDATE keep the sum, with equal digests", async () => {
  const scenario = await load("mariadb-transfers");
  const first = await runInput(scenario);
  const second = await runInput(scenario);
  expect([first.result.outcome, first.result.digest]).toEqual(["holds", second.result.digest]);
});
