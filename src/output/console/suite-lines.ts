// Formats a suite for the console: what has changed, or else its table and its failures.
import { dirname } from "node:path";
import { findRepositoryPlace } from "../../adopt/init/repository-place.ts";
import { exitCodeOf } from "../../lab/run/outcome.ts";
import {
  formatOtherRows,
  listChangedRows,
  type ChangedRow,
  type SuiteIncident,
} from "../../report/suite/suite-model.ts";
import { formatBlame } from "../../results/regression.ts";
import { isUnfinished, nameTest, type SuiteResult } from "../../suite/suite.ts";
import type { EndedSuite } from "../../suite/tests.ts";
import { commandLine, shellWord } from "../../results/replay-line.ts";
import { plural } from "../../text/words.ts";
import { describeChecked } from "./checked.ts";
import { formatProblems } from "./console-report.ts";
import { formatShrunkFile } from "./failure-block.ts";
import { formatIncidents, MARKS } from "./incident-lines.ts";
import { joinParts, keepFirst, type Part } from "./line-budget.ts";
import { pc } from "./output.ts";
import { formatProperties } from "./property-lines.ts";

/** The message about a changed row, with its commands. */
const MESSAGE_LINES_MAX = 15;
const STORY_LINES_MAX = 20;

export function suiteReport(suite: EndedSuite, { isVerbose = false } = {}): string {
  const { result, table } = suite;
  const all = listChangedRows(table.rows);
  // Beside a regression, the last line only counts the rows that got better.
  const hasRegression = all.some(({ state }) => state === "failed");
  const changed = all.filter(({ change }) => isVerbose || !hasRegression || change.isGain !== true);
  const open = table.rows.filter(
    ({ state, change }) => change === undefined && (state === "failed" || state === "inconclusive"),
  );
  const rows = changed.length === 0 || isVerbose ? table.rows : open;
  // One bug often fails several rows. The row that has its timeline tells it.
  const told = [...changed, ...open]
    .toSorted((a, b) => Number(a.sameFailure !== undefined) - Number(b.sameFailure !== undefined))
    .filter((row, i, all) => all.findIndex(({ reason }) => reason === row.reason) === i);
  const formatRun = (row: SuiteIncident, followsCommands: boolean): string[] => {
    const story = told.includes(row) ? formatStory(row, suite) : [];
    if (story.length === 0) return [];
    return followsCommands ? ["", ...story] : [...story, ""];
  };
  const sections = [
    formatNotices(result),
    ...changed.map((row) => [...formatMessage(row, suite, isVerbose), ...formatRun(row, true)]),
    [
      ...(rows.length === 0 ? [] : formatHead(result)),
      ...formatIncidents({ ...table, rows }, { listsMeasured: isVerbose || result.update !== undefined }),
    ],
    ...open
      .filter((row) => row.state === "failed" && told.includes(row))
      .filter(({ sameFailure }) => !told.some(({ title }) => title === sameFailure?.title))
      .map((row) => [
        `${MARKS.failed()} ${pc.bold(`${nameTest(result.scenario, row.title)}: ${row.reason ?? ""}`)}`,
        ...formatRun(row, false),
        ...formatCommands(row, suite),
      ]),
    formatProperties(result.properties),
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

function formatMessage(row: ChangedRow, suite: EndedSuite, isVerbose: boolean): string[] {
  const { title, details, cause } = row.change;
  const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
  const blame = indent(cause?.blame === undefined ? [] : formatBlame(cause.blame));
  const others = indent(formatOtherRows(cause?.others ?? []));
  const parts: Omit<Part, "paragraph">[] = [
    { lines: [`${MARKS[row.state]()} ${pc.bold(title)}`] },
    { rank: "values", linesMin: 3, ...keepFirst(indent(details)) },
    { rank: "code", linesMin: 4, lines: blame, shorten: (count) => keepEnds(blame, count) },
    { rank: "details", linesMin: 1, ...keepFirst(others) },
    { rank: "advice", linesMin: 1, ...keepFirst(indent(row.advice ?? [])) },
    { lines: formatCommands(row, suite) },
  ];
  const message = parts.map((part) => ({ ...part, paragraph: "message" }));
  return joinParts(message, isVerbose ? Infinity : MESSAGE_LINES_MAX);
}

/** The last line of a blame says how certain it is. */
function keepEnds(lines: readonly string[], count: number): string[] {
  return [...(keepFirst(lines.slice(0, -1)).shorten?.(count - 1) ?? []), ...lines.slice(-1)];
}

function formatHead({ scenario, rows }: SuiteResult): string[] {
  if (rows.every(({ ran }) => ran < 2)) return [pc.bold(scenario)];
  const count = Math.max(...rows.map(({ ran, timings }) => Math.min(ran, timings)));
  return [
    `${pc.bold(scenario)}  ${pc.dim(`each incident ran at up to ${plural(count, "timing")}, and each figure is the highest of them`)}`,
    pc.dim("  A timing is one run of an incident. Each timing starts the fault at a different moment."),
  ];
}

function formatCommands(
  { title, run, state, reason, sameFailure }: SuiteIncident,
  { result, table, explained }: EndedSuite,
): string[] {
  if (run === undefined || state !== "failed") return [];
  if (sameFailure !== undefined) {
    const place = sameFailure.report === undefined ? "." : `: ${sameFailure.report}`;
    return [`  replay ${run.command} --open`, `  The same failure is explained for "${sameFailure.title}"${place}`];
  }
  // The table has grouped the rows with the same words, and the message of a cause lists the other rows that got worse.
  const alike = table.rows.filter(
    (row) =>
      row.sameFailure?.title === title &&
      (row.change === undefined ? row.reason !== reason : row.change.isRepeat !== true),
  );
  const example = alike[0]?.run?.command;
  const others = `${plural(alike.length, "more row")} failed in the same way. Open the timeline of such a row by its seed:`;
  const shown = explained.find(({ seed }) => seed === run.seed);
  const isUntold = shown === undefined && result.rows.some(({ isStorm, worst }) => isStorm && worst?.seed === run.seed);
  return [
    `  replay ${run.command}`,
    ...formatShrunkFile(shown),
    ...(isUntold ? ["  This storm was not shrunk or explained. Its replay command does both."] : []),
    ...(run.report === undefined ? [] : [`  report ${run.report}`]),
    ...(example === undefined ? [] : [`  ${others}`, `    ${example} --open`]),
  ];
}

function formatStory({ run }: SuiteIncident, { explained, table }: EndedSuite): string[] {
  const result = explained.find(({ seed, exitCode }) => seed === run?.seed && exitCode !== 0);
  if (result === undefined) return [];
  // The table has the notes about the scenario.
  const notes = result.notes?.filter((note) => !table.notes.includes(note));
  return formatProblems(
    { result: { ...result, ...(notes && { notes }) } },
    { hasTitle: true, linesMax: STORY_LINES_MAX },
  );
}

function formatAcceptedFailures({ update, rows }: SuiteResult): string[] {
  const failures = rows.flatMap(({ name, cost }) => cost?.fails.map((id) => ({ id, name })) ?? []);
  if (update === undefined || failures.length === 0) return [];
  const lines = [...Map.groupBy(failures, ({ id }) => id)].map(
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
  const compared = result.accepted === undefined ? "" : `  compared with ${result.accepted}`;
  return [
    `${mark} ${pc.bold(`${scenario}: ${table.summary}`)}${exitCode === 0 ? "" : `  ${pc.dim(`exit ${exitCode}${compared}`)}`}`,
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
  const { branch } = findRepositoryPlace(dirname(path));
  return [`To find the line that caused it: ${commandLine(`run ${shellWord(path)} --base ${shellWord(branch)}`)}`];
}

export function adviseOnUpdate({
  path,
  accepted = "",
  update,
  rows,
  notices = [],
  causes = [],
}: SuiteResult): string[] {
  if (update === "in shards") return [];
  if (update !== undefined) {
    const open = rows.filter(({ verdict }) => verdict === "inconclusive");
    return [
      update === "written" ? `Wrote ${accepted}. Commit it.` : `${accepted} is up to date.`,
      ...(open.length === 0
        ? []
        : [`Not accepted: ${plural(open.length, "inconclusive row")}. Correct the cause, and run --update again.`]),
    ];
  }
  const command = commandLine(`run ${shellWord(path)} --update`);
  if (rows.some(isUnfinished) || causes.some(({ blame }) => blame?.borrowed !== undefined)) return [];
  const failures = rows.some(({ verdict }) => verdict === "failed") ? " with their failures" : "";
  if (accepted === "")
    return rows.some(({ cost, failedAt, worst }) => cost !== undefined || (failedAt !== undefined && worst?.failureIds))
      ? [`To accept these results${failures}, and fail when they get worse: ${command}`]
      : [];
  const hasChanged = notices.length > 0 || rows.some(({ change = "same", warnings }) => change !== "same" || warnings);
  return hasChanged ? [`To accept these changes: ${command}`] : [];
}
