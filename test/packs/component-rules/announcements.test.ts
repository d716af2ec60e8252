// The rules of a group take members and settings from the announcements in the records.
import { describe, expect, it } from "vitest";
import { Scene } from "../../lab/checkers/scene.ts";

const NODES = ["n1", "n2", "n3"];

function startRaft(scene: Scene, electionTimeoutMs: number): void {
  for (const id of NODES) {
    const peers = NODES.filter((peer) => peer !== id).join(",");
    scene.point(id, "raft.start", { id, peers, electionTimeoutMs, heartbeatMs: 50, leaseMs: 225 });
    scene.role(id, "follower", 0);
  }
}

describe("a program that declares its components", () => {
  it("has the time limit that it announces, and not that of the scenario", () => {
    const scene = new Scene("leader-exists", { config: { electionTimeoutMs: 300 } });
    startRaft(scene, 1_000);
    expect(scene.violation().expected).toBe("a leader within 10.000 s");
  });

  it("has the time limit of the scenario if it announces nothing", () => {
    const scene = new Scene("leader-exists", { config: { electionTimeoutMs: 300 } });
    for (const id of NODES) scene.role(id, "follower", 0);
    expect(scene.violation().expected).toBe("a leader within 3.000 s");
  });

  it("is judged while it runs, also for what happened before its last member had announced itself", () => {
    const scene = new Scene("election-safety");
    for (const id of NODES) scene.point(id, "raft.start", { id, peers: NODES.join(","), electionTimeoutMs: 300 });
    scene.at(400).role("n1", "leader", 1);
    scene.role("n2", "leader", 1);
    scene.at(500).role("n3", "follower", 1);
    expect(scene.listViolated()).toEqual(["election-safety"]);
  });
});

describe("a program that declares nothing", () => {
  it("is judged by the records that it writes itself", () => {
    const scene = new Scene("election-safety", { program: "mine" });
    scene.role("n1", "leader", 1);
    scene.role("n2", "leader", 1);
    expect(scene.listViolated()).toEqual(["election-safety"]);
  });

  it("is judged for each fence by itself, also for one that it creates late", () => {
    const scene = new Scene("single-primary", { program: "mine" });
    const open = (node: string, name: string): void => {
      scene.point(node, "fence.config", { name, directory: name });
      scene.claim(node, `fence>${name}`, "open", { epoch: 1 });
    };
    open("n1", "orders");
    scene.at(30_000);
    open("n2", "refunds");
    scene.at(40_000);
    open("n3", "refunds");
    expect(scene.violation().nodes).toEqual(["n2", "n3"]);
  });

  it("has its half-open breaker judged beside a fence", () => {
    const scene = new Scene("transient-states-end", { program: "mine" });
    scene.point("n1", "fence.config", { name: "", directory: "fence" });
    scene.point("n1", "breaker.config", { name: "bank", successThreshold: 1, callTimeoutMs: 1_000 });
    scene.claim("n1", "breaker>bank", "half-open", { generation: 2 });
    scene.point("n1", "breaker.call", { name: "bank", id: 1, generation: 2 });
    expect(scene.violation().message).toContain("half-open");
  });
});
