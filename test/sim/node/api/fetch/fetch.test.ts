import http from "node:http";
import { text } from "node:stream/consumers";
import zlib from "node:zlib";
import { describe, expect, it } from "vitest";
import { NetWorld, type Note } from "../net/net-world.ts";

const LONG = "long ".repeat(20_000);

/** A server with an answer for each path. */
function serve(note: Note): void {
  http
    .createServer((request, response) => {
      const { url = "", method } = request;
      if (url === "/old") response.writeHead(302, { location: "/new" }).end();
      else if (url === "/gzip") response.writeHead(200, { "content-encoding": "gzip" }).end(zlib.gzipSync(LONG));
      else if (url === "/silent") note("hears and says nothing");
      else if (url === "/half") response.writeHead(200).write("half");
      else void text(request).then((body) => response.end(`${String(method)} ${url} ${body}`));
    })
    .listen(80);
}

/** Runs this on a node once servers listen. What it throws is noted with its cause. */
function later(note: Note, work: () => Promise<unknown>): void {
  setTimeout(() => {
    work().then(
      (value) => {
        note(String(value));
      },
      (error: unknown) => {
        const { name, message, cause } = error as Error & { cause?: NodeJS.ErrnoException };
        const why = cause === undefined ? "" : ` < ${cause.name} ${cause.code ?? ""}: ${cause.message}`;
        note(`${name}: ${message}${why}`);
      },
    );
  }, 10);
}

async function resultOf(
  work: () => Promise<unknown>,
  { untilMs = 1_000, change = (_world: NetWorld): unknown => undefined } = {},
): Promise<readonly string[]> {
  const world = new NetWorld({
    n1: serve,
    n2: (note) => {
      later(note, work);
    },
  });
  change(world);
  await world.run(untilMs);
  return world.log.filter((line) => line.includes(" n2 "));
}

const asText = async (url: string, init?: RequestInit): Promise<string> => (await fetch(url, init)).text();

describe("fetch between nodes", () => {
  it("sends a body and follows a redirect", async () => {
    const work = async (): Promise<string> => {
      const posted = await asText("http://n1/form", { method: "POST", body: new URLSearchParams({ a: "1" }) });
      return `${posted}, ${await asText("http://n1/old")}`;
    };
    expect(await resultOf(work)).toEqual([expect.stringMatching(/ n2 POST \/form a=1, GET \/new $/)]);
  });

  it("sends a form with a file", async () => {
    const form = new FormData();
    form.set("file", new Blob(["content"]), "name.txt");
    const [line] = await resultOf(() => asText("http://n1/form", { method: "POST", body: form }));
    expect(line).toContain('name="file"; filename="name.txt"');
  });

  it("unpacks a compressed answer", async () => {
    const seen = await resultOf(async () => (await asText("http://n1/gzip")) === LONG);
    expect(seen).toEqual([expect.stringMatching(/ n2 true$/)]);
  });

  it("streams what it sends and what it gets", async () => {
    const work = async (): Promise<string> => {
      const sent = new ReadableStream({
        start(controller) {
          controller.enqueue(new TextEncoder().encode("one "));
          setTimeout(() => {
            controller.enqueue(new TextEncoder().encode("two"));
            controller.close();
          }, 100);
        },
      });
      const init = { method: "POST", body: sent, duplex: "half" } as RequestInit;
      const pieces: string[] = [];
      const { body } = await fetch("http://n1/stream", init);
      for await (const piece of body ?? []) pieces.push(new TextDecoder().decode(piece as Uint8Array));
      return pieces.join("|");
    };
    expect(await resultOf(work)).toEqual(["112 n2 POST /stream one two"]);
  });

  it("fails as the runtime does, with the cause", async () => {
    expect(await resultOf(() => fetch("http://n1:81/"))).toEqual([
      "12 n2 TypeError: fetch failed < Error ECONNREFUSED: connect ECONNREFUSED 10.49.0.1:81",
    ]);
    expect(await resultOf(() => fetch("http://nowhere/"))).toEqual([
      "10 n2 TypeError: fetch failed < Error ENOTFOUND: getaddrinfo ENOTFOUND nowhere",
    ]);
    const kill = (world: NetWorld): unknown => world.at(500, () => world.cluster.node("n1").kill());
    expect(await resultOf(() => fetch("http://n1/silent"), { change: kill })).toEqual([
      "501 n2 TypeError: fetch failed < SocketError UND_ERR_SOCKET: other side closed",
    ]);
  });

  it("can be aborted, also by a timeout", async () => {
    const aborted = (): Promise<unknown> => {
      const controller = new AbortController();
      setTimeout(() => {
        controller.abort();
      }, 50);
      return fetch("http://n1/silent", { signal: controller.signal });
    };
    expect(await resultOf(aborted)).toEqual(["60 n2 AbortError: This operation was aborted"]);
    expect(await resultOf(() => fetch("http://n1/silent", { signal: AbortSignal.timeout(200) }))).toEqual([
      "210 n2 TimeoutError: The operation was aborted due to timeout",
    ]);
  });

  it("gives up a connection after 10 s, and an answer that stops after 5 min", async () => {
    const freeze = (world: NetWorld): unknown => world.at(5, () => world.cluster.pause("n1", true));
    expect(await resultOf(() => fetch("http://n1/"), { untilMs: 20_000, change: freeze })).toEqual([
      "10010 n2 TypeError: fetch failed < ConnectTimeoutError UND_ERR_CONNECT_TIMEOUT: Connect Timeout Error (attempted address: n1:80, timeout: 10000ms)",
    ]);
    expect(await resultOf(() => fetch("http://n1/silent"), { untilMs: 400_000 })).toEqual([
      "300012 n2 TypeError: fetch failed < HeadersTimeoutError UND_ERR_HEADERS_TIMEOUT: Headers Timeout Error",
    ]);
    expect(await resultOf(() => asText("http://n1/half"), { untilMs: 400_000 })).toEqual([
      "300014 n2 TypeError: terminated < BodyTimeoutError UND_ERR_BODY_TIMEOUT: Body Timeout Error",
    ]);
  });

  it("shares no connection between processes", async () => {
    const client = (note: Note): void => {
      later(note, async () => {
        await asText("http://n1/");
        return asText("http://n1/");
      });
    };
    const ports: (number | undefined)[] = [];
    const world = new NetWorld({
      n1: () => {
        http
          .createServer((_request, response) => response.end())
          .on("connection", (socket) => ports.push(socket.remotePort))
          .listen(80);
      },
      n2: client,
      n3: client,
    });
    await world.run(1_000);
    expect(
      world
        .records("sent")
        .filter(({ type, to }) => type === "tcp.connect" && to === "n1")
        .map(({ node }) => node),
    ).toEqual(["n2", "n3", "n2", "n3"]);
  });
});
