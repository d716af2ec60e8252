import http, { type IncomingMessage, type RequestOptions } from "node:http";
import type { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import type { NodeId } from "../../../../../src/ports/node.ts";
import { NetWorld, type Note } from "../net/net-world.ts";

/** Sends a request after 10 ms, when servers listen. */
function ask(options: RequestOptions | string, then: (answer: IncomingMessage) => void, note: Note): void {
  setTimeout(() => {
    http.get(options, then).on("error", (error: NodeJS.ErrnoException) => {
      note(`${error.code ?? ""}: ${error.message}`);
    });
  }, 10);
}

/** A server that answers with its request's method, path and body. */
function echo(note: Note): void {
  http
    .createServer((request, response) => {
      void text(request).then((body) => {
        note(`${String(request.method)} ${String(request.url)} from port ${String(request.socket.remotePort)}`);
        response.end(`${String(request.url)} ${String(body.length)}`);
      });
    })
    .listen(80);
}

/** Cuts a node off. @returns heals it. */
function cut(world: NetWorld, node: string): () => void {
  const touch = (): void => undefined;
  const ends = world.cluster.nodes
    .filter(({ id }) => id !== node)
    .flatMap(({ id }) => [[id, node as NodeId] as const, [node as NodeId, id] as const])
    .map(([from, to]) => world.cluster.network.addEffect(from, to, { fault: "cut", cut: true, touch }));
  return () => {
    for (const end of ends) end();
  };
}

describe("http between nodes", () => {
  it("keeps the connection for the next request, and gives it up when it was idle for long", async () => {
    const world = new NetWorld({
      n1: echo,
      n2: (note) => {
        const again = (path: string, next: () => void): void => {
          http.get({ host: "n1", path }, (answer) => {
            void text(answer).then((body) => {
              note(body);
              // The agent has the connection back with the next tick.
              setTimeout(next, 1);
            });
          });
        };
        setTimeout(() => {
          again("/1", () => {
            again("/2", () => {
              setTimeout(again, 6_000, "/3", () => undefined);
            });
          });
        }, 10);
      },
    });
    await world.run(20_000);
    const ports = world.log.filter((line) => line.includes("from port")).map((line) => line.split(" ").at(-1));
    expect(world.log.filter((line) => line.includes(" n2 "))).toEqual(["14 n2 /1 0", "17 n2 /2 0", "6022 n2 /3 0"]);
    expect(ports[1]).toBe(ports[0]);
    expect(ports[2]).not.toBe(ports[0]);
  });

  it("reports what goes wrong with the runtime's codes", async () => {
    const world = new NetWorld({
      n1: () => {
        http.createServer(() => undefined).listen(80);
      },
      n2: (note) => {
        ask("http://n1:81/", () => undefined, note);
        ask("http://nowhere/", () => undefined, note);
        // The server's process ends before it answers.
        ask("http://n1/", () => undefined, note);
      },
    });
    world.at(500, () => world.cluster.node("n1").kill());
    await world.run(1_000);
    expect(world.log).toEqual([
      "10 n2 ENOTFOUND: getaddrinfo ENOTFOUND nowhere",
      "12 n2 ECONNREFUSED: connect ECONNREFUSED 10.49.0.1:81",
      "501 n2 ECONNRESET: socket hang up",
    ]);
  });

  it("sends a body of any length, and waits while the server does not read", async () => {
    const world = new NetWorld({
      n1: echo,
      n2: (note) => {
        setTimeout(() => {
          const request = http.request({ host: "n1", method: "PUT", path: "/long" }, (answer) => {
            void text(answer).then(note);
          });
          request.write("x".repeat(500_000));
          request.end("y");
        }, 10);
      },
    });
    await world.run(5_000);
    expect(world.log.at(-1)).toMatch(/ n2 \/long 500001$/);
  });

  it("tells of a timeout while the answer is cut off, and gets it after the cut", async () => {
    const world = new NetWorld({
      n1: (note) => {
        http
          .createServer((_request, response) => {
            setTimeout(() => response.end("late"), 100);
          })
          .listen(80, () => {
            note("listens");
          });
      },
      n2: (note) => {
        ask({ host: "n1", timeout: 500 }, (answer) => void text(answer).then(note), note);
        setTimeout(() => {
          http.get({ host: "n1", timeout: 500 }).on("timeout", () => {
            note("timeout");
          });
        }, 10);
      },
    });
    const heal: (() => void)[] = [];
    world.at(50, () => heal.push(cut(world, "n1"))).at(3_000, () => heal[0]?.());
    await world.run(10_000);
    const [listens, timeout, answer] = world.log;
    expect([listens, timeout]).toEqual(["0 n1 listens", "512 n2 timeout"]);
    expect(answer).toMatch(/^3\d\d\d(\.\d+)? n2 late$/);
  });

  it("ends an idle connection after the server's keepAliveTimeout", async () => {
    const world = new NetWorld({
      n1: (note) => {
        const server = http.createServer({ keepAliveTimeout: 2_000 }, (_request, response) => response.end());
        server.listen(80);
        server.on("connection", (socket: Socket) => {
          socket.on("close", () => {
            note("closed");
          });
        });
      },
      n2: (note) => {
        // An agent that would keep it for ever.
        const agent = new http.Agent({ keepAlive: true });
        ask({ host: "n1", agent }, (answer) => answer.resume(), note);
      },
    });
    await world.run(10_000);
    // Node.js adds a second, so that no request meets the end.
    expect(world.log).toEqual(["3013 n1 closed"]);
  });

  it("upgrades a connection, and opens a tunnel", async () => {
    const world = new NetWorld({
      n1: () => {
        const greet = (socket: NodeJS.WritableStream & Socket, status: string): void => {
          socket.write(`HTTP/1.1 ${status}\r\nConnection: Upgrade\r\nUpgrade: chat\r\n\r\n`);
          socket.on("data", (data) => socket.write(String(data).toUpperCase()));
        };
        http
          .createServer()
          .on("upgrade", (_request, socket: Socket) => {
            greet(socket, "101 Switching Protocols");
          })
          .on("connect", (request, socket: Socket) => {
            greet(socket, `200 To ${String(request.url)}`);
          })
          .listen(80);
      },
      n2: (note) => {
        const talk = (answer: IncomingMessage, socket: Socket): void => {
          note(String(answer.statusMessage));
          socket.on("data", (data) => {
            note(String(data));
          });
          socket.write("hello");
        };
        setTimeout(() => {
          http.get({ host: "n1", headers: { Connection: "Upgrade", Upgrade: "chat" } }).on("upgrade", talk);
          http.request({ host: "n1", method: "CONNECT", path: "n3:80" }).on("connect", talk).end();
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual(["14 n2 Switching Protocols", "14 n2 To n3:80", "16 n2 HELLO", "16 n2 HELLO"]);
  });

  it("asks before it sends a body where it is told to", async () => {
    const world = new NetWorld({
      n1: echo,
      n2: (note) => {
        setTimeout(() => {
          const options = { host: "n1", method: "POST", path: "/asked", headers: { Expect: "100-continue" } };
          const request = http.request(options, (answer) => {
            void text(answer).then(note);
          });
          request.on("continue", () => {
            note("continue");
            request.end("body");
          });
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log.filter((line) => line.includes(" n2 "))).toEqual(["14 n2 continue", "16 n2 /asked 4"]);
  });

  it("closes a server once its connections have ended", async () => {
    const world = new NetWorld({
      n1: (note) => {
        const server = http.createServer((_request, response) => {
          setTimeout(() => response.end("last"), 100);
          server.close(() => {
            note("closed");
          });
        });
        server.listen(80);
      },
      n2: (note) => {
        ask("http://n1/", (answer) => void text(answer).then(note), note);
        setTimeout(ask, 50, "http://n1/", () => undefined, note);
      },
    });
    await world.run(10_000);
    expect(world.log).toContain("114 n2 last");
    expect(world.log).toContain("62 n2 ECONNREFUSED: connect ECONNREFUSED 10.49.0.1:80");
    expect(world.log.at(-1)).toMatch(/ n1 closed$/);
  });

  it("leaves nothing in the runtime of connections that were open at the end", async () => {
    const servers: http.Server[] = [];
    const openOn = (server: http.Server): unknown => {
      const key = Object.getOwnPropertySymbols(server).find(
        ({ description }) => description === "http.server.connections",
      );
      return (Reflect.get(server, key as symbol) as { all(): unknown[] }).all().length;
    };
    const world = new NetWorld({
      n1: () => {
        servers.push(http.createServer().listen(80), http.createServer().listen(81));
      },
      n2: (note) => {
        ask("http://n1/", () => undefined, note);
        ask("http://n1:81/", () => undefined, note);
      },
    });
    await world.run(1_000);
    expect(servers.map(openOn)).toEqual([1, 1]);
    world.cluster.close();
    await new Promise((resolve) => setImmediate(resolve));
    expect(servers.map(openOn)).toEqual([0, 0]);
  });
});
