// Decides for each protected write whether it had its lock or fence when the code made it.
import { findGroup } from "../../../lab/checkers/views/calls-view.ts";
import type { LeaseFamily, Profile, Protection, WriteSite } from "../../../service/profile.ts";
import { SiteIndex } from "../../../service/sites.ts";
import { findClaimEnd, isClaimedAt, isLost } from "../../../service/task-states.ts";
import { countWhile } from "../../../service/timeline.ts";
import type { Micros } from "../../../trace/record.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { walkBack } from "../../../trace/tasks/steps.ts";
import type { Action } from "./activity.ts";
import type { Service } from "./service.ts";
import { findTokens } from "./tokens.ts";

export type Permit =
  | { readonly type: "covered" }
  /** `lost` is the lease that it should have had, if its task or process ever had one. */
  | {
      readonly type: "late";
      readonly lost: HeldLease | undefined;
      readonly wanted: Pick<HeldLease, "kind" | "key" | "evidence">;
    }
  /** Its task is not known, and its node had lost one such lock but held another. */
  | { readonly type: "undecided"; readonly lost: HeldLease };

export interface ProtectedWrite {
  readonly action: Action;
  /** That of its site. */
  readonly kind: string;
  readonly protection: Protection | undefined;
  readonly token: string | undefined;
  readonly declared: readonly ("lock" | "fence")[];
}

const WORK_TIME_MIN: Micros = 1_000_000;
const COVERED: Permit = { type: "covered" };

export class Permits {
  /** In the order in which the code made them. */
  readonly writes: readonly ProtectedWrite[];
  readonly #service: Service;
  readonly #sites: SiteIndex<WriteSite>;
  /** By node, in the order of the losses. */
  readonly #losses: ReadonlyMap<string, readonly HeldLease[]>;
  #written: ReadonlySet<HeldLease> | undefined;

  constructor(service: Service, profile: Profile) {
    const { activity, actions, work } = service;
    const { run } = activity;
    this.#service = service;
    this.#sites = new SiteIndex(profile.writes, run);
    const losses = work.leases.filter(isLost).sort((a, b) => findLossTime(a) - findLossTime(b));
    this.#losses = Map.groupBy(losses, ({ node }) => node);
    const writes = actions.filter(({ isWrite, guard }) => isWrite || guard !== undefined);
    const kinds = Map.groupBy(writes, ({ node, to, kind }) => `${findGroup(run, node)} ${findGroup(run, to)} ${kind}`);
    this.writes = [...kinds.values()]
      .flatMap((own) => this.#listProtected(own))
      .sort(
        (a, b) =>
          service.stepOf(a.action).record - service.stepOf(b.action).record ||
          a.action.sent.record - b.action.sent.record,
      );
  }

  judge({ action, protection, token, declared }: ProtectedWrite): Permit {
    const { work } = this.#service;
    const { certainty, leases, step } = work.ownerOf(action);
    for (const kind of declared) {
      const isMeant = (lease: HeldLease): boolean => lease.kind === kind;
      if (work.findClaimed(action.node, step, isMeant) !== undefined) continue;
      const lost = this.#findLastEnded(action, isMeant);
      return { type: "late", lost, wanted: lost ?? { kind, key: "", evidence: "announced" } };
    }
    if (token === undefined) {
      const hasEvidence = protection !== undefined && protection.evidence !== "unopposed";
      return hasEvidence ? this.#judgeBySite(action, protection) : COVERED;
    }
    // Each key counts its own tokens, so another task may hold an equal one.
    const hasToken = (lease: HeldLease): boolean => lease.token === token;
    const own = certainty === "followed" ? leases.filter(hasToken) : [];
    const held =
      own.length > 0 ? own.find((lease) => isClaimedAt(lease, step)) : work.findClaimed(action.node, step, hasToken);
    // A process may finish the writes that an earlier one had stored, with their tokens.
    const lost = held === undefined ? (own.at(-1) ?? this.#findLastEnded(action, hasToken)) : undefined;
    return lost === undefined ? COVERED : { type: "late", lost, wanted: lost };
  }

  /** True if the inferred tasks may hide a finding. A repetition is expensive, and one late write after a loss is no finding. */
  mayHideFinding(): boolean {
    const afterLoss = Map.groupBy(this.writes, (write) => this.#findUnfinishedLoss(write));
    afterLoss.delete(undefined);
    return (
      [...afterLoss.values()].some(({ length }) => length > 1) ||
      this.writes.some((write) => this.#mayHaveNoLease(write))
    );
  }

  /** A lease that the node of a write has lost, and whose work may still be going on. */
  #findUnfinishedLoss({ action, protection }: ProtectedWrite): HeldLease | undefined {
    const { work } = this.#service;
    const { leases, step } = work.ownerOf(action);
    const losses = this.#losses.get(action.node) ?? [];
    if (losses.length === 0) return undefined;
    if (protection?.scope === "process")
      return work.findClaimed(action.node, step, createFamilyTest(protection)) ? undefined : this.#findLastLoss(action);
    const isUnreleased = ({ scope, released }: HeldLease): boolean =>
      scope === "task" && (released?.time ?? Infinity) >= step.time;
    const since = step.time - findWorkTime(protection);
    for (let i = countWhile(losses, (lease) => findLossTime(lease) <= step.time) - 1; i >= 0; i--) {
      const lost = losses[i] as HeldLease;
      if (findLossTime(lost) < since) break;
      if (isUnreleased(lost)) return lost;
    }
    return leases.find((lease) => isLost(lease) && !isClaimedAt(lease, step) && isUnreleased(lease));
  }

  /** True after a failed `acquire`, and long after a release. A pool only mixes up tasks that work at the same time. */
  #mayHaveNoLease({ action, protection }: ProtectedWrite): boolean {
    const { work, firstFault } = this.#service;
    const { leases, step, denial } = work.ownerOf(action);
    if (protection?.scope !== "task" || leases.some((lease) => isClaimedAt(lease, step))) return false;
    if (denial?.reason === "unavailable") return true;
    if (step.time < firstFault) return false;
    // A pool passes a connection on when an answer arrives.
    const isHandedOver = [...walkBack(step, ({ time }) => time === step.time)].some(({ type }) => type === "answer");
    if (leases.length === 0 && !isHandedOver) return true;
    const { released } = leases.at(-1) ?? {};
    if (released !== undefined && step.time - released.time > findWorkTime(protection)) return true;
    return work.findClaimed(action.node, step, ({ scope }) => scope === "task") === undefined && !leases.some(isLost);
  }

  /** @param actions  Of one kind. */
  #listProtected(actions: readonly Action[]): ProtectedWrite[] {
    const service = this.#service;
    const { declarations, leases } = service.activity;
    const writes = [...Map.groupBy(actions, (action) => service.stepOf(action).stack)].flatMap(([stack, own]) => {
      const sites = this.#sites.find(own[0] as Action, stack);
      const protection = this.#findProtection(sites, own);
      return own.flatMap((action) => {
        const declared = declarations.find(action).filter((by) => by === "lock" || by === "fence");
        if (protection === undefined && action.guard === undefined && declared.length === 0) return [];
        return { action, kind: sites[0]?.kind ?? action.kind, protection, declared };
      });
    });
    const learned = writes.flatMap(({ action, protection }) => (protection === undefined ? [] : action));
    const tokens = learned.some(({ guard }) => guard === undefined) ? findTokens(learned, leases) : undefined;
    return writes.map((write) => ({ ...write, token: write.action.guard?.token ?? tokens?.get(write.action) }));
  }

  #findProtection(sites: readonly WriteSite[], actions: readonly Action[]): Protection | undefined {
    const service = this.#service;
    const all = sites.flatMap(({ protection }) => protection ?? []);
    const weakest =
      all.find(({ evidence }) => evidence === "partial") ?? all.find(({ scope }) => scope === "process") ?? all[0];
    if (weakest === undefined) return undefined;
    const protection = { ...weakest, leases: [...new Set(all.flatMap(({ leases }) => leases))] };
    // This seed may show, before its first fault, a path that the baseline did not take.
    const isRefuting = (action: Action): boolean =>
      service.stepOf(action).time < service.firstFault &&
      !service.isAfterOutage(action) &&
      isWithoutLease(this.#judgeBySite(action, protection));
    return all.length < sites.length || actions.some(isRefuting) ? { ...protection, evidence: "partial" } : protection;
  }

  #judgeBySite(action: Action, protection: Protection): Permit {
    const { work } = this.#service;
    const { certainty, leases, released, step } = work.ownerOf(action);
    const family = protection.leases[0] as LeaseFamily;
    const isMeant = createFamilyTest(protection);
    // The baseline may not have met this name, as in `feed:north`.
    const isLike = (lease: HeldLease): boolean =>
      (lease.evidence === "announced") === (family.evidence === "announced");
    const own = protection.scope === "task" ? leases.filter(isLike) : [];
    const last = own.at(-1);
    const isLastLost = last !== undefined && isLost(last) && !isClaimedAt(last, step) && !released.includes(last);
    // A job that has lost its own lock is not covered by that of the batch around it.
    const needsLast = isLastLost && certainty === "followed" && isMeant(last);
    if (!needsLast && own.some((lease) => isClaimedAt(lease, step))) return COVERED;
    if (protection.evidence === "partial" && !isLastLost) return COVERED;
    if (certainty === "followed" && protection.scope === "task")
      return this.#isTakenAgain(action, last, isMeant) ? COVERED : { type: "late", lost: last, wanted: last ?? family };
    if (work.findClaimed(action.node, step, isMeant) === undefined) {
      const lost = last ?? this.#findLastEnded(action, isMeant);
      return { type: "late", lost, wanted: lost ?? family };
    }
    const lost = family.hasOneKey && protection.leases.length === 1 ? undefined : this.#findLastLoss(action);
    const mayStillWork = lost !== undefined && isMeant(lost) && step.time <= findLossTime(lost) + (family.holdMax ?? 0);
    return mayStillWork && lost.overtaken === undefined ? { type: "undecided", lost } : COVERED;
  }

  /** A leader starts its work under its first grant. Another task may get the later ones for it, and writes nothing itself. */
  #isTakenAgain(action: Action, last: HeldLease | undefined, isMeant: (lease: HeldLease) => boolean): boolean {
    const { work, actions } = this.#service;
    const { step, denial } = work.ownerOf(action);
    const written = (this.#written ??= new Set(actions.flatMap((other) => work.ownerOf(other).leases)));
    const isSame = (lease: HeldLease): boolean =>
      last === undefined ? denial === undefined && isMeant(lease) : lease.key === last.key;
    return work.findClaimed(action.node, step, (lease) => isSame(lease) && !written.has(lease)) !== undefined;
  }

  #findLastLoss(action: Action): HeldLease | undefined {
    const losses = this.#losses.get(action.node) ?? [];
    const { time } = this.#service.stepOf(action);
    return losses[countWhile(losses, (lease) => findLossTime(lease) <= time) - 1];
  }

  /** The lease that ended last before a write, unless it ended with its process. Of an election, that is the fence. */
  #findLastEnded(action: Action, isMeant: (lease: HeldLease) => boolean): HeldLease | undefined {
    const { work, activity } = this.#service;
    const step = this.#service.stepOf(action);
    for (const last of work.listEnded(action.node, step)) {
      if (!isMeant(last)) continue;
      if (findClaimEnd(last) === last.exited) return undefined;
      const twins = last.scope === "process" ? activity.leases.listWithToken(action.node, last.token ?? "") : [];
      const hasClosed = (lease: HeldLease): boolean => (lease.noticed?.record ?? Infinity) < step.record;
      return twins.findLast((lease) => lease.kind === "fence" && isMeant(lease) && hasClosed(lease)) ?? last;
    }
    return undefined;
  }
}

/** A write of an overtaken holder was meant to be under its lock. */
function isWithoutLease(permit: Permit): boolean {
  return permit.type === "late" && permit.lost?.overtaken === undefined;
}

/** The lock under which the work of this write began, if another part of its task has released that lock in the meantime. */
export function findOutlivedLock({ work }: Service, action: Action): HeldLease | undefined {
  const { certainty, leases, released, step, beginning, denial } = work.ownerOf(action);
  const lease = leases.at(-1);
  if (certainty !== "followed" || lease === undefined || denial !== undefined) return undefined;
  if (released.includes(lease) || isLost(lease) || !work.hasFollowedRelease(lease)) return undefined;
  // An interval that was first needed under the lock, or the timer of a library that exports traces, serves the whole process.
  const isOfTick = (beginning?.record ?? -1) > lease.granted.record;
  const isOfLibrary = step.stack?.length === 0 && action.call?.decoder.isForServices === true;
  return isOfTick || isOfLibrary || leases.some((own) => isClaimedAt(own, step)) ? undefined : lease;
}

const familyNames = new WeakMap<Protection, ReadonlySet<string>>();

export function createFamilyTest(protection: Protection): (lease: Pick<HeldLease, "family">) => boolean {
  const names = familyNames.get(protection) ?? new Set(protection.leases.map(({ family }) => family));
  familyNames.set(protection, names);
  return ({ family }) => names.has(family);
}

/** The time for which the work under a lock may last, with room for a fault's delay. */
function findWorkTime(protection: Protection | undefined): Micros {
  return Math.max(WORK_TIME_MIN, 2 * (protection?.leases[0]?.holdMax ?? Infinity));
}

function findLossTime(lease: HeldLease): Micros {
  return findClaimEnd(lease)?.time ?? Infinity;
}
