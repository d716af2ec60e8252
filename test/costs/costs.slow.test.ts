// The cost of a fault in small programs, against arithmetic.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/index.ts";
import { formatCostLines } from "../../src/output/console/cost-lines.ts";

const findProgram = (name: string) => join(import.meta.dirname, "programs", `${name}.mjs`);
const STORE = { name: "store", run: findProgram("store") };
const CUT = { shape: "split", groups: [["app"], ["store"]] };

function app(program: string, config: object = {}) {
  const usual = { hosts: ["store"], gap: 200, arrival: "regular", isSerial: true, timeout: 100, rest: 0 };
  const env = { CONFIG: JSON.stringify({ ...usual, keepAlive: true, ...config }) };
  return { name: "app", run: findProgram(program), after: "store", env };
}

function orders(rate: string, until: string) {
  return [{ kind: "http", target: "http://app", clients: 1, rate, until, steps: [{ request: "POST /orders" }] }];
}

async function run(scenario: object) {
  return (await runScenario({ name: "costs", duration: "25s", ...scenario } as never, { seed: 1 })).result;
}

const seconds = (measured: { value: number } | undefined) => measured!.value / 1e6;

describe("downtime", () => {
  it("grows smoothly with the cuts of a flap", async () => {
    let previous = 0;
    for (const cut of [0.1, 0.2, 0.3, 0.6, 1.2, 1.4, 5]) {
      const flap = {
        kind: "flap",
        shape: CUT,
        down: `${cut}s`,
        up: "1030ms",
        at: "2s",
        for: `${5 * (cut * 1000 + 1030)}ms`,
      };
      const nodes = [STORE, app("worker", { gap: 50, isSerial: false, timeout: 50, keepAlive: false })];
      const { metrics } = await run({ nodes, faults: [flap], duration: `${Math.ceil(5 * cut) + 9}s`, checks: [] });
      // A delay of up to 100 ms is no outage, and the next call comes up to one gap after a cut.
      const perCut = seconds(metrics!["downtime"]) / 5;
      expect(Math.abs(perCut - cut), `cuts of ${cut} s`).toBeLessThan(0.1);
      expect(perCut).toBeGreaterThan(previous);
      previous = perCut;
    }
  });

  it("has a value for each kind of work, so a rare job hides no other", async () => {
    const result = await run({
      nodes: [STORE, { ...STORE, name: "side" }, app("worker", { shape: "rare-job" })],
      faults: [
        { kind: "refuse", node: "side", at: "11500ms", for: "3s" },
        { kind: "refuse", node: "store", at: "20s", for: "8s", id: "store" },
      ],
      duration: "50s",
    });
    const { byWork } = result.metrics!["downtime"]!;
    expect(seconds(byWork!["POST /rows to store"])).toBeCloseTo(8, 0);
    expect(formatCostLines(result, { isVerbose: false }).join("\n")).toMatch(
      /POST \/report to side was down for 12(\.\d)? s\. It usually succeeds every 12(\.\d)? s\..*\n.*POST \/rows to store was down for [78]/,
    );
  });

  it("counts from the oldest request without an answer, if clients do not wait", async () => {
    const { metrics } = await run({
      nodes: [{ program: "pos-adapter", name: "pos" }, ...["redis", "ofd"].map((name) => ({ name, program: name }))],
      workload: [{ kind: "receipts", prefix: "till", rate: "1/s", until: "20s" }],
      faults: [{ kind: "kill", node: "pos", at: "5.5s", for: "8s" }],
    });
    expect(seconds(metrics!["downtime"])).toBeCloseTo(7.6, 0);
  });

  it("is not measured without regular work, and the result says why", async () => {
    const result = await run({ nodes: [STORE], faults: [{ kind: "kill", node: "store", at: "2s", for: "2s" }] });
    expect(result.metrics?.["downtime"]).toBeUndefined();
    expect(formatCostLines(result, { isVerbose: false })[0]).toMatch(/downtime was not measured: no workload sends/);
  });
});

it("an API that hangs makes its clients wait longer than one that fails quickly", async () => {
  const measure = async (timeout: number) => {
    const faults = [{ kind: "pause", node: "store", at: "4s", for: "8s" }];
    const { metrics } = await run({ nodes: [STORE, app("api", { timeout })], workload: orders("2/s", "18s"), faults });
    return metrics!["wait"];
  };
  expect(seconds(await measure(500))).toBeCloseTo(0.5, 1);
  expect(await measure(60_000)).toMatchObject({ value: expect.closeTo(7_750_000, -6), of: "POST /orders" });
});

it("the story counts all failures of a flap", async () => {
  const flap = { kind: "flap", shape: CUT, down: "1s", up: "1s", at: "4s", for: "10s" };
  const { story, counts } = await run({ nodes: [STORE, app("api")], workload: orders("4/s", "18s"), faults: [flap] });
  expect(story.map(({ text }) => text).filter((text) => text.includes("fails"))).toEqual([
    expect.stringMatching(`it got 503. That request fails ${counts.info} times in all, until 1[23]\\.`),
  ]);
});

describe("units of work", () => {
  const signup = { name: "app", run: findProgram("signup"), after: "store", env: { FLUSH_MS: "3000" } };
  const FLOW = "app POST /orders → store POST /mails";

  it("stay lost after a different call with the same id", async () => {
    const faults = [{ kind: "kill", node: "app", at: "11500ms", for: "1s" }];
    const { metrics } = await run({ nodes: [STORE, signup], workload: orders("1/s", "20s"), faults });
    expect(metrics!["lost"]!.byWork![FLOW]!.value).toBeGreaterThanOrEqual(2);
    expect(seconds(metrics!["delay"])).toBeLessThan(4);
  });

  it("have no extra delay for the time that they take without faults", async () => {
    const faults = [{ kind: "step", node: "app", at: "10s", by: "-2s" }];
    const { metrics } = await run({ nodes: [STORE, signup], workload: orders("5/s", "20s"), faults });
    expect(seconds(metrics!["delay"])).toBeGreaterThan(2.5);
    expect(metrics!["extra-delay"]!.byWork).toEqual({ [FLOW]: { value: expect.closeTo(0, -6) } });
  });

  it("have only arrived twice at a server that reports no effects", async () => {
    const shop = app("shop", { flush: 1000, retries: true, timeout: 500, keepAlive: false });
    const faults = [{ kind: "pause", node: "store", at: "8s", for: "4s" }];
    const { workCounts } = await run({ nodes: [STORE, shop], workload: orders("2/s", "18s"), faults });
    expect(workCounts).toMatchObject([{ text: expect.stringMatching(/^store POST \/charges arrived twice for/) }]);
  });
});
