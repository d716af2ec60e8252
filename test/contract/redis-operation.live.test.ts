import { spawnSync } from "node:child_process";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CATEGORIES, isCommandName } from "../../src/programs/redis/access/categories.ts";
import { RedisServer } from "./redis-server.ts";
import { compareServers } from "./resp/conversation.ts";
import { CONVERSATIONS } from "./resp/operation-cases.ts";
import { randomCommands } from "./resp/random-commands.ts";
import { askServer, askSimulated, splitReplies } from "./resp/wire.ts";

type Ask = (commands: readonly (readonly string[])[]) => Promise<string[]>;

const listTexts = (reply = ""): string[] => [...reply.matchAll(/\$\d+\r\n(.*)\r\n/g)].map(([, text = ""]) => text);

describe.skipIf(spawnSync("redis-server", ["--version"]).status !== 0)("the operation of Redis", () => {
  let server: RedisServer;
  const askReal: Ask = async (commands) => (await askServer(server.port, [["FLUSHALL"], ...commands])).slice(1);
  beforeAll(async () => {
    server = await RedisServer.start();
  });
  afterAll(() => server.stop());

  it.each(Object.entries(CONVERSATIONS))("is that of redis-server: %s", async (name, conversation) => {
    const { simulated, real } = await compareServers(conversation);
    // The replies of these cases are compared elsewhere, with their order normalised.
    if (name.startsWith("keyspace events")) expect(simulated["events"]).toEqual(real["events"]);
    else expect(simulated).toEqual(real);
  });

  it("has the keyspace events of redis-server for commands in any order", async () => {
    const listen = ["CONFIG SET notify-keyspace-events KAn", "HELLO 3", "PSUBSCRIBE *"].map((line) => line.split(" "));
    await fc.assert(
      fc.property(randomCommands, async (all) => {
        const commands = [...listen, ...all];
        // A message to the sender of a command may arrive inside of its reply.
        const events = async (ask: Ask): Promise<string[]> =>
          [...(await ask(commands)).join("").matchAll(/__keyspace(.*)\r\n.*\r\n(.*)/g)].map(
            ([, key, name]) => `${key} ${name}`,
          );
        expect(await events(askSimulated)).toEqual(await events(askReal));
      }),
      { numRuns: Number(process.env["REDIS_RUNS"] ?? 40) },
    );
    await askReal([["CONFIG", "SET", "notify-keyspace-events", ""]]);
  });

  it("puts each command into the categories of redis-server", async () => {
    const commands = CATEGORIES.map((name) => ["ACL", "CAT", name]);
    const simulated = (await askSimulated(commands)).map(listTexts);
    const real = (await askReal(commands)).map(listTexts);
    const shared = (names: string[]): string[] =>
      names
        .filter(
          (name) => !/^(?:cluster|command)$/.test(name) && [simulated, real].every((all) => all.flat().includes(name)),
        )
        .sort();
    expect(simulated.map(shared)).toEqual(real.map(shared));
    expect(real.flat().filter((name) => !isCommandName(name))).toEqual([]);
  });

  it.each([
    ["SCAN", "redis.call('SET', 'm' .. i, 1)", ""],
    ["SSCAN", "redis.call('SADD', 'k', 'm' .. i)", "'k',"],
    ["HSCAN", "redis.call('HSET', 'k', 'm' .. i, 1)", "'k',"],
    ["ZSCAN", "redis.call('ZADD', 'k', 1, 'm' .. i)", "'k',"],
  ])("pages %s for large collections only, as redis-server does", async (name, add, key) => {
    const script = `for i = 1, tonumber(ARGV[1]) do ${add} end
      local cursor, pages, seen, count = '0', 0, {}, 0
      repeat
        local page = redis.call('${name}', ${key} cursor, 'MATCH', 'm*')
        cursor, pages = page[1], pages + 1
        for _, word in ipairs(page[2]) do
          if word ~= '1' and not seen[word] then seen[word], count = true, count + 1 end
        end
      until cursor == '0'
      return { count, pages > count / 30 }`;
    const commands = ["100", "128", "129", "512", "513"].map((size) => ["EVAL", script, "0", size]);
    expect(await askSimulated(commands)).toEqual(await askReal(commands));
  });

  it.each([
    ["short strings", "redis.call('SET', 'key:' .. i, 'value:' .. i, 'EX', 1000)"],
    ["long strings", "redis.call('SET', 'key:' .. i, string.rep('x', 700))"],
    ["small hashes", "redis.call('HSET', 'key:' .. i, 'name', 'value:' .. i, 'data', string.rep('x', 40))"],
    ["a list", "redis.call('RPUSH', 'k', string.rep('x', 100))"],
    ["a set", "redis.call('SADD', 'k', 'member:' .. i)"],
    ["a sorted set", "redis.call('ZADD', 'k', i, 'member:' .. i)"],
    ["a stream", "redis.call('XADD', 'k', '*', 'data', string.rep('x', 100))"],
  ])("estimates the memory of %s within a quarter", async (_name, write) => {
    const measure = async (ask: Ask): Promise<number> => {
      const replies = await ask([
        ["INFO", "memory"],
        ["EVAL", `for i = 1, 5000 do ${write} end`, "0"],
        ["INFO", "memory"],
      ]);
      const [before = 0, , after = 0] = splitReplies(replies.join("")).map((one) =>
        Number(/used_memory:(\d+)/.exec(one)?.[1]),
      );
      return after - before;
    };
    // With a limit, the server counts at each write.
    const askLimited: Ask = async (commands) =>
      (await askSimulated([["CONFIG", "SET", "maxmemory", "1gb"], ...commands])).slice(1);
    const real = await measure(askReal);
    for (const ask of [askSimulated, askLimited]) expect(Math.abs((await measure(ask)) / real - 1)).toBeLessThan(0.25);
  });
});
