// examples/billing as real processes with the package for production, and the lock with node-redis, against a real Redis.
import { spawn } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createClient, createCluster } from "redis";
import { transformSync } from "rolldown/utils";
import { assert, expect, it, onTestFinished, vi } from "vitest";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import { RedisServer } from "../contract/redis-server.ts";
import { install, packComponents } from "../e2e/npm.ts";
import { reserveAddresses } from "../ports.mjs";

const WAIT = { timeout: 60_000, interval: 100 };

async function startRedis() {
  const server = await RedisServer.start();
  onTestFinished(() => server.stop());
  return server;
}

/** The example as JavaScript, with nothing installed but the package for production and ioredis. */
function deploy(): string {
  const project = mkdtempSync(join(tmpdir(), "billing-project-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  cpSync("examples/billing", project, { recursive: true });
  for (const file of readdirSync(project).filter((name) => name.endsWith(".ts"))) {
    const options = { typescript: { rewriteImportExtensions: "rewrite" } } as const;
    const { code } = transformSync(file, readFileSync(join(project, file), "utf8"), options);
    writeFileSync(join(project, file.replace(/ts$/, "js")), code);
  }
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  const { version } = JSON.parse(readFileSync("node_modules/ioredis/package.json", "utf8")) as { version: string };
  expect(install(project, `faultline@file:${packComponents()}`, `ioredis@${version}`)).toMatchObject({ code: 0 });
  return project;
}

function start(file: string, address: string, env = {}) {
  const cwd = mkdtempSync(join(tmpdir(), "billing-"));
  const child = spawn(process.execPath, [file], {
    cwd,
    env: { ...env, PORT: address.split(":")[1] },
    stdio: ["ignore", "ignore", "inherit"],
  });
  onTestFinished(() => {
    child.kill("SIGKILL");
    rmSync(cwd, { recursive: true, force: true, maxRetries: 3 });
  });
  const isLeader = () =>
    fetch(`http://${address}`, { signal: AbortSignal.timeout(500) }).then(
      ({ ok }) => ok,
      () => false,
    );
  return { child, cwd, isLeader };
}

it(
  "the billing service goes on in a larger epoch after a paused leader, and after Redis has lost its data",
  { timeout: 240_000 },
  async () => {
    const project = deploy();
    const redis = await startRedis();
    const [ledgerAddress = "", ...addresses] = await reserveAddresses(3);
    const ledger = start(join(project, "ledger.js"), ledgerAddress);
    const env = { REDIS_URL: `redis://127.0.0.1:${redis.port}`, LEDGER_URL: `http://${ledgerAddress}` };
    const workers = addresses.map((address) => start(join(project, "worker.js"), address, env));
    const readEpochs = () =>
      readFileSync(join(ledger.cwd, "ledger.log"), "utf8")
        .split("\n")
        .slice(0, -1)
        .flatMap((line) => (JSON.parse(line) as { epoch?: number }).epoch ?? []);
    const findEpochAbove = (epoch: number) =>
      vi.waitFor(() => {
        const last = readEpochs().at(-1) ?? 0;
        expect(last).toBeGreaterThan(epoch);
        return last;
      }, WAIT);

    const first = await findEpochAbove(0);
    const leader = await vi.waitUntil(
      async () => workers[(await Promise.all(workers.map((one) => one.isLeader()))).indexOf(true)],
      WAIT,
    );
    leader.child.kill("SIGSTOP");
    await findEpochAbove(first);
    leader.child.kill("SIGCONT");
    await redis.restart();
    await findEpochAbove(2 * 2 ** 32);

    const epochs = readEpochs();
    expect(epochs).toEqual(epochs.toSorted((a, b) => a - b));
    expect([ledger, ...workers].map(({ child }) => child.exitCode)).toEqual([null, null, null]);
  },
);

it("a lock takes a client of node-redis, and refuses its cluster client by name", async () => {
  const server = await startRedis();
  const url = `redis://127.0.0.1:${server.port}`;
  const redis = await createClient({ url })
    .on("error", () => {})
    .connect();
  const one = new RedisLock({ redis });
  const other = new RedisLock({ redis });
  const first = await one.acquire("job");
  assert(first.outcome === "granted");
  expect((await other.acquire("job")).outcome).toBe("busy");
  expect(await first.lock.release()).toBe("released");
  const second = await other.acquire("job", { autoExtend: false });
  assert(second.outcome === "granted");
  expect(second.lock.fencing).toBeGreaterThan(first.lock.fencing);
  await second.lock.release();
  redis.destroy();
  expect((await one.acquire("job")).outcome).toBe("unavailable");
  const cluster = createCluster({ rootNodes: [{ url }] });
  expect(() => new RedisLock({ redis: cluster as never })).toThrow(expect.objectContaining({ code: "REDIS_CLIENT" }));
});
