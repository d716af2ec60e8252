import { describe, expect, it } from "vitest";
import type { FaultText } from "../../../../src/sim/faults/registry.ts";
import { tcp } from "../../../../src/sim/tcp/tcp-stack.ts";
import type { NodeEnv, Program } from "../../../../src/ports/node.ts";
import { redisServer } from "../../../../src/programs/redis/server.ts";
import { encodeCommand } from "../../../contract/resp/wire.ts";
import { FaultWorld, id } from "../../../sim/faults/fault-world.ts";

/** Counts `k` up each 500 ms, from 250 ms on, over a connection that it opens again whenever it is lost. */
const counter: Program<unknown> = {
  name: "counter",
  start({ machine, timers, observer }: NodeEnv) {
    const stack = machine?.service(tcp);
    const connect = () => {
      const connection = stack?.connect(id("redis1"), 6_379);
      if (connection === undefined || typeof connection === "string") throw new Error("no connection");
      connection.wantsData = true;
      connection.onReady = () => {
        const bytes = connection.read(1_024);
        if (bytes !== "") observer.point(`got ${bytes.trim().replaceAll("\r\n", " ")}`);
        else if (connection.failure !== undefined) observer.point(`lost ${connection.failure}`);
        else if (connection.isAtEnd) observer.point("ended");
        if (connection.failure === undefined && !connection.isAtEnd) return;
        connection.close();
        current = undefined;
      };
      return connection;
    };
    let current: ReturnType<typeof connect> | undefined;
    const next = timers.create("next", () => {
      next.arm(500);
      current ??= connect();
      current.write(encodeCommand(["INCR", "k"]));
    });
    next.arm(250);
    return {};
  },
};

/** `ms what` of everything that the client saw. */
async function seen(fault: FaultText, untilMs = 3_600): Promise<string[]> {
  const nodes = ["redis1", "n1"].map((name) => ({
    id: id(name),
    role: "node" as const,
    config: {},
    peers: [],
    program: name === "n1" ? counter : redisServer,
  }));
  const bodies = { redis1: () => undefined, n1: () => undefined };
  const world = await new FaultWorld(bodies, [fault], { strict: true, cluster: { nodes } }).run(untilMs);
  return world
    .records("point")
    .flatMap(({ time, node, name }) => (node === "n1" ? [`${String(Math.floor(time / 1_000))} ${name}`] : []));
}

const SPAN = { at: "1s", for: "1s" } as const;

describe("clients on port 6379", () => {
  it("lose their connection with the server, are refused while it is away, and find it empty", async () => {
    const lines = await seen({ kind: "redis-down", ...SPAN });
    expect(lines.map((line) => line.replace(/^\d+ /, ""))).toEqual([
      "got :1",
      "got :2",
      "ended",
      "lost ECONNREFUSED",
      "lost ECONNREFUSED",
      "got :1",
      "got :2",
      "got :3",
    ]);
  });

  it("get every answer late, in order, while the server is slow", async () => {
    const lines = await seen({ kind: "redis-slow", by: "700ms", ...SPAN });
    expect(lines).toEqual(["254 got :1", "752 got :2", "1952 got :3", "2452 got :4 :5", "2752 got :6", "3252 got :7"]);
  });

  it("find a replica after a failover that lacks the last writes", async () => {
    const lines = await seen({ kind: "redis-failover", lose: "500ms", ...SPAN });
    expect(lines.map((line) => line.replace(/^\d+ /, ""))).toEqual([
      "got :1",
      "got :2",
      "ended",
      "lost ECONNREFUSED",
      "lost ECONNREFUSED",
      "got :2",
      "got :3",
      "got :4",
    ]);
  });
});
