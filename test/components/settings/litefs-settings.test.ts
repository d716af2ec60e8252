import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseDuration } from "../../../src/components/settings/durations.ts";
import {
  EnvironmentNodeIdResolver,
  settingsFromEnvironment,
} from "../../../src/components/settings/from-environment.ts";
import { getLiteFSSettings } from "../../../src/components/settings/litefs-settings.ts";
import { memberNames, type RaftSettings } from "../../../src/components/settings/raft-settings.ts";

/** A dictionary with all required settings. */
const REQUIRED = {
  MOUNT_PATH: "/litefs",
  DATA_PATH: "/var/lib/litefs",
  DATABASE_NAME: "db.sqlite3",
  LEADER_ELECTION: "static",
  PRIMARY_HOSTNAME: "node-0",
  PROXY_ADDR: ":8080",
  ENABLED: true,
  RETENTION: "1h",
};
const RAFT = {
  ...REQUIRED,
  LEADER_ELECTION: "raft",
  RAFT_SELF_ADDR: "localhost:4321",
  RAFT_PEERS: ["node-1:4321", "node-2:4321"],
};

describe("getLiteFSSettings", () => {
  it("gives a complete dictionary as an object, strict or not", () => {
    const expected = {
      isEnabled: true,
      mountPath: "/litefs",
      dataPath: "/var/lib/litefs",
      databaseName: "db.sqlite3",
      leaderElection: "static",
      primaryHostname: "node-0",
      proxyAddress: ":8080",
      retention: "1h",
      retentionMs: 3_600_000,
      detectSplitBrain: false,
      splitBrainCheckInterval: 100,
      markerSemantics: "seed",
    };
    expect(getLiteFSSettings(REQUIRED)).toEqual(expected);
    expect(getLiteFSSettings(REQUIRED, { strict: true })).toEqual(expected);
  });

  it("fills in the defaults when it is not strict", () => {
    expect(getLiteFSSettings({ PRIMARY_HOSTNAME: "node-0" })).toEqual(getLiteFSSettings(REQUIRED));
  });

  it.each(["MOUNT_PATH", "DATA_PATH", "DATABASE_NAME", "LEADER_ELECTION", "PROXY_ADDR", "ENABLED", "RETENTION"])(
    "names the missing key %s when it is strict",
    (key) => {
      const dict = { ...REQUIRED, [key]: undefined };
      expect(() => getLiteFSSettings(dict, { strict: true })).toThrow(
        expect.objectContaining({
          code: "LITEFS_MISSING",
          message: `LITEFS_MISSING: Missing required LiteFS settings: ${key}.`,
          facts: { missing: [key] },
        }),
      );
    },
  );

  it("needs PRIMARY_HOSTNAME for a static primary, and the addresses for Raft, strict or not", () => {
    const missingOf = (dict: object): unknown => {
      try {
        return getLiteFSSettings(dict);
      } catch (error) {
        return (error as { facts: unknown }).facts;
      }
    };
    expect(missingOf({})).toEqual({ missing: ["PRIMARY_HOSTNAME"] });
    expect(missingOf({ LEADER_ELECTION: "raft" })).toEqual({ missing: ["RAFT_SELF_ADDR", "RAFT_PEERS"] });
    expect(missingOf({ ENABLED: false })).toMatchObject({ isEnabled: false });
  });

  it("knows the same Raft group whether or not a node is among its own peers", () => {
    const without = getLiteFSSettings(RAFT).raft;
    const peers = ["NODE-2:4321", "localhost:4321", "node-1:4321", "node-1:4321"];
    expect(getLiteFSSettings({ ...RAFT, RAFT_PEERS: peers }).raft).toEqual(without);
    expect(without).toEqual({
      selfAddress: "localhost:4321",
      peers: ["node-1:4321", "node-2:4321"],
      members: ["localhost:4321", "node-1:4321", "node-2:4321"],
      quorumSize: 2,
    });
  });

  it("takes raft_adapter in either spelling, and refuses two that differ", () => {
    const adapter = {};
    expect(getLiteFSSettings({ ...REQUIRED, raft_adapter: adapter }).raftAdapter).toBe(adapter);
    expect(getLiteFSSettings({ ...REQUIRED, RAFT_ADAPTER: adapter }).raftAdapter).toBe(adapter);
    expect(getLiteFSSettings({ ...REQUIRED, RAFT_ADAPTER: adapter, raft_adapter: adapter }).raftAdapter).toBe(adapter);
    expect(getLiteFSSettings({ ...REQUIRED, raft_adapter: null })).not.toHaveProperty("raftAdapter");
    expect(() => getLiteFSSettings({ ...REQUIRED, RAFT_ADAPTER: adapter, raft_adapter: {} })).toThrow(/differ/);
  });

  it("reads detection, its interval, the marker's meaning and the proxy", () => {
    expect(
      getLiteFSSettings({
        ...REQUIRED,
        DETECT_SPLIT_BRAIN: true,
        SPLIT_BRAIN_CHECK_INTERVAL: 10,
        MARKER_SEMANTICS: "litefs",
        PROXY: { TARGET: "localhost:3000" },
      }),
    ).toMatchObject({
      detectSplitBrain: true,
      splitBrainCheckInterval: 10,
      markerSemantics: "litefs",
      proxy: { address: ":8080", target: "localhost:3000", database: "db.sqlite3" },
    });
  });

  it.each([["litefs"], ["/litefs/../etc"], [""], [7]])(
    "refuses the mount path %j with a message about the mount path",
    (path) => {
      expect(() => getLiteFSSettings({ ...REQUIRED, MOUNT_PATH: path })).toThrow(
        expect.objectContaining({
          code: "LITEFS_MOUNT_PATH",
          message: expect.stringContaining("LiteFS mount path validation failed") as string,
        }),
      );
    },
  );

  it.each([
    ["DATABASE_NAME", "../db"],
    ["DATABASE_NAME", ".."],
    ["LEADER_ELECTION", "consul"],
    ["PRIMARY_HOSTNAME", " "],
    ["PROXY_ADDR", "8080/tcp"],
    ["PROXY_ADDR", ":0"],
    ["PROXY_ADDR", ":65536"],
    ["ENABLED", "perhaps"],
    ["RETENTION", 3600],
    ["RETENTION", "500us"],
    ["RAFT_PEERS", 1],
    ["RETENTION", "0s"],
    ["RAFT_SELF_ADDR", ":4321"],
    ["SPLIT_BRAIN_CHECK_INTERVAL", 0],
    ["SPLIT_BRAIN_CHECK_INTERVAL", 1.5],
    ["DETECT_SPLITBRAIN", true],
  ])("refuses %s = %j, and names the key", (key, value) => {
    expect(() => getLiteFSSettings({ ...RAFT, [key]: value })).toThrow(
      expect.objectContaining({ code: "LITEFS_SETTINGS", facts: expect.objectContaining({ keys: [key] }) as object }),
    );
  });

  it.each([
    ["ENABLED", "False", "isEnabled", false],
    ["ENABLED", 0, "isEnabled", false],
    ["DETECT_SPLIT_BRAIN", "True", "detectSplitBrain", true],
    ["DETECT_SPLIT_BRAIN", null, "detectSplitBrain", false],
    ["SPLIT_BRAIN_CHECK_INTERVAL", "10", "splitBrainCheckInterval", 10],
    ["LEADER_ELECTION", " Static", "leaderElection", "static"],
    ["MARKER_SEMANTICS", "LiteFS", "markerSemantics", "litefs"],
    ["PRIMARY_HOSTNAME", "node-0:4321", "primaryHostname", "node-0"],
    ["PROXY_ADDR", 8080, "proxyAddress", ":8080"],
    ["PROXY_ADDR", "http://localhost:8080/", "proxyAddress", "localhost:8080"],
    ["MOUNT_PATH", "/litefs/\n", "mountPath", "/litefs"],
    ["RETENTION", "1 Hour 30 min", "retention", "1h30m"],
    ["RETENTION", "2 days", "retentionMs", 172_800_000],
  ])("takes %s = %j as people type it", (key, value, name, expected) => {
    expect(getLiteFSSettings({ ...REQUIRED, [key]: value })).toMatchObject({ [name]: expected });
  });

  it.each([
    ["one text", "node-1:4321, node-2:4321,"],
    ["a set", new Set(["node-1:4321", "node-2:4321"])],
    ["names with the dot at their end, and ports with zeros", ["node-1.:4321", "Node-1:04321", "node-2:4321"]],
  ])("takes peers as %s", (_, peers) => {
    expect(getLiteFSSettings({ ...RAFT, RAFT_PEERS: peers }).raft).toEqual(getLiteFSSettings(RAFT).raft);
  });

  it("takes one of the two addresses of the proxy for the other", () => {
    const proxied = (dict: object): unknown => {
      const { proxyAddress, proxy } = getLiteFSSettings({ PRIMARY_HOSTNAME: "node-0", ...dict });
      return [proxyAddress, proxy?.address, proxy?.database];
    };
    expect(proxied({ PROXY: { ADDR: ":80" } })).toEqual([":80", ":80", "db.sqlite3"]);
    expect(proxied({ PROXY: {}, PROXY_ADDR: 80, DATABASE_NAME: "a.db" })).toEqual([":80", ":80", "a.db"]);
    expect(proxied({ PROXY: { ADDR: ":8080" }, PROXY_ADDR: ":80" })).toEqual([":80", ":8080", "db.sqlite3"]);
  });

  it("finds this node's address among all by its name", () => {
    const peers = "node-0.shop:4321, node-1.shop:4321, node-2.shop:4321";
    const known = getLiteFSSettings({ LEADER_ELECTION: "raft", RAFT_PEERS: peers, NODE_ID: "Node-1" });
    expect(known.raft?.selfAddress).toBe("node-1.shop:4321");
    expect(() => getLiteFSSettings({ LEADER_ELECTION: "raft", RAFT_PEERS: peers, NODE_ID: "node-3" })).toThrow(
      'RAFT_SELF_ADDR: It is missing, and RAFT_PEERS does not contain this node\'s name "node-3"; it contains node-0, node-1, node-2.',
    );
  });

  it("takes an empty text for peers that are missing: a group of one would elect itself", () => {
    for (const peers of ["", [""]])
      expect(() => getLiteFSSettings({ ...RAFT, RAFT_PEERS: peers })).toThrow(/Missing .*: RAFT_PEERS/);
  });

  it.each([
    [{ ...REQUIRED, primary_hostname: "a" }, 'Unknown key "primary_hostname". Did you mean "PRIMARY_HOSTNAME"?'],
    [{ ...REQUIRED, RAFT_PEER: "a:1" }, 'Unknown key "RAFT_PEER". Did you mean "RAFT_PEERS"?'],
    [{ ...REQUIRED, DETECT_SPILT_BRAIN: 1 }, 'Unknown key "DETECT_SPILT_BRAIN". Did you mean "DETECT_SPLIT_BRAIN"?'],
    [{ ...REQUIRED, INTERVAL: 1 }, 'Unknown key "INTERVAL".'],
    [{ ...REQUIRED, PROXY: { addr: ":1" } }, 'PROXY: Unknown key "addr". Did you mean "ADDR"?'],
    [{ LITEFS: REQUIRED }, 'Expected the value of "LITEFS", not what has it.'],
    [{ ...RAFT, RAFT_SELF_ADDR: "a\u200b:1" }, 'such as "node-0:4321" or "[::1]:4321"; got "a\\u200b:1".'],
  ])("says what to write instead: %#", (dict, message) => {
    expect(() => getLiteFSSettings(dict)).toThrow(
      expect.objectContaining({ message: expect.stringContaining(message) as string }),
    );
  });

  it("refuses what is no dictionary", () => {
    for (const dict of [undefined, null, 3, []])
      expect(() => getLiteFSSettings(dict)).toThrow(expect.objectContaining({ code: "LITEFS_SETTINGS" }));
  });
});

describe("parseDuration", () => {
  it.each([
    ["1h", 3_600_000],
    ["1h30m", 5_400_000],
    ["1.5h", 5_400_000],
    ["10m", 600_000],
    ["500ms", 500],
    ["2s5ms", 2_005],
  ])("reads %s", (text, ms) => {
    expect(parseDuration(text)).toBe(ms);
  });

  it("reads every sum of units, and nothing with another character in it", async () => {
    const part = fc.tuple(fc.integer({ min: 1, max: 999 }), fc.constantFrom("h", "m", "s", "ms"));
    await fc.assert(
      fc.property(
        fc.array(part, { minLength: 1, maxLength: 4 }),
        fc.constantFrom(" ", "-", "d", "x"),
        (parts, other) => {
          const unit = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };
          const text = parts.map(([count, name]) => `${String(count)}${name}`).join("");
          expect(parseDuration(text)).toBe(parts.reduce((sum, [count, name]) => sum + count * unit[name], 0));
          expect(parseDuration(text + other)).toBeUndefined();
        },
      ),
    );
  });
});

describe("memberNames", () => {
  it.each([
    [
      ["node-0:4321", "node-1:4321"],
      ["node-0", "node-1"],
    ],
    [
      ["app-0.app.shop.svc:1", "app-1.app.shop.svc:1"],
      ["app-0", "app-1"],
    ],
    [
      ["db.paris.example:1", "db.rome.example:1"],
      ["db-paris-example", "db-rome-example"],
    ],
    [
      ["10.0.0.1:4321", "10.0.0.2:4321"],
      ["n-10-0-0-1", "n-10-0-0-2"],
    ],
    [
      ["[fe80::1]:1", "[fe80::2]:1"],
      ["fe80-1", "fe80-2"],
    ],
    [
      ["localhost:1", "localhost:2"],
      ["localhost-1", "localhost-2"],
    ],
    [
      ["b=localhost:1", "a=localhost:2"],
      ["b", "a"],
    ],
  ])("calls %j %j", (peers, names) => {
    const { raft } = getLiteFSSettings({ LEADER_ELECTION: "raft", RAFT_SELF_ADDR: peers[0], RAFT_PEERS: peers });
    expect(Object.keys(memberNames(raft as RaftSettings))).toEqual(names);
  });

  it("asks for names where addresses make none", () => {
    const long = "a".repeat(40);
    const peers = [`${long}1:1`, `${long}2:1`];
    const { raft } = getLiteFSSettings({ LEADER_ELECTION: "raft", RAFT_SELF_ADDR: peers[0], RAFT_PEERS: peers });
    expect(() => memberNames(raft as RaftSettings)).toThrow(`"n1=${long}1:1, n2=${long}2:1"`);
  });

  it("refuses two names for one address", () => {
    const peers = ["a=x:1", "b=x:1"];
    expect(() => getLiteFSSettings({ PRIMARY_HOSTNAME: "x", RAFT_SELF_ADDR: "x:1", RAFT_PEERS: peers })).toThrow(
      'x:1 has two names, "a" and "b".',
    );
  });
});

describe("settingsFromEnvironment", () => {
  it("takes the variables of settings, and those of nobody else", () => {
    const environment = {
      PATH: "/bin",
      PROXY: "http://proxy.example",
      LITEFS_LEADER_ELECTION: "Raft",
      LITEFS_PROXY_ADDR: ":80",
      LITEFS_PROXY_TARGET: "localhost:3000",
      LITEFS_RETENTION: "",
      // A service of Kubernetes that is called litefs.
      LITEFS_SERVICE_HOST: "10.0.0.1",
      LITEFS_PORT_4321_TCP_ADDR: "10.0.0.1",
    };
    expect(settingsFromEnvironment(environment)).toEqual({
      LEADER_ELECTION: "Raft",
      PROXY_ADDR: ":80",
      PROXY: { TARGET: "localhost:3000" },
    });
  });

  it.each([
    ["LITEFS_RAFT_PEER", ' Did you mean "LITEFS_RAFT_PEERS"?'],
    ["LITEFS_PROXY_TARGTE", ' Did you mean "LITEFS_PROXY_TARGET"?'],
    ["LITEFS_COLOUR", ""],
  ])("refuses %s", (name, hint) => {
    expect(() => settingsFromEnvironment({ [name]: "1" })).toThrow(
      expect.objectContaining({
        code: "LITEFS_SETTINGS",
        message: `LITEFS_SETTINGS: LiteFS settings are wrong: Unknown environment variable "${name}".${hint}`,
      }),
    );
  });
});

describe("EnvironmentNodeIdResolver", () => {
  it("reads LITEFS_NODE_ID of the environment it is given, each time", () => {
    const environment: Record<string, string> = { LITEFS_NODE_ID: " node-0 " };
    const resolver = new EnvironmentNodeIdResolver(environment);
    expect(resolver.resolveNodeId()).toBe("node-0");
    environment["LITEFS_NODE_ID"] = "node-1";
    expect(resolver.resolveNodeId()).toBe("node-1");
  });

  it.each([[{}], [{ LITEFS_NODE_ID: "" }], [{ LITEFS_NODE_ID: "  " }]])("refuses %j", (environment) => {
    expect(() => new EnvironmentNodeIdResolver(environment).resolveNodeId()).toThrow(
      expect.objectContaining({ code: "LITEFS_NODE_ID" }),
    );
  });
});
