import { describe, expect, it } from "vitest";
import type { FaultText } from "../../../src/sim/faults/registry.ts";
import type { Connection } from "../../../src/sim/tcp/connection.ts";
import { CLIENT, PORT, SERVER, stackOf, TcpWorld, type Peer } from "./tcp-world.ts";

function shout(peer: Peer): void {
  peer.onText = (text) => {
    peer.connection.write(text.toUpperCase());
  };
}

describe("a TCP connection begins", () => {
  it("and opens, talks and ends in seven messages", async () => {
    const world = new TcpWorld({ onServed: shout });
    const client = world.connectAt(10, (peer) => {
      peer.connection.write("hel");
      peer.connection.write("lo");
      peer.onText = () => {
        peer.connection.shutdown();
      };
    });
    await world.run(5_000);
    expect(client.peer.log).toEqual(["12 open", "14 HELLO", "16 end"]);
    expect(world.served[0]?.log).toEqual(["13 open", "13 hello", "15 end"]);
    expect(world.segments).toEqual([
      "10 client tcp.connect",
      "11 server tcp.accept",
      "12 client tcp.data",
      "13 server tcp.data",
      "14 client tcp.end",
      "15 server tcp.end",
      "16 client tcp.ack",
    ]);
  });

  it("and costs nothing while nobody talks", async () => {
    const world = new TcpWorld();
    world.connectAt(10);
    await world.run(20);
    const before = world.all.length;
    await world.run(10_000_000);
    expect(world.all).toHaveLength(before);
  });

  it("not at a closed port, nor at a machine whose process has ended", async () => {
    const world = new TcpWorld();
    let refused = "";
    world.as(CLIENT, 10, (env) => {
      const connection = stackOf(env).connect(SERVER, 81) as Connection;
      connection.onReady = () => {
        refused = `${String(env.clock.monotonic())} ${String(connection.failure)}`;
      };
    });
    const late = world.at(20, () => world.cluster.kill(SERVER)).connectAt(30);
    await world.run(5_000);
    expect(refused).toBe("12 ECONNREFUSED");
    expect(late.peer.log).toEqual(["32 ECONNREFUSED"]);
  });

  it("not at a machine without power, which ARP reports after 3 s", async () => {
    const world = new TcpWorld().at(5, () => world.cluster.crash(SERVER));
    const client = world.connectAt(10);
    await world.run(200_000);
    expect(client.peer.log).toEqual(["3010 EHOSTUNREACH"]);
  });

  it("not at such a machine that has just answered, which stays in the ARP cache for 38 s", async () => {
    const world = new TcpWorld().at(100, () => world.cluster.crash(SERVER));
    world.connectAt(10);
    const client = world.connectAt(1_000);
    await world.run(200_000);
    expect(client.peer.log).toEqual(["71000 EHOSTUNREACH"]);
  });

  it("after tries at 0, 1, 2, 3, 4, 5, 7, 11, 19, 35 and 67 s, or never after 131 s", async () => {
    const world = new TcpWorld({ faults: [{ kind: "blackhole", node: SERVER, at: "5ms" }] });
    const client = world.connectAt(10);
    await world.run(200_000);
    expect(client.peer.log).toEqual(["131010 ETIMEDOUT"]);
    const tries = [10, 1_010, 2_010, 3_010, 4_010, 5_010, 7_010, 11_010, 19_010, 35_010, 67_010];
    expect(world.segments).toEqual(tries.map((ms) => `${String(ms)} client tcp.connect`));
  });

  it("for the server only once the client has heard of it", async () => {
    // The server's answers are lost for 2 s, and what it accepted is asked for again by both.
    const cut: FaultText = { kind: "partition", shape: "links", links: [[SERVER, CLIENT]], at: "5ms", for: "2s" };
    const world = new TcpWorld({ faults: [cut] });
    const client = world.connectAt(10, ({ connection }) => {
      connection.write("hello");
    });
    await world.run(1_900);
    expect(world.served).toEqual([]);
    await world.run(9_000);
    expect(client.peer.log).toEqual(["2012 open"]);
    expect(world.served.map(({ log }) => log)).toEqual([["2013 open", "2013 hello"]]);
  });

  it("late when the server's process takes none and its queue is full", async () => {
    const world = new TcpWorld({ backlog: 1, faults: [{ kind: "pause", node: SERVER, at: "5ms", for: "2s" }] });
    const clients = [10, 20, 30].map((ms) => world.connectAt(ms));
    await world.run(9_000);
    // Two wait in the queue. The third is not answered until there is room, at its next try.
    expect(clients.map(({ peer }) => peer.log)).toEqual([["12 open"], ["22 open"], ["2032 open"]]);
  });

  it("anew after a reboot, also from a port that the other end takes for open", async () => {
    const world = new TcpWorld();
    world.as(CLIENT, 10, (env) => void stackOf(env).connect(SERVER, PORT, 5_000));
    world.at(50, () => world.cluster.crash(CLIENT)).at(60, () => world.cluster.restart(CLIENT));
    const log: string[] = [];
    world.as(CLIENT, 70, (env) => {
      const connection = stackOf(env).connect(SERVER, PORT, 5_000) as Connection;
      connection.onReady = () => log.push(`${String(env.clock.monotonic())} ${connection.state}`);
    });
    await world.run(9_000);
    expect(world.served.map((peer) => peer.log)).toEqual([["13 open", "73 ECONNRESET"], ["1073 open"]]);
    expect(log).toEqual(["1012 ESTABLISHED"]);
  });
});
