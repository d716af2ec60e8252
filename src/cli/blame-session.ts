// `run --base`: gives the search of `suite/blame` its worker and its time limit, and adds each result to the row's page.
import { realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { maskRun } from "../catalog/find-secrets.ts";
import { writeReport } from "../report/write-report.ts";
import { writeWhole } from "../report/write-whole.ts";
import { WorkerLostError } from "../search/sweep/executor.ts";
import { createSweepPlan } from "../search/sweep/plan.ts";
import { WorkerPool } from "../search/sweep/worker-pool.ts";
import { BlameSearch } from "../suite/blame/blame.ts";
import { BlameObstacle } from "../suite/blame/repository.ts";
import type { DoVersionJob } from "../suite/blame/version-row.ts";
import { BrokenVersion, Versions } from "../suite/blame/versions.ts";
import type { RowRun } from "../suite/run-rows.ts";
import type { SuiteRun } from "../suite/suite-run.ts";
import { relative } from "../text/paths.ts";
import type { Regression } from "../results/regression.ts";
import { formatDuration } from "../text/units.ts";
import type { VerbSettings } from "./config/settings.ts";
import { endNow } from "./ending.ts";
import { readStored } from "./stored-run.ts";
import { findWorkerOptions } from "./survey-worker.ts";
import type { VersionAnswer, VersionJob } from "./version-jobs.ts";

/** What a shell reports for SIGHUP. */
const HANGUP_EXIT_CODE = 129;

/** Rows of one cause that are searched, until one names a line. */
const ROWS_MAX = 3;

export interface BaseChoice {
  readonly ref: string;
  readonly limitMs: number;
}

interface SessionOptions extends BaseChoice {
  readonly settings: VerbSettings;
  readonly interruption: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** Searches once for each cause, the worst first. Whatever goes wrong here, the rows keep their verdicts. */
export function blameSuites(suites: readonly SuiteRun[], options: SessionOptions): Promise<void> {
  return inSession(suites, options, async (session) => {
    for (const suite of suites) await session.tryFailedStorm(suite);
    for (const suite of suites)
      for (const rows of suite.listWorseRows()) {
        // The worst row may be worse by luck, while another one shows the cause clearly.
        for (const run of rows.slice(0, ROWS_MAX)) if (await session.blame(suite, run)) break;
      }
  });
}

/** A row that cannot run on the base stays "not comparable". */
export function measureBase(suites: readonly SuiteRun[], options: SessionOptions): Promise<void> {
  return inSession(suites, options, async (session) => {
    for (const suite of suites) for (const run of suite.listUncomparedRows()) await session.measure(suite, run);
  });
}

async function inSession(
  suites: readonly SuiteRun[],
  options: SessionOptions,
  work: (session: BlameSession) => Promise<void>,
): Promise<void> {
  const session = new BlameSession(suites, options);
  // A second Ctrl-C ends the process at once.
  process.once("exit", session.removeFiles);
  process.once("SIGHUP", endAtHangup);
  try {
    await work(session);
  } finally {
    await session.close();
    process.off("exit", session.removeFiles).off("SIGHUP", endAtHangup);
  }
}

/** Without a listener, a closed terminal would end the process without the event `exit`, and leave the files behind. */
function endAtHangup(): void {
  endNow(HANGUP_EXIT_CODE);
}

class BlameSession {
  readonly #options: SessionOptions;
  readonly #pool: WorkerPool;
  readonly #deadline = new AbortController();
  readonly #timer: NodeJS.Timeout;
  readonly #signal: AbortSignal;
  readonly #hasCommands: boolean;
  /** A search keeps the runs of its row on the base. */
  readonly #searches = new Map<RowRun, BlameSearch>();
  #versions: Versions | undefined;
  #unpacked: Promise<Versions> | undefined;

  constructor(suites: readonly SuiteRun[], options: SessionOptions) {
    this.#options = options;
    this.#hasCommands = suites.some(({ loaded }) => loaded.scenario.nodes.some(({ command }) => command !== undefined));
    const plan = createSweepPlan([], { seeds: "1", plans: "written" });
    this.#pool = new WorkerPool({ ...findWorkerOptions(suites.map(({ loaded }) => loaded)), plan, workers: 1 });
    this.#timer = setTimeout(() => this.#deadline.abort(), options.limitMs);
    this.#signal = AbortSignal.any([options.interruption, this.#deadline.signal]);
    this.#signal.addEventListener("abort", () => this.#pool.stop());
  }

  /** @returns false if the search of another row could find more. */
  async blame(suite: SuiteRun, run: RowRun): Promise<boolean> {
    const base = this.#baseName;
    const { report } = run.judge();
    const regression = report === undefined ? undefined : suite.describeRegression(run);
    let search: BlameSearch | undefined;
    let isFinal = true;
    try {
      search = await this.#openSearch(suite, run);
      run.blame = await search.search(regression);
      isFinal = run.blame.status !== "none";
    } catch (error) {
      const reason = this.#describeEnd(error);
      const conclusion = `No line is blamed. ${reason}`;
      run.blame = search?.giveUp(reason) ?? { base, status: "none", hunks: [], hunkCount: 0, uses: [], conclusion };
    }
    if (report !== undefined && regression !== undefined && !this.#options.interruption.aborted) {
      const blamed = { ...regression, blame: run.blame, onBase: search?.onBase };
      await addToPage(dirname(report), blamed, this.#options.settings.bare);
    }
    return isFinal;
  }

  async tryFailedStorm(suite: SuiteRun): Promise<void> {
    const run = suite.findFailedStorms();
    if (run === undefined) return;
    try {
      run.stormOnBase = await (await this.#openSearch(suite, run)).describeStormOnBase();
    } catch (error) {
      run.stormOnBase = `This storm did not run on ${this.#baseName}. ${this.#describeEnd(error)}`;
    }
  }

  async measure(suite: SuiteRun, run: RowRun): Promise<void> {
    const { ref, onProgress } = this.#options;
    try {
      const search = await this.#openSearch(suite, run);
      onProgress(`${run.planned.name}: running the row on ${ref}`);
      const cost = await search.measureBase();
      if (cost !== undefined) run.compareWithBase(cost);
    } catch (error) {
      if (!(error instanceof BlameObstacle || error instanceof BrokenVersion || this.#signal.aborted)) throw error;
    }
  }

  get #baseName(): string {
    const { ref } = this.#options;
    return /^HEAD$|[~^]|^[\da-f]{7,}$/.test(ref) ? "the base" : ref;
  }

  /** @throws {BlameObstacle} if the base cannot be unpacked. */
  async #openSearch({ loaded, plan }: SuiteRun, run: RowRun): Promise<BlameSearch> {
    const base = this.#baseName;
    const onProgress = (text: string): void => this.#options.onProgress(`${run.planned.name}: ${text}`);
    this.#signal.throwIfAborted();
    onProgress(`unpacking ${base}`);
    const versions = await (this.#unpacked ??= Promise.resolve().then(() => this.#unpack()));
    const jobsIn = (folder: string): DoVersionJob => this.#createJobs(loaded, folder);
    return this.#searches.getOrInsertComputed(
      run,
      () => new BlameSearch(run, { base, versions, plan, jobsIn, onProgress }),
    );
  }

  #unpack(): Versions {
    const { ref, settings } = this.#options;
    const { build: command, configFile = ".", reports } = settings;
    const build = command === undefined ? undefined : { command, folder: realpathSync(dirname(configFile)) };
    this.#versions = new Versions({ ref, build, reports, hasCommands: this.#hasCommands, signal: this.#signal });
    this.#versions.unpack();
    return this.#versions;
  }

  #createJobs({ source, scenario: { name } }: LoadedScenario, folder: string): DoVersionJob {
    const origin = { ...source, path: relative(".", source?.path ?? ""), name, folder };
    return async (type, job) => {
      const reply = (await this.#pool.ask({ origin, type, job } satisfies VersionJob, name).catch((error: unknown) => {
        if (error instanceof WorkerLostError) return { problem: `cannot run: ${error.message}` };
        throw error;
      })) as VersionAnswer;
      this.#signal.throwIfAborted();
      if ("problem" in reply) throw new BrokenVersion(reply.problem);
      return reply.answer as never;
    };
  }

  #describeEnd(error: unknown): string {
    const { interruption, limitMs } = this.#options;
    if (interruption.aborted) return "The search was interrupted.";
    if (this.#signal.aborted)
      return `The search reached its time limit of ${formatDuration(limitMs * 1_000)}. Give it more with --base-timeout.`;
    if (error instanceof BlameObstacle) return error.message;
    return `The search failed: ${error instanceof Error ? error.message : String(error)}`;
  }

  readonly removeFiles = (): void => this.#versions?.remove();

  async close(): Promise<void> {
    clearTimeout(this.#timer);
    await this.#pool.close();
    this.removeFiles();
  }
}

async function addToPage(folder: string, regression: Regression, isBare: boolean): Promise<void> {
  const stored = readStored(folder);
  const { result, trace } = maskRun({ ...stored, result: { ...stored.result, regression } });
  await writeWhole(join(folder, "result.json"), `${JSON.stringify(result, undefined, 2)}\n`);
  if (trace !== undefined) await writeReport(folder, result, trace, { isBare });
}
