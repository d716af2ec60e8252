import { describe, expect, it } from "vitest";
import { KvStateMachine } from "../../src/components/replication/kv-store.ts";
import { formatPosition } from "../../src/components/replication/position.ts";
import type { HaNodeConfig } from "../../src/programs/ha-node/config.ts";
import { startHaNode, type HaNodeFacts } from "../../src/programs/ha-node/ha-node.ts";
import { nodeId, type NodeEnv } from "../../src/ports/node.ts";
import { TestWorld } from "../sim/world.ts";
import { kv } from "../components/replication/replication-world.ts";

const IDS = ["n1", "n2", "n3"];

/** Three nodes with a database each, which live as long as their machines do. */
class DatabaseWorld {
  readonly world: TestWorld;
  readonly facts = new Map<string, HaNodeFacts>();
  readonly machines = new Map<string, KvStateMachine>();
  readonly outcomes: string[] = [];

  /** @param machineOf  The database of a node at a start. Default: an empty one in memory. */
  constructor(config: HaNodeConfig, seed = "1", machineOf = (_last?: KvStateMachine) => new KvStateMachine()) {
    const body = (env: NodeEnv): (() => void) => {
      const machine = machineOf(this.machines.get(env.id));
      this.machines.set(env.id, machine);
      const { facts, stop } = startHaNode(env, config, machine);
      this.facts.set(env.id, facts);
      return () => stop?.();
    };
    this.world = new TestWorld(Object.fromEntries(IDS.map((id) => [id, body])), { seed });
  }

  get primary(): string {
    return IDS.find((id) => this.facts.get(id)?.isPrimary === true) ?? "";
  }
  /** Commits on a node, at this moment, and notes what came of it. */
  commit(id: string, key: string): void {
    const noted = (outcome: string): void => void this.outcomes.push(`${key}: ${outcome}`);
    this.facts
      .get(id)
      ?.commit(kv(key, "v"))
      .then(
        ({ position }) => noted(`done ${String(position.txid)}`),
        (error: unknown) => noted((error as { code?: string }).code ?? String(error)),
      );
  }
  positions(): string[] {
    return IDS.map((id) => formatPosition((this.machines.get(id) as KvStateMachine).position));
  }
}

describe.each(["quorum", "async"] as const)("a node whose data are a database, with durability %s", (durability) => {
  it("commits on the primary alone, and every copy gets it", async () => {
    const one = new DatabaseWorld({ durability });
    await one.world.run(3_000);
    const { primary } = one;
    const replica = IDS.find((id) => id !== primary) as string;
    one.world.at(3_000, () => {
      one.commit(primary, "a");
      one.commit(primary, "b");
      one.commit(replica, "c");
    });
    await one.world.run(4_000);
    expect([...one.outcomes].sort()).toEqual(["a: done 1", "b: done 2", "c: ENOTPRIMARY"]);
    expect(new Set(one.positions()).size).toBe(1);
    expect(IDS.map((id) => one.facts.get(id)?.replication?.lagMs)).toEqual([0, 0, 0]);
  });

  it("has everything again, and goes on, when all of them lost their power", async () => {
    const one = new DatabaseWorld({ durability });
    await one.world.run(3_000);
    one.world.at(3_000, () => {
      for (const key of ["a", "b", "c"]) one.commit(one.primary, key);
    });
    await one.world.run(4_000);
    const before = one.positions();
    one.world.at(4_000, () => {
      for (const id of IDS) one.world.cluster.crash(nodeId(id));
      for (const id of IDS) one.world.cluster.restart(nodeId(id));
    });
    await one.world.run(8_000);
    expect(one.positions()).toEqual(before);
    one.world.at(8_000, () => one.commit(one.primary, "d"));
    await one.world.run(9_000);
    expect(one.outcomes.at(-1)).toBe("d: done 4");
    expect(new Set(one.positions()).size).toBe(1);
    expect(one.world.cluster.errors).toEqual([]);
  });

  it("does not say that it is done when the leadership ended meanwhile", async () => {
    const one = new DatabaseWorld({ durability });
    await one.world.run(3_000);
    const { primary } = one;
    one.world.at(3_000, () => {
      for (const id of IDS) if (id !== primary) one.world.cluster.pause(nodeId(id));
    });
    // Nobody confirms the lease any more; it ends a moment later.
    one.world.at(3_150, () =>
      one.world.cluster.node(primary).disk.addEffect({ fault: "slow", slowSyncBy: 400_000, touch: () => undefined }),
    );
    one.world.at(3_160, () => one.commit(primary, "a"));
    await one.world.run(6_000);
    expect(one.outcomes).toEqual(["a: WRITE_UNCONFIRMED"]);
  });

  it("refuses changes that its machine can never apply", async () => {
    const one = new DatabaseWorld({ durability });
    await one.world.run(3_000);
    const refused: unknown[] = [];
    one.world.at(3_000, () => {
      one.facts
        .get(one.primary)
        ?.commit("nonsense")
        .catch((error: unknown) => refused.push((error as { code: string }).code));
    });
    await one.world.run(3_100);
    expect(refused).toEqual(["REPLICATION_CHANGES"]);
  });
});

/** A database that keeps its data, as a SQLite file does. */
function storedKv(): KvStateMachine {
  return Object.defineProperty(new KvStateMachine(), "isDurable", { value: true });
}

describe.each([
  ["in memory", (_last?: KvStateMachine) => new KvStateMachine()],
  ["that it stores itself", (last?: KvStateMachine) => last ?? storedKv()],
])("a quorum's log beside a database %s", (_, machineOf) => {
  const KEYS = Array.from({ length: 12 }, (_, i) => `k${String(i)}`);

  async function written() {
    const one = new DatabaseWorld({ durability: "quorum", snapshotEntries: 4 }, "1", machineOf);
    await one.world.run(3_000);
    const away = IDS.find((id) => id !== one.primary) as string;
    one.world.at(3_000, () => one.world.cluster.crash(nodeId(away)));
    KEYS.forEach((key, i) => one.world.at(3_100 + 50 * i, () => one.commit(one.primary, key)));
    await one.world.run(4_500);
    return { one, away };
  }
  const points = (one: DatabaseWorld, name: string, node: string) =>
    one.world.records("point").filter((record) => record.name === name && record.node === node);
  const values = (one: DatabaseWorld) => IDS.map((id) => KEYS.map((key) => one.machines.get(id)?.get(key)));

  it("loses its beginning, and brings a node that was away to the same data", async () => {
    const { one, away } = await written();
    expect(points(one, "raft.compact", one.primary).length).toBeGreaterThan(0);
    one.world.at(4_500, () => one.world.cluster.restart(nodeId(away)));
    await one.world.run(7_000);
    expect(points(one, "raft.install", away)).toHaveLength(1);
    expect(new Set(one.positions()).size).toBe(1);
    expect(values(one)).toEqual(IDS.map(() => KEYS.map(() => "v")));
  });

  it("has all data after a power loss of every node, and goes on", async () => {
    const { one } = await written();
    one.world.at(4_500, () => {
      for (const id of IDS) one.world.cluster.crash(nodeId(id));
      for (const id of IDS) one.world.cluster.restart(nodeId(id));
    });
    await one.world.run(9_000);
    one.world.at(9_000, () => one.commit(one.primary, "last"));
    await one.world.run(10_000);
    expect(one.outcomes.at(-1)).toBe("last: done 13");
    expect(values(one)).toEqual(IDS.map(() => KEYS.map(() => "v")));
    expect(one.world.cluster.errors).toEqual([]);
  });
});

it("does not start a node whose database is older than its log's beginning", async () => {
  const one = new DatabaseWorld({ durability: "quorum", snapshotEntries: 4 }, "1", storedKv);
  await one.world.run(3_000);
  for (let i = 0; i < 12; i++) one.world.at(3_000 + 50 * i, () => one.commit(one.primary, `k${String(i)}`));
  await one.world.run(4_000);
  one.world.at(4_000, () => {
    one.world.cluster.crash(nodeId("n1"));
    one.world.cluster.restart(nodeId("n1"));
  });
  await one.world.run(5_000);
  const ends = one.world
    .records("state")
    .filter(({ key, fields }) => key === "process" && fields["reason"] === "fail-stop");
  expect(ends.map(({ node, fields }) => [node, fields["error"]])).toEqual([
    ["n1", expect.stringContaining("Delete both")],
  ]);
});

it("takes no transaction while the disk of its primary is full, and says so", async () => {
  const one = new DatabaseWorld({ durability: "async" });
  await one.world.run(3_000);
  const { primary } = one;
  const disk = one.world.cluster.node(primary).disk;
  one.world.at(3_000, () => {
    const end = disk.addEffect({ fault: "full", full: true, touch: () => undefined });
    one.world.at(3_050, end);
    one.commit(primary, "a");
  });
  one.world.at(3_020, () => {
    one.commit(primary, "b");
  });
  await one.world.run(5_000);
  expect(one.outcomes[0]).toBe("b: EUNHEALTHY");
  expect(new Set(one.positions()).size).toBe(1);
});

it("makes no transactions where its data are the keys and values of a Raft group's log", async () => {
  const codes: unknown[] = [];
  const world = new TestWorld(
    Object.fromEntries(
      IDS.map((id) => [
        id,
        (env: NodeEnv) => {
          const { facts } = startHaNode(env, {});
          env.timers
            .create("commit", () => {
              facts.commit(kv("k", "v")).catch((error: unknown) => codes.push((error as { code: string }).code));
            })
            .arm(3_000);
        },
      ]),
    ),
  );
  await world.run(4_000);
  expect([...codes].sort()).toEqual(["ENOTPRIMARY", "ENOTPRIMARY", "HA_NODE_STORE"]);
});
