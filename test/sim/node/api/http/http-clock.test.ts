import http from "node:http";
import { Duplex } from "node:stream";
import { describe, expect, it } from "vitest";
import { NodeProcess } from "../../../../../src/sim/node/api/node-process.ts";
import { OpenParsers, watchRequests } from "../../../../../src/sim/node/api/http/request-deadlines.ts";
import { outsideNodes } from "../../../../../src/sim/node/patches/sandbox.ts";
import { hostedWorld } from "../hosts.ts";

/** Two ends of a connection without a network: what one writes the other reads in the same event. */
function connectedPair(): { readonly client: Duplex; readonly accepted: Duplex } {
  const made = (other: () => Duplex): Duplex =>
    new Duplex({
      read: () => undefined,
      write(chunk, _encoding, done) {
        other().push(chunk);
        done();
      },
      final(done) {
        other().push(null);
        done();
      },
    });
  const client: Duplex = made(() => accepted);
  const accepted: Duplex = made(() => client);
  return { client, accepted };
}

function answerTo(server: http.Server, path: string): Promise<http.IncomingMessage> {
  const { client, accepted } = connectedPair();
  server.emit("connection", accepted);
  return new Promise((resolve, reject) => {
    http.get({ path, createConnection: () => client }, resolve).on("error", reject);
  });
}

describe("http on a node", () => {
  it("dates answers by the node's clock, where the runtime puts the date", async () => {
    const seen: unknown[] = [];
    const world = hostedWorld(
      {
        n1: (env) => {
          const server = http.createServer((request, response) => {
            if (request.url === "/set") response.setHeader("X-Own", "1");
            if (request.url === "/named") response.writeHead(200, { "X-Own": "1" });
            if (request.url === "/list") response.writeHead(200, ["X-Own", "1"]);
            if (request.url === "/dated") response.setHeader("date", "long ago");
            response.end();
          });
          const ask = async (): Promise<void> => {
            for (const path of ["/", "/set", "/named", "/list", "/dated"]) {
              const { rawHeaders } = await answerTo(server, path);
              seen.push(rawHeaders.slice(0, rawHeaders.indexOf("Connection")));
            }
          };
          env.timers.create("ask", () => void ask()).arm(90_000);
        },
      },
      { clocks: { n1: { offsetUs: 86_400_000_000 } }, cluster: { epochMs: 0 } },
    );
    await world.run(100_000);
    const own = ["X-Own", "1", "Date", "Fri, 02 Jan 1970 00:01:30 GMT"];
    expect(seen).toEqual([own.slice(2), own, own, own, ["date", "long ago"]]);
  });

  it("gives each process global agents of its own, which it may replace", async () => {
    const seen: http.Agent[] = [];
    const mine = new http.Agent();
    const world = hostedWorld({
      n1: () => {
        seen.push(http.globalAgent, http.globalAgent);
        http.globalAgent = mine;
        seen.push(http.globalAgent);
      },
      n2: () => {
        seen.push(http.globalAgent);
      },
    });
    await world.run(1);
    const [first, again, replaced, other] = seen;
    expect(again).toBe(first);
    expect(replaced).toBe(mine);
    expect(new Set([first, mine, other, http.globalAgent]).size).toBe(4);
  });

  it("refuses a request that does not arrive in time, at the next look after its deadline", async () => {
    const seen: string[] = [];
    const world = hostedWorld({
      n1: (env) => {
        const server = http.createServer({ headersTimeout: 40_000, requestTimeout: 70_000 }, () => undefined);
        const process = new NodeProcess(env, outsideNodes);
        watchRequests(process, server, new OpenParsers(process));
        // As if it listened.
        Object.defineProperty(server, "listening", { value: true });
        server.emit("listening");
        const begin = (text: string): void => {
          const { client, accepted } = connectedPair();
          server.emit("connection", accepted);
          client.write(text);
          client.on("data", (bytes) => {
            seen.push(`${String(env.clock.monotonic())} ${text.slice(0, 4)} ${String(bytes).slice(0, 28)}`);
          });
        };
        env.timers
          .create("begin", () => {
            begin("GET / HTTP/1.1\r\n");
            begin("POST / HTTP/1.1\r\nHost: n1\r\nContent-Length: 5\r\n\r\n123");
          })
          .arm(10_000);
      },
    });
    await world.run(200_000);
    expect(seen).toEqual(["60000 GET  HTTP/1.1 408 Request Timeout", "90000 POST HTTP/1.1 408 Request Timeout"]);
  });
});
