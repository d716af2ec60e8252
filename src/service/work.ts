// The model of a service's work: which task made each call, and which leases that task had. Rules, searches and explanations read it.
//
// An example. A process runs `Promise.all([locks.using("a", write), locks.using("b", write)])`, and both writes share one connection.
//
// 1. `leases.ts` knows from the records that the node has held "a" and "b", and from when to when.
// 2. Each write is a *step* of a task. `service/tasks` follows the promises of the program, and so knows the steps before it: one of them
//    is the grant of "a" or of "b". In a run that was not followed, `inferred-steps.ts` guesses them from the causes of records.
// 3. This file passes each lock along those steps. A fence or an election belongs to the whole process instead.
// 4. `profile.ts` learns from a run without faults which *sites*, or places in the code, always have which leases.
//
// Following promises is expensive, so an ordinary run only guesses. If that leaves a doubt, `effects/judge-calls.ts` in the components'
// pack asks for the followed tasks, and the run is repeated. `examine/runs/following.ts` saves that repetition where it expects the question.
import type { Call, CallEvent } from "../trace/calls/call.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { HeldLease } from "../trace/tasks/lease.ts";
import type { FollowedTasks, TaskStep } from "../trace/tasks/steps.ts";
import { defineView, type Views } from "../lab/checkers/views/views.ts";
import { inferredStepsView, type InferredSteps } from "./inferred-steps.ts";
import { leasesView, nameFamily, type Leases } from "./leases.ts";
import { findClaimEnd, TaskStates, type LeaseFacts, type TaskState } from "./task-states.ts";
import { countWhile, Timeline } from "./timeline.ts";

/** A call, or a message that is none. */
export interface Sending {
  readonly node: string;
  readonly call?: Call | undefined;
  readonly sent: CallEvent;
}

/** The task that made a call, at that moment. */
export interface Owner extends TaskState {
  /** `unknown`: the code that made it works for several tasks, as a batcher does. It then has no leases. */
  readonly certainty: "followed" | "inferred" | "unknown";
  /** Its time is that at which the code made the call. Only a followed one knows of a wait in a pool. */
  readonly step: TaskStep;
}

export class Work {
  /** The leases of the user's programs, in the order of their grants. */
  readonly leases: readonly HeldLease[];
  readonly followed: FollowedTasks | undefined;
  readonly requests: InferredSteps["requests"];
  readonly #inferredStates: TaskStates;
  readonly #followedStates: TaskStates | undefined;
  readonly #owners = new WeakMap<Sending, Owner>();
  readonly #claims = new Map<string, Timeline<HeldLease>>();
  /** By node, in the order of their ends. */
  readonly #ended: ReadonlyMap<string, readonly HeldLease[]>;

  constructor(facts: LeaseFacts, inferred: InferredSteps, followed: FollowedTasks | undefined) {
    this.leases = facts.leases;
    this.followed = followed;
    this.requests = inferred.requests;
    this.#inferredStates = new TaskStates(inferred, facts);
    this.#followedStates = followed && new TaskStates(followed, facts);
    for (const [node, own] of Map.groupBy(this.leases, (lease) => lease.node))
      this.#claims.set(node, new Timeline(own, (lease) => [lease.granted.record, findEndRecord(lease)]));
    const ended = this.leases.filter(findClaimEnd).sort((a, b) => findEndRecord(a) - findEndRecord(b));
    this.#ended = Map.groupBy(ended, ({ node }) => node);
  }

  ownerOf(sending: Sending): Owner {
    const owner = this.#owners.get(sending) ?? this.#findOwner(sending);
    this.#owners.set(sending, owner);
    return owner;
  }

  /** Yields the leases that any task of a node took for its own at a moment, the latest first. */
  listClaimed(node: string, { record }: CallEvent): Iterable<HeldLease> {
    return this.#claims.get(node)?.listAt(record) ?? [];
  }

  findClaimed(node: string, { record }: CallEvent, isMeant: (lease: HeldLease) => boolean): HeldLease | undefined {
    return this.#claims.get(node)?.findAt(record, isMeant);
  }

  /** Yields the leases that a node had given up before a moment, the latest first. */
  *listEnded(node: string, { record }: CallEvent): Generator<HeldLease> {
    const ended = this.#ended.get(node) ?? [];
    for (let i = countWhile(ended, (lease) => findEndRecord(lease) < record) - 1; i >= 0; i--)
      yield ended[i] as HeldLease;
  }

  /** True if the step in which a task released this lock was followed. */
  hasFollowedRelease(lease: HeldLease): boolean {
    return this.#followedStates?.releases.has(lease) === true;
  }

  #findOwner({ call, sent }: Sending): Owner {
    const states = this.#followedStates;
    const followed = call && states?.findStep(call, sent);
    if (states !== undefined && followed !== undefined) {
      const state = states.read(followed);
      if (states.isShared(followed)) return { certainty: "unknown", step: followed, leases: [], released: [] };
      // Code that a socket calls has no beginning, and may well continue some task.
      if (state.beginning !== undefined || state.leases.length > 0)
        return { ...state, certainty: "followed", step: followed };
    }
    const step = this.#inferredStates.findStep(call, sent) ?? { type: "call", ...sent, previous: undefined };
    const hasWaited = followed !== undefined && followed.time < step.time;
    return { ...this.#inferredStates.read(step), certainty: "inferred", step: hasWaited ? followed : step };
  }
}

function findEndRecord(lease: HeldLease): number {
  return findClaimEnd(lease)?.record ?? Infinity;
}

/** Collects during a run what its {@link Work} is made of. */
export class WorkView implements TraceListener {
  readonly triggers = [];
  readonly #leases: Leases;
  readonly #steps: InferredSteps;
  readonly #releaseCalls = new Map<HeldLease, Call>();

  constructor(views: Views) {
    this.#leases = views.of(leasesView);
    this.#steps = views.of(inferredStepsView);
    this.#leases.listen(({ type, call }, lease) => {
      if (type === "released" && call !== undefined && lease !== undefined)
        this.#releaseCalls.getOrInsertComputed(lease, () => call);
    });
  }

  on(): void {
    // The other views receive the records.
  }

  /** The leases with which the user's programs do their work. */
  listLeases(): HeldLease[] {
    const own = this.#leases.all.filter((lease) => this.#steps.watched.has(lease.node) && this.#leases.isLock(lease));
    const families = [...Map.groupBy(own, ({ server, family }) => `${server} ${family}`).values()];
    const working = new Set(families.filter(isForWork).flat());
    return own.filter((lease) => working.has(lease));
  }

  /** @param leaseCalls  The calls that ask for, renew or release a lease. */
  read(followed?: FollowedTasks, leaseCalls: readonly Call[] = []): Work {
    const leases = this.listLeases();
    const families = new Set(leases.flatMap(({ server, family }) => (server === "" ? [] : family)));
    const denials = this.#leases.denials.filter(
      ({ server, key }) => server === "" || families.has(nameFamily({ kind: "lock", key })),
    );
    return new Work({ leases, denials, leaseCalls, releaseCalls: this.#releaseCalls }, this.#steps, followed);
  }
}

/** A lock that each node takes just once and briefly is that of a migration. */
function isForWork(family: readonly HeldLease[]): boolean {
  if (family.some(({ evidence, renewed }) => evidence === "announced" || renewed !== undefined)) return true;
  const isRepeated = new Set(family.map(({ node }) => node)).size < family.length;
  return isRepeated || family.some(({ ended }) => ended?.reason !== "released");
}

export const workView = defineView((views) => new WorkView(views));
