// No test here starts a server.
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { loadFile } from "../../../../src/cli/scenario-files.ts";
import { regeneratePlan } from "../../../../src/examine/draw-faults.ts";
import { toLoadedScenario } from "../../../../src/examine/run-spec.ts";
import { findPostgres } from "../../../../src/packs/stores/postgres/host/programs.ts";
import { testFolder } from "../../../e2e/run-cli.ts";
import { createScenario, type Setup } from "./database.ts";

const folder = testFolder();
const load = (setup: Setup) => () => toLoadedScenario(createScenario(setup));

describe("a scenario with PostgreSQL", () => {
  it.each(["db", "all", "random(1)", "program(postgres)"])("refuses a fault of the files at %s", (node) => {
    const faults = [{ kind: "shared-disk", node, of: "app", at: "100ms" }];
    expect(load({ scenario: { faults } })).toThrow(
      /SCENARIO_FAULT_REFUSED: .* shared-disk cannot act on db.* real files/,
    );
  });

  it("permits the other faults of disks", () => {
    expect(load({ scenario: { faults: [{ kind: "disk-full", node: "db", at: "100ms" }] } })).not.toThrow();
  });

  it("has plans with faults of its disk", async () => {
    const plan = { kinds: ["disk-lose-unsynced"], targets: ["db"], budget: "none" };
    const { scenario } = await regeneratePlan(load({ scenario: { plan, duration: "20s" } })(), "1");
    expect(JSON.stringify(scenario.faults.filter(({ kind }) => kind === "disk-lose-unsynced"))).toContain('"db"');
  });

  it.each<[Setup, RegExp]>([
    [
      { config: { settings: { wal_sync_method: "fsync" } } },
      /config\.settings\.wal_sync_method[^]*wait for the simulated disk/,
    ],
    [{ config: { settings: { Listen_Addresses: "*" } } }, /no real port/],
    [{ config: { init: "./nowhere.sql" } }, /config\.init .* File \.\/nowhere\.sql not found/],
    [
      { scenario: { finally: [{ sql: "TABLE t", node: "app" }] } },
      /exactly one node with the program postgres[^]*node: db/,
    ],
    [{ db: { count: 2 }, scenario: { finally: [{ sql: "TABLE t" }] } }, /node: db1 or db2/],
    [{ scenario: { finally: [{ request: "GET http://app/", node: "db" }] } }, /unknown key "node"/],
  ])("refuses %j", (setup, message) => {
    expect(load(setup)).toThrow(message);
  });

  it("finds init files beside the scenario, and leaves SQL as it is", async () => {
    const init = [folder.write("my schema.sql", ""), "/* a */ SELECT 1", "SELECT 2;"];
    const scenario = { name: "paths", nodes: [{ program: "postgres", config: { init } }], duration: "1s" };
    const [loaded] = await loadFile(join(folder.path, folder.write("paths.json", JSON.stringify(scenario))));
    expect(loaded!.input.nodes[0]?.config).toEqual({ init: [join(folder.path, "my schema.sql"), ...init.slice(1)] });
  });

  it("gives the commands for Docker on another system", () => {
    const platform = vi.spyOn(process, "platform", "get").mockReturnValue("darwin");
    try {
      expect(() => findPostgres("./any")).toThrow(/docker build -t faultline .*\n.*docker run /);
    } finally {
      platform.mockRestore();
    }
  });
});
