// Passes locks along the steps of tasks, so that each step knows what its task held, had released and was refused.
import type { Call, CallEvent } from "../trace/calls/call.ts";
import type { HeldLease, LeaseDenial } from "../trace/tasks/lease.ts";
import { foldSteps, walkBack, type TaskStep, type TaskSteps } from "../trace/tasks/steps.ts";

/** The locks that are kept for a task. A loop may take thousands, and leave them to expire. */
const LEASES_MAX = 16;

export interface LeaseFacts {
  readonly leases: readonly HeldLease[];
  readonly denials: readonly LeaseDenial[];
  readonly leaseCalls: readonly Call[];
  readonly releaseCalls: ReadonlyMap<HeldLease, Call>;
}

export interface TaskState {
  /** The locks that it has taken, or that the task which started it had, the latest last. One that has ended stays until the next grant. */
  readonly leases: readonly HeldLease[];
  /** Those of them whose release is among its own steps. */
  readonly released: readonly HeldLease[];
  /** Its last attempt to get a lock, if that failed. */
  readonly denial?: LeaseDenial | undefined;
  /** Its latest start, request or tick. */
  readonly beginning?: TaskStep | undefined;
}

const NO_STATE: TaskState = { leases: [], released: [] };

/** The moment from which a holder no longer takes a lease for its own, or is overtaken. The server may have ended it long before. */
export function findClaimEnd(lease: HeldLease): CallEvent | undefined {
  return lease.overtaken ?? findKnownEnd(lease);
}

/** The moment from which the records show that a holder knows its lease to be over. */
export function findKnownEnd({ noticed, released, exited }: HeldLease): CallEvent | undefined {
  if (noticed !== undefined && released !== undefined) return noticed.record < released.record ? noticed : released;
  return noticed ?? released ?? exited;
}

/** True if the holder was overtaken, or learned of its loss, before it released the lease. */
export function isLost(lease: HeldLease): boolean {
  return lease.overtaken !== undefined || (lease.noticed !== undefined && findKnownEnd(lease) === lease.noticed);
}

export function isClaimedAt(lease: HeldLease, { record }: CallEvent): boolean {
  return lease.granted.record < record && (findClaimEnd(lease)?.record ?? Infinity) >= record;
}

export class TaskStates {
  readonly releases = new Map<HeldLease, TaskStep>();
  readonly #steps: TaskSteps;
  readonly #changes = new Map<TaskStep | undefined, ((state: TaskState) => TaskState)[]>();
  readonly #fold = foldSteps<TaskState>((step, previous = NO_STATE, other) => this.#advance(step, previous, other));
  readonly #leaseSteps: readonly (TaskStep | undefined)[];
  #shared: ReadonlySet<TaskStep | undefined> | undefined;

  constructor(steps: TaskSteps, { leases, denials, leaseCalls, releaseCalls }: LeaseFacts) {
    this.#steps = steps;
    this.#leaseSteps = leaseCalls.map(({ id }) => steps.calls.get(id));
    const answers = new Map<TaskStep | undefined, TaskStep[]>();
    for (const step of steps.all)
      if (step.type === "answer") answers.getOrInsertComputed(step.previous, () => []).push(step);
    // Tasks that are started together all follow the first one's request for its lock. Only that one follows the answer.
    const listResults = (call: Call | undefined, at: CallEvent): (TaskStep | undefined)[] => {
      const step = this.findStep(call, at);
      return (call && step && answers.get(step)) ?? [step];
    };
    for (const step of this.#leaseSteps)
      this.#addChange(step, (state) => (state.denial === undefined ? state : { ...state, denial: undefined }));
    for (const denial of denials)
      for (const step of listResults(denial.call, denial.at)) this.#addChange(step, (state) => ({ ...state, denial }));
    for (const lease of leases.filter(({ scope }) => scope === "task")) {
      for (const step of listResults(lease.call, lease.granted))
        this.#addChange(step, (state) => ({ ...keepLeases(state, [...state.leases, lease]), denial: undefined }));
      const release = lease.released && this.findStep(releaseCalls.get(lease), lease.released);
      if (release === undefined) continue;
      this.releases.set(lease, release);
      this.#addChange(release, (state) => keepLeases({ ...state, released: [...state.released, lease] }, state.leases));
    }
  }

  findStep(call: Call | undefined, { record }: CallEvent): TaskStep | undefined {
    return call === undefined ? this.#steps.records.get(record) : this.#steps.calls.get(call.id);
  }

  read(step: TaskStep | undefined): TaskState {
    return this.#fold(step) ?? NO_STATE;
  }

  /** True for a step of code that works for several tasks. */
  isShared(step: TaskStep): boolean {
    return (this.#shared ??= this.#findShared()).has(step);
  }

  #addChange(step: TaskStep | undefined, change: (state: TaskState) => TaskState): void {
    if (step !== undefined) this.#changes.getOrInsertComputed(step, () => []).push(change);
  }

  #advance(step: TaskStep, previous: TaskState, other: TaskState | undefined): TaskState {
    if (step.type === "start" || step.type === "request" || step.type === "tick")
      return { ...previous, beginning: step, denial: undefined };
    if (step.type === "join" && other !== undefined && other !== previous) return join(previous, other);
    return this.#changes.get(step)?.reduce((state, change) => change(state), previous) ?? previous;
  }

  /**
   * A queue of callbacks runs the write of job 2 when that of job 1 has ended, so it seems to be a further step of job 1. Two facts give
   * it away: job 2 goes on because of it, and job 1 releases its lock without waiting for it.
   */
  #findShared(): Set<TaskStep | undefined> {
    const awaited = new Set<TaskStep>();
    for (const last of [...this.#leaseSteps, ...this.releases.values()])
      for (const step of walkBack(last, (one) => !awaited.has(one))) awaited.add(step);
    const shared = new Set<TaskStep | undefined>();
    const findLock = (step: TaskStep | undefined): HeldLease | undefined => this.read(step).leases.at(-1);
    const isUnclaimed = (step: TaskStep): boolean =>
      !awaited.has(step) && !shared.has(step) && !this.#changes.has(step);
    for (const step of this.#steps.all) {
      if (shared.has(step.previous) && isUnclaimed(step) && findLock(step) !== undefined) shared.add(step);
      if (step.type !== "wake" || step.previous?.type === "pool") continue;
      const waiting = findLock(step);
      const running = findLock(step.other);
      if (waiting === undefined || waiting === running || this.read(step).released.includes(waiting)) continue;
      for (const earlier of walkBack(step.other, isUnclaimed)) {
        shared.add(earlier);
        // Nothing shows where the work of a task without a lock began.
        if (running === undefined && earlier.type === "call") break;
      }
    }
    return shared;
  }
}

function join(own: TaskState, other: TaskState): TaskState {
  const leases = [...new Set([...own.leases, ...other.leases])].sort((a, b) => a.granted.record - b.granted.record);
  const denial = (own.denial?.at.record ?? -1) > (other.denial?.at.record ?? -1) ? own.denial : other.denial;
  const isCurrent = denial !== undefined && leases.every(({ granted }) => granted.record < denial.at.record);
  const released = [...own.released, ...other.released];
  return keepLeases({ ...own, released, denial: isCurrent ? denial : undefined }, leases);
}

/** Drops the locks that had ended when their server granted the last one. */
function keepLeases(state: TaskState, all: readonly HeldLease[]): TaskState {
  const last = all.at(-1);
  const isKept = (lease: HeldLease): boolean =>
    lease.server !== last?.server || (findClaimEnd(lease)?.record ?? Infinity) > last.granted.record;
  const leases = [...new Set(all)].filter(isKept).slice(-LEASES_MAX);
  return { ...state, leases, released: leases.filter((lease) => state.released.includes(lease)) };
}
