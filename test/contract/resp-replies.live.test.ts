import { spawnSync } from "node:child_process";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { COMMANDS } from "../../src/programs/redis/commands/all.ts";
import { splitLine } from "../../src/programs/redis/resp/command-parser.ts";
import { RedisServer } from "./redis-server.ts";
import { CASES } from "./resp/cases.ts";
import { randomCommands } from "./resp/random-commands.ts";
import { SCRIPTS } from "./resp/script-cases.ts";
import { askServer, askSimulated, sortedReply, splitReplies } from "./resp/wire.ts";

/** Their order is that of a hash table with a random seed; a transaction may hold one of them. */
const UNORDERED = /^(?:exec|sdiff|sunion|sinter|smembers|spop|srandmember|keys|hrandfield|zrandmember)$/i;

/** Clients are counted over the life of a server. */
const CLIENT_ID = /(\$2\r\nid\r\n:)\d+/;

const commandsOf = (lines: string): string[][] =>
  lines
    .trim()
    .split("\n")
    .map((line) => splitLine(line.trim()) ?? []);

/** A command and its answer a line. */
function transcript(commands: readonly (readonly string[])[], replies: readonly string[]): string[] {
  // Channels answer once for each name, so that answers and commands part there.
  if (replies.length !== commands.length) return replies.map((reply) => JSON.stringify(reply.replace(CLIENT_ID, "$1")));
  return commands.map((words, i) => {
    const reply = (replies[i] ?? "").replace(CLIENT_ID, "$1");
    return `${words.join(" ")} → ${JSON.stringify(UNORDERED.test(words[0] ?? "") ? sortedReply(reply) : reply)}`;
  });
}

const isThere = spawnSync("redis-server", ["--version"]).status === 0;

describe.skipIf(!isThere)("answers to clients of Redis", () => {
  let server: RedisServer;
  beforeAll(async () => {
    server = await RedisServer.start();
  });
  afterAll(() => server.stop());

  it.each(Object.entries({ ...CASES, ...SCRIPTS }))(
    "are those of redis-server, byte for byte: %s",
    async (_name, lines) => {
      const commands = commandsOf(lines);
      await askServer(server.port, [["FLUSHALL"], ["SCRIPT", "FLUSH"]]);
      const expected = transcript(commands, await askServer(server.port, commands));
      expect(transcript(commands, await askSimulated(commands))).toEqual(expected);
    },
  );

  it("are those of redis-server for commands in any order", async () => {
    await fc.assert(
      fc.property(randomCommands, async (commands) => {
        await askServer(server.port, [["FLUSHALL"]]);
        const expected = transcript(commands, await askServer(server.port, commands));
        expect(transcript(commands, await askSimulated(commands))).toEqual(expected);
      }),
    );
  });

  it("describe each command as redis-server does: its arity, flags and keys", async () => {
    const names = COMMANDS.map(({ name }) => name);
    const described = async (ask: (commands: readonly string[][]) => Promise<string[]>): Promise<string[]> => {
      const [reply = ""] = await ask([["COMMAND", "INFO", ...names]]);
      return splitReplies(reply.slice(reply.indexOf("\r\n") + 2)).map((one) => {
        const [name = "", arity, flags = "", ...keys] = splitReplies(one.slice(one.indexOf("\r\n") + 2)).slice(0, 6);
        return [name, arity, sortedReply(flags), ...keys].join(" ").replace(/\r\n/g, " ");
      });
    };
    expect(await described(askSimulated)).toEqual(await described((commands) => askServer(server.port, commands)));
  });
});
