import { nodeId, silentObserver, SplitBrainCoordinator, WriteFence } from "faultline/components/split-brain";
import { FsDisk, SystemClock } from "faultline/live";

// The answers of your election: this node leads in epoch 7, and reaches a majority.
const election = { leads: true, epoch: 7, hasQuorum: true };
const disk = await FsDisk.open("data/fence");
const observer = silentObserver;
const mayWrite = (epoch: number): boolean => election.leads && election.hasQuorum && election.epoch === epoch;
const fence = new WriteFence({ id: nodeId("n1"), disk, observer, mayWrite });
await fence.open();
await fence.restoreWriteAccess(7);

const coordinator = new SplitBrainCoordinator({
  detector: {
    hasQuorum: () => election.hasQuorum,
    canCommitWrites: () => election.leads && election.hasQuorum,
    lastHeartbeatFrom: () => 0,
    detectStaleLeadership: () => election.leads && !election.hasQuorum,
  },
  failover: {
    get state(): "primary" | "replica" {
      return election.leads ? "primary" : "replica";
    },
    leaderElection: {
      isLeaderElected: () => election.leads,
      demoteFromLeader: () => void (election.leads = false),
    },
    coordinateTransition: () => undefined,
  },
  resolver: fence,
  clock: new SystemClock(),
  observer,
});
console.log(await coordinator.checkAndResolveSplitBrain(), "writes in epoch", fence.openEpoch);

// The network splits. Call this at each poll, and when a lease is lost.
election.hasQuorum = false;
console.log(await coordinator.checkAndResolveSplitBrain(), "leads", election.leads, "fenced", fence.isFenced);

// Only a newer epoch restores the access, also after a restart.
Object.assign(election, { leads: true, epoch: 8, hasQuorum: true });
await fence.restoreWriteAccess(8);
console.log("writes in epoch", fence.openEpoch);
await disk.close();

// Output:
// healthy writes in epoch 7
// resolved leads false fenced true
// writes in epoch 8
