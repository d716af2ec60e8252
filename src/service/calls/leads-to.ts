// `leads-to`: each acknowledged call of one kind is followed by an effect with its id.
//
// A unit that is missing at the end of a run is not lost yet: a retry or an hourly reconciler may still do it. So the run is continued
// until every unit is done, or has missed its deadline.
import type { Ending, LeadsRule } from "../../trace/calls/leads-rule.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { formatCount, plural } from "../../text/words.ts";
import { TIMES } from "../times.ts";
import { declaredCounts, findNoun, formatShare, nameFlow, type Count } from "../units/counts.ts";
import { drain } from "../units/drain.ts";
import type { Unit } from "../units/units.ts";
import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import type { OtherRuns, Probe, Reading } from "../../lab/checkers/other-runs.ts";
import { defineView, type View } from "../../lab/checkers/views/views.ts";
import { unitTrails, type UnitTrails } from "./lost-unit.ts";
import { Promises, type Tally } from "./promises.ts";

interface Parts {
  readonly view: View<Promises>;
  /** Whether any unit gets its ending. */
  readonly reading: Reading<Promises, boolean>;
}

/** By the settings of the rule, so that the runs of a search share one baseline. */
const partsOfRules = new Map<string, Parts>();

function findParts(rule: LeadsRule): Parts {
  return partsOfRules.getOrInsertComputed(JSON.stringify(rule), () => {
    const view = defineView((views) => new Promises(views, rule));
    const read = (promises: Promises): boolean => [...promises.follow().units.values()].some(({ ending }) => ending);
    return { view, reading: { view, read } };
  });
}

function formatEnding({ call, line = "" }: Ending): string {
  return call === undefined ? `a line like /${line}/` : truncate(call);
}

/** Creates the checker of one `leads-to` entry. */
export function createLeadsChecker(rule: LeadsRule): Checker {
  const title = `Each acknowledged ${rule.from} leads to ${rule.endings.map(formatEnding).join(" or ")}`;
  return defineChecker(rule.name, {
    title,
    headline: `Accepted work never reached ${formatEnding(rule.endings[0])}`,
    rule: `${title} with its ${rule.id}, within ${formatDuration(rule.within)} without a fault.`,
    triggers: [],
    isAsked: true,
    create: (context) => new LeadsTo(context, rule),
  });
}

function awaitUnits(rule: LeadsRule, within: Micros): Probe<Tally> {
  const { view } = findParts(rule);
  return {
    name: JSON.stringify([rule, within]),
    views: [view],
    async carryOut(run) {
      const endTime = run.now;
      const tally = (): Tally => run.read(view).tally({ endTime, now: run.now, within });
      await drain(run, { findEnd: () => tally().decidedAt });
      return tally();
    },
  };
}

class LeadsTo implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #rule: LeadsRule;
  readonly #promises: Promises;
  readonly #trails: UnitTrails;
  /** What a long run has shown, and the limit that it had. */
  #later: Tally | undefined;
  #within: Micros;
  #problem = "the run cannot be continued";
  #worksWithoutFaults = false;

  constructor(context: CheckerContext, rule: LeadsRule) {
    this.#context = context;
    this.#rule = rule;
    this.#within = rule.within;
    this.#promises = context.views.of(findParts(rule).view);
    this.#trails = context.views.of(unitTrails);
    context.views.of(declaredCounts).add("lost", (now) => {
      const own = this.#tally(now);
      return () => this.#count(this.#later ?? own);
    });
  }

  on(): void {
    // The views have the calls and the lines.
  }

  consults(): "last" {
    return "last";
  }

  async consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    const rule = this.#rule;
    const own = this.#tally(endTime);
    if (own.total > 0 && own.slowest === undefined && this.#context.run.faults.length > 0)
      this.#worksWithoutFaults = (await runs.readBaseline(findParts(rule).reading)).value === true;
    if (own.waiting === 0) return;
    // The shrinker does not wait an hour in each trial. Its result is judged in full again.
    if (runs.confirmedRules.includes(rule.name)) this.#within = Math.min(rule.within, TIMES.outage);
    const isOnItsWay =
      !own.isOvertaken && own.slowest !== undefined && own.lost.length === 0 && own.doubt === undefined;
    const confirm = (tally: Tally): boolean => {
      this.#later = tally;
      return tally.lost.length + tally.waiting === 0 && tally.doubt === undefined;
    };
    const likely = isOnItsWay ? { ...own, waiting: 0 } : undefined;
    const { value, problem = "" } = await runs.probeLongRun(awaitUnits(rule, this.#within), likely, confirm);
    this.#later = value;
    this.#problem = problem;
  }

  end(endTime: Micros): void {
    const context = this.#context;
    const tally = this.#later ?? this.#tally(endTime);
    const { total, lost, waiting, doubt } = tally;
    context.judged(total);
    const mismatch = this.#findMismatch(tally);
    if (lost.length > 0 && mismatch === undefined) return this.#report(tally, endTime);
    const reason = doubt ?? mismatch;
    if (reason !== undefined) return context.inconclusive(reason);
    if (waiting === 0) return;
    const cause =
      this.#later === undefined
        ? `${this.#problem}. Set "within", and let the run last that long after its load and its faults`
        : "a fault never ended";
    context.inconclusive(
      `${plural(waiting, "unit")} had not reached ${this.#effect} at ${formatSeconds(tally.time)}, and ${cause}`,
    );
  }

  get #effect(): string {
    return formatEnding(this.#rule.endings[0]);
  }

  #tally(now: Micros): Tally {
    return this.#promises.tally({ endTime: now, now, within: this.#rule.within });
  }

  /** If no unit is ever done, even without faults, the rule is more likely to be wrong than the service. */
  #findMismatch({ total, slowest }: Tally): string | undefined {
    const { from, selections, hasEnding } = this.#promises;
    const { id, from: pattern } = this.#rule;
    if (from.attempts.length === 0) return from.describeMiss();
    if (total === 0) return `no call "${pattern}" was acknowledged`;
    if (slowest !== undefined || this.#worksWithoutFaults) return undefined;
    if (hasEnding) return `${this.#effect} never took effect with the ${id} of a call "${pattern}"`;
    return selections[0]?.describeMiss() ?? `no printed line matched /${this.#rule.endings[0].line ?? ""}/`;
  }

  #count(tally: Tally): Count | undefined {
    if (this.#findMismatch(tally) !== undefined) return undefined;
    const { lost, total, waiting, doubt, slowest, usualSlowest, effectKind } = tally;
    const share = formatShare(lost.length, { total, noun: findNoun(this.#promises.from.attempts[0]?.request) });
    const text = `${share} did not reach ${this.#effect} within ${formatDuration(this.#within)}`;
    const work = nameFlow({ from: this.#rule.from, to: this.#effect });
    const isOpen = waiting > 0 || doubt !== undefined;
    return { metric: "lost", work, ids: lost, text, isOpen, slowest, usualSlowest, effectKind };
  }

  #report(tally: Tally, endTime: Micros): void {
    const { units } = this.#promises.follow();
    const unit = units.get(tally.lost[0] ?? "") as Unit;
    const { deadline = endTime, doneAt } = tally.first ?? {};
    const others =
      tally.lost.length === 1 ? "" : `, for ${formatCount(tally.lost.length)} of ${formatCount(tally.total)} ids`;
    const time = Math.min(deadline, endTime);
    const outcome =
      doneAt === undefined
        ? `has not reached ${this.#effect} by ${formatSeconds(deadline)}${deadline > endTime ? ", in a longer run" : ""}`
        : `reaches ${this.#effect} only at ${formatSeconds(doneAt)}, and was due by ${formatSeconds(deadline)}`;
    const observed = doneAt === undefined ? `no such effect${others}` : `that effect at ${formatSeconds(doneAt)}`;
    const text = this.#count(tally)?.text ?? "";
    const words = { field: this.#rule.id, effect: this.#effect, text, outcome, observed, time };
    this.#context.violated({
      ...this.#trails.describeLoss(unit, units.values(), words),
      ...(doneAt !== undefined && { headline: `Accepted work reached ${this.#effect} too late` }),
      ...(this.#within < this.#rule.within && { facts: { isProvisional: true } }),
    });
  }
}
