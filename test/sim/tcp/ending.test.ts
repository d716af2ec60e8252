import { describe, expect, it } from "vitest";
import type { FaultText } from "../../../src/sim/faults/registry.ts";
import { CLIENT, SERVER, TcpWorld } from "./tcp-world.ts";

describe("a TCP connection ends", () => {
  it("in one direction, while the other goes on", async () => {
    const world = new TcpWorld({
      onServed: (peer) => {
        peer.isPolite = false;
      },
    });
    const client = world.connectAt(10, ({ connection }) => {
      connection.write("question");
      connection.shutdown();
    });
    world.as(SERVER, 3_600_000, () => {
      world.served[0]?.connection.write("answer");
      world.served[0]?.connection.shutdown();
    });
    await world.run(3_700_000);
    expect(client.peer.log).toEqual(["12 open", "3600001 answer", "3600001 end"]);
  });

  it("at once for the other end when its process is killed", async () => {
    const world = new TcpWorld();
    const client = world.connectAt(10);
    world.at(100, () => world.cluster.kill(SERVER));
    await world.run(5_000);
    expect(client.peer.log).toEqual(["12 open", "101 end"]);
  });

  it("after everything that a killed process had written", async () => {
    const world = new TcpWorld({
      onServed: ({ connection }) => {
        connection.write("x".repeat(1_000_000));
      },
    });
    const client = world.connectAt(10);
    // The client has taken its first window by then.
    world.at(15, () => world.cluster.kill(SERVER));
    await world.run(5_000);
    expect(client.peer.text).toHaveLength(1_000_000);
    expect(client.peer.log.at(-1)).toMatch(/end$/);
  });

  it("with a reset when a process ends without having read everything", async () => {
    const world = new TcpWorld({
      onServed: ({ connection }) => {
        connection.wantsData = false;
      },
    });
    const client = world.connectAt(10, ({ connection }) => {
      connection.write("never read");
    });
    world.at(100, () => world.cluster.kill(SERVER));
    await world.run(5_000);
    expect(client.peer.log).toEqual(["12 open", "101 ECONNRESET"]);
  });

  it("in silence without power, until somebody writes, 15 minutes in vain", async () => {
    const world = new TcpWorld();
    const client = world.connectAt(10);
    world.at(100, () => world.cluster.crash(SERVER));
    world.as(CLIENT, 5_000, () => {
      client.peer.connection.write("hello?");
    });
    await world.run(2_000_000);
    // A loss probe after 212 ms, then twice as long each time, then six times 120 s. Linux's own reckoning (ip-sysctl, tcp_retries2): "924.6 seconds".
    expect(client.peer.log).toEqual(["12 open", `${String(5_000 + 212 * 1_024 + 720_000)} EHOSTUNREACH`]);
  });

  it("with a reset by a machine that has booted since, and knows nothing of it", async () => {
    const world = new TcpWorld();
    const client = world.connectAt(10);
    world.at(100, () => world.cluster.crash(SERVER)).at(200, () => world.cluster.restart(SERVER));
    world.as(CLIENT, 5_000, () => {
      client.peer.connection.write("hello?");
    });
    await world.run(9_000);
    expect(client.peer.log).toEqual(["12 open", "5002 ECONNRESET"]);
  });

  it("once, however often the last words are lost", async () => {
    // The server receives nothing for a second, not even the ACK of its FIN.
    const cut: FaultText = { kind: "partition", shape: "links", links: [[CLIENT, SERVER]], at: "101500us", for: "1s" };
    const world = new TcpWorld({ faults: [cut] });
    const client = world.connectAt(10);
    world.as(CLIENT, 100, () => {
      client.peer.connection.shutdown();
    });
    await world.run(60_000);
    expect(client.peer.log).toEqual(["12 open", "102 end"]);
    expect(world.served[0]?.log).toEqual(["13 open", "101 end"]);
    expect(world.count("tcp.reset")).toBe(0);
  });
});

describe("a TCP connection to a paused process", () => {
  it("opens and is acknowledged; the process hears of it late", async () => {
    const world = new TcpWorld({ faults: [{ kind: "pause", node: SERVER, at: "5ms", for: "2s" }] });
    const client = world.connectAt(10, ({ connection }) => {
      connection.write("hello");
    });
    await world.run(9_000);
    expect(client.peer.log).toEqual(["12 open"]);
    expect(world.served[0]?.log).toEqual(["2005 open", "2005 hello"]);
    expect(world.count("tcp.data")).toBe(1);
  });

  it("stalls when the whole machine stands still", async () => {
    const world = new TcpWorld({ faults: [{ kind: "pause", node: SERVER, whole: true, at: "5ms", for: "2s" }] });
    const client = world.connectAt(10, ({ connection }) => {
      connection.write("hello");
    });
    await world.run(9_000);
    expect(client.peer.log).toEqual(["2006 open"]);
    expect(world.count("tcp.connect")).toBe(2);
  });

  it("takes what its window holds, and no more until the process reads", async () => {
    const world = new TcpWorld({ faults: [{ kind: "pause", node: SERVER, at: "20ms", for: "100s" }] });
    const client = world.connectAt(10);
    world.as(CLIENT, 30, () => {
      client.peer.connection.write("x".repeat(300_000));
    });
    await world.run(90_000);
    const data = world.records("delivered").filter(({ message }) => message.type === "tcp.data");
    const bytes = data.reduce((sum, { message }) => sum + (message["data"] as string).length, 0);
    expect(bytes).toBe(65_536);
    expect(client.peer.connection.isWritable).toBe(false);
    await world.run(200_000);
    expect(world.served[0]?.text).toHaveLength(300_000);
    expect(client.peer.connection.isWritable).toBe(true);
  });
});
