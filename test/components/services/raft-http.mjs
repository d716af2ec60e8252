// Raft over HTTP, with long timeouts and ids that are not the names of the nodes. The leader writes through two fences.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { RaftNode } from "faultline/components/raft";
import { SplitBrainDetector, WriteFence } from "faultline/components/split-brain";
import { write } from "./client.mjs";

const { ID, PEERS, MISUSE, IS_FOUNDER } = process.env;
const toId = (host) => `member-${host}`;
const raft = new RaftNode({
  id: toId(ID),
  peers: PEERS.split(",").map(toId),
  hasLostDisk: IS_FOUNDER === undefined ? undefined : false,
  config: { electionTimeoutMs: 1100, heartbeatMs: 270 },
  apply: () => ({ result: null, hasEffect: true }),
  send(to, message) {
    const request = {
      method: "POST",
      body: JSON.stringify({ from: raft.id, message }),
      signal: AbortSignal.timeout(500),
    };
    fetch(`http://${to.replace("member-", "")}/raft`, request)
      .then((response) => response.arrayBuffer())
      .catch(() => {});
  },
});
await raft.open();
createServer(async (request, response) => {
  const body = await json(request).catch(() => undefined);
  response.end();
  if (body !== undefined && MISUSE !== "ignores-messages") raft.receive(body.from, body.message);
}).listen(80);

const detector = new SplitBrainDetector({ election: raft });
for (const name of ["orders", "refunds"]) {
  const fence = new WriteFence({ name });
  let epoch;
  if (MISUSE === "fence-without-detector") {
    await fence.open();
    raft.onChange(
      () => raft.hasLease && fence.openEpoch !== raft.term && fence.restoreWriteAccess(raft.term).catch(() => {}),
    );
  } else await detector.watch(fence);
  setInterval(() => {
    epoch = fence.pass() ?? (MISUSE === "keeps-epoch" ? epoch : undefined);
    if (epoch === undefined) return;
    raft.propose({ command: name, client: "", seq: 0 }, () => {});
    void write(name, epoch);
  }, 450);
}
