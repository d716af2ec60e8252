import { describe, expect, it } from "vitest";
import { Scene, type SceneOptions, toleratedBecause } from "../../lab/checkers/scene.ts";

/** A node that was fenced, and starts again with its own disk or with an empty one. */
function fencedThenOpen(rule: string, what: "wipe" | "bytes"): Scene {
  const scene = new Scene(rule);
  scene.at(100).writeMarker("n1");
  scene.at(500).moveMarker("n1");
  scene.claim("n1", "fence", "fenced", { epoch: 1 });
  scene.point("n1", "fence.verified", { epoch: 1 });
  scene.at(600).process("n1", "down", "crash");
  scene.disk("n1", "lost", { path: "litefs/.primary.blocked", bytes: 20, torn: false, what });
  scene.at(900).process("n1", "up", "restart");
  scene.claim("n1", "fence", "open");
  scene.accept("n1", 3);
  return scene;
}

describe("a node whose disk was replaced by an empty one", () => {
  it.each(["fence-effective", "fence-idempotent", "no-premature-unfence"])("is fenced no more: %s", (rule) => {
    expect(fencedThenOpen(rule, "wipe").verdict().violation).toBeUndefined();
    expect(fencedThenOpen(rule, "bytes").verdict()).toMatchObject({ verdict: "violated" });
  });

  it("is no voter until the group has taken it again: rules that count voters stop there", () => {
    const verdictOf = (options: SceneOptions, what?: "wipe"): unknown => {
      const scene = new Scene("leader-exists", options);
      scene.at(400).role("n1", "leader", 1);
      scene.at(1_000).process("n1", "down", "crash");
      if (what !== undefined) scene.disk("n2", "lost", { path: "raft/log", bytes: 20, torn: false, what });
      return scene.verdict().verdict;
    };
    expect(verdictOf({ nodes: 3 })).toBe("violated");
    expect(verdictOf({ nodes: 3 }, "wipe")).toBe("holds");
  });
});

describe("transactions that one disk alone had", () => {
  const sum = (name: string): string => name.repeat(16);

  function acknowledged(isCopied: boolean, goes: "with its disk" | "with its member" = "with its disk"): Scene {
    const scene = new Scene("no-lost-ack", { config: { durability: "async" } });
    const request = scene.at(100).request("n1", 1);
    const transaction = { txid: "1", checksum: sum("a") };
    scene.point("n1", "repl.commit", { epoch: 1, ...transaction, pre: sum("0"), client: "c1", seq: 1, key: "k" });
    scene.reply("n1", request);
    if (isCopied) scene.point("n2", "repl.apply", { epoch: 1, stream: 1, ...transaction });
    if (goes === "with its disk") {
      scene.at(200).process("n1", "down", "crash");
      scene.disk("n1", "lost", { path: "db", bytes: 20, torn: false, what: "wipe" });
      scene.process("n1", "up", "restart");
    } else {
      const config = {
        voters: "n2,n3",
        old: "",
        learners: "",
        witnesses: "",
        weights: "",
        oldWeights: "",
        phase: "final",
      };
      scene.at(200).point("n2", "raft.config", { index: 2, term: 1, ...config });
    }
    scene.role("n3", "leader", 2);
    scene.claim("n3", "writable", "yes", { epoch: 2 });
    return scene;
  }

  it("are lost with it, and not silently", () => {
    expect(acknowledged(false).verdict()).toMatchObject(toleratedBecause("the disk of n1 was wiped"));
  });

  it("are tolerated as lost once the group has taken out the member that has them", () => {
    expect(acknowledged(false, "with its member").verdict()).toMatchObject(toleratedBecause("n1 was out of the group"));
  });

  it("are lost silently where another node had them too", () => {
    expect(acknowledged(true).violation().message).toContain("is lost silently");
  });
});
