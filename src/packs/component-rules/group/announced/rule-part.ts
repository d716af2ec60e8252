import type { Assumption, Exposure } from "../../../../lab/checkers/assumption.ts";
import type { CheckerContext, CheckerFold } from "../../../../lab/checkers/checker.ts";
import type { Views } from "../../../../lab/checkers/views/views.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { Violation } from "../../../../results/verdict.ts";

/** A rule that judges several instances, and has one verdict. */
export interface PartedRule {
  readonly context: CheckerContext;
  readonly triggers: readonly string[];
  readonly assumptions: readonly Assumption[];
  /** True for the one rule that warns when Raft cannot be checked. */
  readonly isAboutRaft: boolean;
  readonly hasTimeLimit: boolean;
  readonly start: (context: CheckerContext) => CheckerFold;
}

/** One rule for one instance. An instance to which the rule does not apply ends only its own part. */
export class RulePart implements TraceListener {
  readonly triggers: readonly string[];
  /** The rule's fold, which receives records directly. */
  readonly target: CheckerFold;
  /** True once it reports nothing any more. */
  isDone = false;
  readonly #rule: PartedRule;
  readonly #views: Views;
  readonly #unchecked: string[] = [];
  #hasJudged = false;
  /** Why the rule does not apply. */
  #reason: string | undefined;
  #stop: { readonly time: Micros; readonly reason: string } | undefined;

  constructor(rule: PartedRule, views: Views) {
    this.#rule = rule;
    this.#views = views;
    this.triggers = rule.triggers;
    this.target = rule.start(this.#createContext());
  }

  /** Reports what the parts of a rule have in common. @param reason  Why there may be no part. */
  static conclude(context: CheckerContext, parts: readonly RulePart[], reason = "nothing to judge"): void {
    const applying = parts.filter((part) => part.#reason === undefined);
    const judging = applying.filter((part) => part.#hasJudged);
    for (const part of judging.length > 0 ? judging : applying)
      for (const text of part.#unchecked) context.unchecked(text);
    const [first] = parts;
    if (applying.length === 0) context.notApplicable(first === undefined ? reason : (first.#reason ?? reason));
    for (const part of applying) {
      if (part.#stop === undefined) continue;
      const { time, reason: why } = part.#stop;
      if (applying.length === 1) context.stopAt(time, why);
      else context.unchecked(`the run after ${formatSeconds(time)}, because ${why}`);
    }
  }

  on(record: TraceRecord): void {
    this.target.on(record);
  }

  /** Reports that the time limit of the rule, if it has one, has not applied from this time to the end of the run. */
  reportSuspendedLimit(since: Micros): void {
    if (!this.#rule.hasTimeLimit || this.isDone) return;
    const reason = "the program's connections may not have recovered from an outage by the end of the run";
    this.#unchecked.push(`its time limit after ${formatSeconds(since)}, because ${reason}`);
  }

  end(endTime: Micros): void {
    if (!this.isDone) this.target.end?.(endTime);
  }

  #createContext(): CheckerContext {
    const { context } = this.#rule;
    const whileActive =
      <Args extends unknown[]>(report: (...args: Args) => void) =>
      (...args: Args): void => {
        if (!this.isDone) report(...args);
      };
    return {
      ...context,
      run: this.#views.run,
      views: this.#views,
      judged: (count) => {
        if (this.isDone) return;
        this.#hasJudged = true;
        context.judged(count);
      },
      violated: whileActive((violation: Violation, ...exposures: Exposure[]) =>
        context.violated(violation, ...exposures, ...this.#findExposures(violation)),
      ),
      warn: whileActive((message: string) => context.warn(message)),
      leftOpen: whileActive((reason: string) => context.leftOpen(reason)),
      outageAtEnd: whileActive((reason: string) => context.outageAtEnd(reason)),
      inconclusive: whileActive((reason: string) => context.inconclusive(reason)),
      premiseBroken: whileActive((reason: string) => context.premiseBroken(reason)),
      unchecked: whileActive((part: string) => {
        if (!this.#unchecked.includes(part)) this.#unchecked.push(part);
      }),
      awaits: (deadline, awaited, isMet) => context.awaits(deadline, awaited, () => this.isDone || isMet?.() === true),
      notApplicable: whileActive((reason: string) => {
        this.#reason = reason;
        this.isDone = true;
      }),
      stopAt: whileActive((time: Micros, reason: string) => {
        this.#stop = { time, reason };
        this.isDone = true;
      }),
    };
  }

  /** The engine would look for these with the settings of the scenario, not with the announced ones. */
  #findExposures(violation: Violation): Exposure[] {
    return this.#rule.assumptions.flatMap((assumption) => {
      const exposure = assumption.findExposure?.(violation, this.#views);
      return exposure === undefined ? [] : { ...exposure, assumption };
    });
  }
}
