import { type Failure, createFailure, findReason } from "../../examine/failure/failure.ts";
import { stringify } from "yaml";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { needsRecording } from "../../adopt/record/recording-folder.ts";
import { isReached, listCoverage, type SiteCoverage } from "../../search/sweep/coverage.ts";
import { findHarshness } from "../../plans/harshness.ts";
import { listMildestFirst } from "../../search/sweep/shrink-failures.ts";
import type { SweptScenario } from "../../search/sweep/plan.ts";
import { findQuickest, groupUndecided, scenarioAt } from "../../search/sweep/result.ts";
import { sortRows, type RunStatistics } from "../../search/sweep/statistics.ts";
import { plural } from "../../text/words.ts";
import { truncate } from "../../trace/decoder.ts";
import { formatSeconds } from "../../text/units.ts";
import { findSecrets, maskRun } from "../../catalog/find-secrets.ts";
import { maskScenario } from "../../lab/secrets/scenario-secrets.ts";
import { describeRunsWithout } from "../../results/findings.ts";
import { findTitle } from "../../results/account.ts";
import { formatTactics, listClusterFacts } from "./cluster-report.ts";
import { listWeakerRules } from "./weaker-rules.ts";
import { formatProblems } from "./console-report.ts";
import type { WrittenFinding } from "./explore-findings.ts";
import { formatShellLine } from "../../results/shell-line.ts";
import { pc } from "./output.ts";
import {
  formatHeadlines,
  formatRules,
  formatWarnedRuns,
  replayOf,
  type ReportedSweep,
  describeUndecided,
  describeAbsence,
} from "./sweep-report.ts";
import { abbreviatePattern } from "../../trace/calls/pattern.ts";
import { SURVEY_SEED } from "../../survey/survey.ts";
import { haveSameDisruptions, isInGroup, type FailureGroup } from "../../search/findings/groups.ts";
import { SEARCH_FAMILIES, type SearchFamily } from "../../sim/faults/actions.ts";
import { formatPairs } from "./pairs-report.ts";
import { formatVerdict } from "./verdict-lines.ts";
import { join } from "../../text/paths.ts";
import { findBySeed } from "../../suite/incidents/timings.ts";
import { findIncidentTable } from "./explore-incidents.ts";
import { formatKnown } from "./known-lines.ts";
import { formatIncidents } from "./incident-lines.ts";
import { describeChecked, listSearchedRules } from "./checked.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";
import { formatProperties } from "./property-lines.ts";
import { describeUntried } from "../../search/sweep/progress.ts";

const FAMILY_WORDS: Readonly<Record<SearchFamily, string>> = {
  "no-faults": "no fault",
  collisions: "concurrent requests",
  timers: "timers that fire after the clients have stopped",
  delays: "delays",
  losses: "lost requests and answers",
  errors: "errors of disks or other services",
  pauses: "pauses",
  partitions: "partitions",
  clocks: "clock steps",
  deployments: "deployments",
  kills: "kills",
  "power-loss": "a power loss",
  mixed: "several kinds of faults together",
};

const SITES_SHOWN = 25;
const SITE_WIDTH = 52;
const GROUPS_SHOWN = 20;
const REASONS_SHOWN = 5;
const FAULTS_SHOWN = 6;
const BOOTSTRAP_WORDS = "a power loss during the bootstrap, before the files of the first boot had reached the disks";
/** Of one finding, with its faults and its commands. */
const FINDING_LINES_MAX = 30;
const OWN_LINES = 9;

/** Formats a search for the console: its findings, or else what it covered. */
export function exploreReport(report: ReportedSweep): string {
  const { plan, tallies } = report.result;
  const groups = report.result.groups.filter(({ isSecondary }) => isSecondary !== true);
  const shown = report.result.groups.flatMap((group) => listFindings(report, group));
  const sections = [
    ...plan.scenarios.flatMap((scenario, i) => {
      const tally = tallies[i];
      if (tally === undefined || scenario.list?.recording?.obstacle !== undefined) return [];
      const incidents = formatIncidents(findIncidentTable(report, i), { listsMeasured: report.isVerbose });
      if (tally.runs === 0) return tally.incidents === undefined ? [] : [incidents];
      const head = [
        formatHead(scenario, tally),
        ...listClusterFacts(scenario).map((fact) => `  ${pc.dim(fact)}`),
        ...formatRules(tally, report),
        ...formatUndecided(report, i),
        ...formatUnreached(tally),
        ...formatKnown(report, i),
      ];
      const pairs = formatPairs(scenario, tally, groups.length === 0);
      const hasFaults = tally.runs > (scenario.list?.batches.length ?? 0);
      if (groups.length > 0 || !hasFaults) return [head, pairs, hasFaults ? incidents : []];
      // The first runs of a cluster's search all go to its recipes, and those of a service to its incidents, whose faults no site counts.
      const hasOnlyTactics =
        (tally.tactics ?? tally.incidents) !== undefined && Object.keys(tally.sites ?? {}).length === 0;
      return [
        head,
        pairs,
        formatTactics(scenario, tally),
        [...(hasOnlyTactics ? [] : formatCoverage(listCoverage(scenario, tally))), ...formatUnreachable(scenario)],
        incidents,
        formatAdvice(tally),
      ];
    }),
    ...shown.slice(0, GROUPS_SHOWN).map((one, i) => formatFinding(report, one, i + 1)),
    formatSecondary(report),
    formatWarnedRuns(report),
    formatVerdict({ ...report, furtherFindings: shown.length - groups.length }),
  ];
  return `${sections.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n")}\n`;
}

function formatHead({ name, survey }: SweptScenario, { runs, sites = {}, tactics = {} }: RunStatistics): string {
  const faults = Object.values(sites).reduce((sum, row) => Object.values(row).reduce((a, b) => a + b, sum), 0);
  const [from = 0, to = 0] = survey?.window ?? [];
  const head = `${pc.bold(name)}  ${plural(runs, "run")}`;
  const episodes = Object.values(tactics).reduce((sum, count) => sum + count, 0);
  const tried = [
    ...(episodes === 0 ? [] : [`${plural(episodes, "group")} of faults`]),
    ...(faults === 0 ? [] : [`${plural(faults, "fault")} at ${plural(Object.keys(sites).length, "injection point")}`]),
  ];
  if (tried.length === 0) return head;
  return `${head}  ${pc.dim(`${tried.join(" and ")}, from ${formatSeconds(from)} to ${formatSeconds(to)}`)}`;
}

/** The assertions of its programs, and the entries of `sometimes` that no run had. */
function formatUnreached({ sometimes, properties }: RunStatistics): string[] {
  const unreached = sortRows(sometimes).filter(([, runs]) => runs === 0);
  return [
    ...formatProperties(properties),
    ...unreached.map(([name]) => `  ${pc.yellow("!")} ${describeAbsence(name)}`),
  ];
}

function formatUndecided(report: ReportedSweep, scenario: number): string[] {
  const groups = groupUndecided(report.result, scenario);
  const more = groups.slice(REASONS_SHOWN).reduce((sum, { count }) => sum + count, 0);
  return [
    ...groups.slice(0, REASONS_SHOWN).flatMap((group) => {
      const [reason, ...details] = describeUndecided(report, group);
      return [`  ${pc.yellow("?")} ${reason ?? ""}`, ...details.map((line) => `    ${line}`)];
    }),
    ...(more === 0 ? [] : [pc.dim(`  … ${plural(more, "more run")} inconclusive; the report lists them`)]),
  ];
}

/** Rules that only broke after the rule of a finding, and have none of their own. */
function formatSecondary(report: ReportedSweep): string[] {
  const { groups } = report.result;
  // Each finding names the other rules that its run broke.
  const named = [
    ...listWeakerRules(groups.map(readMainItem)),
    ...(report.findings ?? []).flatMap(({ run }) => findReason(run.result).what),
  ];
  return groups
    .filter((group) => group.isSecondary === true && !named.includes(readMainItem(group)))
    .filter((group) => listFindings(report, group).length === 0)
    .flatMap((group) => [
      `${pc.red("✗")} ${pc.bold(readMainItem(group))} failed too  ${pc.dim(`in ${plural(group.count, "run")}, first seed ${group.first}`)}`,
      `  ${group.message}`,
      `  replay   ${replayOf({ result: report.result }, findQuickest(report.result, group))}`,
    ]);
}

/** A cell has the actions that were tried, of those that are possible. */
function formatCoverage(rows: readonly SiteCoverage[]): string[] {
  const families = SEARCH_FAMILIES.filter((family) =>
    rows.some(({ actions }) => actions.some((one) => one.family === family)),
  );
  const shown = rows.filter(isReached).slice(0, SITES_SHOWN);
  const label = ({ site, isNew }: SiteCoverage): string => `${truncate(site, SITE_WIDTH)}${isNew ? " (new)" : ""}`;
  const width = Math.max("faults tried".length, ...shown.map((row) => label(row).length));
  const cell = ({ actions }: SiteCoverage, family: SearchFamily): string => {
    const own = actions.filter((action) => action.family === family);
    const tried = own.filter(({ faults }) => faults > 0).length;
    const text = (own.length === 0 ? "–" : `${tried}/${own.length}`).padStart(family.length);
    return own.length === 0 ? pc.dim(text) : tried < own.length ? pc.yellow(text) : text;
  };
  const more = rows.filter(isReached).length - shown.length;
  const never = rows.filter((row) => !isReached(row)).map(({ site }) => truncate(site, SITE_WIDTH));
  const untried = describeUntried(rows);
  return [
    ...(shown.length === 0 ? [] : [pc.dim(`  ${"faults tried".padEnd(width)}  ${families.join("  ")}`)]),
    ...shown.map((row) => `  ${label(row).padEnd(width)}  ${families.map((family) => cell(row, family)).join("  ")}`),
    ...(more > 0 ? [pc.dim(`  … ${plural(more, "more injection point")} in the report`)] : []),
    ...(never.length === 0
      ? []
      : [
          `  ${pc.yellow("!")} never reached: ${never.slice(0, 8).join("; ")}${never.length > 8 ? `; and ${never.length - 8} more` : ""}`,
        ]),
    ...(untried === undefined ? [] : [pc.dim(`  ${untried}`)]),
  ];
}

function formatUnreachable({ unreachable = [] }: SweptScenario): string[] {
  const more = unreachable.length - REASONS_SHOWN;
  if (unreachable.length === 0) return [];
  return [
    `  ${pc.yellow("!")} No fault can be injected into this traffic:`,
    ...unreachable.slice(0, REASONS_SHOWN).map((text) => `      ${text}`),
    ...(more > 0 ? [pc.dim(`      and ${more} more in the report`)] : []),
  ];
}

function formatAdvice(tally: RunStatistics): string[] {
  const dropped = Object.values(tally.families ?? {}).reduce((sum, row) => sum + (row["dropped"] ?? 0), 0);
  const first = tally.unvaried === undefined ? "" : ` The first is seed ${tally.unvaried.seed}: ${tally.unvaried.note}`;
  const checked = describeChecked(listSearchedRules(tally), Object.keys(tally.expects).length);
  const lines = [
    ...(dropped === 0
      ? []
      : [
          `In ${plural(dropped, "run")} the workload was not varied, because with other or more requests the scenario fails even without a race.${first}`,
        ]),
    ...(checked.isGeneric ? [checked.text] : []),
  ];
  return lines.map((line) => `${pc.yellow("!")} ${line}`);
}

interface ShownFinding {
  readonly group: FailureGroup;
  /** Absent if no run of the group was shrunk. */
  readonly finding?: WrittenFinding;
  /** The runs that it stands for. */
  readonly runs: readonly Failure[];
}

/** The first finding of a signature stands for all runs that no further one does. */
function listFindings({ findings = [], result }: ReportedSweep, group: FailureGroup): ShownFinding[] {
  const [first, ...others] = findings.filter(({ failure }) => failure.fingerprint === group.fingerprint);
  if (group.isSecondary === true && first === undefined) return [];
  const all = result.failures.filter((failure) => isInGroup(failure, group.fingerprint));
  const further = others.map((finding) => {
    return { group, finding, runs: all.filter((failure) => haveSameDisruptions(failure, finding.failure)) };
  });
  const runs = all.filter((failure) => further.every((other) => !other.runs.includes(failure)));
  return [{ group, runs, ...(first && { finding: first }) }, ...further];
}

function formatFinding(report: ReportedSweep, { group, finding, runs }: ShownFinding, number: number): string[] {
  const [mildest] = listMildestFirst(report.result.failures, group.fingerprint) as [Failure];
  const failure = finding?.failure ?? mildest;
  const isBootstrap = (finding === undefined ? failure.harshness : findHarshness(finding.input)) === "bootstrap";
  const family = isBootstrap ? BOOTSTRAP_WORDS : FAMILY_WORDS[finding?.family ?? failure.family ?? "mixed"];
  const shrunk = finding && maskRun(finding.run).result;
  const headline = shrunk === undefined ? failure.headline : (findTitle(shrunk) ?? createFailure(shrunk, "").headline);
  const title = `${pc.red("✗")} ${pc.bold(`Finding ${number}: ${headline ?? (readMainItem(failure) || group.fingerprint)}`)}`;
  const own = finding?.family ?? failure.family;
  const { incidents = [] } = report.result.plan.scenarios[scenarioAt(report.result, failure)] ?? {};
  const incident = findBySeed(incidents, failure.seed)?.name;
  const cause =
    own === "no-faults"
      ? "without any fault"
      : own === "collisions" || own === "timers"
        ? `without any fault, with ${family}`
        : incident === undefined
          ? `with ${family}`
          : `in the incident "${incident}"`;
  const seen =
    group.first === SURVEY_SEED && group.count === 1
      ? ""
      : `  ${pc.dim(`in ${plural(runs.length, "run")}, shown at seed ${failure.seed}`)}`;
  const shell = shrunk && finding.files && formatShellLine(shrunk, finding.files.folder);
  return [
    title,
    `  ${cause}${seen}`,
    ...(group.isSecondary === true ? [] : formatHeadlines(runs)),
    ...(finding === undefined ? [`  ${failure.message}`] : formatShrunk(finding, report)),
    `  replay   ${replayOf(report, failure)}`,
    ...(shell === undefined ? [] : [`  shell    ${shell}`]),
  ];
}

/** @returns `undefined` for a finding that needed no shrinking. */
export function describeShrinking(finding: WrittenFinding): string | undefined {
  const { input, faultsBefore, runs, isMinimal, isShrunk, failure, run, state } = finding;
  const count = input.faults?.length ?? 0;
  const effort = plural(runs, "run");
  if (!isShrunk) {
    const limit =
      runs === 0
        ? "no time was left for it; run faultline shrink"
        : `the limit was reached after ${effort}; allow more with --shrink-for, or run faultline shrink`;
    if (count === faultsBefore) return `not shrunk: ${limit}`;
    const { time } = findReason(run.result);
    const moved =
      time === failure.time
        ? ""
        : `, so the failure moved from ${formatSeconds(failure.time)} to ${formatSeconds(time)}`;
    return `dropped ${plural(faultsBefore - count, "fault")} that came too late or had no effect${moved}. The rest is not shrunk: ${limit}`;
  }
  if (runs === 0) return undefined;
  if (faultsBefore > 0 && faultsBefore === count) return `no fault could be dropped in ${effort}`;
  const change = faultsBefore === 0 ? "" : ` from ${faultsBefore} to ${plural(count, "fault")}`;
  const isPaused = state?.progress.finished.includes("cause") === true;
  const rest = isPaused ? "; faultline shrink can shorten its faults and its load" : ", and may shrink further";
  return `shrunk${change} in ${effort}${isMinimal ? "" : rest}`;
}

function formatShrunk(finding: WrittenFinding, { isVerbose = false }: ReportedSweep): string[] {
  const { input, run, files } = finding;
  const faults = (maskScenario(input, findSecrets(run)).faults ?? []).map(({ id = "", ...fault }) => {
    const abbreviate = (_: unknown, value: unknown): unknown =>
      typeof value === "string" ? abbreviatePattern(value) : value;
    const text = stringify(fault, abbreviate, { collectionStyle: "flow", lineWidth: 0 }).trim();
    const runs = input.found.runsWithout?.[id];
    return runs === undefined
      ? text
      : `${text}  ${pc.dim(`# ${describeRunsWithout(runs, input.found.needs?.includes(id) === true)}`)}`;
  });
  const html = files && join(files.folder, "timeline.html");
  const shrunk = describeShrinking(finding);
  const linesMax = FINDING_LINES_MAX - OWN_LINES - Math.min(faults.length, FAULTS_SHOWN + 1);
  return [
    ...faults.slice(0, FAULTS_SHOWN).map((fault) => `  - ${fault}`),
    ...(faults.length > FAULTS_SHOWN ? [pc.dim(`  … and ${plural(faults.length - FAULTS_SHOWN, "more fault")}`)] : []),
    ...(shrunk === undefined ? [] : [pc.dim(`  ${shrunk}`)]),
    "",
    ...formatProblems({ ...run, isVerbose }, { hasTitle: true, linesMax }).map((line) => `  ${line}`.trimEnd()),
    "",
    ...(files === undefined ? [] : [`  scenario ${files.scenario}`, `  report   ${html ?? ""}`]),
    ...(files?.proof === undefined ? [] : [`  to see it on the real service, run: node ${files.proof} URL`]),
    ...(files !== undefined && needsRecording(input)
      ? [`  to keep it as a regression case, run: ${commandLine(`shrink ${shellWord(files.scenario)} --keep`)}`]
      : []),
  ];
}
