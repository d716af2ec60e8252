// One suite from its plan to its result, with the update of its accepted results.
import { dirname } from "node:path";
import { PROMISES } from "../history/promises/names.ts";
import { PROMISE_WORDS } from "../results/promises.ts";
import { isJudgedBySearch, listRequiredRules } from "../lab/run/listed-rules.ts";
import { findAcceptedPath, listOrphans } from "../lab/scenario/accepted-path.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { writeWhole } from "../report/write-whole.ts";
import { formatWarning, listWarnings } from "../results/warnings.ts";
import { hasPassed } from "../examine/without.ts";
import { formatAccepted, readAccepted } from "./accepted-file.ts";
import { sumHits } from "../results/system.ts";
import { listNeverSeen } from "./ranges.ts";
import { updateCost } from "./row-cost.ts";
import { applyRenames } from "./renames.ts";
import { RowRun, type RowSettings } from "./run-rows.ts";
import { planSuite, type SuitePlan } from "./plan-suite.ts";
import { createLocalJobs, withSharedRuns } from "./suite-jobs.ts";
import type { Accepted, Cost, PlannedRow, RowResult, SuiteResult } from "./suite.ts";
import type { JudgedRow, SuiteFacts, SuiteParts } from "./judge-suite.ts";
import { describeShrunkTimeline, findFirstAlike, listExplainedRows } from "./timelines.ts";
import { recheck, withoutPlan } from "../plans/generate-plan.ts";
import type { Survey } from "../survey/survey.ts";
import { findIncidentBase } from "./incidents/incident-base.ts";
import type { Regression } from "../results/regression.ts";
import { commandLine, shellWord } from "../results/replay-line.ts";
import { describeCause, describeRegression, groupByCause, type CauseContext } from "./causes.ts";
import { describeFaultless, measureFaultless, updateFaultless } from "./faultless.ts";
import type { JobTools } from "./timeline-jobs.ts";
import { sumProperties } from "../results/properties.ts";

export type SuiteOptions = Pick<RowSettings, "doJob" | "output" | "isUpdate" | "requiresAccepted" | "isQuick"> &
  Pick<SuiteFacts, "requiresCoverage">;

/** Plans a suite whose jobs this process does. */
export async function openSuite(
  loaded: LoadedScenario,
  { explainStorm, ...options }: Omit<SuiteOptions, "doJob"> & Pick<JobTools, "explainStorm">,
): Promise<SuiteRun> {
  const plan = await planSuite(loaded, { hasIncidents: loaded.input.incidents !== undefined, endsAtFailure: true });
  return new SuiteRun(loaded, plan, {
    ...options,
    doJob: createLocalJobs(loaded, new AbortController().signal, explainStorm),
  });
}

export class SuiteRun {
  readonly loaded: LoadedScenario;
  readonly plan: SuitePlan;
  /** With those of the accepted results that are gone. */
  readonly all: readonly RowRun[];
  /** The rows that this command runs. */
  chosen: readonly RowRun[];
  /** Under the present names of its nodes. */
  readonly accepted: Accepted | undefined;
  /** What its runs without faults have shown, once a timing has needed that. */
  sharedRuns: string | undefined;
  readonly #path: string | undefined;
  readonly #requiresAccepted: boolean;
  readonly #requiresCoverage: boolean | undefined;
  #update: SuiteResult["update"];

  constructor(loaded: LoadedScenario, plan: SuitePlan, options: SuiteOptions) {
    const { rows, margins, survey } = plan;
    this.loaded = loaded;
    this.plan = plan;
    this.#requiresAccepted = options.requiresAccepted === true;
    this.#requiresCoverage = options.requiresCoverage;
    this.#path = findAcceptedPath(loaded);
    const stored = readAccepted(this.#path);
    const accepted = (this.accepted = stored && applyRenames(stored, new Map(plan.renames)));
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
      doJob: withSharedRuns(options.doJob, (sharedRuns) => (this.sharedRuns = sharedRuns)),
      accepted,
      margins: { ...margins, neverSeen: listNeverSeen(accepted) },
      survey,
      definitions: loaded.scenario.catalog.names.metrics,
      isStrict: loaded.scenario.strict === true,
      learnedRules: PROMISES.flatMap((name) =>
        loaded.scenario.promises?.[name] === true ? [] : PROMISE_WORDS[name].rule,
      ),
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
    const { failedStart, survey } = this.plan;
    if (failedStart !== undefined) return recheck(this.loaded, failedStart);
    return withoutPlan(findIncidentBase(this.loaded, survey as Survey).template);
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
          accepted: this.accepted?.get(row.name),
          now: this.#faultlessCosts,
          margins,
          definitions,
        }),
    };
  }

  #findRun({ name }: RowResult): RowRun {
    return this.chosen.find(({ planned }) => planned.name === name) as RowRun;
  }

  /** The rows of each cause, the worst first. */
  listWorseRows(): RowRun[][] {
    return groupByCause(this.chosen.map((run) => run.judge())).map((rows) => rows.map((row) => this.#findRun(row)));
  }

  /** The row of storms, if a failure of it breaks the build. Unlike a single fault, a storm may meet an old bug by luck. */
  findFailedStorms(): RowRun | undefined {
    return this.chosen.find((run) => {
      const { isStorm, verdict, exitCode } = run.judge();
      return isStorm === true && verdict === "failed" && exitCode !== 0;
    });
  }

  /** The rows that only the base can decide. */
  listUncomparedRows(): RowRun[] {
    return this.chosen.filter((run) => {
      const { uncompared, cost } = run.judge();
      return uncompared !== undefined && cost !== undefined && !run.context.isUpdate;
    });
  }

  describeRegression(run: RowRun): Regression {
    const { scenario, source } = this.loaded;
    const updateCommand = commandLine(`run ${shellWord(source?.path ?? "")} --update`);
    const sources = { ...this.#causeContext, scenario: scenario.name, outcomes: run.outcomes, updateCommand };
    return describeRegression(run.judge(), sources);
  }

  /** Writes the timeline of a row that has just ended, unless an earlier row shows the same failure. */
  async explainFailure(run: RowRun): Promise<void> {
    const row = run.judge();
    if (row.exitCode !== 0) await run.nameCulprit();
    // A later row may show the failure of a storm with a single fault, which saves shrinking it.
    if (row.exitCode === 0 || onlyCostsMore(row) || row.isStorm) return;
    const earlier = this.chosen.slice(0, this.chosen.indexOf(run)).filter(({ isDone }) => isDone);
    if (findFirstAlike(row, [...earlier.map((other) => other.judge()), row]) === row) await this.explain(run);
  }

  /** Writes the timelines that are still missing once no further timing will run. */
  async explainAll(): Promise<void> {
    const rows = listExplainedRows(this.chosen.map((run) => run.judge()));
    await Promise.all(rows.map((row) => this.explain(this.#findRun(row))));
  }

  /** Writes the timeline of a row that fails or has got worse. */
  async explain(run: RowRun): Promise<void> {
    const row = run.judge();
    if (onlyCostsMore(row)) await run.writeTimeline(this.describeRegression(run));
    else if (row.exitCode !== 0 && (row.verdict === "failed" || row.change === "worse")) await run.writeTimeline();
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
    const reached = this.#listReached(listAcceptedReached(stored));
    for (const [name, { reached: _, ...cost }] of next)
      next.set(name, { ...cost, faultless, ...(reached.length > 0 && { reached }) });
    const text = formatAccepted(next);
    const isSame = text === formatAccepted(stored ?? new Map<string, Cost>());
    if (!isSame && this.#path !== undefined) await writeWhole(this.#path, text);
    if (!isSame || stored !== undefined) this.#update = isSame ? "unchanged" : "written";
  }

  /** Only an update of all rows shows that a `sometimes` is no longer reached. */
  #listReached(old: readonly string[] = []): string[] {
    const properties = this.chosen.flatMap(({ outcomes }) => outcomes.flatMap((outcome) => outcome.properties ?? []));
    const own = properties.filter(({ kind, isForeign, reached }) => kind === "sometimes" && !isForeign && reached > 0);
    return [...new Set([...(this.chosen.length < this.all.length ? old : []), ...own.map(({ name }) => name)])].sort();
  }

  get parts(): SuiteParts {
    const rows = this.chosen.map((run): JudgedRow => {
      const result = run.judge();
      return {
        place: this.all.indexOf(run),
        result,
        isAccepted: this.accepted?.has(result.name) === true,
        checked: [...new Set(run.outcomes.flatMap(({ judged }) => judged))],
        ...(run.outcomes.some(({ properties }) => properties) && {
          properties: sumProperties(run.outcomes.map(({ properties }) => properties)),
        }),
        hits: sumHits(run.outcomes.flatMap(({ hits }) => hits ?? [])),
        details: result.change === "worse" ? describeCause(result, this.#causeContext) : [],
        blame: run.blame,
        shrunk: result.report === undefined ? undefined : describeShrunkTimeline(run.explained?.result),
      };
    });
    return { facts: this.#facts, rows };
  }

  get #facts(): SuiteFacts {
    const { scenario, source, input } = this.loaded;
    const { rows, margins, notes, faultless } = this.plan;
    const hasFile = (this.accepted ?? this.#update) !== undefined;
    const [orphan] = this.#path === undefined || hasFile ? [] : listOrphans(dirname(this.#path));
    const usual =
      faultless === undefined ? [] : listWarnings(faultless).filter(({ kind }) => kind !== "nothing-checked");
    const named = faultless?.verdicts.map(({ checker }) => checker) ?? [];
    const incidents = {
      areUsed: rows.some(({ timings, isUnused }) => timings > 0 && isUnused !== true),
      requiredRules: listRequiredRules(input).filter((rule) => named.includes(rule) && !isJudgedBySearch(rule)),
    };
    return {
      scenario: scenario.name,
      path: source?.path ?? "",
      flags: { checks: source?.checks, strict: source?.strict },
      accepted: hasFile ? this.#path : undefined,
      update: this.#update,
      margins,
      notes: [...notes, ...usual.map((warning) => `Without faults, a warning of ${formatWarning(warning)}`)],
      isDataUnjudged: this.plan.isDataUnjudged,
      rowCount: this.all.length,
      system: this.plan.system,
      shouldHitAll: this.plan.shouldHitAll,
      reached: listAcceptedReached(this.accepted),
      requiresCoverage: this.#requiresCoverage,
      ...(input.incidents !== undefined && { incidents }),
      requiredFile: this.#requiresAccepted ? (this.#path ?? "their file") : undefined,
      orphanDoubt: orphan && `${orphan} belongs to no scenario. Rename it to ${this.#path ?? ""}, or delete it.`,
    };
  }
}

function listAcceptedReached(accepted: Accepted | undefined): readonly string[] | undefined {
  return accepted?.values().find(({ reached }) => reached !== undefined)?.reached;
}

function onlyCostsMore({ change, exitCode, worseFailures }: RowResult): boolean {
  return change === "worse" && exitCode !== 0 && worseFailures === undefined;
}
