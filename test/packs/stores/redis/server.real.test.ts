// The real redis-server as a node: replicas, Sentinels, persistence, and its keys as a store.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { runScenario } from "../../../../src/examine/examine.ts";
import { faultlineInProcess } from "../../../e2e/in-process.ts";
import { testFolder } from "../../../e2e/run-cli.ts";
import { hasServer } from "../../../hosts/threaded/installed.ts";

const folder = testFolder();
const fixture = (name: string): string => join(import.meta.dirname, "fixtures", name);
const FAILOVER = {
  ...(parse(readFileSync(fixture("failover.yaml"), "utf8")) as object),
  workload: [{ run: fixture("counter.mjs") }],
};

async function run(input: object) {
  const { result, trace } = await runScenario(input as never, { seed: "1", keepTrace: true });
  const records = [...trace!];
  const printed = records.flatMap((one) => (one.kind === "point" && one.name === "stdout" ? one.fields["text"] : []));
  const roles = records.flatMap((one) =>
    one.kind === "state" && one.key === "role" ? [one.node, one.value, one.fields["term"] ?? []].flat().join(" ") : [],
  );
  return { result, printed: printed as string[], roles: [...roles.slice(0, 2).sort(), ...roles.slice(2)] };
}

describe.runIf(hasServer("redis-server"))("redis-server", () => {
  it("fails over when its primary is killed, which returns with its old term", async () => {
    const { result, printed, roles } = await run(FAILOVER);
    expect(roles).toEqual(["redis1 primary 1", "redis2 replica", "redis2 primary 2", "redis1 primary 1"]);
    const { acknowledged, stored, server } = JSON.parse(printed[0]!) as Record<string, number>;
    expect([result.outcome, server]).toEqual(["holds", "redis2"]);
    expect(stored).toBeGreaterThanOrEqual(acknowledged! - 1);
    expect(result.story.map(({ text }) => text).join(" ")).toMatch(
      /^(?!.*Nobody leads).*suspects.*redis2 becomes the primary/,
    );
  });

  it("loses writes in a failover on request, and demotes the old primary", async () => {
    const faults = [{ kind: "sentinel-failover", at: "1s" }];
    const expected = [{ "all-of": ["sentinel1", "sentinel3"], state: { sentinel: "watches redis2" }, by: "5s" }];
    const { result, printed, roles } = await run({ ...FAILOVER, faults, expect: expected, duration: "15s" });
    const { acknowledged, stored } = JSON.parse(printed[0]!) as Record<string, number>;
    expect([result.outcome, roles.at(-1)]).toEqual(["holds", "redis1 replica"]);
    expect(stored).toBeLessThan(acknowledged!);
  });

  it("records no promotion for a replica that only changes its primary", async () => {
    const settings = { "down-after-milliseconds": 1_000, "failover-timeout": 2_000 };
    const nodes = [
      { name: "redis", program: "redis-server", count: 3 },
      { name: "sentinel", program: "redis-sentinel", count: 3, config: { monitor: "redis", settings } },
    ];
    const faults = [{ kind: "crash", node: "redis1", at: "1s" }];
    const { roles } = await run({ name: "one-primary", nodes, faults, duration: "5s" });
    expect(roles.filter((role) => /primary [^1]/.test(role))).toEqual([expect.stringMatching(/primary 2$/)]);
  });

  it("refuses a sync without a file, which a client has switched on", async () => {
    const script = `const orders = "CONFIG SET repl-diskless-sync yes repl-diskless-sync-delay 0\\r\\n";
      require("node:net").connect(6379, "redis1").end(orders).resume();`;
    const { result } = await run({
      name: "diskless",
      nodes: [{ name: "redis", program: "redis-server", count: 2 }],
      workload: [{ run: join(folder.path, folder.write("diskless.cjs", script)) }],
      faults: [{ kind: "wipe", node: "redis2", at: "500ms", for: "100ms" }],
      duration: "3s",
    });
    expect(result.error?.message).toContain("Leave repl-diskless-sync switched off");
  });

  it("rewrites the append-only file of a replica, which then restarts with its keys", async () => {
    const settings = { appendonly: true, appendfsync: "always" };
    const { printed } = await run({
      name: "restart",
      nodes: [{ name: "redis", program: "redis-server", count: 2, config: { settings } }],
      workload: [{ run: fixture("restart.mjs"), env: { WRITE_TO: "redis1", READ_FROM: "redis2" } }],
      faults: [
        { kind: "kill", node: "redis1", at: "500ms", for: "2s" },
        { kind: "kill", node: "redis2", at: "600ms", for: "300ms" },
      ],
      duration: "3s",
    });
    expect(printed).toEqual(["a"]);
  });

  it.each([
    [{}, "kill", "null"],
    [{}, "stop", "a"],
    [{ appendonly: true }, "kill", "a"],
    [{ appendonly: true, appendfsync: "no" }, "crash", "null"],
    [{ appendonly: true, appendfsync: "always" }, "crash", "a"],
  ])("with %j keeps after a %s: %s", async (settings, kind, value) => {
    const { printed } = await run({
      name: "restart",
      nodes: [{ name: "redis", program: "redis-server", config: { settings } }],
      workload: [{ run: fixture("restart.mjs") }],
      faults: [{ kind, node: "redis", at: "500ms", for: "500ms" }],
      duration: "3s",
    });
    expect(printed).toEqual([value]);
  });

  // The client writes ten times a second. A slow sync starts at about 1 s, and the first postponement ends 2 s later.
  it.each([
    ["everysec", "kill", "10s", 2_650, 15],
    ["everysec", "kill", "10s", 3_850, 8],
    ["everysec", "kill", "1ms", 2_650, 0],
    ["everysec", "stop", "600ms", 1_450, 0],
    ["no", "kill", "10s", 2_650, 0],
  ])(
    "loses as much as the simulated Redis with appendfsync %s and a %s during syncs of %s, at %i ms",
    async (appendfsync, kind, syncBy, at, expected) => {
      const settings = { appendonly: true, appendfsync };
      for (const node of [
        { name: "redis", program: "redis-server", config: { settings } },
        { name: "redis", program: "redis", config: settings },
      ]) {
        const { printed } = await run({
          name: "slow-sync",
          nodes: [node],
          workload: [{ run: fixture("steady.mjs") }],
          faults: [
            { kind: "disk-slow", node: "redis", syncBy, at: "500ms", for: `${at - 490}ms` },
            { kind, node: "redis", at: `${at}ms`, for: "2s" },
          ],
          duration: "10s",
        });
        // The two servers start their syncs at slightly different moments.
        expect(printed.map(Number), node.program).toEqual([expected === 0 ? 0 : expect.closeTo(expected, -0.5)]);
      }
    },
  );

  it.each([
    ["", 1, /Check-then-act race in POST \/buy/],
    ["1", 0, /✓ .* passed .*serializable/],
  ])("is rolled back for serializable, with ATOMIC=%s", async (isAtomic, code, text) => {
    const steps = [{ request: "POST /buy", expect: [201, 409] }];
    const scenario = {
      name: "tickets",
      nodes: [
        { name: "redis", program: "redis-server", count: 2, config: { password: "secret" } },
        { name: "shop", run: fixture("shop.mjs"), after: "redis", env: { ATOMIC: isAtomic } },
      ],
      workload: [{ kind: "http", target: "http://shop:3000", clients: 1, rounds: 1, mayEndEarly: true, steps }],
      checks: ["serializable"],
    };
    writeFileSync(join(folder.path, "tickets.json"), JSON.stringify(scenario));
    const { code: got, stdout } = await faultlineInProcess(folder.path, [
      "explore",
      "tickets.json",
      "--runs",
      "1",
      "--workers",
      "1",
      "--no-report",
    ]);
    expect([got, stdout]).toEqual([code, expect.stringMatching(text)]);
  });

  it.each([
    [{ config: { settings: { replicaof: "a 1" } } }, {}, /the key count sets the number of replicas/],
    [{ config: { settings: { maxmemory: "1\nport 1" } } }, {}, /one line/],
    [{ config: { settings: { maxmemmory: "1mb" } } }, {}, /Redis did not start[^]*maxmemmory/],
    [{}, { faults: [{ kind: "redis-failover", node: "redis", at: "1s", for: "1s" }] }, /runs the real server/],
    [{}, { faults: [{ kind: "redis-slow", by: "1s", at: "1s" }] }, /cannot act on redis/],
    [{ program: "redis" }, {}, /cannot monitor "redis", which runs redis/],
  ])("refuses %j with %j", async (group, more, message) => {
    const nodes = [
      { name: "redis", program: "redis-server", ...group },
      { name: "sentinel", program: "redis-sentinel", config: { monitor: "redis" } },
    ];
    await expect(run({ name: "wrong", nodes, duration: "2s", ...more })).rejects.toThrow(message);
  });
});
