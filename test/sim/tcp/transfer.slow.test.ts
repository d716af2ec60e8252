import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { FaultText } from "../../../src/sim/faults/registry.ts";
import type { Connection } from "../../../src/sim/tcp/connection.ts";
import { CLIENT, SERVER, TcpWorld } from "./tcp-world.ts";

/** Bytes that differ everywhere, so that a piece in a wrong place is seen. */
function bytes(count: number): string {
  let text = "";
  for (let i = 0; text.length < count; i++) text += `${String(i)} `;
  return text.slice(0, count);
}

describe("a TCP connection carries", () => {
  it("what was written during a cut, in order, once a try gets through", async () => {
    const cut: FaultText = { kind: "partition", shape: "isolate", node: SERVER, at: "100ms", for: "4s" };
    const world = new TcpWorld({ faults: [cut] });
    const client = world.connectAt(10);
    for (const [i, word] of ["one ", "two ", "three "].entries())
      world.as(CLIENT, 200 + 1_000 * i, () => {
        client.peer.connection.write(word);
      });
    await world.run(60_000);
    // Tried 0.2, 0.4, 0.8, 1.7, 3.4 and 6.8 s after the first word. The rest follows its acknowledgement, which waits 40 ms for company.
    expect(world.served[0]?.log).toEqual(["13 open", "6985 one ", "7027 two three "]);
    expect(client.peer.log).toEqual(["12 open"]);
  });

  // Linux has `cwnd:1` after a timeout. With such a cut between two network namespaces, both were back after 3.1 to 3.4 s.
  it.each<[string, (connection: Connection) => void]>([
    ["waits", () => undefined],
    ["keeps writing", (connection) => connection.write("y")],
  ])("nothing after a cut until the retransmission timer fires, if the client %s", async (_name, act) => {
    const cut: FaultText = { kind: "partition", shape: "isolate", node: SERVER, at: "100ms", for: "10s" };
    const world = new TcpWorld({ faults: [cut] });
    const client = world.connectAt(10);
    world.as(CLIENT, 200, () => client.peer.connection.write("x"));
    for (let ms = 10_200; ms < 12_000; ms += 100) world.as(CLIENT, ms, () => act(client.peer.connection));
    await world.run(60_000);
    expect(world.records("delivered").find(({ time }) => time > 100_000)?.time).toBe(13_769_000);
    expect(world.served[0]?.text).toHaveLength(client.peer.connection.bytesWritten);
  });

  it("a write after a short cut soon, although a long one has doubled the timeout many times", async () => {
    const cut = { kind: "partition", shape: "isolate", node: SERVER } as const;
    const world = new TcpWorld({
      faults: [
        { ...cut, at: "100ms", for: "15s" },
        { ...cut, at: "40s", for: "500ms" },
      ],
    });
    const client = world.connectAt(10);
    for (const ms of [200, 40_100]) world.as(CLIENT, ms, () => client.peer.connection.write("x"));
    await world.run(41_000);
    expect(world.served[0]?.text).toBe("xx");
  });

  it("all pieces that a cut has lost within one round trip after the first", async () => {
    const cut: FaultText = { kind: "partition", shape: "isolate", node: SERVER, at: "100ms", for: "1s" };
    const world = new TcpWorld({ faults: [cut] });
    const client = world.connectAt(10);
    for (let ms = 200; ms < 220; ms++) world.as(CLIENT, ms, () => client.peer.connection.write("x"));
    await world.run(60_000);
    const times = world.served[0]!.log.slice(1).map((line) => Number.parseInt(line, 10));
    expect(world.served[0]?.text).toHaveLength(20);
    // The ACK of the first is delayed by 40 ms.
    expect(times.at(-1)! - times[0]!).toBe(42);
  });

  it("a lost piece again as soon as three others have arrived", async () => {
    const cut: FaultText = { kind: "partition", shape: "isolate", node: SERVER, at: "100ms", for: "1ms" };
    const world = new TcpWorld({ faults: [cut] });
    const client = world.connectAt(10);
    const write = (ms: number): void =>
      void world.as(CLIENT, ms, () => {
        client.peer.connection.write(`${String(ms)} `);
      });
    for (const ms of [100, 110, 120, 130, 140]) write(ms);
    await world.run(60_000);
    // The third acknowledgement of the missing piece is back at 132.
    expect(world.served[0]?.log).toEqual(["13 open", "133 100 110 120 130 ", "141 140 "]);
    expect(world.count("tcp.data")).toBe(6);
  });

  it("as much as the link allows: a reader that keeps up is given a larger window", async () => {
    const world = new TcpWorld({ network: { latency: { constant: 50_000 } } });
    const client = world.connectAt(10, ({ connection }) => {
      connection.write(bytes(20_000_000));
    });
    await world.run(4_000);
    expect(client.peer.log).toEqual(["110 open"]);
    expect(world.served[0]?.text.length).toBe(20_000_000);
  });

  it("all that a slow link takes, once it has learned how slow it is", async () => {
    const world = new TcpWorld({ faults: [{ kind: "bandwidth", node: CLIENT, rate: "100kB/s", at: "1ms" }] });
    world.connectAt(10, ({ connection }) => {
      connection.write(bytes(5_000_000));
    });
    // 50 s at best.
    await world.run(70_000);
    expect(world.served[0]?.text.length).toBe(5_000_000);
    // 306 pieces. Sent again whenever the link is late, it would be 800.
    expect(world.count("tcp.data")).toBeLessThan(400);
  });

  it("a megabyte over a link that loses a twentieth", async () => {
    const world = new TcpWorld({ network: { lossPpm: 50_000 } });
    const text = bytes(1_000_000);
    const client = world.connectAt(10, ({ connection }) => {
      connection.write(text);
      connection.shutdown();
    });
    await world.run(60_000);
    expect(world.served[0]?.text === text).toBe(true);
    expect(client.peer.log.at(-1)).toMatch(/end$/);
    // 62 pieces, and not many of them twice.
    expect(world.count("tcp.data")).toBeLessThan(90);
  });

  it("any bytes in any pieces, whole and in order, over a link that loses, doubles and reorders", async () => {
    const piece = fc.oneof(
      fc.string({ unit: fc.integer({ min: 0, max: 255 }).map((byte) => String.fromCharCode(byte)), maxLength: 40 }),
      fc.integer({ min: 1, max: 60_000 }).map(bytes),
    );
    const write = fc.record({ ms: fc.integer({ min: 0, max: 3_000 }), piece });
    const chance = fc.integer({ min: 0, max: 200_000 });
    const network = fc.record({
      lossPpm: chance,
      duplicatePpm: chance,
      reorderPpm: chance,
      reorderBy: fc.integer({ min: 0, max: 300_000 }),
    });
    const writes = fc.array(write, { maxLength: 12 });
    await fc.assert(
      fc.property(fc.nat(), network, writes, writes, async (seed, network, asked, answered) => {
        const world = new TcpWorld({ seed: String(seed), network });
        const client = world.connectAt(0);
        await world.run(200_000);
        const server = world.served[0];
        const say = (node: typeof CLIENT, peer: typeof server, all: typeof asked): string => {
          const inOrder = all.toSorted((a, b) => a.ms - b.ms);
          for (const { ms, piece } of inOrder) world.as(node, 200_000 + ms, () => peer?.connection.write(piece));
          world.as(node, 204_000, () => peer?.connection.shutdown());
          return inOrder.map(({ piece }) => piece).join("");
        };
        const toServer = say(CLIENT, client.peer, asked);
        const toClient = say(SERVER, server, answered);
        await world.run(2_000_000);
        expect(server?.text === toServer && client.peer.text === toClient).toBe(true);
        expect([server?.log.at(-1), client.peer.log.at(-1)]).toEqual([
          expect.stringMatching(/end$/),
          expect.stringMatching(/end$/),
        ]);
      }),
      { numRuns: 60 },
    );
  });
});
