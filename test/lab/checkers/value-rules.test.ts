import { describe, expect, it } from "vitest";
import { stateChecker } from "../../../src/lab/checkers/states/state-checker.ts";
import type { StateRule } from "../../../src/lab/checkers/states/state-rule.ts";
import { verdictsOf } from "../../../src/lab/scenario/check-schema.ts";
import { Scene } from "./scene.ts";

function scene(rule: Omit<StateRule, "name">): Scene {
  return new Scene("rule", { program: "worker", rules: [stateChecker({ ...rule, name: "rule" })] });
}

describe("never-decreases", () => {
  const rule = { kind: "never-decreases", wanted: { term: [] } } as const;

  it("compares numbers and not texts, each node and each state of a family for itself", () => {
    const s = scene(rule);
    s.at(1).claim("n1", "term", "9");
    s.at(2).claim("n1", "term", "10");
    s.at(3).claim("n2", "term", "2");
    s.at(4).claim("n1", "term>shard", "1");
    expect(s.verdict()).toMatchObject({ verdict: "holds", judged: 4 });
  });

  it("is violated by a lower number after a restart, and names the end of the process", () => {
    const s = scene(rule);
    s.at(1_000).claim("n1", "term", "4");
    s.at(2_000).process("n1", "down", "kill");
    s.at(3_000).claim("n1", "term", "1");
    expect(s.violation().message).toBe(
      "n1 has term=1 at 3.000 s, but had term=4 at 1.000 s, before its process ended at 2.000 s",
    );
  });

  it("keeps all 64 bits of a number", () => {
    const s = scene(rule);
    s.at(1).claim("n1", "term", "0x7000000000000002");
    s.at(2).claim("n1", "term", "0x7000000000000001");
    expect(s.verdict().verdict).toBe("violated");
  });

  it("lets a node with a new disk begin again", () => {
    const s = scene(rule);
    s.at(1).claim("n1", "term", "4");
    s.at(2).fault("start", "new-disk", "wipe", ["n1"]);
    s.at(3).claim("n1", "term", "1");
    expect(s.verdict().verdict).toBe("holds");
  });

  it.each([
    ["a value that is no number", "4,", "which is not a number"],
    ["no value", undefined, 'no node recorded "term"'],
  ])("is not decided by %s", (_, value, reason) => {
    const s = scene(rule);
    if (value !== undefined) s.at(1).claim("n1", "term", value);
    expect(s.verdict().verdict).toBe("inconclusive");
    expect(s.verdict().reason).toContain(reason);
  });
});

describe("nodes-agree", () => {
  it.each([
    ["n2", "a", "holds"],
    ["n2", "b", "violated"],
    ["n1", "b", "violated"],
  ])("judges %s with the value %s, after the first node has ended: %s", (node, value, verdict) => {
    const s = scene({ kind: "nodes-agree", wanted: { entry: [] } });
    s.at(1).claim("n1", "entry>7", "a");
    s.at(2).claim("n1", "entry>8", "b");
    s.at(3).process("n1", "down", "kill");
    s.at(4).claim(node, "entry>7", value);
    expect(s.verdict().verdict).toBe(verdict);
  });
});

describe("at-most-one with per", () => {
  const elect = (term: string): Scene => {
    const s = scene({ kind: "at-most-one", wanted: { role: ["leader"] }, per: "term" });
    for (const node of ["n1", "n2"]) s.at(500).claim(node, "term", "1");
    s.at(1_000).claim("n1", "role", "leader");
    s.at(2_000).claim("n2", "role", "leader");
    s.claim("n2", "term", term);
    return s;
  };

  it("allows two leaders at once in different terms, also if the term is printed after the role", () => {
    expect(elect("2").verdict()).toMatchObject({ verdict: "holds", judged: 2 });
  });

  it("is violated by two leaders of one term", () => {
    expect(elect("1").violation().message).toBe("n2 became role=leader with term=1 at 2.000 s, as n1 had at 1.000 s");
  });
});

it.each([
  [{ "never-decreases": "term" }, "never-decreases term"],
  [{ "nodes-agree": { state: "entry", of: ["n1", "n2"] } }, "nodes-agree entry of=n1|n2"],
  [{ "at-most-one": { role: "leader", per: "term" } }, "at-most-one role=leader per=term"],
  [{ "at-most-one": { per: "term" } }, "at-most-one per=term"],
])("names %j so that the name is the same rule", (entry, name) => {
  expect(verdictsOf(entry)).toEqual([name]);
  expect(verdictsOf(name)).toEqual([name]);
});

describe("nodes-converge", () => {
  const who = { how: "some", nodes: ["n1", "n2"] } as const;
  const rule = { kind: "nodes-converge", wanted: { doc: [] }, within: 2_000_000, who } as const;

  /** Each entry is a time in seconds, a node, and its value or `down`. The run ends at 20 s. */
  function judge(entries: string, key = "doc"): string {
    const s = scene(rule);
    for (const [seconds = "", node = "", value = ""] of entries.split(", ").map((entry) => entry.split(" "))) {
      s.at(Number(seconds) * 1_000);
      if (value === "down" || value === "up") s.process(node, value, value === "up" ? "restart" : "kill");
      else s.claim(node, key, value);
    }
    const { verdict, violation, reason } = s.verdict(20_000);
    return `${verdict}: ${violation?.message ?? reason ?? ""}`;
  }

  it.each([
    ["a node catches up in time", "1 n1 a, 2 n2 a", "holds"],
    ["writes keep a difference alive", "1 n1 a, 2.5 n1 b, 4 n1 c, 5 n2 c", "holds"],
    ["a merge comes after the deadline", "1 n1 a, 1 n2 b, 9 n1 ab, 9 n2 ab", "violated: At 3.000 s"],
    ["a node ends after the deadline", "1 n1 a, 1 n2 b, 9 n2 down", "violated: At 3.000 s"],
    [
      "a counter is one message behind",
      "1 n1 1, 1 n2 1, 2 n1 2, 3 n2 2, 3.004 n1 3, 4 n2 3, 4.004 n1 4",
      "differed since 2.000 s, apart from brief moments",
    ],
    ["old values return, and are soon shared", "1 n1 a, 1 n2 a, 2 n1 b, 2 n2 b, 3.9 n1 a, 4.1 n2 a", "holds"],
    [
      "the values stay different",
      "1 n1 a, 1 n2 a, 3 n1 b, 4 n2 c",
      "violated: At 6.000 s, n1 has doc=b, and n2 has doc=c. They have differed since 3.000 s",
    ],
    ["a node catches up too late", "1 n1 a, 5 n2 a", "violated: At 3.000 s, n1 has doc=a, and n2 has no doc"],
    [
      "a restart forgets the value",
      "1 n1 a, 1 n2 a, 5 n2 down, 6 n2 up",
      "violated: At 8.000 s, n1 has doc=a, and n2 has no",
    ],
    [
      "the writes go on to the end",
      "1 n1 a, 1 n2 a, 19 n1 b",
      "inconclusive: the run ended at 20.000 s, while n1 has doc=b",
    ],
    ["only one node runs at the end", "1 n1 a, 1 n2 b, 2 n2 down", "inconclusive"],
  ])("judges a run in which %s", (_, entries, expected) => {
    expect(judge(entries)).toContain(expected);
  });

  it("holds for a key of a family that ended with its only node's process", () => {
    expect(judge("1 n1 a, 2 n1 down, 3 n1 up", "doc>7")).toContain("holds");
  });

  it.each([
    ["n2", "inconclusive"],
    ["elsewhere", "violated"],
  ])("is, during an endless fault on %s, %s", (node, verdict) => {
    const s = scene(rule);
    s.at(1).fault("start", "skew", "skew", [node]);
    s.at(2).claim("n1", "doc", "a");
    expect(s.verdict().verdict).toBe(verdict);
  });

  it("is violated although a fault follows the deadline", () => {
    const s = scene(rule);
    s.at(1_000).claim("n1", "doc", "a");
    s.at(5_000).fault("start", "skew", "skew", ["n2"]);
    expect(s.violation().time).toBe(3_000_000);
  });

  it("shows the part in which long values differ", () => {
    const start = "x".repeat(100);
    expect(judge(`1 n1 ${start}left, 1 n2 ${start}right`)).toMatch(/doc=…x+left, and n2 has doc=…x+right/);
  });

  it("has a limit of 10 s by default, and is named by it", () => {
    expect(verdictsOf("nodes-converge doc")).toEqual(["nodes-converge doc within=10s"]);
  });
});
