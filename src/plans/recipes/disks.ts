// Recipes against the way in which a store keeps its files.
import type { Draft } from "../../lab/pack/incident.ts";
import type { Site } from "../../survey/survey.ts";
import { formatMs, nameNodes } from "../draw.ts";
import type { FaultRef } from "../fault-list.ts";
import { POWER_LOSS_OF_ALL } from "./absences.ts";
import type { Cast } from "./cast.ts";
import { listAll } from "./complications.ts";
import type { Episode, Fields, Recipe, Way } from "./episode.ts";
import { isSubject } from "./logs.ts";
import { SECOND } from "../../text/units.ts";

/** So many files of one member are damaged at once. A store has many, and the shrinker finds the one that matters. */
const DAMAGED_FILES = 3;

function listDiskSites({ survey, durable }: Cast, operation = ""): Site[] {
  return survey.sites.filter(
    ({ type, from, name }) => type === "disk" && durable.includes(from) && name.includes(operation),
  );
}

const hasDisks = (cast: Cast): boolean => isSubject(cast) && listDiskSites(cast).length > 0;

/** In a cluster, a second episode could break the disk of a second member. */
const ONE_BROKEN_DISK = {
  repeats: ({ members }: Cast) => (members.length === 1 ? 3 : 1),
  mayStopVictims: true,
} as const;

/** One member of three or more is a minority. */
const CORRUPTION = {
  ...ONE_BROKEN_DISK,
  fits: (cast: Cast) =>
    hasDisks(cast) && cast.peers.length > 2 && cast.peers.some((node) => cast.permit.mayHit({ kind: "damage" }, node)),
};

/** Slow syncs let several writes wait for theirs at once. The steps between a write, its sync and a rename (Pillai et al. 2014). */
function cutPowerAtDisk(episode: Episode, nodes: readonly string[], ways: readonly Way[]): FaultRef {
  const syncBy = episode.pick("1ms", "5ms", "20ms", "50ms");
  const all = nameNodes(episode.cast.durable.filter((node) => episode.cast.permit.mayHit({ kind: "crash" }, node)));
  const lasting = { ...episode.start, for: formatMs(episode.failover + SECOND) };
  const widened = episode.ride({ kind: "disk-slow", ...all, syncBy, ...lasting });
  if (widened.isKept && episode.chance(0.5))
    episode.ride({ kind: "disk-torn-write", ...all, since: widened.start, until: widened.stop });
  const start = episode.atStep(listDiskSites(episode.cast), ["before", "after"]);
  return episode.bounce(
    nodes,
    widened.isKept ? { since: widened.start, at: { ...(start["at"] as Fields), since: "100ms" } } : start,
    ways,
  );
}

/** The operator starts a member again that has stopped because of its disk. */
function startAgain(episode: Episode, { node, stop }: FaultRef): FaultRef {
  return episode.next({ kind: "restart", how: "start", node, since: stop, at: formatMs(episode.failovers(0.05, 0.5)) });
}

/** The restart shows which files the member reads again. Many stores make a snapshot when they stop, which their log cannot repair. */
function learnReads(episode: Episode): FaultRef {
  return episode.bounce([episode.pick(episode.follower(), episode.follower(), episode.leader())], episode.start, [
    "stop",
  ]);
}

/** Wrong data shows when the damaged member leads or serves. */
function depose(episode: Episode, after: FaultRef): void {
  const nodes = [episode.hasRoles ? "leader" : after.peer];
  episode.away(
    nodes,
    episode.pick("pause", "stop"),
    1.5 * episode.failover + 2 * SECOND,
    episode.whenServed(after.stop),
  );
}

/** They fit only where the scenario asks for them, and then come first. */
export const CORRUPTION_RECIPES: readonly Recipe[] = [
  {
    // One bad copy must not spread to the healthy majority (Ganesan et al. 2017; nats-io/nats-server, issue 7549).
    ...CORRUPTION,
    name: "damage the files of one member",
    about: "It is down meanwhile, and later replaces the leader.",
    weight: 8,
    write: (episode) => {
      const first = learnReads(episode);
      // After a kill, a store checks more of its files than after a stop, and may drop what it cannot read.
      const way = episode.pick("kill", "kill", "stop");
      const length = episode.failovers(0.2, 0.8);
      const down = episode.away([first.node], way, length, episode.whenServed(first.stop));
      const rot = { kind: "bit-rot", path: "*" };
      const cut = { kind: "damage", how: "truncate" };
      for (let i = 0; i < DAMAGED_FILES; i++)
        episode.ride({
          ...episode.pick<Draft>(rot, rot, cut, cut, { kind: "damage", how: "remove" }),
          node: down.node,
          since: down.start,
          at: formatMs(0.9 * length),
        });
      depose(episode, down);
    },
  },
  {
    // The older copy is back when the damage ends, and reads fail only while it lasts. So the member restarts at both moments.
    ...CORRUPTION,
    name: "give one member an old or unreadable file",
    about: "It restarts with that file, and later replaces the leader.",
    weight: 3,
    write: (episode) => {
      const first = learnReads(episode);
      const kill = episode.bounce([first.node], episode.whenServed(first.stop), ["kill"]);
      const how = episode.pick("restore", "unreadable");
      const damage = episode.ride({
        kind: "damage",
        how,
        node: kill.node,
        since: kill.start,
        for: formatMs(1.5 * episode.failover + 2 * SECOND),
      });
      depose(episode, startAgain(episode, episode.bounce([kill.node], { since: damage.stop }, ["kill"])));
    },
  },
];

export const DISK_RECIPES: readonly Recipe[] = [
  {
    name: "cut the power at a step of the disk",
    about: "Syncs are slow meanwhile, and writes may be torn. A later restart reads what was appended to the remains.",
    weight: 3,
    fits: hasDisks,
    write: (episode) => {
      const all = listAll(episode.cast);
      const first = cutPowerAtDisk(episode, episode.chance(0.5) ? ["caller"] : all, ["crash"]);
      if (episode.chance(0.7)) episode.bounce(all, episode.whenServed(first.stop, episode.pick(5, 12)), ["crash"]);
    },
  },
  {
    // A kill leaves writes that the next process reads, although they are not durable.
    name: "cut the power while a node recovers its files",
    about: "It ends at a step of its disk, and again at one of its first steps after the restart.",
    weight: 2,
    fits: hasDisks,
    write: (episode) => {
      const { node, stop } = cutPowerAtDisk(episode, ["caller"], ["crash", "kill"]);
      const at = {
        [episode.pick("before", "after")]: `${node} disk`,
        nth: episode.random.integer(1, 5),
        within: "1500ms",
      };
      episode.bounce([node], { since: stop, at }, ["crash"]);
    },
  },
  {
    // Linux keeps the pages of a failed sync in its cache, so their loss shows only after a power loss (Rebello et al. 2020).
    ...ONE_BROKEN_DISK,
    isForSearch: true,
    name: "fail a sync, and cut the power later",
    about: "The operator starts the member again if it has stopped.",
    weight: 2,
    fits: (cast) => hasDisks(cast) && listDiskSites(cast, "disk sync").length > 0,
    write: (episode) => {
      const start = episode.atStep(listDiskSites(episode.cast, "disk sync"), ["before"]);
      const failing = episode.next({
        kind: "disk-fsync-fails",
        node: "caller",
        ...start,
        for: formatMs(episode.failovers(0.02, 0.8)),
      });
      episode.bounce([failing.node], episode.whenServed(startAgain(episode, failing).stop), ["crash"]);
    },
  },
  {
    ...ONE_BROKEN_DISK,
    isForSearch: true,
    name: "fill a disk",
    about: "The member is started again if it has stopped, and then restarts.",
    fits: hasDisks,
    write: (episode) => {
      const start = episode.atStep(listDiskSites(episode.cast), ["before", "after"]);
      const full = episode.next({
        kind: "disk-full",
        node: "caller",
        ...start,
        for: formatMs(episode.failovers(0.2, 1.4)),
      });
      episode.bounce([full.node], episode.whenServed(startAgain(episode, full).stop));
    },
  },
  {
    name: "cut the power during the bootstrap",
    about: "The files of the first boot are not yet on the disks.",
    isAtBootstrap: true,
    isForSearch: true,
    repeats: () => 1,
    fits: (cast) =>
      hasDisks(cast) && cast.cluster.operations !== "none" && cast.scenario.explore?.writeBack === undefined,
    write: POWER_LOSS_OF_ALL.write,
  },
];
