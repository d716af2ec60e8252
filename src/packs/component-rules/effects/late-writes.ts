// Finds a task that goes on writing after its lock or fence is gone.
//
// One late write is no finding: correct code checks, awaits something, and then sends. A write is wrong if its code could have known.
import { nameFamily } from "../../../service/leases.ts";
import { findClaimEnd, findKnownEnd } from "../../../service/task-states.ts";
import type { Owner } from "../../../service/work.ts";
import type { Call, CallEvent } from "../../../trace/calls/call.ts";
import type { Micros } from "../../../trace/record.ts";
import type { HeldLease } from "../../../trace/tasks/lease.ts";
import { foldSteps, type TaskStep } from "../../../trace/tasks/steps.ts";
import { isGuardStatement, type Action } from "./activity.ts";
import { judgeOvertaken } from "./overtaken-holders.ts";
import { createFamilyTest, findOutlivedLock, type Permit, type Permits, type ProtectedWrite } from "./permits.ts";
import type { Service } from "./service.ts";
import { readContent } from "./tokens.ts";

/**
 * Writes of which none follows another may each have had a check of their own. That explains a short burst, but not so many over so
 * long a time.
 */
const PERSISTENT_WRITES = 3;
const PERSISTENT_SPAN: Micros = 1_000_000;
const NEVER: CallEvent = { time: -1, record: -1 };

export type LateWrite = ProtectedWrite & Extract<Permit, { type: "late" }> & { readonly owner: Owner };

/** How the code of a write could have known. */
export type Clue =
  | "earlier write"
  | "failed acquire"
  | "later request"
  | "no grant"
  | "time"
  | "retry"
  | "batch"
  | "unawaited";

/** The late writes of one kind after one loss, if at least one of them could have known. */
export interface LateSeries {
  readonly writes: readonly LateWrite[];
  /** The first write that proves the bug, or else the first that could have known. */
  readonly culprit: LateWrite;
  readonly clue: Clue;
  /** Set if the evidence is weak: why it is. */
  readonly doubt?: "retry" | "no effect" | "coincidence" | "queued" | "batch" | "unawaited" | "untold";
}

export interface LateWrites {
  readonly series: readonly LateSeries[];
  /** The first write of each kind that may be late, with the lock that it may have needed. */
  readonly undecided: readonly { readonly action: Action; readonly lost: HeldLease }[];
}

/** The time from which no message that a fault held back can arrive. */
export type FindQuietTime = (from: string, to: string) => Micros;

/** True if only the silence of another replica suggests that a write needs its lease. */
export function isGuessed({ protection, token, declared }: ProtectedWrite): boolean {
  return protection?.evidence === "exclusive" && token === undefined && declared.length === 0;
}

export function findLateWrites(service: Service, permits: Permits, findQuietTime: FindQuietTime): LateWrites {
  const late: LateWrite[] = [];
  const undecided = new Map<string, LateWrites["undecided"][number]>();
  for (const write of permits.writes) {
    const { action, kind } = write;
    const { node, to, call, sent } = action;
    // Only the calls of a known protocol show when they were first sent.
    if (call === undefined && node !== to && sent.time < findQuietTime(node, to)) continue;
    const permit = permits.judge(write);
    if (permit.type === "late") late.push({ ...write, ...permit, owner: service.work.ownerOf(action) });
    else if (permit.type === "undecided" && !undecided.has(kind)) undecided.set(kind, { action, lost: permit.lost });
  }
  const nameSeries = ({ action: { node, to, guard }, kind, lost }: LateWrite): string =>
    `${node} ${lost?.granted.record ?? -1} ${lost?.key ?? ""} ${to} ${guard === undefined ? kind : `guard ${guard.name}`}`;
  const judge = new SeriesJudge(service, late.length === 0 ? [] : permits.writes);
  const series = [...Map.groupBy(late, nameSeries).values()].flatMap((writes) => judge.judge(writes) ?? []);
  return { series, undecided: [...undecided.values()] };
}

class SeriesJudge {
  readonly #service: Service;
  readonly #byCheck: ReadonlyMap<string, readonly ProtectedWrite[]>;
  /** For each write: the last one of its node with the same content. */
  readonly #twins = new Map<Action, Action | undefined>();

  constructor(service: Service, writes: readonly ProtectedWrite[]) {
    this.#service = service;
    this.#byCheck = Map.groupBy(writes, (write) => this.#nameCheck(write));
    const latest = new Map<string, Action>();
    for (const { action } of writes) {
      // The statement of a guard is the same before each write.
      if (action.call === undefined || isGuardStatement(action)) continue;
      const name = `${action.node} ${nameContent(action.call)}`;
      this.#twins.set(action, latest.get(name));
      latest.set(name, action);
    }
  }

  judge(writes: readonly LateWrite[]): LateSeries | undefined {
    const { lost } = writes[0] as LateWrite;
    if (lost?.overtaken === undefined) return this.#judgeKnowing(writes);
    const knowing = writes.filter(({ owner }) => owner.step.record > (findKnownEnd(lost)?.record ?? Infinity));
    return this.#judgeOvertaken(writes, lost) ?? (knowing.length > 0 ? this.#judgeKnowing(knowing) : undefined);
  }

  #judgeOvertaken(writes: readonly LateWrite[], lost: HeldLease): LateSeries | undefined {
    const units = writes.filter(
      ({ action }) => findUnit(action) === action && this.#service.findEffect(action) !== undefined,
    );
    const due = (units[0]?.owner.step.time ?? 0) + PERSISTENT_SPAN;
    const culprit = units.slice(PERSISTENT_WRITES - 1).find(({ owner }) => owner.step.time >= due);
    const result = culprit && judgeOvertaken(this.#service, lost);
    if (culprit === undefined || result === undefined) return undefined;
    const doubt = result === "warning" ? "untold" : this.#findDoubt(culprit, { isPersistent: true, isQueued: false });
    return { writes, culprit, clue: "time", ...(doubt !== undefined && { doubt }) };
  }

  #judgeKnowing(writes: readonly LateWrite[]): LateSeries | undefined {
    const first = writes[0] as LateWrite;
    const late = new Set(writes.map(({ action }) => action));
    const findEarliest = createEarliestFinder(writes);
    const findWait = this.#createWaitFinder(first);
    const byWait = Map.groupBy(writes, ({ owner }) => findWait(owner.step));
    const isExplained = (write: LateWrite): boolean => {
      const wait = findWait(write.owner.step);
      return this.#hasOwnCheck(write) || (wait !== undefined && byWait.get(wait)?.length === 1);
    };
    const fresh = new Map<Action, LateWrite>();
    let weak: LateSeries | undefined;
    for (const write of writes) {
      const { action, owner } = write;
      const twin = this.#twins.get(action);
      const isRetry = twin !== undefined && late.has(twin) && isUnsuccessful(twin);
      const isFresh = !isRetry && !fresh.has(findUnit(action)) && (write === first || !isExplained(write));
      if (isFresh) fresh.set(findUnit(action), write);
      const isPersistent =
        isFresh && fresh.size >= PERSISTENT_WRITES && owner.step.time - first.owner.step.time >= PERSISTENT_SPAN;
      // Each tick of an interval comes after the one before, although it does not continue it.
      const isNewTick = owner.beginning?.type === "tick" && owner.beginning.time > first.owner.step.time;
      const clue =
        this.#findClue(write, isNewTick ? first : findEarliest(owner.step)) ?? (isPersistent ? "time" : undefined);
      if (clue === undefined) continue;
      // Each task may have checked its lock, and then have left one write in a shared queue.
      const isQueued = owner.certainty === "unknown" && writes.length <= this.#countHolders(first);
      const doubt = isRetry ? "retry" : this.#findDoubt(write, { isPersistent, isQueued });
      if (doubt === undefined) return { writes, culprit: write, clue };
      weak ??= { writes, culprit: write, clue, doubt };
    }
    if (weak !== undefined) return weak;
    if (!isExplained(first) && this.#repeatsTimelyCall(first))
      return { writes, culprit: first, clue: "retry", doubt: "retry" };
    const outliving = writes.find((write) => !isExplained(write) && this.#outlivesRelease(write));
    if (outliving !== undefined) return { writes, culprit: outliving, clue: "unawaited", doubt: "unawaited" };
    const culprit = this.#findBatch([...fresh.values()], findWait);
    return culprit && { writes, culprit, clue: "batch", doubt: "batch" };
  }

  /** @param earliest  The first late write of the series that has led to this one. */
  #findClue(write: LateWrite, earliest: LateWrite | undefined): Clue | undefined {
    const { action, owner, lost, wanted, protection, declared } = write;
    const { denial, beginning, leases, step } = owner;
    const since = findLoss(write).record;
    if (denial !== undefined && denial.at.record > since) {
      const family = nameFamily({ kind: "lock", key: denial.key });
      const isOfSite = protection?.scope === "task" && createFamilyTest(protection)({ family });
      if (isOfSite || family === nameFamily(wanted)) return "failed acquire";
    }
    const hasAsked = leases.length > 0 || this.#service.findCheck(action) !== undefined;
    if (beginning?.type === "request" && beginning.record > since && beginning.time <= step.time && !hasAsked)
      return "later request";
    if (
      earliest !== undefined &&
      earliest.owner.step.time < step.time &&
      findUnit(earliest.action) !== findUnit(action)
    )
      return "earlier write";
    return declared.length > 0 && lost === undefined ? "no grant" : undefined;
  }

  #findDoubt(
    { action, protection, token, declared }: LateWrite,
    { isPersistent, isQueued }: { readonly isPersistent: boolean; readonly isQueued: boolean },
  ): LateSeries["doubt"] {
    if (isQueued) return "queued";
    const isWeak = protection?.evidence === "coincident" || protection?.evidence === "partial";
    if (isWeak && token === undefined && declared.length === 0) return "coincidence";
    const hasArrived = action.guard !== undefined || action.call?.received !== undefined;
    // A message of an unknown protocol may be a retry, or may have waited in a buffer.
    const isHarmful =
      (isPersistent && hasArrived) || (action.call !== undefined && this.#service.findEffect(action) !== undefined);
    return isHarmful ? undefined : "no effect";
  }

  /** After an error, the other parts of a `Promise.all` end soon after the release. A retry in the background comes much later. */
  #outlivesRelease({ action, owner: { step } }: LateWrite): boolean {
    const { released, next } = findOutlivedLock(this.#service, action) ?? {};
    if (released === undefined || this.#service.findEffect(action) === undefined) return false;
    return step.time - released.time >= PERSISTENT_SPAN || (next?.ended?.record ?? Infinity) < step.record;
  }

  /** The first of several writes that a task made at once, when it had had the time to see its loss, and that took effect. */
  #findBatch(writes: readonly LateWrite[], findWait: (step: TaskStep) => TaskStep | undefined): LateWrite | undefined {
    const service = this.#service;
    const knowing = writes.filter((write) => {
      const { action, owner, lost } = write;
      const wait = findWait(owner.step);
      const answered = (wait && service.listActionsOf(wait)[0]?.call?.returned) ?? findLoss(write);
      return lost !== undefined && owner.step.time > answered.time && service.findEffect(action) !== undefined;
    });
    return [...Map.groupBy(knowing, ({ owner }) => owner.step.time).values()].find(({ length }) => length > 1)?.[0];
  }

  /** Returns a function that finds the call or the pool for which the task of a step was waiting when the loss came. */
  #createWaitFinder(write: LateWrite): (step: TaskStep) => TaskStep | undefined {
    const loss = findLoss(write).record;
    const isOpen = (step: TaskStep): boolean =>
      step.type === "pool" ||
      this.#service.listActionsOf(step).some(({ call }) => (call?.returned?.record ?? -1) > loss);
    return foldSteps<TaskStep>(({ previous }, found) => {
      return previous !== undefined && previous.record <= loss && isOpen(previous) ? previous : found;
    }, loss + 1);
  }

  /** The leases that the node of a write has had since the grant of the one that it lost. */
  #countHolders({ action, owner, lost }: LateWrite): number {
    let count = 0;
    for (const lease of this.#service.work.listEnded(action.node, owner.step)) {
      if ((findClaimEnd(lease) ?? NEVER).record < (lost?.granted.record ?? Infinity)) break;
      count++;
    }
    return count;
  }

  #nameCheck({ action, kind }: ProtectedWrite): string {
    return `${this.#service.findCheck(action)?.record ?? -1} ${kind}`;
  }

  #hasOwnCheck(write: LateWrite): boolean {
    const check = this.#service.findCheck(write.action);
    return check !== undefined && (this.#byCheck.get(this.#nameCheck(write))?.length ?? 0) <= check.count;
  }

  /** True if a late write repeats a call that its node had made under the lease, and that had not succeeded until then. */
  #repeatsTimelyCall({ action, owner, lost }: LateWrite): boolean {
    if (lost === undefined) return false;
    for (let twin = this.#twins.get(action); twin !== undefined; twin = this.#twins.get(twin)) {
      const { step, leases } = this.#service.work.ownerOf(twin);
      if (step.record <= lost.granted.record) break;
      const isOfOtherTask = owner.certainty === "followed" && owner.leases.includes(lost) && !leases.includes(lost);
      // TCP may still deliver a call that its caller has given up, and bring an answer that nobody reads.
      if (!isOfOtherTask && step.time < owner.step.time) return isUnsuccessful(twin) || twin.call?.lost !== undefined;
    }
    return false;
  }
}

/** Returns a function that finds the first of these writes that has led to a step. A wait in a pool is not the code's own. */
function createEarliestFinder(writes: readonly LateWrite[]): (step: TaskStep) => LateWrite | undefined {
  const byStep = Map.groupBy(writes, ({ owner }) => owner.step);
  return foldSteps<LateWrite>(
    (step, previous, other) =>
      previous ?? (step.type === "wake" && step.previous?.type === "pool" ? undefined : other) ?? byStep.get(step)?.[0],
    writes[0]?.owner.step.record,
  );
}

function findLoss({ lost }: LateWrite): CallEvent {
  return (lost && findKnownEnd(lost)) ?? NEVER;
}

/** A transaction counts as one write. */
function findUnit(action: Action): Action {
  return action.opener ?? action;
}

function isUnsuccessful({ call }: Action): boolean {
  return call?.returned === undefined || call.answered?.outcome === "failed";
}

function nameContent(call: Call): string {
  return call.request.idempotencyKey ?? call.request.field?.("") ?? readContent(call);
}
