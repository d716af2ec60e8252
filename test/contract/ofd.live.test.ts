import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { getEventListeners, once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { describe, expect, it } from "vitest";
import { OFD_SUCCESS } from "../../src/components/receipts/ofd-modes.ts";
import { OfdError } from "../../src/ports/ofd.ts";
import { HttpOfdClient } from "../../src/live/http-ofd-client.ts";
import { startHttpOfd, type HttpOfd } from "../../src/live/http-ofd-server.ts";
import { liveWorld } from "./live-world.ts";
import { describeOfd, type WithOfd } from "./ofd.contract.ts";

const withOfd: WithOfd = (body, config = {}) =>
  liveWorld().run(async (env) => {
    const { disk } = env;
    let server = await startHttpOfd({ disk, ...config });
    const { url, port } = server;
    const stamps: string[] = [];
    const clients = [
      new HttpOfdClient({ url, onStamp: (hlc) => stamps.push(hlc) }),
      new HttpOfdClient({ url }),
    ] as const;
    try {
      return await body({
        env,
        ofd: clients[0],
        second: clients[1],
        stamps,
        setMode: async (mode) => {
          const response = await fetch(`${url}/mode`, { method: "PUT", body: JSON.stringify(mode) });
          expect(await response.json()).toEqual(mode);
        },
        accepted: async () => {
          const { receipts } = (await (await fetch(`${url}/accepted`)).json()) as { receipts: { key: string }[] };
          return receipts.map(({ key }) => key);
        },
        attempts: async () => server.register.attempts,
        restartServer: async () => {
          await server.close();
          server = await startHttpOfd({ port, disk, ...config });
        },
      });
    } finally {
      for (const client of clients) client.close();
      await server.close();
    }
  });

describeOfd("HTTP on loopback", withOfd);

const REGISTRATION = { key: "a", posId: "till", payload: "", receiptHlc: "0000000003e80000-till", fencing: "1" };
const HLC = "017c3f5a8e400000-n1";

async function withServer<T>(body: (server: HttpOfd) => Promise<T>): Promise<T> {
  const server = await startHttpOfd();
  try {
    return await body(server);
  } finally {
    await server.close();
  }
}

async function codeAt(url: string): Promise<unknown> {
  const client = new HttpOfdClient({ url });
  try {
    const { signal } = new AbortController();
    return await client.register(REGISTRATION, { signal, hlc: HLC });
  } catch (error) {
    return error instanceof OfdError ? [error.code, error.definite, error.isBusiness] : error;
  } finally {
    client.close();
  }
}

/** A server that does this to each connection once it has read something of it. */
async function withSocket<T>(answer: (socket: Socket) => void, body: (url: string) => Promise<T>): Promise<T> {
  const server: Server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", () => answer(socket));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  try {
    return await body(`http://127.0.0.1:${String((server.address() as AddressInfo).port)}`);
  } finally {
    server.close();
  }
}

const raw =
  (text: string) =>
  (socket: Socket): unknown =>
    socket.end(text.replaceAll("\n", "\r\n"));

describe("the client of an OFD over HTTP", () => {
  it("knows that nobody is there, so that nothing was sent", async () => {
    const url = await withServer(async (server) => server.url);
    expect(await codeAt(url)).toEqual(["OFD_UNAVAILABLE", true, false]);
  });

  it("takes a broken connection and an answer it cannot read for a lost answer", async () => {
    const reset = await withSocket((socket) => socket.resetAndDestroy(), codeAt);
    const ended = await withSocket((socket) => socket.end(), codeAt);
    const torn = await withSocket(raw("HTTP/1.1 201 Created\nContent-Length: 100\n\n{"), codeAt);
    const foreign = await withSocket(raw("HTTP/1.1 200 OK\nContent-Length: 2\n\nok"), codeAt);
    for (const one of [reset, ended, torn, foreign]) expect(one).toEqual(["OFD_LOST", false, false]);
  });

  it.each([
    ["OFD_REFUSED", true, true, [400, 410, 413, 422]],
    ["OFD_IN_FLIGHT", true, true, [409]],
    ["OFD_STALE_TOKEN", true, true, [412]],
  ] as const)("reads %s only of a body that names it (definite %s, business %s): %j", async (...expected) => {
    const gateways = ["<html>Bad Request</html>", '{"message":"Bad Request"}', '{"code":400,"reason":"Bad Request"}'];
    for (const status of expected[3]) {
      const answer = (body: string) =>
        withSocket(raw(`HTTP/1.1 ${status} No\nContent-Length: ${body.length}\n\n${body}`), codeAt);
      expect(await answer(`{"code":"${expected[0]}"}`)).toEqual(expected.slice(0, 3));
      for (const body of gateways) expect([body, await answer(body)]).toEqual([body, ["OFD_FAILED", false, false]]);
    }
  });

  it.each([
    ["OFD_FAILED", false, false, [400, 409, 410, 412, 413, 422]],
    ["OFD_FAILED", false, false, [300, 301, 302, 304, 307, 401, 403, 404, 405, 406, 408, 411, 415, 421, 425, 429, 451]],
    ["OFD_FAILED", false, false, [500, 501, 502, 503, 504, 511, 599]],
  ] as const)("reads %s of a server that says no more (definite %s, business %s): %j", async (...expected) => {
    const statuses = expected[3];
    for (const status of statuses) {
      const answer = raw(`HTTP/1.1 ${String(status)} No\nLocation: https://ofd.example/\nContent-Length: 0\n\n`);
      expect([status, await withSocket(answer, codeAt)]).toEqual([status, expected.slice(0, 3)]);
    }
  });

  it.each([
    ["a page of a gateway", "HTTP/1.1 200 OK\nContent-Type: text/html\nContent-Length: 17\n\n<p>Log in!</p>   "],
    ["an empty answer", "HTTP/1.1 200 OK\nContent-Length: 0\n\n"],
    ["no content", "HTTP/1.1 204 No Content\n\n"],
    ["other JSON", 'HTTP/1.1 201 Created\nContent-Length: 11\n\n{"ok":true}'],
    ["null", "HTTP/1.1 200 OK\nContent-Length: 4\n\nnull"],
    ["a beginning", 'HTTP/1.1 200 OK\n\n{"isReplay":false,"hlc":"017c'],
    ["a chunk without an end", 'HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n1e\n{"isReplay":false,"hlc":"017c"}\n'],
  ])("takes %s with a status of success for no acceptance", async (_, bytes) => {
    expect(await withSocket(raw(bytes), codeAt)).toEqual(["OFD_LOST", false, false]);
  });

  it.each([
    ["Retry-After: 120", 120_000],
    ["Retry-After: Tue, 01 Jan 2030 00:02:00 GMT\nDate: Tue, 01 Jan 2030 00:01:30 GMT", 30_000],
    ["Retry-After: 999999999999", 3_600_000],
    ["Retry-After: later", 0],
    ["X-Other: 1", 0],
  ])("hears how long it is to wait: %j", async (header, retryAfterMs) => {
    const answer = raw(`HTTP/1.1 503 No\n${header}\nContent-Length: 0\n\n`);
    const error: unknown = await withSocket(answer, async (url) => {
      const client = new HttpOfdClient({ url });
      const { signal } = new AbortController();
      return client.register(REGISTRATION, { signal, hlc: HLC }).catch((reason: unknown) => reason);
    });
    expect(error).toMatchObject({ code: "OFD_FAILED", retryAfterMs });
  });

  it("accepts what the OFD accepted, whatever becomes of its stamp", async () => {
    const accepted = await withServer(async ({ url }) => {
      const onStamp = (): never => {
        throw new Error("a stamp from the future");
      };
      const client = new HttpOfdClient({ url, onStamp });
      const { signal } = new AbortController();
      return client.register(REGISTRATION, { signal, hlc: HLC }).finally(() => client.close());
    });
    expect(accepted.isReplay).toBe(false);
  });

  it("leaves nothing behind on a kept connection", async () => {
    await withServer(async ({ url }) => {
      const client = new HttpOfdClient({ url });
      const control = new AbortController();
      const sockets = new Set<Socket>();
      const listeners: string[] = [];
      const onRequest = (message: unknown): void => {
        const { socket } = (message as { readonly request: { readonly socket: Socket } }).request;
        sockets.add(socket);
        listeners.push(
          socket
            .eventNames()
            .map((name) => `${String(name)} ${String(socket.listenerCount(name))}`)
            .join(),
        );
      };
      const send = (key: string): Promise<unknown> =>
        client.register({ ...REGISTRATION, key }, { signal: control.signal, hlc: HLC });
      await send("first");
      subscribe("http.client.response.finish", onRequest);
      try {
        for (let i = 0; i < 12; i++) await send(`r${String(i)}`);
      } finally {
        unsubscribe("http.client.response.finish", onRequest);
        client.close();
      }
      expect([sockets.size, listeners.length, new Set(listeners).size]).toEqual([1, 12, 1]);
      expect(getEventListeners(control.signal, "abort")).toEqual([]);
    });
  });

  it("sends a registration again when the kept connection was closed meanwhile", async () => {
    let requests = 0;
    const server = createHttpServer((request, response) => {
      request.resume();
      // As a server that closes an idle connection while the next request is on its way there.
      if (++requests === 2) request.socket.resetAndDestroy();
      else response.end(JSON.stringify({ isReplay: requests > 1, hlc: HLC }));
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    const client = new HttpOfdClient({ url: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}` });
    const { signal } = new AbortController();
    const send = (): Promise<unknown> => client.register(REGISTRATION, { signal, hlc: HLC });
    expect([await send(), await send()]).toEqual([
      { isReplay: false, hlc: HLC },
      { isReplay: true, hlc: HLC },
    ]);
    expect(requests).toBe(3);
    client.close();
    server.close();
  });

  it("keeps one connection for calls in a row", async () => {
    const ports = await withServer(async (server) => {
      const client = new HttpOfdClient({ url: server.url });
      const { signal } = new AbortController();
      for (const key of ["a", "b", "c"]) await client.register({ ...REGISTRATION, key }, { signal, hlc: HLC });
      client.close();
      return server.connections;
    });
    expect(ports).toBe(1);
  });
});

describe("the mock OFD over HTTP", () => {
  const post = (server: HttpOfd, body: string, headers: Record<string, string> = {}): Promise<Response> =>
    fetch(`${server.url}/receipts`, {
      method: "POST",
      body,
      headers: { "Idempotency-Key": "a", "X-Fencing-Token": "1", ...headers },
    });
  const BODY = JSON.stringify({ posId: "till", payload: "3 apples", receiptHlc: "0000000003e80000-till" });

  it("answers in the words of HTTP, and needs no stamp of the sender", async () => {
    const seen = await withServer(async (server) => {
      const statuses = [
        await post(server, BODY),
        await post(server, BODY),
        await post(server, BODY.replace("3", "4")),
        await post(server, BODY, { "Idempotency-Key": "b", "X-Fencing-Token": "0" }),
        await post(server, "{"),
        await post(server, '{"posId": 1}'),
        await post(server, BODY, { "Idempotency-Key": "b", "X-Hlc": "noon" }),
        await post(server, JSON.stringify({ posId: "till", payload: "x".repeat(1_100_000) })),
        await fetch(`${server.url}/nothing`),
        await fetch(`${server.url}/mode`, { method: "PUT", body: '{"mode": "asleep"}' }),
      ].map(({ status }) => status);
      server.setMode({ mode: "failing" });
      statuses.push((await post(server, BODY)).status);
      return { statuses, accepted: server.register.accepted.map(({ key }) => key) };
    });
    expect(seen.statuses).toEqual([201, 200, 422, 412, 400, 400, 422, 413, 404, 422, 503]);
    expect(seen.accepted).toEqual(["a"]);
  });

  it("can be switched to permanent failure and back to success", async () => {
    const statuses = await withServer(async (server) => {
      server.register.setPermanentFailure();
      const failing = (await post(server, BODY)).status;
      server.register.setSuccess();
      expect(server.register.mode).toEqual(OFD_SUCCESS);
      return [failing, (await post(server, BODY)).status];
    });
    expect(statuses).toEqual([503, 201]);
  });

  it("closes at once, also while somebody waits for an answer", async () => {
    const server = await startHttpOfd();
    server.setMode({ mode: "timeout-after-accept" });
    const waiting = codeAt(server.url);
    while (server.register.accepted.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    await server.close();
    await server.close();
    expect(await waiting).toEqual(["OFD_LOST", false, false]);
  });

  it("refuses a port that is taken", async () => {
    await withServer(async ({ port }) => {
      await expect(startHttpOfd({ port })).rejects.toMatchObject({ code: "EADDRINUSE" });
    });
  });
});
