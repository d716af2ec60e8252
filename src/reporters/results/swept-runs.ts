// Turns the result of a sweep or a search into the model of the suite page.
import { describeFailure } from "../../report/suite/describe-failure.ts";
import {
  SEEDS_SHOWN_MAX,
  type SuiteCell,
  type SuiteFailure,
  type SuiteModel,
  type SuiteNote,
  type SuiteRun,
  type VerdictCounts,
} from "../../report/suite/suite-model.ts";
import { isInconclusive } from "../../trace/findings.ts";
import { groupBy } from "../../trace/maps.ts";
import { findReason, type Failure, type RunNumber } from "../../runner/failures/failure.ts";
import { describeDrawn, haveSameDisruptions, isInGroup, listHeadlines } from "../../search/findings/groups.ts";
import { RunIndex } from "../../search/sweep/plan.ts";
import { findQuickest, groupUndecided, type SweepResult } from "../../search/sweep/result.ts";
import { EMPTY_STATISTICS, sortRows } from "../../search/sweep/statistics.ts";
import { listFacts } from "../page-facts.ts";
import { decideSweep, type Circumstances } from "../../search/sweep/verdict.ts";
import { tabulateSearch, type ShrunkRun } from "../../search/sweep/incident-table.ts";
import { listComparisons } from "../../search/sweep/comparisons.ts";

/** The variants of a matrix share this many cells of the grid. */
const VARIANT_CELLS_MAX = 2_000;

/** A failed run that the command ran again or shrank. */
export interface KeptRun extends ShrunkRun {
  /** Number of its faults before it was shrunk; absent if it was not. */
  readonly shrunkFrom?: number | undefined;
  readonly shrinkCommand?: string | undefined;
}

interface SuiteOptions {
  /** The first one of a signature stands for all its runs, except those with the same kinds of faults as a later one. */
  readonly kept: readonly KeptRun[];
  /** The runs with a warning that have a report. */
  readonly warned?: ReadonlyMap<RunNumber, SuiteRun>;
  /** The command that repeats a run as the sweep made it. */
  readonly commandOf: (run: Pick<Failure, "place" | "seed">) => string;
  readonly circumstances: Circumstances;
  /** The metrics to show; default all. */
  readonly metrics?: readonly string[] | undefined;
}

/** The runs of one distinct failure, and the one that is shown. */
interface Cause {
  readonly runs: readonly Failure[];
  readonly shown: Failure;
  readonly kept: KeptRun | undefined;
}

export function buildSweepSuite(result: SweepResult, options: SuiteOptions): SuiteModel {
  return new SweepSuite(result, options).build();
}

class SweepSuite {
  readonly #result: SweepResult;
  readonly #options: SuiteOptions;
  readonly #places: RunIndex;
  readonly #planned: number;
  readonly #failed: readonly Cause[];
  readonly #inconclusive: readonly Cause[];

  constructor(result: SweepResult, options: SuiteOptions) {
    this.#result = result;
    this.#options = options;
    this.#places = new RunIndex(result.plan);
    // A search with a time limit plans far more seeds than it runs.
    const isOpenEnded = result.plan.plans === "search" && result.shard === undefined;
    this.#planned = isOpenEnded ? (result.spans.at(-1)?.to ?? 0) : result.total;
    const causes = listCauses(result, options.kept);
    this.#failed = causes.filter(({ shown }) => !isInconclusive(shown.outcome));
    this.#inconclusive = causes.filter(({ shown }) => isInconclusive(shown.outcome));
  }

  build(): SuiteModel {
    const { plan, tallies, failures, undecided = [] } = this.#result;
    const { state, headline, doubts } = decideSweep(this.#result, this.#options.circumstances);
    const cells = groupBy(this.#listOpenCells(), ([place]) => this.#places.resolveScenario(place));
    const scenarios = plan.scenarios.map((swept, index) => {
      const own = new Map(cells.get(index));
      const tally = tallies[index] ?? EMPTY_STATISTICS;
      return {
        name: swept.name,
        counts: this.#count(index, own),
        cells: this.#listCells(index, own),
        ...listFacts(tally, swept),
        ...(swept.incidents && { incidents: tabulateSearch(this.#result, index, this.#options) }),
      };
    });
    const hasCaveat = state === "undecided" ? failures.length === 0 : state === "partial" && undecided.length === 0;
    const ofCommand = doubts.map(({ scenario, reason, nextStep }): SuiteNote => {
      const message = `${reason.charAt(0).toUpperCase()}${reason.slice(1)}. ${nextStep}`;
      return { verdict: "inconclusive", scenario: plan.scenarios[scenario]?.name ?? "", message, count: 0 };
    });
    return {
      kind: plan.plans === "search" ? "search" : "sweep",
      seeds: plan.seeds,
      planned: this.#planned,
      caveat: hasCaveat ? (doubts[0] === undefined ? headline : `Inconclusive: ${doubts[0].reason}`) : undefined,
      failures: this.#failed.map((cause) => this.#describe(cause)),
      notes: [...ofCommand, ...this.#listInconclusive(), ...this.#listWarnings()],
      scenarios,
      comparisons: listComparisons(this.#result, this.#options),
    };
  }

  #describe({ runs, shown, kept }: Cause): SuiteFailure {
    // A shrunk run fails at another time, and perhaps with other words.
    const reason = kept?.result.outcome === shown.outcome ? { ...shown, ...findReason(kept.result) } : shown;
    return {
      ...describeFailure(reason, kept?.result, kept?.shrunkFrom),
      scenarios: this.#nameScenarios([shown, ...runs]),
      count: runs.length,
      headlines: listHeadlines(runs),
      drawn: describeDrawn(runs),
      run: kept?.run ?? this.#repeat(shown),
      shrinkCommand: kept?.shrinkCommand,
    };
  }

  #listInconclusive(): SuiteNote[] {
    const ofSweep = this.#inconclusive.map(({ runs, shown, kept }) => ({
      scenario: this.#nameScenarios([shown, ...runs]).join(", "),
      message: shown.message,
      count: runs.length,
      run: kept?.run ?? this.#repeat(shown),
    }));
    const ofSearch = this.#result.plan.scenarios.flatMap(({ name }, index) =>
      groupUndecided(this.#result, index).map(({ reason, count, runs: [first] }) => ({
        scenario: name,
        message: reason,
        count,
        run: first && this.#repeat(first),
      })),
    );
    return [...ofSweep, ...ofSearch].map((note) => ({ verdict: "inconclusive", ...note }));
  }

  #listWarnings(): SuiteNote[] {
    return this.#result.plan.scenarios.flatMap(({ name }, index) =>
      sortRows(this.#result.tallies[index]?.warnings ?? {}).map(([rule, noted]): SuiteNote => {
        const message = `${rule}: ${noted.note}`;
        return { verdict: "warned", scenario: name, message, count: noted.runs, run: this.#repeat(noted) };
      }),
    );
  }

  /** The runs that did not pass. A run with several failures comes once for each, and its most frequent failure comes last. */
  #listOpenCells(): [RunNumber, SuiteCell][] {
    const listCells = (
      { runs, shown, kept }: Cause,
      own: Pick<SuiteCell, "verdict" | "failure">,
    ): [RunNumber, SuiteCell][] =>
      runs.map((run) => [run.place, { ...(kept && run.place === shown.place ? kept.run : this.#repeat(run)), ...own }]);
    return [
      ...(this.#result.undecided ?? []).map((run): [RunNumber, SuiteCell] => [
        run.place,
        { ...this.#repeat(run), verdict: "inconclusive" },
      ]),
      ...this.#inconclusive.flatMap((cause) => listCells(cause, { verdict: "inconclusive" })),
      ...this.#failed.flatMap((cause, failure) => listCells(cause, { verdict: "failed", failure })).reverse(),
    ];
  }

  #count(scenario: number, open: ReadonlyMap<RunNumber, SuiteCell>): VerdictCounts {
    const { runs, undecided = {}, warned = 0 } = this.#result.tallies[scenario] ?? EMPTY_STATISTICS;
    const failed = [...open.values()].filter(({ verdict }) => verdict === "failed").length;
    // A search of version 0.3 only counted its inconclusive runs.
    const inconclusive = Math.max(
      open.size - failed,
      Object.values(undecided).reduce((sum, count) => sum + count, 0),
    );
    return { passed: runs - failed - inconclusive, failed, inconclusive, warned };
  }

  #listCells(scenario: number, open: ReadonlyMap<RunNumber, SuiteCell>): SuiteCell[] {
    const seeds = this.#places.countRunsOf(scenario, { from: 0, to: this.#planned });
    const { failed, inconclusive } = this.#count(scenario, open);
    const { scenarios } = this.#result.plan;
    const share =
      scenarios[scenario]?.variant === undefined ? Infinity : Math.ceil(VARIANT_CELLS_MAX / scenarios.length);
    const cellsMax = Math.min(SEEDS_SHOWN_MAX, share);
    if (seeds > cellsMax || failed + inconclusive > open.size)
      return [...open]
        .sort(([a], [b]) => a - b)
        .slice(0, cellsMax)
        .map(([, cell]) => cell);
    return Array.from({ length: seeds }, (_, index) => {
      const place = this.#places.findPlace(scenario, index);
      const verdict = this.#result.spans.some(({ from, to }) => from <= place && place < to) ? "passed" : "not-run";
      return open.get(place) ?? { ...this.#repeat({ place, seed: this.#places.seedOf(place) }), verdict };
    });
  }

  #repeat(run: Pick<Failure, "place" | "seed">): SuiteRun {
    return this.#options.warned?.get(run.place) ?? { seed: run.seed, command: this.#options.commandOf(run) };
  }

  #nameScenarios(runs: readonly Failure[]): string[] {
    const indexes = new Set(runs.map(({ place }) => this.#places.resolveScenario(place)));
    return [...indexes].map((index) => this.#result.plan.scenarios[index]?.name ?? "");
  }
}

/** A rule that only failed after another one is no cause of its own, unless it has a finding. */
function listCauses(result: SweepResult, kept: readonly KeptRun[]): Cause[] {
  const bySignature = groupBy(result.failures, ({ fingerprint }) => fingerprint);
  return result.groups.flatMap((group) => {
    const [first, ...others] = kept.filter(({ failure }) => failure.fingerprint === group.fingerprint);
    if (group.isSecondary === true && first === undefined) return [];
    const runs =
      bySignature.get(group.fingerprint) ?? result.failures.filter((one) => isInGroup(one, group.fingerprint));
    const further = others.map((one) => ({
      runs: runs.filter((run) => haveSameDisruptions(run, one.failure)),
      shown: one.failure,
      kept: one,
    }));
    const rest = runs.filter((run) => further.every(({ shown }) => !haveSameDisruptions(run, shown)));
    return [{ runs: rest, shown: first?.failure ?? findQuickest(result, group), kept: first }, ...further];
  });
}
