import { describe, expect, it } from "vitest";
import { Scene } from "../../../lab/checkers/scene.ts";

/** A till that tries to send one receipt so many times, each attempt repeated once, and then gives it up. */
function givenUpAfter(attempts: number, refusal?: string): Scene {
  const scene = new Scene("no-early-dead-letter", { program: "pos-adapter", config: { retriesMax: 3 } });
  for (let attempt = 1; attempt <= attempts; attempt++) {
    for (const isRepeat of [false, true])
      scene.at(attempt * 1_000).send("n1", "n2", { type: "ofd.register", id: attempt, key: "till1:1", isRepeat });
  }
  if (refusal !== undefined) scene.point("n2", "ofd.refuse", { key: "till1:1", reason: refusal, by: "n1" });
  for (const node of ["n1", "n3"])
    scene.point(node, "receipt.status", { id: "till1:1", pos: "till1", from: "syncing", to: "failed", retries: 3 });
  return scene;
}

describe("no-early-dead-letter (I52)", () => {
  it("holds after all attempts, and after a refusal by the OFD", () => {
    expect(givenUpAfter(3).verdict()).toMatchObject({ verdict: "holds", judged: 1 });
    expect(givenUpAfter(1, "OFD_REFUSED").verdict()).toMatchObject({ verdict: "holds", judged: 1 });
  });

  it("is violated by fewer attempts, whatever else the OFD answered", () => {
    expect(givenUpAfter(2, "OFD_STALE_TOKEN").violation()).toMatchObject({
      message: 'n1 gave up receipt "till1:1" at 2.000 s after 2 attempts to send it',
      expected: "3 attempts, or a refusal by the OFD",
    });
  });
});
