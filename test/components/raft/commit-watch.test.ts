import { declaredBy } from "../../lab/checkers/run-facts.ts";
import { describe, expect, it } from "vitest";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import { CheckerSet } from "../../../src/lab/checkers/checker-set.ts";
import type { Message } from "../../../src/ports/transport.ts";
import { raftWorld, type RaftWorld } from "./raft-world.ts";

/** A group whose leader's entries are lost from now on: what is small still arrives. */
async function stuckGroup(
  down = 0,
  listeners: CheckerSet["listeners"] = [],
): Promise<{ world: RaftWorld; old: string }> {
  let mute = "";
  const hasEntries = ({ type, entries }: Message): boolean =>
    type === "raft.append" && Array.isArray(entries) && entries.length > 0;
  const world = raftWorld({ listeners, isSwallowed: (from, message) => from === mute && hasEntries(message) });
  await world.advance(2_000);
  const old = world.leader().id;
  for (const follower of world.followers().slice(0, down)) world.cluster.crash(follower.id);
  mute = old;
  await world.write("k", "lost", 1);
  return { world, old };
}

describe("a leader whose entries arrive nowhere", () => {
  it("gives way after ten election timeouts, and another one commits", async () => {
    const { world, old } = await stuckGroup();
    await world.advance(2_000);
    expect(world.leader().id).toBe(old);
    await world.advance(2_000);
    expect(world.leader().id).not.toBe(old);
    expect(world.points("raft.step-down", old).at(-1)?.fields["reason"]).toContain("nothing was committed");
    expect(await world.write("k", "kept", 2)).toBe("committed");
  });

  it("leads on where the others are no quorum without it, and a rule tells that nothing is committed", async () => {
    const nodes = ["n1", "n2", "n3"].map((id) => ({
      id,
      program: "ha-node",
      ...declaredBy("ha-node"),
      role: "node" as const,
      config: {},
    }));
    const run = { nodes, faults: [], endTime: 20_000_000, bounds: {} };
    const rules = new CheckerSet({ run, checks: ["quorum-commits"], catalogue: createCatalog().checkers });
    const { world, old } = await stuckGroup(1, rules.listeners);
    await world.advance(10_000);
    expect(world.leader().id).toBe(old);
    expect(world.points("raft.step-down", old)).toEqual([]);
    expect(rules.finish(20_000_000)).toMatchObject([{ verdict: "violated", violation: { nodes: [old] } }]);
  });

  it("is not one that has nothing to commit", async () => {
    const world = raftWorld();
    await world.advance(2_000);
    const { id, term } = world.leader();
    await world.advance(20_000);
    expect(world.leader()).toMatchObject({ id, term });
  });
});
