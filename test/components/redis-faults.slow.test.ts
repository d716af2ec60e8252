// What the rules say about a service whose Redis is flushed, or becomes a replica.
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { project } from "../lab/stack/project.ts";

const { load, run } = project({
  "store.mjs": `
    import { createServer } from "node:http";
    createServer((request, response) => request.resume().on("end", () => response.end())).listen(80);`,
  "job.mjs": `
    import { Redis } from "ioredis";
    import { LOCK_REDIS_OPTIONS, RedisLock } from "faultline/components";
    const locks = new RedisLock({ redis: new Redis("redis://redis", LOCK_REDIS_OPTIONS) });
    setInterval(async () => {
      const { lock } = await locks.acquire("job", { ttlMs: 5_000 });
      const body = JSON.stringify(process.env.SENDS_TOKEN ? { token: String(lock.fencing) } : {});
      await fetch("http://store/rows", { method: "POST", body });
      await lock.release();
    }, 1_000);`,
  "counter.mjs": `
    import { Redis } from "ioredis";
    const redis = new Redis("redis://redis");
    setInterval(() => redis.incr("count").catch(() => {}), 2_000);`,
});

beforeAll(async () => {
  const { source } = await load("nodes: [{ program: redis }]\nduration: 1s");
  const modules = join(dirname(source!.path), "node_modules");
  mkdirSync(modules);
  symlinkSync(resolve("node_modules/ioredis"), join(modules, "ioredis"));
  symlinkSync(resolve("."), join(modules, "faultline"));
});

const flushBetweenGrants = (env: string, clockStep = "-60s"): string => `
nodes: [{ name: redis, program: redis }, { name: store, run: ./store.mjs }, { name: job, run: ./job.mjs, env: ${env} }]
faults: [{ kind: redis-flush, at: 4500ms }, { kind: step, node: redis, by: ${clockStep}, at: 4500ms }]
duration: 8s`;

it("passes a job that sends its tokens after a flush, while the server's clock goes on", async () => {
  const { result } = await run(flushBetweenGrants("{ SENDS_TOKEN: 1 }", "1ms"));
  expect(result.outcome).toBe("holds");
});

it("passes a job that uses no fencing tokens, after a flush and a step back of the clock while nobody held its lock", async () => {
  const { result } = await run(flushBetweenGrants("{}"));
  expect(result.outcome).toBe("holds");
  expect(result.verdicts.flatMap(({ unchecked = [] }) => unchecked).join()).toContain("the tokens that Redis repeated");
});

it("fails one that sends them to its store, and names the remedy", async () => {
  const { findings } = await run(flushBetweenGrants("{ SENDS_TOKEN: 1 }"));
  expect(findings).toMatch(/with fencing token \d+ .*redis-flush.*give the lock the option epochOf/);
});

it("does not double the period that ends an error of the server", async () => {
  const { findings } = await run(`
nodes: [{ name: redis, program: redis }, { name: w, run: ./counter.mjs }]
faults: [{ kind: redis-demote, connections: open, at: 9s }]
duration: 50s`);
  expect(findings).toContain("against a read only replica. That ");
});
