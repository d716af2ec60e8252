import { describe, expect, it } from "vitest";
import { nodeId } from "../../src/ports/node.ts";
import { requirePossible, writeModeOf } from "../../src/programs/ha-node/combinations.ts";
import { resolveHaNodeConfig, type HaNodeConfig } from "../../src/programs/ha-node/config.ts";

const env = { id: nodeId("n1"), peers: [nodeId("n2"), nodeId("n3")] };
const start = (config: HaNodeConfig): void => {
  requirePossible(env, resolveHaNodeConfig(config));
};
const lease = { election: "lease", durability: "async", leaseStore: "redis1" } as const;

describe("settings of an ha-node that depend on each other", () => {
  it.each<[HaNodeConfig, string]>([
    [{ halt: {} }, "Invalid halt; expected durability: async beside it."],
    [{ election: "static", primary: "n1" }, "Invalid election; expected durability: async beside election: static."],
    [{ election: "static", durability: "async" }, "expected primary: the node that leads"],
    [{ election: "static", durability: "async", primary: "n9" }, 'Invalid primary "n9"; expected one of n1, n2, n3.'],
    [{ ...lease, durability: "quorum" }, "expected durability: async beside election: lease"],
    [{ ...lease, leaseStore: "" }, "expected leaseStore: the node that keeps the lease"],
    [{ ...lease, leaseStore: "n2" }, 'Invalid leaseStore "n2"; expected a Redis'],
    [{ ...lease, promotion: "immediate" }, "Invalid promotion; expected wait-out or isolate beside election: lease."],
    [{ ...lease, leases: "off" }, "Invalid leases; expected strict beside election: lease."],
    [{ watchdogMs: 500 }, "Invalid watchdogMs; expected 0 on a machine without a watchdog."],
  ])("are refused at the start: %j", (config, text) => {
    expect(() => {
      start(config);
    }).toThrow(text);
  });

  it.each<HaNodeConfig>([
    {},
    lease,
    { election: "static", durability: "async", primary: "n2", promotion: "immediate", leases: "off" },
    { durability: "async", halt: {}, promotion: "isolate" },
    { promotion: "immediate" },
  ])("are accepted: %j", (config) => {
    expect(() => {
      start(config);
    }).not.toThrow();
  });

  it("decide together how a new primary begins and how an old one ends", () => {
    const mode = (config: HaNodeConfig): object => writeModeOf(resolveHaNodeConfig(config));
    expect(mode({ promotion: "immediate" })).toEqual({ promotion: undefined, leases: "strict", isSticky: false });
    expect(mode({ durability: "async" })).toEqual({ promotion: "wait-out", leases: "strict", isSticky: false });
    expect(mode({ durability: "async", promotion: "immediate" })).toEqual({
      promotion: "immediate",
      leases: "off",
      isSticky: true,
    });
  });
});
