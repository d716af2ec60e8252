import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { FaultInput, ScenarioInput } from "../../../../src/lab/scenario/model.ts";
import { checkScenario } from "../../../../src/lab/scenario/validate.ts";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { runScenario } from "../../../../src/examine/examine.ts";

const run = join(import.meta.dirname, "programs/ends.cjs");
const NODES = [
  { name: "server", run, env: { SERVER: "1" } },
  { name: "client", run, after: "server" },
];

async function print(...faults: FaultInput[]): Promise<string[]> {
  const { trace } = await runScenario(
    { name: "ends", nodes: NODES, faults, duration: "100s" },
    { seed: "1", keepTrace: true },
  );
  return [...trace!].flatMap((record) =>
    record.kind === "point" && record.name === "stdout"
      ? `${Math.round(record.time / 1e6)} s ${record.node} ${String(record.fields["text"])}`
      : [],
  );
}

describe("suspend", () => {
  it("stops timers and the monotonic clock but not the wall clock, and loses what arrives", async () => {
    // TCP's attempts come after 0.2 s, 0.4 s, 0.8 s and so on, so the first one after 21 s is that at about 29 s.
    expect(await print({ kind: "suspend", node: "client", at: "1s", for: "20s" })).toEqual([
      "29 s client data: wall 29, monotonic 9",
      "50 s client timer: wall 50, monotonic 30",
    ]);
  });

  it("raises no alarm for the components, whose clock learns of it from the uptime", async () => {
    const worker = join(import.meta.dirname, "../../../components/services/elected.mjs");
    const nodes = [
      { name: "w", run: worker, count: 2 },
      { name: "redis", program: "redis" },
    ];
    const faults: FaultInput[] = [{ kind: "suspend", node: "leader", at: "990ms", for: "3s" }];
    const scenario = { name: "asleep", nodes, faults, duration: "7s" };
    const { result, trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
    const passes = [...trace!].filter((record) => record.kind === "point" && record.name === "fence.pass");
    expect(result.outcome).toBe("holds");
    expect(passes.filter(({ node, time }) => node === passes[0]?.node && time > 1_000_000)).toEqual([]);
  });

  it("lets a member suspect a peer right afterwards, since it has noticed no pause", async () => {
    const faults: FaultInput[] = [
      { kind: "partition", shape: "isolate", node: "n1", at: "2s", for: "3s" },
      { kind: "suspend", node: "n3", at: "2200ms", for: "700ms" },
    ];
    const nodes = [{ program: "ha-node", count: 3 }];
    const { result } = await runScenario({ name: "asleep", nodes, faults, duration: "8s" }, { seed: "1" });
    expect(result.verdicts.find(({ checker }) => checker === "heartbeat-truth")?.verdict).toBe("holds");
  });

  it("ends with the process, whose successor is reachable", async () => {
    const lines = await print(
      { kind: "suspend", node: "client", at: "1s", for: "60s" },
      { kind: "restart", how: "kill", node: "client", at: "5s", down: "1s" },
    );
    expect(lines).toContain("8 s client data: wall 2, monotonic 2");
  });

  it.each([{ command: ["sleep", "9"] }, { program: "postgres" }, { program: "redis-server" }])(
    "is refused for %j",
    (node) => {
      const faults = [{ kind: "suspend", node: "a", at: "1s" }];
      const scenario = { name: "real", nodes: [{ name: "a", ...node }], faults, duration: "2s" } as ScenarioInput;
      expect(checkScenario(scenario, createCatalog()).problems).toMatchObject([
        { code: "SCENARIO_FAULT_REFUSED", message: expect.stringContaining("suspend cannot act on a") as string },
      ]);
    },
  );
});

// Linux does the same after `ss -K` on one end, whose RST a firewall drops: the other end stays ESTABLISHED. Its next write then gets
// ECONNRESET, or is retransmitted for as long as the firewall drops the answers too.
describe("half-open", () => {
  const TIMER = "30 s client timer: wall 30, monotonic 30";

  it.each([
    [{}, ["1 s client ECONNRESET", TIMER]],
    [{ how: "reset" }, ["1 s client ECONNRESET", "2 s server ECONNRESET", TIMER]],
    [{ end: "server" }, ["1 s server ECONNRESET", TIMER]],
  ] as const)("with %j resets one end", async (fields, expected) => {
    expect(await print({ kind: "half-open", node: "client", at: "1s", ...fields })).toEqual(expected);
  });

  it("does not answer a segment that was on its way", async () => {
    expect(await print({ kind: "half-open", at: { after: "server -> client write" } })).toEqual([
      "2 s client ECONNRESET",
      TIMER,
    ]);
  });
});
