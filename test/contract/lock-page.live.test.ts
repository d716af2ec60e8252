import { Redis } from "ioredis";
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { afterAll, afterEach, beforeEach, describe, expect, it } from "vitest";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import { IoRedisClient } from "../../src/live/ioredis-client.ts";
import { SystemClock } from "../../src/ports/defaults/system-clock.ts";
import { SystemRandom } from "../../src/ports/defaults/system-random.ts";
import { SystemTimers } from "../../src/ports/defaults/system-timers.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { exampleFolder, exampleOf, runExample } from "../docs/component-examples.ts";
import { snippetsOf } from "../docs/snippets.ts";
import { RedisServer } from "./redis-server.ts";

const folder = exampleFolder();
afterAll(() => rmSync(folder, { recursive: true }));

const blocks = snippetsOf("docs/components/lock.md");
const command = (start: string): string => blocks.find(({ text }) => text.startsWith(start))?.text.trim() ?? "";
const { text: program, printed } = exampleOf("examples/nodes/lock-client.ts");

describe.skipIf(spawnSync("redis-server", ["--version"]).status !== 0)("the Redis of docs/components/lock.md", () => {
  let server: RedisServer;
  beforeEach(async () => void (server = await RedisServer.start()));
  afterEach(() => server.stop());

  it("lets in the client that the page recommends, with the permissions that it names and no fewer", async () => {
    const words = command("ACL SETUSER").split(" ");
    expect(await server.ask(...words)).toBe("+OK\r\n");
    const text = program.replace("6379", String(server.port));
    const { stdout, stderr } = runExample(folder, { file: "lock-client.ts", text, printed });
    expect(stdout + stderr).toBe(printed);

    const timers = new SystemTimers();
    const client = new Redis({ port: server.port, username: "locks", password: "secret" });
    client.on("error", () => undefined);
    const ports = { clock: new SystemClock(), timers, random: new SystemRandom(), observer: silentObserver };
    const isEnough = async (): Promise<boolean> => {
      const redis = new IoRedisClient(client, { timeoutMs: 60_000 });
      const lock = new RedisLock({ ...ports, redis, epochOf: async () => 1 });
      const got = await lock.acquire("report:2", { ttlMs: 60_000, autoExtend: false });
      if (got.outcome !== "granted") return false;
      await server.ask("PERSIST", "report:2");
      await got.lock.extend();
      const isExtended = (await server.ask("PTTL", "report:2")) !== ":-1\r\n";
      return (await got.lock.release()) === "released" && isExtended;
    };
    const unneeded: string[] = [];
    expect(await isEnough()).toBe(true);
    for (const permission of words.filter((word) => word.startsWith("+"))) {
      await server.ask("ACL", "SETUSER", "locks", permission.replace("+", "-"));
      if (await isEnough()) unneeded.push(permission);
      await server.ask("ACL", "SETUSER", "locks", permission);
      await server.ask("DEL", "report:2");
    }
    client.disconnect();
    timers.close();
    // The server knows the scripts by now.
    expect(unneeded).toEqual(["+eval"]);
  });

  it("loses the fences that the page's command deletes, and no others", async () => {
    for (const key of ["fence:{order:2025-1}", "fence:{order:2026-1}", "order:2025-1"])
      await server.ask("SET", key, "1");
    const script = command("redis-cli").replaceAll("redis-cli", `redis-cli -p ${String(server.port)}`);
    expect(spawnSync("sh", ["-c", script], { encoding: "utf8" }).stdout.trim()).toBe("1");
    expect(await server.ask("EXISTS", "fence:{order:2026-1}", "order:2025-1", "fence:{order:2025-1}")).toBe(":2\r\n");
  });
});
