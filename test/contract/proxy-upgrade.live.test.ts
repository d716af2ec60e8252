import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { connect, type AddressInfo, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { describe, expect, it } from "vitest";
import { startHttpProxy } from "../../src/live/http-proxy.ts";
import { bodyOf, closing, proxyBefore, startApp, talk } from "./http-servers.ts";
import { liveWorld } from "./live-world.ts";
import { StagedNode } from "./staged-node.ts";
import { sleep, until } from "./world.ts";

const ASK =
  "GET /socket HTTP/1.1\r\nHost: a\r\nConnection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n" +
  "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n";
const AGREED = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nX-App: yes\r\n\r\n";

/** An application that agrees to another protocol, and does this with the connection. */
async function startUpgrading(serve: (socket: Duplex, request: IncomingMessage) => void): Promise<string> {
  const server = createServer().listen(0, "127.0.0.1");
  const sockets = new Set<Duplex>();
  server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    sockets.add(socket);
    socket.on("error", () => undefined);
    if (head.length > 0) socket.unshift(head);
    socket.write(AGREED);
    serve(socket, request);
  });
  await once(server, "listening");
  closing.push(async () => {
    for (const socket of sockets) socket.destroy();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
}

async function dial(url: string): Promise<Socket> {
  const socket = connect({ port: Number(new URL(url).port), host: "127.0.0.1", allowHalfOpen: true });
  closing.push(async () => socket.destroy());
  await once(socket, "connect");
  return socket;
}

/** All that comes, until the other side ends; this side may go on. */
async function textOf(socket: Duplex): Promise<string> {
  let text = "";
  socket.on("data", (data: Buffer) => (text += data.toString()));
  await once(socket, "end");
  return text;
}

/** Resolves when a connection is over, in whatever way. */
const closeOf = (socket: Duplex): Promise<void> => new Promise((resolve) => socket.once("close", () => resolve()));

describe("a connection that changes its protocol", () => {
  it("passes what both sides say, from the first byte to either's end", async () => {
    let seen: IncomingMessage | undefined;
    const target = await startUpgrading((socket, request) => {
      seen = request;
      socket.write("hello ");
      void textOf(socket).then((text) => socket.end(`you said ${text}`));
    });
    const { proxy } = await proxyBefore(target);
    const socket = await dial(proxy.url);
    // The end of what the client says comes long before the end of the answer.
    socket.end(`${ASK}one two`);
    const answer = await textOf(socket);
    expect(answer).toMatch(/^HTTP\/1\.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n/);
    expect(answer).toMatch(/\r\nX-App: yes\r\n\r\nhello you said one two$/);
    expect(seen?.headers).toMatchObject({ upgrade: "websocket", "sec-websocket-version": "13", host: "a" });
  });

  it("lets a client speak on after the application has ended", async () => {
    let heard: Promise<string> | undefined;
    const target = await startUpgrading((socket) => {
      socket.end("over");
      heard = textOf(socket);
    });
    const { proxy } = await proxyBefore(target);
    const socket = await dial(proxy.url);
    socket.write(ASK);
    expect(await textOf(socket)).toMatch(/over$/);
    socket.end("and out");
    expect(await heard).toBe("and out");
  });

  it("takes no more of a client than the application does", async () => {
    let app: Duplex | undefined;
    const target = await startUpgrading((socket) => void (app = socket.pause()));
    const { proxy } = await proxyBefore(target);
    const socket = await dial(proxy.url);
    socket.write(ASK);
    await once(socket, "data");
    const total = 64 * 1_048_576;
    let written = 0;
    const chunk = Buffer.alloc(1_048_576);
    await liveWorld().run(async ({ timers }) => {
      // Until nothing was taken for a while.
      for (let before = -1; before !== written && written < total;) {
        before = written;
        while (written < total && socket.write(chunk)) written += chunk.length;
        if (socket.writableNeedDrain) {
          const drained = once(socket, "drain").then(() => (written += chunk.length));
          await Promise.race([drained, sleep(timers, 500)]);
        }
      }
      // What kernels and streams hold is a few MB.
      expect(written).toBeLessThan(total / 2);
      let heard = 0;
      app?.on("data", (data: Buffer) => (heard += data.length)).resume();
      await until(timers, () => heard >= written);
    });
  });

  it("breaks on both sides when it breaks on one, and with the proxy", async () => {
    const apps: Duplex[] = [];
    const target = await startUpgrading((socket) => void apps.push(socket.resume()));
    const { proxy } = await proxyBefore(target);
    const sockets = [await dial(proxy.url), await dial(proxy.url), await dial(proxy.url)] as const;
    for (const socket of sockets) {
      socket.on("error", () => undefined).write(ASK);
      await once(socket, "data");
      socket.resume();
    }
    const [first, second, third] = sockets;
    first.resetAndDestroy();
    await closeOf(apps[0] as Duplex);
    (apps[1] as Socket).resetAndDestroy();
    await closeOf(second);
    const ended = Promise.all([closeOf(third), closeOf(apps[2] as Duplex)]);
    await proxy.close();
    third.end();
    await ended;
  });

  it("goes to the primary where a path always does, with the cookie of a write", async () => {
    const target = await startUpgrading((socket) => void socket.end("at the primary"));
    const config = { alwaysForward: ["/socket"] };
    const { proxy: primary } = await proxyBefore(target, config);
    const replica = new StagedNode("p2");
    replica.follow("p1");
    const own = await startApp((_, response) => response.end());
    const proxy = await startHttpProxy({ node: replica, target: own, primaryUrl: () => primary.url, config });
    closing.push(() => proxy.close());
    const socket = await dial(proxy.url);
    socket.end(ASK);
    expect(await textOf(socket)).toMatch(/^Set-Cookie: __txid=0000000000000001\.1;[^]*at the primary$/m);
  });
});

describe("a connection that keeps its protocol", () => {
  it("gives the refusal of the application, and the proxy's own", async () => {
    const target = await startApp((_, response) => {
      response.writeHead(401, { "WWW-Authenticate": "Basic" });
      response.write("who ");
      response.end("are you");
    });
    const { proxy } = await proxyBefore(target, { readTimeoutMs: 20 });
    const refused = await talk(proxy.url, ASK);
    expect(refused).toMatch(/^HTTP\/1\.1 401 Unauthorized\r\nWWW-Authenticate: Basic\r\n[^]*\r\n\r\nwho are you$/);
    const lost = await talk(proxy.url, ASK.replace("Host", "Cookie: __txid=0000000000000009.1\r\nHost"));
    expect(lost).toMatch(/^HTTP\/1\.1 409 Conflict\r\n[^]*connection: close\r\n\r\n\{"code":"READ_YOUR_WRITES_LOST"/);
  });

  it("goes on with HTTP/1.1 when a client would like HTTP/2, body and next request included", async () => {
    const seen: string[] = [];
    const target = await startApp((request, response) => {
      const { method, headers } = request;
      void bodyOf(request as AsyncIterable<Buffer>).then((body) => {
        seen.push([method, headers.upgrade, headers["http2-settings"], headers["x-a"], body].join());
        response.end();
      });
    });
    const { proxy } = await proxyBefore(target);
    const socket = await dial(proxy.url);
    const answer = textOf(socket);
    socket.write(
      "POST /a HTTP/1.1\r\nHost: a\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQ\r\n" +
        "X-A: 1\r\nContent-Length: 8\r\n\r\n3 apples",
    );
    await once(socket, "data");
    socket.write("GET /b HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
    expect((await answer).match(/^HTTP\/1\.1 \d+/gm)).toEqual(["HTTP/1.1 200", "HTTP/1.1 200"]);
    expect(seen).toEqual(["POST,,,1,3 apples", "GET,,,,"]);
  });
});
