// A server with threads as a node: faults, limits and what it leaves behind. A small C program stands for the server.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
import { definePack } from "../../../src/index.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { defineServer, serverFields } from "../../../src/hosts/threaded/define-server.ts";
import { defineStalls } from "../../../src/hosts/threaded/stalls.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "./installed.ts";
import { buildProbe } from "./probes.ts";
import { define } from "../../../src/lab/scenario/definitions.ts";

const folder = testFolder();
const program = "probe-server";

async function run(steps: string, { faults = [] as object[], seed = "1", db = {}, host = "db", scenario = {} } = {}) {
  const client = join(import.meta.dirname, "programs/client.mjs");
  const nodes = [
    { name: "db", program, config: { bin: folder.path, hashCalls: true }, ...db },
    { name: "app", run: client, after: "db", env: { STEPS: steps, HOST: host } },
  ];
  const input = { name: "probe", duration: "10s", nodes, faults, ...scenario };
  const { result, trace } = await runScenario(input as never, { seed, keepTrace: true });
  const lines = [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" ? String(record.fields["text"]) : [],
  );
  return { result, lines };
}

describe.runIf(IS_SUPPORTED)("a server with threads", () => {
  beforeAll(() => {
    const software = buildProbe("server", folder.path);
    const setup = { key: "", port: 7_000, leadMs: 100, describeMember: () => ({ args: [] }) };
    const states = { role: ["primary"] };
    const server = defineServer({ name: program, config: z.strictObject(serverFields), states }, () =>
      Promise.resolve({ software, createSetup: () => setup }),
    );
    definePack({ name: "probe", programs: [server] });
    const stalls = defineStalls(program);
    define({ kind: "fault", name: stalls.kind, code: stalls, origin: "probe" });
  });

  it("starts each run from the same files and memory, with random bytes of the seed", async () => {
    const steps = "append a;increment;read;random";
    const first = await run(steps);
    const other = await run(steps, { seed: "2" });
    const again = await run(steps);
    expect(other.lines.slice(0, 3)).toEqual(["1", "1", "a"]);
    expect(other.lines[3]).not.toBe(first.lines[3]);
    expect(again.result.digest).toBe(first.result.digest);
    expect(first.result.nodes[0]).toMatchObject({ software: "Probe 1.0" });
  });

  it("lives on the clocks of its node", async () => {
    const faults = [{ kind: "skew", node: "db", at: "6s", offset: "+100s" }];
    const [start, , slept, , stepped] = (await run("time;sleep 5;time;7;sleep 1;time", { faults })).lines.map(Number);
    expect([slept! - start!, stepped! - start!]).toEqual([5, expect.toBeOneOf([107, 108])]);
  });

  it.each([
    ["kill", {}, "xycdef"],
    ["crash", {}, "abc"],
    ["crash", { disk: { loseUnsynced: false } }, "xycdef"],
    ["wipe", {}, "0"],
  ])("has after a %s with %j what a real machine would have", async (kind, scenario, left) => {
    const faults = [{ kind, node: "db", at: "1s", for: "1s" }];
    const { lines } = await run("append abc;sync;overwrite xy;append def;3;read", { faults, scenario });
    expect(lines.at(-1)).toBe(left);
  });

  it("may wait for longer than a timer can", async () => {
    expect((await run("sleep 2000000000")).result.story.map(({ text }) => text).join()).not.toContain("uncaught");
  });

  it("waits for the node's disk, and receives its errors", async () => {
    const faults = [{ kind: "disk-fsync-fails", node: "db", at: "1s", for: "2s" }];
    expect((await run("sync;2;sync", { faults })).lines).toEqual(["0", "-1"]);
  });

  it("may end because of its disk", async () => {
    const { result } = await run("2;commit", {
      faults: [{ kind: "disk-fsync-fails", node: "db", at: "1s", for: "2s" }],
    });
    expect([result.error, result.story.map(({ text }) => text).join()]).toEqual([
      undefined,
      expect.stringContaining("db stops itself"),
    ]);
  });

  it("reaches other nodes only over the simulated network", async () => {
    const faults = [{ kind: "kill", node: "db3", at: "1s" }];
    const { lines } = await run("2;connect db2;connect db3;connect nowhere", { faults, db: { count: 3 }, host: "db1" });
    expect(lines).toEqual(["0", "-111", "-113"]);
  });

  it("lets two commands overlap only while it stalls", async () => {
    const steps = "1;increment&increment&increment&increment;increment";
    const scenario = { network: { latency: "1ms" } };
    expect((await run(steps, { scenario })).lines[1]).toBe("5");
    const faults = [{ kind: "probe-server-stalls", at: "0s", for: "5s", share: "10%" }];
    expect(Number((await run(steps, { scenario, faults })).lines[1])).toBeLessThan(5);
  });

  it.each([
    ["lack", "needs the system call inotify_init, which the simulator lacks"],
    ["shell", "needs the system call clone to start another program"],
    ["exit 3", "has ended with code 3, although its disk works"],
    ["hammer nowhere", "without a wait"],
    ["crash 8", "has crashed"],
    ["compute", "ms of CPU time without a wait"],
  ])("leaves the run undecided after %s, and the next run unharmed", async (command, words) => {
    const { result } = await run(command, { scenario: { limits: { cpuPerEvent: "500ms" } } });
    expect(result).toMatchObject({ outcome: "inconclusive", error: { message: expect.stringContaining(words) } });
    expect((await run("increment")).lines).toEqual(["1"]);
  });

  it.each([
    [{ kind: "shared-disk", node: "db", of: "app", at: "1s" }, /cannot act on db/],
    [{ kind: "shared-disk", node: "primary", of: "app", at: "1s" }, /cannot act on db, which "primary" may mean/],
    [{ kind: "mysql-stalls", node: "app", at: "1s" }, /acts only on the program mysql, which app does not run/],
  ])("refuses the fault %j", async (fault, message) => {
    await expect(run("read", { faults: [fault] })).rejects.toThrow(message);
  });

  it("starts from the files that the set-up of a snapshot left, and from none after a wipe", async () => {
    const client = join(import.meta.dirname, "programs/client.mjs");
    const nodes = [
      { name: "db", program, config: { bin: folder.path } },
      { name: "setup", run: client, after: "db", env: { STEPS: "append abc;increment", HOST: "db" } },
      { name: "app", run: client, after: "setup", env: { STEPS: "append d;read;increment;3;read", HOST: "db" } },
    ];
    const faults = [{ kind: "wipe", node: "db", at: "1s", for: "1s" }];
    for (const seed of ["1", "2"]) {
      const { lines } = await run("", { seed, faults, scenario: { nodes, snapshot: true } });
      expect(lines).toEqual([expect.stringContaining("Skipped"), "1", "abcd", "1", "0"]);
    }
  });

  it("refuses a group of more than twelve", async () => {
    await expect(run("read", { db: { count: 13 } })).rejects.toThrow("expected a count of at most 12");
  });

  it("names a server that is not installed", async () => {
    await expect(run("read", { db: { config: { bin: import.meta.dirname } } })).rejects.toThrow(
      /The program server was not found in .*Install Probe 1 or later/,
    );
  });

  it("keeps as many descriptors after many runs as before", async () => {
    const faults = [{ kind: "crash", node: "db", at: "1s", for: "1s" }];
    await run("append a", { faults });
    const before = readdirSync("/proc/self/fd").length;
    for (let i = 0; i < 20; i++) await run("append a", { faults });
    expect(readdirSync("/proc/self/fd").length).toBe(before);
  });
});
