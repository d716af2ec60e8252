import http from "node:http";
import net from "node:net";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import { NetWorld } from "../net/net-world.ts";

const OK = "HTTP/1.1 200 OK\r\n";
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Runs `work` on one node against a server on another. @returns its result or its error, and the number of its connections. */
async function run(serve: () => net.Server, work: () => Promise<unknown>): Promise<[unknown, number]> {
  let outcome: unknown = "no end";
  let connections = 0;
  const describeError = ({ message, cause }: Error): string => `${message}: ${(cause as { code: string }).code}`;
  const world = new NetWorld({
    n1: () => {
      serve()
        .on("connection", () => connections++)
        .listen(80);
    },
    n2: () => {
      void sleep(10)
        .then(work)
        .catch(describeError)
        .then((value) => (outcome = value));
    },
  });
  await world.run(10_000);
  return [outcome, connections];
}

function answerWith(bytes: string, { closes = false } = {}): () => net.Server {
  return () =>
    net.createServer((socket) => socket.on("data", () => (closes ? socket.end(bytes) : socket.write(bytes))));
}

const get = async (init?: RequestInit): Promise<string> => (await fetch("http://n1/", init)).text();
/** A connection is free again only in the next turn of the event loop. */
async function getTwice(init?: RequestInit): Promise<string[]> {
  const first = await get(init);
  await new Promise((resolve) => setImmediate(resolve));
  return [first, await get(init)];
}

describe("the responses that fetch reads", () => {
  it.each([
    ["a length", `${OK}content-length: 1\r\n\r\na`, "a", 1],
    ["chunks and a trailer", `${OK}transfer-encoding: chunked\r\n\r\n1\r\na\r\n0\r\nx: y\r\n\r\n`, "a", 1],
    ["an interim response before it", `HTTP/1.1 103 Early Hints\r\n\r\n${OK}content-length: 1\r\n\r\na`, "a", 1],
    ["status 304 and a length", "HTTP/1.1 304 Not Modified\r\ncontent-length: 5\r\n\r\n", "", 1],
    ["connection: close", `${OK}connection: close\r\ncontent-length: 1\r\n\r\na`, "a", 2],
    ["a keep-alive time below the margin", `${OK}keep-alive: timeout=2\r\ncontent-length: 1\r\n\r\na`, "a", 2],
    ["a second response after it", `${OK}content-length: 1\r\n\r\na${OK}content-length: 1\r\n\r\nb`, "a", 2],
  ])("takes one with %s", async (_name, bytes, body, connections) => {
    expect(await run(answerWith(bytes), getTwice)).toEqual([[body, body], connections]);
  });

  it("expects no body after HEAD", async () => {
    const work = (): Promise<unknown> => getTwice({ method: "HEAD" });
    expect(await run(answerWith(`${OK}content-length: 5\r\n\r\n`), work)).toEqual([["", ""], 1]);
  });

  it("ends a body without a length at the end of the connection", async () => {
    expect(await run(answerWith("HTTP/1.0 200 OK\r\n\r\nall", { closes: true }), get)).toEqual(["all", 1]);
  });

  it("keeps all of a hundred headers", async () => {
    const headers = Array.from({ length: 100 }, (_, i) => `h${i}: ${i}\r\n`).join("");
    const work = async (): Promise<unknown> => [...(await fetch("http://n1/")).headers].length;
    expect(await run(answerWith(`${OK}${headers}content-length: 0\r\n\r\n`), work)).toEqual([101, 1]);
  });

  it.each([
    ["another protocol", "SSH-2.0\r\n", "fetch failed: HPE_INVALID_CONSTANT"],
    ["half a head", `${OK}content-`, "fetch failed: UND_ERR_SOCKET"],
    ["half a body", `${OK}content-length: 9\r\n\r\nhalf`, "terminated: UND_ERR_SOCKET"],
    ["an invalid chunk", `${OK}transfer-encoding: chunked\r\n\r\nzz\r\n`, "terminated: HPE_INVALID_CHUNK_SIZE"],
  ])("fails at %s", async (_name, bytes, error) => {
    expect(await run(answerWith(bytes, { closes: true }), get)).toEqual([error, 1]);
  });

  it("holds the server back until the program reads a large body", async () => {
    let isSent = false;
    const serve = (): net.Server =>
      http.createServer((_request, response) => response.end("x".repeat(8_000_000), () => (isSent = true)));
    const work = async (): Promise<unknown> => {
      const response = await fetch("http://n1/");
      await sleep(1_000);
      return { wasSent: isSent, length: (await response.text()).length };
    };
    expect(await run(serve, work)).toEqual([{ wasSent: false, length: 8_000_000 }, 1]);
  });
});

describe("the requests that fetch writes", () => {
  const count = (): net.Server =>
    http.createServer((request, response) => void text(request).then((body) => response.end(String(body.length))));

  it("sends a body that is larger than all buffers", async () => {
    const work = (): Promise<unknown> => getTwice({ method: "POST", body: "x".repeat(500_000) });
    expect(await run(count, work)).toEqual([["500000", "500000"], 1]);
  });

  it("sends the stream of a DELETE in chunks", async () => {
    const work = (): Promise<unknown> => get({ method: "DELETE", body: new Blob(["abc"]).stream(), duplex: "half" });
    expect(await run(count, work)).toEqual(["3", 1]);
  });

  it("closes an idle connection after 4 s", async () => {
    const work = async (): Promise<unknown> => [await get(), await sleep(4_001).then(() => get())];
    expect(await run(answerWith(`${OK}content-length: 1\r\n\r\na`), work)).toEqual([["a", "a"], 2]);
  });
});
