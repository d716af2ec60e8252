import { connect, createServer, type AddressInfo, type LookupFunction, type Socket } from "node:net";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { afterEach, describe, expect, it, vi } from "vitest";
import { encodeFrame, FrameReader } from "../../src/live/frames.ts";
import { TCP_LIMITS } from "../../src/live/tcp-limits.ts";
import { TcpTransport, type TcpTransportOptions } from "../../src/live/tcp-transport.ts";
import { nodeId } from "../../src/ports/node.ts";

const N1 = nodeId("n1");
const N2 = nodeId("n2");
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function open(options: Partial<TcpTransportOptions> = {}): Promise<TcpTransport> {
  const transport = await TcpTransport.listen({ id: N1, listen: "127.0.0.1:0", ...options });
  cleanups.push(() => transport.close());
  return transport;
}

/** Collects the values of `n` that a transport delivers. */
function inbox(transport: TcpTransport): unknown[] {
  const seen: unknown[] = [];
  transport.subscribe((_from, message) => seen.push(message["n"]));
  return seen;
}

/** A server of the test's own; `onConnection` gets each socket. */
async function server(onConnection: (socket: Socket) => void): Promise<string> {
  const sockets = new Set<Socket>();
  const listener = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined);
    onConnection(socket);
  }).listen(0, "127.0.0.1");
  await once(listener, "listening");
  cleanups.push(() => {
    for (const socket of sockets) socket.destroy();
    listener.close();
  });
  return `127.0.0.1:${String((listener.address() as AddressInfo).port)}`;
}

/** Passes bytes on to an address. @param flow  Called for each new connection; what it returns passes the bytes towards the address. */
function relayTo(address: string, flow: (forward: Socket) => (bytes: Buffer) => void): Promise<string> {
  return server((near) => {
    const far = connect(Number(address.split(":")[1]), "127.0.0.1");
    cleanups.push(() => far.destroy());
    far.on("error", () => undefined);
    near.on("data", flow(far));
    far.on("data", (bytes) => near.write(bytes));
    near.on("close", () => far.destroy());
    far.on("close", () => near.destroy());
  });
}

const frame = (value: unknown): Buffer => encodeFrame(JSON.stringify(value));
const hello = (from: string, to: string): Buffer =>
  frame({ faultline: 1, from, to, acknowledges: true, frameBytesMax: TCP_LIMITS.frameBytesMax });
const settled = (check: () => void): Promise<void> => vi.waitFor(check, { timeout: 60_000, interval: 5 });

describe("a TCP connection", () => {
  it("is replaced when it is open but nothing comes through", async () => {
    const peer = await open({ id: N2 });
    const seen = inbox(peer);
    const dead = new Set<Socket>();
    const made: Socket[] = [];
    const address = await relayTo(peer.address, (far) => {
      made.push(far);
      return (bytes) => {
        if (!dead.has(far)) far.write(bytes);
      };
    });
    const transport = await open({ peers: { n2: address }, limits: { answerMs: 300 } });
    transport.send(N2, { type: "test.beat", n: 1 });
    await settled(() => expect(seen).toContain(1));
    // Neither direction works, and neither end notices.
    for (const far of made) dead.add(far.pause());
    await settled(() => {
      transport.send(N2, { type: "test.beat", n: 2 });
      expect(seen).toContain(2);
    });
    expect(transport.counters.unanswered).toBeGreaterThan(0);
    expect(made.length).toBeGreaterThan(1);
  });

  it("is kept while a long message arrives slowly", async () => {
    const peer = await open({ id: N2 });
    const seen = inbox(peer);
    const address = await relayTo(peer.address, (far) => {
      const waiting: Buffer[] = [];
      const timer = setInterval(() => {
        const next = waiting.shift();
        if (next !== undefined) far.write(next);
      }, 25);
      cleanups.push(() => clearInterval(timer));
      return (bytes) => {
        for (let at = 0; at < bytes.length; at += 65_536) waiting.push(bytes.subarray(at, at + 65_536));
      };
    });
    const transport = await open({ peers: { n2: address }, limits: { answerMs: 1_000 } });
    // A hundred pieces take two and a half limits.
    transport.send(N2, { type: "test.long", n: 1, text: "x".repeat(100 * 65_536) });
    await settled(() => expect(seen).toEqual([1]));
    expect(transport.counters.unanswered).toBe(0);
  });

  it("is kept when this process stood still for longer than the other side may take", async () => {
    // In a thread of its own, so that it answers while this one is blocked.
    const worker = new Worker(
      `const { parentPort, workerData: { hello, read } } = require("node:worker_threads");
       const server = require("node:net").createServer((socket) => {
         parentPort.postMessage("connection");
         let isGreeted = false;
         socket.on("error", () => {}).on("data", () => { socket.write(isGreeted ? read : hello); isGreeted = true; });
       }).listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));`,
      {
        eval: true,
        workerData: {
          hello: hello("n2", "n1"),
          read: frame({ read: Number.MAX_SAFE_INTEGER }),
        },
      },
    );
    cleanups.push(() => worker.terminate());
    const [port] = (await once(worker, "message")) as [number];
    let connections = 0;
    worker.on("message", () => connections++);
    const transport = await open({ peers: { n2: `127.0.0.1:${String(port)}` }, limits: { answerMs: 200 } });
    transport.send(N2, { type: "test.first" });
    await settled(() => expect(transport.counters.sent).toBe(1));
    for (let sent = 2; sent <= 4; sent++) {
      transport.send(N2, { type: "test.next" });
      const end = performance.now() + 500;
      while (performance.now() < end);
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
    expect(transport.counters).toMatchObject({ sent: 4, unanswered: 0 });
    expect(connections).toBe(1);
  });

  it("that breaks in the middle of a message delivers nothing of it, and the next one works", async () => {
    const transport = await open();
    const seen = inbox(transport);
    const [host, port] = transport.address.split(":");
    for (const isBroken of [true, false]) {
      const socket = connect(Number(port), host);
      cleanups.push(() => socket.destroy());
      socket.on("error", () => undefined);
      socket.write(hello("n2", "n1"));
      const message = frame({ type: "test.message", n: isBroken ? "broken" : "whole", text: "x".repeat(10_000) });
      await once(socket, "data");
      socket.write(isBroken ? message.subarray(0, 5_000) : message);
      if (isBroken) socket.resetAndDestroy();
    }
    await settled(() => expect(seen).toEqual(["whole"]));
    expect(transport.counters.refused).toBe(0);
  });

  it("may be given longer to greet than a timeout of the runtime can hold", async () => {
    const transport = await open({ limits: { handshakeMs: 30 * 86_400_000 } });
    const [host, port] = transport.address.split(":");
    const socket = connect(Number(port), host);
    cleanups.push(() => socket.destroy());
    await once(socket, "connect");
    await new Promise((resolve) => setTimeout(resolve, 50));
    socket.write(hello("n2", "n1"));
    await once(socket, "data");
    expect(transport.counters.refused).toBe(0);
  });

  it("that the same peer has made anew replaces the one before, which ends when nothing more comes over it", async () => {
    const transport = await open({ limits: { handshakeMs: 100 } });
    const seen = inbox(transport);
    const [host, port] = transport.address.split(":");
    const dial = async (): Promise<{ socket: Socket; got: unknown[] }> => {
      const socket = connect(Number(port), host);
      cleanups.push(() => socket.destroy());
      const reader = new FrameReader();
      const got: unknown[] = [];
      socket.on("data", (bytes: Buffer) => got.push(...reader.push(bytes)));
      socket.write(hello("c1", "n1"));
      await settled(() => expect(got).toHaveLength(1));
      return { socket, got };
    };
    const first = await dial();
    const ended = once(first.socket, "close");
    const second = await dial();
    first.socket.write(frame({ type: "test.late", n: "under way" }));
    await ended;
    expect(seen).toEqual(["under way"]);
    transport.send(nodeId("c1"), { type: "test.answer" });
    await settled(() => expect(second.got.at(-1)).toEqual({ type: "test.answer" }));
  });
});

it("refuses a peer that would not acknowledge what it reads", async () => {
  const transport = await open();
  const seen = inbox(transport);
  const [host, port] = transport.address.split(":");
  const socket = connect(Number(port), host);
  cleanups.push(() => socket.destroy());
  socket.write(Buffer.concat([frame({ faultline: 1, from: "c1", to: "n1" }), frame({ type: "test.beat", n: 1 })]));
  await settled(() => expect(transport.counters.refused).toBe(1));
  expect(seen).toEqual([]);
});

describe("what a transport sends", () => {
  it("is bounded in bytes for a peer that is away", async () => {
    const transport = await open({ peers: { n2: "127.0.0.1:1" }, limits: { bufferBytesMax: 100_000 } });
    for (let i = 0; i < 5; i++) transport.send(N2, { type: "test.lost", text: "x".repeat(40_000) });
    expect(transport.counters.droppedQueueFull).toBe(3);
  });

  it("is no longer than the peer takes, whose connection would end of it", async () => {
    const peer = await open({ id: N2, limits: { frameBytesMax: 1_000 } });
    const seen = inbox(peer);
    const transport = await open({ peers: { n2: peer.address } });
    transport.send(N2, { type: "test.long", n: 1, text: "x".repeat(1_000) });
    transport.send(N2, { type: "test.short", n: 2 });
    await settled(() => expect(seen).toEqual([2]));
    expect(transport.counters.droppedTooLong).toBe(1);
    expect(peer.counters.refused).toBe(0);
  });
});

describe("nodes of two clusters that have the same names", () => {
  it("refuse each other, and take a node that names no cluster", async () => {
    const peer = await open({ id: N2, cluster: "orders" });
    const seen = inbox(peer);
    const warnings: string[] = [];
    const stranger = await open({
      cluster: "receipts",
      peers: { n2: peer.address },
      log: (level, message) => warnings.push(`${level}: ${message}`),
    });
    await settled(() => {
      stranger.send(N2, { type: "test.wrong", n: "wrong" });
      expect(peer.counters.refused).toBeGreaterThan(2);
    });
    expect(warnings).toEqual([
      `warning: n2 of cluster "orders" answers at ${peer.address}; expected n2 of cluster "receipts"`,
    ]);
    for (const cluster of [{ cluster: "orders" }, {}]) {
      const friend = await open({ ...cluster, peers: { n2: peer.address } });
      friend.send(N2, { type: "test.right", n: cluster.cluster ?? "unnamed" });
      await settled(() => expect(seen).toContain(cluster.cluster ?? "unnamed"));
    }
    expect(seen).toEqual(["orders", "unnamed"]);
  });
});

describe("a peer's host name", () => {
  const portOf = ({ address }: TcpTransport): string => address.split(":")[1] ?? "";

  it("is looked up for each connection, so that a peer is found at its new address", async () => {
    const before = await open({ id: N2, listen: "127.0.0.2:0" });
    let current = "127.0.0.2";
    const transport = await open({
      peers: { n2: `till-2:${portOf(before)}` },
      lookup: (_hostname, _options, callback) => callback(null, [{ address: current, family: 4 }]),
    });
    const seen = inbox(before);
    transport.send(N2, { type: "test.beat", n: 1 });
    await settled(() => expect(seen).toEqual([1]));
    await before.close();
    const after = await open({ id: N2, listen: `127.0.0.3:${portOf(before)}` });
    current = "127.0.0.3";
    const later = inbox(after);
    await settled(() => {
      transport.send(N2, { type: "test.beat", n: 2 });
      expect(later).toContain(2);
    });
  });

  it("keeps its last address while no name server answers", async () => {
    const peer = await open({ id: N2 });
    let isAnswering = true;
    const lookup: LookupFunction = (_hostname, _options, callback) => {
      if (isAnswering) callback(null, [{ address: "127.0.0.1", family: 4 }]);
    };
    const transport = await open({ peers: { n2: `till-2:${portOf(peer)}` }, lookup });
    const seen = inbox(peer);
    transport.send(N2, { type: "test.beat", n: 1 });
    await settled(() => expect(seen).toEqual([1]));
    isAnswering = false;
    await peer.close();
    const again = await open({ id: N2, listen: peer.address });
    const later = inbox(again);
    await settled(() => {
      transport.send(N2, { type: "test.beat", n: 2 });
      expect(later).toContain(2);
    });
  });

  it("is looked up with few others at once: each lookup holds a thread that files need too", async () => {
    const underWay: (() => void)[] = [];
    const asked: string[] = [];
    const lookup: LookupFunction = (hostname, _options, callback) => {
      asked.push(hostname);
      underWay.push(() => callback(new Error("not found"), []));
    };
    const peers = Object.fromEntries(["a", "b", "c", "d"].map((id) => [id, `${id}.test:1`]));
    const transport = await open({ peers, lookup });
    for (const id of Object.keys(peers)) transport.send(nodeId(id), { type: "test.lost" });
    expect(asked).toEqual(["a.test", "b.test"]);
    underWay.shift()?.();
    expect(asked).toEqual(["a.test", "b.test", "c.test"]);
  });
});
