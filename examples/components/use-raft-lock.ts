import { LockTable, nodeId, proposeLock, RaftLock, RaftNode, silentObserver } from "faultline/components/raft";
import { FsDisk, SystemClock, SystemRandom, SystemTimers, TcpTransport } from "faultline/live";

// Three members in one process; in production, each has its own machine.
const ids = ["n1", "n2", "n3"].map(nodeId);
const timers = new SystemTimers();
const ports = { clock: new SystemClock(), timers, random: new SystemRandom(), observer: silentObserver };
const nets = await Promise.all(ids.map((id) => TcpTransport.listen({ id, listen: "127.0.0.1:0" })));
for (const from of nets) for (const to of nets) if (from !== to) from.setAddress(to.id, to.address);

const members = await Promise.all(
  nets.map(async (net) => {
    const disk = await FsDisk.open(`data/raft-lock/${net.id}`);
    const table = new LockTable(ports);
    const raft = new RaftNode({
      ...ports,
      id: net.id,
      peers: ids.filter((id) => id !== net.id),
      disk,
      send: (to, message) => net.send(to, message),
      apply: (entry) => table.apply(entry),
    });
    net.subscribe((from, message) => raft.receive(from, message));
    await raft.open();
    return { raft, table, disk };
  }),
);

// A program forwards requests to the leader, which is in the same process here.
const leader = () => members.find(({ raft }) => raft.isLeader) ?? members[0]!;
const lock = new RaftLock({ ...ports, propose: (request) => proposeLock(leader(), request) });

// Before the first election nothing is granted: this waits as for a busy lock.
const first = await lock.acquire("nightly-report", { waitMs: 20_000 });
console.log("first", first.outcome, "other", (await lock.acquire("nightly-report")).outcome);
if (first.outcome === "granted") console.log(await first.lock.release());

timers.close();
for (const part of [...nets, ...members.map(({ disk }) => disk)]) await part.close();

// Output:
// first granted other busy
// released
