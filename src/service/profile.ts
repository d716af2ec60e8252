// Learns from a run without faults which leases protect the writes of each site. As in the Eraser race detector (Savage et al. 1997),
// whatever a place in the code always does under a lock is protected by that lock.
import type { Micros } from "../trace/record.ts";
import type { HeldLease } from "../trace/tasks/lease.ts";
import { findProgram } from "../lab/checkers/views/calls-view.ts";
import type { RunFacts } from "../lab/checkers/facts.ts";
import { maskKey } from "./leases.ts";
import { groupBySite, type Site, type SiteCall } from "./sites.ts";
import { findClaimEnd, isClaimedAt } from "./task-states.ts";
import type { Work } from "./work.ts";
import { countWhile } from "./timeline.ts";

/** One call or one release shows no habit. */
export const OCCURRENCES_MIN = 2;

/** The leases of one lock, fence or election. */
export interface LeaseFamily extends Pick<HeldLease, "family" | "kind" | "evidence" | "scope"> {
  /** Without its ids: `order:*`. */
  readonly key: string;
  readonly hasOneKey: boolean;
  /** `kept`: none of them has ended. `finished`: all have. */
  readonly course: "kept" | "changing" | "finished";
  /** The longest time for which one was held, if they are released regularly. */
  readonly holdMax: Micros | undefined;
}

export interface Protection {
  /** Each write had a lease of one of these. */
  readonly leases: readonly LeaseFamily[];
  /** Whose lease it was. */
  readonly scope: "task" | "process";
  /**
   * `acquired`, `checked`: the task of each write had taken the lock, or asked the fence. `exclusive`: a replica without the lease had
   * the same occasion, and made no such write. `coincident`: the node just happened to hold it. `partial`: only some of the writes had it.
   * `unopposed`: the node held it, but only it got the requests that cause the write. That shows nothing about a write without a token.
   */
  readonly evidence: "acquired" | "checked" | "exclusive" | "coincident" | "partial" | "unopposed";
}

export interface WriteSite extends Site {
  readonly protection: Protection | undefined;
}

/** Plain data. */
export interface Profile {
  readonly leases: readonly LeaseFamily[];
  readonly writes: readonly WriteSite[];
}

export interface ProfileOptions<Write> {
  readonly run: RunFacts;
  /** Later leases are left out. */
  readonly until: Micros;
  /** The nodes that use leases, or try to. */
  readonly contenders: readonly string[];
  /** True if the task of a write has asked a fence. */
  readonly isChecked: (write: Write) => boolean;
}

export function learnProfile<Write extends SiteCall>(
  work: Work,
  writes: readonly Write[],
  options: ProfileOptions<Write>,
): Profile {
  const learner = new ProtectionLearner(work, options);
  const sites = groupBySite(writes, {
    run: options.run,
    findStack: (write) => work.ownerOf(write).step.stack,
    areAlike: (calls) => (learner.learn(calls)?.evidence ?? "partial") !== "partial",
  });
  const learned = sites.map(({ site, calls }) => ({ site, count: calls.length, protection: learner.learn(calls) }));
  // The first round of a loop often has a stack of its own.
  const kinds = Map.groupBy(
    learned,
    ({ site: { from, to, kind }, protection }) => `${protection === undefined} ${from} ${to} ${kind}`,
  );
  const habits = [...kinds.values()].filter(
    (own) => own[0]?.protection === undefined || own.reduce((sum, { count }) => sum + count, 0) >= OCCURRENCES_MIN,
  );
  return {
    leases: [...learner.families.values()],
    writes: habits.flat().map(({ site, protection }) => ({ ...site, protection })),
  };
}

class ProtectionLearner<Write extends SiteCall> {
  readonly families = new Map<string, LeaseFamily>();
  readonly #work: Work;
  readonly #options: ProfileOptions<Write>;

  constructor(work: Work, options: ProfileOptions<Write>) {
    this.#work = work;
    this.#options = options;
    const leases = work.leases.filter(({ granted }) => granted.time < options.until);
    for (const [name, own] of Map.groupBy(leases, nameSource))
      this.families.set(name, summarizeFamily(own, options.until));
  }

  /** What a component announces counts before what the traffic suggests. */
  learn(writes: readonly Write[]): Protection | undefined {
    const announced = this.#learnFrom(writes, ({ evidence, kind }) => evidence === "announced" && kind !== "leader");
    return announced ?? this.#learnFrom(writes, ({ evidence }) => evidence !== "announced");
  }

  #learnFrom(writes: readonly Write[], isMeant: (lease: HeldLease) => boolean): Protection | undefined {
    const owners = writes.map((write) => this.#work.ownerOf(write));
    const followed = owners.filter(({ certainty }) => certainty === "followed");
    const own = (followed.length > 0 ? followed : owners).map(({ leases, step }) =>
      leases.filter((lease) => isMeant(lease) && isClaimedAt(lease, step)),
    );
    const leases = this.#listFamilies(own.flat());
    if (own.every(({ length }) => length > 0)) return { leases, scope: "task", evidence: "acquired" };
    const isPartial = followed.length > 0 && leases.length > 0;
    return (
      this.#learnOfProcess(writes, isMeant) ?? (isPartial ? { leases, scope: "task", evidence: "partial" } : undefined)
    );
  }

  #learnOfProcess(writes: readonly Write[], isMeant: (lease: HeldLease) => boolean): Protection | undefined {
    const { run, contenders, isChecked } = this.#options;
    const { node } = writes[0] as Write;
    const replicas = contenders.filter((other) => other !== node && findProgram(run, other) === findProgram(run, node));
    const hasReplica = replicas.length > 0;
    // A busy worker always holds the lock of some job, and its metrics need none of them.
    const isLeading = ({ scope, course, hasOneKey }: LeaseFamily): boolean =>
      scope === "process" || course === "kept" || (hasOneKey && hasReplica);
    const held: LeaseFamily[][] = [];
    for (const write of writes) {
      const { certainty, step } = this.#work.ownerOf(write);
      const all = this.#listFamilies([...this.#work.listClaimed(write.node, step)].filter(isMeant));
      const families = certainty === "followed" ? all.filter(isLeading) : all;
      if (families.length === 0) return undefined;
      held.push(families);
    }
    const leases = findCommon(held);
    if (writes.every(isChecked)) return { leases, scope: "process", evidence: "checked" };
    const occasion = this.#findOccasion(writes, replicas);
    if (occasion === "other requests") return undefined;
    if (hasReplica && occasion === "none") return { leases, scope: "process", evidence: "unopposed" };
    const isExclusive = hasReplica && occasion === "same" && leases.some(({ hasOneKey }) => hasOneKey);
    return { leases, scope: "process", evidence: isExclusive ? "exclusive" : "coincident" };
  }

  /**
   * Whether the other replicas had a reason to make these writes too. With two replicas and two routes, a balancer's turns may give
   * each route to one replica. That the leader got `POST /likes` then says nothing about its fence.
   */
  #findOccasion(writes: readonly Write[], replicas: readonly string[]): "same" | "other requests" | "none" {
    const { requests } = this.#work;
    const causes = writes.map((write) => {
      const { beginning } = this.#work.ownerOf(write);
      const own = requests.get(write.node) ?? [];
      return beginning?.type === "request"
        ? own[countWhile(own, ({ time }) => time <= beginning.time) - 1]?.kind
        : undefined;
    });
    if (causes.includes(undefined)) return "same";
    const listKinds = (node: string): string[] =>
      (requests.get(node) ?? []).flatMap(({ time, kind }) => (time < this.#options.until ? kind : []));
    const theirs = new Set(replicas.flatMap(listKinds));
    if (causes.some((kind = "") => theirs.has(kind))) return "same";
    for (const kind of listKinds((writes[0] as Write).node)) theirs.delete(kind);
    return theirs.size > 0 ? "other requests" : "none";
  }

  #listFamilies(leases: readonly HeldLease[]): LeaseFamily[] {
    return [...new Set(leases.map(nameSource))].flatMap((name) => this.families.get(name) ?? []);
  }
}

/** The items that every list has, or else all items. */
export function findCommon<Item>(lists: readonly (readonly Item[])[]): Item[] {
  const all = [...new Set(lists.flat())];
  const common = all.filter((item) => lists.every((list) => list.includes(item)));
  return common.length > 0 ? common : all;
}

/** An adapter and the traffic may both show one lock. */
function nameSource({ evidence, family }: HeldLease): string {
  return `${evidence} ${family}`;
}

function summarizeFamily(leases: readonly HeldLease[], until: Micros): LeaseFamily {
  const { family, kind, evidence, scope, key } = leases[0] as HeldLease;
  const ended = leases.filter((lease) => (findClaimEnd(lease)?.time ?? until) < until);
  const holds = leases.flatMap(({ granted, ended: end }) =>
    end?.reason === "released" ? end.time - granted.time : [],
  );
  const unfinished = ended.length === 0 ? "kept" : "changing";
  return {
    family,
    kind,
    evidence,
    scope,
    key: maskKey({ kind, key }),
    hasOneKey: leases.every((lease) => lease.key === key),
    course: ended.length === leases.length ? "finished" : unfinished,
    holdMax: holds.length < OCCURRENCES_MIN ? undefined : holds.reduce((longest, hold) => Math.max(longest, hold)),
  };
}
