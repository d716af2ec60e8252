// Recipes for any cluster. Most take a node away, and then add one of the faults of `complications.ts`.
import type { Site } from "../../survey/survey.ts";
import { formatMs, nameNodes } from "../draw.ts";
import type { Cast } from "./cast.ts";
import {
  ENDS,
  failDuringRecovery,
  isCluster,
  listAll,
  LONG,
  REMOVALS,
  restartOthers,
  restartPartner,
  restartReactor,
  returnAlone,
  swapForPeers,
} from "./complications.ts";
import type { Absence, Depth, Episode, Recipe, Way } from "./episode.ts";

const ANY_WAY: readonly Way[] = [
  "cut",
  "cut",
  "kill",
  "crash",
  "crash",
  "link",
  "link",
  "deaf",
  "mute",
  "pause",
  "hold",
];

/** The first fault of most recipes. */
function remove(episode: Episode, victim: string, ways: readonly Way[], depths: readonly Depth[]): Absence {
  const nodes = episode.withAllies(victim);
  const ofSeveral = ways.filter((way) => nodes.length > 1 && REMOVALS.includes(way));
  const way = episode.way(nodes, ...(ofSeveral.length > 0 ? ofSeveral : ways));
  return episode.away(nodes, way, episode.pick(...depths), episode.startFor(victim));
}

function listSites({ survey, members }: Cast, isWanted: (site: Site) => boolean = () => true): Site[] {
  return survey.sites.filter((site) => site.isOfStartUp !== true && members.includes(site.from) && isWanted(site));
}

function listClientCalls({ survey, members }: Cast): Site[] {
  return survey.sites.filter(
    ({ isOfClient, type, to }) => isOfClient === true && type === "call" && members.includes(to),
  );
}

export const POWER_LOSS_OF_ALL: Recipe = {
  name: "cut the power of all nodes after an acknowledgement",
  about: "What is wrong on a disk shows only when it is read.",
  write: (episode) => episode.bounce(listAll(episode.cast), episode.start, ["crash"]),
};

export const ABSENCE_RECIPES: readonly Recipe[] = [
  {
    name: "cut off the leader",
    about: "Its clients still reach it, while the others serve writes. Its clock often goes back.",
    weight: 3,
    fits: isCluster,
    write: (episode) => remove(episode, episode.leader(), ["cut"], LONG),
  },
  {
    name: "swap a victim for its peers",
    about: "A node returns with what it knew, just as those leave that went on without it. That may repeat.",
    weight: 6,
    fits: isCluster,
    write: (episode) => {
      let absence = remove(
        episode,
        episode.pick(episode.follower(), episode.member()),
        [...REMOVALS, "link", "deaf"],
        ["lag", ...LONG],
      );
      for (let round = episode.pick(1, 1, 2, 3); round > 0; round--) absence = swapForPeers(episode, absence);
    },
  },
  {
    name: "cut the leader's power after an acknowledgement",
    about: "It comes at the very answer to a client.",
    write: (episode) => {
      const calls = listClientCalls(episode.cast);
      const [victim, start] =
        calls.length > 0 ? ["callee", episode.atStep(calls, ["answered"])] : [episode.leader(), episode.start];
      episode.away([victim], "crash", episode.pick("brief", "served"), start);
    },
  },
  POWER_LOSS_OF_ALL,
  {
    name: "restart a partner during a fault",
    about: "A node is taken away, and one that works with it restarts before anybody has noticed.",
    weight: 4,
    fits: isCluster,
    write: (episode) => restartPartner(episode, remove(episode, episode.member(), ANY_WAY, LONG)),
  },
  {
    name: "pause the leader",
    about: "It wakes after the others have served writes.",
    write: (episode) => remove(episode, episode.leader(), ["pause"], LONG),
  },
  {
    name: "restart the others while one is away",
    about: "They lose what they have not saved since they went on without it.",
    weight: 3,
    fits: isCluster,
    write: (episode) => {
      const nodes = episode.withAllies(episode.member());
      const wait = episode.pick(episode.failovers(1, 2), 1.2 * episode.slowest);
      const absence = episode.away(nodes, episode.way(nodes, ...REMOVALS), 2 * wait + 2 * episode.failover);
      restartOthers(episode, { ...absence, wait });
    },
  },
  {
    name: "end a node at one of its steps",
    about: "That may be a sync, or the middle of a broadcast. It may restart once more, or return alone.",
    weight: 4,
    fits: (cast) => listSites(cast).length > 0,
    write: (episode) => {
      const start = episode.atStep(listSites(episode.cast), ["before", "after", "answered"]);
      const victim = episode.pick("caller", "caller", "callee");
      const absence = episode.away([victim], episode.way([], ...ENDS), episode.pick("brief", "brief", "served"), start);
      if (episode.chance(0.3)) episode.bounce([absence.node], episode.whenServed(absence.stop));
      else if (episode.chance(0.4) && isCluster(episode.cast)) returnAlone(episode, absence);
    },
  },
  {
    name: "hit the node that reacts",
    about: "The first node that does something unusual after a fault restarts, or is taken away too.",
    weight: 4,
    fits: isCluster,
    write: (episode) => {
      const absence = remove(episode, episode.member(), [...REMOVALS, "pause"], LONG);
      if (episode.chance(0.5)) restartReactor(episode, absence);
      else {
        const start = episode.atUnusual(absence.start, { within: absence.length });
        episode.away(["caller"], episode.way([], ...REMOVALS, "mute", "pause"), episode.pick("brief", "served"), start);
      }
    },
  },
  {
    name: "cut some links, or one direction",
    about: "A node loses one partner, hears nobody, reaches nobody, or has its messages held.",
    weight: 3,
    fits: isCluster,
    write: (episode) => {
      const nodes = [episode.pick(episode.leader(), episode.member())];
      episode.away(nodes, episode.way(nodes, "link", "link", "deaf", "mute", "hold"), episode.pick("lag", ...LONG));
    },
  },
  {
    name: "fail again during a recovery",
    about: "A node returns, and it or another one restarts or leaves at an unusual step.",
    weight: 3,
    write: (episode) =>
      failDuringRecovery(episode, remove(episode, episode.member(), [...ENDS, "cut"], ["brief", ...LONG])),
  },
  {
    name: "let a node return alone",
    about: "It starts again while it cannot reach the others.",
    weight: 3,
    fits: isCluster,
    write: (episode) => returnAlone(episode, remove(episode, episode.member(), ENDS, ["brief", "brief", ...LONG])),
  },
  {
    // With a cut at the second election, this is Figure 8 of the Raft paper: two leaders in a row keep entries that no majority has.
    name: "take one node away after another",
    about: "The next one leaves while the first is still away, or as soon as it leads.",
    weight: 3,
    fits: ({ members }) => members.length > 2,
    write: (episode) => {
      const first = remove(episode, episode.leader(), REMOVALS, LONG);
      const atTakeover = { since: first.start, at: { after: "takeover", within: formatMs(first.length) } };
      const [nodes, start] =
        episode.hasRoles && episode.chance(0.6)
          ? [["caller"], atTakeover]
          : [episode.peersOf(first, "some"), { since: first.start, at: formatMs(episode.failovers(0.8, 2)) }];
      const second = episode.away(nodes, episode.way(nodes, ...REMOVALS, "mute"), episode.pick(...LONG), start);
      if (episode.hasRoles && episode.chance(0.5))
        episode.away(["leader"], episode.way([], ...REMOVALS), "served", {
          since: second.stop,
          at: formatMs(episode.failovers(1 / 50, 1)),
        });
    },
  },
  {
    name: "deploy a node during a fault",
    about: "A node gets SIGTERM while it is cut off, or while its peer is away.",
    weight: 2,
    write: (episode) => {
      const victim = [episode.member()];
      if (!isCluster(episode.cast)) return episode.away(victim, "stop", "brief");
      const absence = episode.away(
        victim,
        episode.way(victim, "cut", "cut", "mute", "pause", "kill"),
        episode.failovers(1, 3),
      );
      const nodes =
        ["cut", "mute"].includes(absence.way) && episode.chance(0.7) ? absence.nodes : [episode.partnerOf(absence)];
      return episode.away(nodes, "stop", "brief", {
        since: absence.start,
        at: formatMs(episode.failovers(1 / 50, 0.9)),
      });
    },
  },
  {
    name: "end a node at a fault point",
    about: "It is killed, or loses its power, at a call of `faultPoint`.",
    weight: 3,
    fits: ({ survey }) => survey.points?.some(({ kind }) => kind === "faultPoint") === true,
    write: (episode) => {
      const points = episode.cast.survey.points?.filter(({ kind }) => kind === "faultPoint") ?? [];
      const { name = "", nodes = [] } = points[episode.ordinal % points.length] ?? {};
      const point = { before: `* point ${name}` };
      // Only a fault leads to a point that the run without faults has not reached.
      const first = nodes.length === 0 ? remove(episode, episode.member(), REMOVALS, LONG) : undefined;
      const start = first
        ? { since: first.start, at: { ...point, within: formatMs(first.length) } }
        : episode.atPattern(point);
      episode.away(["caller"], episode.way([], ...ENDS, "pause"), episode.pick("brief", "brief", "served"), start);
    },
  },
  {
    name: "cut off a node at one of its steps",
    about: "The rest of its broadcast, or the answer to its call, is lost or late.",
    weight: 2,
    fits: (cast) => isCluster(cast) && listSites(cast).length > 0,
    write: (episode) => {
      const start = episode.atStep(listSites(episode.cast), ["before", "after"]);
      const absence = episode.away(
        [episode.pick("caller", "caller", "callee")],
        episode.way([], "cut", "mute", "pause"),
        episode.pick("brief", "lag", "served"),
        start,
      );
      if (episode.chance(0.3))
        episode.away(absence.nodes, episode.way([], ...ENDS), episode.pick("brief", "served"), { since: absence.stop });
    },
  },
  {
    name: "step a clock across a restart or a failover",
    about: "The clock of the victim, or of a peer, goes forward or back.",
    weight: 2,
    write: (episode) => {
      const victim = [episode.leader()];
      const absence = episode.away(
        victim,
        episode.way(victim, ...ENDS, "pause", "cut"),
        episode.pick("brief", "served"),
      );
      const nodes = isCluster(episode.cast) && episode.chance(0.5) ? episode.peersOf(absence, "some") : absence.nodes;
      const offset = episode.pick("-", "-", "+") + formatMs(episode.failovers(0.5, 30));
      episode.next({
        kind: "skew",
        ...nameNodes(nodes),
        offset,
        since: absence.start,
        for: formatMs(episode.failovers(2, 5)),
      });
    },
  },
  {
    name: "let links flap",
    about: "Each cut may or may not last until the node is replaced.",
    fits: isCluster,
    write: (episode) => {
      const range = { min: formatMs(episode.failover / 5), max: formatMs(episode.failover * 1.5) };
      const shape = episode.cut([episode.pick(episode.leader(), episode.follower())]);
      episode.next({
        kind: "flap",
        shape,
        down: range,
        up: range,
        ...episode.start,
        for: formatMs(episode.failovers(4, 8)),
      });
    },
  },
];
