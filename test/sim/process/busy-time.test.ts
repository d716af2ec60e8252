import { describe, expect, it } from "vitest";
import { worldOf } from "../node/loader/hosted-world.ts";

const SLEEP = "const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);";
const whole = (lines: readonly string[]): string[] => lines.map((line) => line.replace(/^(\d+)\.\d+/, "$1"));

describe("code that takes time", () => {
  it.each([
    ["Date.now", "const end = Date.now() + 50; while (Date.now() < end); done();"],
    ["performance.now", "const end = performance.now() + 50; while (performance.now() < end); done();"],
    ["promises", "(async () => { const end = Date.now() + 50; while (Date.now() < end) await 0; done(); })();"],
    ["immediates", "let is; setTimeout(() => (is = 1), 50); (function f() { is ? done() : setImmediate(f); })();"],
    ["Atomics.wait", `${SLEEP} sleep(50); done();`],
  ])("ends a loop that waits 50 ms by %s", async (_name, source) => {
    const world = await worldOf(`const done = () => console.log("done"); ${source}`).run(100);
    expect(whole(world.printed)).toEqual(["50 n1 done"]);
  });

  it("lets lines, writes and the exit happen at the time of the process's clock", async () => {
    const world = worldOf(
      `${SLEEP} const net = require("net");
      if (require("os").hostname() === "n1") net.createServer((s) => s.on("data", (d) => console.log("got " + d))).listen(80);
      else { const s = net.connect(80, "n1", () => { s.write("a"); sleep(100); s.write("b"); console.log("slept"); sleep(100); process.exit(3); }); }`,
      { nodes: ["n1", "n2"] },
    );
    await world.run(1_000);
    expect(world.printed).toEqual(["3 n1 got a", "102 n2 slept", "103 n1 got b"]);
    expect(world.states("process").at(-1)).toBe("202 n2 down");
  });

  it("loses the effects of code that a kill interrupts, and delays them by a pause", async () => {
    const source = `${SLEEP} console.log("before"); sleep(100); console.log("after");`;
    const world = worldOf(source, { nodes: ["n1", "n2"] });
    const [n1, n2] = world.cluster.nodes;
    world.at(50, () => n1!.kill() && n2!.pause()).at(300, () => n2!.resume());
    await world.run(1_000);
    expect(world.printed).toEqual(["0 n1 before", "0 n2 before", "300 n2 after"]);
  });

  it("still serves sockets while an interval takes longer than its period", async () => {
    const world = worldOf(
      `${SLEEP} const net = require("net"); setInterval(() => sleep(5), 1);
      net.createServer((s) => s.end("x")).listen(80, () => net.connect(80).on("data", () => console.log("served")));`,
    );
    expect((await world.run(200)).printed).toEqual([expect.stringMatching(/served/)]);
  });

  it.each(["pause", "busy"])("runs an expired timer before an earlier answer after a stall: %s", async (how) => {
    const world = worldOf(
      `${SLEEP} const net = require("net");
      if (require("os").hostname() === "n1") net.createServer((s) => setTimeout(() => s.write("x"), 30)).listen(80);
      else {
        net.connect(80, "n1").on("data", () => console.log("answer"));
        setTimeout(() => console.log("timeout"), 100);
        if (${String(how === "busy")}) setTimeout(() => sleep(180), 20);
      }`,
      { nodes: ["n1", "n2"] },
    );
    const n2 = world.cluster.node("n2");
    if (how === "pause") world.at(20, () => n2.pause()).at(200, () => n2.resume());
    expect((await world.run(1_000)).printed).toEqual(["200 n2 timeout", "200 n2 answer"]);
  });
});

describe("the thread pool", () => {
  const HASH = `const hash = (n, name) => require("crypto").pbkdf2("p", "s", n, 8, "sha256", () => console.log(name));`;

  it("finishes a cheap job before a costly one, unless all threads are taken", async () => {
    const source = `${HASH} hash(20000, "costly"); hash(1, "cheap");`;
    const order = async (env = {}): Promise<string> =>
      (await worldOf(source, { program: { env } }).run(100)).printed.join().replace(/[\d.]+ n1 /g, "");
    expect([await order(), await order({ UV_THREADPOOL_SIZE: "1" })]).toEqual(["cheap,costly", "costly,cheap"]);
  });

  it("finishes equal jobs in an order of the seed", async () => {
    const orders = new Set<string>();
    for (const seed of ["1", "2", "3", "4"]) {
      const world = await worldOf(`${HASH} for (const name of "abc") hash(1, name);`, { seed }).run(100);
      orders.add(world.printed.map((line) => line.at(-1)).join(""));
    }
    expect(orders.size).toBeGreaterThan(1);
  });
});
