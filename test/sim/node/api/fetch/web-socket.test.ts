import { createHash } from "node:crypto";
import http from "node:http";
import type { Duplex } from "node:stream";
import { expect, it } from "vitest";
import { NetWorld, type Note } from "../net/net-world.ts";

/** A frame of text, as a server sends it. */
function frame(text: string): Buffer {
  return Buffer.concat([Buffer.from([0x81, text.length]), Buffer.from(text)]);
}

/** Welcomes each client with the protocol that it requested. */
function serve(note: Note): void {
  http
    .createServer()
    .on("upgrade", (request, socket: Duplex) => {
      const { "sec-websocket-key": key = "", "sec-websocket-protocol": protocol = "" } = request.headers;
      const accept = createHash("sha1").update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest("base64");
      const head = ["Connection: Upgrade", "Upgrade: websocket", `Sec-WebSocket-Accept: ${accept}`];
      socket.write(["HTTP/1.1 101 OK", ...head, `Sec-WebSocket-Protocol: ${protocol}`, "", ""].join("\r\n"));
      socket.write(frame(`hello ${protocol}`));
      socket.on("data", (data: Buffer) => {
        note(`frame of ${String(data.length)} bytes`);
      });
    })
    .listen(80);
}

// Node.js has it from version 22 on.
it.skipIf(!("WebSocket" in globalThis))("opens a WebSocket of the runtime's own", async () => {
  const world = new NetWorld({
    n1: serve,
    n2: (note) => {
      setTimeout(() => {
        const socket = new WebSocket("ws://n1/", "chat");
        socket.onmessage = ({ data }) => {
          note(String(data));
          socket.send("thanks");
        };
      }, 10);
    },
  });
  await world.run(1_000);
  // Two bytes of head, four of mask.
  expect(world.log).toEqual(["14 n2 hello chat", "15 n1 frame of 12 bytes"]);
});
