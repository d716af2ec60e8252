import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/ports/node.ts";
import { raftWorld, type RaftWorld } from "./raft-world.ts";

/** As in a container without a volume, every start looks like the first one. */
const member = { incarnation: 1 };

function listLeaders(world: RaftWorld): string[] {
  return world.ids.filter((id) => world.cluster.node(id).state === "up" && world.raft(id).isLeader);
}

function isolate(world: RaftWorld, id: string): () => void {
  const ends = world.ids.flatMap((other) => (other === id ? [] : [world.cut(id, other), world.cut(other, id)]));
  return () => ends.forEach((end) => end());
}

describe("a member without a log", () => {
  it("founds a group only once it has heard from all founders", async () => {
    const world = raftWorld({ member });
    const heal = isolate(world, "n3");
    await world.advance(5_000);
    expect(listLeaders(world)).toEqual([]);
    expect(world.raft("n1").awaitedPeers).toEqual(["n3"]);
    heal();
    await world.advance(2_000);
    expect(listLeaders(world)).toHaveLength(1);
    expect(world.leader().group.members.map(({ disk }) => disk)).toEqual(["", "", ""]);
  });

  it("founds a group with a majority if it is told that it has lost nothing", async () => {
    const world = raftWorld({ member: { hasLostDisk: false } });
    isolate(world, "n3");
    await world.advance(2_000);
    expect(listLeaders(world)).toHaveLength(1);
  });

  it("does not elect a peer that lacks a committed entry, and votes again once it has a leader's log", async () => {
    const world = raftWorld({ member });
    await world.advance(2_000);
    const leader = world.leader().id;
    const [wiped, lagging] = world.followers().map(({ id }) => id) as [string, string];
    const reconnect = isolate(world, lagging);
    expect(await world.write("k", "v", 1)).toBe("committed");
    world.cluster.crash(leader);
    world.wipe(wiped);
    reconnect();
    await world.advance(5_000);
    expect(listLeaders(world)).toEqual([]);

    world.cluster.restart(leader);
    await world.advance(5_000);
    expect(world.ids.map((id) => world.value(id, "k"))).toEqual(["v", "v", "v"]);
    world.cluster.crash(leader);
    await world.advance(3_000);
    expect(await world.write("k", "w", 2)).toBe("committed");
  });

  it("still does not vote after a restart in which it had reached nobody", async () => {
    const world = raftWorld({ member });
    await world.advance(2_000);
    const wiped = world.followers()[0]!.id;
    isolate(world, wiped);
    world.wipe(wiped);
    await world.advance(1_000);
    world.cluster.crash(wiped);
    world.cluster.restart(wiped);
    await world.advance(1_000);
    expect(world.raft(wiped).awaitedPeers).toHaveLength(2);
  });

  it("gives no vote in a term that began before it had heard from all", async () => {
    const world = raftWorld({ member });
    isolate(world, "n1");
    await world.advance(100);
    await world.inject("n1", "n2", { type: "raft.census-reply", term: 1, lastIndex: 0 });
    await world.inject("n1", "n3", { type: "raft.vote", term: 1, lastIndex: 0, lastTerm: 0 });
    await world.advance(50);
    await world.inject("n1", "n3", { type: "raft.vote", term: 2, lastIndex: 0, lastTerm: 0 });
    await world.advance(50);
    expect(world.sent("raft.vote-reply", "n1").map(({ message }) => message["granted"])).toEqual([false, true]);
  });

  it.each([305, 310, 315, 320, 330, 350, 400, 450])("founds the group after a power loss at %d ms", async (atMs) => {
    const world = raftWorld({ member, syncUs: 20_000 });
    await world.advance(atMs);
    for (const id of world.ids) world.cluster.crash(nodeId(id));
    for (const id of world.ids) world.cluster.restart(nodeId(id));
    await world.advance(4_000);
    expect(await world.write("k", "v", 1)).toBe("committed");
  });
});
