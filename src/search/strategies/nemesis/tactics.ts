// The table of the nemesis's tactics. Stored seeds depend on the rows that fit their scenario, and on the order of those.
import * as disks from "./disk-tactics.ts";
import type { MoveFault } from "./faults.ts";
import { BURST_TO_OLD_LEADER, HOLD_ACROSS_FAILOVER, MAJORITY_RESTART, OUTLAST_SNAPSHOT } from "./log-tactics.ts";
import { OPERATOR_TACTICS, REMOVALS_WITHOUT_MAJORITY } from "./operator-tactics.ts";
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

/**
 * The runs of a search take these rows in turn. A simple tactic of each family comes first, then those that aim at one kind of bug,
 * and then the variations. The tactics of a list share one run, and so one boot of the cluster.
 */
// prettier-ignore
const ROWS: readonly (Tactic | readonly Tactic[])[] = [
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
  [
    { name: "cut off the leader, and step clocks", turns: 3, moves: [
      { victim: "leader", fault: ["cut", "minority"], length: "longer" },
      { trigger: "now", victim: "same", fault: "clock-back", length: "as-before" },
    ] },
    { name: "step clocks", moves: [
      { trigger: "step", victim: ["leader", "any", "sender"], fault: ["clock-back", "clock-forward", "clocks-apart"], length: ["equal", "longer"] },
    ] },
  ],
  { name: "end a node within a broadcast", suitsLeaderless: true, moves: [
    { trigger: "broadcast", victim: "sender", fault: ENDS, length: [...BRIEF, "longer"] },
  ] },
  [
    { name: "cut some links, or one direction", turns: 2, moves: [
      { victim: ["leader", "leader", "follower"], fault: ODD_CUTS, length: ["equal", "longer", "longer"] },
    ] },
    { name: "deliver messages late", moves: [
      { trigger: "step", victim: ["sender", "sender", "leader"], fault: ["hold", "hold", "delay", "reset"], length: ["shorter", "equal", "longer"] },
    ] },
  ],
  { name: "lose, repeat and delay messages", suitsLeaderless: true, turns: 2, moves: [
    { victim: ["all", "all", "leader"], fault: ["loss", "loss", "jitter"], length: "longer" },
    { trigger: "now", victim: "same", fault: ["duplicates", "jitter"], length: "longer" },
  ] },
  disks.POWER_LOSS_AT_DISK,

  REMOVALS_WITHOUT_MAJORITY,
  // The coordinator may promote the very follower that has missed the leader's last writes.
  { name: "cut the leader from its coordinator and one follower", turns: 2, needsSubject: true, needsCoordinator: true, countEpisodes: () => 2, moves: [
    { victim: "leader", fault: "cut-from-coordinator", length: "longer" },
  ] },
  BURST_TO_OLD_LEADER,
  MAJORITY_RESTART,
  HOLD_ACROSS_FAILOVER,
  { name: "end a node at one of its steps", suitsLeaderless: true, turns: 3, moves: [
    { trigger: "step", victim: ["sender", "receiver"], fault: ENDS, length: BRIEF },
  ] },
  [
    { name: "cut off the leader while the others restart", moves: [
      { trigger: "acknowledgement", victim: "leader", fault: [...REMOVALS, "cut-from-some"], length: "longer" },
      { trigger: ["now", "now", "reaction"], victim: ["followers", "followers", "follower"], fault: ENDS, length: "instant" },
    ] },
    OUTLAST_SNAPSHOT,
  ],
  disks.FAILED_SYNC,
  [
    { name: "strike again during a failover or a recovery", title: "inject a second fault during a failover or a recovery", turns: 3, moves: [
      { trigger: ["step", "during"], victim: ["leader", "leader", "follower", "sender"], fault: REMOVALS, length: ["shorter", "longer", "longer"] },
      { trigger: ["reaction", "recovery"], victim: ["sender", "sender", "receiver", "same"], fault: [...ENDS, "cut", "hold", "pause"], length: ANY_LENGTH },
    ] },
    { name: "cut off a node, and then end it", moves: [
      { victim: ["leader", "leader", "any"], fault: ["cut", "mute", "cut-from-some"], length: ["shorter", "equal"] },
      { trigger: ["during", "healing"], victim: "same", fault: ENDS, length: ["instant", "longer", "longer"] },
    ] },
  ],
  HOLD_ACROSS_FAILOVER,

  { name: "cut off a node at one of its steps", suitsLeaderless: true, turns: 2, moves: [
    { trigger: ["step", "broadcast"], victim: ["sender", "sender", "receiver"], fault: ["cut", "mute", "cut-from-some"], length: ["instant", "shorter", "equal"] },
  ] },
  // With a cut at the second election, this is Figure 8 of the Raft paper: two leaders in a row keep entries that no majority has.
  { name: "lose one leader after another", turns: 2, moves: [
    { victim: "leader", fault: ["cut", "minority", "cut-from-some", "power-loss"], length: ["equal", "longer"] },
    { trigger: ["election", "election", "takeover", "healing"], victim: "sender", fault: [...REMOVALS, "mute"], length: ["equal", "longer"] },
    { trigger: ["takeover", "healing"], victim: "leader", fault: REMOVALS, length: ["equal", "longer"] },
  ] },
  disks.POWER_LOSS_IN_RECOVERY,
  { name: "cut each set of the leader's links in turn", turns: 2, needsSubject: true, countEpisodes: (links) => Math.min(LINK_SETS_IN_RUN, (1 << Math.min(links, LINK_SETS_IN_RUN)) - 1), moves: [
    { victim: "leader", fault: "cut-next-set", length: "longer" },
  ] },
  [
    { name: "step a clock across a restart or a failover", turns: 2, moves: [
      { victim: ["leader", "leader", "any"], fault: [...ENDS, "pause", "cut"], length: ["instant", "longer", "longer"] },
      { trigger: "now", victim: ["same", "other"], fault: ["clock-back", "clock-back", "clock-forward", "clocks-apart"], length: ["longer", "longest"] },
    ] },
    { name: "let links flap", moves: [
      { victim: ["leader", "follower"], fault: "flap", length: "longest" },
    ] },
  ],
  { name: "keep a node away for long", moves: [
    { victim: ["follower", "any"], fault: ["cut", "cut", "power-loss", "pause"], length: "longest" },
  ] },
  disks.FULL_DISK,
  { name: "cut the power during the bootstrap", needsSubject: true, isAtBootstrap: true, excludesOperations: true, countEpisodes: () => 1, moves: [
    { trigger: "acknowledgement", victim: ["all", "all", "majority", "any"], fault: "power-loss", length: BRIEF },
  ] },
  { name: "two random moves", turns: 3, moves: [ANY_MOVE, ANY_MOVE] },
  { name: "four random moves", turns: 2, moves: [ANY_MOVE, ANY_MOVE, ANY_MOVE, ANY_MOVE] },
  ...OPERATOR_TACTICS,
];

/** The tactics of each row. */
export const TACTIC_ROWS: readonly (readonly Tactic[])[] = ROWS.map((row) => [row].flat());

/** The words for a tactic in summaries and reports. */
export function describeTactic(name: string): string {
  return TACTIC_ROWS.flat().find((tactic) => tactic.name === name)?.title ?? name;
}

/** The names of today's tactics, and then those that only a stored search of an earlier release has. */
export function listTacticNames(stored: readonly string[]): string[] {
  return [...new Set([...TACTIC_ROWS.flat().map(({ name }) => name), ...stored])];
}
