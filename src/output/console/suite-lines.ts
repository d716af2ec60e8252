// Formats a suite for the console: what has changed, or else its table and its failures.
import { exitCodeOf } from "../../lab/run/outcome.ts";
import { formatCause, listChangedRows, type SuiteIncident } from "../../report/suite/suite-model.ts";
import { isUnfinished, nameTest, type SuiteResult } from "../../suite/suite.ts";
import type { EndedSuite } from "../../suite/tests.ts";
import { groupBy } from "../../data/maps.ts";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { plural } from "../../text/words.ts";
import { describeChecked } from "./checked.ts";
import { formatProblems } from "./console-report.ts";
import { formatIncidents, MARKS } from "./incident-lines.ts";
import { pc } from "./output.ts";

const STORY_LINES_MAX = 20;

export function suiteReport(suite: EndedSuite, { isVerbose = false } = {}): string {
  const { result, table } = suite;
  const changed = listChangedRows(table.rows);
  const open = table.rows.filter(
    ({ state, change }) => change === undefined && (state === "failed" || state === "inconclusive"),
  );
  const rows = changed.length === 0 || isVerbose ? table.rows : open;
  // One bug often fails several rows. The row that has its timeline tells it.
  const told = [...changed, ...open]
    .toSorted((a, b) => Number(a.sameFailure !== undefined) - Number(b.sameFailure !== undefined))
    .filter((row, i, all) => all.findIndex(({ reason }) => reason === row.reason) === i);
  const formatRun = (row: SuiteIncident): string[] => (told.includes(row) ? formatStory(row, suite) : []);
  const sections = [
    formatNotices(result),
    ...changed.map((row) => [
      `${MARKS[row.state]()} ${pc.bold(row.change.title)}`,
      ...[...row.change.details, ...formatCause(row.change), ...(row.advice ?? [])].map((line) => `  ${line}`),
      ...formatCommands(row, suite),
      ...formatRun(row),
    ]),
    [
      ...(rows.length === 0 ? [] : [formatHead(result), ...formatLegend(suite)]),
      ...formatIncidents({ rows, notes: table.notes }),
    ],
    ...open
      .filter((row) => row.state === "failed" && told.includes(row))
      .map((row) => [
        `${MARKS.failed()} ${pc.bold(`${nameTest(result.scenario, row.title)}: ${row.reason ?? ""}`)}`,
        ...formatCommands(row, suite),
        ...formatRun(row),
      ]),
    formatAcceptedFailures(result),
    formatFoot(suite),
  ];
  return sections.map((lines) => (lines.length === 0 ? "" : `${lines.join("\n")}\n\n`)).join("");
}

/** The last line under the story of a run whose written faults are as accepted. */
export function formatAsAccepted(suite: SuiteResult): string {
  const { rows, accepted = "", notices = [] } = suite;
  const mark = notices.length === 0 ? MARKS.passed() : MARKS.warned();
  const line = `${mark} ${plural(rows[0]?.ran ?? 0, "seed")} within the margins of ${accepted}`;
  return `${[line, ...[...notices, ...adviseOnUpdate(suite)].map((text) => `  ${text}`)].join("\n")}\n\n`;
}

function formatNotices({ notices = [] }: SuiteResult): string[] {
  return notices.map((text) => `${MARKS.warned()} ${text}`);
}

function formatHead({ scenario, rows }: SuiteResult): string {
  if (rows.every(({ ran }) => ran < 2)) return pc.bold(scenario);
  return `${pc.bold(scenario)}  ${pc.dim(`each row shows the worst of ${plural(Math.max(...rows.map(({ ran, timings }) => Math.min(ran, timings))), "timing")}${rows.some(({ failedAt }) => failedAt) ? ", or ends at its first new failure" : ""}`)}`;
}

/** A table without accepted results is probably the first that its reader sees. */
function formatLegend({ result, table }: EndedSuite): string[] {
  if (result.accepted !== undefined) return [];
  const cells = table.rows.flatMap(({ metrics }) => Object.entries(metrics));
  const hasDowntime = cells.some(([metric]) => metric === "downtime");
  const lines = [
    "A timing is one run of an incident. Each timing starts the fault at a different moment.",
    hasDowntime ? "downtime is how long the work stood still, and recovery is the part of that after the fault." : [],
    cells.some(([, text]) => text.startsWith("≥"))
      ? "≥ marks an outage that had not ended when Faultline stopped waiting."
      : [],
  ];
  return lines.flat().map((line) => pc.dim(`  ${line}`));
}

function formatCommands({ title, run, state, sameFailure }: SuiteIncident, { table }: EndedSuite): string[] {
  if (run === undefined || state !== "failed") return [];
  if (sameFailure !== undefined) {
    const place = sameFailure.report === undefined ? "." : `: ${sameFailure.report}`;
    return [`  replay ${run.command} --open`, `  The same failure is explained for "${sameFailure.title}"${place}`];
  }
  // The message of a cause already lists the other rows that got worse.
  const alike = table.rows.filter((row) => row.sameFailure?.title === title && row.change?.isRepeat !== true);
  const example = alike[0]?.run?.command;
  const others = `${plural(alike.length, "more row")} failed in the same way. Open the timeline of such a row by its seed:`;
  return [
    `  replay ${run.command}`,
    ...(run.report === undefined ? [] : [`  report ${run.report}`]),
    ...(example === undefined ? [] : [`  ${others}`, `    ${example} --open`]),
  ];
}

function formatStory({ run }: SuiteIncident, { explained }: EndedSuite): string[] {
  const result = explained.find(({ seed, exitCode }) => seed === run?.seed && exitCode !== 0);
  if (result === undefined) return [];
  return [
    "",
    ...formatProblems({ result }, { hasTitle: true, linesMax: STORY_LINES_MAX }).map((line) => `  ${line}`.trimEnd()),
  ];
}

function formatAcceptedFailures({ update, rows }: SuiteResult): string[] {
  const failures = rows.flatMap(({ name, cost }) => cost?.fails.map((id) => ({ id, name })) ?? []);
  if (update === undefined || failures.length === 0) return [];
  const lines = [...groupBy(failures, ({ id }) => id)].map(
    ([id, own]) => `  ${id}  ${pc.dim(`in: ${own.map(({ name }) => name).join(", ")}`)}`,
  );
  return [`${MARKS.known()} ${pc.bold(`Accepted ${plural(lines.length, "failure")}:`)}`, ...lines];
}

function formatFoot({ result, table, page }: EndedSuite): string[] {
  const { scenario, exitCode, doubts, checked } = result;
  const hasWarning =
    table.rows.some(({ state }) => state === "warned" || state === "known") || Boolean(result.notices?.length);
  const failure = exitCode === exitCodeOf("violated") ? "failed" : "inconclusive";
  const mark = MARKS[exitCode === 0 ? (hasWarning ? "warned" : "passed") : failure]();
  const { text, isGeneric } = describeChecked(checked);
  return [
    `${mark} ${pc.bold(`${scenario}: ${table.summary}`)}${exitCode === 0 ? "" : `  ${pc.dim(`exit ${exitCode}`)}`}`,
    ...[
      ...doubts,
      ...(exitCode === 0 && isGeneric ? [pc.dim(text)] : []),
      ...adviseOnBase(result),
      ...adviseOnUpdate(result),
      ...(page === undefined ? [] : [`report ${page}`]),
    ].map((line) => `  ${line}`),
  ];
}

function adviseOnBase({ path, causes: [worst] = [] }: SuiteResult): string[] {
  if (worst === undefined || worst.blame !== undefined) return [];
  return [`To find the line that caused it: ${commandLine(`run ${shellWord(path)} --base main`)}`];
}

export function adviseOnUpdate({
  path,
  accepted = "",
  update,
  rows,
  notices = [],
  causes = [],
}: SuiteResult): string[] {
  if (update !== undefined)
    return [update === "written" ? `Wrote ${accepted}. Commit it.` : `${accepted} is up to date.`];
  const command = commandLine(`run ${shellWord(path)} --update`);
  if (rows.some(isUnfinished) || causes.some(({ blame }) => blame?.borrowed !== undefined)) return [];
  if (accepted === "")
    return rows.some(({ cost, failedAt, worst }) => cost !== undefined || (failedAt !== undefined && worst?.failureIds))
      ? [`To accept these results, and fail when they get worse: ${command}`]
      : [];
  const hasChanged = notices.length > 0 || rows.some(({ change = "same", warnings }) => change !== "same" || warnings);
  return hasChanged ? [`To accept these changes: ${command}`] : [];
}
