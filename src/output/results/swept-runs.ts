// The runs of a sweep or a search, scenario by scenario: their cells in the grid, their failures and their notes.
import { describeFailure, listStoredCommands } from "../../report/suite/describe-failure.ts";
import { SEEDS_SHOWN_MAX, type RunLink, type VerdictCounts } from "../../report/suite/suite-model.ts";
import { findReason, type Failure, type RunNumber } from "../../examine/failure/failure.ts";
import { describeDrawn, haveSameDisruptions, isInGroup, listHeadlines } from "../../search/findings/groups.ts";
import { RunIndex } from "../../search/sweep/plan.ts";
import { findQuickest, groupUndecided, type SweepResult } from "../../search/sweep/result.ts";
import { EMPTY_STATISTICS, sortRows } from "../../search/sweep/statistics.ts";
import { isInconclusive } from "../../results/findings.ts";
import { join } from "../../text/paths.ts";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { listShrunkRuns, type KeptRun } from "../console/explore-incidents.ts";
import { repeatLine, replayOf, type ReportedSweep } from "../console/sweep-report.ts";
import type { TestCell, TestFailure, TestNote } from "./test-result.ts";

/** The variants of a matrix share this many cells of the grid. */
const VARIANT_CELLS_MAX = 2_000;

/** The runs of one distinct failure, and the one that is shown. */
interface Cause {
  readonly runs: readonly Failure[];
  readonly shown: Failure;
  readonly kept: KeptRun | undefined;
}

/** Each method takes the index of a scenario in the plan. */
export class SweptRuns {
  /** The runs that were meant to be made. */
  readonly planned: number;
  readonly #result: SweepResult;
  readonly #places: RunIndex;
  /** The runs with a warning that have a report. */
  readonly #warned: ReadonlyMap<RunNumber, RunLink>;
  readonly #failed: readonly Cause[];
  readonly #inconclusive: readonly Cause[];
  /** By scenario: the cells of the runs that did not pass. */
  readonly #openCells: ReadonlyMap<number, readonly (readonly [RunNumber, TestCell])[]>;

  constructor(sweep: ReportedSweep) {
    const { result, warnedRuns = [] } = sweep;
    this.#result = result;
    this.#places = new RunIndex(result.plan);
    // A search with a time limit plans far more seeds than it runs.
    const isOpenEnded = result.plan.plans === "search" && result.shard === undefined;
    this.planned = isOpenEnded ? (result.spans.at(-1)?.to ?? 0) : result.total;
    this.#warned = new Map(
      warnedRuns.map(({ place, seed, folder }) => [
        place,
        { seed, command: commandLine(`replay ${shellWord(folder)}`), report: join(folder, "timeline.html") },
      ]),
    );
    const causes = listCauses(result, listKeptRuns(sweep));
    this.#failed = causes.filter(({ shown }) => !isInconclusive(shown.outcome));
    this.#inconclusive = causes.filter(({ shown }) => isInconclusive(shown.outcome));
    this.#openCells = Map.groupBy(this.#listOpenCells(), ([place]) => this.#places.resolveScenario(place));
  }

  count(scenario: number): VerdictCounts {
    const open = new Map(this.#openCells.get(scenario));
    const { runs, undecided = {}, warned = 0 } = this.#result.tallies[scenario] ?? EMPTY_STATISTICS;
    const failed = [...open.values()].filter(({ verdict }) => verdict === "failed").length;
    // A search of version 0.3 only counted its inconclusive runs.
    const inconclusive = Math.max(
      open.size - failed,
      Object.values(undecided).reduce((sum, count) => sum + count, 0),
    );
    return { passed: runs - failed - inconclusive, failed, inconclusive, warned };
  }

  listCells(scenario: number): TestCell[] {
    const open = new Map(this.#openCells.get(scenario));
    const seeds = this.#places.countRunsOf(scenario, { from: 0, to: this.planned });
    const { failed, inconclusive } = this.count(scenario);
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

  /** A failure that several scenarios share is listed by the one whose run is shown. */
  listFailures(scenario: number): TestFailure[] {
    return this.#failed.flatMap(({ runs, shown, kept }, rank) => {
      if (this.#places.resolveScenario(shown.place) !== scenario) return [];
      // A shrunk run fails at another time, and perhaps with other words.
      const reason = kept?.result.outcome === shown.outcome ? { ...shown, ...findReason(kept.result) } : shown;
      return {
        ...describeFailure(reason, kept?.result, kept?.shrunkFrom),
        id: String(rank),
        rank,
        scenarios: this.#nameScenarios([shown, ...runs]),
        count: runs.length,
        headlines: listHeadlines(runs),
        drawn: describeDrawn(runs),
        run: kept?.run ?? this.#repeat(shown),
        shrinkCommand: kept?.shrinkCommand,
      };
    });
  }

  listNotes(scenario: number): TestNote[] {
    const name = this.#result.plan.scenarios[scenario]?.name ?? "";
    const ofSweep = this.#inconclusive.flatMap(({ runs, shown, kept }, rank) => {
      if (this.#places.resolveScenario(shown.place) !== scenario) return [];
      const names = this.#nameScenarios([shown, ...runs]).join(", ");
      return {
        rank,
        scenario: names,
        message: shown.message,
        count: runs.length,
        run: kept?.run ?? this.#repeat(shown),
      };
    });
    const ofSearch = groupUndecided(this.#result, scenario).map(({ reason, count, runs: [first] }) => ({
      rank: this.#inconclusive.length,
      scenario: name,
      message: reason,
      count,
      run: first && this.#repeat(first),
    }));
    const inconclusive = [...ofSweep, ...ofSearch].map((note, i): TestNote => {
      return { ...note, id: `${scenario} inconclusive ${i}`, verdict: "inconclusive" };
    });
    const warned = sortRows(this.#result.tallies[scenario]?.warnings ?? {}).map(([rule, noted]): TestNote => ({
      id: `${scenario} warned ${rule}`,
      verdict: "warned",
      scenario: name,
      message: `${rule}: ${noted.note}`,
      count: noted.runs,
      run: this.#repeat(noted),
    }));
    return [...inconclusive, ...warned];
  }

  /** The runs that did not pass. A run with several failures comes once for each, and its most frequent failure comes last. */
  #listOpenCells(): [RunNumber, TestCell][] {
    const listCells = (
      { runs, shown, kept }: Cause,
      own: Pick<TestCell, "verdict" | "failure">,
    ): [RunNumber, TestCell][] =>
      runs.map((run) => [run.place, { ...(kept && run.place === shown.place ? kept.run : this.#repeat(run)), ...own }]);
    return [
      ...(this.#result.undecided ?? []).map((run): [RunNumber, TestCell] => [
        run.place,
        { ...this.#repeat(run), verdict: "inconclusive" },
      ]),
      ...this.#inconclusive.flatMap((cause) => listCells(cause, { verdict: "inconclusive" })),
      ...this.#failed
        .flatMap((cause, rank) => listCells(cause, { verdict: "failed", failure: String(rank) }))
        .reverse(),
    ];
  }

  #repeat(run: Pick<Failure, "place" | "seed">): RunLink {
    return this.#warned.get(run.place) ?? { seed: run.seed, command: repeatLine(this.#result, run) };
  }

  #nameScenarios(runs: readonly Failure[]): string[] {
    const indexes = new Set(runs.map(({ place }) => this.#places.resolveScenario(place)));
    return [...indexes].map((index) => this.#result.plan.scenarios[index]?.name ?? "");
  }
}

/** The first one of a signature stands for all its runs, except those with the same kinds of faults as a later one. */
function listKeptRuns(sweep: ReportedSweep): KeptRun[] {
  const whole = (sweep.reruns ?? []).map(({ failure, result, folder }): KeptRun => {
    const { command, shrinkCommand } = listStoredCommands(result, {
      folder,
      command: replayOf(sweep, failure, "folder"),
    });
    return {
      failure,
      result,
      run: { seed: failure.seed, command, report: join(folder, "timeline.html") },
      shrinkCommand,
    };
  });
  return [...listShrunkRuns(sweep), ...whole];
}

/** A rule that only failed after another one is no cause of its own, unless it has a finding. */
function listCauses(result: SweepResult, kept: readonly KeptRun[]): Cause[] {
  const bySignature = Map.groupBy(result.failures, ({ fingerprint }) => fingerprint);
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
