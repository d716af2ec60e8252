import { nodeId, RaftNode, silentObserver, type ProposalOutcome } from "faultline/components/raft";
import { FsDisk, SystemClock, SystemRandom, SystemTimers } from "faultline/live";

const timers = new SystemTimers();
const disk = await FsDisk.open("data/raft");
const raft = new RaftNode({
  // A group of one. Other members are in `peers`, and `send` passes them messages for their `receive`.
  id: nodeId("n1"),
  peers: [],
  send: () => undefined,
  clock: new SystemClock(),
  timers,
  random: new SystemRandom(),
  disk,
  observer: silentObserver,
  config: { electionTimeoutMs: 300, heartbeatMs: 50 },
  // The state machine receives each committed command once, in the same order on every member.
  apply: ({ command }) => {
    console.log("applied", command);
    return { result: "done", hasEffect: true };
  },
});
await raft.open();
while (!raft.hasLease) await new Promise((resolve) => setTimeout(resolve, 10));
const outcome = await new Promise<ProposalOutcome>((done) =>
  raft.propose({ command: "open the till", client: "cashier-1", seq: 1 }, done),
);
console.log(outcome.status);
timers.close();
await disk.close();

// Output:
// applied open the till
// committed
