// Runs that send the list in its own order, and note what each step calls and changes.
import type { Micros } from "../../trace/record.ts";
import type { Change, SeenCall, SentRequest } from "../../races/experiment.ts";
import type { Routine } from "../../races/routine.ts";
import { StageBreakdown, type Moment, type Script, type Stage } from "../../races/stage.ts";
import { listChanges } from "../../races/stores.ts";
import type { List } from "./list.ts";

export interface Visit {
  readonly answer: SentRequest;
  readonly changes: readonly Change[];
  readonly wallMs: number;
}

/** A step that is sent again after a rollback: once, and then once more. */
export interface Revisit {
  readonly first: Visit;
  readonly second: Visit;
  /** The first one again, on the other node, if it was not accepted there. */
  readonly onSameNode?: Visit;
}

/** Time for which the idle stack is watched. Work with a longer period is not awaited. */
const IDLE_MS = 11_000;
/** The first walk waits so long after each step, but not longer than tokens live after all of them. */
const LONG_REST_MS = 2_000;
const RESTS_MAX_MS = 120_000;
export const SHORT_REST_MS = 50;

/** The calls of a poller are those of the idle stack, with the same tables. */
export function nameBackground({ site, writes }: SeenCall): string {
  return `${site} ${writes.join()}`;
}

export class Walk implements Script {
  readonly endsRun = true;
  stage: Stage | undefined;
  /** Up to the first step that failed. */
  visits: Visit[] = [];
  /** By index; empty if the stores cannot be rolled back. */
  revisits: (Revisit | undefined)[] = [];
  idle: { readonly calls: readonly SeenCall[]; readonly changes: readonly Change[] } = { calls: [], changes: [] };
  /** The places of the stores that list their empty ones too, by server. */
  tables = new Map<string, string[]>();
  /** Time after an answer in which the service finishes its work. */
  restMs: number;
  isWhole = false;
  readonly #list: List;
  readonly #isFirst: boolean;

  /** @param restMs  Without it, the walk measures that time, and tries the rollback. */
  constructor(list: List, restMs?: number) {
    this.#list = list;
    this.#isFirst = restMs === undefined;
    this.restMs = restMs ?? SHORT_REST_MS;
  }

  *play(stage: Stage): Routine {
    this.stage = stage;
    this.visits = [];
    this.revisits = [];
    const { facts } = this.#list;
    const moments = [this.#isFirst ? yield* this.#watchIdle(stage) : yield* stage.remember()];
    const longMs = Math.max(this.restMs, Math.min(LONG_REST_MS, Math.ceil(RESTS_MAX_MS / facts.length)));
    for (const index of facts.keys()) {
      const restMs = this.#isFirst ? longMs : this.restMs;
      const { visit, moment } = yield* this.#visit(stage, moments[index] as Moment, { index, restMs });
      this.visits.push(visit);
      moments.push(moment);
      if (visit.answer.problem !== undefined) return;
    }
    this.isWhole = true;
    if (!this.#isFirst) return;
    for (const [{ server, store }, { places }] of (moments.at(-1) as Moment).dumps)
      if (store.holds === "rows") this.tables.set(server, [...places.keys()]);
    this.restMs = Math.max(this.restMs, roundUp(findLag(this.visits, new Set(this.idle.calls.map(nameBackground)))));
    yield* this.#revisitAll(stage, moments);
  }

  *#watchIdle(stage: Stage): Routine<Moment> {
    // A service may still be busy with its start.
    yield* stage.routines.sleep(LONG_REST_MS);
    const before = yield* stage.remember();
    const calls: SeenCall[] = (stage.watch.calls = []);
    yield* stage.routines.sleep(IDLE_MS);
    stage.watch.calls = undefined;
    const after = yield* stage.remember();
    this.idle = { calls, changes: listChanges(before.dumps, after.dumps) };
    this.restMs = Math.max(SHORT_REST_MS, roundUp(findPeriod(calls)));
    return after;
  }

  /** From the last step to the first, so that state outside the stores shows. */
  *#revisitAll(stage: Stage, moments: readonly Moment[]): Routine {
    const { restMs } = this;
    try {
      for (const [index, { isFixture }] of [...this.#list.facts.entries()].reverse()) {
        if (isFixture) continue;
        const before = moments[index] as Moment;
        yield* stage.returnTo(before);
        const { visit: first, moment } = yield* this.#visit(stage, before, { index, restMs, replica: 1 });
        stage.memory = before.memory;
        const { visit: second } = yield* this.#visit(stage, moment, { index, restMs, isOnce: true });
        this.revisits[index] = { first, second };
        if (first.answer.problem === undefined) continue;
        yield* stage.returnTo(before);
        this.revisits[index] = {
          first,
          second,
          onSameNode: (yield* this.#visit(stage, before, { index, restMs })).visit,
        };
      }
    } catch (error) {
      // The remaining steps get runs of their own, which also show a crash.
      if (!(error instanceof StageBreakdown)) throw error;
    }
  }

  *#visit(
    stage: Stage,
    before: Moment,
    {
      index,
      restMs,
      replica = 0,
      isOnce = false,
    }: { index: number; restMs: number; replica?: number; isOnce?: boolean },
  ): Routine<{ readonly visit: Visit; readonly moment: Moment }> {
    const answer = yield* stage.advance(this.#list.resolve(isOnce ? { index } : index), restMs, { replica });
    const moment = yield* stage.remember();
    return { moment, visit: { answer, changes: listChanges(before.dumps, moment.dumps), wallMs: stage.wallMs() } };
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
export function findLag(visits: readonly Visit[], background: ReadonlySet<string>): Micros {
  const lags = visits.flatMap(({ answer: { calls, answeredAt } }) =>
    calls
      .filter((call) => call.writes.length > 0 && !background.has(nameBackground(call)))
      .map(({ time }) => time - answeredAt),
  );
  return lags.reduce((a, b) => Math.max(a, b), 0);
}

/** Half as much again, in steps of the short rest. */
function roundUp(time: Micros): number {
  return Math.ceil((1.5 * time) / 1_000 / SHORT_REST_MS) * SHORT_REST_MS;
}
