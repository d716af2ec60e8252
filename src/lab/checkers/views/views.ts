import type { TraceListener } from "../../../trace/listeners.ts";
import type { Micros } from "../../../trace/record.ts";
import type { RunFacts } from "../facts.ts";
import { Deadlines, type Ticks } from "./deadlines.ts";

/** A view, a step or a rule. */
interface Reader extends TraceListener {
  /** True if it only passes records on to other {@link Views}, which have deadlines of their own. */
  readonly isRelay?: boolean;
}

/** A fold that several rules share. */
export interface View<Fold extends TraceListener> {
  /** Views receive a record in the order of their definitions. */
  readonly rank: number;
  readonly create: (views: Views) => Fold;
}

let defined = 0;

/**
 * Defines a view: state that is computed once from the records of a run, and that several rules share through
 * `context.views.of`. Views that `create` requests must be defined before it.
 */
export function defineView<Fold extends TraceListener>(create: (views: Views) => Fold): View<Fold> {
  return { rank: defined++, create };
}

/** The shared folds of one run. Each is created at the first request, so a run pays only for what its rules use. */
export class Views {
  readonly run: RunFacts;
  readonly #folds = new Map<View<TraceListener>, TraceListener>();
  readonly #steps: TraceListener[] = [];
  #deadlines: Deadlines | undefined;

  constructor(run: RunFacts) {
    this.run = run;
  }

  of<Fold extends TraceListener>(view: View<Fold>): Fold {
    if (!this.#folds.has(view)) this.#folds.set(view, view.create(this));
    return this.#folds.get(view) as Fold;
  }

  /** Adds a part of one rule that has triggers of its own. It sees a record after the shared folds, and before the rules. */
  addStep(step: TraceListener): void {
    this.#steps.push(step);
  }

  /** @param ticks  Further records before which the caller's deadlines pass. Those that a rule or a view reads always do. */
  timetable(ticks?: Ticks): Deadlines {
    this.#deadlines ??= new Deadlines();
    if (ticks !== undefined) this.#deadlines.passBefore(ticks);
    return this.#deadlines;
  }

  /** Those in use and then the rules, in the order in which they must see a record: deadlines while everything still shows the time before it. */
  listeners(rules: readonly TraceListener[] = []): TraceListener[] {
    const folds = [...this.#folds].sort(([a], [b]) => a.rank - b.rank).map(([, fold]) => fold);
    const readers: Reader[] = [...folds, ...this.#steps, ...rules];
    if (this.#deadlines === undefined) return readers;
    // A record that could cancel a deadline must first let an overdue one pass, or a late success would count.
    for (const reader of readers.filter(({ isRelay }) => isRelay !== true)) {
      const layouts = (reader.target ?? reader).rowReaders?.map(({ layout }) => layout) ?? [];
      this.#deadlines.passBefore({ triggers: reader.triggers, layouts });
    }
    return [this.#deadlines, ...readers];
  }

  /** The run ends: every deadline before `endTime` passes. */
  end(endTime: Micros): void {
    this.#deadlines?.pass(endTime);
  }
}
