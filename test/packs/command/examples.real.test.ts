// The examples with real servers. The guide's own commands run the one in Python.
import { existsSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { faultline } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";

const run = (name: string, ...flags: string[]): ReturnType<typeof faultline> =>
  faultline(".", ["run", `examples/commands/${name}.yaml`, "--no-report", ...flags]);

describe.runIf(IS_SUPPORTED)("the examples of command", () => {
  it.runIf(existsSync("/usr/bin/etcd"))("etcd elects a new leader, stays linearizable, and replays", () => {
    const { code, stdout } = run("etcd/cluster", "--verify");
    expect(stdout).toMatch(/etcd\d is elected leader of term/);
    expect(code, stdout).toBe(0);
  });

  describe.runIf(existsSync("/usr/lib/postgresql"))("a promoted standby of PostgreSQL", () => {
    it("lacks confirmed orders if it is asynchronous", () => {
      const { code, stdout } = run("postgres/asynchronous");
      expect(stdout).toMatch(/"[1-9]\d* of \d+ confirmed orders are lost"/);
      expect(stdout).toMatch(/While it is cut off from db2, db1 confirms \d+ writes/);
      expect(code).toBe(1);
    });

    it("has them all if it is synchronous", () => {
      const { code, stdout } = run("postgres/synchronous");
      expect(code, stdout).toBe(0);
    });
  });
});
