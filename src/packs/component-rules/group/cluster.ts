import type { Micros } from "../../../trace/record.ts";
import { groupByCluster } from "../../../topology/clusters.ts";
import { Interner } from "../../../trace/interner.ts";
import type { Plain } from "../../../data/plain.ts";
import { declaresComponent, type FaultFacts, type NodeFacts, type RunFacts } from "../../../lab/checkers/facts.ts";
import { defineView, type Views } from "../../../lab/checkers/views/views.ts";

/** Largest difference of clock rates that leases are safe under, in ppm, which is 1 %. */
export const RHO_PPM = 10_000;

/** Configuration of one member, with the defaults of the components. */
export interface MemberSettings {
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly leaseMs: number;
  readonly pollMs: number;
  readonly leases: "strict" | "off";
  /** Copies that an acknowledged write needs. */
  readonly durability: "quorum" | "async";
  /** `other`: a lock, or an election of the program's own. */
  readonly election: "raft" | "static" | "lease" | "other";
  /** Start of a new primary; `none` if a quorum commits. */
  readonly promotion: string;
  readonly readsByQuorum: boolean;
  /** True if it takes writes as a replica too. */
  readonly hasHaltLock: boolean;
  /** A learner replicates and is never counted; a witness counts. As the group is founded. */
  readonly isVoter: boolean;
  /** It votes, and keeps no data to lead with. As the group is founded. */
  readonly isWitness: boolean;
  /** True if the founding group includes it. Other nodes wait to be added and receive no messages before. */
  readonly isInGroup: boolean;
  /** Weight of its vote; default 1. */
  readonly weight: number;
}

/**
 * The components that the rules of a group know. `pings` is the failure detector, `detector` the split-brain coordinator, `watch` one
 * that `SplitBrainDetector.watch` drives, and `database` a replicated database that has all the others.
 */
export type GroupComponent = "raft" | "pings" | "detector" | "watch" | "fence" | "database";

/** What the records of a run show of components that announced themselves. */
export interface Evidence {
  /** The node of each name that a component has for itself. */
  readonly aliases: ReadonlyMap<string, string>;
  /** True for components that a user's program has put together in its own way. */
  readonly isService: boolean;
  readonly raft?: {
    /** False if the program carries Raft's messages itself, as over HTTP. */
    readonly hasMessages: boolean;
    readonly hasDisk: boolean;
    /** True if each message reaches Raft when the network delivers it. */
    readonly isDirect: boolean;
    /** True if the program has asked a leader to step down or to hand over. */
    readonly isDirected: boolean;
  };
}

/** The members of each cluster of a run. Clients and servers are members of none. */
export function findClusters({ nodes, servers = [] }: RunFacts): NodeFacts[][] {
  return [...groupByCluster(nodes.filter(({ id }) => !servers.includes(id))).values()];
}

/**
 * The members whose quorum is judged. Our rules see one cluster at a time. For a project's rule that sees several, they are
 * the first cluster of a program that votes, or the members of all when none does.
 *
 * Members are numbered in the order of the run's nodes, so views can use flat arrays.
 */
export class Cluster {
  readonly ids: readonly string[];
  readonly settings: readonly MemberSettings[];
  /** Votes that make a strict majority of the voters; exactly half never does. */
  readonly quorum: number;
  readonly voters: number;
  /** True if the components of the members are known: their programs declare them, or they have announced themselves. */
  readonly isDeclared: boolean;
  /** Present if the settings are those that the members announced. */
  readonly evidence: Evidence | undefined;
  /** Nodes whose clocks time the members' leases. */
  readonly leaseStores: ReadonlySet<string>;
  /** All faults of the run. */
  readonly faults: readonly FaultFacts[];
  /** The longest election timeout of any member. */
  readonly electionTimeout: Micros;
  /** The shortest heartbeat interval of any member. */
  readonly heartbeat: Micros;
  readonly poll: Micros;
  /** True if writes are acknowledged after one disk has them. */
  readonly isAsync: boolean;
  /** True if the leader is configured and not elected. */
  readonly isStatic: boolean;
  /** True if a store beside the members grants the leader's lease. */
  readonly isLeased: boolean;
  /** True if votes have different weights. */
  readonly isWeighted: boolean;
  readonly usesLeases: boolean;
  readonly #numbers = new Interner();
  readonly #components: ReadonlySet<string>;

  constructor(run: RunFacts & { readonly evidence?: Evidence }) {
    const clusters = findClusters(run);
    const voting = clusters.find((nodes) => nodes.some((node) => declaresComponent(node, "raft")));
    const members = voting ?? clusters.flat();
    const components = members.flatMap((node) => node.components ?? []);
    const isOwnRaft = members.every((node) => declaresComponent(node, "raft"));
    this.#components = new Set(components.filter((component) => component !== "raft" || isOwnRaft));
    this.isDeclared = components.length > 0 || members.every((node) => node.components !== undefined);
    this.evidence = run.evidence;
    this.faults = run.faults;
    this.leaseStores = new Set(members.flatMap(leaseStoreOf));
    this.ids = members.map((node) => node.id);
    this.settings = members.map(settingsOf);
    this.voters = this.settings.filter((one) => one.isVoter).length;
    this.quorum = Math.floor(this.voters / 2) + 1;
    const { settings } = this;
    this.electionTimeout = 1_000 * Math.max(0, ...settings.map((one) => one.electionTimeoutMs));
    this.heartbeat = 1_000 * Math.min(...settings.map((one) => one.heartbeatMs));
    this.poll = 1_000 * Math.max(0, ...settings.map((one) => one.pollMs));
    this.isAsync = settings.some((one) => one.durability === "async");
    this.isStatic = settings.some((one) => one.election === "static");
    this.isLeased = settings.some((one) => one.election === "lease");
    this.isWeighted = settings.some((one) => one.isVoter && one.weight !== 1);
    this.usesLeases = settings.every((one) => one.leases === "strict");
    this.ids.forEach((id, number) => {
      this.#numbers.set(id, number);
    });
    for (const [alias, id] of run.evidence?.aliases ?? [])
      if (this.number(alias) < 0 && this.number(id) >= 0) this.#numbers.set(alias, this.number(id));
  }

  has(component: GroupComponent): boolean {
    return this.#components.has(component);
  }
  /** False if the program carries Raft's messages itself, so that the rules cannot read them. */
  get seesRaftMessages(): boolean {
    return this.evidence?.raft?.hasMessages !== false;
  }
  /** True for components that a user's program has put together in its own way. */
  get isService(): boolean {
    return this.evidence?.isService === true;
  }

  get size(): number {
    return this.ids.length;
  }
  /** Number of a member; −1 for any other node. */
  number(node: string): number {
    return this.#numbers.get(node);
  }
  id(member: number): string {
    return this.ids[member] as string;
  }
  of(member: number): MemberSettings {
    return this.settings[member] as MemberSettings;
  }
  /** Number of other voters that a member needs for a quorum. */
  peersNeeded(member: number): number {
    return this.quorum - (this.of(member).isVoter ? 1 : 0);
  }
}

// It reads no record, and numbers the members for the rows of all listeners.
const MEMBERS = defineView(({ run }) => ({ triggers: [], on: () => undefined, rowMembers: new Cluster(run) }));

export function clusterOf(views: Views): Cluster {
  return views.of(MEMBERS).rowMembers;
}

/** Times, in ms, that rules assume of programs without such settings. */
const OTHER_PROGRAMS = { electionTimeoutMs: 300, heartbeatMs: 50, leaseMs: 225, leaseTtlMs: 10_000, pollMs: 100 };

function settingsOf(node: NodeFacts): MemberSettings {
  const timeOf = (key: keyof typeof OTHER_PROGRAMS): number => read(node.config, key) ?? OTHER_PROGRAMS[key];
  const election = electionOf(node);
  return {
    electionTimeoutMs: timeOf("electionTimeoutMs"),
    heartbeatMs: timeOf("heartbeatMs"),
    leaseMs: timeOf(election === "lease" ? "leaseTtlMs" : "leaseMs"),
    pollMs: timeOf("pollMs"),
    leases: entry(node.config, "leases") === "off" ? "off" : "strict",
    durability: entry(node.config, "durability") === "async" ? "async" : "quorum",
    election,
    promotion: promotionOf(node),
    readsByQuorum: entry(node.config, "reads") === "read-index",
    hasHaltLock: (entry(node.config, "halt") ?? null) !== null,
    isVoter: isVoter(node),
    isWitness: isNamed(node, "witnesses"),
    isInGroup: isVoter(node) || isLearner(node),
    weight: weightOf(node),
  };
}

function promotionOf({ config }: NodeFacts): string {
  if (entry(config, "durability") !== "async") return "none";
  const promotion = entry(config, "promotion");
  return typeof promotion === "string" ? promotion : "wait-out";
}

function leaseStoreOf(node: NodeFacts): string[] {
  const store = entry(node.config, "leaseStore");
  return electionOf(node) === "lease" && typeof store === "string" ? [store] : [];
}

function electionOf({ config }: NodeFacts): MemberSettings["election"] {
  const election = entry(config, "election");
  return election === "static" || election === "lease" || election === "other" ? election : "raft";
}

/**
 * A learner is configured on the node itself (`learner: true`) or on all nodes (`learners: [n5]`). If the voters are
 * listed, all other nodes except witnesses are learners.
 */
function isVoter(node: NodeFacts): boolean {
  if (isLearner(node)) return false;
  return entry(node.config, "voters") === undefined || isNamed(node, "voters") || isNamed(node, "witnesses");
}

function isLearner(node: NodeFacts): boolean {
  return entry(node.config, "learner") === true || isNamed(node, "learners");
}

function isNamed({ id, config }: NodeFacts, key: string): boolean {
  const list = entry(config, key);
  return Array.isArray(list) && list.includes(id);
}

function weightOf(node: NodeFacts): number {
  const weights = entry(node.config, "weights");
  return read(weights ?? null, node.id) ?? 1;
}

/** A setting of a member's read-your-writes proxy. */
export function proxySetting(config: Plain, key: string): Plain | undefined {
  return entry(entry(config, "proxy") ?? null, key);
}

function entry(config: Plain, key: string): Plain | undefined {
  if (typeof config !== "object" || config === null || Array.isArray(config)) return undefined;
  return (config as { readonly [key: string]: Plain })[key];
}

function read(config: Plain, key: string): number | undefined {
  const value = entry(config, key);
  return typeof value === "number" ? value : undefined;
}
