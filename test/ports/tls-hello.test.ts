import { describe, expect, it } from "vitest";
import { encodeHello, OptionalTls } from "../../src/ports/tls-hello.ts";

/** Passes the pieces to a server that may speak TLS. */
function receive(pieces: Iterable<string>): { passed: string; answered: string; isSecure: boolean } {
  let answered = "";
  const tls = new OptionalTls({ write: (data) => (answered += data) });
  const passed = [...pieces].map((piece) => tls.receive(piece)).join("");
  return { passed, answered, isSecure: tls.isSecure };
}

describe("a server on which TLS is optional", () => {
  it.each([22, 278, 790, 197_398])("passes on a plain message that begins with its length of %i bytes", (length) => {
    const bytes = Buffer.alloc(length, "\n");
    bytes.writeInt32LE(length);
    const message = bytes.toString("latin1");
    const plain = { passed: message, answered: "", isSecure: false };

    expect(receive([message])).toEqual(plain);
    expect(receive(message)).toEqual(plain);
  });

  it("answers a hello that arrives byte by byte", () => {
    expect(receive(`${encodeHello({ from: "client" })}PING`)).toEqual({
      passed: "PING",
      answered: encodeHello({ from: "server" }),
      isSecure: true,
    });
  });
});
