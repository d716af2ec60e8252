// Tactics against the way in which a store keeps its files. Each has runs of its own, so that no other fault hides what the disk did.
import type { Scenario } from "../../../lab/scenario/model.ts";
import { pick } from "../../../plans/pick.ts";
import { nameNodes, type Aim, type FaultDefinition, type Fields } from "./faults.ts";
import type { MoveChoices, Tactic } from "./tactic.ts";

/** A server that is alone recovers at once, so more episodes fit into its run. */
const countPowerLosses = (links: number): number => (links === 0 ? 4 : 2);
/** So many files of one member are damaged at once. A store has many, and the shrinker finds the one that matters. */
const DAMAGED_FILES = 3;

const onVictims = ({ victims }: Aim): Fields[] => [nameNodes(victims)];
const ON_DISKS = { needs: "mayEnd", on: "disks" } as const;

/** Several writes then wait for their syncs at once. */
const SLOW_SYNCS: FaultDefinition = {
  ...ON_DISKS,
  kind: "disk-slow",
  family: "power-loss",
  draw: ({ victims, random }) => [{ ...nameNodes(victims), syncBy: pick(random, ["1ms", "5ms", "20ms", "50ms"]) }],
};

/** A cut at any byte is beyond ext4, whose own torn writes come with every power loss. */
const TORN_WRITES: FaultDefinition = {
  ...ON_DISKS,
  kind: "disk-torn-write",
  family: "power-loss",
  fits: (_node, scenario) => scenario.disk.model === "posix",
  draw: onVictims,
};

const FULL: FaultDefinition = { ...ON_DISKS, kind: "disk-full", family: "errors", draw: onVictims };
const FAILING_SYNCS: FaultDefinition = { ...ON_DISKS, kind: "disk-fsync-fails", family: "errors", draw: onVictims };

/** The operator starts a member again that has stopped because of its disk. */
const START: FaultDefinition = {
  ...ON_DISKS,
  kind: "restart",
  family: "errors",
  isMoment: true,
  draw: ({ victims }) => [{ ...nameNodes(victims), how: "start" }],
};

/** One member of three or more is a minority. */
const CORRUPTION = {
  ...ON_DISKS,
  family: "errors",
  fits: (node: string, scenario: Scenario) =>
    scenario.explore?.allow.includes("corruption") === true &&
    scenario.nodeList.groups.some(({ ids }) => ids.includes(node) && ids.length >= 3),
} as const;

const DAMAGE: FaultDefinition = {
  ...CORRUPTION,
  kind: "damage",
  isMoment: true,
  draw: ({ victims, random }) =>
    Array.from({ length: DAMAGED_FILES }, () => ({
      ...nameNodes(victims),
      ...pick<Fields>(random, [
        { kind: "bit-rot", path: "*" },
        { kind: "bit-rot", path: "*" },
        { how: "truncate" },
        { how: "truncate" },
        { how: "remove" },
      ]),
    })),
};

const damageFor = (how: string): FaultDefinition => ({
  ...CORRUPTION,
  kind: "damage",
  draw: ({ victims }) => [{ ...nameNodes(victims), how }],
});

const WIDEN: MoveChoices = { victim: "all", fault: [SLOW_SYNCS, SLOW_SYNCS, TORN_WRITES], length: "equal" };
/** The restart shows which files the member reads again. Many stores make a snapshot when they stop, and their log cannot repair what it covers. */
const LEARN_READS: MoveChoices = { victim: ["follower", "follower", "leader"], fault: "stop", length: "instant" };
/** Wrong data shows when the damaged member leads or serves. */
const DEPOSE: MoveChoices = { trigger: "served", victim: "leader", fault: ["pause", "stop"], length: "longer" };

const OWN_RUNS = { needsSubject: true, countEpisodes: countPowerLosses } as const;
/** In a cluster, a second episode could break the disk of a second member. */
const ONE_BROKEN_DISK = {
  needsSubject: true,
  countEpisodes: (links: number) => (links === 0 ? 3 : 1),
  mayStopVictims: true,
} as const;

/** The steps between a write, its sync, a rename and the sync of the folder (Pillai et al. 2014). */
export const POWER_LOSS_AT_DISK: Tactic = {
  ...OWN_RUNS,
  name: "cut the power at a step of the disk",
  turns: 3,
  moves: [WIDEN, { trigger: "disk-step", victim: ["sender", "sender", "all"], fault: "power-loss", length: "instant" }],
};

/** A kill leaves writes that the next process reads, although they are not durable. */
export const POWER_LOSS_IN_RECOVERY: Tactic = {
  ...OWN_RUNS,
  name: "cut the power while a node recovers its files",
  turns: 2,
  moves: [
    WIDEN,
    { trigger: "disk-step", victim: "sender", fault: ["power-loss", "kill"], length: "instant" },
    { trigger: "disk-recovery", victim: "same", fault: "power-loss", length: "instant" },
  ],
};

export const FULL_DISK: Tactic = {
  ...ONE_BROKEN_DISK,
  name: "fill a disk",
  moves: [
    { trigger: "disk-step", victim: ["sender", "leader"], fault: FULL, length: ["shorter", "equal"] },
    { trigger: "healing", victim: "same", fault: START, length: "instant" },
    { trigger: "served", victim: "same", fault: ["kill", "power-loss"], length: "instant" },
  ],
};

/** Linux keeps the pages of a failed sync in its cache, so their loss shows only after a power loss (Rebello et al. 2020). */
export const FAILED_SYNC: Tactic = {
  ...ONE_BROKEN_DISK,
  name: "fail a sync, and cut the power later",
  turns: 2,
  moves: [
    // The next append saves the last page of a log, but not the one before it.
    {
      trigger: ["sync-across-pages", "sync-across-pages", "disk-step"],
      victim: ["sender", "leader"],
      fault: FAILING_SYNCS,
      length: ["instant", "shorter"],
    },
    { trigger: "healing", victim: "same", fault: START, length: "shorter" },
    { trigger: "served", victim: "same", fault: "power-loss", length: "instant" },
  ],
};

/** One bad copy must not spread to the healthy majority (Ganesan et al. 2017; nats-io/nats-server, issue 7549). */
export const DAMAGED_MEMBER: Tactic = {
  ...ONE_BROKEN_DISK,
  name: "damage the files of one member",
  suitsLeaderless: true,
  moves: [
    LEARN_READS,
    // After a kill, a store checks more of its files than after a stop, and may drop what it cannot read.
    { trigger: "served", victim: "same", fault: ["kill", "kill", "stop"], length: "shorter" },
    { trigger: "during", victim: "same", fault: DAMAGE, length: "shorter" },
    DEPOSE,
  ],
};

/** The older copy is back when the damage ends, and reads fail only while it lasts. So the member restarts at both moments. */
export const STALE_OR_UNREADABLE_FILE: Tactic = {
  ...ONE_BROKEN_DISK,
  name: "give one member an old or unreadable file",
  suitsLeaderless: true,
  turns: 2,
  moves: [
    LEARN_READS,
    { trigger: "served", victim: "same", fault: "kill", length: "instant" },
    { trigger: "now", victim: "same", fault: [damageFor("restore"), damageFor("unreadable")], length: "longer" },
    { trigger: "healing", victim: "same", fault: "kill", length: "instant" },
    { trigger: "healing", victim: "same", fault: START, length: "instant" },
    DEPOSE,
  ],
};
