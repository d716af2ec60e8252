import { createSocket } from "node:dgram";
import { describe, expect, it } from "vitest";
import { NetWorld } from "./net-world.ts";

describe("dgram on a node", () => {
  it("sends datagrams to a name, and hears who sent one", async () => {
    const world = new NetWorld({
      n1: (note) => {
        const socket = createSocket("udp4", (data, { address, port, size }) => {
          note(`${String(data)} (${String(size)}) from ${address}`);
          socket.send("pong", port, address);
        });
        socket.bind(53, () => {
          note(JSON.stringify(socket.address()));
        });
      },
      n2: (note) => {
        setTimeout(() => {
          const socket = createSocket({ type: "udp4" });
          socket.on("message", (data) => {
            note(String(data));
            socket.close();
          });
          socket.on("close", () => {
            note("closed");
          });
          socket.send("ping", 53, "n1", (error, bytes) => {
            note(`sent ${String(bytes)} ${String(error)}`);
          });
          createSocket("udp4").send("to nobody", 54, "n1");
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual([
      '0 n1 {"address":"0.0.0.0","family":"IPv4","port":53}',
      "10 n2 sent 4 null",
      "11 n1 ping (4) from 10.49.0.2",
      "12 n2 pong",
      "12 n2 closed",
    ]);
  });

  it("broadcasts to every node and to itself, but only after setBroadcast", async () => {
    const listen = (note: (text: string) => void) =>
      createSocket("udp4", (data, { address }) => note(`${String(data)} from ${address}`)).bind(53);
    const world = new NetWorld({
      n1: (note) => void listen(note),
      n2: (note) => {
        const socket = listen(note);
        setTimeout(() => {
          socket.send("early", 53, "255.255.255.255", (error) => {
            note(String((error as NodeJS.ErrnoException).code));
            socket.setBroadcast(true);
            socket.send("all", 53, "255.255.255.255");
          });
        }, 10);
      },
    });
    await world.run(1_000);
    expect(world.log).toEqual(["10 n2 EACCES", "10 n2 all from 10.49.0.2", "11 n1 all from 10.49.0.2"]);
  });

  it("loses what a paused process has no room for", async () => {
    let count = 0;
    const world = new NetWorld({
      n1: () => {
        createSocket("udp4", () => count++).bind(53);
      },
      n2: () => {
        setTimeout(() => {
          const socket = createSocket("udp4");
          for (let i = 0; i < 1_000; i++) socket.send("x", 53, "n1");
        }, 10);
      },
    });
    world.at(5, () => world.cluster.pause(world.cluster.node("n1").id));
    world.at(500, () => world.cluster.resume(world.cluster.node("n1").id));
    await world.run(1_000);
    expect(count).toBe(256);
  });
});
