import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { connect, createServer as createTcpServer, type AddressInfo, type Socket } from "node:net";
import { afterEach } from "vitest";
import type { ProxyConfig } from "../../src/components/proxy/proxy-config.ts";
import { startHttpProxy, type HttpProxy, type HttpProxyOptions } from "../../src/live/http-proxy.ts";
import { StagedNode } from "./staged-node.ts";

/** What a test has opened, ended after it, the last one first. */
export const closing: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  while (closing.length > 0) await closing.pop()?.();
});

/** A real application on loopback. */
export async function startApp(serve: (request: IncomingMessage, response: ServerResponse) => void): Promise<string> {
  const server = createServer(serve).listen(0, "127.0.0.1");
  await once(server, "listening");
  closing.push(async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
}

export async function bodyOf(message: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of message) chunks.push(chunk);
  return Buffer.concat(chunks).toString("utf8");
}

/** A proxy of a primary before this application. */
export async function proxyBefore(
  target: string,
  config: ProxyConfig = {},
  options: Partial<HttpProxyOptions> = {},
): Promise<{ readonly proxy: HttpProxy; readonly node: StagedNode }> {
  const node = new StagedNode("p1");
  node.lead(1);
  node.add(1);
  const proxy = await startHttpProxy({ node, target, config, ...options });
  closing.push(() => proxy.close());
  return { proxy, node };
}

/** A server of bytes: does this to each connection. */
export async function startSocketServer(serve: (socket: Socket) => void): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createTcpServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined);
    serve(socket);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  closing.push(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
}

/** Sends bytes and gives all that comes back until the other side closes. */
export async function talk(url: string, bytes: string): Promise<string> {
  const socket = connect(Number(new URL(url).port), "127.0.0.1");
  socket.write(bytes);
  return bodyOf(socket as AsyncIterable<Buffer>);
}

/** An address of this test's own that refuses connections: it is taken by the near end of a connection. */
export async function refusingUrl(): Promise<string> {
  const url = await startSocketServer(() => undefined);
  const socket = connect(Number(new URL(url).port), "127.0.0.1");
  closing.push(async () => socket.destroy());
  await once(socket, "connect");
  return `http://127.0.0.1:${String(socket.localPort)}`;
}
