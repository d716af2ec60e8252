import { describe, expect, it } from "vitest";
import { hasServer } from "../../../hosts/threaded/installed.ts";
import { runWithDatabase } from "./database.ts";

/** Short timeouts keep the runs short. */
const config = {
  user: "root",
  password: "secret",
  settings: { electionTimeoutMillis: 1_000, heartbeatIntervalMillis: 250 },
};
const INSERTS = 20;

/** Inserts for 4 s. @returns the numbers of acknowledged and of stored documents, too. */
async function runInserts(w: string, faults: readonly object[]) {
  // The driver repeats a write only once.
  const insert = (_: unknown, _id: number): (string | number)[] => {
    const write = `t.replaceOne({ _id: ${_id} }, {}, { upsert: true })`;
    return [`${write}.catch(() => ${write}).then(() => 1)`, 200];
  };
  const run = await runWithDatabase({
    count: 3,
    config,
    url: `mongodb://root:secret@db1,db2,db3/test?authSource=admin&w=${w}&heartbeatFrequencyMS=500`,
    steps: [...Array.from({ length: INSERTS }, insert).flat(), 1_000],
    scenario: { faults, finally: [{ mongosh: "db.t.countDocuments()", equals: INSERTS, wait: "1s" }] },
  });
  return { ...run, acknowledged: run.lines.filter((line) => line === "1").length };
}

describe.runIf(hasServer("mongodb"))("a replica set", () => {
  const partition = { kind: "partition", shape: "isolate", node: "db1", at: "500ms", for: "3s" };

  it("begins with a primary, and has no calls between its members", async () => {
    const { roles, calls, result } = await runInserts("majority", []);
    expect(roles).toEqual(["db1 primary", "db2 secondary", "db3 secondary"]);
    expect(new Set(calls.map(({ from }) => from))).toEqual(new Set(["c1", "finally1"]));
    expect(result.outcome).toBe("holds");
    const inserts = calls.filter(({ request }) => request.kind.startsWith("update"));
    expect(Math.max(...inserts.map(({ sent, returned }) => returned!.time - sent.time))).toBeLessThan(200_000);
  });

  it("rolls back the writes that a primary without a majority acknowledged", async () => {
    const { acknowledged, result, story, roles } = await runInserts("1", [partition]);
    expect([acknowledged, result.outcome]).toEqual([INSERTS, "violated"]);
    expect(roles).toContain("db1 rollback");
    expect(story).toEqual(
      expect.arrayContaining([
        "db1 steps down.",
        expect.stringMatching(/^db[23] is elected primary in term \d\.$/),
        expect.stringMatching(/^db1 rolls back \d+ writes/),
      ]),
    );
  });

  it.each([
    { kind: "mongodb-step-down", at: "500ms" },
    { kind: "crash", node: "db1", at: "500ms", for: "2s" },
    { kind: "stop", node: "db1", at: "500ms", for: "2s" },
    { kind: "pause", node: "db1", at: "500ms", for: "3s" },
  ])("elects another primary after a $kind, and keeps each write of a majority", async (fault) => {
    const { acknowledged, result, roles } = await runInserts("majority", [fault]);
    expect([acknowledged, result.outcome]).toEqual([INSERTS, "holds"]);
    expect(roles.findLast((role) => role.endsWith("primary"))).toMatch(/^db[23]/);
  });

  it("goes on after a step of a clock, and fills a member that was wiped", async () => {
    const { result, roles } = await runInserts("3", [
      { kind: "skew", node: "db1", offset: "+1h", at: "300ms", for: "1s" },
      { kind: "wipe", node: "db3", at: "500ms", for: "100ms" },
    ]);
    expect(result.outcome).toBe("holds");
    expect(roles.filter((role) => role.startsWith("db3")).slice(-1)).toEqual(["db3 secondary"]);
  });
});
