// Recipes against a replicated log. Each follows a published bug, which random faults seldom reach.
import { hasGenerator } from "../../lab/scenario/timeline.ts";
import type { Micros } from "../../trace/record.ts";
import { formatMs, listLinks } from "../draw.ts";
import type { Cast } from "./cast.ts";
import type { Episode, Recipe } from "./episode.ts";
import { MS, SECOND } from "../../text/units.ts";

/** Time for a follower to answer the messages that were held from it. */
const ANSWER: Micros = 50 * MS;
/** The clients need this time to reach a leader that has resumed, because TCP repeats a lost SYN after a second. */
const RECONNECT: Micros = SECOND;
/** A log is appended to at least so many times for each compaction. */
const COMPACTION_RARITY = 5;
/** A longer wait for a snapshot costs more than it finds. */
const COMPACTION_MAX: Micros = 10 * SECOND;

export const isSubject = ({ cluster }: Cast): boolean => cluster.role === "under-test";
const hasQuorum = (cast: Cast): boolean => isSubject(cast) && cast.peers.length > 2;
const canBurst = (cast: Cast): boolean => hasQuorum(cast) && cast.scenario.workload.some(hasGenerator);

export const LOG_RECIPES: readonly Recipe[] = [
  {
    // The coordinator may promote the very follower that has missed the leader's last writes.
    name: "cut the leader from its coordinator and one follower",
    about: "For a group beside other members, such as a ZooKeeper.",
    weight: 2,
    fits: (cast) => hasQuorum(cast) && cast.peers.some((node) => listCoordinators(cast, node).length > 0),
    write: (episode) => {
      const leader = episode.leader();
      const [name = leader] =
        episode.cast.listKin(leader).length > 0
          ? []
          : episode.cast.peers.filter((node) => listCoordinators(episode.cast, node).length > 0);
      const follower = leader === "leader" ? "any-follower" : episode.pick(...episode.cast.listKin(leader), name);
      const links = listLinks([leader], [follower, ...listCoordinators(episode.cast, name)]);
      episode.next({
        kind: "partition",
        shape: "links",
        links,
        both: true,
        ...episode.start,
        for: formatMs(1.5 * episode.failover + 3 * SECOND),
      });
    },
  },
  {
    // More load would soon let the new log overtake the old one, so the clients stay quiet (hashicorp/raft, issue 697).
    name: "send a burst of writes to a leader that is cut off",
    about: "It returns with a log that is longer than the new one, and wrong.",
    fits: canBurst,
    repeats: () => 1,
    write: (episode) => {
      const length = episode.failovers(2, 3) + 3 * SECOND;
      const cut = episode.away([episode.leader()], "cut", length);
      episode.beside({ kind: "write-burst", node: cut.node, since: cut.start, quiet: formatMs(2 * length) });
    },
  },
  {
    // A node that does not store its term begins again with a low one. The followers then commit entries in that term, while the leader
    // is away with a log that ends in a high term. It wins the next election, and overwrites them (PySyncObj, pull request 202).
    name: "restart a majority after several elections",
    about: "The leader stays away meanwhile, and returns when the others restart once more.",
    fits: hasQuorum,
    repeats: () => 1,
    write: (episode) => {
      const { peers } = episode.cast;
      let pause = episode.away([episode.leader()], "pause", episode.failovers(0.9, 1.4));
      // Just after a failover the leader is uncertain, so each member has its turn.
      for (const node of peers.slice(0, 3))
        pause = episode.away([node], "pause", episode.failovers(0.9, 1.4), { since: pause.stop });
      const leader = episode.away(
        [episode.leader()],
        "kill",
        episode.failovers(2, 3) + 3 * SECOND,
        episode.whenServed(pause.stop),
      );
      episode.bounce([leader.peers], { since: leader.start, until: leader.stop }, ["kill"]);
      const again = episode.bounce([leader.peers], { since: leader.stop }, ["kill"]);
      episode.away([leader.peer], "cut", "served", { since: again.stop });
    },
  },
  {
    // A deposed leader may take an old message for the confirmation of a new request (etcd, issue 20418).
    name: "hold messages across a failover",
    about: "A follower's messages reach a paused leader after its successor has served writes.",
    weight: 2,
    fits: (cast) => hasQuorum(cast) && cast.cluster.survivesCut !== false,
    write: holdAcrossPause,
  },
  {
    name: "outlast a snapshot or a compaction",
    about: "A follower is away while a burst of writes fills the log, and for longer than the timer that compacts it.",
    fits: canBurst,
    write: (episode) => {
      const victim = [episode.follower()];
      const length = Math.max(episode.failovers(1.3, 2), 2.5 * measureCompaction(episode.cast));
      const absence = episode.away(victim, episode.way(victim, "cut", "kill"), length);
      episode.beside({ kind: "write-burst", node: episode.hasRoles ? "leader" : absence.peer, since: absence.start });
    },
  },
];

function listCoordinators(cast: Cast, node: string): string[] {
  const kin = cast.listKin(node);
  return kin.length < 2 ? [] : cast.listOthers([node, ...kin]).filter((other) => !cast.gateways.includes(other));
}

/**
 * ```
 * leader → follower   ──held──┤                               the follower repeats its request, and answers late
 * follower → leader      ├────────────── held ─────────┤      both arrive among the new requests
 * leader                       ├──── paused ────┤             the others elect a successor, and serve writes
 * clients → leader             ├─── dropped ────reset         no request waits for it, so its first ones are new
 * peers → leader               ├────────── dropped ───────┤   no news of the successor arrives
 * ```
 */
function holdAcrossPause(episode: Episode): void {
  const { failover, cast } = episode;
  const leader = episode.leader();
  const follower = episode.pick(...cast.peers.filter((node) => node !== leader));
  // It must outlast the follower's patience with a request, but not that with its leader.
  const silence = episode.failovers(0.35, 0.6);
  const length = failover + episode.random.integer(1_000, 1_800) * MS;
  const pausedAt = silence + ANSWER;
  const releasedAt = pausedAt + length + Math.min(RECONNECT, 0.7 * failover);
  const first = episode.next({ kind: "hold", links: [[leader, follower]], ...episode.start, for: formatMs(silence) });
  const between = (from: Micros, to?: Micros) => ({
    since: first.start,
    at: formatMs(from),
    ...(to && { until: formatMs(to) }),
  });
  const ofClients = listLinks([...cast.gateways, ...cast.scenario.nodeList.clientIds], [first.node]);
  episode.beside({ kind: "hold", links: [[follower, first.node]], ...between(silence / 3, releasedAt) });
  episode.beside({ kind: "pause", node: first.node, ...between(pausedAt, pausedAt + length) });
  episode.ride({ kind: "blackhole", links: ofClients, ...between(pausedAt, pausedAt + length) });
  episode.ride({ kind: "reset", links: ofClients, ...between(pausedAt + length - 10 * MS) });
  episode.next({
    kind: "blackhole",
    links: [[first.peers, first.node]],
    ...between(pausedAt, releasedAt + 4 * ANSWER),
  });
}

/** A snapshot or a compaction shows as a change of a file that each member makes, and far more rarely than it appends to its log. */
function measureCompaction({ survey: { sites, window }, peers }: Cast): Micros {
  const all = sites.flatMap(({ type, count }) => (type === "disk" ? count : []));
  const counts = all.filter((count) => count >= peers.length && count * COMPACTION_RARITY <= Math.max(...all));
  return counts.length === 0
    ? 0
    : Math.min(COMPACTION_MAX, ((window[1] - window[0]) * peers.length) / Math.min(...counts));
}
