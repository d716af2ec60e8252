import { type Election, SplitBrainDetector, WriteFence } from "faultline/components/split-brain";

// The answers of your election: this node leads in epoch 7, and reaches a majority.
const node = { leads: true, epoch: 7, hasQuorum: true };
const election: Election = {
  get epoch() {
    return node.epoch;
  },
  isLeaderElected: () => node.leads,
  isQuorumReached: () => node.hasQuorum,
  demoteFromLeader: () => void (node.leads = false),
};
const fence = new WriteFence({ directory: "data/fence" });
const stop = await new SplitBrainDetector({ election }).watch(fence);

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 10));
}
await until(() => fence.openEpoch > 0);
console.log("writes in epoch", fence.pass());

// The network splits.
node.hasQuorum = false;
await until(() => !node.leads);
console.log("fenced", fence.isFenced, "writes in epoch", fence.pass());

// Only a newer epoch opens the fence, also after a restart.
Object.assign(node, { leads: true, epoch: 8, hasQuorum: true });
await until(() => fence.openEpoch > 0);
console.log("writes in epoch", fence.pass());
await stop();

// Output:
// writes in epoch 7
// fenced true writes in epoch undefined
// writes in epoch 8
