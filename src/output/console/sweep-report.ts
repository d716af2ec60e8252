import type { RunResult } from "../../results/result.ts";
import { isInconclusive } from "../../results/findings.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import {
  findQuickest,
  scenarioAt,
  type SweepResult,
  type UndecidedGroup,
  describeNotedRuns,
  listOtherWarnings,
} from "../../search/sweep/result.ts";
import { describeDrawn, isInGroup, listHeadlines } from "../../search/findings/groups.ts";
import { addStatistics, sortRows, type RunStatistics, type NotedRuns } from "../../search/sweep/statistics.ts";
import { describeChecks } from "../../report/words.ts";
import { join } from "../../text/paths.ts";
import { formatCount, plural } from "../../text/words.ts";
import { commandLine, runLine, shellWord, formatJudgingFlags } from "../../results/replay-line.ts";
import type { WrittenFinding, Found } from "./explore-findings.ts";
import { pc } from "./output.ts";
import { formatRuleLines, formatWarningLine, type RuleRow } from "./rule-lines.ts";
import { formatVerdict, type SweepEnding } from "./verdict-lines.ts";
import { listComparisons } from "../../search/sweep/comparisons.ts";
import { formatComparison } from "./metric-lines.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";
import { readAccount } from "../../results/account.ts";
import { formatProblems } from "./console-report.ts";
import { formatShrunkFile } from "./failure-block.ts";
import { formatProperties } from "./property-lines.ts";
import { describeStorms } from "../../results/storms.ts";

/** Everything about a sweep that has ended, or shards that were merged. */
export interface ReportedSweep extends SweepEnding {
  readonly exitCode: number;
  /** When it began, ISO 8601; when its shards were merged. */
  readonly startedAt: string;
  /** Of a sweep: one run of each signature. */
  readonly reruns?: readonly Rerun[];
  /** The explained runs whose steps the console prints: those that were shrunk, and with `--bail` all. */
  readonly stories?: readonly Story[];
  /** The runs with a warning that were written, in the order of the sweep. */
  readonly warnedRuns?: readonly WarnedRun[];
  /** Its page quotes nothing that a program sent or printed. */
  readonly isBare?: boolean;
  /** Of a search: its shrunk failures. */
  readonly findings?: readonly WrittenFinding[];
  readonly drafts?: Found["drafts"];
  /** The metrics to show; default all. */
  readonly metrics?: readonly string[] | undefined;
  /** Gives every rule a line. */
  readonly isVerbose?: boolean;
}

/** A failed run that was made again with its records, and written. */
export interface Rerun {
  readonly failure: Failure;
  /** Masked. */
  readonly result: RunResult;
  readonly folder: string;
}

/** Its folder is absent without a report. */
export type Story = Omit<Rerun, "folder"> & { readonly folder: string | undefined };

/** The only run of a sweep, or the first with some kind of warning, made again with its records. */
export interface WarnedRun extends Pick<NotedRuns, "place" | "seed"> {
  readonly folder: string;
}

export function formatWarnedRuns({ warnedRuns = [], result }: ReportedSweep): string[] {
  return warnedRuns.flatMap(({ seed, folder }) => [
    ...(result.total === 1 ? [] : [`${pc.yellow("!")} The run with a warning at seed ${seed}:`]),
    `  report ${join(folder, "timeline.html")}`,
    `  replay ${commandLine(`replay ${shellWord(folder)}`)}`,
  ]);
}

/**
 * Command that repeats a failed run, from the files of its failure if there are any.
 *
 * @param from  Of a finding. Its `scenario` also runs after the code has changed, but only its `folder` is in an upload.
 */
export function replayOf(
  { result, reruns, findings, drafts }: Pick<ReportedSweep, "result" | "reruns" | "findings" | "drafts">,
  failure: Failure,
  from: "scenario" | "folder" = "scenario",
): string {
  const finding =
    findings?.find((one) => one.failure === failure) ??
    findings?.find((one) => one.failure.fingerprint === failure.fingerprint);
  // Drawn faults are in no file but the result of their run.
  const rerun =
    result.plan.plans === "scenario" ? undefined : reruns?.find((one) => one.failure.place === failure.place);
  const kept = finding?.files?.[from] ?? drafts?.get(failure.fingerprint) ?? rerun?.folder;
  return kept === undefined ? repeatLine(result, failure) : commandLine(`replay ${shellWord(kept)}`);
}

/** Command that makes any run of a sweep again. */
export function repeatLine(result: SweepResult, { place, seed }: Pick<Failure, "place" | "seed">): string {
  const { scenarios, plans } = result.plan;
  const { path = "", checks, strict, variant } = scenarios[scenarioAt(result, { place })] ?? {};
  const flags = { checks, strict, variant: variant?.name };
  // A run draws the plan of a scenario that has one, and no other.
  if (plans === "scenario") return runLine({ path, seed, ...flags });
  const verb = plans === "search" ? `explore ${shellWord(path)}` : `sweep ${shellWord(path)} --plans ${plans}`;
  // In the same folder it would replace the sweep that it came from.
  const reports = shellWord(`reports/seed-${seed.replace(/[^\w.-]/g, "-")}`);
  return commandLine(`${verb} --seeds ${shellWord(seed)}${formatJudgingFlags(flags)} --reports ${reports}`);
}

const GROUPS_SHOWN = 10;
const HEADLINES_SHOWN = 5;
const STORY_LINES_MAX = 20;
const SEEDS_SHOWN = 12;

/** The reason of undecided runs, their seeds, and the command that repeats the first. */
export function describeUndecided({ result }: ReportedSweep, { reason, count, runs }: UndecidedGroup): string[] {
  const seeds = runs.slice(0, SEEDS_SHOWN).map(({ seed }) => seed);
  const listed = `${count === 1 ? "seed " : "seeds"}  ${seeds.join(", ")}${count > SEEDS_SHOWN ? ", …" : ""}`;
  const details = runs[0] === undefined ? [] : [listed, `replay ${replayOf({ result }, runs[0])}`];
  return [`${plural(count, "run")} inconclusive: ${reason}`, ...details];
}

/** Formats a sweep for the console: failures, the commands that repeat them, and missing coverage. */
export function sweepReport(report: ReportedSweep): string {
  const { result } = report;
  const comparisons = listComparisons(result, { commandOf: (run) => repeatLine(result, run), metrics: report.metrics });
  const sections = [
    ...comparisons.map((comparison) => {
      // The variants of a matrix share one list of rules and faults.
      const indexes = new Set(comparison.rows.map(({ index }) => index));
      const tally = result.tallies.filter((_, i) => indexes.has(i)).reduce(addStatistics);
      return [...coverage(comparison.name, tally, report), ...formatComparison(comparison)];
    }),
    failures(report),
    formatWarnedRuns(report),
    formatVerdict(report),
  ];
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n")}\n`;
}

function coverage(name: string, tally: RunStatistics, report: ReportedSweep): string[] {
  const head = `${pc.bold(name)}  ${plural(tally.runs, "run")}  ${pc.dim(`digest ${tally.digest}`)}`;
  const storms = tally.storms === undefined ? [] : [`  ${describeStorms(tally.storms)}`];
  return [head, ...formatRules(tally, report), ...faults(tally), ...probes(tally), ...storms];
}

/** The rules, and a line for each expectation. */
export function formatRules(tally: RunStatistics, { isVerbose = false }: ReportedSweep): string[] {
  const rows = sortRows(tally.checkers).map(([name, row]): RuleRow => {
    const { judged = 0, violated = 0, inconclusive = 0, holds = 0 } = row;
    const runs = holds + violated + inconclusive;
    const list = (noted: NotedRuns | undefined): string[] => (noted === undefined ? [] : [describeNotedRuns(noted)]);
    const learned = listLearned(tally, name);
    const remarks = { warnings: list(tally.warnings?.[name]), unchecked: list(tally.unchecked?.[name]), learned };
    if (runs === 0) return { name, state: "idle", detail: "nothing to check in any run", ...remarks };
    const notes = [
      ...(violated > 0 ? [`failed in ${plural(violated, "run")}`] : []),
      ...(inconclusive > 0 ? [`inconclusive in ${plural(inconclusive, "run")}`] : []),
      describeChecks(judged, runs),
    ];
    const state = violated > 0 ? "violated" : inconclusive > 0 ? "undecided" : "held";
    return { name, state, detail: notes.join(", "), ...remarks };
  });
  const warnings = listOtherWarnings(tally).map(([kind, noted]) => formatWarningLine(kind, describeNotedRuns(noted)));
  return [...formatRuleLines(rows, { isVerbose }), ...warnings, ...expectations(tally)];
}

/** What a rule has learned in most runs. A short run, or one without faults, may learn less than the others. */
export function listLearned({ learned, runs }: RunStatistics, rule: string): string[] {
  return sortRows(learned?.[rule] ?? {}).flatMap(([fact, count]) => (2 * count >= runs ? fact : []));
}

function expectations(tally: RunStatistics): string[] {
  return sortRows(tally.expects).map(([text, { held = 0, failed = 0 }]) => {
    const note =
      failed === 0
        ? `passed in ${plural(held, "run")}`
        : `failed in ${formatCount(failed)} of ${plural(held + failed, "run")}`;
    return `  ${failed === 0 ? pc.green("✓") : pc.red("✗")} expect ${text}  ${pc.dim(note)}`;
  });
}

function faults(tally: RunStatistics): string[] {
  return sortRows(tally.faults).map(([name, { planned = 0, started = 0, touched = 0, touches = 0 }]) => {
    const mark = touched === 0 ? pc.yellow("!") : pc.green("✓");
    const note = `had ${plural(touches, "effect")} in ${formatCount(touched)} of ${plural(planned, "run")}${started < planned ? `, started in ${formatCount(started)}` : ""}`;
    return `  ${mark} fault ${name}  ${pc.dim(note)}`;
  });
}

/** The events under the scenario's `sometimes`, and then those that every sweep counts. */
function probes(tally: RunStatistics): string[] {
  const format = (label: string, name: string, runs: number): string =>
    runs === 0
      ? `  ${pc.yellow("!")} ${describeAbsence(name)}`
      : `  ${pc.green("✓")} ${label}${name}  ${pc.dim(`in ${plural(runs, "run")}`)}`;
  return [
    ...formatProperties(tally.properties),
    ...sortRows(tally.sometimes).map(([name, runs]) => format("sometimes ", name, runs)),
    ...sortRows(tally.probes).map(([name, runs]) => format("", name, runs)),
  ];
}

/** `No node went down in any run.` for "a node went down". A name of another form is quoted. */
export function describeAbsence(name: string): string {
  const [, event] = /^an? (.+)$/s.exec(name) ?? [];
  return event === undefined ? `No run had "${name}".` : `No ${event} in any run.`;
}

/** The different headlines of the runs that one finding stands for. */
export function formatHeadlines(runs: readonly Failure[]): string[] {
  const headlines = listHeadlines(runs);
  const lines = headlines
    .slice(0, HEADLINES_SHOWN)
    .map(({ text, count, seed }) => `    ${text}  ${pc.dim(`${plural(count, "run")}, first at seed ${seed}`)}`);
  const more = headlines.length - lines.length;
  return lines.length === 0
    ? []
    : ["  Its runs have different headlines:", ...lines, ...(more > 0 ? [pc.dim(`    and ${more} more`)] : [])];
}

/** The variants of a matrix that some failed runs belong to, as one text or none. */
function describeVariants(result: SweepResult, runs: readonly Failure[]): string[] {
  const byVariant = Map.groupBy(runs, (run) => result.plan.scenarios[scenarioAt(result, run)]?.variant?.name);
  const texts = [...byVariant].flatMap(([name, { length }]) =>
    name === undefined ? [] : `${name} (${plural(length, "run")})`,
  );
  const more = texts.length - HEADLINES_SHOWN;
  return texts.length === 0
    ? []
    : [`${texts.slice(0, HEADLINES_SHOWN).join(", ")}${more > 0 ? `, and ${more} more` : ""}`];
}

function failures(told: ReportedSweep): string[] {
  const { result } = told;
  const lines: string[] = [];
  for (const group of result.groups.slice(0, GROUPS_SHOWN)) {
    const name = readMainItem(group) || group.fingerprint;
    // The headline of a run is that of the rule which broke first.
    const quickest = findQuickest(result, group);
    const ofRun = told.stories?.find(({ failure }) => failure.place === quickest.place);
    const story = group.isSecondary ? undefined : ofRun;
    const headline = group.isSecondary ? undefined : ((story && readAccount(story.result)) ?? quickest).headline;
    const runs = result.failures.filter((one) => isInGroup(one, group.fingerprint));
    const mark = isInconclusive(quickest.outcome) ? pc.yellow("? inconclusive:") : pc.red("✗");
    lines.push(
      `${mark} ${headline === undefined ? pc.bold(name) : `${pc.bold(headline)}  ${name}`}  ${plural(group.count, "run")}, first seed ${group.first}, shortest run at seed ${group.quickest}  ${pc.dim(group.isSecondary ? "after another rule had failed" : group.fingerprint)}`,
      ...(story === undefined ? [] : formatProblems(story, { hasTitle: true, linesMax: STORY_LINES_MAX })),
      ...(ofRun !== undefined || group.message === `${headline ?? ""}.` ? [] : [`  ${group.message}`]),
      ...formatHeadlines(group.isSecondary ? [] : runs),
      ...[...describeVariants(result, runs), ...describeDrawn(runs)].map((text) => `  with   ${text}`),
      `  replay ${replayOf(told, quickest)}`,
      ...formatShrunkFile(story?.result),
      ...(story?.folder === undefined ? [] : [`  report ${join(story.folder, "timeline.html")}`]),
    );
  }
  const more = result.groups.length - GROUPS_SHOWN;
  return more > 0 ? [...lines, pc.dim(`  … and ${plural(more, "more distinct failure")}`)] : lines;
}
