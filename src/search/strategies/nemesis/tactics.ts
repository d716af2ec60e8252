// The table of the nemesis's tactics. Stored seeds depend on the rows that fit their scenario, and on the order of those.
import * as disks from "./disk-tactics.ts";
import type { MoveFault } from "./faults.ts";
import { BURST_TO_OLD_LEADER, MAJORITY_RESTART, OUTLAST_SNAPSHOT, UNEVEN_LOGS } from "./log-tactics.ts";
import { OPERATOR_TACTICS } from "./operator-tactics.ts";
import type { Length, MoveChoices, Tactic } from "./tactic.ts";

/** All the sets of three links. A member with more links gets the next sets in the next run of that tactic. */
const LINK_SETS_IN_RUN = 7;

const ENDS: readonly MoveFault[] = ["power-loss", "power-loss", "kill"];
const REMOVALS: readonly MoveFault[] = ["cut", "minority", "power-loss", "kill"];
const ODD_CUTS: readonly MoveFault[] = ["cut-from-some", "cut-from-some", "deaf", "mute", "bridge", "minority"];
const BRIEF: readonly Length[] = ["instant", "instant", "shorter"];
const ANY_LENGTH: readonly Length[] = ["instant", "shorter", "equal", "longer"];

const ANY_MOVE: MoveChoices = {
  trigger: [
    "now",
    "during",
    "during",
    "healing",
    "acknowledgement",
    "broadcast",
    "step",
    "reaction",
    "reaction",
    "recovery",
    "takeover",
  ],
  victim: [
    "leader",
    "leader",
    "follower",
    "followers",
    "majority",
    "any",
    "same",
    "same",
    "other",
    "sender",
    "sender",
    "receiver",
  ],
  fault: [
    ...ENDS,
    ...ENDS,
    ...ODD_CUTS,
    "cut",
    "cut",
    "cut",
    "flap",
    "pause",
    "pause",
    "stop",
    "hold",
    "delay",
    "loss",
    "duplicates",
    "reset",
    "clock-back",
    "clock-forward",
    "clocks-apart",
    "stuck-disk",
  ],
  length: ANY_LENGTH,
};

/** The first runs of a search take these in order, so the list begins with what a person would try first. */
// prettier-ignore
export const TACTICS: readonly Tactic[] = [
  // These fit only where the scenario asks for them, and then come first. Each run damages other files.
  ...Array<Tactic>(4).fill(disks.DAMAGED_MEMBER),
  disks.STALE_OR_UNREADABLE_FILE,
  { name: "cut off the leader", suitsLeaderless: true, moves: [
    { victim: "leader", fault: ["cut", "minority"], length: "longer" },
  ] },
  { name: "cut the leader's power after an acknowledgement", moves: [
    { trigger: "acknowledgement", victim: "leader", fault: "power-loss", length: ["instant", "instant", "longer"] },
  ] },
  { name: "cut the power of all nodes after an acknowledgement", suitsLeaderless: true, moves: [
    { trigger: "acknowledgement", victim: ["all", "all", "majority"], fault: "power-loss", length: BRIEF },
  ] },
  { name: "pause the leader", moves: [
    { trigger: "step", victim: ["leader", "sender"], fault: "pause", length: "longer" },
  ] },
  { name: "let a follower fall behind, and lose the leader", moves: [
    { victim: "follower", fault: ["cut", "cut", "deaf", "power-loss"], length: ["shorter", "shorter", "equal", "longer"] },
    { trigger: "healing", victim: "leader", fault: REMOVALS, length: "longer" },
  ] },
  { name: "cut off the leader, and step clocks", moves: [
    { victim: "leader", fault: ["cut", "cut", "minority", "pause"], length: "longer" },
    { trigger: "now", victim: "same", fault: ["clock-back", "clocks-apart"], length: "longer" },
  ] },
  { name: "end a node within a broadcast", suitsLeaderless: true, moves: [
    { trigger: "broadcast", victim: "sender", fault: ENDS, length: [...BRIEF, "longer"] },
  ] },
  { name: "cut some links, or one direction", turns: 2, moves: [
    { victim: ["leader", "leader", "follower"], fault: ODD_CUTS, length: ["equal", "longer", "longer"] },
  ] },
  { name: "lose, repeat and delay messages", suitsLeaderless: true, moves: [
    { victim: ["all", "all", "leader"], fault: ["loss", "loss", "jitter"], length: "longer" },
    { trigger: "now", victim: "same", fault: ["duplicates", "jitter"], length: "longer" },
  ] },
  { name: "cut off the leader while the others restart", moves: [
    { trigger: "acknowledgement", victim: "leader", fault: REMOVALS, length: "longer" },
    { trigger: "now", victim: ["followers", "followers", "follower"], fault: ENDS, length: "instant" },
  ] },
  { name: "end a node at one of its steps", suitsLeaderless: true, turns: 3, moves: [
    { trigger: "step", victim: ["sender", "receiver"], fault: ENDS, length: BRIEF },
  ] },
  BURST_TO_OLD_LEADER,
  MAJORITY_RESTART,
  // The coordinator may promote the very follower that has missed the leader's last writes.
  { name: "cut the leader from its coordinator and one follower", turns: 2, needsSubject: true, needsCoordinator: true, countEpisodes: () => 2, moves: [
    { victim: "leader", fault: "cut-from-coordinator", length: "longer" },
  ] },
  { name: "cut each set of the leader's links in turn", turns: 2, needsSubject: true, countEpisodes: (links) => Math.min(LINK_SETS_IN_RUN, (1 << Math.min(links, LINK_SETS_IN_RUN)) - 1), moves: [
    { victim: "leader", fault: "cut-next-set", length: "longer" },
  ] },
  { name: "cut off a node at one of its steps", suitsLeaderless: true, turns: 2, moves: [
    { trigger: ["step", "broadcast"], victim: ["sender", "sender", "receiver"], fault: ["cut", "mute", "cut-from-some"], length: ["instant", "shorter", "equal"] },
  ] },
  { name: "keep a node away for long", moves: [
    { victim: ["follower", "any"], fault: ["cut", "cut", "power-loss", "pause"], length: "longest" },
  ] },
  UNEVEN_LOGS,
  OUTLAST_SNAPSHOT,
  { name: "strike again during the failover", turns: 2, moves: [
    { victim: "leader", fault: REMOVALS, length: "longer" },
    { trigger: "reaction", victim: ["sender", "receiver"], fault: [...ENDS, "cut", "hold", "pause"], length: ANY_LENGTH },
  ] },
  { name: "cut off a node, and then end it", moves: [
    { victim: ["leader", "leader", "any"], fault: ["cut", "mute", "cut-from-some"], length: ["shorter", "equal"] },
    { trigger: ["during", "healing"], victim: "same", fault: ENDS, length: ["instant", "longer", "longer"] },
  ] },
  { name: "lose one leader after another", moves: [
    { victim: "leader", fault: ["cut", "cut", "cut-from-some", "power-loss"], length: ["equal", "longer"] },
    { trigger: ["takeover", "healing"], victim: "leader", fault: REMOVALS, length: ["equal", "longer"] },
    { trigger: ["takeover", "healing"], victim: "leader", fault: REMOVALS, length: ["equal", "longer"] },
  ] },
  { name: "deliver messages late", moves: [
    { trigger: "step", victim: ["sender", "sender", "leader"], fault: ["hold", "hold", "delay", "reset"], length: ["shorter", "equal", "longer"] },
  ] },
  { name: "strike again during a recovery", turns: 2, moves: [
    { trigger: ["step", "during"], victim: ["follower", "any", "sender"], fault: REMOVALS, length: ["shorter", "longer", "longer"] },
    { trigger: "recovery", victim: ["sender", "receiver", "same", "leader"], fault: [...ENDS, "cut"], length: ANY_LENGTH },
  ] },
  { name: "step a clock across a restart or a failover", moves: [
    { victim: ["leader", "any"], fault: ENDS, length: ["instant", "longer"] },
    { trigger: "now", victim: ["same", "other"], fault: ["clock-back", "clock-back", "clock-forward"], length: ["longer", "longest"] },
  ] },
  { name: "step clocks", moves: [
    { trigger: "step", victim: ["leader", "any", "sender"], fault: ["clock-back", "clock-forward", "clocks-apart"], length: ["equal", "longer"] },
  ] },
  { name: "let links flap", moves: [
    { victim: ["leader", "follower"], fault: "flap", length: "longest" },
  ] },
  { name: "restart a node while some links are cut", moves: [
    { victim: ["leader", "follower"], fault: ["cut-from-some", "cut", "deaf"], length: ["equal", "longer"] },
    { trigger: ["during", "acknowledgement", "reaction"], victim: ["other", "other", "followers"], fault: ENDS, length: "instant" },
  ] },
  ...OPERATOR_TACTICS,
  { name: "two random moves", turns: 3, moves: [ANY_MOVE, ANY_MOVE] },
  { name: "four random moves", turns: 2, moves: [ANY_MOVE, ANY_MOVE, ANY_MOVE, ANY_MOVE] },
  { name: "cut the power during the bootstrap", needsSubject: true, isAtBootstrap: true, countEpisodes: () => 1, moves: [
    { trigger: "acknowledgement", victim: ["all", "all", "majority", "any"], fault: "power-loss", length: BRIEF },
  ] },
  disks.POWER_LOSS_AT_DISK,
  disks.FAILED_SYNC,
  disks.POWER_LOSS_IN_RECOVERY,
  disks.FULL_DISK,
];
