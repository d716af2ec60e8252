import http from "node:http";
import https from "node:https";
import net from "node:net";
import { text } from "node:stream/consumers";
import tls from "node:tls";
import { describe, expect, it } from "vitest";
import { NetWorld, type Note } from "../net/net-world.ts";

function secureServer(note: Note): void {
  https
    .createServer((request, response) => {
      const encrypted = "encrypted" in request.socket;
      response.end(`${String(request.url)} ${String(encrypted)}`);
    })
    .on("tlsClientError", (error: NodeJS.ErrnoException) => {
      note(String(error.code));
    })
    .listen(443);
}

function noteError(note: Note): (error: NodeJS.ErrnoException) => void {
  return (error) => {
    note(`${String(error.code)}: ${error.message}`);
  };
}

describe("https between nodes", () => {
  it("takes one round trip more than http, for the first request alone", async () => {
    const world = new NetWorld({
      n1: secureServer,
      n2: (note) => {
        const ask = (path: string, next: () => void): void => {
          https.get({ host: "n1", path }, (answer) => {
            void text(answer).then((body) => {
              note(body);
              setTimeout(next, 1);
            });
          });
        };
        setTimeout(ask, 10, "/1", () => {
          ask("/2", () => undefined);
        });
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual(["16 n2 /1 true", "19 n2 /2 true"]);
  });

  it("is what fetch speaks to https://", async () => {
    const world = new NetWorld({
      n1: secureServer,
      n2: (note) => {
        setTimeout(() => {
          void fetch("https://n1/fetched").then(async (answer) => {
            note(await answer.text());
          });
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual(["16 n2 /fetched true"]);
  });

  it("refuses who does not speak TLS, at either end", async () => {
    const world = new NetWorld({
      n1: (note) => {
        secureServer(note);
        http.createServer().listen(80);
        net
          .createServer((socket) => {
            socket.once("data", () => {
              socket.end();
            });
          })
          .listen(81);
      },
      n2: (note) => {
        setTimeout(() => {
          http.get({ host: "n1", port: 443 }).on("error", noteError(note));
          https.get({ host: "n1", port: 80 }).on("error", noteError(note));
          https.get({ host: "n1", port: 81 }).on("error", noteError(note));
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual([
      "13 n1 ERR_SSL_HTTP_REQUEST",
      "14 n2 ECONNRESET: socket hang up",
      "14 n2 EPROTO: write EPROTO: SSL routines: wrong version number",
      "14 n2 ECONNRESET: Client network socket disconnected before secure TLS connection was established",
    ]);
  });
});

describe("tls between nodes", () => {
  it("secures a connection that is there already, and agrees on a protocol", async () => {
    const world = new NetWorld({
      n1: (note) => {
        const server = tls.createServer({ ALPNProtocols: ["new", "old"] }, (socket) => {
          note(`${String(socket.servername)} ${String(socket.alpnProtocol)}`);
          socket.end("hello");
        });
        server.listen(443);
      },
      n2: (note) => {
        setTimeout(() => {
          const socket = net.connect(443, "n1", () => {
            socket.on("data", () => note("plain"));
            const secure = tls.connect({ socket, servername: "shop", ALPNProtocols: ["old"] }, () => {
              note(`${String(secure.authorized)} ${String(secure.alpnProtocol)}`);
            });
            // The package mariadb does this.
            socket.removeAllListeners("data");
            void text(secure).then(note);
          });
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual(["13 n1 shop old", "14 n2 true old", "14 n2 hello"]);
  });

  it("holds back what is written before the handshake, and ends in order", async () => {
    const world = new NetWorld({
      n1: (note) => {
        tls
          .createServer({ allowHalfOpen: true }, (socket) => {
            socket.resume().on("end", () => {
              note(`got ${String(socket.bytesRead)}`);
              socket.end("thanks");
            });
          })
          .listen(443);
      },
      n2: (note) => {
        setTimeout(() => {
          const socket = tls.connect(443, "n1");
          socket.write("x".repeat(200_000));
          socket.end("y");
          void text(socket).then(note);
          socket.on("close", () => {
            note("closed");
          });
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log.map((line) => line.replace(/^\S+ /, ""))).toEqual(["n1 got 200001", "n2 closed", "n2 thanks"]);
  });
});
