import { describe, expect, it } from "vitest";
import type { z } from "zod";
import { haNodeConfig } from "../../src/packs/component-rules/ha/programs/ha-node.ts";
import { posAdapterConfig } from "../../src/packs/component-rules/receipts/programs/pos-adapter.ts";
import { rywProxyConfig } from "../../src/packs/component-rules/ha/programs/ryw-proxy.ts";
import { HA_NODE_SETTINGS, resolveHaNodeConfig } from "../../src/programs/ha-node/config.ts";
import { POS_ADAPTER_SETTINGS } from "../../src/programs/pos-adapter/config.ts";
import { PROXY_SETTINGS } from "../../src/programs/ryw-proxy/ryw-proxy.ts";
import { settingsTaken } from "../../src/programs/settings-taken.ts";

const resolved = (config: object): object => resolveHaNodeConfig(config);

describe("settings of a program", () => {
  it("are the same as scenarios write them and as programs get them", () => {
    const written = { leaseTtl: "2s", halt: { ttl: "1m30s", keepMs: 5 }, isolation: true, poll: "100ms" };
    expect(resolved(written)).toEqual(
      resolved({ leaseTtlMs: 2_000, halt: { ttlMs: 90_000, keepMs: 5 }, isolation: "isolation", pollMs: 100 }),
    );
  });

  it.each([
    [{ leasTtl: "2s" }, 'Unknown setting "leasTtl" of ha-node; expected electionTimeoutMs, heartbeatMs, '],
    [
      { leaseTtl: "soon" },
      'Invalid value "soon" of "leaseTtl" of ha-node; expected integer ms, or a text such as "500ms" or "10s".',
    ],
    [{ leaseTtlMs: 0.5 }, 'Invalid value 0.5 of "leaseTtlMs" of ha-node; expected integer ms'],
    [{ election: "Raft" }, 'Invalid value "Raft" of "election" of ha-node; expected raft, static, lease.'],
    [
      { halt: { ttls: 1 } },
      'Unknown setting "ttls" of "halt" of ha-node; expected ttlMs, acquireTimeoutMs, sweepMs, keepMs.',
    ],
    [
      { halt: true },
      'Invalid value true of "halt" of ha-node; expected settings: ttlMs, acquireTimeoutMs, sweepMs, keepMs.',
    ],
  ])("%j are refused by name", (config, text) => {
    expect(() => resolved(config)).toThrow(`PROGRAM_CONFIG: ${text}`);
  });

  it("that are not there are left to the defaults", () => {
    const given: object = { capacity: undefined, lockWaitMs: 0 };
    expect(settingsTaken("pos-adapter", given, POS_ADAPTER_SETTINGS)).toEqual({
      lockWaitMs: 0,
    });
  });

  // What a scenario is checked by, and what a live node is.
  it.each([
    ["ha-node", haNodeConfig, HA_NODE_SETTINGS],
    ["pos-adapter", posAdapterConfig, POS_ADAPTER_SETTINGS],
    ["ryw-proxy's proxy", rywProxyConfig.shape.proxy.unwrap(), PROXY_SETTINGS],
  ])("of %s are known to both", (_, schema, kinds) => {
    const shape = schema.shape as Readonly<Record<string, z.ZodOptional<z.ZodType & { options?: readonly string[] }>>>;
    const words = Object.fromEntries(Object.entries(shape).map(([key, type]) => [key, type.unwrap().options]));
    const own = Object.entries(kinds).map(([key, kind]) => [key, Array.isArray(kind) ? (kind as string[]) : undefined]);
    expect(Object.fromEntries(own)).toEqual(words);
  });
});
