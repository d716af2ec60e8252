// The findings of `explore` while it runs. Each is printed and saved when it is found, and shrunk until its cause is known once it has its turn.
// The rest of its shrinking waits for the end of the search.
import { rm } from "node:fs/promises";
import { createPrivateFolder, needsRecording } from "../../adopt/record/recording-folder.ts";
import { stripMarks } from "./explanation-lines.ts";
import { findTitle, readAccount } from "../../results/account.ts";
import { plural } from "../../text/words.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import {
  chooseFinding,
  listFurtherCauses,
  listHiddenRules,
  listSignatures,
  type Focus,
  type SearchFinding,
} from "../../search/sweep/shrink-failures.ts";
import { NON_DETERMINISTIC } from "../../runner/failures/judges.ts";
import { findExtension, nameFinding } from "../../search/findings/shrunk-file.ts";
import { writeFinding, writeScenario, type FindingFiles } from "../../search/shrink/write-finding.ts";
import {
  countShrinkRuns,
  limitShrinking,
  mayPolish,
  needsRetry,
  ShrinkTurns,
} from "../../search/sweep/shrink-budget.ts";
import type { ShrinkStage } from "../../search/shrink/shrink.ts";
import type { ShrinkJob } from "../../search/sweep/worker-process.ts";
import { RunIndex, type SweepPlan } from "../../search/sweep/plan.ts";
import type { SweepResult } from "../../search/sweep/result.ts";
import type { RunEvent } from "../../search/sweep/run-batch.ts";
import type { WorkerPool } from "../../search/sweep/worker-pool.ts";
import { maskRun } from "../../catalog/find-secrets.ts";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { pc } from "./output.ts";
import type { Progress } from "./progress.ts";
import { writing } from "../reports-folder.ts";
import { join } from "../../text/paths.ts";

/** Limit on the failure signatures that are shrunk. */
const FINDINGS_MAX = 5;
/** The finding of a pair needs no shrinking. */
const PAIR_FINDINGS_MAX = 20;

/** Real time for the reports of an interrupted search, ms. */
const LAST_REPORTS_MS = 120_000;

/** The smallest scenario of a signature so far. */
interface Draft {
  readonly failure: Failure;
  readonly input: ScenarioInput;
  readonly faultsBefore: number;
  readonly runs: number;
}

export interface WrittenFinding extends SearchFinding {
  /** Absent without a report. */
  readonly files?: FindingFiles;
}

export interface Found {
  /** A signature has several if they need different kinds of faults. Its first one comes first. */
  readonly findings: readonly WrittenFinding[];
  /** By signature: the scenario files of failures whose shrinking did not end. */
  readonly drafts: ReadonlyMap<string, string>;
}

export interface FindingsOptions {
  readonly plan: SweepPlan;
  readonly scenarios: readonly LoadedScenario[];
  readonly pool: WorkerPool;
  readonly progress: Progress;
  /** Real time for the shrinking of one finding, ms, however many of its runs are tried. Default: a number of runs. */
  readonly limitMs: number | undefined;
  /** Absent without a report. */
  readonly output: { readonly folder: string; readonly isBare: boolean } | undefined;
}

export class Findings {
  readonly #options: FindingsOptions;
  /** The searches for a cause, by signature and run number. */
  readonly #jobs = new Map<string, Map<number, Promise<WrittenFinding | undefined>>>();
  /** Real time that has gone into each finding so far, ms. */
  readonly #spentMs = new Map<string, number>();
  readonly #names = new Set<string>();
  readonly #drafts = new Map<string, string>();
  readonly #smallest = new Map<string, Draft>();
  readonly #turns: ShrinkTurns;
  /** Files are written one after another, so that a draft never replaces a later version. */
  #written: Promise<unknown> = Promise.resolve();
  #isSearching = true;
  readonly #left = { shrunk: FINDINGS_MAX, pairs: PAIR_FINDINGS_MAX };

  constructor(options: FindingsOptions) {
    this.#options = options;
    this.#turns = new ShrinkTurns(options.plan);
  }

  onRun({ drafts = [] }: RunEvent): void {
    this.#turns.countSearchRun();
    for (const { failure, written, input } of drafts) {
      const { fingerprint, seed, headline, message } = failure;
      if (this.#smallest.has(fingerprint) || fingerprint === NON_DETERMINISTIC) continue;
      if (--this.#left[failure.recipe === undefined ? "shrunk" : "pairs"] < 0) continue;
      const name = this.#takeName(failure);
      this.#smallest.set(fingerprint, {
        failure,
        input: { ...input, name },
        faultsBefore: input.faults?.length ?? 0,
        runs: 0,
      });
      const path = this.#saveDraft(failure, { ...input, name });
      const replay = path === undefined ? [] : [`  replay ${commandLine(`replay ${shellWord(path)}`)}`];
      const title = `${pc.red("✗")} ${pc.bold(`Found at seed ${seed}: ${headline ?? message}`)}`;
      this.#options.progress.say([title, ...replay].join("\n"));
      // Its error reaches the caller of `finish`.
      const start = (): void => void this.#findCause(failure, { name, input: written }).catch(() => undefined);
      if (failure.recipe === undefined) this.#turns.request(countShrinkRuns(failure, "cause"), start);
      else start();
    }
  }

  /** Waits for the shrinking. After an interruption, it reports the smallest scenarios so far. */
  async finish(result: SweepResult): Promise<Found> {
    this.#isSearching = false;
    this.#turns.endSearch();
    const signatures = listSignatures(result).filter((one, i) => i < FINDINGS_MAX || this.#jobs.has(one));
    const findCause = async (failure: Failure, focus?: Focus): Promise<WrittenFinding | undefined> => {
      const finding = await this.#findCause(failure, focus);
      return finding && needsRetry(finding) ? this.#goOn(finding, "cause") : finding;
    };
    const chosen = await Promise.all(signatures.map((one) => chooseFinding(result.failures, one, findCause)));
    const first = chosen.filter((finding) => finding !== undefined);
    const further = await Promise.all(first.map((one) => listFurtherCauses(result.failures, one, findCause)));
    const causes = [...first, ...further.flat()];
    const hidden = await listHiddenRules(result, causes, findCause);
    const findings = await Promise.all(
      [...causes, ...hidden].map(async (one) => (mayPolish(one.failure, result) ? this.#goOn(one, "polish") : one)),
    );
    const all = await Promise.all([...this.#jobs.values()].flatMap((jobs) => [...jobs.values()]));
    await this.#written;
    for (const finding of all) {
      if (finding?.files === undefined || findings.some(({ input }) => input.name === finding.input.name)) continue;
      // Its command has been printed.
      if ([...this.#smallest.values()].some(({ input }) => input.name === finding.input.name)) continue;
      await rm(finding.files.scenario, { force: true });
      if (finding.files.proof !== undefined) await rm(finding.files.proof, { force: true });
      await rm(finding.files.folder, { recursive: true, force: true });
    }
    return { findings: [...findings, ...(await this.#reportUnfinished(findings))], drafts: this.#drafts };
  }

  /** Explains the failures whose shrinking an interruption has ended or prevented. */
  async #reportUnfinished(finished: readonly WrittenFinding[]): Promise<WrittenFinding[]> {
    const { pool: interrupted, progress } = this.#options;
    const isOpen = ({ failure }: Draft): boolean =>
      finished.every((one) => one.failure.fingerprint !== failure.fingerprint);
    const drafts = interrupted.isInterrupted ? [...this.#smallest.values()].filter(isOpen) : [];
    if (drafts.length === 0) return [];
    progress.say(`Explaining ${plural(drafts.length, "finding")}. Interrupt again to end at once.`);
    const pool = interrupted.renew();
    const timer = setTimeout(() => pool.interrupt(), LAST_REPORTS_MS);
    const report = async ({ failure, input, faultsBefore, runs }: Draft): Promise<WrittenFinding[]> => {
      const finding = await pool.shrink({ failure, input, name: input.name, runs: 0 }, undefined, () => undefined);
      const isShrunk = (input.faults?.length ?? 0) < faultsBefore;
      return finding === undefined ? [] : [await this.#writeFinding({ ...finding, faultsBefore, runs, isShrunk })];
    };
    try {
      return (await Promise.all(drafts.map(report))).flat();
    } finally {
      clearTimeout(timer);
      await pool.close();
    }
  }

  #findCause(failure: Failure, options: Partial<Omit<ShrinkJob, "failure">> = {}): Promise<WrittenFinding | undefined> {
    const { rule } = options;
    const key = rule ?? failure.fingerprint;
    const jobs = this.#jobs.get(key) ?? new Map<number, Promise<WrittenFinding | undefined>>();
    const start = (): Promise<WrittenFinding | undefined> => {
      const name = options.name ?? this.#takeName(rule === undefined ? failure : { ...failure, what: [rule] });
      return this.#runJob({
        ...(failure.disruptions && { knownCauses: [] }),
        ...options,
        failure,
        name,
        goal: "cause",
      });
    };
    const job = jobs.get(failure.place) ?? start();
    this.#jobs.set(key, jobs.set(failure.place, job));
    return job;
  }

  /** Goes on with the shrinking of a finding, and replaces its files. */
  async #goOn(finding: WrittenFinding, goal: ShrinkStage): Promise<WrittenFinding> {
    const { failure, input, state: earlier } = finding;
    const knownCauses = goal === "cause" ? failure.disruptions && [] : undefined;
    return (await this.#runJob({ failure, name: input.name, goal, earlier, knownCauses })) ?? finding;
  }

  async #runJob(job: ShrinkJob & { readonly goal: ShrinkStage }): Promise<WrittenFinding | undefined> {
    const { pool, progress, limitMs } = this.#options;
    const { failure, name, goal, earlier } = job;
    const rule = earlier !== undefined && earlier.aim.ignored.length > 0 ? earlier.aim.rule : job.rule;
    const show = (text: string | undefined): void => progress.show(name, text && `seed ${failure.seed}: ${text}`);
    const cause = rule ?? `${failure.fingerprint} ${failure.disruptions?.join() ?? ""}`;
    const spentMs = this.#spentMs.get(cause);
    const leftMs = limitMs === undefined ? undefined : limitMs - (spentMs ?? 0);
    if (leftMs !== undefined && leftMs <= 0) return undefined;
    show("shrinking");
    const startMs = performance.now();
    const first = this.#smallest.get(failure.fingerprint);
    const smallest = first?.failure.place === failure.place ? first.input : undefined;
    const finding = await pool.shrink(
      { ...job, ...(limitMs === undefined && limitShrinking(failure, smallest, goal)) },
      leftMs,
      (news) => {
        if (news.type === "explaining") return show("locating its source lines");
        show(`${plural(news.step?.faults ?? 0, "fault")} after ${plural(news.step?.runs ?? 0, "run")}`);
        // A further run may turn out to be no finding, and an earlier stage has left a complete file.
        if (job.rule !== undefined || earlier !== undefined || (job.knownCauses ?? []).length > 0) return;
        this.#saveDraft(failure, news.input);
        const draft = this.#smallest.get(failure.fingerprint);
        if (draft?.failure.place === failure.place)
          this.#smallest.set(failure.fingerprint, { ...draft, input: news.input, runs: news.step?.runs ?? 0 });
      },
    );
    show(undefined);
    if (finding === undefined) return undefined;
    this.#spentMs.set(cause, (spentMs ?? 0) + performance.now() - startMs);
    const written = await this.#writeFinding(finding);
    if (this.#isSearching && failure.recipe === undefined) progress.say(describeShrunk(written));
    return written;
  }

  async #writeFinding(finding: SearchFinding): Promise<WrittenFinding> {
    const { output } = this.#options;
    const origin = this.#findOrigin(finding.failure);
    const written = output && (await this.#write(output.folder, () => writeFinding(finding, { ...output, origin })));
    return { ...finding, ...written };
  }

  /** @returns its path; `undefined` without a report. */
  #saveDraft(failure: Failure, input: ScenarioInput): string | undefined {
    const { output } = this.#options;
    if (output === undefined) return undefined;
    const origin = this.#findOrigin(failure);
    const path = join(output.folder, input.name + findExtension(origin));
    this.#drafts.set(failure.fingerprint, path);
    this.#write(path, () => {
      // Its steps have the tests' real tokens, and without `init` nothing makes git ignore the reports.
      if (needsRecording(input)) createPrivateFolder(output.folder);
      return writeScenario(path, input, origin);
    }).catch(() => undefined);
    return path;
  }

  #write<Result>(path: string, work: () => Promise<Result>): Promise<Result> {
    const result = this.#written.then(() => writing(path, work));
    this.#written = result;
    return result;
  }

  #findOrigin({ place }: Failure): LoadedScenario {
    const { plan, scenarios } = this.#options;
    return scenarios[new RunIndex(plan).resolveScenario(place)] as LoadedScenario;
  }

  #takeName(failure: Failure): string {
    const own = nameFinding(this.#findOrigin(failure).scenario.name, failure);
    const name = this.#names.has(own) ? `${own.slice(0, 61)}-${this.#names.size + 1}` : own;
    this.#names.add(name);
    return name;
  }
}

/** A few lines for a finding that is shrunk while the search goes on. The report at the end has all of it. */
function describeShrunk({ failure, input, run, files, isShrunk, faultsBefore }: WrittenFinding): string {
  const { result } = maskRun(run);
  const title = findTitle(result);
  const { requests, steps = [] } = readAccount(result) ?? {};
  const lede = requests?.lede.map(stripMarks) ?? steps.map(({ text }) => text);
  const count = input.faults?.length ?? 0;
  const verb = count === (input.found.needs?.length ?? 0) ? "needs" : "fails with";
  const unshrunk =
    count < faultsBefore ? ` (${faultsBefore - count} more dropped, the rest not shrunk)` : " (not shrunk)";
  const size = `${verb} ${count === 0 ? "no fault" : plural(count, "fault")}${isShrunk ? "" : unshrunk}`;
  return [
    `${pc.red("✗")} ${pc.bold(`Seed ${failure.seed} ${size}${title === undefined ? "" : `: ${title}`}`)}`,
    ...lede.map((sentence) => `  ${sentence}`),
    ...(files === undefined ? [] : [`  report ${join(files.folder, "timeline.html")}`]),
  ].join("\n");
}
