import * as net from "node:net";
import { describe, expect, it } from "vitest";
import { NetWorld } from "./net-world.ts";

describe("net.Socket on a node", () => {
  it("talks to a server on another node", async () => {
    const world = new NetWorld({
      n1: (note) => {
        const server = net.createServer((socket) => {
          note(`connection from ${String(socket.remoteAddress)}`);
          socket.setEncoding("utf8");
          socket.on("data", (text) => socket.write(String(text).toUpperCase()));
          socket.on("end", () => {
            note("end");
          });
          socket.on("close", () => {
            note("close");
          });
        });
        server.listen(80, () => {
          note(`listening ${JSON.stringify(server.address())}`);
        });
      },
      n2: (note) => {
        setTimeout(() => {
          const socket = net.connect({ host: "n1", port: 80 }, () => {
            note("connected");
          });
          socket.write("hello");
          socket.on("data", (data) => {
            note(String(data));
            socket.end();
          });
          socket.on("end", () => {
            note("end");
          });
          socket.on("close", () => {
            note("close");
          });
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual([
      '0 n1 listening {"address":"::","family":"IPv6","port":80}',
      "12 n2 connected",
      "13 n1 connection from ::ffff:10.49.0.2",
      "14 n2 HELLO",
      "15 n1 end",
      "15 n1 close",
      "16 n2 end",
      "16 n2 close",
    ]);
  });
});
