// One suite from its plan to its result, with the update of its accepted results.
import { dirname } from "node:path";
import { adviseOnIdleRule, isJudgedBySearch, listRequiredRules } from "../lab/run/listed-rules.ts";
import { exitCodeOf, worstExitCode } from "../lab/run/outcome.ts";
import { findAcceptedPath, listOrphans } from "../lab/scenario/accepted-path.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { writeWhole } from "../report/write-whole.ts";
import { formatWarning, listWarnings } from "../trace/warnings.ts";
import { plural } from "../trace/words.ts";
import { compareVerdicts } from "../runner/failures/incident-outcome.ts";
import { hasPassed } from "../runner/faults/variations.ts";
import { formatAccepted, readAccepted } from "./accepted-file.ts";
import { listNeverSeen } from "./ranges.ts";
import { updateCost } from "./row-cost.ts";
import { applyRenames } from "./renames.ts";
import { RowRun, type RowSettings } from "./run-rows.ts";
import { createLocalJobs, planSuite, type SuitePlan } from "./suite-jobs.ts";
import {
  SUITE_VERSION,
  type Accepted,
  type Cause,
  type Cost,
  type PlannedRow,
  type RowResult,
  type SuiteResult,
} from "./suite.ts";
import { withoutPlan } from "../runner/plans/generate-plan.ts";
import type { Survey } from "../runner/survey/survey.ts";
import { findIncidentBase } from "./incidents/incident-base.ts";
import type { Regression } from "../trace/regression.ts";
import { commandLine, shellWord } from "../trace/replay-line.ts";
import { describeRegression, listCauses, type CauseContext } from "./causes.ts";
import { describeFaultless, measureFaultless, updateFaultless } from "./faultless.ts";

export type SuiteOptions = Pick<RowSettings, "doJob" | "output" | "isUpdate" | "requiresAccepted" | "isQuick">;

/** Plans a suite whose jobs this process does. */
export async function openSuite(loaded: LoadedScenario, options: Omit<SuiteOptions, "doJob">): Promise<SuiteRun> {
  const plan = await planSuite(loaded, { hasIncidents: loaded.input.incidents !== undefined });
  return new SuiteRun(loaded, plan, { ...options, doJob: createLocalJobs(loaded, new AbortController().signal) });
}

export class SuiteRun {
  readonly loaded: LoadedScenario;
  readonly plan: SuitePlan;
  /** With those of the accepted results that are gone. */
  readonly all: readonly RowRun[];
  /** The rows that this command runs. */
  chosen: readonly RowRun[];
  readonly #path: string | undefined;
  readonly #accepted: Accepted | undefined;
  readonly #requiresAccepted: boolean;
  #update: SuiteResult["update"];

  constructor(loaded: LoadedScenario, plan: SuitePlan, options: SuiteOptions) {
    const { rows, margins, survey } = plan;
    this.loaded = loaded;
    this.plan = plan;
    this.#requiresAccepted = options.requiresAccepted === true;
    this.#path = findAcceptedPath(loaded);
    const stored = readAccepted(this.#path);
    const accepted = (this.#accepted = stored && applyRenames(stored, new Map(plan.renames)));
    const gone = [...(accepted?.keys() ?? [])]
      .filter((name) => !rows.some((row) => row.name === name))
      .map((name): PlannedRow => ({
        name,
        title: name,
        target: "",
        timings: 0,
        obstacle: "the scenario no longer has it",
      }));
    const settings = {
      ...options,
      accepted,
      margins: { ...margins, neverSeen: listNeverSeen(accepted) },
      survey,
      isStrict: loaded.scenario.strict === true,
    };
    this.all = this.isBroken ? [] : [...rows, ...gone].map((row) => new RowRun(row, settings));
    this.chosen = this.all;
  }

  /** True if the scenario does not pass without faults. It has no rows then. */
  get isBroken(): boolean {
    return this.plan.faultless !== undefined && !hasPassed(this.plan.faultless);
  }

  /** The scenario of the run without faults. */
  get faultless(): LoadedScenario {
    return withoutPlan(findIncidentBase(this.loaded, this.plan.survey as Survey).template);
  }

  get hasAccepted(): boolean {
    return this.#accepted !== undefined;
  }

  get #faultlessCosts(): Cost["metrics"] {
    return this.plan.faultless === undefined ? {} : measureFaultless(this.plan.faultless);
  }

  get #causeContext(): CauseContext {
    const { margins } = this.plan;
    const definitions: CauseContext["definitions"] = this.loaded.scenario.catalog.names.metrics ?? new Map();
    return {
      definitions,
      describeFaultless: (row) =>
        describeFaultless(row, {
          accepted: this.#accepted?.get(row.name),
          now: this.#faultlessCosts,
          margins,
          definitions,
        }),
    };
  }

  #findWorstRow({ rows }: Cause): RowRun {
    return this.chosen.find(({ planned }) => planned.name === rows[0]) as RowRun;
  }

  /** For each cause, the row that stands for it. */
  listWorstRows(): RowRun[] {
    const rows = this.chosen.map((run) => run.judge());
    return listCauses(rows, this.#causeContext).map((cause) => this.#findWorstRow(cause));
  }

  describeRegression(run: RowRun): Regression {
    const { scenario, source } = this.loaded;
    const updateCommand = commandLine(`run ${shellWord(source?.path ?? "")} --update`);
    const sources = { ...this.#causeContext, scenario: scenario.name, outcomes: run.outcomes, updateCommand };
    return describeRegression(run.judge(), sources);
  }

  /** Writes the page of a row whose costs have grown. A row with a new failure already has the page of that failure. */
  async explainCosts(run: RowRun): Promise<void> {
    const { change, exitCode, worseFailures } = run.judge();
    if (change === "worse" && exitCode !== 0 && worseFailures === undefined)
      await run.writeTimeline(this.describeRegression(run));
  }

  /** Stores the rows that have changed. The file is read again, since another shard may have written it. */
  async update(): Promise<void> {
    const stored = readAccepted(this.#path);
    const next = new Map(stored && applyRenames(stored, new Map(this.plan.renames)));
    for (const run of this.chosen) {
      const row = run.judge();
      if (row.change === "gone") next.delete(row.name);
      const options = { hasMoved: row.differences.length > 0, margins: this.plan.margins };
      if (row.cost !== undefined) next.set(row.name, updateCost(next.get(row.name), row.cost, options));
    }
    const [{ faultless: old } = {}] = [...(stored?.values() ?? [])].filter((cost) => cost.faultless !== undefined);
    const faultless = updateFaultless(old, this.#faultlessCosts, this.plan.margins);
    for (const [name, cost] of next) next.set(name, { ...cost, faultless });
    const text = formatAccepted(next);
    const isSame = text === formatAccepted(stored ?? new Map<string, Cost>());
    if (!isSame && this.#path !== undefined) await writeWhole(this.#path, text);
    if (!isSame || stored !== undefined) this.#update = isSame ? "unchanged" : "written";
  }

  /** @param options.isShard  True if other commands run the other rows. */
  judge({ isShard }: { readonly isShard: boolean }): SuiteResult {
    const { scenario, source } = this.loaded;
    const { margins, notes, faultless } = this.plan;
    const rows = this.chosen.map((run) => run.judge());
    const checked = [...new Set(this.chosen.flatMap(({ outcomes }) => outcomes.flatMap(({ judged }) => judged)))];
    const isOpen = rows.every(({ exitCode, ran, timings }) => exitCode === 0 && ran >= timings);
    const doubts = isOpen ? this.#listDoubts(rows, { isShard, checked }) : [];
    const usual =
      faultless === undefined ? [] : listWarnings(faultless).filter(({ kind }) => kind !== "nothing-checked");
    return {
      schema: SUITE_VERSION,
      kind: "suite",
      scenario: scenario.name,
      path: source?.path ?? "",
      flags: { checks: source?.checks, strict: source?.strict },
      accepted: (this.#accepted ?? this.#update) && this.#path,
      update: this.#update,
      margins,
      rows,
      causes: listCauses(rows, this.#causeContext).map((cause) => ({
        ...cause,
        blame: this.#findWorstRow(cause).blame,
      })),
      doubts,
      notes: [...notes, ...usual.map((warning) => `Without faults, a warning of ${formatWarning(warning)}`)],
      notices:
        this.#update === undefined
          ? [...new Set([...this.#listUnaccepted(rows), ...rows.flatMap((row) => row.notices ?? [])])]
          : [],
      checked,
      exitCode: worstExitCode([
        ...rows.map(({ exitCode }) => exitCode),
        doubts.length > 0 ? exitCodeOf("inconclusive") : 0,
      ]),
    };
  }

  #listUnaccepted(rows: readonly RowResult[]): string[] {
    const lacking = rows.filter(({ name, cost }) => cost !== undefined && this.#accepted?.has(name) !== true);
    if (!this.#requiresAccepted || lacking.length === 0) return [];
    const what = this.#accepted === undefined ? "does not exist" : `lacks ${plural(lacking.length, "row")}`;
    return [`Accepted results are required, but ${this.#path ?? "their file"} ${what}.`];
  }

  #listDoubts(
    rows: readonly RowResult[],
    { isShard, checked }: { readonly isShard: boolean; readonly checked: readonly string[] },
  ): string[] {
    const { input } = this.loaded;
    const [orphan] =
      this.#path === undefined || (this.#accepted ?? this.#update) !== undefined
        ? []
        : listOrphans(dirname(this.#path));
    if (orphan !== undefined)
      return [`${orphan} belongs to no scenario. Rename it to ${this.#path ?? ""}, or delete it.`];
    if (input.incidents === undefined) return [];
    const isExercised = isShard
      ? this.plan.rows.some(({ timings, isUnused }) => timings > 0 && isUnused !== true)
      : rows.some(({ verdict, change }) => compareVerdicts(verdict, "passed") >= 0 || change === "gone");
    if (!isExercised) return ["No incident was exercised."];
    const isPartial = rows.length < this.all.length || rows.some(({ isSample }) => isSample);
    const listed = isPartial ? [] : listRequiredRules(input);
    const named = this.plan.faultless?.verdicts.map(({ checker }) => checker) ?? [];
    const idle = listed.filter((rule) => named.includes(rule) && !checked.includes(rule) && !isJudgedBySearch(rule));
    return idle.map((rule) => `The listed rule ${rule} had nothing to check. ${adviseOnIdleRule(rule)}`);
  }
}
