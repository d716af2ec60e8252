// I06 where the members of a group are not those it was founded with.
import { describe, expect, it } from "vitest";
import { defineClusterRule } from "../../../../src/packs/component-rules/group/rule.ts";
import { Scene, type SceneOptions } from "../../../lab/checkers/scene.ts";

interface Put {
  readonly term?: number;
  readonly old?: string;
  readonly weights?: string;
  readonly oldWeights?: string;
  readonly learners?: string;
}

function put(scene: Scene, node: string, index: number, voters: string, more: Put = {}): number {
  const { term = 1, old = "", weights = "", oldWeights = "", learners = "" } = more;
  const phase = old === "" ? "final" : "joint";
  const fields = { index, term, voters, old, learners, witnesses: "", weights, oldWeights, phase };
  return scene.point(node, "raft.config", fields);
}

const ownCount = defineClusterRule("own-count", {
  countsVoters: true,
  title: "Own count",
  rule: "Counts the claims of a quorum.",
  triggers: ["state:quorum"],
  create: (context) => ({ on: () => context.judged() }),
});

/** n1 leads three of five nodes in term 1, and holds entry 1, its no-op, with n2. */
function led(options: SceneOptions = {}): Scene {
  const scene = new Scene("quorum-legality", { nodes: 5, config: { voters: ["n1", "n2", "n3"] }, ...options });
  scene.at(300).vote("n2", "n1", 1);
  scene.role("n1", "leader", 1);
  scene.append(["n1", "n2"], 1, 1);
  scene.commit("n1", 1, 1);
  return scene;
}

describe("quorum-legality (I06) while the group changes", () => {
  it("holds for a change by way of a joint configuration that both sides commit", () => {
    const scene = led();
    put(scene, "n1", 2, "n1,n2,n3", { learners: "n4,n5" });
    scene.append(["n1", "n2"], 2, 1);
    scene.commit("n1", 2, 1);
    put(scene, "n1", 3, "n1,n4,n5", { old: "n1,n2,n3" });
    scene.append(["n1", "n2", "n4"], 3, 1);
    scene.commit("n1", 3, 1);
    put(scene, "n1", 4, "n1,n4,n5");
    scene.append(["n1", "n5"], 4, 1);
    scene.commit("n1", 4, 1);
    expect(scene.verdict()).toMatchObject({ verdict: "holds", judged: 8 });
  });

  it("is violated by a learner that is in an entry at one node and not at another", () => {
    const scene = led();
    put(scene, "n1", 2, "n1,n2,n3", { learners: "n4" });
    put(scene, "n2", 2, "n1,n2,n3", { learners: "n4" });
    const record = put(scene, "n3", 2, "n1,n2,n3");
    expect(scene.violation()).toMatchObject({ record, observed: "the entry holds another one elsewhere" });
  });

  it("is violated by a joint configuration that only the new side holds, or only the old", () => {
    for (const [holders, side] of [
      [["n1", "n4", "n5"], "before: n1, n2, n3"],
      [["n1", "n2", "n3"], "after: n1, n4, n5"],
    ] as const) {
      const scene = led();
      put(scene, "n1", 2, "n1,n4,n5", { old: "n1,n2,n3" });
      scene.append(holders, 2, 1);
      const commit = scene.at(400).commit("n1", 2, 1);
      expect(scene.violation()).toMatchObject({
        record: commit,
        observed: "durable copies of 1",
        expected: "durable copies of at least 2 of 3 voters",
        message: `n1 committed entry 2 of term 1 at 0.400 s while 1 of 3 voters held it durably (while the group changes, of the voters ${side})`,
      });
    }
  });

  it("is violated by voters that change at once", () => {
    const scene = led();
    const changed = put(scene.at(350), "n1", 2, "n1,n2");
    expect(scene.violation()).toMatchObject({
      record: changed,
      message:
        "n1 put the configuration of entry 2 of term 1 in force at 0.350 s (voters n1,n2): its quorums need not meet those of the one before",
    });
  });

  it("is violated by an old side that is not the one in force", () => {
    const scene = led();
    put(scene, "n1", 2, "n1,n2,n3,n4", { old: "n1,n2" });
    expect(scene.violation().observed).toBe("its quorums need not meet those of the one before");
  });

  it("is violated by an entry that holds another configuration elsewhere", () => {
    const scene = led();
    put(scene, "n1", 2, "n1,n2", { old: "n1,n2,n3" });
    const other = put(scene, "n2", 2, "n2,n3", { old: "n1,n2,n3" });
    expect(scene.violation()).toMatchObject({ record: other, observed: "the entry holds another one elsewhere" });
  });

  it("takes back what a truncation took away, and asks a restarted node what its log holds", () => {
    const scene = led();
    put(scene, "n1", 2, "n1", { old: "n1,n2,n3" });
    scene.process("n1", "down", "kill");
    scene.process("n1", "up", "restart");
    put(scene, "n1", 2, "n1", { old: "n1,n2,n3" });
    put(scene, "n1", 0, "n1,n2,n3", { term: 0 });
    scene.vote("n3", "n1", 2);
    scene.role("n1", "leader", 2);
    expect(scene.verdict().verdict).toBe("holds");
  });

  it("weighs votes, as the scenario has them and as a change makes them", () => {
    const weights = { n1: 3, n2: 1, n3: 1 };
    const alone = new Scene("quorum-legality", { config: { weights } });
    alone.role("n1", "leader", 1);
    expect(alone.verdict().verdict).toBe("holds");

    const light = new Scene("quorum-legality", { config: { weights } });
    light.vote("n3", "n2", 1);
    light.role("n2", "leader", 1);
    expect(light.violation()).toMatchObject({ expected: "votes of at least 3 of 5 voters", observed: "votes of 2" });

    const changed = led();
    put(changed, "n1", 2, "n1,n2,n3", { weights: "1,1,4", old: "n1,n2,n3", oldWeights: "1,1,1" });
    changed.append(["n1", "n2"], 2, 1);
    changed.commit("n1", 2, 1);
    expect(changed.violation()).toMatchObject({
      expected: "durable copies of at least 4 of 6 voters",
      observed: "durable copies of 2",
    });
  });

  it("counts a node that lost its disk only where the group has taken it in again", () => {
    const grant = { type: "raft.vote-reply", term: 2, granted: true, disk: "1a2b" };
    const before = led();
    before.tell("n2", "n3", grant);
    before.role("n3", "leader", 2);
    expect(before.violation().observed).toBe("votes of 1");

    const after = led();
    put(after, "n3", 2, "n1,n3", { old: "n1,n2,n3" });
    put(after, "n3", 3, "n1,n3", { learners: "n2/1a2b" });
    put(after, "n3", 4, "n1,n2/1a2b,n3", { old: "n1,n3" });
    put(after, "n3", 5, "n1,n2/1a2b,n3");
    after.tell("n2", "n3", grant);
    after.role("n3", "leader", 2);
    expect(after.verdict().verdict).toBe("holds");
  });

  it("rules that count the voters as founded say up to when they judged a group that changed", () => {
    const scene = new Scene("own-count", { rules: [ownCount] });
    scene.at(100).claim("n1", "quorum", "yes");
    put(scene.at(400), "n1", 2, "n1,n2,n3", { learners: "n4" });
    expect(scene.verdict()).toMatchObject({
      verdict: "holds",
      judged: 1,
      reason: "until 0.400 s: the members of the group changed",
    });
  });

  it("take no other loss of a disk for a write that they judge", () => {
    const scene = new Scene("cut-off-leader-stops");
    scene.at(500).claim("n1", "writable", "yes", { epoch: 1 });
    scene.at(1_000).links(["n1"], ["n2", "n3"], "cut");
    scene.at(1_100).claim("n1", "writable", "no", { epoch: 1, reason: "no-lease" });
    scene.at(5_000).disk("n1", "lost", { path: "raft/log", bytes: 20, torn: false, what: "bytes" });
    expect(scene.verdict()).toMatchObject({ verdict: "holds" });
  });

  it("rules that count the voters as founded judge no group that is weighed, or changed before they saw anything", () => {
    const changing = new Scene("own-count", { rules: [ownCount] });
    put(changing, "n1", 2, "n1,n2,n3", { learners: "n4" });
    expect(changing.verdict()).toMatchObject({ verdict: "inconclusive", reason: "the members of the group changed" });
    const weighed = new Scene("leader-exists", { config: { weights: { n1: 2 } } });
    expect(weighed.verdict()).toMatchObject({ verdict: "inconclusive", reason: "the voters have weights" });
  });
});

describe("a copy that its node loses while the leader has yet to read its answer", () => {
  const ANSWER = { type: "raft.append-reply", term: 1, success: true, matchIndex: 2 };

  function restartEmpty(scene: Scene, what: string): void {
    scene.process("n2", "down", "crash");
    scene.disk("n2", "lost", { path: "raft/log", bytes: 80, torn: false, what });
    scene.process("n2", "up", "restart");
    scene.point("n2", "raft.recover", { index: 0, term: 0 });
  }

  /** n1 commits and acknowledges entry 2, which `holders` stored before `meanwhile`. */
  function verdicts(holders: readonly string[], meanwhile: (scene: Scene) => void): Record<string, string> {
    const scene = new Scene(["quorum-legality", "ack-implies-commit"]);
    scene.at(300).vote("n2", "n1", 1);
    scene.role("n1", "leader", 1);
    scene.append(["n1", "n2"], 1, 1);
    const id = scene.request("n1", 1);
    scene.append(holders, 2, 1);
    meanwhile(scene.at(400));
    scene.commit("n1", 2, 1);
    scene.apply(["n1"], 2, 1, 1);
    scene.reply("n1", id);
    return Object.fromEntries(scene.verdicts().map(({ checker, verdict }) => [checker, verdict]));
  }

  it.for([1, 2])("counts if the disk was wiped %i times", (wipes) => {
    const wiped = (scene: Scene): void => {
      for (let i = 0; i < wipes; i++) restartEmpty(scene, "wipe");
      scene.tell("n2", "n1", ANSWER);
    };
    expect(verdicts(["n1", "n2"], wiped)).toEqual({ "quorum-legality": "holds", "ack-implies-commit": "holds" });
    expect(verdicts(["n1"], wiped)).toEqual({ "quorum-legality": "violated", "ack-implies-commit": "violated" });
  });

  it("does not count if a power loss took it, because then it was never durable", () => {
    const unsynced = (scene: Scene): void => restartEmpty(scene, "bytes");
    expect(verdicts(["n1", "n2"], unsynced)).toEqual({
      "quorum-legality": "violated",
      "ack-implies-commit": "violated",
    });
  });

  it("does not count for a commit once the leader has heard from the new disk", () => {
    const heard = (scene: Scene): void => {
      restartEmpty(scene, "wipe");
      scene.tell("n2", "n1", { ...ANSWER, success: false, matchIndex: 0, disk: "1a2b" });
    };
    expect(verdicts(["n1", "n2"], heard)["quorum-legality"]).toBe("violated");
  });
});

describe("rules that follow the group", () => {
  const config = { voters: ["n1", "n2", "n3"] };

  describe.for([
    ["detector-truth", "quorum"],
    ["cut-off-leader-stops", "writable"],
  ] as const)("%s", ([rule, claim]) => {
    /** n1 makes its claim, moves the group to n4 and n5, and is cut from some nodes. */
    function verdictAfterCut(from: readonly string[]): string {
      const scene = new Scene(rule, { nodes: 5, config });
      scene.at(100).claim("n1", claim, "yes", { epoch: 1 });
      put(scene.at(400), "n1", 2, "n1,n4,n5", { old: "n1,n2,n3" });
      put(scene.at(500), "n1", 3, "n1,n4,n5");
      scene.at(1_000).links(["n1"], from, "cut");
      return scene.verdict().verdict;
    }

    it("goes on with the new voters after a change", () => {
      expect(verdictAfterCut(["n4", "n5"])).toBe("violated");
      expect(verdictAfterCut(["n2", "n3"])).not.toBe("violated");
    });

    it.for([
      ["n1", false],
      ["n2", true],
    ] as const)("counts the weight of %s", ([node, isViolated]) => {
      const scene = new Scene(rule, { config: { weights: { n1: 3 } } });
      scene.at(100).claim(node, claim, "yes", { epoch: 1 });
      scene.at(1_000).links(["n1"], ["n2", "n3"], "cut");
      expect(scene.verdict().verdict === "violated").toBe(isViolated);
    });
  });

  /** n1 leads; its group is n1, n4 and n5 by now, and it acknowledges a write that these nodes hold. */
  function acknowledged(holders: readonly string[]): Scene {
    const scene = new Scene("ack-implies-commit", { nodes: 5, config });
    scene.at(300).role("n1", "leader", 1);
    put(scene, "n1", 1, "n1,n4,n5", { old: "n1,n2,n3" });
    put(scene, "n1", 2, "n1,n4,n5");
    const id = scene.request("n1", 1);
    scene.append(["n1"], 1, 1);
    scene.append(["n1"], 2, 1);
    scene.append(holders, 3, 1);
    scene.apply(["n1"], 3, 1, 1);
    scene.reply("n1", id);
    return scene;
  }

  it("count who votes when a write is acknowledged", () => {
    expect(acknowledged(["n1", "n4"]).verdict()).toMatchObject({ verdict: "holds", judged: 1 });
    expect(acknowledged(["n1", "n2", "n3"]).violation().message).toContain("is durable on 1 of 3 voters");
  });

  it("ask for a leader where those who vote now are connected, and for none while the group changes", () => {
    const leaderless = (steps: (scene: Scene) => void): Scene => {
      const scene = new Scene("leader-exists", { nodes: 5, config });
      scene.at(300).role("n1", "leader", 1);
      steps(scene);
      scene.at(1_000).process("n1", "down", "crash");
      return scene;
    };
    const joint = (scene: Scene): number => put(scene, "n1", 2, "n1,n4,n5", { old: "n1,n2,n3" });
    const changed = leaderless((scene) => {
      joint(scene);
      for (const node of ["n1", "n4", "n5"]) put(scene, node, 3, "n1,n4,n5");
    });
    expect(changed.violation()).toMatchObject({ time: 4_000_000, nodes: ["n4", "n5"] });
    expect(leaderless(joint).verdict().verdict).not.toBe("violated");
  });

  it("want nodes back that the group has taken, and none that it has let go", () => {
    const scene = new Scene("healed-nodes-rejoin", { nodes: 4, config });
    scene.at(300).role("n1", "leader", 1);
    for (const node of ["n2", "n3"]) scene.role(node, "follower", 1);
    put(scene, "n1", 2, "n1,n2,n4", { old: "n1,n2,n3" });
    put(scene, "n1", 3, "n1,n2,n4");
    scene.at(1_000).links(["n1"], ["n2"], "cut");
    scene.role("n3", "pre-candidate", 1);
    scene.at(2_000).links(["n1"], ["n2"], "up");
    expect(scene.violation()).toMatchObject({ nodes: ["n4"], observed: "role=" });
  });
});
