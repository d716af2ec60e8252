// An election of the program's own: a lease that the store grants over HTTP.
import { setTimeout as sleep } from "node:timers/promises";
import { SplitBrainDetector, WriteFence } from "faultline/components/split-brain";
import { post, write } from "./client.mjs";

const { ID, MISUSE } = process.env;
let leads = false;
let answeredUntil = 0;

const election = {
  epoch: 0,
  isLeaderElected: () => leads,
  isQuorumReached: () => MISUSE === "always-quorum" || performance.now() < answeredUntil,
  demoteFromLeader() {
    if (MISUSE !== "never-demotes") leads = false;
  },
};
const fence = new WriteFence();
await new SplitBrainDetector({ election }).watch(fence);

setInterval(() => {
  const epoch = fence.pass();
  if (epoch !== undefined) void write("", epoch);
}, 300);

for (; ; await sleep(400)) {
  const askedAt = performance.now();
  const answer = await post("/lease", { holder: ID, epoch: leads ? election.epoch : 0 }).catch(() => undefined);
  if (answer === undefined) continue;
  leads = answer.status === 200;
  election.epoch = answer.epoch ?? 0;
  answeredUntil = askedAt + 0.9 * (answer.leaseMs ?? 1500);
}
