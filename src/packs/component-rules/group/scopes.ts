// Divides a run with several clusters, so that each is judged by itself.
import { declaresComponent, type NodeFacts, type RunFacts } from "../../../lab/checkers/facts.ts";
import { recordsAs, type HistoryKind } from "../../../lab/checkers/history/history-kinds.ts";
import type { Scope } from "../../../lab/checkers/scope.ts";
import { configEntry } from "../../../lab/checkers/views/fields.ts";
import { byLockRealm } from "../lock/lock-realms.ts";
import { findClusters } from "./cluster.ts";

type Nodes = readonly NodeFacts[];

const HISTORIES: readonly HistoryKind[] = ["kv", "register", "sessions"];

/** One scope for each cluster. Servers, and clients that may call any node, belong to all of them. */
export function byCluster(run: RunFacts): Scope[] {
  const clusters = findClusters(run);
  return clusters.length < 2 ? [] : separate(run, clusters);
}

/** Each replicated database has its own keys. The other programs may share a store, so they stay together. */
export function byDatabase(run: RunFacts): Scope[] {
  const clusters = findClusters(run);
  const databases = clusters.filter((nodes) => runs(nodes, "database"));
  if (databases.length === 0 || clusters.length < 2) return [];
  const others = clusters.filter((nodes) => !databases.includes(nodes)).flat();
  const scopes = separate(run, others.length === 0 ? databases : [...databases, others]);
  const isUsed = ({ hidden }: Scope): boolean =>
    run.nodes.some((node) => !hidden.has(node.id) && HISTORIES.some((kind) => recordsAs(node, kind)));
  return scopes.some(isUsed) ? scopes.filter(isUsed) : [];
}

/** Locks of one name are separate if separate Raft groups or Redis servers grant them. The settings of built-in programs say so beforehand. */
export function byLockKeeper(run: RunFacts): Scope[] {
  const clusters = findClusters(run);
  // A program of the project may ask any server for a lock.
  const sharesServers = clusters.some((nodes) => !runs(nodes, "raft"));
  const keepers = new Map<unknown, NodeFacts[]>();
  for (const nodes of clusters) {
    const hasOwnLock = nodes.some(({ config }) => configEntry(config, "lock") === "raft");
    const servers = run.nodes.filter(({ id }) => nodes.some((node) => lockServerOf(node) === id));
    const keeper = hasOwnLock ? nodes : sharesServers ? "servers" : servers[0];
    if (keeper === undefined) continue;
    keepers.set(keeper, [...(keepers.get(keeper) ?? []), ...nodes, ...(hasOwnLock ? [] : servers)]);
  }
  if (keepers.size >= 2) return separate(run, [...keepers.values()]);
  return clusters.flat().some(({ components }) => components === undefined) ? byLockRealm(run) : [];
}

/** One scope for each of these sets of nodes. It hides the other sets, and the clients that call only those. */
export function separate(run: RunFacts, sets: readonly Nodes[]): Scope[] {
  return sets.map((nodes) => {
    const members = new Set(nodes.map(({ id }) => id));
    const others = new Set(sets.flat().flatMap(({ id }) => (members.has(id) ? [] : id)));
    const isOthers = ({ role, config }: NodeFacts): boolean => {
      const called = configEntry(config, "nodes");
      return role === "client" && Array.isArray(called) && called.every((id) => others.has(id as string));
    };
    return { members, hidden: new Set([...others, ...run.nodes.filter(isOthers).map(({ id }) => id)]) };
  });
}

function runs(nodes: Nodes, component: string): boolean {
  return nodes.some((node) => declaresComponent(node, component));
}

function lockServerOf({ config }: NodeFacts): unknown {
  return configEntry(config, configEntry(config, "election") === "lease" ? "leaseStore" : "redis");
}
