// Wrong steps that the bugs of test/mutants/promises seldom or never reach in random plans, and rare right ones.
import { expect, it } from "vitest";
import { Scene } from "../../lab/checkers/scene.ts";

it("reports a fence that opens after its leadership has ended", () => {
  const scene = new Scene("fence-idempotent");
  scene.role("n1", "leader", 1);
  scene.at(100).role("n1", "follower", 2);
  scene.at(200).writeMarker("n1").claim("n1", "fence", "open", { epoch: 1 });
  expect(scene.violation().message).toBe("n1 opened its fence for epoch 1 at 0.200 s, although it did not lead");
});

it("reports an acknowledgement of an entry that the leader does not share", () => {
  const scene = new Scene("log-matching");
  scene.append(["n1", "n2"], 1, 1);
  scene.append(["n2"], 2, 1);
  scene.at(500).role("n1", "leader", 2);
  scene.send("n2", "n1", { type: "raft.append-reply", term: 2, success: true, matchIndex: 2 });
  expect(scene.violation().message).toContain("its entry is of term 1, and the leader's of term 2");
});

it("reports a halt lock that still holds writes back after its time", () => {
  const scene = new Scene("halt-exclusive", { config: { durability: "async" } });
  scene.point("n1", "halt.grant", { epoch: 1, id: "a", by: "n2", ttlMs: 500 });
  scene.at(600).accept("n1", 1, 1);
  const record = scene.at(700).accept("n1", 1, 2);
  expect(scene.violation()).toMatchObject({ record, observed: "a lock beyond its time" });
});

it("reports a write that a proxy confirms after its node has stopped leading", () => {
  const scene = new Scene("proxied-requests-end", { program: "ryw-proxy" });
  const name = { session: "c1#1", id: 1, headers: [] };
  const request = { type: "http.request", method: "PUT", path: "/kv/k", ...name };
  scene.role("n1", "leader", 1);
  scene.tell("c1", "n1", { ...request, hop: "client" });
  scene.tell("n1", "n1", { ...request, hop: "target" });
  scene.at(10).role("n1", "follower", 2);
  scene.send("n1", "c1", { type: "http.response", hop: "client", status: 204, ...name });
  expect(scene.violation().message).toBe("n1 confirmed a write at 0.010 s, although it no longer led");
});

it("waits for the removal of a marker on a disk that a fault has hit, and on no other", () => {
  const verdictOf = (stuck: string): string => {
    const scene = new Scene("fence-idempotent");
    scene.role("n1", "leader", 1);
    scene.writeMarker("n1");
    scene.at(100).fault("idle", "stuck", "disk-stuck", [stuck]);
    scene.at(200).role("n1", "follower", 2);
    scene.at(5_000).send("n1", "n2", { type: "detector.ping", seq: 1 });
    return scene.verdict().verdict;
  };
  expect(verdictOf("n1")).not.toBe("violated");
  expect(verdictOf("n2")).toBe("violated");
});
