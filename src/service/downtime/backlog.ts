// The attempts of some work that no success has made good yet.
//
// Attempts overlap. A request that hangs from 5 s on is made good by the first success of itself or of a later request, and not by
// the late answer to an earlier one. So the wait counts from the oldest attempt that is still open.
import type { Micros } from "../../trace/record.ts";
import { ERRORS_MAX, type Rhythm } from "./rhythm.ts";

/** Work may be this much later than usual. At twice that, all of its delay counts. */
export const PATIENCE_US: Micros = 100_000;

export interface Begun {
  readonly begunAt: Micros;
}

/** What went wrong before a success. Plain data. */
export interface Trouble {
  /** The start of the oldest attempt that was still waiting; `Infinity` for none. */
  readonly waitingSince: Micros;
  /** For each error, the start of the first attempt that got it. */
  readonly failures: readonly (readonly [error: string, begunAt: Micros])[];
}

const NO_FAILURES: Trouble["failures"] = [];

export class Backlog {
  /** In the order of their starts. */
  readonly #waiting = new Set<Begun>();
  #failures = NO_FAILURES;
  #lastFailedBegunAt: Micros = -Infinity;

  begin(attempt: Begun): void {
    this.#waiting.add(attempt);
  }

  has(attempt: Begun): boolean {
    return this.#waiting.has(attempt);
  }

  /** Forgets an attempt that has ended without success or harm. @returns false if a later success has overtaken it. */
  drop(attempt: Begun): boolean {
    return this.#waiting.delete(attempt);
  }

  fail(attempt: Begun, error: string): void {
    if (!this.drop(attempt)) return;
    const { begunAt } = attempt;
    const others = this.#failures.filter(([known]) => known !== error);
    const [, earlier = Infinity] = this.#failures.find(([known]) => known === error) ?? [];
    if (begunAt < earlier && others.length < ERRORS_MAX) this.#failures = [...others, [error, begunAt]];
    this.#lastFailedBegunAt = Math.max(this.#lastFailedBegunAt, begunAt);
  }

  /** Notes the success of an attempt that began at this time. @returns the trouble up to now. */
  settle(begunAt: Micros): Trouble {
    let waitingSince = Infinity;
    for (const attempt of this.#waiting) {
      if (attempt.begunAt > begunAt) break;
      waitingSince = Math.min(waitingSince, attempt.begunAt);
      this.#waiting.delete(attempt);
    }
    const failures = this.#failures;
    if (this.#lastFailedBegunAt <= begunAt) this.#failures = NO_FAILURES;
    return { waitingSince, failures };
  }

  read(): Trouble {
    const [oldest] = this.#waiting;
    return { waitingSince: oldest?.begunAt ?? Infinity, failures: this.#failures };
  }
}

/**
 * The moment from which some trouble counts as downtime; `to` or later if it does not count.
 *
 * @param gap  `after` is the success before the trouble, and `to` the success that ended it.
 */
export function findOnset(
  { waitingSince, failures }: Trouble,
  gap: { readonly after: Micros; readonly to: Micros },
  usual: Pick<Rhythm, "latency" | "meanGap" | "errors">,
): Micros {
  // Answers that are all slow, but keep their rhythm, are no outage.
  let onset = forgiveDelay(Math.max(waitingSince + usual.latency, gap.after + usual.meanGap), gap.to);
  for (const [error, begunAt] of failures) if (!usual.errors.includes(error)) onset = Math.min(onset, begunAt);
  return onset;
}

/** The moment from which a delay counts. None of it counts up to `patience`, and all of it from twice that, so there is no cliff. */
export function forgiveDelay(dueAt: Micros, to: Micros, patience = PATIENCE_US): Micros {
  return dueAt + Math.max(0, 2 * patience - (to - dueAt));
}
