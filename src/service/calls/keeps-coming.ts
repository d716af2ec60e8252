// `keeps-coming`: a line or a call comes at least once in each interval without a fault.
//
// The first one starts the clock, so a long start-up is no gap. The baseline answers what the run itself cannot: whether a pattern that
// never matched is right, and whether the work ends with the clients.
import type { RhythmRule } from "../../trace/calls/rhythm-rule.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { faultLog, findCalmEnd } from "../../lab/checkers/faults/fault-log.ts";
import { neighbourhoodsView } from "../../lab/checkers/faults/neighbourhoods.ts";
import { retransmissionsView } from "../../lab/checkers/faults/retransmissions.ts";
import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import type { OtherRuns, Reading } from "../../lab/checkers/other-runs.ts";
import { describeOpenObligation } from "../../lab/checkers/views/deadlines.ts";
import { defineView } from "../../lab/checkers/views/views.ts";
import { Occurrences, type Gap, type Occurrence } from "./occurrences.ts";

interface Usual {
  readonly first: Occurrence | undefined;
  /** True if it still came a whole interval after the clients had ended, and until the end of the run. */
  readonly outlastsLoad: boolean;
}

/** By the name of the rule, which has all its settings, so that the runs of a search share one baseline. */
const readings = new Map<string, Reading<Occurrences, Usual>>();

function findReading(rule: RhythmRule): Reading<Occurrences, Usual> {
  return readings.getOrInsertComputed(rule.name, () => ({
    view: defineView((views) => new Occurrences(views, rule)),
    read: ({ first, last, loadEnd }, endTime) => ({
      first,
      outlastsLoad: (last?.time ?? 0) > Math.max(loadEnd + rule.every, endTime - rule.every),
    }),
  }));
}

/** Creates the checker of one `keeps-coming` entry. */
export function createRhythmChecker(rule: RhythmRule): Checker {
  const subject = rule.call ?? `The line /${rule.line ?? ""}/`;
  const title = `${subject} ${rule.call === undefined ? "is printed" : "succeeds"} at least every ${formatDuration(rule.every)}`;
  return defineChecker(rule.name, {
    title,
    headline: `${subject} stopped ${rule.call === undefined ? "coming" : "succeeding"}`,
    rule: `${title}, while no fault is active.`,
    triggers: [],
    isAsked: true,
    live: "deadline",
    create: (context) => new KeepsComing(context, rule),
  });
}

class KeepsComing implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #rule: RhythmRule;
  readonly #subject: string;
  readonly #seen: Occurrences;
  readonly #faults;
  readonly #neighbourhoods;
  readonly #retransmissions;
  #usual: Usual | undefined;

  constructor(context: CheckerContext, rule: RhythmRule) {
    const { call, line = "", node } = rule;
    this.#context = context;
    this.#rule = rule;
    this.#subject =
      call === undefined ? `line like /${line}/${node === undefined ? "" : ` of ${node}`}` : `successful call ${call}`;
    this.#seen = context.views.of(findReading(rule).view);
    this.#faults = context.views.of(faultLog).effective;
    this.#neighbourhoods = context.views.of(neighbourhoodsView);
    this.#retransmissions = context.views.of(retransmissionsView);
  }

  on(): void {
    // The view has the lines and the calls.
  }

  async consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    const gap = this.#findOverdue(endTime);
    const isUnsure = this.#seen.count === 0 || (gap !== undefined && this.#isAfterLoad(gap));
    if (isUnsure && this.#faults.length > 0) this.#usual = (await runs.readBaseline(findReading(this.#rule))).value;
  }

  end(endTime: Micros): void {
    const context = this.#context;
    const { count, error, loadEnd } = this.#seen;
    const overdue = this.#findOverdue(endTime);
    const gap = overdue ?? this.#lastGap;
    if (gap === undefined)
      return context.inconclusive(
        `the run had no ${this.#subject}${error === undefined ? "" : `; the last answer was ${error.text}`}`,
      );
    context.judged(Math.max(1, count));
    const deadline = this.#findDeadline(gap);
    const isAfterLoad = this.#isAfterLoad(gap);
    if (overdue !== undefined && !isAfterLoad) return this.#report(gap, endTime);

    const hasComeBack = count > 0 && deadline === gap.after.time + this.#rule.every;
    const ofLoad = `the clients ended at ${formatSeconds(loadEnd)}`;
    if (hasComeBack) {
      if (overdue !== undefined) context.unchecked(`the end of the run, because ${ofLoad}`);
    } else if (deadline === Infinity) {
      if (count === 0 || endTime - gap.after.time > this.#rule.every)
        context.inconclusive(
          `the run ended during a fault, with no ${this.#subject} since ${formatSeconds(gap.after.time)}`,
        );
    } else if (overdue !== undefined)
      context.inconclusive(
        `no ${this.#subject} came after the faults, but ${ofLoad}; let them run beyond ${formatSeconds(deadline)}`,
      );
    else if (count === 0 || endTime - gap.after.time > this.#rule.every)
      context.inconclusive(describeOpenObligation(`a ${this.#subject}`, endTime, deadline));
  }

  get #lastGap(): Gap | undefined {
    const first = this.#usual?.first;
    const after = this.#seen.last ?? (first && { node: first.node, time: 0, record: -1 });
    return after && { after, until: Infinity };
  }

  #findOverdue(endTime: Micros): Gap | undefined {
    return [...this.#seen.gaps, this.#lastGap].find(
      (gap) => gap !== undefined && this.#findDeadline(gap) < Math.min(gap.until, endTime),
    );
  }

  #findDeadline({ after }: Gap): Micros {
    const { nodes, count } = this.#seen;
    // A program that never got to its work has not shown which nodes it needs.
    const faults = this.#faults.filter(
      (fault) => count === 0 || [...nodes].some((node) => this.#neighbourhoods.isNear(node, fault)),
    );
    // Its start-up may also have begun again, so it gets the usual time for that once more.
    const startUp = count === 0 ? (this.#usual?.first?.time ?? 0) : 0;
    return findCalmEnd(this.#retransmissions.listOutages(faults), after.time, startUp + this.#rule.every);
  }

  #isAfterLoad(gap: Gap): boolean {
    return this.#findDeadline(gap) > this.#seen.loadEnd && this.#usual?.outlastsLoad !== true;
  }

  #report(gap: Gap, endTime: Micros): void {
    const { after, until } = gap;
    const { count, error, nodes } = this.#seen;
    const every = formatDuration(this.#rule.every);
    const deadline = this.#findDeadline(gap);
    const end = until === Infinity ? `the end of the run at ${formatSeconds(endTime)}` : formatSeconds(until);
    const span = `from ${formatSeconds(after.time)} to ${end}`;
    const sentences = [
      `No ${this.#subject} came ${span}. One was due by ${formatSeconds(deadline)}, after ${every} without a fault`,
    ];
    if (count === 0)
      sentences.push(`Without faults, the first comes at ${formatSeconds(this.#usual?.first?.time ?? 0)}`);
    if (error !== undefined && error.time > after.time && error.time < until)
      sentences.push(`The last answer was ${error.text}`);
    this.#context.violated({
      record: after.record,
      time: deadline,
      since: after.time,
      nodes: [...new Set([after.node, ...nodes])],
      message: sentences.join(". "),
      expected: `a ${this.#subject} at least every ${every}`,
      observed: `none ${span}`,
      facts: { isStall: true, ...(this.#seen.operation !== undefined && { operation: this.#seen.operation }) },
    });
  }
}
