import os from "node:os";
import { describe, expect, it } from "vitest";
import { notesOf } from "./everyday-node.ts";
import { hostedWorld } from "./hosts.ts";

describe("what a program learns of its machine", () => {
  it("is the node's, not this machine's", async () => {
    const notes = await notesOf((note) => {
      note([os.hostname(), os.cpus().length, os.availableParallelism(), os.totalmem(), os.freemem()].join());
      note([os.homedir(), os.tmpdir(), os.userInfo().username, os.loadavg(), os.release()].join());
      // Node.js on Windows has no getuid, and only a node that runs a file gets one.
      note([process.pid, process.ppid, process.cwd(), process.getuid?.() ?? 1_000].join());
      note(JSON.stringify([process.memoryUsage(), process.memoryUsage.rss(), process.cpuUsage()]));
      note([process.cpuUsage(process.cpuUsage()).user, process.resourceUsage().maxRSS].join());
      setTimeout(() => note([os.uptime(), os.cpus()[0]?.times.idle].join()), 975);
    });
    expect(notes).toEqual([
      "0 n1,4,4,8589934592,4294967296",
      "0 /home/node,/tmp,node,0,0,0,6.1.0",
      "0 1001,1,/,1000",
      `0 [{"rss":67108864,"heapTotal":33554432,"heapUsed":16777216,"external":1048576,"arrayBuffers":16384},67108864,{"user":50000,"system":10000}]`,
      "0 0,65536",
      "975 1,1000",
    ]);
  });

  it("names another process after each start", async () => {
    const pids: number[] = [];
    const world = hostedWorld({ n1: () => pids.push(process.pid) });
    world.at(5, () => world.cluster.kill("n1")).at(6, () => world.cluster.restart("n1"));
    await world.run(10);
    expect(pids).toEqual([1_001, 1_002]);
  });

  it("holds what weak references point to, and never says that something was collected", async () => {
    const notes = await notesOf((note) => {
      const registry = new FinalizationRegistry(() => note("collected"));
      const token = {};
      registry.register({}, "held", token);
      const references = Array.from({ length: 100 }, (_, i) => new WeakRef({ i, filler: new Array(1_000).fill(i) }));
      setTimeout(() => {
        // Old memory is given free while a program goes on.
        for (let i = 0; i < 300; i++) new Array(100_000).fill(i);
        note(references.filter((reference) => reference.deref() !== undefined).length);
        note([references[0] instanceof WeakRef, registry.unregister(token), registry.unregister(token)].join());
      }, 10);
    });
    expect(notes).toEqual(["10 100", "10 true,true,false"]);
  });
});
