// Mistakes in the keys of an operator, and the arithmetic of a membership in doubt.
import { describe, expect, it } from "vitest";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import { Membership, type Standing } from "../../../src/topology/membership.ts";
import type { TraceRecord } from "../../../src/trace/record.ts";

const group = { name: "n", count: 3, command: ["server"] };
const load = (keys: object) => toLoadedScenario({ name: "operated", duration: "99s", nodes: [group], ...keys });

describe("the keys of an operator", () => {
  it("add spares to a group, which its name does not stand for", () => {
    const { nodeList } = load({ nodes: [{ ...group, operator: { join: { spares: 1 } } }] }).scenario;
    expect(nodeList.memberIds).toEqual(["n1", "n2", "n3", "n4"]);
    expect(nodeList.findMembers("n")).toEqual(["n1", "n2", "n3"]);
  });

  it.each([
    [{ nodes: [{ ...group, setup: ["tool", "go"] }] }, "a list of a program and its arguments"],
    [{ nodes: [{ ...group, first: {} }] }, "at least one of command, args and env"],
    [{ nodes: [{ ...group, operator: { leav: { exec: ["tool"] } } }] }, 'Did you mean "leave"?'],
    [{ nodes: [{ ...group, operator: { compact: ["tool"] } }] }, "{ exec: [etcdctl, defrag] }"],
    [{ nodes: [{ ...group, upgrade: { image: "server:2" } }] }, "the group has no image"],
    [{ nodes: [{ program: "redis", init: [["tool"]] }] }, "no such key without command"],
    [{ faults: [{ kind: "join", at: "1s" }] }, "needs a group with operator.join"],
    [{ faults: [{ kind: "leave", node: "n1", at: "1s" }] }, "needs a group with operator.leave, and n has none"],
    [{ faults: [{ kind: "restart", node: "n1", down: "1s", at: "1s", image: "server:2" }] }, "only nodes with `image`"],
    [{ finally: [{ exec: ["tool"], node: "m1" }] }, 'No `command` node is named "m1"'],
  ])("refuse %j", (keys, message) => {
    expect(() => load(keys)).toThrow(message);
  });
});

describe("a majority", () => {
  const nodes = ["n1", "n2", "n3", "n4"];
  const withFourth = (value: Standing): Membership => {
    const membership = new Membership();
    membership.on({ kind: "state", origin: "world", node: "n4", value } as TraceRecord);
    return membership;
  };

  it.each([
    ["spare", ["n1", "n2"], true],
    ["member", ["n1", "n2"], false],
    ["member", ["n1", "n2", "n4"], true],
    ["joining", ["n1", "n2"], false],
    ["leaving", ["n1", "n4"], false],
    ["leaving", ["n1", "n2", "n4"], true],
  ] as const)("with a fourth node that is %s: %j is one: %s", (standing, some, isMajority) => {
    expect(withFourth(standing).isMajority(some, nodes)).toBe(isMajority);
  });
});
