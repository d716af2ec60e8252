import { describe, expect, it } from "vitest";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { decodeMessage } from "../../src/trace/decoder.ts";

const command = (...words: string[]): string =>
  `*${String(words.length)}\r\n${words.map((word) => `$${String(word.length)}\r\n${word}\r\n`).join("")}`;

describe("what a connection says", () => {
  it.each([
    ["GET /ping?x=1 HTTP/1.1\r\nHost: a\r\n\r\n", "GET /ping", "GET /ping?x=1", false],
    ["HTTP/1.1 200 OK\r\n\r\n", "200", "→ 200 OK", true],
    ["HTTP/1.1 204\r\n\r\n", "204", "→ 204", true],
    [command("set", "lock", "a1", "NX", "PX", "1500"), "SET", "set lock a1 NX PX 1500", false],
    [command("GET", "a") + command("GET", "b"), "GET", "GET a and 1 more", false],
    [command("eval", "return 1 ".repeat(20), "0"), "EVAL", "eval return 1 return 1 return 1 retu… 0", false],
    [
      command("EVALSHA", "96da70f7716f27d278a5218544df37f9e0a0b1c2", "1", "lock"),
      "EVALSHA",
      "EVALSHA 96da70f… 1 lock",
      false,
    ],
    ["+OK\r\n", "OK", "→ OK", true],
    ["-NOSCRIPT No matching script.\r\n", "NOSCRIPT", "→ NOSCRIPT No matching script.", true],
    [":3\r\n", "number", "→ 3", true],
    ["$-1\r\n", "nil", "→ nil", true],
    ["$5\r\nhello\r\n", "value", '→ "hello"', true],
    ["*2\r\n:1\r\n:2\r\n", "list", "→ list of 2", true],
    ["\u0001\u0002", "data", "2 bytes", false],
    ["", "data", "0 bytes", false],
  ])("reads %j", (data, kind, text, isReply) => {
    expect(decodeMessage(createCatalog().decoders, "tcp.data", { type: "tcp.data", data })).toEqual({
      kind,
      text,
      isReply,
    });
  });

  it("names what happens to a connection", () => {
    expect(
      decodeMessage(createCatalog().decoders, "tcp.connect", { type: "tcp.connect", sport: 40_000, dport: 6379 })?.text,
    ).toBe("connect to port 6379");
    expect(
      decodeMessage(createCatalog().decoders, "tcp.reset", { type: "tcp.reset", sport: 6379, dport: 40_000 })?.text,
    ).toBe("reset");
    expect(decodeMessage(createCatalog().decoders, "raft.append", { type: "raft.append" })).toBeUndefined();
  });
});
