// Follows kinds of calls that have not succeeded since the faults, for the rule `recovers`.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { TIMES } from "../times.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";
import { createKindNamer, findRefusal, isAbandoned } from "../calls/refusals.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import type { Place } from "./circumstances.ts";
import type { Failures, Watch } from "./lasting.ts";

const FAILED = "failed";

/** A kind of call that is failing at the end of a run. Plain data. */
export interface FailingKind {
  readonly name: string;
  /** Its refusals that count as failures, each as its name and a code. */
  readonly refusals: readonly string[];
  /** True if it has failed more often than it takes to notice a dead connection. */
  readonly isPersistent: boolean;
}

class CallEnds implements TraceListener {
  readonly triggers = [];
  /** For each kind that has ever failed or been refused: the last time of each way in which it has ended since. */
  readonly kinds = new Map<string, Map<string, Micros>>();

  constructor(views: Views) {
    const nameKind = createKindNamer(views.run);
    views.of(callsView).listen((call, phase) => {
      const isGivenUp = isAbandoned(call, phase);
      if (!isGivenUp && (phase !== "answered" || call.lost !== undefined)) return;
      const end = isGivenUp || call.answered?.outcome === "failed" ? FAILED : findRefusal(call);
      const { time } = call.answered ?? call.lost ?? call.sent;
      if (end !== undefined) this.kinds.getOrInsertComputed(nameKind(call), () => new Map()).set(end, time);
      else if (this.kinds.size > 0) this.kinds.get(nameKind(call))?.set("ok", time);
    });
  }

  on(): void {
    // The tracker delivers the calls.
  }
}

export const callEndsView = defineView((views) => new CallEnds(views));

/** A kind has stopped failing at its first other answer, or once it is no longer tried. Stopped work has a rule of its own. */
export function watchCalls(
  kinds: readonly FailingKind[],
  { place, endTime, gap }: { readonly place: Place; readonly endTime: Micros; readonly gap: Micros },
): Watch<Failures> {
  return {
    settings: ["calls", kinds, endTime, gap],
    rules: ["recovers"],
    views: [callEndsView],
    place,
    gap,
    list: (run) =>
      kinds.map(({ name, refusals, isPersistent }) => {
        const ends = [...(run.read(callEndsView).kinds.get(name) ?? [])];
        const isBad = (end: string): boolean => end === FAILED || refusals.includes(`${name} ${end}`);
        const lastAt = Math.max(-1, ...ends.flatMap(([end, time]) => (isBad(end) ? time : [])));
        const hasSucceeded = ends.some(([end, time]) => !isBad(end) && time > endTime);
        // Retries may back off, so a kind must have rested for longer than it has been failing.
        const isGivenUp =
          run.now - Math.max(lastAt, endTime) > TIMES.patience + 2 * gap + Math.max(0, lastAt - endTime);
        const isUntried = lastAt <= endTime;
        return { id: name, lastAt, isUntried, isOver: hasSucceeded || (isGivenUp && !(isPersistent && isUntried)) };
      }),
  };
}
