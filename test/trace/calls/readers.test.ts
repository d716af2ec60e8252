import { describe, expect, it } from "vitest";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import type { CallRequest } from "../../../src/trace/calls/call.ts";
import { Conversation } from "../../../src/trace/calls/conversation.ts";
import { createCallMatcher, parseCallPattern } from "../../../src/trace/calls/pattern.ts";

const encode = (...commands: string[]): string =>
  commands
    .map((command) => command.split(" "))
    .map((words) => `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`)
    .join("");

const cut = (text: string, size: number): string[] => text.match(new RegExp(`.{1,${size}}`, "gs")) ?? [];

function readRequests(data: string): readonly CallRequest[] {
  return new Conversation(createCatalog().decoders, 80).readRequests(data);
}

describe.each([1, 5, 10_000])("calls in pieces of %i bytes", (size) => {
  function converse(requests: string, answers: string): string[] {
    const conversation = new Conversation(createCatalog().decoders, 80);
    for (const piece of cut(requests, size)) conversation.readRequests(piece);
    return cut(answers, size)
      .flatMap((piece) => conversation.readAnswers(piece))
      .map(({ request, text, outcome }) => `${request.kind}: ${text}, ${outcome}`);
  }

  it("pairs an HTTP pipeline, up to an upgrade", () => {
    const requests = ["HEAD /v1/items/17", "GET /a?b=1", "GET /c", "GET /ws"].map((one) => `${one} HTTP/1.1\r\n\r\n`);
    const answers =
      "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nHTTP/1.1 103 Early Hints\r\n\r\n" +
      "HTTP/1.1 503 Busy\r\nTransfer-Encoding: chunked\r\n\r\n13\r\nHTTP/1.1 200 OK\r\n\r\n\r\n0\r\n\r\n" +
      "HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\nHTTP/1.1 101 Go\r\n\r\nHTTP/1.1 200 OK\r\n\r\n";
    expect(converse(requests.join(""), answers)).toEqual([
      "HEAD /v1/items/*: 200 OK, ok",
      "GET /a: 503 Busy, failed",
      "GET /c: 404 No, rejected",
      "GET /ws: 101 Go, ok",
    ]);
  });

  it("answers the commands of a transaction at EXEC", () => {
    const requests = encode("MULTI", "set lock:7 a NX", "INCR n", "EXEC", "MULTI", "INCR n", "EXEC");
    const answers = "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n$-1\r\n:4\r\n+OK\r\n+QUEUED\r\n*-1\r\n";
    expect(converse(requests, answers).join("; ")).toBe(
      "MULTI: OK, ok; SET lock:*: nil, rejected; INCR n: 4, ok; EXEC: list of 2, ok; " +
        "MULTI: OK, ok; INCR n: discarded, rejected; EXEC: nil, rejected",
    );
  });

  it.each(["*", ">"])("skips published messages of type %s", (type) => {
    const push = (word: string, last: string): string =>
      `${type}3\r\n$${word.length}\r\n${word}\r\n$1\r\na\r\n${last}\r\n`;
    const pushes = [push("subscribe", ":1"), push("subscribe", ":2"), push("message", "$1\r\nx"), "+PONG\r\n"];
    const answers = [...pushes, push("unsubscribe", ":1"), push("unsubscribe", ":0"), encode("message a b")];
    expect(converse(encode("SUBSCRIBE a b", "PING", "UNSUBSCRIBE", "LRANGE l 0 -1"), answers.join(""))).toEqual([
      "SUBSCRIBE a: list of 3, ok",
      "PING: PONG, ok",
      "UNSUBSCRIBE: list of 3, ok",
      "LRANGE l: list of 3, ok",
    ]);
  });

  it("reads maps, attributes, errors and values with line ends", () => {
    const answers = "%1\r\n+a\r\n*0\r\n|1\r\n+ttl\r\n:1\r\n$4\r\na\r\nb\r\n-NOSCRIPT no\r\n-LOADING wait\r\n";
    expect(converse(encode("HELLO 3", "GET a", "EVALSHA f00 1 jobs", "GET b"), answers)).toEqual([
      "HELLO *: list of 2, ok",
      "GET a: a\r\nb, ok",
      "EVALSHA jobs: NOSCRIPT no, rejected",
      "GET b: LOADING wait, failed",
    ]);
  });
});

it("finds the parts of a request", () => {
  const body = '{"a":{"id":9007199254740993},"b":[1.50,"\xc3\xa9"]}';
  const [request] = readRequests(`PUT /x?q=1 HTTP/1.1\r\nX-Id: 7\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  const names = ["json.a.id", "json.b.1", "json.c", "headers.X-ID", "query.q", "path"];
  expect(names.map((name) => request?.field?.(name))).toEqual(["9007199254740993", "é", undefined, "7", "1", "/x"]);
  const [, command] = readRequests(encode("PING", "XREAD block 0 STREAMS s"));
  expect([command?.offset, command?.mayWait, command?.field?.("args.3")]).toEqual([14, true, "s"]);
});

it.each([
  ["api -> cache SADD jobs", "SADD jobs 7", true],
  ["api1->cache sadd jobs", "SADD jobs 7", true],
  ["api2 -> cache SADD jobs", "SADD jobs 7", false],
  ["cache SADD job", "SADD jobs 7", false],
  ["* SET lock:* NX", "SET lock:a 1 NX PX 5", true],
  ["cache POST /orders/:id/pay", "POST /orders/7/pay?x", true],
  ["cache POST /orders", "POST /orders/7/pay", false],
  ["cache GET /a.b", "GET /axb", false],
])("matches %s against %s: %s", (pattern, operation, isMatch) => {
  const matches = createCallMatcher(parseCallPattern(pattern)!, (node) => [node, node.slice(0, -1)]);
  expect(matches("api1", "cache1", operation)).toBe(isMatch);
});
