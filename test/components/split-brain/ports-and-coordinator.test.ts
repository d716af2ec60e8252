// The public contracts of the split-brain detector, its coordinator, the health port and the guarded database. Some
// tests use a mock of the election port, and the others a Raft group.
import { mkdtempSync, readdirSync, rmSync, writeFileSync, mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { FixedEstimator } from "../../../src/components/failure-detector/fixed-estimator.ts";
import type { FailureDetectorPort } from "../../../src/components/failure-detector/failure-detector-port.ts";
import { FailoverCoordinator } from "../../../src/components/failover/failover-coordinator.ts";
import { GuardedDatabase } from "../../../src/components/guard/guarded-database.ts";
import { createSplitBrainGuard } from "../../../src/components/guard/split-brain-guard.ts";
import {
  SplitBrainCoordinator,
  type SplitBrainEvent,
} from "../../../src/components/split-brain/split-brain-coordinator.ts";
import {
  diskLatencySource,
  diskSpaceSource,
  HealthMonitor,
} from "../../../src/components/split-brain/health-monitor.ts";
import { RaftLeaderElection } from "../../../src/components/raft/raft-election-port.ts";
import { claimedHealth, PeerHealth } from "../../../src/components/split-brain/peer-health.ts";
import { SplitBrainDetector } from "../../../src/components/split-brain/split-brain-detector.ts";
import { WriteFence } from "../../../src/components/write-fence/write-fence.ts";
import { FsDisk } from "../../../src/ports/defaults/fs-disk.ts";
import { openNodeSqlite } from "../../../src/live/node-sqlite.ts";
import { DatabaseError, NotPrimaryError, SplitBrainError } from "../../../src/ports/database-errors.ts";
import { LiteFSConfigError, SplitBrainDetectedError } from "../../../src/ports/errors.ts";
import type { RaftLeaderElectionPort } from "../../../src/ports/leader-election.ts";
import { nodeId } from "../../../src/ports/node.ts";
import { silentObserver } from "../../../src/ports/observer.ts";
import {
  isConflictResolutionPort,
  isHealthStatePort,
  isSplitBrainDetectorPort,
  type ConflictResolutionPort,
} from "../../../src/ports/split-brain.ts";
import { raftWorld } from "../raft/raft-world.ts";

/** Implements every method of the election port, with answers that the test sets. */
class MockRaftLeaderElectionPort implements RaftLeaderElectionPort {
  isElected: boolean;
  isQuorum: boolean;
  constructor(options: { isElected?: boolean; isQuorum?: boolean } = {}) {
    this.isElected = options.isElected ?? false;
    this.isQuorum = options.isQuorum ?? true;
  }
  isLeaderElected(): boolean {
    return this.isElected;
  }
  electAsLeader(): void {
    this.isElected = true;
  }
  demoteFromLeader(): void {
    this.isElected = false;
  }
  isQuorumReached(): boolean {
    return this.isQuorum;
  }
  getElectionTimeout(): number {
    return 0.3;
  }
  getHeartbeatInterval(): number {
    return 0.05;
  }
  getClusterMembers() {
    return ["node1", "node2", "node3"].map(nodeId);
  }
  isMemberInCluster(node: string): boolean {
    return this.getClusterMembers().includes(nodeId(node));
  }
}

/** node2 answered 120 ms ago, nobody else ever did. */
const failureDetector: FailureDetectorPort = {
  heartbeat: () => undefined,
  phi: () => 0,
  available: (peer) => peer === "node2",
  lastHeartbeatFrom: (peer) => (peer === "node1" ? 0 : peer === "node2" ? 120 : Infinity),
};

function detectorOf(raft: RaftLeaderElectionPort): SplitBrainDetector {
  return new SplitBrainDetector({ raft, failureDetector });
}

describe("SplitBrainDetector", () => {
  it("detects stale leadership when elected but no quorum", () => {
    expect(
      detectorOf(new MockRaftLeaderElectionPort({ isElected: true, isQuorum: false })).detectStaleLeadership(),
    ).toBe(true);
  });

  it("detects no stale leadership when it has quorum", () => {
    expect(
      detectorOf(new MockRaftLeaderElectionPort({ isElected: true, isQuorum: true })).detectStaleLeadership(),
    ).toBe(false);
  });

  it("detects no stale leadership when not elected", () => {
    expect(
      detectorOf(new MockRaftLeaderElectionPort({ isElected: false, isQuorum: false })).detectStaleLeadership(),
    ).toBe(false);
  });

  it("can commit writes only when elected and has quorum", () => {
    const raft = new MockRaftLeaderElectionPort({ isElected: true, isQuorum: true });
    const detector = detectorOf(raft);
    expect(detector.canCommitWrites()).toBe(true);
    raft.isQuorum = false;
    expect(detector.canCommitWrites()).toBe(false);
    raft.isElected = false;
    raft.isQuorum = true;
    expect(detector.canCommitWrites()).toBe(false);
  });

  it("tells the true age of each peer's last heartbeat in seconds, Infinity for one never heard", () => {
    const detector = detectorOf(new MockRaftLeaderElectionPort());
    expect(detector.lastHeartbeatFrom("node1")).toBe(0);
    expect(detector.lastHeartbeatFrom("node2")).toBe(0.12);
    expect(detector.lastHeartbeatFrom("node3")).toBe(Infinity);
    expect(detector.lastHeartbeatFrom("nobody")).toBe(Infinity);
  });

  it("is a structural port", () => {
    expect(isSplitBrainDetectorPort(detectorOf(new MockRaftLeaderElectionPort()))).toBe(true);
    expect(isSplitBrainDetectorPort({ hasQuorum: () => true })).toBe(false);
    expect(isSplitBrainDetectorPort(undefined)).toBe(false);
  });
});

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "faultline-split-brain-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

async function build(options: { raft: MockRaftLeaderElectionPort; resolver?: ConflictResolutionPort }) {
  let now = 0;
  const fence = new WriteFence({
    id: nodeId("node1"),
    disk: await FsDisk.open(directory),
    observer: silentObserver,
    mayWrite: () => true,
  });
  const failover = new FailoverCoordinator({ leaderElection: options.raft, observer: silentObserver });
  failover.coordinateTransition();
  const events: SplitBrainEvent[] = [];
  const clock = { wall: () => 1_000 + now, monotonic: () => now };
  const coordinator = new SplitBrainCoordinator({
    detector: detectorOf(options.raft),
    resolver: options.resolver ?? fence,
    failover,
    clock,
    observer: silentObserver,
    nodeId: "node1",
    onEvent: (event) => events.push(event),
  });
  return { fence, failover, coordinator, clock, events, advance: (ms: number) => (now += ms) };
}

describe("the election and failure detector ports of a Raft group", () => {
  it("are a Raft group's: members, times in seconds, and a quorum that is lost when nobody answers", async () => {
    const world = raftWorld();
    await world.advance(2_000);
    const raft = world.leader();
    let isReachable = true;
    const port = new RaftLeaderElection({ raft, isReachable: () => isReachable });
    expect(port.getClusterMembers()).toEqual(["n1", "n2", "n3"]);
    expect(["n1", "n4"].map((node) => port.isMemberInCluster(node))).toEqual([true, false]);
    expect([port.getElectionTimeout(), port.getHeartbeatInterval()]).toEqual([0.3, 0.05]);
    expect([port.isLeaderElected(), port.isQuorumReached()]).toEqual([true, true]);
    for (const { id } of world.followers()) world.separate(raft.id, id);
    isReachable = false;
    await world.advance(250);
    // Between the end of its lease and its step-down: its leadership is stale.
    expect([port.isLeaderElected(), port.isQuorumReached()]).toEqual([true, false]);
    expect(detectorOf(port).detectStaleLeadership()).toBe(true);
    await world.on(raft.id, () => {
      port.demoteFromLeader();
    });
    expect(port.isLeaderElected()).toBe(false);
    await world.advance(600);
    await world.on(raft.id, () => {
      port.electAsLeader();
    });
    await world.advance(1_000);
    // Asked for, and not to be had without the others.
    expect(port.isLeaderElected()).toBe(false);
  });

  it("suspect a peer when its last answer is older than 1.5 election timeouts, or another factor", () => {
    const suspects = (nowMs: number, factor?: number): boolean => {
      const peer = new FixedEstimator({ electionTimeoutMs: 300, ...(factor !== undefined && { factor }) });
      peer.heartbeat(1_000);
      return peer.phi(nowMs) > peer.threshold;
    };
    expect([1_450, 1_451].map((nowMs) => suspects(nowMs))).toEqual([false, true]);
    expect([1_900, 1_901].map((nowMs) => suspects(nowMs, 3))).toEqual([false, true]);
  });

  it("fail with an error of their own, which is a configuration error too", async () => {
    const { fence } = await build({ raft: new MockRaftLeaderElectionPort() });
    const unknown = fence.applyResolutionStrategy("pray" as "force_replica");
    await expect(unknown).rejects.toThrow(SplitBrainDetectedError);
    await expect(unknown).rejects.toThrow(LiteFSConfigError);
  });
});

describe("SplitBrainCoordinator", () => {
  it("detects and resolves split brain", async () => {
    const { fence, failover, coordinator, events } = await build({
      raft: new MockRaftLeaderElectionPort({ isElected: true, isQuorum: false }),
    });
    await fence.restoreWriteAccess(1);
    expect(failover.state).toBe("primary");

    const state = await coordinator.checkAndResolveSplitBrain();

    expect(state).toBe("resolved");
    expect(failover.state).toBe("replica");
    expect(readdirSync(join(directory, "litefs"))).toEqual([".primary.blocked"]);
    expect(events.map(({ from, state: to }) => `${from} > ${to}`)).toEqual([
      "healthy > split_brain_detected",
      "split_brain_detected > resolved",
    ]);
  });

  it("does not claim to be resolved when the fence cannot be verified", async () => {
    // The mount is a file: no marker can be written under it.
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, "litefs"), "not a directory");
    const { failover, coordinator, fence } = await build({
      raft: new MockRaftLeaderElectionPort({ isElected: true, isQuorum: false }),
    });
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("failed");
    // The later steps ran all the same, and the gate in memory is closed.
    expect(failover.state).toBe("replica");
    expect(fence.isFenced).toBe(true);
    expect(fence.openEpoch).toBe(0);
  });

  it("stays resolved while the node is still cut off, and is healthy only after 2·ET of quorum", async () => {
    const raft = new MockRaftLeaderElectionPort({ isElected: true, isQuorum: false });
    const { coordinator, advance } = await build({ raft });
    await coordinator.checkAndResolveSplitBrain();
    advance(10_000);
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("resolved");
    raft.isQuorum = true;
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("resolved");
    advance(599);
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("resolved");
    advance(1);
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("healthy");
  });

  it("closes the write gate before its first await and lets a second caller join", async () => {
    const { coordinator, fence } = await build({
      raft: new MockRaftLeaderElectionPort({ isElected: true, isQuorum: false }),
    });
    await fence.restoreWriteAccess(1);
    expect(fence.openEpoch).toBe(1);
    const first = coordinator.checkAndResolveSplitBrain();
    expect(fence.openEpoch).toBe(0);
    expect(coordinator.state).toBe("split_brain_detected");
    expect(coordinator.checkAndResolveSplitBrain()).toBe(first);
    await first;
  });

  it("is failed while the node still leads after the demotion, and resolved once a retry succeeds", async () => {
    const raft = new MockRaftLeaderElectionPort({ isElected: true, isQuorum: false });
    const demote = raft.demoteFromLeader.bind(raft);
    raft.demoteFromLeader = () => undefined; // An adapter whose demotion does nothing.
    const { coordinator } = await build({ raft });
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("failed");
    raft.demoteFromLeader = demote;
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("resolved");
  });

  it("fences once, however often it is asked, and never restores an epoch it has fenced", async () => {
    const { fence } = await build({ raft: new MockRaftLeaderElectionPort() });
    expect(isConflictResolutionPort(fence)).toBe(true);
    await fence.restoreWriteAccess(3);
    await Promise.all([fence.fenceWriteAccess(), fence.fenceWriteAccess()]);
    await fence.fenceWriteAccess();
    expect(readdirSync(join(directory, "litefs"))).toEqual([".primary.blocked"]);
    await expect(fence.restoreWriteAccess(3)).rejects.toThrow("newer epoch");
    await fence.restoreWriteAccess(4);
    expect(readdirSync(join(directory, "litefs"))).toEqual([".primary"]);
    expect(fence.isFenced).toBe(false);
  });

  it("refuses what it does not support instead of pretending", async () => {
    const { fence } = await build({ raft: new MockRaftLeaderElectionPort() });
    await fence.fenceWriteAccess();
    await expect(fence.applyResolutionStrategy("force_replica")).resolves.toBeUndefined();
    await expect(fence.applyResolutionStrategy("rollback_to_checkpoint")).rejects.toThrow(
      "not supported by this store",
    );
    await expect(fence.applyResolutionStrategy("shutdown_safe")).rejects.toThrow("not supported by this store");
    await expect(fence.applyResolutionStrategy("pray" as "force_replica")).rejects.toThrow("Unknown strategy");
  });

  it("works without a split-brain coordinator: failover alone follows the election", () => {
    const raft = new MockRaftLeaderElectionPort({ isElected: true });
    const failover = new FailoverCoordinator({ leaderElection: raft, observer: silentObserver });
    failover.coordinateTransition();
    expect(failover.state).toBe("primary");
    raft.demoteFromLeader();
    failover.coordinateTransition();
    expect(failover.state).toBe("replica");
  });
});

describe("HealthStatePort", () => {
  it("tells whether the node is well, how well, when that was looked at in seconds, and why not", () => {
    const node = { wallMs: 1_633_000_000_500, writeMs: 10, isFull: false };
    const health = new HealthMonitor({
      clock: { wall: () => node.wallMs, monotonic: () => 0 },
      observer: silentObserver,
      sources: [
        diskSpaceSource({ isFull: () => node.isFull }),
        diskLatencySource({ writeMs: () => node.writeMs, electionTimeoutMs: 300 }),
      ],
    });
    expect(isHealthStatePort(health)).toBe(true);
    expect(health.getHealthStatus()).toEqual({ isHealthy: true, level: "healthy", lastCheck: 1_633_000_000.5 });
    node.writeMs = 76;
    node.wallMs += 1_000;
    health.sample();
    expect(health.getHealthStatus()).toEqual({
      isHealthy: true,
      level: "degraded",
      lastCheck: 1_633_000_001.5,
      reason: "disk_slow",
    });
    node.isFull = true;
    expect(health.sample()).toMatchObject({ isHealthy: false, level: "unhealthy", reason: "disk_full" });
    health.updateHealth({ isHealthy: true, level: "healthy", lastCheck: 1_633_000_002 });
    expect(health.getHealthStatus()).toEqual({ isHealthy: true, level: "healthy", lastCheck: 1_633_000_002 });
  });

  it("is told to peers, who hand leadership to nobody that is unhealthy or silent", () => {
    let now = 0;
    const peers = new PeerHealth({ clock: { wall: () => 0, monotonic: () => now }, heartbeatMs: 50 });
    const targets = () => ["node1", "node2", "node3"].map(nodeId).filter((peer) => peers.isTransferTarget(peer));
    expect(targets()).toEqual([]);
    peers.heard(nodeId("node1"), claimedHealth({ health: "unhealthy" }));
    peers.heard(nodeId("node2"), claimedHealth({ health: "degraded" }));
    peers.heard(nodeId("node3"), claimedHealth({}));
    expect(targets()).toEqual(["node2", "node3"]);
    now = 150;
    peers.heard(nodeId("node3"), claimedHealth({}));
    expect(targets()).toEqual(["node2", "node3"]);
    now = 151;
    expect(targets()).toEqual(["node3"]);
  });
});

describe("GuardedDatabase", () => {
  /** A node as an application has it: a real database behind the guard, and the user `ada`, who came by replication. */
  async function application(raft: MockRaftLeaderElectionPort) {
    const { coordinator, failover, clock } = await build({ raft });
    const guard = createSplitBrainGuard({
      coordinator,
      clock,
      primary: { isPrimary: () => failover.state === "primary", primaryHostname: () => "node-0" },
    });
    await guard.start();
    const database = new GuardedDatabase({
      engine: await openNodeSqlite(join(directory, "db.sqlite3")),
      authority: guard,
    });
    database.applyReplicated((tx) => {
      tx.exec("CREATE TABLE user (username TEXT PRIMARY KEY); INSERT INTO user VALUES ('ada')");
    });
    return {
      coordinator,
      create: (username: string) => database.run("INSERT INTO user VALUES (?)", [username]),
      users: () => database.all("SELECT username FROM user ORDER BY username").map((row) => row["username"]),
      close: () => {
        guard.stop();
        database.close();
      },
    };
  }

  it("replica write raises NotPrimary", async () => {
    const { create, users, close } = await application(new MockRaftLeaderElectionPort({ isElected: false }));
    expect(() => create("alice")).toThrow(NotPrimaryError);
    expect(() => create("alice")).toThrow(DatabaseError);
    expect(() => create("alice")).toThrow(expect.objectContaining({ primaryHostname: "node-0" }));
    expect(users()).toEqual(["ada"]);
    close();
  });

  it("split brain raises SplitBrain", async () => {
    const raft = new MockRaftLeaderElectionPort({ isElected: true, isQuorum: true });
    const { coordinator, create, users, close } = await application(raft);
    expect(create("alice")).toBe(1);
    raft.isQuorum = false;
    expect(() => create("bob")).toThrow(SplitBrainError);
    expect(() => create("bob")).toThrow(DatabaseError);
    // Fenced and a replica by now, it still says that the cluster is split, and not whom else to ask.
    await expect(coordinator.checkAndResolveSplitBrain()).resolves.toBe("resolved");
    expect(() => create("bob")).toThrow(SplitBrainError);
    expect(users()).toEqual(["ada", "alice"]);
    close();
  });
});
