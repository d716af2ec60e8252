import { once } from "node:events";
import { createServer, request as httpRequest, type IncomingMessage } from "node:http";
import { connect } from "node:net";
import { describe, expect, it } from "vitest";
import { startHttpProxy } from "../../src/live/http-proxy.ts";
import { bodyOf, closing, proxyBefore, refusingUrl, startApp, startSocketServer, talk } from "./http-servers.ts";
import { liveWorld } from "./live-world.ts";
import { StagedNode } from "./staged-node.ts";
import { sleep } from "./world.ts";

const codeOf = async (response: Response): Promise<unknown> => [
  response.status,
  ((await response.json()) as { code: string }).code,
];

describe("the time of an answer", () => {
  it("counts from the end of the body, however long that took", async () => {
    const target = await startApp((request, response) => {
      void bodyOf(request as AsyncIterable<Buffer>).then((body) => response.end(`got ${String(body.length)}`));
    });
    const { proxy } = await proxyBefore(target, { upstreamTimeoutMs: 300 });
    const answer = await liveWorld().run(async ({ timers }) => {
      const request = httpRequest(proxy.url, { method: "POST" });
      for (let i = 0; i < 5; i++) {
        request.write("x".repeat(1_000));
        await sleep(timers, 100);
      }
      request.end();
      const [response] = (await once(request, "response")) as [IncomingMessage];
      return [response.statusCode, await bodyOf(response as AsyncIterable<Buffer>)];
    });
    expect(answer).toEqual([200, "got 5000"]);
  });

  it.each([
    ["with all of the body", 1_000],
    ["and takes no more of the body", 32_000_000],
  ])("is over for an application that is silent %s", async (_, length) => {
    const target = await startSocketServer((socket) => void socket.once("data", () => socket.pause()));
    const { proxy } = await proxyBefore(target, { upstreamTimeoutMs: 100 });
    const response = await fetch(proxy.url, { method: "POST", body: Buffer.alloc(length) });
    expect(await codeOf(response)).toEqual([504, "PROXY_UPSTREAM_TIMEOUT"]);
  });
});

describe("an application that restarts", () => {
  it("is waited for, and gets each request once and whole", async () => {
    const url = await startApp((_, response) => response.end());
    const { port } = new URL(url);
    await closing.pop()?.();
    const { proxy } = await proxyBefore(`localhost:${port}`);
    const body = "x".repeat(1_000_000);
    const asking = Promise.all([fetch(proxy.url), fetch(proxy.url, { method: "POST", body })]);
    const seen: string[] = [];
    const server = createServer((request, response) => {
      void bodyOf(request as AsyncIterable<Buffer>).then((got) => {
        seen.push(`${request.method ?? ""} ${String(got.length)}`);
        response.end();
      });
    });
    await liveWorld().run(async ({ timers }) => sleep(timers, 250));
    await once(server.listen(Number(port), "127.0.0.1"), "listening");
    closing.push(async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    });
    expect((await asking).map(({ status }) => status)).toEqual([200, 200]);
    expect(seen.sort()).toEqual(["GET 0", "POST 1000000"]);
  });

  it("is given up after so long", async () => {
    const { proxy } = await proxyBefore(await refusingUrl(), {}, { connectTimeoutMs: 250 });
    expect(await codeOf(await fetch(proxy.url, { method: "POST", body: "3 apples" }))).toEqual([502, "PROXY_UPSTREAM"]);
  });

  it("is not taken for the proxy of another node, which may never come back", async () => {
    const gone = await refusingUrl();
    const replica = new StagedNode("p2");
    replica.follow("p1");
    const proxy = await startHttpProxy({ node: replica, target: gone, primaryUrl: () => gone });
    closing.push(() => proxy.close());
    expect(await codeOf(await fetch(proxy.url, { method: "POST" }))).toEqual([502, "PROXY_UPSTREAM"]);
  });
});

describe("connections of clients", () => {
  it("may be idle for longer than balancers keep them, or as long as it is told", async () => {
    const target = await startApp((_, response) => response.end());
    const usual = await fetch((await proxyBefore(target)).proxy.url);
    expect(usual.headers.get("keep-alive")).toBe("timeout=75");
    const { proxy } = await proxyBefore(target, {}, { idleTimeoutMs: 50 });
    // Ends when the proxy closes the connection.
    expect(await talk(proxy.url, "GET / HTTP/1.1\r\nHost: a\r\n\r\n")).toMatch(/^HTTP\/1\.1 200 OK\r\n/);
    for (const wrong of [{ idleTimeoutMs: 0 }, { connectTimeoutMs: 0.5 }])
      await expect(proxyBefore(target, {}, wrong)).rejects.toMatchObject({ code: "PROXY_CONFIG" });
  });

  it("carry headers as large as an application may want, all of them", async () => {
    const large = "x".repeat(100_000);
    const many = Array.from({ length: 3_000 }, (_, i) => `X-${String(i)}: 1`);
    let seen: IncomingMessage | undefined;
    const target = await startSocketServer((socket) => {
      const server = createServer({ maxHeaderSize: 500_000 }, (request, response) => {
        seen = request;
        response.setHeader("X-Large", large);
        response.end();
      });
      server.maxHeadersCount = 0;
      server.emit("connection", socket);
    });
    const { proxy } = await proxyBefore(target);
    const head = ["GET / HTTP/1.1", "Host: a", `X-Large: ${large}`, ...many, "Connection: close"];
    expect(await talk(proxy.url, `${head.join("\r\n")}\r\n\r\n`)).toContain(`X-Large: ${large}\r\n`);
    expect([seen?.headers["x-large"]?.length, seen?.headers["x-2999"]]).toEqual([100_000, "1"]);
  });
});

describe("messages as HTTP has them", () => {
  it.each([
    ["HEAD", "HTTP/1.1 200 OK\r\nContent-Length: 5000\r\n\r\n", /^HTTP\/1\.1 200 OK\r\nContent-Length: 5000\r\n/],
    ["GET", "HTTP/1.1 204 No Content\r\n\r\n", /^HTTP\/1\.1 204 No Content\r\n/],
    ["GET", 'HTTP/1.1 304 Not Modified\r\nETag: "1"\r\n\r\n', /^HTTP\/1\.1 304 Not Modified\r\nETag: "1"\r\n/],
  ])("answers %s without a body: %j", async (method, bytes, expected) => {
    const target = await startSocketServer((socket) => void socket.on("data", () => socket.write(bytes)));
    const { proxy } = await proxyBefore(target);
    const asked = (more: string): string => `${method} / HTTP/1.1\r\nHost: a\r\n${more}\r\n`;
    const answer = await talk(proxy.url, asked("") + asked("Connection: close\r\n"));
    expect(answer).toMatch(expected);
    expect(answer).not.toMatch(/transfer-encoding/i);
    // The second answer begins where the first one's headers end.
    expect(answer.split("\r\n\r\n").map((head) => head.slice(0, 8))).toEqual(["HTTP/1.1", "HTTP/1.1", ""]);
  });

  it("passes trailers on, both ways", async () => {
    const target = await startApp((request, response) => {
      response.writeHead(200, { Trailer: "X-Sum" });
      void bodyOf(request as AsyncIterable<Buffer>).then((body) => {
        response.write(body);
        response.addTrailers({ "X-Sum": `${String(request.headers.trailer)} ${String(request.trailers["x-in"])}` });
        response.end();
      });
    });
    const { proxy } = await proxyBefore(target);
    const request =
      "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nTrailer: X-In\r\nConnection: close\r\n\r\n";
    const answer = await talk(proxy.url, `${request}2\r\nhi\r\n0\r\nX-In: 7\r\n\r\n`);
    expect(answer).toContain("\r\nTrailer: X-Sum\r\n");
    expect(answer).toMatch(/\r\n\r\n2\r\nhi\r\n0\r\nX-Sum: X-In 7\r\n\r\n$/);
  });

  it("gives a client of HTTP/1.0 a body that ends with the connection", async () => {
    const target = await startApp((_, response) => {
      response.writeHead(200, { Trailer: "X-Sum" });
      response.write("two ");
      response.end("parts");
    });
    const { proxy } = await proxyBefore(target);
    const answer = await talk(proxy.url, "GET / HTTP/1.0\r\n\r\n");
    expect(answer).toMatch(/\r\n\r\ntwo parts$/);
    expect(answer).not.toMatch(/chunked|trailer/i);
  });

  it("goes on with the connection of a client whose body nobody wanted", async () => {
    const target = await startSocketServer((socket) => {
      socket.once("data", (data) => {
        const status = data.toString().startsWith("POST") ? "413 Too Large" : "200 OK";
        socket.end(`HTTP/1.1 ${status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`);
      });
    });
    const { proxy } = await proxyBefore(target);
    const body = "x".repeat(5_000_000);
    const answer = await talk(
      proxy.url,
      `POST / HTTP/1.1\r\nHost: a\r\nContent-Length: ${String(body.length)}\r\n\r\n${body}` +
        "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
    );
    expect(answer.match(/^HTTP\/1\.1 \d+/gm)).toEqual(["HTTP/1.1 413", "HTTP/1.1 200"]);
  });

  it("sends a path alone where a client wrote the whole address", async () => {
    const target = await startApp(({ url, headers }, response) =>
      response.end(`${String(url)} at ${String(headers.host)}`),
    );
    const { proxy } = await proxyBefore(target);
    const answer = await talk(
      proxy.url,
      "GET http://shop.example/a?b HTTP/1.1\r\nHost: shop.example\r\nConnection: close\r\n\r\n",
    );
    expect(answer).toContain("/a?b at shop.example");
  });
});

describe("a client that asks before it sends its body", () => {
  const HEAD = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n";
  /** Sends the body after `100 Continue`, and returns everything that it received. */
  async function ask(url: string): Promise<string> {
    const socket = connect(Number(new URL(url).port), "127.0.0.1");
    socket.write(HEAD);
    let text = "";
    socket.on("data", (data) => {
      if (!text.includes("100 Continue") && `${text}${data.toString()}`.includes("100 Continue"))
        socket.write("body" + HEAD.replace("Expect: 100-continue", "Connection: close") + "last");
      text += data.toString();
    });
    await once(socket, "close");
    return text;
  }

  it.each([
    ["says so", true],
    ["has never heard of that", false],
  ])("is told to go on when the application %s", async (_, knows) => {
    const target = await startSocketServer((socket) => {
      let text = "";
      socket.on("data", (data) => {
        text += data.toString();
        if (knows && text.endsWith("\r\n\r\n") && /expect: 100-continue/i.test(text))
          socket.write("HTTP/1.1 100 Continue\r\n\r\n");
        if (/(body|last)$/.test(text)) socket.end("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ndone");
      });
    });
    const { proxy } = await proxyBefore(target);
    const answer = await ask(proxy.url);
    expect(answer.match(/HTTP\/1\.1 \d+|done/g)).toEqual([
      "HTTP/1.1 100",
      "HTTP/1.1 200",
      "done",
      "HTTP/1.1 200",
      "done",
    ]);
  });

  it("is spared its body by an application that refuses, and by a proxy without a primary", async () => {
    const target = await startSocketServer((socket) => {
      socket.once("data", () => socket.write("HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n"));
    });
    const { proxy, node } = await proxyBefore(target, { primaryTimeoutMs: 20 });
    const refused = await ask(proxy.url);
    node.follow(undefined);
    const none = await ask(proxy.url);
    for (const [answer, status] of [
      [refused, "413"],
      [none, "503"],
    ] as const) {
      expect(answer.match(/^HTTP\/1\.1 \d+/gm)).toEqual([`HTTP/1.1 ${status}`]);
      expect(answer).toMatch(/^Connection: close\r$/im);
    }
  });
});
