// Most mistakes that need two faults have one form: the first puts the system into an unusual state, and the second hits a node that holds
// that state. A *complication* is such a second fault. There are few of those states:
//
//   suspicion   the victim has just gone                     restart its partner, or delay it
//   reaction    a node makes an unusual step                 restart that node
//   degraded    writes are acknowledged without the victim   restart the others
//   return      the victim comes back                        take its peers away, or let it start alone
//   recovery    it or a partner makes an unusual step        restart that node, or take it away
//   afterwards  the system serves as before                  let the victim do the work, or cut the power of all
//
// Each has a recipe in which it is the only one, since a restart may also repair what the first fault has broken. But a pair needs the
// right victim, partner and moment, and one try for each absence is too few. So most storms add complications to all their recipes.
import { formatMs, listLinks } from "../draw.ts";
import type { Cast } from "./cast.ts";
import type { Absence, Depth, Episode, Way } from "./episode.ts";

export const REMOVALS: readonly Way[] = ["cut", "cut", "kill", "crash"];
export const ENDS: readonly Way[] = ["kill", "crash", "crash"];
export const LONG: readonly Depth[] = ["served", "served", "settled"];

type Complication = (episode: Episode, absence: Absence) => unknown;

export const isCluster = ({ members }: Cast): boolean => members.length > 1;

/** Those that can lose their power together. */
export function listAll({ members, gateways, permit }: Cast): string[] {
  const permitted = members.filter((node) => permit.mayHit({ kind: "crash" }, node));
  return permitted.some((node) => !gateways.includes(node)) ? permitted : members.slice(0, 1);
}

export function restartPartner(episode: Episode, absence: Absence): void {
  const nodes = episode.chance(0.7) ? [episode.partnerOf(absence)] : episode.peersOf(absence, "all");
  const at = formatMs(episode.failovers(1 / 200, 1 / 2));
  episode.wakeClients(absence, episode.bounce(nodes, { since: absence.start, at, until: absence.stop }));
}

/** Its answers then come after their timeouts, when those who asked have gone on. */
function delayPartner(episode: Episode, absence: Absence): void {
  const node = episode.partnerOf(absence);
  episode.beside({
    kind: "hold",
    links: listLinks([node], episode.cast.members),
    since: absence.start,
    at: formatMs(episode.failovers(1 / 8, 1.2)),
    for: formatMs(episode.failovers(0.7, 2)),
    until: absence.stop,
  });
}

export function restartReactor(episode: Episode, absence: Absence): void {
  episode.bounce(["caller"], { ...episode.atUnusual(absence.start, { within: absence.length }), until: absence.stop });
}

export function restartOthers(episode: Episode, absence: Absence): void {
  const others = episode.chance(0.5) ? [episode.partnerOf(absence)] : episode.peersOf(absence, "all");
  const since = formatMs(absence.wait || absence.length / 2);
  const at = { after: "served", nth: episode.pick(1, 2), since, within: formatMs(absence.length) };
  episode.bounce(others, { since: absence.start, at, until: absence.stop });
}

export function swapForPeers(episode: Episode, absence: Absence): Absence {
  const next = episode.peersOf(absence, absence.nodes.length > 1 ? "some" : episode.pick("all", "some"));
  // A victim whose process has ended needs a moment to join again.
  const delay = episode.chance(0.35) ? { at: formatMs(episode.failovers(1 / 50, 1 / 2)) } : {};
  return episode.away(next, episode.way(next, ...REMOVALS), episode.pick(...LONG), { since: absence.stop, ...delay });
}

export function returnAlone(episode: Episode, absence: Absence): void {
  const [nodes, way] = episode.chance(0.6)
    ? [absence.nodes, "cut" as const]
    : [[episode.partnerOf(absence)], "kill" as const];
  const depth = episode.pick<Depth | number>(episode.failovers(0.5, 2), "served", "settled");
  episode.away(nodes, way, depth, { since: absence.stop });
}

export function failDuringRecovery(episode: Episode, absence: Absence): void {
  const start = episode.atUnusual(absence.stop, { within: 2 * episode.failover });
  const peers = isCluster(episode.cast) ? episode.peersOf(absence, "all") : absence.nodes;
  const nodes = episode.pick(["caller"], absence.nodes, peers);
  if (episode.chance(0.5)) episode.bounce(nodes, start);
  else episode.away(nodes, episode.way(nodes, ...ENDS), "served", start);
}

/** The node that takes the victim back does that in several steps, and may end between them. */
function failWhileTakingBack(episode: Episode, absence: Absence): void {
  const [peer = ""] = episode.peersOf(absence, "some");
  const node = episode.pick(peer, episode.partnerOf(absence));
  const start = episode.atUnusual(absence.stop, { node, within: Math.max(2 * episode.failover, episode.slowest / 4) });
  episode.away([node], episode.way([node], ...REMOVALS), episode.pick("brief", "served", "served"), start);
}

/** What the victim has got wrong while it caught up shows only when the others depend on it. */
function leanOnVictim(episode: Episode, absence: Absence): void {
  const peers = episode.peersOf(absence, episode.pick("all", "some"));
  const at = { after: "served", since: formatMs(episode.failovers(0.3, 1.2)), within: formatMs(episode.slowest) };
  episode.away(peers, episode.way(peers, ...REMOVALS), "served", { since: absence.stop, at });
}

const MEANWHILE: readonly Complication[] = [restartPartner, delayPartner, restartReactor, restartOthers];
const AT_RETURN: readonly Complication[] = [failDuringRecovery, failWhileTakingBack, leanOnVictim, swapForPeers];
/** A process that has ended must also start again. */
const AT_RESTART: readonly Complication[] = [...AT_RETURN, returnAlone, returnAlone];

/** Adds to the faults that a recipe has written. @param chance  That of each complication, from 0 to 0.5. */
export function complicate(episode: Episode, chance: number): void {
  const absences = isCluster(episode.cast) ? [...episode.absences] : [];
  for (const absence of absences.filter(({ length }) => length > episode.failover))
    for (const add of MEANWHILE) if (episode.chance(chance)) add(episode, absence);
  const last = absences.find(({ id }) => id === episode.last?.id);
  // Only one of these fits, so it is twice as likely.
  if (last !== undefined && episode.chance(2 * chance))
    episode.pick(...(ENDS.includes(last.way) ? AT_RESTART : AT_RETURN))(episode, last);
  if (episode.last !== undefined && episode.chance(chance))
    episode.bounce(listAll(episode.cast), episode.whenServed(episode.last.stop), ["crash"]);
}
