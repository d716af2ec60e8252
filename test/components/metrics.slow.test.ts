// The metrics of the components. Each expected value follows from the settings of its scenario.
import { describe, expect, it } from "vitest";
import { defineChecker, defineScenario, runScenario, type CheckerContext } from "../../src/index.ts";
import { consoleReport } from "../../src/output/console/console-report.ts";
import type { StateRecord } from "../../src/trace/record.ts";
import { buildModel } from "../../src/report/model/build-model.ts";

const network = { latency: { constant: "1ms" } };

async function measure(scenario: object, seed = 1) {
  const { result, trace } = await runScenario(
    defineScenario({ name: "metrics", network, nodes: [], duration: "1s", ...scenario }),
    {
      seed,
      keepTrace: true,
    },
  );
  const metrics = result.metrics ?? {};
  const read = (name: string) => metrics[name]!.value / (metrics[name]!.unit === "us" ? 1_000 : 1);
  return { result, trace: trace!, metrics, read };
}

function expectBetween(value: number, least: number, most: number) {
  expect(value).toBeGreaterThanOrEqual(least);
  expect(value).toBeLessThanOrEqual(most);
}

const cluster = (config = {}) => [{ program: "ha-node", count: 3, config: { heartbeat: "50ms", ...config } }];
const cut = { id: "cut", kind: "partition", shape: "isolate", node: "leader", at: "3s", for: "3s" };

describe("an election", () => {
  it.each([400, 800])("with a timeout of %d ms", async (timeout) => {
    const { result, read } = await measure({
      nodes: cluster({ electionTimeout: `${timeout}ms` }),
      faults: [cut],
      expect: [{ "some-of": "not cut.leader", state: { writable: "yes" }, within: "3s", after: "cut.start" }],
      duration: "6s",
    });
    // The lease is 75% of the timeout, from the last heartbeat. A follower waits for one to two timeouts.
    expectBetween(read("detection"), 0.75 * timeout - 55, 0.75 * timeout);
    expectBetween(read("failover"), timeout - 50, 2 * timeout + 50);
    expect(read("failover")).toBeCloseTo(result.expects[0]!.at / 1_000 - 3_000, 3);
    expect(read("no-writer")).toBeCloseTo(read("failover") - read("detection"), 0);
    expect(read("leader-changes")).toBe(1);
    expect(read("two-writers")).toBe(0);
  });

  it("counts from the drop that caused it, and not from the start of a flapping link", async () => {
    const shape = { shape: "isolate", nodes: ["leader"] };
    const { read } = await measure({
      nodes: cluster(),
      faults: [
        { kind: "flap", shape, down: "50ms", up: "400ms", at: "1s", for: "3s" },
        { kind: "crash", node: "leader", at: "5s" },
      ],
      duration: "7s",
    });
    expectBetween(read("detection"), 250, 600);
    expectBetween(read("failover"), 250, 650);
    expect(read("leader-changes")).toBe(1);
  });

  it("has no failover in a short pause, which is still a time without a writer", async () => {
    const faults = [{ kind: "pause", node: "leader", at: "2s", for: "100ms" }];
    const { metrics, read } = await measure({ nodes: cluster(), faults, duration: "3s" });
    expect(metrics.failover).toMatchObject({ value: 0, isIdle: true });
    expect(metrics.detection!.isIdle).toBe(true);
    expect(read("no-writer")).toBe(100);
    expect(read("leader-changes")).toBe(0);
  });

  it("gives a lower bound for a failover that never comes, which meets no limit", async () => {
    const { result, metrics } = await measure({
      nodes: cluster({ election: "static", primary: "n1", durability: "async" }),
      faults: [{ kind: "crash", node: "n1", at: "2s" }],
      expect: [{ metric: "failover", max: "5s" }],
      duration: "5s",
    });
    for (const name of ["failover", "detection", "no-writer"])
      expect(metrics[name]).toMatchObject({ value: 3_000_000, isOpen: true });
    expect(result.expects[0]!.undecided).toBe(true);
  });
});

describe("a fence without leases", () => {
  // With this seed n1 leads, and its client stays on its side.
  const unsafe = (length: object) => ({
    nodes: cluster({ durability: "async", leases: "off", promotion: "immediate" }),
    workload: [{ kind: "kv", rate: "10/s", target: "n1", config: { readPercent: 0 } }],
    faults: [
      { id: "cut", kind: "partition", shape: "split", groups: [["leader", "c1"], ["rest"]], at: "2s", ...length },
    ],
    duration: "7s",
  });

  it("has two writers from the failover to the heal, and loses the writes of the cut", async () => {
    const { result, trace, read } = await measure(unsafe({ for: "3s" }));
    expectBetween(read("two-writers") + read("failover"), 3_000, 3_200);
    expectBetween(read("lost-writes"), 29, 32);

    expect(result.story.map(({ text }) => text).join()).toContain(`these ${read("lost-writes")} are lost`);

    const damage = `${read("lost-writes")} acknowledged writes were lost, and two nodes could write for 2.`;
    expect(consoleReport({ result, trace }).split("\n")[1]).toContain(damage);
    expect(buildModel(result, trace).lede).toContain(damage);
    const { metrics: _, ...ofEarlierRelease } = result;
    expect(buildModel(ofEarlierRelease, trace).lede).toContain(damage);
    expect(result.verdicts.map(({ title }) => title)).not.toContain("No acknowledged write is lost");
  });

  it("counts the lost writes of a primary that never returns", async () => {
    const { metrics, read } = await measure(unsafe({}));
    expectBetween(read("lost-writes"), 48, 51);
    expect(metrics["two-writers"]!.isOpen).toBe(true);
  });
});

const shop = (config: object, till: object, count = 1) => ({
  nodes: [
    { program: "pos-adapter", prefix: "pos", count, config },
    { program: "redis", name: "redis" },
    { program: "ofd", name: "ofd" },
  ],
  workload: [{ kind: "receipts", prefix: "till", target: "pos1", config: till }],
});

describe("a lock of 4 s, whose holder sends a receipt from 1 s on", () => {
  const holding = (...faults: object[]) => ({
    nodes: shop({ lockTtl: "4s", lockWait: "20s", syncInterval: "0s" }, {}, 2).nodes,
    workload: [
      { kind: "receipts", prefix: "till", target: "pos1", config: { createAt: ["500ms"], syncAt: ["1s"] } },
      { kind: "receipts", prefix: "kiosk", target: "pos2", config: { createAt: ["500ms"], syncAt: ["1200ms"] } },
    ],
    faults: [{ kind: "ofd-slow", by: "8s", at: "0s", for: "2s" }, ...faults],
    duration: "10s",
  });

  it("changes hands 3.5 s after a crash at 1.5 s, which is no loss of a living holder", async () => {
    const { read } = await measure(holding({ kind: "crash", node: "pos1", at: "1500ms" }));
    expectBetween(read("handover"), 3_500, 3_650);
    expect(read("lost-locks")).toBe(0);
  });

  it("changes hands only after its lifetime if its release is lost", async () => {
    const slow = { kind: "ofd-slow", by: "1s", at: "0s", for: "2s" };
    const cut = { kind: "partition", shape: "split", groups: [["pos1"], ["redis"]], at: "1500ms", for: "7s" };
    const { read } = await measure({ ...holding(), faults: [slow, cut] });
    expectBetween(read("handover"), 3_500, 3_650);
    expect(read("lost-locks")).toBe(0);
  });

  it("is lost in a long pause, in which its holder does nothing", async () => {
    const { read } = await measure(holding({ kind: "pause", node: "pos1", at: "1500ms", for: "6s" }));
    expectBetween(read("handover"), 3_500, 3_650);
    expect(read("lost-locks")).toBe(1);
    expect(read("two-holders")).toBeLessThan(2);
  });

  it("has two holders if the first one's clock is 10% slow", async () => {
    const { read } = await measure(
      holding(
        { kind: "drift", node: "pos1", ppm: -100_000, at: "0s" },
        { kind: "partition", shape: "split", groups: [["pos1"], ["redis"]], at: "1500ms", for: "7s" },
      ),
    );
    // It counts on 99% of the time, which takes 4.4 s.
    expectBetween(read("two-holders") + read("handover"), 3_880, 3_920);
  });
});

it.each([
  ["crash", {}, 0],
  ["pause", { for: "3s" }, 1],
])("measures the lock of another library after a %s", async (kind, length, lost) => {
  const { read } = await measure({
    nodes: [
      { name: "w", run: "./metrics/worker.mjs", count: 2 },
      { name: "redis", program: "redis" },
    ],
    faults: [{ kind, node: "holder(lock:job)", at: "2s", ...length }],
    checks: ["no-uncaught-exception"],
    duration: "6s",
  });
  // The lifetime of 2 s, less up to 100 ms since its renewal, plus up to 50 ms until the next attempt.
  expectBetween(read("handover"), 1_890, 2_060);
  expect(read("lost-locks")).toBe(lost);
});

it.each([2, 3])("a breaker opens after %d failed calls, and stays open for the rest of its 10 s", async (threshold) => {
  const settings = { failureThreshold: threshold, recoveryTimeout: "10s", callTimeout: "500ms", syncInterval: "0s" };
  const { result, read } = await measure({
    ...shop(settings, { createAt: ["1s"], syncAt: ["2s", "3s", "4s", "5s", "16s"] }),
    faults: [{ kind: "partition", shape: "split", groups: [["pos1"], ["ofd"]], at: "1500ms", until: "6s" }],
    duration: "18s",
  });
  expect(read("failed-calls")).toBe(threshold);
  const openedAt = 1_000 + threshold * 1_000 + 500;
  expectBetween(read("stayed-open"), openedAt + 10_000 - 6_000, openedAt + 10_000 - 6_000 + 50);
  expectBetween(read("receipt-delay"), 15_000 - 50, 15_000 + 50);
  expect(consoleReport({ result, isVerbose: true })).toMatch(
    /receipt-delay +1\d[^]*failed-calls +\d[^]*stayed-open +\d.* a breaker stayed open/,
  );
});

it.each([
  ["3s", 3_000, 0],
  ["20s", 0, 2],
])("a hybrid clock that gets two stamps from %s ahead", async (offset, lead, rejected) => {
  const { read } = await measure({
    ...shop({ maxOffset: "10s", syncInterval: "0s" }, { createAt: ["1s", "1100ms"], syncAt: ["2s"] }),
    faults: [{ kind: "skew", node: "pos1", offset, at: "0s" }],
    duration: "4s",
  });
  expectBetween(read("hlc-lead"), Math.max(0, lead - 10), lead);
  expect(read("rejected-stamps")).toBe(rejected);
});

describe("a metric of a user's rule", () => {
  const definition = { title: "Terms", rule: "Terms are counted.", triggers: ["state:role"] };
  const create = (name: string) => (context: CheckerContext) => ({
    on(record: StateRecord) {
      context.judged();
      context.measure(name, Number(record.fields.term));
    },
  });

  it("has the largest value that the rule has reported, and takes a limit", async () => {
    const metrics = { "last-term": { unit: "count", title: "Last term" } } as const;
    const rule = defineChecker("terms", { ...definition, metrics, create: create("last-term") });
    const { result } = await measure({
      nodes: cluster(),
      faults: [cut],
      checks: [rule],
      expect: [{ metric: "last-term", max: 1 }],
      duration: "5s",
    });
    expect(result.metrics!["last-term"]).toEqual({ value: 2, unit: "count", measuredBy: "terms" });
    expect(result.expects[0]).toMatchObject({ held: false, measured: "it was 2" });
  });

  it("must be declared, with a unit", async () => {
    const rule = defineChecker("undeclared", { ...definition, create: create("terms") });
    const { result } = await measure({ nodes: cluster(), checks: [rule], duration: "1s" });
    expect(result.outcome).toBe("inconclusive");
    expect(result.verdicts[0]!.reason).toContain('it measured "terms" without declaring it');
    const metrics = { age: { unit: "ms", title: "Age" } } as never;
    expect(() => defineChecker("bad", { ...definition, metrics, create: create("age") })).toThrow(
      'invalid metric "age"',
    );
  });
});
