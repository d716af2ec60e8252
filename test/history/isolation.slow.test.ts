import { describe, expect, it } from "vitest";
import type { ClientOperation, Datum } from "../../src/history/client-operation.ts";
import { checkIsolation } from "../../src/history/isolation/isolation.ts";
import { ISOLATION_LEVELS, type IsolationLevel } from "../../src/history/isolation-levels.ts";
import { compareWithOracle } from "./compare-isolation.ts";
import { FAILED, inTurn, summarize, UNKNOWN, type Sketch } from "./operations.ts";

/** A transaction from steps such as `x+1` (append), `x=1` (write), and `x?[1,2]` (read). */
function txn(steps: string, more: Partial<ClientOperation> = {}): Sketch {
  const toStep = (step: string): Datum => {
    const [, key = "", sign = "", value = ""] = /^(\w+)([+=?])(.+)$/.exec(step) ?? [];
    return [{ "+": "append", "=": "w" }[sign] ?? "r", key, JSON.parse(value) as Datum];
  };
  return ["txn", steps.split(" ").map(toStep), more];
}

const SAME_CLIENT = { process: "same" };

describe("checkIsolation", () => {
  it.for<readonly [kind: string, weakest: IsolationLevel, ...history: Sketch[]]>([
    ["G0", "read-uncommitted", txn("x+1 y+1"), txn("x+2 y+2"), txn("x?[1,2] y?[2,1]")],
    ["G1a", "read-committed", txn("x+1", FAILED), txn("x?[1] y+1 y?[1]")],
    ["G1b", "read-committed", txn("x+1 x+2"), txn("x?[1]")],
    ["G1c", "read-committed", txn("x+1 y?[1]"), txn("y+1 x?[1]")],
    ["G-single", "repeatable-read", txn("x+1 y+1"), txn("x?[] y?[1]")],
    ["G-single", "repeatable-read", txn("x=1 y=1", UNKNOWN), txn("x?null y?1")],
    ["G-nonadjacent", "repeatable-read", txn("x+1"), txn("y+1"), txn("x?[1] y?[]"), txn("x?[] y?[1]")],
    ["G2-item", "repeatable-read", txn("x?[] y+1"), txn("y?[] x+1")],
    ["lost-update", "repeatable-read", txn("x?[] x+1"), txn("x?[] x+2")],
    ["lost-update", "repeatable-read", txn("x=1"), txn("x?1 x=2"), txn("x?1 x=3")],
    ["internal", "read-uncommitted", txn("x+1 x?[]")],
    ["internal", "read-uncommitted", txn("x?1 x=1")],
    ["incompatible-order", "read-uncommitted", txn("x+1"), txn("x+2"), txn("x?[1,2]"), txn("x?[2]")],
    ["duplicate", "read-uncommitted", txn("x+1"), txn("x?[1,1]")],
    ["unexpected-value", "read-uncommitted", txn("x+1"), txn("x?[1,9]")],
    ["G-single-process", "strong-session-snapshot-isolation", txn("x+1", SAME_CLIENT), txn("x?[]", SAME_CLIENT)],
    ["G-single-realtime", "strong-snapshot-isolation", txn("x+1"), txn("x?[]")],
    ["G-single-realtime", "strong-snapshot-isolation", txn("x=1"), txn("x=2"), txn("x?1")],
  ])("names %s, which %s is the first level to forbid", ([kind, weakest, ...sketches]) => {
    const history = inTurn(...sketches);
    const violated = ISOLATION_LEVELS.filter((level) => checkIsolation(history, { level }).verdict === "violated");
    const [anomaly] = checkIsolation(history, { level: weakest }).anomalies;
    expect(violated[0]).toBe(weakest);
    expect(anomaly?.kind).toBe(kind);
    expect(anomaly?.rulesOut?.[0]).toBe(weakest);
  });

  it("gives the reads and writes behind each edge of a write skew, and lists it as allowed under snapshot isolation", () => {
    const history = inTurn(txn("left?[] right+1"), txn("right?[] left+2"));
    const { verdict, allowed } = checkIsolation(history, { level: "snapshot-isolation" });
    expect(verdict).toBe("holds");
    expect(allowed?.[0]?.cycle).toEqual([
      {
        from: 0,
        to: 1,
        kind: "rw",
        key: "left",
        fromStep: 0,
        toStep: 1,
        reason: "T1 read key left as [] and missed T2's append of 2",
      },
      {
        from: 1,
        to: 0,
        kind: "rw",
        key: "right",
        fromStep: 0,
        toStep: 1,
        reason: "T2 read key right as [] and missed T1's append of 1",
      },
    ]);
  });

  it("forbids a write skew under snapshot isolation if both also append to a list that no read shows", () => {
    const history = inTurn(txn("x?[] y+1 z+1"), txn("y?[] x+1 z+2"));
    expect(summarize(checkIsolation(history, { level: "snapshot-isolation" }))).toBe("G-single");
  });

  it("prefers a short cycle to an earlier long one", () => {
    const ring = [0, 1, 2, 3, 4].map((key) => txn(`k${key}?[] k${(key + 1) % 5}+1`));
    const cycleOf = (...history: Sketch[]): number | undefined =>
      checkIsolation(inTurn(...history)).anomalies[0]?.cycle?.length;
    expect(cycleOf(...ring)).toBe(5);
    expect(cycleOf(...ring, txn("x?[] y+1"), txn("y?[] x+1"))).toBe(2);
  });

  it("finds the one stale read at the end of a long history, and not a detour to it", () => {
    const rounds = Array.from({ length: 2_000 }, (_, key) => [
      txn(`k${key}?[]`, { return: 20 * key + 27 }),
      txn(`k${key}+1`),
    ]);
    const [anomaly] = checkIsolation(inTurn(txn("x+1"), ...rounds.flat(), txn("x?[]")), {
      level: "strict-serializable",
    }).anomalies;
    expect(anomaly?.cycle?.map(({ kind }) => kind)).toEqual(["realtime", "rw"]);
  });

  it("finds a cycle through 20,000 transactions", () => {
    const ring = Array.from({ length: 20_000 }, (_, key) => txn(`k${key}?[] k${(key + 1) % 20_000}+1`));
    expect(checkIsolation(inTurn(...ring)).anomalies[0]?.headline).toContain("in a cycle of 20000 transactions");
  });

  it("does not pass a history in which no read could see a write", () => {
    expect(summarize(checkIsolation(inTurn(txn("x+1"), txn("y?[]"))))).toBe("inconclusive");
  });

  it("refuses a value that is written twice, unless the first attempt failed", () => {
    expect(() => checkIsolation(inTurn(txn("x+1"), txn("x+1")))).toThrow('1 is written to key "x" twice');
    expect(summarize(checkIsolation(inTurn(txn("x+1", FAILED), txn("x+1"), txn("x?[1]"))))).toBe("holds");
  });

  it.each(["append", "w"] as const)(
    "agrees with a brute-force oracle at every level on random histories with %s",
    (writes) => {
      const { disagreements, counts } = compareWithOracle({ histories: 400, writes, seed: "unit" });
      expect(disagreements).toEqual([]);
      expect(counts["serializable"]).toBeGreaterThan(counts["snapshot-isolation"]!);
    },
  );
});
