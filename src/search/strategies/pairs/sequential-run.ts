// Runs that send the list in its own order, and note what each step calls and changes.
import type { Micros } from "../../../trace/record.ts";
import type { Change, SeenCall, SentRequest } from "../../../races/experiment.ts";
import type { Coroutine } from "../../../races/coroutine.ts";
import { BreakdownError, type Checkpoint, type Script, type Testbed } from "../../../races/testbed.ts";
import { listChanges } from "../../../races/stores.ts";
import type { List } from "./list.ts";

export interface StepResult {
  readonly answer: SentRequest;
  readonly changes: readonly Change[];
  readonly wallMs: number;
}

/** A step that is sent again after a rollback: once, and then once more. */
export interface StepReplay {
  readonly first: StepResult;
  readonly second: StepResult;
  /** The first one again, on the other node, if it was not accepted there. */
  readonly onSameNode?: StepResult;
}

interface StepOptions {
  readonly index: number;
  readonly restMs: number;
  readonly replica?: number;
  /** True if it is sent without its retries. */
  readonly isOnce?: boolean;
}

/** Time for which the idle stack is watched. Work with a longer period is not awaited. */
const IDLE_MS = 11_000;
/** The first run waits so long after each step, but not longer than tokens live after all of them. */
const LONG_REST_MS = 2_000;
const RESTS_MAX_MS = 120_000;
export const SHORT_REST_MS = 50;

/** The calls of a poller are those of the idle stack, with the same tables. */
export function nameBackground({ site, writes }: SeenCall): string {
  return `${site} ${writes.join()}`;
}

export class SequentialRun implements Script {
  readonly endsRun = true;
  testbed: Testbed | undefined;
  /** Up to the first step that failed. */
  results: StepResult[] = [];
  /** By index; empty if the stores cannot be rolled back. */
  replays: (StepReplay | undefined)[] = [];
  idle: { readonly calls: readonly SeenCall[]; readonly changes: readonly Change[] } = { calls: [], changes: [] };
  /** The locations of the stores that list their empty ones too, by server. */
  tables = new Map<string, string[]>();
  /** Time after an answer in which the service finishes its work. */
  restMs: number;
  isWhole = false;
  readonly #list: List;
  readonly #isFirst: boolean;

  /** @param restMs  Without it, the run measures that time, and tries the rollback. */
  constructor(list: List, restMs?: number) {
    this.#list = list;
    this.#isFirst = restMs === undefined;
    this.restMs = restMs ?? SHORT_REST_MS;
  }

  *run(testbed: Testbed): Coroutine {
    this.testbed = testbed;
    this.results = [];
    this.replays = [];
    const { facts } = this.#list;
    const checkpoints = [this.#isFirst ? yield* this.#watchIdle(testbed) : yield* testbed.takeCheckpoint()];
    // The rest of a lifetime is for the idle stack, and for sending each step twice more.
    const restsMs = Math.min(RESTS_MAX_MS, this.#list.tokenLifetimeMs / 4);
    const longMs = Math.max(this.restMs, Math.min(LONG_REST_MS, Math.ceil(restsMs / facts.length)));
    for (const index of facts.keys()) {
      const restMs = this.#isFirst ? longMs : this.restMs;
      const { stepResult, checkpoint } = yield* this.#sendStep(testbed, checkpoints[index] as Checkpoint, {
        index,
        restMs,
      });
      this.results.push(stepResult);
      checkpoints.push(checkpoint);
      if (stepResult.answer.problem !== undefined) return;
    }
    this.isWhole = true;
    if (!this.#isFirst) return;
    for (const [{ server, store }, { places: locations }] of (checkpoints.at(-1) as Checkpoint).dumps)
      if (store.holds === "rows") this.tables.set(server, [...locations.keys()]);
    this.restMs = Math.max(this.restMs, addMargin(findLag(this.results, new Set(this.idle.calls.map(nameBackground)))));
    yield* this.#replayAll(testbed, checkpoints);
  }

  *#watchIdle(testbed: Testbed): Coroutine<Checkpoint> {
    // A service may still be busy with its start.
    yield* testbed.scheduler.sleep(LONG_REST_MS);
    const before = yield* testbed.takeCheckpoint();
    const calls: SeenCall[] = [];
    testbed.watch.calls = calls;
    yield* testbed.scheduler.sleep(IDLE_MS);
    testbed.watch.calls = undefined;
    const after = yield* testbed.takeCheckpoint();
    this.idle = { calls, changes: listChanges(before.dumps, after.dumps) };
    this.restMs = Math.max(SHORT_REST_MS, addMargin(findPeriod(calls)));
    return after;
  }

  /** From the last step to the first, so that state outside the stores shows. */
  *#replayAll(testbed: Testbed, checkpoints: readonly Checkpoint[]): Coroutine {
    const { restMs } = this;
    try {
      for (const [index, { isFixture }] of [...this.#list.facts.entries()].reverse()) {
        if (isFixture) continue;
        const before = checkpoints[index] as Checkpoint;
        yield* testbed.rollBack(before);
        const { stepResult: first, checkpoint } = yield* this.#sendStep(testbed, before, { index, restMs, replica: 1 });
        testbed.memory = before.memory;
        const { stepResult: second } = yield* this.#sendStep(testbed, checkpoint, { index, restMs, isOnce: true });
        this.replays[index] = { first, second };
        if (first.answer.problem === undefined) continue;
        yield* testbed.rollBack(before);
        this.replays[index] = {
          first,
          second,
          onSameNode: (yield* this.#sendStep(testbed, before, { index, restMs })).stepResult,
        };
      }
    } catch (error) {
      // The remaining steps get runs of their own, which also show a crash.
      if (!(error instanceof BreakdownError)) throw error;
    }
  }

  *#sendStep(
    testbed: Testbed,
    before: Checkpoint,
    { index, restMs, replica = 0, isOnce = false }: StepOptions,
  ): Coroutine<{ readonly stepResult: StepResult; readonly checkpoint: Checkpoint }> {
    const answer = yield* testbed.advance(this.#list.resolve(isOnce ? { index } : index), restMs, { replica });
    const checkpoint = yield* testbed.takeCheckpoint();
    return {
      checkpoint,
      stepResult: { answer, changes: listChanges(before.dumps, checkpoint.dumps), wallMs: testbed.wallMs() },
    };
  }
}

/** The longest pause between two calls of one poller. Blocking reads wake at once, and so need no waiting. */
function findPeriod(calls: readonly SeenCall[]): Micros {
  const last = new Map<string, Micros>();
  let period = 0;
  const hasBlocking = new Set(
    calls.filter(({ step }) => step.request?.mayWait).map(({ step }) => `${step.from} ${step.to}`),
  );
  for (const { step, site, time, reads } of calls) {
    if (reads.length === 0 || hasBlocking.has(`${step.from} ${step.to}`)) continue;
    const key = `${step.from} ${site}`;
    period = Math.max(period, time - (last.get(key) ?? time));
    last.set(key, time);
  }
  return period;
}

/** The longest time from an answer to a call that its request led to. */
export function findLag(results: readonly StepResult[], background: ReadonlySet<string>): Micros {
  const lags = results.flatMap(({ answer: { calls, answeredAt } }) =>
    calls
      .filter((call) => call.writes.length > 0 && !background.has(nameBackground(call)))
      .map(({ time }) => time - answeredAt),
  );
  return lags.reduce((a, b) => Math.max(a, b), 0);
}

/** Half as much again, in steps of the short rest. */
function addMargin(time: Micros): number {
  return Math.ceil((1.5 * time) / 1_000 / SHORT_REST_MS) * SHORT_REST_MS;
}
