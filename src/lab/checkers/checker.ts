import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { TraceTarget } from "../../trace/route.ts";
import type { EffectOrder, Violation } from "../../results/verdict.ts";
import type { RunFacts } from "./facts.ts";
import type { OtherRuns } from "./other-runs.ts";
import type { FindScopes } from "./scope.ts";
import type { Deadline } from "./views/deadlines.ts";
import type { Views } from "./views/views.ts";
import type { Assumption, Exposure } from "./assumption.ts";
import { isMetricDefinition, type MetricDefinitions } from "../../results/metrics.ts";

/**
 * An action of the scenario that explains a violation at that time. The verdict is then `inconclusive`, with both
 * reasons. Correct behaviour still counts. An {@link Assumption} is more precise, because it also names the nodes.
 */
export interface Excuse {
  readonly reason: string;
  readonly from: Micros;
  /** Default: the end of the run. */
  readonly until?: Micros;
}

/** Facts and reporting functions of a checker for one run. */
export interface CheckerContext {
  readonly run: RunFacts;
  /** Shared folds, each already up to date with the record that is being judged. Ask for them in `create`, not later. */
  readonly views: Views;
  /** True if the run's details will be read. Only then are expensive details computed. */
  readonly isKept: boolean;
  /** True if the scenario names the rule, and does not only get it through `all`. */
  readonly isListed: boolean;
  /** The bound the scenario states for this checker, or the checker's own. */
  bound(own: Micros): Micros;
  /** `count` more records or moments were judged and found right (or are about to be found wrong). */
  judged(count?: number): void;
  /** An order of what clients did, for the reader: of each key one. */
  ordered(order: EffectOrder): void;
  /** Reports an obligation that is open at the end: a warning under `all`, and `inconclusive` if the scenario names the rule. */
  leftOpen(reason: string): void;
  /**
   * Reports an outage that is still open at the end, which leaves the run `inconclusive`. In a saved finding, which the shrinker has
   * cut short and which tests only its own failure, it counts as {@link leftOpen}.
   */
  outageAtEnd(reason: string): void;
  /**
   * Reports something that is probably wrong, but breaks no promise for certain. The run passes with a visible warning. It is
   * `inconclusive` if the scenario names the rule, or if the run is strict.
   *
   * @param message  A clause without a full stop, with names and times.
   */
  warn(message: string): void;
  /**
   * Reports a part of the rule's promise that it could not check. Reports show it, and the verdict stays as it is.
   *
   * @param part  Continues "did not check", with the reason: "renewals, because the client has no function renew".
   */
  unchecked(part: string): void;
  /**
   * Reports what the rule has inferred about the programs, so that a reader can tell what a pass means.
   *
   * @param fact  A clause without a full stop: "POST /invoices is protected by the fence of w".
   */
  learned(fact: string): void;
  /** For a rule under another's `coveredBy`: it has checked what these nodes did. A rule that never calls this covers all nodes. */
  covers(...nodes: readonly string[]): void;
  /**
   * Reports a value of a metric that the rule declares under `metrics`, with times in microseconds. The largest value of a run counts.
   *
   * @param options.isOpen  True if the awaited event has not come, so that the value is a lower bound.
   */
  measure(name: string, value: number, options?: { readonly isOpen?: boolean }): void;
  /** @internal Replaces the rule's title in its verdict, in a run for which it promises less. */
  retitle(title: string): void;
  /** A remark for the reader, which does not change the verdict. */
  note(text: string): void;
  /**
   * Reports a violation. The rule goes on judging if a disturbance explains it, or if it has a `site`. Any other ends the rule.
   *
   * @param exposures  The assumptions on which this violation depends, with their nodes and times.
   * @throws {TypeError} for an exposure whose assumption the rule does not declare.
   */
  violated(violation: Violation, ...exposures: readonly Exposure[]): void;
  /** The run cannot be decided, whatever follows; a violation found earlier stands. */
  inconclusive(reason: string): void;
  /**
   * Reports that the scenario itself broke an assumption of the rule. The run is then `inconclusive`, also under
   * `checks: all`, because the rule's result is unknown. An earlier violation stands.
   */
  premiseBroken(reason: string): void;
  /** From now on a finding may come of what the scenario did, and not of the program. */
  excuse(excuse: Excuse): void;
  /**
   * Reports that the rule's subject left this run, and other rules judge the rest. The verdict is `not-exercised`, or
   * `inconclusive` if the scenario names the rule. An earlier violation stands.
   */
  notApplicable(reason: string): void;
  /** The rule cannot judge what follows. Its verdict covers the run up to this time, and says so. */
  stopAt(time: Micros, reason: string): void;
  /**
   * Declares a deadline as an obligation. If it is still armed at the end of the run, a rule that the scenario names is
   * not decided. Any other warns of it, or reports it as unchecked if it was armed in the last 2 s.
   *
   * @param awaited  Such as `a leader`.
   * @param isMet  For a deadline that stays armed after the obligation is met.
   */
  awaits(deadline: Deadline, awaited: string, isMet?: () => boolean): Deadline;
}

/** One run of a checker. */
export interface CheckerFold extends TraceTarget {
  /** Sees the records its triggers ask for, in order. */
  on(record: TraceRecord): void;
  /** @internal The records that `on` receives, for a rule that reads the others through a view. Default: the checker's triggers. */
  readonly ownTriggers?: readonly string[];
  /** For a rule that judges at the end: true if the run so far breaks it. It must change nothing. A search then ends the load. */
  isBrokenSoFar?(now: Micros): boolean;
  /** @internal True while the deadline of something that began by `since` has neither been met nor passed. */
  isWaiting?(since: Micros, now: Micros): boolean;
  /** Asked at the end. True gives the rule a verdict although the run has no record of its `needs`. */
  applies?(): boolean;
  /**
   * Called before {@link end} in a run of program files, which can be repeated without side effects.
   *
   * @param hasFailed  True if the run has a crash or stopped work already, of which further stopped work would be a symptom.
   */
  consult?(runs: OtherRuns, endTime: Micros, hasFailed: boolean): Promise<void>;
  /** @internal When {@link consult} is called. `last`: after the other rules, whose failure may save its runs. Default `early`. */
  consults?(): "early" | "last" | "never";
  /** The run is over; every deadline up to `endTime` has passed. */
  end?(endTime: Micros): void;
  /** @internal What it has learned from a long run that came after its verdict. See {@link OtherRuns.probeLongRun}. */
  listLateFacts?(): readonly string[];
}

export interface CheckerOptions {
  /** Short number of a rule of the package, which `checks` takes in place of its name; `""` for a user's own. */
  readonly invariant?: string;
  /** A few words for the grid of the report. */
  readonly title: string;
  /** A few words about its violation: "Two nodes led the same term". Default: the violation's message. */
  readonly headline?: string;
  /** What the rule promises, in one sentence. */
  readonly rule: string;
  /** Further conditions and limits, each as whole sentences. The `rule` of a verdict has them after the promise. */
  readonly details?: readonly string[];
  /** What it takes for granted. A violation is tolerated only if a fault broke one of these. Default none. */
  readonly assumptions?: readonly Assumption[];
  /** @internal True if its violation means that work has stopped, so that an incident's usual remedy for that applies. */
  readonly isAboutStoppedWork?: boolean;
  /** @internal True if a scenario that lists it has its commands analysed as services. */
  readonly isAboutServices?: boolean;
  /** The metrics that it reports with `context.measure`. */
  readonly metrics?: MetricDefinitions;
  /** Records it asks for: `kind`, `kind:name` or `kind:prefix*`. */
  readonly triggers: readonly string[];
  /** Why a run in which nothing triggered it has nothing to judge, in a few words ("no fence was lifted"). Default "nothing to check". */
  readonly unexercised?: string;
  /**
   * Allows `checks` to set its bound, as in `{ leader-exists: { bound: 8s } }`; `count` for a number: `{ bound: 2 }`.
   */
  readonly takesBound?: boolean | "count";
  /**
   * Records that make the rule apply, written like triggers. `checks: all` includes it if a program declares one of them in
   * `records`, or if the run has one. Default: it applies to every run.
   */
  readonly needs?: readonly string[];
  /** Parts of a run that it judges separately, such as clusters. Default: it sees the whole run. */
  readonly scopes?: FindScopes;
  /** True if it judges the events of components. A violation is then explained by those, and by no pattern of requests. */
  readonly isAboutComponents?: boolean;
  /** @internal True if most of its violations need the loss of a lock or fence. A regression case must then still lose one. */
  readonly isAboutLostLeases?: boolean;
  /**
   * Lets a live run check it. A `safety` rule needs only the order of events. A violation of `timing` is inconclusive if the machine
   * stalled at that moment, and one of a `deadline` also if it lagged before. Default: it is listed as not checked, as a rule must be that needs exact times or the records of a simulated disk.
   */
  readonly live?: "safety" | "timing" | "deadline";
  /** The scenario wrote it for itself: to have judged nothing is no pass, also beside `checks: all`. */
  readonly isAsked?: boolean;
  /** Why this run has no subject for the rule (its configuration is of another kind); `undefined` when it has one. */
  premises?(run: RunFacts): string | undefined;
  /** Replaces these options in a run whose clients record the history `register`, which any service can answer. */
  readonly forRegisters?: Partial<CheckerOptions>;
  create(context: CheckerContext): CheckerFold;
}

export interface Checker extends CheckerOptions {
  readonly name: string;
  readonly invariant: string;
}

/**
 * Names a checker.
 *
 * @param name Kebab-case, unique: what `checks` in a scenario calls it.
 * @throws {TypeError} without `triggers` or `create`.
 */
export function defineChecker(name: string, options: CheckerOptions): Checker {
  // Scenario files run without a type check.
  const given: Partial<CheckerOptions> = { ...options };
  const { title = name, rule = title } = given;
  if (!Array.isArray(given.triggers)) throw misdefined(name, "has no list of triggers", 'triggers: ["state:role"]');
  if (typeof given.create !== "function")
    throw misdefined(name, "has no function create", "create: (context) => ({ on(record) {} })");
  const [invalid] = Object.entries(given.metrics ?? {}).find((entry) => !isMetricDefinition(...entry)) ?? [];
  if (invalid !== undefined)
    throw misdefined(
      name,
      `has the invalid metric ${JSON.stringify(invalid)}. It needs a new name in kebab-case, a title, and the unit "us" or "count"`,
      'metrics: { "queue-age": { unit: "us", title: "Age of the oldest job" } }',
    );
  return { invariant: "", ...options, title, rule, name };
}

/** Marks rules as checking the events of components, so that a violation is explained by those events and not by requests. */
export function aboutComponents(checkers: readonly Checker[]): Checker[] {
  return checkers.map((checker) => ({ ...checker, isAboutComponents: true }));
}

/** True if the scenario names a rule, or is a kept case of it. */
export function isSought({ isListed, run }: CheckerContext, { name }: Pick<Checker, "name">): boolean {
  return isListed || run.foundRule === name;
}

export const NO_FAULT = "the run has no fault";

/** For the `premises` of a rule about recovery: returns the reason why it does not apply to a run without faults. */
export function needsFault({ faults, mayAddFaults }: RunFacts): string | undefined {
  return faults.length === 0 && mayAddFaults !== true ? NO_FAULT : undefined;
}

/** Error for a checker that lacks a part. */
export function misdefined(name: string, lack: string, example: string): TypeError {
  return new TypeError(`Checker ${JSON.stringify(name)} ${lack}. Expected something like ${example}.`);
}

/** Fills in what a rule's `create` left out. If it has no method `on`, the first record ends the run with an error. */
export function completeFold(name: string, created: Partial<CheckerFold> | undefined): CheckerFold {
  const fold = created ?? {};
  fold.on ??= () => {
    throw misdefined(name, "has no method on", "create: (context) => ({ on(record) {} })");
  };
  return fold as CheckerFold;
}
