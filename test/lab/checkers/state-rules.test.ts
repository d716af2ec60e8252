import { describe, expect, it } from "vitest";
import { stateChecker } from "../../../src/lab/checkers/states/state-checker.ts";
import type { StateRule } from "../../../src/lab/checkers/states/state-rule.ts";
import { Scene } from "./scene.ts";

const S = 1_000_000;

function scene(rule: Omit<StateRule, "name">): Scene {
  return new Scene("rule", { program: "worker", rules: [stateChecker({ ...rule, name: "rule" })] });
}

const held = { wanted: { lock: ["held"] } };

describe("at-most-one", () => {
  it("holds for one holder after the other, also when both change at one moment", () => {
    const s = scene({ kind: "at-most-one", ...held });
    s.at(100).claim("n1", "lock", "held");
    s.at(500).claim("n2", "lock", "held");
    s.claim("n1", "lock", "free");
    expect(s.verdict()).toMatchObject({ verdict: "holds", judged: 2 });
  });

  it("is violated by two holders, and names both, since when each, and the pause that kept the first from giving it back", () => {
    const s = scene({ kind: "at-most-one", ...held });
    const first = s.at(7_003).claim("n1", "lock", "held");
    const cause = s.at(7_500).fault("start", "stall", "pause", ["n1"]);
    const pause = s.causedBy(cause).process("n1", "paused", "pause");
    const second = s.at(9_160).causedBy(-1).claim("n2", "lock", "held");
    s.at(9_900).process("n1", "up", "resume");
    s.at(9_901).claim("n1", "lock", "free");
    expect(s.violation()).toMatchObject({
      record: second,
      time: 9.16 * S,
      nodes: ["n1", "n2"],
      message:
        'n2 became lock=held at 9.160 s while n1 still was, since 7.003 s, because n1 has been paused since 7.500 s by the fault "stall"',
      expected: "at most one node that is lock=held",
      observed: "two from 9.160 s to 9.901 s",
      related: [first, pause],
    });
  });

  it("names the cut of a holder who could not be reached, and a pause of the one who came late", () => {
    const cut = scene({ kind: "at-most-one", ...held });
    cut.at(1_000).claim("n1", "lock", "held");
    cut.at(2_000).fault("start", "cut", "partition", ["n1"]);
    cut.links(["n1"], ["n2", "n3"], "cut");
    cut.at(3_000).claim("n2", "lock", "held");
    expect(cut.violation().message).toContain(
      'because n1 has been cut off from n2, n3 since 2.000 s by the fault "cut"',
    );

    const late = scene({ kind: "at-most-one", ...held });
    late.at(1_000).process("n2", "paused", "pause");
    late.at(2_000).claim("n1", "lock", "held");
    late.at(3_000).process("n2", "up", "resume");
    late.at(3_000).claim("n2", "lock", "held");
    expect(late.violation().message).toContain("because n2 was paused from 1.000 s to 3.000 s");
  });

  it.each([
    ["of the holder", ["n1"], 'during the fault "lag" (slow) at n1 since 2.000 s'],
    ["of somebody else", ["n3"], 'during the fault "lag" (slow) at n3 since 2.000 s'],
  ])("names another fault %s", (_, nodes, why) => {
    const s = scene({ kind: "at-most-one", ...held });
    s.at(1_000).claim("n1", "lock", "held");
    const fault = s.at(2_000).fault("start", "lag", "slow", nodes);
    s.at(3_000).claim("n2", "lock", "held");
    expect(s.violation()).toMatchObject({
      message: expect.stringContaining(`, ${why}`),
      related: [expect.any(Number), fault],
    });
  });

  it("says that no fault explains it where there was none since the first one took it", () => {
    const s = scene({ kind: "at-most-one", ...held });
    s.at(100).process("n1", "paused", "pause");
    s.at(200).process("n1", "up", "resume");
    s.at(1_000).claim("n1", "lock", "held");
    s.at(2_000).claim("n2", "lock", "held");
    expect(s.violation().message).toMatch(/since 1\.000 s; no fault explains it$/);
  });

  it.each([
    ["killed", "kill"],
    ["without power", "crash"],
  ])("does not count a holder that is %s: who is dead does nothing with a lock", (_, reason) => {
    const s = scene({ kind: "at-most-one", ...held });
    s.at(100).claim("n1", "lock", "held");
    s.at(200).process("n1", "down", reason);
    s.at(300).claim("n2", "lock", "held");
    s.at(400).process("n1", "up", "restart");
    expect(s.verdict()).toMatchObject({ verdict: "holds", judged: 2 });
  });

  it("counts what outlives the process where the rule says so, until the power is lost", () => {
    const s = scene({ kind: "at-most-one", wanted: { address: ["ours"] }, survives: "kill" });
    s.at(100).claim("n1", "address", "ours");
    s.at(200).process("n1", "down", "crash");
    s.at(300).claim("n2", "address", "ours");
    s.at(400).process("n2", "down", "kill");
    s.at(500).claim("n3", "address", "ours");
    expect(s.violation()).toMatchObject({ nodes: ["n2", "n3"], time: 0.5 * S });
  });

  it("catches a holder that dies at the moment at which it took what another one has", () => {
    const s = scene({ kind: "at-most-one", ...held });
    s.at(100).claim("n1", "lock", "held");
    s.at(200).claim("n2", "lock", "held");
    s.process("n2", "down", "uncaught");
    expect(s.violation().nodes).toEqual(["n1", "n2"]);
  });

  it("judges each of a family of states for itself", () => {
    const s = scene({ kind: "at-most-one", ...held });
    s.at(100).claim("n1", "lock>a", "held");
    s.at(200).claim("n2", "lock>b", "held");
    s.at(300).claim("n3", "locksmith", "held");
    expect(s.verdict()).toMatchObject({ verdict: "holds", judged: 2 });
    const two = scene({ kind: "at-most-one", ...held });
    two.at(100).claim("n1", "lock>a", "held");
    two.at(200).claim("n2", "lock>b", "held");
    two.at(300).claim("n2", "lock>a", "held");
    expect(two.violation().message).toMatch(/^n2 became lock>a=held at 0\.300 s while n1 still was/);
  });

  it("counts only what lasts as long as the rule says, and of three the two that were first", () => {
    const s = scene({ kind: "at-most-one", ...held, lasting: 0.1 * S });
    s.at(100).claim("n1", "lock", "held");
    s.at(200).claim("n2", "lock", "held");
    s.at(250).claim("n1", "lock", "free");
    expect(s.verdict()).toMatchObject({ verdict: "holds" });
    const three = scene({ kind: "at-most-one", ...held, lasting: 0.1 * S });
    three.at(100).claim("n1", "lock", "held");
    three.at(200).claim("n2", "lock", "held");
    three.at(210).claim("n3", "lock", "held");
    three.at(250).claim("n1", "lock", "free");
    expect(three.violation()).toMatchObject({ nodes: ["n2", "n3"], time: 0.21 * S });
  });

  it("looks only at the nodes it means", () => {
    const s = scene({ kind: "at-most-one", wanted: { role: ["leader"] }, who: { how: "some", nodes: ["n1", "n2"] } });
    s.at(100).claim("n1", "role", "leader");
    s.at(200).claim("n3", "role", "leader");
    expect(s.verdict()).toMatchObject({ verdict: "holds", judged: 1 });
  });

  it("has judged nothing where nobody was ever in the state, and says what was recorded instead", () => {
    expect(scene({ kind: "at-most-one", ...held }).verdict()).toMatchObject({
      verdict: "inconclusive",
      reason: 'no node recorded "lock"',
    });
    const s = scene({ kind: "at-most-one", ...held });
    s.at(100).claim("n1", "lock", "Held");
    expect(s.verdict()).toMatchObject({
      verdict: "inconclusive",
      reason: "no node was ever lock=held; lock was only Held",
    });
  });
});

describe("never and always", () => {
  const leads = { wanted: { role: ["leader"] } };

  it("never: is violated by the node that it means, for a moment too", () => {
    const rule = { kind: "never", ...leads, who: { how: "some", nodes: ["n3"] } } as const;
    const right = scene(rule);
    right.at(100).claim("n1", "role", "leader");
    right.at(100).claim("n3", "role", "follower");
    expect(right.verdict()).toMatchObject({ verdict: "holds", judged: 1 });
    const wrong = scene(rule);
    wrong.at(100).claim("n3", "role", "follower");
    const record = wrong.at(200).claim("n3", "role", "leader");
    wrong.claim("n3", "role", "follower");
    expect(wrong.violation()).toMatchObject({ record, nodes: ["n3"], message: "n3 became role=leader at 0.200 s" });
  });

  it("never: of several states counts what they are together once the node has recorded all of them", () => {
    const rule = { kind: "never", wanted: { role: ["leader"], writable: ["no"] } } as const;
    const right = scene(rule);
    right.at(100).claim("n1", "writable", "no");
    right.at(200).claim("n1", "role", "leader");
    right.claim("n1", "writable", "yes");
    expect(right.verdict()).toMatchObject({ verdict: "holds" });
    const wrong = scene(rule);
    wrong.at(100).claim("n1", "writable", "no");
    wrong.at(200).claim("n1", "role", "leader");
    wrong.at(201).claim("n1", "writable", "yes");
    expect(wrong.violation().message).toBe("n1 became writable=no role=leader at 0.200 s");
    const half = scene(rule);
    half.at(100).claim("n1", "role", "leader");
    expect(half.verdict()).toMatchObject({ verdict: "inconclusive", reason: 'no node recorded "writable"' });
  });

  it("never all: is violated once all of them are in it, as what the world records of them", () => {
    const rule = { kind: "never", wanted: { process: ["down"] }, who: { how: "all", nodes: ["n1", "n2"] } } as const;
    const s = scene(rule);
    s.at(100).process("n1", "down", "crash");
    s.at(200).process("n1", "up", "restart");
    s.at(300).process("n2", "down", "crash");
    expect(s.verdict()).toMatchObject({ verdict: "holds" });
    const all = scene(rule);
    all.at(100).process("n1", "down", "crash");
    all.at(300).process("n2", "down", "crash");
    expect(all.violation()).toMatchObject({ time: 0.3 * S, message: "n1, n2 are all process=down at 0.300 s" });
  });

  it("always: judges who records the state, and a dead process is none", () => {
    const rule = { kind: "always", wanted: { ready: ["yes"] } } as const;
    const right = scene(rule);
    right.at(100).claim("n1", "ready", "yes");
    right.at(200).process("n1", "down", "kill");
    right.at(300).process("n1", "up", "restart");
    expect(right.verdict()).toMatchObject({ verdict: "holds", judged: 2 });
    const wrong = scene(rule);
    wrong.at(100).claim("n1", "ready", "yes");
    wrong.at(200).claim("n2", "ready", "no");
    expect(wrong.violation()).toMatchObject({ nodes: ["n2"], message: "n2 became ready=no at 0.200 s" });
  });

  it("always some: is violated once none of them is in it any more, from the first one on", () => {
    const rule = { kind: "always", wanted: { role: ["leader"] }, who: { how: "some", nodes: ["n1", "n2"] } } as const;
    const s = scene(rule);
    s.at(100).claim("n1", "role", "follower");
    s.at(200).claim("n2", "role", "leader");
    expect(s.verdict()).toMatchObject({ verdict: "holds" });
    const dead = scene(rule);
    dead.at(100).claim("n1", "role", "leader");
    dead.at(200).process("n1", "down", "crash");
    expect(dead.violation()).toMatchObject({
      nodes: ["n1", "n2"],
      message: "none of n1, n2 is role=leader at 0.200 s",
    });
    const never = scene(rule);
    never.at(100).claim("n1", "role", "follower");
    const reason = "no node was ever role=leader; role was only follower";
    expect(never.verdict()).toMatchObject({ verdict: "inconclusive", reason });
  });
});

describe("eventually", () => {
  const leads = { kind: "eventually", wanted: { role: ["leader"] }, within: 2 * S } as const;

  it("is violated whenever nobody is in the state for longer than it may take", () => {
    const right = scene(leads);
    right.at(1_000).claim("n1", "role", "leader");
    right.at(5_000).process("n1", "down", "crash");
    right.at(7_000).claim("n2", "role", "leader");
    expect(right.verdict()).toMatchObject({ verdict: "holds", judged: 2 });
    const wrong = scene(leads);
    wrong.at(1_000).claim("n1", "role", "leader");
    const lost = wrong.at(5_000).process("n1", "down", "crash");
    wrong.at(7_001).claim("n2", "role", "leader");
    expect(wrong.violation()).toMatchObject({
      record: lost,
      time: 7 * S,
      message: "nobody was role=leader from 5.000 s to 7.000 s",
      expected: "Some node is role=leader within 2s.",
    });
  });

  it("begins with a fault's end where it says so, and asks nothing before", () => {
    const rule = { ...leads, after: { fault: "cut", phase: "stop" } } as const;
    const run = (again: number): Scene => {
      const s = scene(rule);
      s.at(1_000).claim("n1", "role", "follower");
      s.at(10_000).fault("start", "cut", "partition");
      s.at(20_000).fault("stop", "cut", "partition");
      s.at(again).claim("n2", "role", "leader");
      s.at(again + 10).claim("n2", "role", "follower");
      return s;
    };
    expect(run(21_000).verdict()).toMatchObject({ verdict: "holds", judged: 1 });
    expect(run(23_000).violation()).toMatchObject({ time: 22 * S });
    const never = scene(rule);
    never.at(1_000).claim("n1", "role", "leader");
    expect(never.verdict()).toMatchObject({ verdict: "inconclusive", reason: "cut.stop never came" });
  });

  it("after all faults: asks from the beginning and after each end, while no other fault is in force", () => {
    const rule = { ...leads, after: { fault: "all", phase: "stop" } } as const;
    const s = scene(rule);
    s.at(1_000).claim("n1", "role", "leader");
    s.at(5_000).fault("start", "a", "crash");
    s.process("n1", "down", "crash");
    s.at(10_000).fault("start", "b", "pause");
    s.at(11_000).fault("stop", "a", "crash");
    s.at(15_000).fault("stop", "b", "pause");
    s.at(16_000).claim("n2", "role", "leader");
    expect(s.verdict()).toMatchObject({ verdict: "holds", judged: 2 });
    const late = scene(rule);
    late.at(1_000).claim("n1", "role", "follower");
    expect(late.violation()).toMatchObject({ time: 2 * S });
    const first = scene(rule);
    first.at(5_000).claim("n1", "role", "leader");
    expect(first.violation()).toMatchObject({ time: 2 * S });
  });

  it("after a state: asks the node that got into it, unless its process ends", () => {
    const rule = {
      kind: "eventually",
      wanted: { job: ["done"] },
      within: 2 * S,
      after: { key: "job", value: "taken" },
    } as const;
    const s = scene(rule);
    s.at(1_000).claim("n1", "job", "taken");
    s.at(1_500).claim("n2", "job", "taken");
    s.at(2_000).claim("n1", "job", "done");
    s.at(2_500).process("n2", "down", "crash");
    expect(s.verdict()).toMatchObject({ verdict: "holds", judged: 1 });
    const stuck = scene(rule);
    stuck.at(1_000).claim("n1", "job", "taken");
    stuck.at(1_500).claim("n2", "job", "taken");
    stuck.at(2_000).claim("n1", "job", "done");
    expect(stuck.violation()).toMatchObject({ nodes: ["n2"], message: "n2 was not job=done from 1.500 s to 3.500 s" });
  });

  it("counts a state that its process recorded before it ended at once", () => {
    const s = scene({
      kind: "eventually",
      wanted: { job: ["done"] },
      within: 2 * S,
      after: { fault: "go", phase: "start" },
    });
    s.at(1_000).fault("start", "go", "order");
    s.at(2_000).claim("n1", "job", "done");
    s.process("n1", "down", "stop");
    expect(s.verdict()).toMatchObject({ verdict: "holds" });
  });

  it("means all of them at one moment where it says so", () => {
    const rule = { ...leads, wanted: { ready: ["yes"] }, who: { how: "all", nodes: ["n1", "n2"] } } as const;
    const s = scene(rule);
    s.at(1_000).claim("n1", "ready", "yes");
    expect(s.violation()).toMatchObject({ message: "not all of n1, n2 were ready=yes from 0.000 s to 2.000 s" });
  });

  it("is not decided where the state was never recorded, or the run was too short", () => {
    expect(scene(leads).verdict()).toMatchObject({ verdict: "inconclusive", reason: 'no node recorded "role"' });
    const s = scene(leads);
    s.at(1_000).claim("n1", "role", "follower");
    expect(s.verdict(1_500)).toMatchObject({
      verdict: "inconclusive",
      reason: "the run ended at 1.500 s, before 2s were over",
    });
  });
});
