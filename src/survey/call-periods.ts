// The timers of a command are hidden in its process. The pauses between its calls stand in for them: a worker that renews its lease
// every 20 s has a timer of about that length.
import type { Micros } from "../trace/record.ts";

export class CallPeriods {
  /** By node and site. */
  readonly #calls = new Map<string, { last: Micros; longestPauses: Micros[] }>();

  onCall({ node, site }: { readonly node: string; readonly site: string }, time: Micros): void {
    const calls = this.#calls.getOrInsertComputed(`${node} ${site}`, () => ({ last: time, longestPauses: [] }));
    calls.longestPauses = [...calls.longestPauses, time - calls.last].sort((a, b) => b - a).slice(0, 2);
    calls.last = time;
  }

  /**
   * For each call, the longest pause that came twice. A single one may lie between the start-up and the first request. It is rounded to
   * whole seconds, since it includes the latency of the calls.
   */
  listMs(): number[] {
    const seconds = [...this.#calls.values()].map(({ longestPauses: [, pause = 0] }) => Math.round(pause / 1_000_000));
    return seconds.filter((period) => period > 0).map((period) => period * 1_000);
  }
}
