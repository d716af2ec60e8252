// Finds the programs that repeat a failed call without a pause, as a queue's worker does on a read-only connection. Only the network
// limits such a loop, to some hundred calls a second, so each simulated minute of it costs seconds of CPU time.
import { isErrorAnswer } from "../../trace/calls/call.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";

/** A link spins if it has so many errors in a row, each within this time of the one before. */
const SPIN = { errors: 1_000, gapMax: 20_000 } as const;
/** A loop has ended after this time without an error. */
const QUIET: Micros = 1_000_000;

export interface FailingLink {
  readonly client: string;
  readonly server: string;
  lastAt: Micros;
  /** The errors that have followed each other closely since the link was last quiet. */
  errors: number;
}

export class Spinning implements TraceListener {
  readonly triggers = [];
  readonly #links = new Map<string, FailingLink>();

  constructor(views: Views) {
    views.of(callsView).listen(({ from, to, answered, decoder }, phase) => {
      // The errors of a service follow the rate of its clients.
      if (phase !== "answered" || answered === undefined || decoder.isForServices === true || !isErrorAnswer(answered))
        return;
      const link = this.#links.getOrInsertComputed(`${from} ${to}`, () => ({
        client: from,
        server: to,
        lastAt: 0,
        errors: 0,
      }));
      const gap = answered.time - link.lastAt;
      link.errors = gap > QUIET ? 0 : link.errors + Number(gap <= SPIN.gapMax);
      link.lastAt = answered.time;
    });
  }

  on(): void {
    // The tracker delivers the calls.
  }

  list(now: Micros): FailingLink[] {
    return [...this.#links.values()].filter(({ errors, lastAt }) => errors >= SPIN.errors && now - lastAt <= QUIET);
  }
}

export const spinningView = defineView((views) => new Spinning(views));
