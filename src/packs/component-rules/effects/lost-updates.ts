// Finds locks that do not keep two updates of one row or key apart. It needs no fault.
//
// Each finding is one sequence: a task reads an item, another holder changes it, and the first task writes it all the same. That is a
// warning, since the write may not depend on the read. It is a failure if the item is a counter, and both tasks wrote the same count.
import { suggestExemption } from "../../../lab/checkers/views/calls-view.ts";
import { isClaimedAt } from "../../../service/task-states.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import type { Action } from "./activity.ts";
import { describeGrant, describeLoss } from "./late-write-story.ts";
import { findOutlivedLock } from "./permits.ts";
import type { Service } from "./service.ts";
import { AWAIT_ADVICE, nameKeySpace } from "./unawaited-writes.ts";
import { findUpdate, type Update } from "./updates.ts";
import { createCallStep, describeComponent, formatPlace, sortSteps, type Finding } from "./words.ts";

/** An item is a counter if all its updates add the same amount, to at least so many different values. */
const COUNTS_MIN = 3;

interface LockedUpdate extends Update {
  /** The locks of its task at the write, or else the one that its work has outlived. */
  readonly locks: readonly [HeldLease, ...HeldLease[]];
  readonly isOutlived: boolean;
}

interface Conflict {
  readonly cause: "different locks" | "early read" | "early release";
  readonly stale: LockedUpdate;
  /** Its write came between the read and the write of `stale`. */
  readonly other: LockedUpdate;
  readonly isLost: boolean;
}

export function findLostUpdates(service: Service, actions: readonly Action[]): Finding[] {
  const updates = actions.flatMap((action) => readLockedUpdate(service, action) ?? []);
  updates.sort((a, b) => a.writtenAt.record - b.writtenAt.record);
  const conflicts = [...Map.groupBy(updates, ({ item }) => item).values()].flatMap((own) =>
    listConflicts(service, own),
  );
  const nameConflict = ({ cause, stale, other }: Conflict): string =>
    `${cause} ${[stale, other]
      .map(({ locks }) => nameKeySpace(locks[0]))
      .sort()
      .join()}`;
  return [...Map.groupBy(conflicts, nameConflict).values()].map((all) => {
    const conflict = (all.find(({ isLost }) => isLost) ?? all[0]) as Conflict;
    return describeConflict(service, conflict);
  });
}

function readLockedUpdate(service: Service, write: Action): LockedUpdate | undefined {
  const { certainty, leases, step } = service.work.ownerOf(write);
  if (!write.isWrite || certainty !== "followed") return undefined;
  const outlived = findOutlivedLock(service, write);
  const [lock = outlived, ...outer] = leases.filter((lease) => isClaimedAt(lease, step)).reverse();
  const update = lock && findUpdate(service, write);
  return lock && update && { ...update, locks: [lock, ...outer], isOutlived: outlived !== undefined };
}

/** @param updates  Of one item, in the order of their effects. */
function listConflicts(service: Service, updates: readonly LockedUpdate[]): Conflict[] {
  const counts = updates.flatMap(({ numbers }) => numbers ?? []);
  const amounts = new Set(counts.map(({ from, to }) => to - from));
  const isCounter = amounts.size === 1 && !amounts.has(0) && new Set(counts.map(({ from }) => from)).size >= COUNTS_MIN;
  return updates.flatMap((stale, i) => {
    const other = updates[i - 1];
    if (other === undefined || other.writtenAt.record < stale.readAt.record || other.read === stale.read) return [];
    const cause = findCause(service, stale, other);
    const isLost = isCounter && stale.numbers !== undefined && stale.numbers.from === other.numbers?.from;
    // Tasks that find a cache empty all fill it with the same value.
    return cause === undefined || (!isLost && isFill(stale, other)) ? [] : { cause, stale, other, isLost };
  });
}

function findCause({ work }: Service, stale: LockedUpdate, other: LockedUpdate): Conflict["cause"] | undefined {
  if (stale.isOutlived) return "early release";
  if (other.isOutlived || stale.locks.some((lock) => other.locks.includes(lock))) return undefined;
  const common = stale.locks.find((lock) =>
    other.locks.some(({ key, server }) => key === lock.key && server === lock.server),
  );
  const { leases, step } = work.ownerOf(stale.read);
  if (common !== undefined) {
    // A read under an earlier grant belongs to an earlier round.
    const wasLocked = leases.some((lease) => lease.key === common.key && isClaimedAt(lease, step));
    return !wasLocked && step.record <= common.granted.record ? "early read" : undefined;
  }
  // The jobs of two accounts may well add to one list.
  const isMeantApart = !stale.replaces && nameKeySpace(stale.locks[0]) === nameKeySpace(other.locks[0]);
  return isMeantApart ? undefined : "different locks";
}

function isFill(stale: Update, other: Update): boolean {
  const [own, theirs] = [stale, other].map(({ write }) => write.call?.request.field?.(""));
  return stale.replaces && stale.numbers === undefined && own === theirs;
}

function describeCause({ cause, stale, other }: Conflict): { headline: string; reason: string; advice: string } {
  const { node } = stale.write;
  const lock = describeComponent(stale.locks[0]);
  switch (cause) {
    case "different locks":
      return {
        headline: "Two tasks updated the same data under different locks",
        reason: `It held ${lock}, and the other task ${describeComponent(other.locks[0])}`,
        advice: "Use one lock for both",
      };
    case "early read":
      return {
        headline: `${node} wrote what it had read before it got ${lock}`,
        reason: `It got ${lock} only after that read`,
        advice: "Read again under the lock",
      };
    case "early release":
      return {
        headline: `${node} released ${lock} before its work had ended`,
        reason: `Its work began under ${lock}, which it had released by then`,
        advice: AWAIT_ADVICE,
      };
  }
}

function describeConflict(service: Service, conflict: Conflict): Finding {
  const { cause, stale, other, isLost } = conflict;
  const { read, write, locks, numbers } = stale;
  const { headline, reason, advice } = describeCause(conflict);
  const rival = other.write.node === write.node ? "another of its tasks" : other.write.node;
  const counted = isLost ? numbers : undefined;
  const violation = {
    ...write.sent,
    nodes: [...new Set([write.node, other.write.node, write.to])],
    headline,
    message: `${write.node} sent ${formatPlace(service, write)}, although ${rival} had changed that data since its ${formatPlace(service, read)}. ${reason}. ${advice}`,
    ...(!isLost && {
      hint: `${suggestExemption(service.activity.run, write.to, write.kind)}, if the last write may win.`,
    }),
    expected: "one lock that is held from the read to the write",
    observed: counted === undefined ? "a change in between" : `two updates from ${counted.from} to ${counted.to}`,
    related: [read.sent.record, other.write.sent.record],
    steps: sortSteps([
      describeGrant(locks[0]),
      cause === "early release" ? describeLoss(locks[0]) : describeGrant(other.locks[0]),
      createCallStep(read, counted === undefined ? "" : `, and reads ${counted.from}`),
      createCallStep(other.write, `, from another task${counted === undefined ? "" : `, and writes ${counted.to}`}`),
      createCallStep(write, counted === undefined ? "" : `, and writes ${counted.to} too, so one update is lost`, {
        isBad: true,
      }),
    ]),
  };
  return { violation, isCertain: true };
}
