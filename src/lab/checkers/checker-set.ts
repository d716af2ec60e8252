import type { Micros } from "../../trace/record.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Verdict } from "../../trace/verdict.ts";
import type { Checker } from "./checker.ts";
import type { RunFacts } from "./facts.ts";
import { Views } from "./views/views.ts";
import { nearest } from "../../trace/nearest.ts";
import { CheckerRun } from "./checker-run.ts";
import { Needs } from "./needs.ts";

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

/**
 * The checkers of one run. Give {@link listeners} to a `TraceWriter` (online) or to `replayTrace` (offline), then call
 * {@link finish}: both give the same verdicts.
 */
export class CheckerSet {
  /** In the order in which they must see a record: shared folds first. */
  readonly listeners: readonly TraceListener[];
  /** Called when one of the listeners needs no more records. */
  onDone: (() => void) | undefined;
  readonly #views: Views;
  readonly #runs: readonly CheckerRun[];
  /** Judged unasked: they speak up only when they find something. */
  readonly #unasked: readonly CheckerRun[];
  readonly #needs: Needs;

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
  }) {
    const { run, checks, catalogue, always = [], isKept = false } = options;
    this.#views = new Views(run);
    const names = checks === "all" ? [checks] : checks;
    const named = names.filter((name) => name !== "all").map((name) => find(name, catalogue));
    const isAll = names.includes("all");
    const chosen = isAll ? catalogue : named;
    const begin = (checker: Checker, isNamed: boolean): CheckerRun =>
      new CheckerRun(checker, {
        views: this.#views,
        isNamed,
        isListed: named.includes(checker),
        isKept,
        onDone: () => this.onDone?.(),
      });
    this.#runs = chosen.map((checker) => begin(checker, !isAll || checker.isAsked === true));
    this.#unasked = always
      .filter(({ name }) => !chosen.some((one) => one.name === name))
      .map((checker) => begin(checker, false));
    const optional = chosen.filter((checker) => !named.includes(checker));
    this.#needs = new Needs(optional, run.records ?? [], () => this.onDone?.());
    this.listeners = [...this.#needs.listeners, ...this.#views.listeners(), ...this.#runs, ...this.#unasked];
  }

  /** Ends the run at `endTime` and gives one verdict a checker, in the order of the catalogue or of `checks`. Call it once. */
  finish(endTime: Micros): Verdict[] {
    this.#views.end(endTime);
    const unasked = this.#unasked.flatMap((one) => {
      const result = one.finish(endTime);
      const isShown = one.checker.isAsked === true ? result.verdict !== "not-exercised" : result.verdict === "violated";
      return isShown ? [result] : [];
    });
    const applying = this.#runs.filter(({ checker }) => this.#needs.areMet(checker));
    return [...applying.map((one) => one.finish(endTime)), ...unasked];
  }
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
