import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { formatSeconds, SECOND } from "../../text/units.ts";
import type { EffectOrder, Verdict, Violation } from "../../results/verdict.ts";
import {
  completeFold,
  misdefined,
  type Checker,
  type CheckerContext,
  type CheckerFold,
  type Excuse,
} from "./checker.ts";
import { describeOpenObligation, type Deadline } from "./views/deadlines.ts";
import type { Views } from "./views/views.ts";
import type { Exposure } from "./assumption.ts";
import { Tolerances, type ToleratedGroup } from "./tolerance.ts";
import { disturbanceLog } from "./views/disturbance-log.ts";
import { findSite } from "../../results/violations.ts";
import type { Metrics } from "../../results/metrics.ts";
import { findInvalidValue, joinMetrics, toMetrics, type MetricValues } from "./meter.ts";

export interface CheckerRunOptions {
  readonly views: Views;
  /** The scenario names the checker, so that having judged nothing is no pass. */
  readonly isNamed: boolean;
  /** The scenario names it, also beside `all`. Its open obligations are then no pass. */
  readonly isListed: boolean;
  readonly isKept: boolean;
  readonly onDone: () => void;
}

/** A rule that warns of every operation would fill the console. */
const REMARKS_MAX = 10;

/** A site should be the same in every run, but a user's rule may put an id into it. */
const SITES_MAX = 1_000;
const REPEATS_MAX = 100;

/** The violations at one site. */
interface Tally {
  readonly first: Violation;
  readonly repeats: number[];
  amount: number;
  lastSecond: number;
}

/** Under load, nearly every run ends while something has just begun. An obligation that is older than this may be an outage. */
const OPEN_OBLIGATION_MIN: Micros = 2_000_000;

interface Obligation {
  readonly deadline: Deadline;
  readonly awaited: string;
  readonly isMet: (() => boolean) | undefined;
}

/** One checker in one run, from its first record to its verdict. */
export class CheckerRun implements TraceListener {
  readonly checker: Checker;
  readonly views: Views;
  readonly triggers: readonly string[];
  /** The checker's fold, which receives records directly. */
  readonly target: CheckerFold;
  isDone = false;
  /** True if it was refused a further run. It then has a verdict, whatever it has seen so far. */
  isLeftOpen = false;
  /** True if it ended with nothing to judge. */
  isVacuous = false;
  /** What it has measured so far. */
  metrics: Metrics = {};
  readonly #options: CheckerRunOptions;
  readonly #orders: EffectOrder[] = [];
  readonly #exemptions: Excuse[] = [];
  readonly #obligations: Obligation[] = [];
  readonly #tolerances: Tolerances | undefined;
  readonly #violations = new Map<string, Tally>();
  readonly #warnings = new Set<string>();
  readonly #unchecked = new Set<string>();
  readonly #learned = new Set<string>();
  #covered: Set<string> | undefined;
  #title: string | undefined;
  #judged = 0;
  #hasSeenEnd = false;
  /** Verdict and reason of a checker that ended before the run. */
  #ending: Pick<Verdict, "verdict" | "reason"> | undefined;
  #note: Pick<Verdict, "note"> = {};

  constructor(checker: Checker, options: CheckerRunOptions) {
    this.checker = checker;
    this.views = options.views;
    this.#options = options;
    if (checker.assumptions !== undefined) this.#tolerances = new Tolerances(this.views.of(disturbanceLog));
    const context = this.#createContext();
    const reason = checker.premises?.(context.run);
    if (reason !== undefined) context.notApplicable(reason);
    this.target = reason === undefined ? completeFold(checker.name, checker.create(context)) : { on: () => undefined };
    this.triggers = this.target.ownTriggers ?? checker.triggers;
  }

  get tolerated(): readonly ToleratedGroup[] {
    return this.#tolerances?.groups ?? [];
  }

  /** The first one of each site so far. */
  get violations(): Violation[] {
    return [...this.#violations.values()].map(({ first, amount, repeats }) => ({
      ...first,
      ...(amount !== 1 && { amount }),
      ...(repeats.length > 0 && { repeats }),
    }));
  }

  /** After a violation, only further violations are of interest. */
  get #isOpen(): boolean {
    return !this.isDone && this.#violations.size === 0;
  }

  /** True once it can report no further violation. */
  get isJudged(): boolean {
    return this.isDone || this.#hasSeenEnd;
  }

  /** True if it has checked what one of these nodes did. */
  covers(nodes: readonly string[]): boolean {
    const covered = this.#covered;
    return this.#judged > 0 && (covered === undefined || nodes.some((node) => covered.has(node)));
  }

  isViolated(now: Micros): boolean {
    return this.#violations.size > 0 || (!this.isDone && this.target.isBrokenSoFar?.(now) === true);
  }

  isWaiting(since: Micros, now: Micros): boolean {
    const armedBy = Math.max(since, now - OPEN_OBLIGATION_MIN);
    const isOpen = ({ deadline: { due, armedAt }, isMet }: Obligation): boolean =>
      due >= now && due < Infinity && armedAt <= armedBy && isMet?.() !== true;
    return this.#isOpen && (this.#obligations.some(isOpen) || this.target.isWaiting?.(since, now) === true);
  }

  on(record: TraceRecord): void {
    if (!this.isDone) this.target.on(record);
  }

  /** Ends it without a verdict. An earlier violation stands. */
  leaveOpen(reason: string): void {
    this.isLeftOpen = true;
    this.#end({ verdict: "inconclusive", reason });
  }

  /** Tells the fold, once, that the run is over. */
  judgeEnd(endTime: Micros): void {
    if (!this.isDone && !this.#hasSeenEnd) this.target.end?.(endTime);
    this.#hasSeenEnd = true;
  }

  finish(endTime: Micros): Verdict {
    this.judgeEnd(endTime);
    this.#reportOpenObligation(endTime);
    const { name, invariant, title, headline, details = [] } = this.checker;
    const rule = [this.checker.rule, ...details].join(" ");
    // A rule that must judge something has not done so by tolerating it.
    const hasSeenCases =
      this.#judged > 0 || (this.tolerated.length > 0 && !this.#options.isNamed && this.checker.isAsked !== true);
    const [violation, ...further] = this.violations;
    const ending: Pick<Verdict, "verdict" | "reason" | "violation" | "further"> =
      violation === undefined
        ? (this.#ending ?? (hasSeenCases ? { verdict: "holds" } : this.#vacuous(this.#silence())))
        : { verdict: "violated", violation, ...(further.length > 0 && { further }) };
    const hasOrders = this.#orders.length > 0 && (ending.verdict === "holds" || ending.verdict === "violated");
    const base = { checker: name, invariant, rule, title: this.#title ?? title, judged: this.#judged };
    const told = ending.verdict === "violated" && headline !== undefined ? { headline } : {};
    return {
      ...base,
      ...told,
      ...(ending.verdict === "violated" && this.checker.isAboutComponents === true && { isAboutComponents: true }),
      ...ending,
      ...this.#note,
      ...(this.#warnings.size > 0 && { warnings: [...this.#warnings] }),
      ...(this.#unchecked.size > 0 && !this.isVacuous && { unchecked: [...this.#unchecked] }),
      ...(this.#learned.size > 0 && { learned: [...this.#learned] }),
      ...(hasOrders && { orders: this.#orders }),
    };
  }

  #reportOpenObligation(endTime: Micros): void {
    const [oldest] = this.#obligations
      .filter(({ deadline, isMet }) => deadline.due < Infinity && isMet?.() !== true)
      .sort((a, b) => a.deadline.armedAt - b.deadline.armedAt);
    if (oldest === undefined) return;
    const reason = describeOpenObligation(oldest.awaited, endTime, oldest.deadline.due);
    if (this.#options.isListed) this.#end({ verdict: "inconclusive", reason });
    else if (endTime - oldest.deadline.armedAt >= OPEN_OBLIGATION_MIN) this.#remark(this.#warnings, reason);
    else this.#remark(this.#unchecked, `its last deadline, because ${reason}`);
  }

  #remark(remarks: Set<string>, text: string): void {
    if (this.#isOpen && remarks.size < REMARKS_MAX) remarks.add(text);
  }

  /** A plain object, so that a pack can extend it by a copy. */
  #createContext(): CheckerContext {
    const { views, isKept, isListed } = this.#options;
    const inconclusive = (reason: string): void => this.#end({ verdict: "inconclusive", reason });
    const leftOpen = (reason: string): void => (isListed ? inconclusive(reason) : this.#remark(this.#warnings, reason));
    return {
      run: views.run,
      views,
      isKept,
      isListed,
      leftOpen,
      outageAtEnd: views.run.isFinding === true ? leftOpen : inconclusive,
      warn: (message) => this.#remark(this.#warnings, message),
      unchecked: (part) => this.#remark(this.#unchecked, part),
      learned: (fact) => this.#remark(this.#learned, fact),
      covers: (...nodes) => {
        this.#covered ??= new Set();
        for (const node of nodes) this.#covered.add(node);
      },
      measure: (name, value, { isOpen = false } = {}) =>
        this.#measure({ [name]: { value, ...(isOpen && { isOpen }) } }),
      retitle: (title) => void (this.#title = title),
      note: (note) => void (this.#note = { note }),
      bound: (own) => views.run.bounds[this.checker.name]?.bound ?? own,
      judged: (count = 1) => {
        if (this.#isOpen) this.#judged += count;
      },
      ordered: (order) => {
        if (!this.isDone) this.#orders.push(order);
      },
      violated: (violation, ...exposures) => this.#violated(violation, exposures),
      excuse: (excuse) => void this.#exemptions.push(excuse),
      awaits: (deadline, awaited, isMet) => {
        this.#obligations.push({ deadline, awaited, isMet });
        return deadline;
      },
      inconclusive,
      premiseBroken: inconclusive,
      notApplicable: (reason) => this.#end(this.#vacuous(reason)),
      stopAt: (time, reason) => {
        this.#remark(this.#unchecked, `the run after ${formatSeconds(time)}, because ${reason}`);
        this.#end(
          this.#judged === 0
            ? this.#vacuous(reason)
            : { verdict: "holds", reason: `until ${formatSeconds(time)}: ${reason}` },
        );
      },
    };
  }

  /** An error that a rule throws would be taken for that of the program whose record it is reading. */
  #measure(values: MetricValues): void {
    const { metrics = {}, name } = this.checker;
    const reason = findInvalidValue(values, metrics);
    if (reason === undefined) this.metrics = joinMetrics([this.metrics, toMetrics(values, metrics, name)]);
    else this.#end({ verdict: "inconclusive", reason });
  }

  #violated(violation: Violation, exposures: readonly Exposure[]): void {
    if (this.isDone) return;
    const { time, message, nodes = [], expected = "", observed = "" } = violation as Partial<Violation>;
    if (typeof time !== "number" || typeof message !== "string") {
      const example = "violated({ record: record.id, time: record.time, nodes, message, expected, observed })";
      throw misdefined(this.checker.name, "reported a violation without a time or a message", example);
    }
    const whole = { ...violation, nodes, expected, observed };
    const allExposures = this.#listExposures(whole, exposures);
    if (this.#tolerances?.tolerate(whole, allExposures) === true) return;
    // A rule that reports only what went wrong has judged at least this.
    this.#judged ||= 1;
    const excuse = this.#exemptions.find(({ from, until = Infinity }) => from <= time && time <= until);
    if (excuse === undefined) this.#keep(whole);
    else this.#end({ verdict: "inconclusive", reason: `${message}; ${excuse.reason}` });
  }

  /** Repetitions within one second count once, so that the amount does not depend on the rate of a loop. */
  #keep(violation: Violation): void {
    const site = findSite(violation);
    const lastSecond = Math.floor(violation.time / SECOND);
    const tally = this.#violations.get(site);
    if (tally === undefined)
      this.#violations.set(site, { first: violation, repeats: [], amount: violation.amount ?? 1, lastSecond });
    else {
      tally.amount += violation.amount ?? Number(lastSecond !== tally.lastSecond);
      tally.lastSecond = lastSecond;
      if (tally.repeats.length < REPEATS_MAX) tally.repeats.push(violation.record);
    }
    if (site === "" || this.#violations.size === SITES_MAX) this.#end({ verdict: "violated" });
  }

  /** Adds the exposures that the rule's assumptions find by themselves. */
  #listExposures(violation: Violation, given: readonly Exposure[]): Exposure[] {
    const { name, assumptions = [] } = this.checker;
    if (given.some(({ assumption }) => !assumptions.includes(assumption)))
      throw misdefined(
        name,
        "reported a violation with an assumption that it does not declare",
        "assumptions: [KEEPS_GRANTS]",
      );
    const implied = assumptions.flatMap((assumption) => {
      const exposure = assumption.findExposure?.(violation, this.views);
      return exposure === undefined ? [] : { ...exposure, assumption };
    });
    return [...given, ...implied];
  }

  #end(ending: Pick<Verdict, "verdict" | "reason">): void {
    if (this.isDone) return;
    this.#ending = ending;
    this.isDone = true;
    this.#options.onDone();
  }

  #vacuous(reason: string): Pick<Verdict, "verdict" | "reason"> {
    this.isVacuous ||= this.#isOpen;
    return { verdict: this.#options.isNamed ? "inconclusive" : "not-exercised", reason };
  }

  /** A checker that was requested by name also explains its missing events. */
  #silence(): string {
    const reason = this.checker.unexercised ?? "nothing to check";
    const { triggers } = this.checker;
    return this.#options.isNamed && triggers.length > 0 ? `${reason}; it judges ${triggers.join(", ")}` : reason;
  }
}
