// The tables of a cluster's tactics. Their order and their conditions come from the search itself, and their words from this file.
import { table } from "./schema-tables.mjs";

const OF_DISKS = "See [Disks](disks.md#in-a-search).";

const FAULTS = {
  "cut off the leader":
    "The leader is cut from its peers until they have replaced it. In a group of five it may keep one follower.",
  "cut the leader's power after an acknowledgement": "It loses power just after it has answered a write.",
  "cut the power of all nodes after an acknowledgement": "The same hits a majority, or all members.",
  "pause the leader": "It stops at one of its steps, and goes on after it was replaced.",
  "let a follower fall behind, and lose the leader":
    "The leader goes at the moment when a follower returns from a cut or a power loss.",
  "cut off the leader, and step clocks": "The leader's clock goes back during its cut.",
  "step clocks": "One clock or all of them jump, and later jump back.",
  "end a node within a broadcast":
    "A node is killed or loses power after it has sent a message to one peer, and before it sends it to the next.",
  "cut some links, or one direction":
    "A node loses some of its peers, cannot send, cannot receive, or reaches the others only over a bridge.",
  "deliver messages late": "A node's messages are held back or delayed, or its connections are reset.",
  "lose, repeat and delay messages": "The links between members are bad for a while. Only datagrams arrive twice.",
  "ask a member that is cut off to remove the others":
    "The command `operator.leave.exec` runs on the leader for each other member, just after a cut. A correct system refuses it, or never commits it.",
  "cut the leader from its coordinator and one follower":
    "The leader keeps its clients and its other followers, and the follower that it loses may be promoted.",
  "send a burst of writes to a leader that is cut off":
    "The leader gets 200 writes that it cannot commit. The clients then stay quiet, so that its log is still the longest when it returns.",
  "restart a majority after several elections":
    "The followers restart while the leader stays away. When it returns, they restart again, and one of them is cut off.",
  "hold messages across a failover":
    "A follower's messages to the leader are held, among them a repeated request and a late answer. The leader is paused until a successor has served writes. It then gets new requests of clients, and the old messages, before any news of that successor.",
  "end a node at one of its steps": "The sender or the receiver of a step ends before or after it.",
  "cut off the leader while the others restart":
    "The leader goes just after an acknowledgement, or loses some of its links. Its followers restart at that moment, or when they react.",
  "outlast a snapshot or a compaction":
    "A follower stays away during a burst of writes, and for longer than the members took between two rare changes of their files.",
  "strike again during a failover or a recovery":
    "A node goes, and a second fault hits a node that reacts to that, or to its return.",
  "cut off a node, and then end it": "A node ends with writes that no other node has received.",
  "cut off a node at one of its steps":
    "The sender or the receiver of a step loses some or all of its links at that step.",
  "lose one leader after another":
    "Three leaders go in a row, each as soon as it has won or taken over. That includes Figure 8 of the Raft paper.",
  "cut each set of the leader's links in turn":
    "A leader with three links loses each of their seven sets, one after another and in a random order.",
  "step a clock across a restart or a failover":
    "A node ends, is paused or is cut off, and its own clock or those of its peers are wrong afterwards.",
  "let links flap": "A node is cut off again and again, sometimes for long enough to be replaced.",
  "keep a node away for long":
    "A node stays away for 5 s to 12 s, or for longer than the longest timer of the program.",
  "cut the power during the bootstrap":
    "Members lose power before the files of their first boot have reached the disks. Its finding says so.",
  "two random moves":
    "Each move draws its moment, its victim, its fault and its length from those of the other tactics.",
  "four random moves": "The same with four moves.",
  "add a member, and cut links": "A spare node joins, and the larger cluster is then partitioned.",
  "remove a member": "The leader or a follower leaves.",
  "change the members while the leader is cut off": "The command goes to that leader, or to another member.",
  "cut the power within a change of members": "One node, a majority or all nodes end at a step of the change.",
  "let a removed member return": "It starts again with its old disk, and a further fault follows.",
  "replace a member that has fallen behind": "A node joins. A member then leaves while a follower is away.",
  "run an operation, and end a node within it": "The command is one of the other entries of `operator`.",
  "upgrade all members in turn": "The leader comes last. Members without files are only upgraded singly.",
  "upgrade a member, and strike while versions differ":
    "A node ends or is cut off while one member has the next version.",
  "upgrade all members at once": "They all stop, so that only their files carry the data to the next version.",
  "upgrade all members while links are cut": "A partition begins during the rolling upgrade.",
  "damage the files of one member": OF_DISKS,
  "give one member an old or unreadable file": OF_DISKS,
  "cut the power at a step of the disk": OF_DISKS,
  "fail a sync, and cut the power later": OF_DISKS,
  "cut the power while a node recovers its files": OF_DISKS,
  "fill a disk": OF_DISKS,
};

const CONDITIONS = { needsSubject: "subject", needsFailover: "failover", needsCoordinator: "coordinator" };

/** @throws for a tactic without words, and for words without a tactic. */
export async function formatTactics() {
  const { TACTIC_ROWS } = await import("../../dist/search/strategies/nemesis/tactics.js");
  const all = [...new Set(TACTIC_ROWS.flat())];
  const names = all.map(({ name }) => name);
  const odd = names.find((name) => !(name in FAULTS)) ?? Object.keys(FAULTS).find((name) => !names.includes(name));
  if (odd !== undefined)
    throw new Error(`scripts/reference/tactics.mjs: "${odd}" must be both a tactic and a key of FAULTS.`);
  const name = (tactic) =>
    (TACTIC_ROWS.some((row) => row.indexOf(tactic) > 0) ? "+ " : "") + (tactic.title ?? tactic.name);
  const conditions = (tactic) => Object.keys(CONDITIONS).flatMap((key) => (tactic[key] ? CONDITIONS[key] : []));
  return {
    tactics: table(
      ["tactic", "faults", "needs"],
      all
        .filter(({ isOperation }) => !isOperation)
        .map((tactic) => [name(tactic), FAULTS[tactic.name], conditions(tactic).join(", ") || "–"]),
    ),
    operations: table(
      ["tactic", "faults"],
      all.filter(({ isOperation }) => isOperation).map((tactic) => [name(tactic), FAULTS[tactic.name]]),
    ),
  };
}
