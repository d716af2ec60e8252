import * as net from "node:net";
import { describe, expect, it } from "vitest";
import { NetWorld, type Note } from "./net-world.ts";

/** Notes an error with all its fields. */
function noting(note: Note): (error: Error) => void {
  return (error) => {
    note(`${error.message} ${JSON.stringify(error)}`);
  };
}

const open = (): void => void net.createServer((socket) => socket.resume()).listen(80);

describe("net on a node fails as it does in life", () => {
  it("for a name that nobody has, and an address that nobody has", async () => {
    const world = new NetWorld({
      n1: (note) => {
        net.connect(80, "example.com").on("error", noting(note));
        net.connect(80, "10.9.9.9").on("error", noting(note));
        net.connect(80, "192.0.2.9").on("error", noting(note));
      },
    });
    await world.run(200_000);
    expect(world.log).toEqual([
      '0 n1 getaddrinfo ENOTFOUND example.com {"errno":-3008,"code":"ENOTFOUND","syscall":"getaddrinfo","hostname":"example.com"}',
      '3000 n1 connect EHOSTUNREACH 10.9.9.9:80 {"errno":-113,"code":"EHOSTUNREACH","syscall":"connect","address":"10.9.9.9","port":80}',
      '131000 n1 connect ETIMEDOUT 192.0.2.9:80 {"errno":-110,"code":"ETIMEDOUT","syscall":"connect","address":"192.0.2.9","port":80}',
    ]);
  });

  it("for a port that is taken, and an address of another machine", async () => {
    const world = new NetWorld({
      n1: (note) => {
        const listen = (...where: [number, string?]): net.Server =>
          net
            .createServer()
            .listen(...where)
            .on("error", noting(note));
        listen(80);
        listen(80);
        listen(81, "n2");
        const free = listen(0, "127.0.0.1");
        free.on("listening", () => {
          note(`port ${String((free.address() as net.AddressInfo).port > 32_767)}`);
        });
      },
      n2: () => undefined,
    });
    await world.run(1_000);
    expect(world.log).toEqual([
      '0 n1 listen EADDRINUSE: address already in use :::80 {"code":"EADDRINUSE","errno":-98,"syscall":"listen","address":"::","port":80}',
      '0 n1 listen EADDRNOTAVAIL: address not available 10.49.0.2:81 {"code":"EADDRNOTAVAIL","errno":-99,"syscall":"listen","address":"10.49.0.2","port":81}',
      "0 n1 port true",
    ]);
  });

  it("for others at a server on its own 127.0.0.1", async () => {
    const world = new NetWorld({
      n1: (note) => {
        net
          .createServer((socket) => {
            note("served");
            socket.end();
          })
          .listen(80, "127.0.0.1");
        net.connect(80).resume();
      },
      n2: (note) => void net.connect(80, "n1").on("error", noting(note)),
    });
    await world.run(1_000);
    expect(world.log).toEqual([
      "0 n1 served",
      '2 n2 connect ECONNREFUSED 10.49.0.1:80 {"errno":-111,"code":"ECONNREFUSED","syscall":"connect","address":"10.49.0.1","port":80}',
    ]);
  });

  it("when the other end is killed, restarted, or silent", async () => {
    const world = new NetWorld({
      n1: open,
      n2: (note) => {
        const talk = (name: string): void => {
          const socket = net.connect(80, "n1");
          // Each write puts the timeout off.
          for (let ms = 1_000; ms < 5_000; ms += 1_000) setTimeout(() => socket.write("x"), ms);
          socket.setTimeout(5_000, () => {
            note(`${name} silent`);
            socket.destroy();
          });
          socket.on("error", noting(note));
          socket.on("close", () => {
            note(`${name} closed`);
          });
        };
        setTimeout(talk, 10, "first");
        setTimeout(talk, 10_010, "second");
        setTimeout(talk, 20_010, "third");
      },
    });
    world.at(3_500, () => world.cluster.kill(world.cluster.node("n1").id));
    world.at(4_000, () => world.cluster.restart(world.cluster.node("n1").id));
    world.at(13_500, () => world.cluster.crash(world.cluster.node("n1").id));
    world.at(13_600, () => world.cluster.restart(world.cluster.node("n1").id));
    world.at(23_500, () => world.cluster.crash(world.cluster.node("n1").id));
    await world.run(60_000);
    expect(world.log).toEqual([
      "3501 n2 first closed",
      '14012 n2 read ECONNRESET {"errno":-104,"code":"ECONNRESET","syscall":"read"}',
      "14012 n2 second closed",
      "29010 n2 third silent",
      "29010 n2 third closed",
    ]);
  });

  it("by name for a file descriptor, even if the program catches the error", async () => {
    const world = new NetWorld({
      n1: (note) => {
        try {
          net.createServer().listen({ fd: 3 });
        } catch (error) {
          note((error as Error).message);
        }
      },
    });
    const api = expect.stringMatching(/^node:net\.Server\.listen with .*file descriptor/) as unknown;
    await expect(world.run(10)).rejects.toMatchObject({ code: "ESCAPE", facts: { api } });
  });
});
