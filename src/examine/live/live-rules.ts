// The rules of a live run. Only those that opt in are checked, and a deadline that was missed while the machine lagged decides nothing.
import type { Stall } from "../../hosts/live/pacer.ts";
import type { Checker } from "../../lab/checkers/checker.ts";
import type { RunFindings } from "../../lab/run/extension.ts";
import type { JudgedExpect } from "../../lab/run/state-expectations.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { Micros } from "../../trace/record.ts";
import type { LiveFacts } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import { NOT_CHECKED_LIVE, type Verdict, type Violation } from "../../results/verdict.ts";
import { listViolationsOf, withViolations } from "../../results/violations.ts";
import { isUncheckedLive } from "../../results/live-words.ts";

/** The time before a missed deadline in which lag counts, if its length is not known. */
const USUAL_DEADLINE: Micros = 5_000_000;
/** The share of a deadline that the machine may lose to stalls. */
const STALLED_SHARE_MAX = 0.1;
/** The time before its end in which any stall may explain a miss. */
const LAST_MOMENT: Micros = 100_000;

export class LiveRules {
  /** After {@link review}: the rules that apply to the run, and were not checked. */
  unchecked: string[] = [];
  readonly #scenario: Scenario;
  readonly #stalls: readonly Stall[];
  /** For each rule that lag can break: the time before a violation in which it counts. */
  readonly #spans = new Map<string, Micros>();

  /** @param stalls  It grows during the run. */
  constructor(scenario: Scenario, stalls: readonly Stall[]) {
    this.#scenario = scenario;
    this.#stalls = stalls;
  }

  /** A rule that has not opted in sees no record. It keeps its needs, so it is listed only where it applies. */
  admit(rule: Checker): Checker {
    if (rule.live === "deadline") this.#spans.set(rule.name, USUAL_DEADLINE);
    if (rule.live === "timing") this.#spans.set(rule.name, LAST_MOMENT);
    return rule.live === undefined ? { ...rule, premises: (run) => rule.premises?.(run) ?? NOT_CHECKED_LIVE } : rule;
  }

  review(findings: RunFindings): RunFindings {
    const { verdicts, expects } = findings;
    const { expect } = this.#scenario;
    this.unchecked = verdicts.filter(isUncheckedLive).map(({ checker }) => checker);
    return {
      ...findings,
      verdicts: verdicts.map((verdict) => this.#reviewVerdict(verdict)),
      expects: expects.map((judged, i) => this.#reviewExpect(judged, expect[i]?.within ?? expect[i]?.by)),
    };
  }

  #reviewVerdict(verdict: Verdict): Verdict {
    const span = this.#spans.get(verdict.checker);
    const { violation } = verdict;
    if (violation === undefined || span === undefined) return verdict;
    const describeLag = ({ time }: Violation): string | undefined => this.#describeLag(time - span, time);
    const certain = listViolationsOf(verdict).filter((one) => describeLag(one) === undefined);
    const reason = `${describeLag(violation) ?? ""}, which may explain this: ${violation.message}`;
    return withViolations(verdict, certain, { verdict: "inconclusive", reason });
  }

  #reviewExpect(judged: JudgedExpect, limit: Micros = USUAL_DEADLINE): JudgedExpect {
    const { outcome, undecided } = judged;
    const lag = outcome.held || undecided ? undefined : this.#describeLag(outcome.at - limit, outcome.at);
    if (lag === undefined) return judged;
    return {
      undecided: true,
      outcome: { ...outcome, undecided: true, reason: `${outcome.reason ?? ""} But ${lag}.`.trimStart() },
    };
  }

  #describeLag(start: Micros, end: Micros): string | undefined {
    const from = Math.max(0, start);
    const stalled = measureStalls(this.#stalls, from, end);
    const isStalledAtEnd = measureStalls(this.#stalls, Math.max(from, end - LAST_MOMENT), end) > 0;
    if (stalled <= STALLED_SHARE_MAX * (end - from) && !isStalledAtEnd) return undefined;
    return `the machine lagged for ${Math.round(stalled / 1_000)} ms between ${formatSeconds(from)} and ${formatSeconds(end)}`;
  }
}

/** The time within a span that at least one stall covers. */
function measureStalls(stalls: readonly Stall[], from: Micros, until: Micros): Micros {
  let covered = from;
  let sum = 0;
  for (const stall of stalls.toSorted((a, b) => a.from - b.from)) {
    const end = Math.min(stall.until, until);
    sum += Math.max(0, end - Math.max(stall.from, covered));
    covered = Math.max(covered, end);
  }
  return sum;
}

export function summarizeLags(lags: readonly Micros[]): LiveFacts["lagMs"] {
  const sorted = Float64Array.from(lags).sort();
  const pickMs = (share: number): number => Math.round((sorted[Math.ceil(share * sorted.length) - 1] ?? 0) / 100) / 10;
  return { median: pickMs(0.5), p99: pickMs(0.99), max: pickMs(1) };
}
