import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { CommandParser, ProtocolError, splitLine } from "../../../src/programs/redis/resp/command-parser.ts";
import { encodeCommand } from "../../contract/resp/wire.ts";

function commandsIn(...pieces: readonly string[]): (readonly string[])[] {
  const parser = new CommandParser();
  const commands: (readonly string[])[] = [];
  for (const piece of pieces) {
    parser.push(piece);
    for (let words; (words = parser.next()) !== undefined;) commands.push(words);
  }
  return commands;
}

describe("the parser of commands", () => {
  it("gives the same commands however the bytes are cut", async () => {
    const word = fc.string({ unit: fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)) });
    const commands = fc.array(fc.array(word, { minLength: 1 }), { minLength: 1, maxLength: 5 });
    await fc.assert(
      fc.property(commands, fc.array(fc.nat({ max: 400 })), (sent, cuts) => {
        const bytes = sent.map(encodeCommand).join("");
        const places = [...new Set([0, ...cuts.filter((cut) => cut < bytes.length), bytes.length])].sort(
          (a, b) => a - b,
        );
        const pieces = places.slice(1).map((end, i) => bytes.slice(places[i], end));
        expect(commandsIn(...pieces)).toEqual(sent);
      }),
    );
  });

  it("takes lines as people type them, between commands and with empty ones", () => {
    expect(commandsIn('\r\nPING\r\nSET a "b c"\n', encodeCommand(["GET", "a"]), "*0\r\n*-1\r\nPI", "NG\r\n")).toEqual([
      [],
      ["PING"],
      ["SET", "a", "b c"],
      ["GET", "a"],
      ["PING"],
    ]);
  });

  it.each([
    ["*x\r\n", "invalid multibulk length"],
    ["*2000000\r\n", "invalid multibulk length"],
    ["*1\r\nGET\r\n", "expected '$', got 'G'"],
    ["*1\r\n$-1\r\n", "invalid bulk length"],
    ["*1\r\n$99999999999\r\n", "invalid bulk length"],
    ['SET a "b\r\n', "unbalanced quotes in request"],
    ["x".repeat(70_000), "too big inline request"],
  ])("refuses %j", (bytes, complaint) => {
    expect(() => commandsIn(bytes)).toThrow(new ProtocolError(complaint));
  });

  it("reads quotes as redis-cli writes them", () => {
    expect(splitLine(String.raw`a "\x00\n\"é" 'it\'s' ""`)).toEqual(["a", '\0\n"é', "it's", ""]);
    expect(splitLine(`a "b"c`)).toBeUndefined();
  });
});
