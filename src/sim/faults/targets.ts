import { z } from "zod";
import type { RngStream } from "../kernel/rng.ts";
import type { Clusters } from "../clusters.ts";
import type { SimNode } from "../process/sim-node.ts";
import { parseReference } from "./relations.ts";
import type { StateEntry } from "../../trace/state-table.ts";

/** The same type as `NodeId` in `ports`. */
export type NodeId = SimNode["id"];
/** A node's name, or a role that is resolved when the fault starts. */
export type Target = string;

/** Roles within one cluster. Each may name it: `leader(east)`. */
const CLUSTER_ROLES = ["leader", "followers", "any-follower", "minority", "half", "majority"] as const;
const ROLES = [...CLUSTER_ROLES, "all", "rest"] as const;
/** The role of a database's member that takes writes. Without a cluster it is a role only if no node or group has this name. */
export const PRIMARY = "primary";
/** Values of the state `role`, for members that elect a leader and for those of a database. */
const ELECTED = { leads: ["leader"], follows: ["follower"] };
const REPLICATED = { leads: [PRIMARY], follows: ["secondary", "replica"] };
export const LEADING_ROLES: readonly string[] = [...ELECTED.leads, ...REPLICATED.leads];
const OF_CLUSTER = new RegExp(String.raw`^(${[...CLUSTER_ROLES, PRIMARY].join("|")})\((\w[\w.-]{0,255})\)$`);
/** The two ends of the call at which a fault starts. */
export const CALL_ROLES: readonly string[] = ["caller", "callee"];
const BARE_ROLES: ReadonlySet<string> = new Set([...ROLES, ...CALL_ROLES]);
const RANDOM = /^random\((\d+)\)$/;
const HOLDER = /^holder\((.{1,256})\)$/;
const PROGRAM = /^program\(([a-z][a-z0-9-]*)\)$/;

/** `state(role>2=primary)`, which a scenario writes as `{ "role>2": primary }`. */
const STATE = /^state\(([\w.>-]{1,256})=(.{0,256})\)$/;
const A_STATE = 'one state with its value, such as { "role>2": primary }';

const namedTargetSchema = z
  .string({ error: "a node, or a role" })
  .regex(
    new RegExp(
      String.raw`^(random\([1-9]\d*\)|program\([a-z][a-z0-9-]*\)|\w[\w.-]{0,255})$|${OF_CLUSTER.source}|${HOLDER.source}|${STATE.source}`,
    ),
    {
      error: "a node, such as n1, or a role, such as leader, leader(CLUSTER), random(2) or program(NAME)",
    },
  );

const stateTargetSchema = z
  .record(z.string(), z.union([z.string(), z.number(), z.boolean()], { error: A_STATE }))
  .refine((state) => Object.keys(state).length === 1, { error: A_STATE });

const writtenTargetSchema = z.union([namedTargetSchema, stateTargetSchema], { error: "a node, or a role" }).meta({
  id: "Target",
  description: `A node, a group, or one of ${[...ROLES, PRIMARY].join(", ")}, random(k), program(NAME) (all nodes with this program), holder(KEY) (the node that holds this lock), a state such as { "role>2": primary } (the running nodes in it), and at a call ${CALL_ROLES.join(" or ")}. Of another fault, cut.node means its victims, cut.peers the other members of their cluster, and cut.peer one of those. With several clusters, leader(NAME) and its relatives select one. Roles are resolved at the start of the fault.`,
});

export const targetSchema = z.codec(writtenTargetSchema, namedTargetSchema, {
  decode: (target) =>
    typeof target === "string" ? target : formatStateTarget(...(Object.entries(target)[0] as [string, string])),
  encode: (target) => target,
});

export function formatStateTarget(key: string, value: string): Target {
  return `state(${key}=${value})`;
}

/** Splits `leader(east)` into the role and the name of its cluster. Every other target is returned whole. */
export function parseRole(target: Target): { readonly role: string; readonly cluster?: string } {
  const [, role = target, cluster] = OF_CLUSTER.exec(target) ?? [];
  return cluster === undefined ? { role } : { role, cluster };
}

/** The key in `holder(KEY)`; `undefined` for any other target. */
export function parseHolder(target: Target): string | undefined {
  return HOLDER.exec(target)?.[1];
}

/** True if a target is known only when its fault starts. */
export function isRole(target: Target): boolean {
  if (!target.endsWith(")")) return BARE_ROLES.has(target);
  return [OF_CLUSTER, RANDOM, HOLDER, STATE, PROGRAM].some((pattern) => pattern.test(target));
}

/** True if a target is a role, or refers to another fault, in a scenario that has no node of that name. */
export function mayBeRole(target: Target): boolean {
  return target === PRIMARY || isRole(target) || parseReference(target) !== undefined;
}

/** The most nodes of a cluster of this size that leave a majority. */
export function countMinority(size: number): number {
  return Math.floor((size - 1) / 2);
}

/** A cluster as far as targets look at it. */
export interface TargetWorld {
  readonly nodes: readonly TargetNode[];
  node(id: string): TargetNode;
  /** Names that stand for several nodes. */
  readonly groups?: ReadonlyMap<string, readonly string[]>;
  /** Absent if all nodes count as one cluster. */
  readonly clusters?: Pick<Clusters, "find" | "hasRoles">;
  readonly findHolder?: ((key: string) => string | undefined) | undefined;
  readonly findSoloWorker?: ((candidates: readonly string[]) => string | undefined) | undefined;
  readonly board: {
    get(node: NodeId, key: string): Pick<StateEntry, "value" | "fields"> | undefined;
    of?(node: NodeId): ReadonlyMap<string, unknown>;
  };
}
export type TargetNode = Pick<SimNode, "id" | "role" | "state" | "program"> & Partial<Pick<SimNode, "standing">>;

export type CallEnds = Readonly<Partial<Record<"caller" | "callee", NodeId>>>;

export interface ResolvedTargets {
  /** Nodes of each group, in the order in which its targets name them, none twice. */
  readonly groups: readonly (readonly NodeId[])[];
  /** Nodes of each role; for a repeated role, all of them together. */
  readonly roles: Readonly<Record<string, readonly NodeId[]>>;
}

// Fixed targets are resolved first, so that drawn ones are different; `rest` comes last.
const ORDER = [
  CALL_ROLES,
  ["leader", PRIMARY, "holder", "state"],
  ["program"],
  ["all"],
  ["followers"],
  ["any-follower"],
  ["minority"],
  ["half"],
  ["majority", "random"],
  ["rest"],
];

/**
 * Resolves the targets of one fault. Drawn roles (`any-follower`, `minority`, `half`, `majority`, `random(k)`) avoid
 * nodes that the fault names otherwise, if there are enough. `any-follower` and `random(k)` are drawn for each
 * occurrence; all other roles are constant. Roles never include clients.
 *
 * @returns the first role that matches no node, as while there is no leader, no holder or no node with a program.
 */
export function resolveTargets(
  groups: readonly (readonly Target[])[],
  cluster: TargetWorld,
  random: RngStream,
  ends: CallEnds = {},
): ResolvedTargets | { readonly unmatched: Target; readonly groups?: undefined } {
  const meanings = groups.map((group) =>
    group.map((target) => (isName(cluster, target) ? nodesNamed(cluster, target) : undefined)),
  );
  const open = groups.flatMap((group, g) =>
    group.flatMap((target, t) => (meanings[g]?.[t] === undefined ? { target, g, t, rank: rankRole(target) } : [])),
  );
  const resolution = new Resolution(
    cluster,
    random,
    meanings.flat().flatMap((ids) => ids ?? []),
  );
  for (const [role, node] of Object.entries(ends))
    if (open.some(({ target }) => target === role)) resolution.fix(role, node);
  for (const { target, g, t } of open.sort((a, b) => a.rank - b.rank)) {
    const meant = resolution.resolve(target);
    if (meant === undefined) return { unmatched: target };
    (meanings[g] as (readonly NodeId[])[])[t] = meant;
  }
  return {
    groups: meanings.map((group) => [...new Set((group as (readonly NodeId[])[]).flat())]),
    roles: Object.fromEntries(resolution.roles),
  };
}

function rankRole(target: Target): number {
  const role = parseRole(target).role.replace(/\(.*/, "");
  return ORDER.findIndex((roles) => roles.includes(role));
}

/** Why a role matches no node, as a clause. */
export function describeUnmatched(target: Target): string {
  const [, key, value] = STATE.exec(target) ?? [];
  if (key !== undefined) return `no running node had the state ${key}=${value ?? ""}`;
  const { role } = parseRole(target);
  const needsLeader = ["leader", PRIMARY, "followers", "any-follower"].includes(role);
  const advice =
    ": no node recorded a role as leader, and none served or worked alone. Name a node, or read role with observe";
  return `its target ${target} matched no node${needsLeader ? advice : ""}`;
}

/** The running member that claims to lead, with the highest term. @param claim  The state of such a claim, and its values. */
export function findLeader(
  cluster: TargetWorld,
  members: readonly NodeId[],
  { key = "role", leads: values }: { readonly key?: string; readonly leads: readonly string[] },
): NodeId | undefined {
  let leader: NodeId | undefined;
  let highest = -1;
  for (const node of members.map((id) => cluster.node(id))) {
    const role = cluster.board.get(node.id, key);
    const term = Number(role?.fields["term"] ?? 0);
    if (node.state !== "up" || !values.includes(role?.value ?? "") || term <= highest) continue;
    leader = node.id;
    highest = term;
  }
  return leader;
}

/** The nodes that are members of the cluster: no clients. */
export function membersOf(cluster: Pick<TargetWorld, "nodes">): readonly TargetNode[] {
  return cluster.nodes.filter((node) => node.role === "node");
}

class Resolution {
  readonly roles = new Map<string, readonly NodeId[]>();
  readonly #cluster: TargetWorld;
  readonly #random: RngStream;
  readonly #members: readonly NodeId[];
  /** Nodes that something in this fault means already. */
  readonly #named: Set<string>;
  #inferred: NodeId | undefined;

  constructor(cluster: TargetWorld, random: RngStream, named: readonly NodeId[]) {
    this.#cluster = cluster;
    this.#random = random;
    this.#members = membersOf(cluster).flatMap(({ id, standing }) => (standing === "spare" ? [] : id));
    this.#named = new Set(named);
  }

  fix(role: Target, node: NodeId): void {
    this.roles.set(role, [node]);
    this.#named.add(node);
  }

  resolve(role: Target): readonly NodeId[] | undefined {
    const known = this.roles.get(role);
    const isResolvedEachTime = parseRole(role).role === "any-follower" || RANDOM.test(role);
    if (known !== undefined && !isResolvedEachTime) return known;
    const meant = this.#meaningOf(role);
    if (meant === undefined) return undefined;
    this.roles.set(role, [...(known ?? []), ...meant]);
    // `all` must not leave the other roles empty.
    if (role !== "all") for (const id of meant) this.#named.add(id);
    return meant;
  }

  #meaningOf(target: Target): readonly NodeId[] | undefined {
    const { role, cluster } = parseRole(target);
    const alike = (this.#cluster.clusters?.find(cluster) ?? this.#members) as readonly NodeId[];
    const peers = alike.filter((id) => this.#cluster.node(id).standing !== "spare");
    const count = peers.length;
    // A service with a leader of its own must not pass the role to its database while it has none.
    const isOfDatabase =
      (cluster !== undefined || this.#cluster.clusters?.hasRoles !== true) && this.#isReplicated(peers);
    const words = isOfDatabase ? REPLICATED : ELECTED;
    const program = PROGRAM.exec(role)?.[1];
    if (program !== undefined) return this.#running(program);
    const key = parseHolder(role);
    if (key !== undefined) return listOf(this.#cluster.findHolder?.(key));
    if (CALL_ROLES.includes(role)) return undefined;
    const [, stateKey, value] = STATE.exec(role) ?? [];
    if (stateKey !== undefined) return this.#listInState(stateKey, value);
    switch (role) {
      case "leader":
        return listOf(findLeader(this.#cluster, peers, words) ?? (isOfDatabase ? undefined : this.#inferLeader(peers)));
      case PRIMARY:
        return listOf(this.#findPrimary(cluster === undefined ? this.#members : peers, peers));
      case "followers":
        return this.#followers(peers, words);
      case "any-follower": {
        const free = this.#followers(peers, words)?.filter((id) => !this.#named.has(id)) ?? [];
        return free.length === 0 ? undefined : this.#draw(1, free);
      }
      case "minority":
        return this.#draw(countMinority(count), peers);
      case "half":
        return this.#draw(Math.floor(count / 2), peers);
      case "majority":
        return this.#draw(Math.floor(count / 2) + 1, peers);
      case "all":
        return this.#members;
      case "rest":
        // A spare that joins during a partition must be on one of its sides.
        return membersOf(this.#cluster).flatMap(({ id }) => (this.#named.has(id) ? [] : id));
      default:
        return this.#draw(Number(RANDOM.exec(role)?.[1]), this.#members);
    }
  }

  /** Nodes with a program, including stopped ones; `undefined` for none. */
  #running(program: string): readonly NodeId[] | undefined {
    const ids = this.#cluster.nodes.filter((node) => node.program === program).map((node) => node.id);
    return ids.length === 0 ? undefined : ids;
  }

  #listInState(key: string, value: string | undefined): readonly NodeId[] | undefined {
    const { board } = this.#cluster;
    const ids = this.#members.filter(
      (id) => this.#cluster.node(id).state !== "down" && board.get(id, key)?.value === value,
    );
    return ids.length === 0 ? undefined : ids;
  }

  /** For a cluster without the state `role`. All roles of one fault follow from the same leader. */
  #inferLeader(peers: readonly NodeId[]): NodeId | undefined {
    return (this.#inferred ??= this.#drawShardLeader(peers) ?? this.#findSoloWorker(peers));
  }

  #drawShardLeader(peers: readonly NodeId[]): NodeId | undefined {
    const keys = peers.flatMap((id) => [...(this.#cluster.board.of?.(id).keys() ?? [])]);
    const shards = [...new Set(keys)].filter((key) => key.startsWith("role>")).sort();
    const leaders = shards.flatMap((key) => findLeader(this.#cluster, peers, { key, leads: LEADING_ROLES }) ?? []);
    return leaders.length === 0 ? undefined : leaders[this.#random.integer(0, leaders.length - 1)];
  }

  #findSoloWorker(peers: readonly NodeId[]): NodeId | undefined {
    const cluster = this.#cluster;
    const worker = cluster.clusters?.hasRoles === true ? undefined : cluster.findSoloWorker?.(peers);
    return peers.find((id) => id === worker && cluster.node(id).state === "up");
  }

  #isReplicated(ids: readonly NodeId[]): boolean {
    return ids.some((id) => this.#hasRole(id, [...REPLICATED.leads, ...REPLICATED.follows]));
  }

  #hasRole(id: NodeId, values: readonly string[]): boolean {
    return values.includes(this.#cluster.board.get(id, "role")?.value ?? "");
  }

  /** Without a database among the candidates, the primary is the leader of the peers. */
  #findPrimary(candidates: readonly NodeId[], peers: readonly NodeId[]): NodeId | undefined {
    return this.#isReplicated(candidates)
      ? findLeader(this.#cluster, candidates, REPLICATED)
      : (findLeader(this.#cluster, peers, ELECTED) ?? this.#inferLeader(peers));
  }

  /** Running followers, if there is a leader. */
  #followers(peers: readonly NodeId[], words: typeof ELECTED): readonly NodeId[] | undefined {
    const running = peers.filter((id) => this.#cluster.node(id).state === "up");
    if (findLeader(this.#cluster, peers, words) !== undefined)
      return running.filter((id) => this.#hasRole(id, words.follows));
    const leader = words === ELECTED ? this.#inferLeader(peers) : undefined;
    return leader === undefined ? undefined : running.filter((id) => id !== leader);
  }

  /** Picks `count` of the ids, in their order, and prefers those that the fault does not name otherwise. */
  #draw(count: number, ids: readonly NodeId[]): readonly NodeId[] {
    const free = ids.filter((id) => !this.#named.has(id));
    const pool = free.length >= count ? free : [...ids];
    const drawn = new Set<NodeId>();
    while (drawn.size < count && pool.length > 0) {
      const [id] = pool.splice(this.#random.integer(0, pool.length - 1), 1);
      drawn.add(id as NodeId);
    }
    return ids.filter((id) => drawn.has(id));
  }
}

function isName({ nodes, groups }: TargetWorld, target: Target): boolean {
  return target === PRIMARY ? groups?.has(target) === true || nodes.some(({ id }) => id === target) : !isRole(target);
}

function nodesNamed(cluster: TargetWorld, name: string): readonly NodeId[] {
  return (cluster.groups?.get(name) ?? [name]).map((id) => cluster.node(id).id);
}

function listOf<T>(value: T | undefined): readonly T[] | undefined {
  return value === undefined ? undefined : [value];
}
