// Carries out experiments on a stage. Between two of them it rolls the stores back to the nearest moment that it has kept.
import type { ListAnswer, ListStep } from "../lab/pack/request-list.ts";
import type { ArmedGate } from "./call-watch.ts";
import type { Experiment, Outcome, Role, Schedule, SentRequest, Setting } from "./experiment.ts";
import type { Routine } from "./routine.ts";
import type { Moment, Sending, Stage } from "./stage.ts";
import { hasText, listChanges } from "./stores.ts";

/** Time for which the second request may wait, as for a lock of the first, before the held call goes on. */
export const PATIENCE_MS = 250;
export const WAIT_MS = 5;
/** Tokens expire, so an older moment is reached again from the start. µs. */
const MOMENT_AGE_MAX = 120_000_000;
/** A long walk through the list keeps a moment after so many steps. */
const MOMENT_EVERY = 10;
/** A client that repeats a request waits for a restart, and then for leases to end. */
const RETRY_PAUSES_MS = [2_000, 8_000, 55_000];
const FAULTS = {
  hold: { kind: "hold", for: "2m" },
  reset: { kind: "reset" },
  kill: { kind: "restart", how: "kill", down: "300ms" },
};

/** The moment after some steps, as a tree by the next step. */
interface Path {
  readonly next: Map<ListStep, Path>;
  kept?: { readonly moment: Moment; readonly failedSteps: readonly ListStep[] };
}

type End = NonNullable<Sending["end"]>;

interface Ends {
  readonly ends: readonly (End | undefined)[];
  readonly gate?: Outcome["gate"];
  readonly hitCall?: string | undefined;
}

export interface PerformerOptions {
  /** Time for late effects, such as those of a job, before the stores are read. */
  readonly lateMs: number;
  /** True if the expectations of the steps before the requests count for the rules of the run. */
  readonly isJudged: boolean;
}

export class Performer {
  readonly #stage: Stage;
  readonly #options: PerformerOptions;
  readonly #root: Path = { next: new Map() };
  /** The moment at which the stores are, if it was kept. */
  #present: Moment | undefined;

  constructor(stage: Stage, options: PerformerOptions) {
    this.#stage = stage;
    this.#options = options;
  }

  /** @throws {StageBreakdown} */
  *perform(experiment: Experiment): Routine<Outcome> {
    const stage = this.#stage;
    const { player, routines, watch, cluster } = stage;
    const { moment, failedSteps } = yield* this.#reach(experiment);
    this.#present = undefined;
    yield* stage.stores.markIds(experiment.bookkeeping);
    const { ends, ...gate } = yield* this.#send(experiment);
    const end = { time: stage.now, record: cluster.trace.point(1, stage.client, "requests.ended", {}) };
    yield* routines.sleep(experiment.restMs);
    watch.calls = undefined;
    for (const one of ends.toReversed())
      if (one?.answer.type === "accepted") stage.memory = player.addNames(stage.memory, one.memory);
    const probes: ListAnswer[] = [];
    for (const probe of experiment.probes) probes.push((yield* stage.finish(yield* stage.begin(probe))).answer);
    watch.calls = undefined;
    yield* routines.sleep(
      probes.length === 0 ? this.#options.lateMs : Math.max(this.#options.lateMs, experiment.restMs),
    );
    const { dumps } = yield* stage.remember();
    const answers = ends.map((one) => one?.answer);
    const given = player.describe(moment.memory) + JSON.stringify(experiment.requests);
    return {
      answers,
      probes,
      wallMs: stage.wallMs(),
      changes: listChanges(moment.dumps, dumps),
      issuedIds: new Set([...dumps.values()].flatMap(({ issuedIds = [] }) => issuedIds)),
      isKnown: (text) => given.includes(text) || hasText(moment.dumps, text),
      failedSteps,
      end,
      ...gate,
    };
  }

  /** Brings the stores and the client to their state after the steps `before`. */
  *#reach({ before, restMs }: Pick<Setting, "before" | "restMs">): Routine<NonNullable<Path["kept"]>> {
    const stage = this.#stage;
    const root = this.#root;
    if (root.kept === undefined) root.kept = { moment: (this.#present = yield* stage.remember()), failedSteps: [] };
    const paths = [root];
    for (const step of before) {
      const { next } = paths.at(-1) as Path;
      paths.push(next.get(step) ?? { next: new Map() });
      next.set(step, paths.at(-1) as Path);
    }
    for (const path of paths.slice(1))
      if (stage.now - (path.kept?.moment.time ?? Infinity) > MOMENT_AGE_MAX) delete path.kept;
    const start = paths.findLastIndex(({ kept }) => kept !== undefined);
    let kept = paths[start]?.kept ?? root.kept;
    if (this.#present !== kept.moment) yield* stage.returnTo(kept.moment);
    const failedSteps = [...kept.failedSteps];
    for (let i = start; i < before.length; i++) {
      const step = before[i] as ListStep;
      const { problem } = yield* stage.advance(step, restMs, { isJudged: this.#options.isJudged });
      if (problem !== undefined) failedSteps.push(step);
      if (i + 1 === before.length || (i + 1 - start) % MOMENT_EVERY === 0)
        (paths[i + 1] as Path).kept = kept = { moment: yield* stage.remember(), failedSteps: [...failedSteps] };
    }
    this.#present = kept.moment;
    return kept;
  }

  *#send(experiment: Experiment): Routine<Ends> {
    const { schedule } = experiment;
    if (schedule.type === "overlap") return yield* this.#overlap(experiment, schedule);
    if (schedule.type === "interrupt") return yield* this.#interrupt(experiment, schedule);
    const ends: (End | undefined)[] = [undefined, undefined];
    for (const [i, role] of schedule.order.entries()) {
      if (i > 0 && schedule.isHurried !== true) yield* this.#stage.routines.sleep(experiment.restMs);
      ends[role] = yield* this.#stage.finish(yield* this.#begin(experiment, role));
    }
    return { ends };
  }

  #begin({ requests, isSameNode }: Setting, role: Role): Routine<Sending> {
    return this.#stage.begin(requests[role], { replica: isSameNode ? 0 : role });
  }

  *#overlap(setting: Setting, schedule: Extract<Schedule, { type: "overlap" }>): Routine<Ends> {
    const stage = this.#stage;
    const { routines, watch } = stage;
    const { first, gate, patienceMs = PATIENCE_MS, waitMs = WAIT_MS } = schedule;
    const armed = gate && watch.arm(gate, "before", FAULTS.hold);
    const outer = yield* this.#begin(setting, first);
    if (armed !== undefined) yield* this.#awaitGate(armed, outer, setting.restMs);
    const wasOpen = outer.end === undefined;
    const inner = yield* this.#begin(setting, first === 0 ? 1 : 0);
    const { hit } = armed ?? {};
    let isGivenUp = false;
    if (hit !== undefined) {
      yield* routines.waitFor(() => inner.end !== undefined, patienceMs);
      yield* routines.sleep(waitMs);
      isGivenUp = !hit.isOpen() || (wasOpen && outer.end?.answer.type === "failed");
      hit.release();
    }
    const ends = [yield* stage.finish(outer), yield* stage.finish(inner)];
    const result = hit === undefined ? "missed" : isGivenUp ? "given-up" : "hit";
    return { ends: first === 0 ? ends : ends.toReversed(), ...(armed && { gate: result, hitCall: hit?.call }) };
  }

  *#interrupt(setting: Setting, schedule: Extract<Schedule, { type: "interrupt" }>): Routine<Ends> {
    const stage = this.#stage;
    const armed = stage.watch.arm(schedule.gate, schedule.phase, FAULTS[schedule.by]);
    const first = yield* this.#begin(setting, 0);
    yield* this.#awaitGate(armed, first, setting.restMs);
    const ends = [yield* stage.finish(first), undefined];
    const isOpen = ({ type, isTemporary }: SentRequest, attempt: number): boolean =>
      attempt < 2 ? type === "failed" || (attempt === 1 && isTemporary) : isTemporary;
    let last = ends[0] as End;
    for (const [attempt, pauseMs] of RETRY_PAUSES_MS.entries()) {
      const isDue = schedule.isRetried && isOpen(last.answer, attempt);
      if (isDue || attempt === 0) yield* stage.routines.sleep(pauseMs);
      if (!isDue) break;
      ends[1] = last = yield* stage.finish(yield* this.#begin(setting, 1));
    }
    return { ends, gate: armed.hit === undefined ? "missed" : "hit", hitCall: armed.hit?.call };
  }

  /** A call may come after the answer, from a job. */
  *#awaitGate(armed: ArmedGate, sending: Sending, restMs: number): Routine {
    const { routines, watch } = this.#stage;
    yield* routines.waitFor(() => armed.hit !== undefined || sending.end !== undefined);
    yield* routines.waitFor(() => armed.hit !== undefined, restMs);
    watch.disarm();
  }
}
