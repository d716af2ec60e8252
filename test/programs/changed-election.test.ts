// What becomes of stored data when a cluster changes the way in which it finds its primary.
import { expect, it } from "vitest";
import { KvStateMachine } from "../../src/components/replication/kv-store.ts";
import type { HaNodeConfig } from "../../src/programs/ha-node/config.ts";
import { startHaNode, type HaNodeFacts } from "../../src/programs/ha-node/ha-node.ts";
import { nodeId, type NodeEnv } from "../../src/ports/node.ts";
import { TestWorld } from "../sim/world.ts";
import { kv } from "../components/replication/replication-world.ts";

const IDS = ["n1", "n2", "n3"];
const DESIGNATED: HaNodeConfig = { durability: "async", election: "static", primary: "n1" };
const ELECTED: HaNodeConfig = { durability: "async", election: "raft" };

/** Writes under one configuration, loses the power of all nodes, and starts them with another. */
async function changed(before: HaNodeConfig, after: HaNodeConfig) {
  let config = before;
  const facts = new Map<string, HaNodeFacts>();
  const body = (env: NodeEnv) => {
    const node = startHaNode(env, config, new KvStateMachine());
    facts.set(env.id, node.facts);
    return () => node.stop?.();
  };
  const world = new TestWorld(Object.fromEntries(IDS.map((id) => [id, body])), { seed: "1" });
  const primary = () => IDS.find((id) => facts.get(id)?.isPrimary === true) ?? "";
  const restart = (ids: readonly string[]) => {
    for (const id of ids) world.cluster.crash(nodeId(id));
    for (const id of ids) world.cluster.restart(nodeId(id));
  };
  const positions: bigint[] = [];
  const commit = () =>
    void facts
      .get(primary())
      ?.commit(kv("k", "v"))
      .then(({ position }) => positions.push(position.txid));
  // A second election, where there are elections.
  world.at(1_000, () => restart([primary()]));
  world.at(3_000, commit);
  world.at(3_500, () => {
    config = after;
    restart(IDS);
  });
  world.at(8_000, commit);
  await world.run(9_000);
  return { world, primary, positions, epoch: () => facts.get(primary())?.epoch };
}

it("elects a primary over the data of a designated one, in a later epoch", async () => {
  const { positions, epoch } = await changed(DESIGNATED, ELECTED);
  expect(positions).toEqual([1n, 2n]);
  expect(epoch()).toBeGreaterThan(1);
});

it("does not start a designated primary over the data of elected ones", async () => {
  const { world, primary } = await changed(ELECTED, DESIGNATED);
  expect(primary()).toBe("");
  const ends = world.records("state").filter(({ fields }) => fields["reason"] === "fail-stop");
  expect(ends.map(({ node }) => node).sort()).toEqual(IDS);
  expect(ends[0]?.fields["error"]).toContain("Use the former election");
});
