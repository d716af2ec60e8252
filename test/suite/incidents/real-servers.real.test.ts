// A client library sees the same of a simulated refusal, `LOADING` or failover as of a real server in that state.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { createConnection } from "mysql2/promise";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { RedisServer } from "../../contract/redis-server.ts";
import { startServer } from "../../differential/postgres-server.ts";
import { PROGRAMS, runInput } from "../../packs/stores/mysql/database.ts";
import { withFreeServer } from "../../packs/stores/mysql/free-server.ts";
import { runWithDatabase } from "../../packs/stores/postgres/database.ts";
import { reservePort } from "../../ports.mjs";

const PROBE = join(import.meta.dirname, "probe.mjs");
const TABLE = "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1)";

/** @param newUrl  The server that connections from after a failover reach. */
async function probeReal(client: string, url: string, newUrl = url): Promise<string[]> {
  const env = { CLIENT: client, URL: url, NEW_URL: newUrl };
  const { stdout } = await promisify(execFile)(process.execPath, [PROBE], { env });
  return stdout.trimEnd().split("\n");
}

/** The client connects, and makes its calls after the fault has begun. */
async function probeSimulated(client: string, url: string, server: object, fault: object): Promise<string[]> {
  const app = { name: "app", run: PROBE, after: "db", env: { CLIENT: client, URL: url, WAIT_MS: 2_000 } };
  const nodes = [{ name: "db", ...server }, app];
  const scenario = { name: "probe", nodes, faults: [{ ...fault, at: "1s" }], checks: [], duration: "8s" };
  return (await runInput(scenario as never)).lines;
}

it("refuses connections as a closed port does", async () => {
  const real = await probeReal("refused", `tcp://127.0.0.1:${await reservePort()}`);
  expect(real.filter((line) => line.includes("ECONNREFUSED"))).toHaveLength(4);
  expect(
    await probeSimulated("refused", "tcp://db:6379", { program: "redis" }, { kind: "refuse", node: "db" }),
  ).toEqual(real);
});

describe.each(["ioredis", "node-redis"])("%s", (client) => {
  it("sees a Redis that has failed over as a replica", async () => {
    const server = await RedisServer.start();
    onTestFinished(() => server.stop());
    await server.ask("REPLICAOF", "127.0.0.1", String(await reservePort()));
    const real = await probeReal(client, `redis://127.0.0.1:${server.port}`);
    expect(real.join()).toContain("READONLY");
    const fault = { kind: "redis-demote", connections: "open" };
    expect(await probeSimulated(client, "redis://db", { program: "redis" }, fault)).toEqual(real);
  });

  it("sees a Redis that loads its data", async () => {
    const folder = mkdtempSync(join(tmpdir(), "faultline-loading-"));
    const slowly = ["--key-load-delay", "20000", "--loading-process-events-interval-bytes", "1024"];
    const server = await RedisServer.start(["--dir", folder, "--rdbcompression", "no", ...slowly]);
    onTestFinished(() => server.stop().then(() => rmSync(folder, { recursive: true })));
    await server.ask("EVAL", "for i = 1, 10000 do redis.call('SET', 'key' .. i, string.rep('x', 1100)) end", "0");
    await server.ask("SAVE");
    await server.restart();
    const real = await probeReal(client, `redis://127.0.0.1:${server.port}`);
    expect(real.join()).toContain("LOADING");
    expect(await probeSimulated(client, "redis://db", { program: "redis" }, { kind: "redis-loading" })).toEqual(real);
  });
});

it("passes messages between the two sides of a failover as a Redis and its replica do", async () => {
  const primary = await RedisServer.start(["--repl-diskless-sync", "no"]);
  const replica = await RedisServer.start(["--replicaof", "127.0.0.1", String(primary.port)]);
  onTestFinished(() => primary.stop());
  onTestFinished(() => replica.stop());
  await expect.poll(() => replica.ask("INFO", "replication"), { timeout: 30_000 }).toContain("master_link_status:up");
  const real = await probeReal("channels", `redis://127.0.0.1:${replica.port}`, `redis://127.0.0.1:${primary.port}`);
  expect(real).toContain("fresh got fresh,last");
  const fault = { kind: "redis-demote", connections: "open" };
  expect(await probeSimulated("channels", "redis://db", { program: "redis" }, fault)).toEqual(real);
});

describe("a PostgreSQL that has failed over", () => {
  let primary: Awaited<ReturnType<typeof startServer>>;
  let standby: typeof primary;
  beforeAll(async () => {
    primary = await startServer({}, false);
    await primary.run([join(primary.bin, "psql"), "-c", TABLE]);
    standby = await startServer({}, false, primary.port);
  });
  afterAll(() => Promise.all([standby.stop(), primary.stop()]));

  const findUrl = ({ port }: typeof primary): string => `postgres://postgres@127.0.0.1:${port}/postgres`;

  it("keeps the advisory locks of old connections apart from those of new ones", async () => {
    const real = await probeReal("advisory locks", findUrl(standby), findUrl(primary));
    expect(real).toContain('other SELECT pg_try_advisory_lock(1): [{"pg_try_advisory_lock":false}]');
    expect(real).toContain('fresh SELECT pg_try_advisory_lock(1): [{"pg_try_advisory_lock":true}]');
    const url = "postgres://postgres@db/postgres";
    const fault = { kind: "postgres-demote" };
    expect(await probeSimulated("advisory locks", url, { program: "postgres" }, fault)).toEqual(real);
  });

  it("sends no further notification to a connection that was listening", async () => {
    const steps = ["a: LISTEN jobs", "b: NOTIFY jobs", 1_500, "c: LISTEN jobs", "d: NOTIFY jobs"];
    const { lines } = await runWithDatabase({ steps, scenario: { faults: [{ kind: "postgres-demote", at: "1s" }] } });
    expect(lines).toEqual(["a: notified jobs", "c: notified jobs"]);
  });

  it.each(["pg", "postgres.js"])("looks like a standby to %s", async (client) => {
    const real = await probeReal(client, findUrl(standby));
    expect(real.join()).toContain("25006");
    const server = { program: "postgres", config: { init: TABLE } };
    const simulated = await probeSimulated(client, "postgres://postgres@db/postgres", server, {
      kind: "postgres-demote",
    });
    expect(simulated).toEqual(real);
  });
});

it.each(PROGRAMS)("%s looks like a server with read_only after a failover", async (program) => {
  const real = await withFreeServer(program, async (url) => {
    const operator = await createConnection({ uri: url, multipleStatements: true });
    const account = "app@'127.0.0.1'";
    await operator.query(`CREATE DATABASE shop; USE shop; ${TABLE};
      CREATE USER ${account} IDENTIFIED BY 'app'; GRANT ALL ON shop.* TO ${account}; SET GLOBAL read_only = 1`);
    await operator.end();
    return probeReal("mysql2", `${url.replace("faultline@", "app:app@")}/shop`);
  });
  expect(real.join()).toContain("1290");
  const server = { program, config: { user: "app", password: "app", database: "shop", init: TABLE } };
  expect(await probeSimulated("mysql2", "mysql://app:app@db/shop", server, { kind: `${program}-demote` })).toEqual(
    real,
  );
});
