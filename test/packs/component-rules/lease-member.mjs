// n1 leads first, under a lease that n2's answers renew. n2 takes over after a second of silence. Nobody calls `fence.pass()`.
import { createSocket } from "node:dgram";
import { SplitBrainDetector, WriteFence } from "faultline/components/split-brain";

const { ID, LEASE_MS, GATE } = process.env;
const isFirst = ID === "n1";
const socket = createSocket("udp4").on("error", () => {});
let leads = isFirst;
let renewedAt = Date.now();
let heardAt = performance.now();

socket.bind(7000).on("message", (_, from) => {
  renewedAt = Date.now();
  heardAt = performance.now();
  if (!leads) socket.send("ok", 7000, from.address);
});
setInterval(() => {
  if (isFirst && leads) socket.send("beat", 7000, "n2", () => {});
  if (!isFirst && performance.now() - heardAt > 1000) leads = true;
}, 50);

const election = {
  epoch: isFirst ? 1 : 2,
  isLeaderElected: () => leads,
  isQuorumReached: () => !isFirst || Date.now() < renewedAt + Number(LEASE_MS),
  demoteFromLeader: () => void (leads = false),
};
const mayWrite = () => GATE !== "own" || !isFirst || performance.now() - heardAt < 600;
await new SplitBrainDetector({ election }).watch(new WriteFence({ mayWrite }));
