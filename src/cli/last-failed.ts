import { readFileSync } from "node:fs";
import { z } from "zod";
import type { PlanMode } from "../search/strategies/strategies.ts";
import { writeWhole } from "../report/write-whole.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { loadScenarios, scenarioFiles, withVariants } from "./scenario-files.ts";
import { withStrict } from "../runner/files/load-file.ts";
import type { JudgingFlags } from "../results/replay-line.ts";
import { isStrictRun } from "../results/warnings.ts";
import { join } from "../text/paths.ts";
import type { FinishedTest } from "../suite/run-tests.ts";
import type { SingleTest, SuiteTest } from "../suite/tests.ts";
import { findByName } from "../plans/matrix-variants.ts";

/** The identity of a run: its scenario, its seed, and the flags that affected its verdict. Files before version 0.8 have no flags. */
const seedOfScenario = {
  path: z.string(),
  scenario: z.string(),
  seed: z.string(),
  checks: z.string().optional(),
  strict: z.boolean().optional(),
};

/** The flags of the present command. Each one that it leaves out is taken from the failed run. */
type Judging = JudgingFlags;

const rowNames = z.array(z.string()).optional();

/** `last-run.json`: runs of the last `run` into a reports folder, and their outcomes. Only a suite has `rows`, and none stands for all. */
const lastRunSchema = z.strictObject({
  schema: z.literal(1),
  runs: z.array(z.strictObject({ ...seedOfScenario, exitCode: z.int(), rows: rowNames, failedRows: rowNames })),
});

/** `last-sweep.json`: failures of the last sweep into a reports folder. */
const lastSweepSchema = z.strictObject({
  schema: z.literal(1),
  plans: z.enum(["scenario", "written", "random", "search"]),
  failed: z.array(z.strictObject(seedOfScenario)),
});
type LastSweep = z.infer<typeof lastSweepSchema>;

export async function writeLastRun(reports: string, finished: readonly FinishedTest[]): Promise<void> {
  const runs = finished.map(({ run: { source, scenario, scenarioName, seed }, exitCode, rows, failedRows }) => ({
    rows: rows === "all" ? [] : rows && [...rows],
    failedRows: failedRows.length === 0 ? undefined : [...failedRows],
    path: source?.path ?? "",
    scenario: scenarioName,
    seed,
    checks: source?.checks,
    strict: isStrictRun({ scenario }) || undefined,
    exitCode,
  }));
  await write(reports, "run", { schema: 1, runs } satisfies z.infer<typeof lastRunSchema>);
}

export async function writeLastSweep(reports: string, last: Omit<LastSweep, "schema">): Promise<void> {
  await write(reports, "sweep", { schema: 1, ...last } satisfies LastSweep);
}

/**
 * Failed runs of the last `run`, each with its seed.
 *
 * @param paths  Files and folders to include; empty for all.
 * @throws {ScenarioError} `LAST_RUN` if there is no record of it, or if a failed scenario no longer exists.
 */
export async function lastFailedRuns(
  reports: string,
  paths: readonly string[],
  judging: Judging = {},
): Promise<(SingleTest | SuiteTest)[]> {
  const { runs } = read(reports, "run", lastRunSchema);
  const failed = within(
    paths,
    runs.filter(({ exitCode }) => exitCode !== 0),
  );
  const scenarios =
    failed.length === 0 ? [] : await loadScenarios(distinct(failed, "path"), judging.checks ?? failed[0]?.checks);
  return failed.map(({ path, scenario: name, seed, strict, rows }) => {
    const loaded = findByName(
      scenarios.filter(({ source }) => source?.path === path),
      name,
    );
    if (loaded !== undefined) {
      const test = { loaded: withStrict(loaded, judging.strict ?? strict), seed };
      if (rows === undefined) return { ...test, kind: "single" };
      return { ...test, kind: "suite", rows: rows.length === 0 ? "all" : rows };
    }
    throw new ScenarioError({
      code: "LAST_RUN",
      file: join(reports, "last-run.json"),
      message: `${path} no longer contains the scenario "${name}".`,
      expected: "the scenarios that failed in the last run",
    });
  });
}

/** They only decide the order of a table, so a missing or invalid record is no error. */
export function listLastFailedRows(reports: string, { source, scenario }: LoadedScenario): readonly string[] {
  try {
    const { runs } = read(reports, "run", lastRunSchema);
    return runs.find((run) => run.path === source?.path && run.scenario === scenario.name)?.failedRows ?? [];
  } catch (error) {
    if (error instanceof ScenarioError) return [];
    throw error;
  }
}

/** Scenarios of a sweep, its seeds as `--seeds` writes them, and the source of its faults. */
export interface ChosenRuns {
  readonly scenarios: readonly LoadedScenario[];
  readonly seeds: string;
  readonly plans: PlanMode;
}

/**
 * Scenarios and seeds that failed in the last sweep; `undefined` for none. Each of the scenarios runs with each seed.
 *
 * @param paths  Files and folders to include; empty for all.
 * @throws {ScenarioError} `LAST_SWEEP` if there is no record of it.
 */
export async function lastFailedSweep(
  reports: string,
  paths: readonly string[],
  judging: Judging = {},
): Promise<ChosenRuns | undefined> {
  const last = read(reports, "sweep", lastSweepSchema);
  const failed = within(paths, last.failed);
  if (failed.length === 0) return undefined;
  const loaded = await loadScenarios(distinct(failed, "path"), judging.checks ?? failed[0]?.checks);
  const scenarios = (last.plans === "search" ? loaded : withVariants(loaded)).flatMap((one) => {
    const run = failed.find(({ scenario }) => scenario === one.scenario.name);
    return run === undefined ? [] : withStrict(one, judging.strict ?? run.strict);
  });
  return { scenarios, seeds: distinct(failed, "seed").join(","), plans: last.plans };
}

function within<Run extends { readonly path: string }>(paths: readonly string[], runs: readonly Run[]): readonly Run[] {
  if (paths.length === 0) return runs;
  const wanted = scenarioFiles(paths);
  return runs.filter(({ path }) => wanted.includes(path));
}

function distinct<Key extends string>(runs: readonly Readonly<Record<Key, string>>[], key: Key): string[] {
  return [...new Set(runs.map((run) => run[key]))];
}

async function write(reports: string, what: "run" | "sweep", content: object): Promise<void> {
  await writeWhole(join(reports, `last-${what}.json`), `${JSON.stringify(content, undefined, 2)}\n`);
}

function read<T>(reports: string, what: "run" | "sweep", schema: z.ZodType<T>): T {
  const name = `last-${what}.json`;
  const file = join(reports, name);
  const problem = { code: `LAST_${what.toUpperCase()}`, file };
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(file, "utf8"));
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code ?? "not JSON";
    const message = `The last ${what} cannot be read (${reason}).`;
    throw new ScenarioError({ ...problem, message, expected: `an earlier ${what} with reports` });
  }
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new ScenarioError({ ...problem, message: "Invalid content.", expected: `a ${name} written by this version` });
}
