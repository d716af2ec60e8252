import type { Micros } from "../../trace/record.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Verdict } from "../../results/verdict.ts";
import { CRASH_RULES } from "../../results/findings.ts";
import type { Checker } from "./checker.ts";
import type { RunFacts } from "./facts.ts";
import { Views, type View } from "./views/views.ts";
import { nearest } from "../../text/nearest.ts";
import { CheckerRun } from "./checker-run.ts";
import { VerdictIsFinal, withFinalVerdict } from "./final-verdict.ts";
import type { OtherRuns } from "./other-runs.ts";
import { Needs } from "./needs.ts";
import {
  ALL_MEMBERS,
  mergeVerdicts,
  narrowFacts,
  narrowListeners,
  type FindScopes,
  type Scope,
  type ScopeVerdict,
} from "./scope.ts";
import { applyPolicy } from "./tolerance.ts";

/** A name in `checks` that no checker has. */
export class UnknownCheckerError extends Error {
  override name = "UnknownCheckerError";
  readonly code = "UNKNOWN_CHECKER";
  readonly got: string;
  readonly known: readonly string[];
  readonly nearest: string | undefined;
  constructor(got: string, known: readonly string[]) {
    const near = nearest(got, known);
    const hint = near === undefined ? "" : ` Did you mean "${near}"?`;
    super(`UNKNOWN_CHECKER: unknown checker "${got}".${hint} Expected one of ${known.join(", ")}.`);
    this.got = got;
    this.known = known;
    this.nearest = near;
  }
}

/** The checkers that judge one scope, or the whole run, with the views that they share. */
interface Panel {
  readonly scope: Scope;
  readonly views: Views;
  readonly runs: CheckerRun[];
}

const STOPPING_RULES = [...CRASH_RULES, "requests-end"];

const WHOLE_RUN: Scope = { members: new Set(), hidden: new Set() };

/**
 * The checkers of one run. Give {@link listeners} to a `TraceWriter` (online) or to `replayTrace` (offline), then call
 * {@link finish}: both give the same verdicts.
 */
export class CheckerSet {
  /** In the order in which they must see a record: shared folds first. */
  readonly listeners: readonly TraceListener[];
  /** Called when one of the listeners needs no more records. */
  onDone: (() => void) | undefined;
  readonly #whole: Panel;
  readonly #panels = new Map<FindScopes, readonly Panel[]>();
  /** The runs of each checker, one for each of its scopes. */
  readonly #runs: readonly (readonly CheckerRun[])[];
  /** Judged unasked: they speak up only when they find something. */
  readonly #unasked: readonly CheckerRun[];
  readonly #named: readonly Checker[];
  readonly #needs = new Map<Views, Needs>();

  /**
   * @param checks  Names of checkers, each of which must judge something; `all` adds those whose needs are met.
   * @param always  Checkers that always run. They have a verdict only for a violation, or with `isAsked` if they judged anything.
   * @param isKept  True if the run's records are kept. Verdicts then include details for readers. Default false.
   * @throws {UnknownCheckerError} for a name that is not in `catalogue`.
   */
  constructor(options: {
    run: RunFacts;
    checks: "all" | readonly string[];
    catalogue: readonly Checker[];
    always?: readonly Checker[];
    isKept?: boolean;
    /** Views of the whole run that the caller will {@link read}. */
    views?: readonly View<TraceListener>[];
  }) {
    const { run, checks, catalogue, always = [], isKept = false } = options;
    this.#whole = { scope: WHOLE_RUN, views: new Views(run), runs: [] };
    for (const view of options.views ?? []) this.read(view);
    const names = checks === "all" ? [checks] : checks;
    const named = names.filter((name) => name !== "all").map((name) => find(name, catalogue));
    const isAll = names.includes("all");
    const chosen = isAll ? catalogue : named;
    const onDone = (): void => this.onDone?.();
    const begin = (checker: Checker, isNamed: boolean, { views, runs }: Panel): CheckerRun => {
      const one = new CheckerRun(checker, { views, isNamed, isListed: named.includes(checker), isKept, onDone });
      runs.push(one);
      return one;
    };
    this.#named = named;
    this.#runs = chosen.map((checker) =>
      this.#findPanels(checker).map((panel) => begin(checker, !isAll || checker.isAsked === true, panel)),
    );
    this.#unasked = always
      .filter(({ name }) => !chosen.some((one) => one.name === name))
      .map((checker) => begin(checker, false, this.#whole));
    const panels = [...new Set([this.#whole, ...[...this.#panels.values()].flat()])];
    const listeners = panels.flatMap(({ scope, views, runs }) => {
      const checkers = runs.map(({ checker }) => checker);
      const needs = new Needs(checkers, views.run.records ?? [], onDone);
      this.#needs.set(views, needs);
      const own = [...needs.listeners, ...views.listeners(runs)];
      return panels.length === 1 ? own : narrowListeners(own, scope);
    });
    this.listeners = panels.length === 1 ? listeners : [ALL_MEMBERS, ...listeners];
  }

  read<Fold extends TraceListener>(view: View<Fold>): Fold {
    return this.#whole.views.of(view);
  }

  /** The names of the rules that have been violated so far. @param only  Asks no other rule, since an answer may be costly. */
  listViolated(now: Micros, only?: string): string[] {
    const asked = this.rules.filter(({ checker }) => checker.name === (only ?? checker.name));
    return asked.flatMap((one) => (this.#counts(one) && one.isViolated(now) ? one.checker.name : []));
  }

  /** True if a rule has found a crash or stopped work. Any other failure is no reason to look less closely, since it may be a known one. */
  hasFailed(among = this.rules): boolean {
    const stopsWork = ({ checker, violations }: CheckerRun): boolean =>
      checker.isAboutStoppedWork === true ||
      STOPPING_RULES.includes(checker.name) ||
      violations.some(({ facts }) => facts?.isStall === true || facts?.isUnserved === true);
    return among.some((rule) => this.#isBroken(rule) && stopsWork(rule));
  }

  #isBroken(run: CheckerRun): boolean {
    return run.violations.length > 0 && this.#counts(run);
  }

  /** Rules run from the start, before any record has shown whether they apply. What the others find is no part of the result. */
  #counts(run: CheckerRun): boolean {
    return this.#applies(run) || this.#named.includes(run.checker) || this.#unasked.includes(run);
  }

  #applies({ checker, views, target, isLeftOpen }: CheckerRun): boolean {
    return isLeftOpen || target.applies?.() === true || this.#needs.get(views)?.areMet(checker) === true;
  }

  /** True if a rule still waits for something that began by `since`, so that an end of the run would leave it undecided. */
  isWaiting(since: Micros, now: Micros): boolean {
    return this.rules.some((rule) => rule.isWaiting(since, now));
  }

  #findPanels({ scopes }: Checker): readonly Panel[] {
    if (scopes === undefined) return [this.#whole];
    const { run } = this.#whole.views;
    const panels =
      this.#panels.get(scopes) ??
      scopes(run).map((scope) => ({ scope, views: new Views(narrowFacts(run, scope)), runs: [] }));
    this.#panels.set(scopes, panels);
    return panels.length === 0 ? [this.#whole] : panels;
  }

  /**
   * Lets the rules consult further runs, one at a time. Call it after the last record, and before {@link finish}.
   *
   * @param options.soughtRule  Ends that as soon as this rule is known not to be violated.
   * @param options.mayStayOpen  True for a rule that need not be judged once another one is broken, unless the scenario names it.
   * @param options.isJudgedLater  True for a rule that cannot be judged yet.
   */
  async consult(runs: OtherRuns, endTime: Micros, options: ConsultOptions = {}): Promise<void> {
    const { soughtRule, mayStayOpen, isJudgedLater } = options;
    for (const views of this.#needs.keys()) views.end(endTime);
    const sought = this.rules.filter(({ checker }) => checker.name === soughtRule);
    // Any other run judges these later, so their failure must not change what a rule makes of its further runs.
    const early = new Set<CheckerRun>();
    const judgeEarly = (rules: readonly CheckerRun[]): void => {
      for (const rule of rules.filter((own) => !own.isJudged && findTurn(own) === "never")) {
        early.add(rule);
        rule.judgeEnd(endTime);
      }
    };
    const findOtherBroken = (name: string): string | undefined => {
      const others = this.rules.filter(({ checker }) => checker.name !== name && !isJudgedLater?.(checker.name));
      judgeEarly(others);
      return others.find((rule) => this.#isBroken(rule))?.checker.name;
    };
    judgeEarly(sought);
    const hasFailed = (): boolean => this.hasFailed(this.rules.filter((rule) => !early.has(rule)));
    const ordered = ["early", "last"].flatMap((turn) => this.rules.filter((rule) => findTurn(rule) === turn));
    for (const rule of ordered) {
      if (rule.isDone || rule.target.consult === undefined) continue;
      if (sought.length > 0 && sought.every((own) => own.isJudged && !this.#isBroken(own))) return;
      const { name } = rule.checker;
      const own =
        mayStayOpen?.(name) === true && !this.#named.includes(rule.checker)
          ? withFinalVerdict(runs, () => findOtherBroken(name))
          : runs;
      try {
        await rule.target.consult(own, endTime, hasFailed());
      } catch (error) {
        if (!(error instanceof VerdictIsFinal)) throw error;
        rule.leaveOpen(error.message);
      }
      // The next rule may save its further runs if this one fails.
      rule.judgeEnd(endTime);
    }
  }

  /** @internal Adds what the rules have learned since {@link finish}. */
  addLateFacts(verdicts: readonly Verdict[], mask: (text: string) => string): Verdict[] {
    const open = this.rules.filter(({ isDone, target }) => !isDone && target.listLateFacts !== undefined);
    return verdicts.map((verdict) => {
      const own = open.filter(({ checker }) => checker.name === verdict.checker);
      const facts = own.flatMap(({ target }) => target.listLateFacts?.() ?? []).map((fact) => mask(fact));
      return facts.length === 0 ? verdict : { ...verdict, learned: [...(verdict.learned ?? []), ...facts] };
    });
  }

  /** @internal */
  get rules(): CheckerRun[] {
    return [...this.#unasked, ...this.#runs.flat()];
  }

  /** Ends the run at `endTime` and gives one verdict a checker, in the order of the catalogue or of `checks`. Call it once. */
  finish(endTime: Micros): Verdict[] {
    for (const views of this.#needs.keys()) views.end(endTime);
    const unasked = this.#unasked.map((run) => finishRuns([run], endTime));
    const asked = this.#runs.flatMap((runs) => {
      const applying = runs.filter((run) => this.#applies(run));
      // A rule that the scenario names is judged even where nothing suggests it.
      const judging = applying.length > 0 ? applying : runs.filter(({ checker }) => this.#named.includes(checker));
      const [first, ...others] = judging;
      return first === undefined ? [] : [finishRuns([first, ...others], endTime)];
    });
    const rules = [...asked, ...unasked.filter(isWorthShowing)];
    const covers = (name: string, nodes: readonly string[]): boolean =>
      rules.some(
        ({ verdict, runs }) =>
          verdict.checker === name &&
          verdict.verdict === "holds" &&
          runs.every(({ tolerated }) => tolerated.every(({ assumption }) => assumption.isExpected === true)) &&
          runs.some((run) => run.covers(nodes)),
      );
    return rules.map(({ verdict, runs }) => {
      const isStrict = this.#whole.views.run.isStrict === true || this.#named.includes(runs[0].checker);
      return applyPolicy(
        verdict,
        runs.flatMap(({ tolerated }) => tolerated),
        { isStrict, covers },
      );
    });
  }
}

interface ConsultOptions {
  readonly soughtRule?: string | undefined;
  readonly mayStayOpen?: (rule: string) => boolean;
  readonly isJudgedLater?: (rule: string) => boolean;
}

function findTurn({ target }: CheckerRun): "early" | "last" | "never" {
  return target.consult === undefined ? "never" : (target.consults?.() ?? "early");
}

/** A rule at the end of a run, before the policy for tolerated violations. */
interface FinishedRule {
  readonly verdict: Verdict;
  /** One for each scope. */
  readonly runs: readonly [CheckerRun, ...CheckerRun[]];
}

function finishRuns(runs: FinishedRule["runs"], endTime: Micros): FinishedRule {
  const finish = (run: CheckerRun): ScopeVerdict => ({ verdict: run.finish(endTime), isVacuous: run.isVacuous });
  const [first, ...others] = runs;
  return { verdict: mergeVerdicts([finish(first), ...others.map(finish)]), runs };
}

/** A rule that nobody asked for has a verdict only if it has something to say. */
function isWorthShowing({ verdict: { verdict, warnings }, runs: [run] }: FinishedRule): boolean {
  if (warnings !== undefined || run.tolerated.length > 0) return true;
  return run.checker.isAsked === true
    ? verdict !== "not-exercised"
    : verdict === "violated" || verdict === "inconclusive";
}

function find(name: string, catalogue: readonly Checker[]): Checker {
  const checker = catalogue.find((one) => one.name === name);
  if (checker === undefined) {
    throw new UnknownCheckerError(
      name,
      catalogue.map((one) => one.name),
    );
  }
  return checker;
}
