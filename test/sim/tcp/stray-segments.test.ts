import { expect, it, onTestFinished, vi } from "vitest";
import type { Connection } from "../../../src/sim/tcp/connection.ts";
import type { Segment } from "../../../src/sim/tcp/segment.ts";
import { tcp, TcpStack } from "../../../src/sim/tcp/tcp-stack.ts";
import { CLIENT, PORT, SERVER, stackOf, TcpWorld } from "./tcp-world.ts";

/** @returns a function that delivers the first segment of a type again, at a time in ms. */
function createReplay(world: TcpWorld): (ms: number, type: Segment["type"]) => void {
  const spy = vi.spyOn(TcpStack.prototype, "receive");
  onTestFinished(() => spy.mockRestore());
  return (ms, type) =>
    world.at(ms, () => {
      const index = spy.mock.calls.findIndex(([, message]) => message.type === type);
      const [from, message] = spy.mock.calls[index]!;
      const { env } = spy.mock.contexts[index] as TcpStack;
      const copies = spy.mock.calls.length;
      world.cluster.node(from).machine!.service(tcp).env.send(env.id, message);
      world.at(ms + 2, () => expect(spy.mock.calls.slice(copies)).toContainEqual([from, message]));
    });
}

it.each(["client", "server"])(
  "delivers no byte again for late copies of a connection that the %s closed",
  async (closer) => {
    const world = new TcpWorld({
      onServed: (peer) => {
        if (closer === "server") peer.onText = () => peer.connection.shutdown();
      },
    });
    const replay = createReplay(world);
    const client = world.connectAt(10, ({ connection }) => connection.write("order"));
    if (closer === "client") world.as(CLIENT, 100, () => client.peer.connection.shutdown());
    replay(1_000, "tcp.connect");
    replay(1_000, "tcp.data");
    await world.run(200_000);
    expect(world.served.map(({ text }) => text)).toEqual(["order"]);
  },
);

it("keeps a connection at a late refusal of an earlier one with the same ports", async () => {
  const world = new TcpWorld({ faults: [{ kind: "refuse", node: SERVER, at: "5ms", for: "50ms" }] });
  const replay = createReplay(world);
  const connections: Connection[] = [];
  for (const ms of [10, 100])
    world.as(CLIENT, ms, (env) => void connections.push(stackOf(env).connect(SERVER, PORT, 5_000) as Connection));
  // The second connection is in SYN_SENT at the first copy, and established at the other.
  replay(100, "tcp.reset");
  replay(200, "tcp.reset");
  world.as(CLIENT, 300, () => connections[1]?.write("hello"));
  await world.run(1_000);
  expect(connections.map(({ failure }) => failure)).toEqual(["ECONNREFUSED", undefined]);
  expect(world.served[0]?.text).toBe("hello");
});
