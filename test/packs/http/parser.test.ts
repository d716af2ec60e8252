import { describe, expect, it } from "vitest";
import { getHeader, RequestParser, ResponseParser } from "../../../src/packs/http/parser.ts";

/** Parses a stream in pieces of one size, and then closes it. */
function parse(parser: RequestParser | ResponseParser, stream: string, size: number): string[] {
  const found: string[] = [];
  const drain = (): void => {
    for (let one = parser.nextMessage(); one !== undefined; one = parser.nextMessage()) {
      found.push(one.type === "error" ? one.reason : `${one.head.raw.split("\r\n")[0] ?? ""}|${one.body}`);
    }
  };
  for (let at = 0; at < stream.length; at += size) {
    parser.push(stream.slice(at, at + size));
    drain();
  }
  parser.close();
  drain();
  return found;
}

describe.each([1, 7, 1_000])("HTTP in pieces of %i bytes", (size) => {
  it("reads a pipeline of requests", () => {
    const stream =
      "GET /a HTTP/1.1\r\n\r\nPOST /b HTTP/1.1\r\nContent-Length: 3\r\n\r\nabc\r\n" +
      "PUT /c HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2;x=1\r\nde\r\nA\r\n0123456789\r\n0\r\nSum: 1\r\n\r\n";
    expect(parse(new RequestParser(), stream, size)).toEqual([
      "GET /a HTTP/1.1|",
      "POST /b HTTP/1.1|abc",
      "PUT /c HTTP/1.1|de0123456789",
    ]);
  });

  it("reads responses without a body, and one that ends with the connection", () => {
    const parser = new ResponseParser();
    for (const method of ["HEAD", "GET", "GET"]) parser.expect(method);
    const stream =
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nHTTP/1.1 304\r\n\r\nHTTP/1.0 200 OK\r\n\r\nall";
    expect(parse(parser, stream, size)).toEqual([
      "HTTP/1.1 100 Continue|",
      "HTTP/1.1 200 OK|",
      "HTTP/1.1 304|",
      "HTTP/1.0 200 OK|all",
    ]);
  });

  it.each([
    ["POST / HTTP/1.1\r\nContent-Length: 5\r\n\r\nab", "the connection closed inside a message"],
    ["POST / HTTP/1.1\r\nContent-Length: x\r\n\r\n", "invalid Content-Length"],
    ["POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n", "invalid chunk size"],
    ["*1\r\n$4\r\nPING\r\n", "invalid start line"],
  ])("rejects %j", (stream, reason) => {
    expect(parse(new RequestParser(), stream, size)).toEqual([expect.stringContaining(reason)]);
  });
});

it("leaves the bytes after an upgrade to the caller", () => {
  const parser = new ResponseParser();
  parser.push("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n\x81\x00");
  const message = parser.nextMessage();
  expect(message?.type === "message" && getHeader(message.head, "upgrade")).toBe("websocket");
  expect(parser.takeRest()).toBe("\x81\x00");
});
