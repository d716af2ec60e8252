// Carries out experiments on a testbed. Between two of them it rolls the stores back to the nearest moment that it has kept.
import type { ListAnswer, ListStep } from "../lab/pack/request-list.ts";
import type { ArmedBreakpoint } from "./call-watch.ts";
import type { Experiment, Observation, Role, Schedule, SentRequest, TestCase } from "./experiment.ts";
import type { Coroutine } from "./coroutine.ts";
import type { Checkpoint, Sending, Testbed } from "./testbed.ts";
import { hasText, listChanges } from "./stores.ts";

/** Time for which the second request may wait, as for a lock of the first, before the held call goes on. */
export const PATIENCE_MS = 250;
export const WAIT_MS = 5;
/** Tokens expire, so an older moment is reached again from the start. µs. */
const CHECKPOINT_AGE_MAX = 120_000_000;
/** A long run through the list keeps a moment after so many steps. */
const CHECKPOINT_EVERY = 10;
/** A client that repeats a request waits for a restart, and then for leases to end. */
const RETRY_PAUSES_MS = [2_000, 8_000, 55_000];
const FAULTS = {
  hold: { kind: "hold", for: "2m" },
  reset: { kind: "reset" },
  kill: { kind: "restart", how: "kill", down: "300ms" },
};

/** The moment after some steps, as a tree by the next step. */
interface CheckpointTree {
  readonly next: Map<ListStep, CheckpointTree>;
  kept?: { readonly checkpoint: Checkpoint; readonly failedSteps: readonly ListStep[] };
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
  /** The moment at which the stores are, if it was kept. */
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
    for (const probe of experiment.probes) probes.push((yield* testbed.finish(yield* testbed.begin(probe))).answer);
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
      failedSteps,
      end,
      ...hold,
    };
  }

  /** Brings the stores and the client to their state after the steps `before`. */
  *#reach({ before, restMs }: Pick<TestCase, "before" | "restMs">): Coroutine<NonNullable<CheckpointTree["kept"]>> {
    const testbed = this.#testbed;
    const root = this.#root;
    if (root.kept === undefined)
      root.kept = { checkpoint: (this.#present = yield* testbed.takeCheckpoint()), failedSteps: [] };
    const paths = [root];
    for (const step of before) {
      const { next } = paths.at(-1) as CheckpointTree;
      paths.push(next.get(step) ?? { next: new Map() });
      next.set(step, paths.at(-1) as CheckpointTree);
    }
    for (const path of paths.slice(1))
      if (testbed.now - (path.kept?.checkpoint.time ?? Infinity) > CHECKPOINT_AGE_MAX) delete path.kept;
    const start = paths.findLastIndex(({ kept }) => kept !== undefined);
    let kept = paths[start]?.kept ?? root.kept;
    if (this.#present !== kept.checkpoint) yield* testbed.rollBack(kept.checkpoint);
    const failedSteps = [...kept.failedSteps];
    for (let i = start; i < before.length; i++) {
      const step = before[i] as ListStep;
      const { problem } = yield* testbed.advance(step, restMs, { isJudged: this.#options.isJudged });
      if (problem !== undefined) failedSteps.push(step);
      if (i + 1 === before.length || (i + 1 - start) % CHECKPOINT_EVERY === 0)
        (paths[i + 1] as CheckpointTree).kept = kept = {
          checkpoint: yield* testbed.takeCheckpoint(),
          failedSteps: [...failedSteps],
        };
    }
    this.#present = kept.checkpoint;
    return kept;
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
    const { first, gate, patienceMs = PATIENCE_MS, waitMs = WAIT_MS } = schedule;
    const armed = gate && watch.arm(gate, "before", FAULTS.hold);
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
    const isOpen = ({ type, isTemporary }: SentRequest, attempt: number): boolean =>
      attempt < 2 ? type === "failed" || (attempt === 1 && isTemporary) : isTemporary;
    let last = ends[0] as End;
    for (const [attempt, pauseMs] of RETRY_PAUSES_MS.entries()) {
      const isDue = schedule.isRetried && isOpen(last.answer, attempt);
      if (isDue || attempt === 0) yield* testbed.scheduler.sleep(pauseMs);
      if (!isDue) break;
      ends[1] = last = yield* testbed.finish(yield* this.#begin(testCase, 1));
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
