import { describe, expect, it } from "vitest";
import { worldOf, type HostedWorld } from "../../loader/hosted-world.ts";

/** n1 runs `server` for each `socket`, and n2 runs `client` once its `socket` is connected. */
function pair(server: string, client: string): HostedWorld {
  return worldOf(
    `const net = require("net");
    if (require("os").hostname() === "n1") net.createServer((socket) => { ${server} }).listen(80);
    else { const socket = net.connect(80, "n1", () => { ${client} }); }`,
    { nodes: ["n1", "n2"] },
  );
}

describe("a connection between two machines", () => {
  it("delivers a message whole or cut after an Ethernet frame, and loses no byte", async () => {
    const world = pair(
      `socket.on("data", (data) => console.log(data.length));`,
      `for (let i = 0; i < 30; i++) setTimeout(() => socket.write(Buffer.alloc(2000)), 10 * i);`,
    );
    const lengths = (await world.run(1_000)).printed.map((line) => Number(line.split(" ")[2]));
    expect(new Set(lengths)).toEqual(new Set([2_000, 1_448, 552]));
    expect(lengths.reduce((sum, length) => sum + length)).toBe(60_000);
  });

  it.each([
    ["destroy", "socket.destroy()", 131_072],
    ["exit", "process.exit()", 131_072],
    ["end", "socket.end()", 1_000_000],
  ])("delivers of a large write before %s only what Node.js had handed to the system", async (_name, close, bytes) => {
    const world = pair(
      `let bytes = 0; socket.on("data", (data) => (bytes += data.length)).on("end", () => console.log(bytes));`,
      `socket.write(Buffer.alloc(1e6)); ${close};`,
    );
    expect((await world.run(5_000)).printed).toEqual([expect.stringMatching(` n1 ${String(bytes)}$`)]);
  });

  it.each([
    ["a dead peer", "crash", ["12004 n2 ETIMEDOUT"]],
    ["a paused peer, whose machine answers", "pause", []],
  ] as const)("sends keepalive probes to %s", async (_name, fault, printed) => {
    const world = pair("", `socket.setKeepAlive(true, 1000).on("error", (error) => console.log(error.code)).resume();`);
    world.at(1_500, () => world.cluster.node("n1")[fault]());
    expect((await world.run(60_000)).printed).toEqual(printed);
  });
});

it.each([
  ["before", "socket.setKeepAlive(true, 0)", [expect.stringMatching(/^700\d\d\S* n2 ETIMEDOUT/)]],
  ["after", `socket.on("connect", () => socket.setKeepAlive(true, 0))`, []],
])("gives keepalive without a delay the timer that libuv does %s the connection", async (_name, call, printed) => {
  const world = worldOf(
    `if (require("os").hostname() === "n1") require("net").createServer().listen(80);
    else { const socket = require("net").connect(80, "n1").on("error", ({ code }) => console.log(code)).resume(); ${call}; }`,
    { nodes: ["n1", "n2"] },
  );
  world.at(1_500, () => world.cluster.node("n1").crash());
  expect((await world.run(200_000)).printed).toEqual(printed);
});

it("leaves the file of a Unix socket after a kill, so the next start cannot listen", async () => {
  const world = worldOf(
    `require("net").createServer().on("error", (error) => console.log(error.code)).listen("a.sock");`,
  );
  const node = world.cluster.node("n1");
  world.at(10, () => node.kill()).at(20, () => node.start("restart"));
  expect((await world.run(100)).printed).toEqual([expect.stringMatching(/^20\S* n1 EADDRINUSE/)]);
});
