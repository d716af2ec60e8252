// Tactics against a replicated log. Each follows a published bug, which random faults seldom reach.
import type { Micros } from "../../../trace/record.ts";
import { pick } from "../../../plans/pick.ts";
import { BURST_AND_QUIET, listLinks, WRITE_BURST, type Aim, type DrawnFault, type FaultDefinition } from "./faults.ts";
import type { MoveChoices, Tactic } from "./tactic.ts";

const MS: Micros = 1_000;
/** Time for a follower to answer the messages that were held from it. */
const ANSWER: Micros = 50 * MS;
/** The clients need this time to reach a leader that has resumed, because TCP repeats a lost SYN after a second. */
const RECONNECT: Micros = 1_000 * MS;

/** Just after a failover the leader is uncertain, so each member has its turn. */
const PAUSE_NEXT: MoveChoices = { trigger: "healing", victim: "next", fault: "pause", length: "equal" };

/**
 * A node that does not store its term begins again with a low one. The followers then commit entries in that term, while the leader
 * is away with a log that ends in a high term. It wins the next election, and overwrites them (PySyncObj, pull request 202).
 */
export const MAJORITY_RESTART: Tactic = {
  name: "restart a majority after several elections",
  needsSubject: true,
  countEpisodes: () => 1,
  moves: [
    { victim: "leader", fault: "pause", length: "equal" },
    PAUSE_NEXT,
    PAUSE_NEXT,
    PAUSE_NEXT,
    { trigger: "served", victim: "followers", fault: "kill", length: "instant" },
    { trigger: "now", victim: "leader", fault: "kill", length: "longest" },
    { trigger: "healing", victim: "others", fault: "kill", length: "instant" },
    { trigger: "healing", victim: "one-of-same", fault: "cut-from-peers", length: "longer" },
  ],
};

/**
 * The old leader returns with a log that is longer than the new one, and wrong. More load would soon let the new log overtake it, so
 * the clients stay quiet (hashicorp/raft, issue 697).
 */
export const BURST_TO_OLD_LEADER: Tactic = {
  name: "send a burst of writes to a leader that is cut off",
  needsSubject: true,
  countEpisodes: () => 1,
  moves: [
    { victim: "leader", fault: "cut-from-peers", length: "longest" },
    { trigger: "now", victim: "same", fault: BURST_AND_QUIET, length: "longest" },
  ],
};

/**
 * Its victim is the leader, which is paused for the length of the move.
 *
 *   leader → follower   ──held──┤                               the follower repeats its request, and answers late
 *   follower → leader      ├────────────── held ─────────┤      both arrive among the new requests
 *   leader                       ├──── paused ────┤             the others elect a successor, and serve writes
 *   clients → leader             ├─── dropped ────reset         no request waits for it, so its first ones are new
 *   peers → leader               ├────────── dropped ───────┤   no news of the successor arrives
 */
const HOLD_ACROSS_PAUSE: FaultDefinition = {
  kind: "pause",
  family: "pauses",
  needs: "mayStall",
  on: "links",
  includes: ["hold", "reset"],
  draw: drawHoldAcrossPause,
};

function drawHoldAcrossPause(aim: Aim): DrawnFault[] {
  const { victims, followers, others, callers, receiver = "", length, failover, random } = aim;
  if (followers.length === 0) return [];
  const follower = [followers.includes(receiver) ? receiver : pick(random, followers)];
  // It must outlast the follower's patience with a request, but not that with its leader.
  const silence = Math.ceil((failover * random.integer(35, 60)) / (100 * MS)) * MS;
  const heldFrom = Math.ceil(silence / (3 * MS)) * MS;
  const pausedAt = silence + ANSWER;
  const resumedAt = pausedAt + length;
  const releasedAt = resumedAt + Math.min(RECONNECT, Math.ceil((0.7 * failover) / MS) * MS);
  const ofClients: DrawnFault[] = [
    { kind: "blackhole", links: listLinks(callers, victims), timing: [pausedAt, length] },
    { kind: "reset", links: listLinks(callers, victims), timing: [resumedAt - 10 * MS, 0] },
  ];
  return [
    { kind: "hold", links: listLinks(victims, follower), timing: [0, silence] },
    { kind: "hold", links: listLinks(follower, victims), timing: [heldFrom, releasedAt - heldFrom] },
    { kind: "blackhole", links: listLinks(others, victims), timing: [pausedAt, releasedAt + 4 * ANSWER - pausedAt] },
    { node: victims[0] ?? "", timing: [pausedAt, length] },
    ...(callers.length === 0 ? [] : ofClients),
  ];
}

/** A deposed leader may take an old message for the confirmation of a new request (etcd, issue 20418). */
export const HOLD_ACROSS_FAILOVER: Tactic = {
  name: "hold messages across a failover",
  needsSubject: true,
  needsFailover: true,
  awaitsVictims: true,
  countEpisodes: () => 4,
  moves: [{ trigger: "follower-read", victim: "leader", fault: HOLD_ACROSS_PAUSE, length: "first-writes" }],
};

/** The burst fills a log that is compacted by its length, and the absence outlasts one that is compacted by a timer. */
export const OUTLAST_SNAPSHOT: Tactic = {
  name: "outlast a snapshot or a compaction",
  needsSubject: true,
  moves: [
    { victim: "follower", fault: ["cut-from-peers", "kill"], length: "compaction" },
    { trigger: "now", victim: "leader", fault: WRITE_BURST, length: "instant" },
  ],
};
