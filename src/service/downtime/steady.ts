// Finds how fast some work goes, and which routes share it, once the backlog of its start has run out.
//
// An example. A job arrives every 3 s, and two are waiting at the start. The second of two workers gets those two, and none later.
// Over the whole baseline, it has a sixth of the work, and a job ends every 2.5 s. Whenever that worker is down, a sixth of the work
// would then seem to be missing. From the fourth job on, it has no share, and a job ends every 3 s.
import type { Micros } from "../../trace/record.ts";
import type { Rhythm } from "./rhythm.ts";

/** The successes that a backlog may have. */
const OPENING_MAX = 256;

/** Plain data. */
export interface SteadyRhythm extends Pick<Rhythm, "successes" | "meanGap" | "gap"> {
  /** The successes of each route. */
  readonly routes: Readonly<Partial<Record<string, number>>>;
}

/** The gaps between some successes. */
interface Gaps {
  readonly count: number;
  readonly sum: Micros;
  readonly squares: number;
}

/** The first successes of one kind of work. */
export class Opening {
  readonly #successes: { readonly time: Micros; readonly route: string }[] = [];

  add(time: Micros, route: string): void {
    if (this.#successes.length < OPENING_MAX) this.#successes.push({ time, route });
  }

  /** The rhythm of all successes, without those of the backlog. */
  leaveOut(whole: Rhythm, routes: readonly (readonly [string, Rhythm])[]): SteadyRhythm {
    const { skipped, gaps } = this.#findBacklog(whole);
    const backlog = this.#successes.slice(0, skipped);
    const countSkipped = (name: string): number => backlog.filter(({ route }) => route === name).length;
    return {
      successes: whole.successes - skipped,
      meanGap: gaps.sum === 0 ? 0 : gaps.sum / gaps.count,
      gap: gaps.sum === 0 ? 0 : gaps.squares / gaps.sum,
      routes: Object.fromEntries(routes.map(([name, { successes }]) => [name, successes - countSkipped(name)])),
    };
  }

  /**
   * Cuts where the mean of the remaining gaps has the smallest standard error, within the first half. That is the marginal standard
   * error rule (MSER) for the warm-up of a simulation. A backlog only ever makes work faster, so no other cut counts.
   */
  #findBacklog({ successes, meanGap, gap }: Rhythm): { readonly skipped: number; readonly gaps: Gaps } {
    const count = Math.max(0, successes - 1);
    let gaps: Gaps = { count, sum: meanGap * count, squares: gap * meanGap * count };
    let best = { skipped: 0, gaps };
    const times = this.#successes.slice(0, Math.floor(count / 2) + 1).map(({ time }) => time);
    for (let skipped = 1; skipped < times.length; skipped++) {
      const first = (times[skipped] as Micros) - (times[skipped - 1] as Micros);
      gaps = { count: gaps.count - 1, sum: gaps.sum - first, squares: gaps.squares - first * first };
      const isSlower = gaps.sum / gaps.count > meanGap;
      if (isSlower && measureError(gaps) < measureError(best.gaps)) best = { skipped, gaps };
    }
    return best;
  }
}

/** The squared standard error of their mean. */
function measureError({ count, sum, squares }: Gaps): number {
  return (squares - (sum * sum) / count) / (count * count);
}
