// Carries out experiments on a testbed. Between two of them it rolls the stores back to the nearest checkpoint.
import type { ListAnswer, ListStep } from "../lab/pack/request-list.ts";
import type { ArmedBreakpoint } from "./call-watch.ts";
import type { Experiment, Observation, Role, Schedule, SentRequest, TestCase } from "./experiment.ts";
import type { Coroutine } from "./coroutine.ts";
import type { Checkpoint, Sending, Testbed } from "./testbed.ts";
import { hasText, listChanges, listValues } from "./stores.ts";
import { assert } from "../ports/errors.ts";
import { LIST_DEFAULTS } from "../lab/scenario/list-rules.ts";

/** Time for which the second request may wait, as for a lock of the first, before the held call goes on. */
export const PATIENCE_MS = LIST_DEFAULTS.patienceMs;
export const WAIT_MS = LIST_DEFAULTS.waitMs;
/** Tokens expire, so an older checkpoint is reached again from the start. µs. */
const CHECKPOINT_AGE_MAX = 120_000_000;
/** A long run through the list takes a checkpoint after so many steps. */
const CHECKPOINT_EVERY = 10;
/** A client that repeats a request waits for a restart, and then for leases to end. */
const RETRY_PAUSES_MS = [2_000, 8_000, 55_000];
const FAULTS = {
  hold: { kind: "hold", for: "2m" },
  reset: { kind: "reset" },
  kill: { kind: "restart", how: "kill", down: "300ms" },
};

/** The checkpoint after some steps, as a tree by the next step. */
interface CheckpointTree {
  readonly next: Map<ListStep, CheckpointTree>;
  kept?: PreparedState;
}

/** The stores and the client after some steps. */
interface PreparedState {
  readonly checkpoint: Checkpoint;
  readonly failedSteps: readonly ListStep[];
}

type End = NonNullable<Sending["end"]>;

interface Ends {
  readonly ends: readonly (End | undefined)[];
  readonly breakpoint?: Observation["breakpoint"];
  readonly hitCall?: string | undefined;
}

export interface RunnerOptions {
  /** Time for late effects, such as those of a job, before the stores are read. */
  readonly lateMs: number;
  /** True if the expectations of the steps before the requests count for the rules of the run. */
  readonly isJudged: boolean;
}

export class ExperimentRunner {
  readonly #testbed: Testbed;
  readonly #options: RunnerOptions;
  readonly #root: CheckpointTree = { next: new Map() };
  /** The checkpoint that the stores equal now, if there is one. */
  #present: Checkpoint | undefined;

  constructor(testbed: Testbed, options: RunnerOptions) {
    this.#testbed = testbed;
    this.#options = options;
  }

  /** @throws {BreakdownError} */
  *run(experiment: Experiment): Coroutine<Observation> {
    const testbed = this.#testbed;
    const { player, scheduler, watch, cluster } = testbed;
    const { checkpoint, failedSteps } = yield* this.#reach(experiment);
    this.#present = undefined;
    yield* testbed.stores.markIds(experiment.bookkeeping);
    const { ends, ...hold } = yield* this.#send(experiment);
    const end = { time: testbed.now, record: cluster.trace.point(1, testbed.client, "requests.ended", {}) };
    yield* scheduler.sleep(experiment.restMs);
    watch.calls = undefined;
    for (const one of ends.toReversed())
      if (one?.answer.type === "accepted") testbed.memory = player.addNames(testbed.memory, one.memory);
    const probes: ListAnswer[] = [];
    for (const probe of experiment.probes) {
      const sending = yield* testbed.begin(probe);
      const { answer } = yield* testbed.finish(sending);
      probes.push(answer);
    }
    watch.calls = undefined;
    yield* scheduler.sleep(
      probes.length === 0 ? this.#options.lateMs : Math.max(this.#options.lateMs, experiment.restMs),
    );
    const { dumps } = yield* testbed.takeCheckpoint();
    const answers = ends.map((one) => one?.answer);
    const given = player.describe(checkpoint.memory) + JSON.stringify(experiment.requests);
    return {
      answers,
      probes,
      wallMs: testbed.wallMs(),
      changes: listChanges(checkpoint.dumps, dumps),
      issuedIds: new Set([...dumps.values()].flatMap(({ issuedIds = [] }) => issuedIds)),
      isKnown: (text) => given.includes(text) || hasText(checkpoint.dumps, text),
      listStored: (location) => listValues(dumps, location),
      failedSteps,
      end,
      ...hold,
    };
  }

  /** Brings the stores and the client to their state after the steps `before`. */
  *#reach({ before, restMs }: Pick<TestCase, "before" | "restMs">): Coroutine<PreparedState> {
    const testbed = this.#testbed;
    if (this.#root.kept === undefined) {
      this.#present = yield* testbed.takeCheckpoint();
      this.#root.kept = { checkpoint: this.#present, failedSteps: [] };
    }
    const path = this.#findPath(before);
    const start = path.findLastIndex(({ kept }) => kept !== undefined);
    let state = path[start]?.kept;
    assert(state !== undefined, "the root of the checkpoints is kept");
    if (this.#present !== state.checkpoint) yield* testbed.rollBack(state.checkpoint);

    const failedSteps = [...state.failedSteps];
    for (let sent = start + 1; sent <= before.length; sent++) {
      const step = before[sent - 1] as ListStep;
      const { problem } = yield* testbed.advance(step, restMs, { isJudged: this.#options.isJudged });
      if (problem !== undefined) failedSteps.push(step);
      const isCheckpointDue = sent === before.length || (sent - start) % CHECKPOINT_EVERY === 0;
      if (!isCheckpointDue) continue;
      state = { checkpoint: yield* testbed.takeCheckpoint(), failedSteps: [...failedSteps] };
      (path[sent] as CheckpointTree).kept = state;
    }
    this.#present = state.checkpoint;
    return state;
  }

  /** Returns the root, and the node of the tree after each step. It drops their checkpoints if those are too old. */
  #findPath(steps: readonly ListStep[]): CheckpointTree[] {
    let node = this.#root;
    const path = [node];
    for (const step of steps) {
      const child: CheckpointTree = node.next.get(step) ?? { next: new Map() };
      node.next.set(step, child);
      const isStale = child.kept !== undefined && this.#testbed.now - child.kept.checkpoint.time > CHECKPOINT_AGE_MAX;
      if (isStale) delete child.kept;
      path.push(child);
      node = child;
    }
    return path;
  }

  *#send(experiment: Experiment): Coroutine<Ends> {
    const { schedule } = experiment;
    if (schedule.type === "overlap") return yield* this.#overlap(experiment, schedule);
    if (schedule.type === "interrupt") return yield* this.#interrupt(experiment, schedule);
    const ends: (End | undefined)[] = [undefined, undefined];
    for (const [i, role] of schedule.order.entries()) {
      if (i > 0 && schedule.isHurried !== true) yield* this.#testbed.scheduler.sleep(experiment.restMs);
      ends[role] = yield* this.#testbed.finish(yield* this.#begin(experiment, role));
    }
    return { ends };
  }

  #begin({ requests, isSameNode }: TestCase, role: Role): Coroutine<Sending> {
    return this.#testbed.begin(requests[role], { replica: isSameNode ? 0 : role });
  }

  *#overlap(testCase: TestCase, schedule: Extract<Schedule, { type: "overlap" }>): Coroutine<Ends> {
    const testbed = this.#testbed;
    const { scheduler, watch } = testbed;
    const { first, gate, phase = "before", patienceMs = PATIENCE_MS, waitMs = WAIT_MS } = schedule;
    const armed = gate && watch.arm(gate, phase, FAULTS.hold);
    const outer = yield* this.#begin(testCase, first);
    if (armed !== undefined) yield* this.#awaitBreakpoint(armed, outer, testCase.restMs);
    const wasOpen = outer.end === undefined;
    const inner = yield* this.#begin(testCase, first === 0 ? 1 : 0);
    const { hit } = armed ?? {};
    let isGivenUp = false;
    if (hit !== undefined) {
      yield* scheduler.waitFor(() => inner.end !== undefined, patienceMs);
      yield* scheduler.sleep(waitMs);
      isGivenUp = !hit.isOpen() || (wasOpen && outer.end?.answer.type === "failed");
      hit.release();
    }
    const ends = [yield* testbed.finish(outer), yield* testbed.finish(inner)];
    const result = hit === undefined ? "missed" : isGivenUp ? "given-up" : "hit";
    return { ends: first === 0 ? ends : ends.toReversed(), ...(armed && { breakpoint: result, hitCall: hit?.call }) };
  }

  *#interrupt(testCase: TestCase, schedule: Extract<Schedule, { type: "interrupt" }>): Coroutine<Ends> {
    const testbed = this.#testbed;
    const armed = testbed.watch.arm(schedule.gate, schedule.phase, FAULTS[schedule.by]);
    const first = yield* this.#begin(testCase, 0);
    yield* this.#awaitBreakpoint(armed, first, testCase.restMs);
    const ends = [yield* testbed.finish(first), undefined];
    let last = ends[0] as End;
    for (const [attempt, pauseMs] of RETRY_PAUSES_MS.entries()) {
      const isDue = schedule.isRetried && needsRetry(last.answer, attempt);
      if (isDue || attempt === 0) yield* testbed.scheduler.sleep(pauseMs);
      if (!isDue) break;
      last = yield* testbed.finish(yield* this.#begin(testCase, 1));
      ends[1] = last;
    }
    return { ends, breakpoint: armed.hit === undefined ? "missed" : "hit", hitCall: armed.hit?.call };
  }

  /** A call may come after the answer, from a job. */
  *#awaitBreakpoint(armed: ArmedBreakpoint, sending: Sending, restMs: number): Coroutine {
    const { scheduler, watch } = this.#testbed;
    yield* scheduler.waitFor(() => armed.hit !== undefined || sending.end !== undefined);
    yield* scheduler.waitFor(() => armed.hit !== undefined, restMs);
    watch.disarm();
  }
}

/** A client repeats a failed request twice. From the first repetition on, it also follows an answer that asks it to try later. */
function needsRetry({ type, isTemporary }: SentRequest, retries: number): boolean {
  if (type === "failed" && retries < 2) return true;
  return isTemporary && retries > 0;
}
