// GitHub Actions: an annotation for each failure, and the summary on the page of the job.
import { plural } from "../text/words.ts";
import { formatChanges, formatIncidentTable, formatSuite } from "./github-incidents.ts";
import { cell, ENTRIES_SHOWN, formatAnnotation, formatParagraphs, formatRow, listAnnotations } from "./github-text.ts";
import { didFail, type CommandResults, type SweepTotals, type TestResult } from "./results/test-result.ts";

/** GitHub shows this many errors of a step as annotations, and as many warnings. It keeps further ones only in the log. */
const ANNOTATIONS_MAX = 10;
/** GitHub refuses a summary of more than 1 MiB. Half of that leaves room for other commands of the step. */
const SUMMARY_BYTES_MAX = 512 * 1024;

/** @param root  The folder of the repository: annotations name files below it. */
export function formatAllAnnotations(tests: readonly TestResult[], root: string): string {
  const annotations = tests.flatMap((test) => listAnnotations(test, root));
  for (const level of ["error", "warning"] as const) {
    const ofLevel = annotations.filter((annotation) => annotation.level === level);
    if (ofLevel.length <= ANNOTATIONS_MAX) continue;
    // The last annotation that GitHub shows says how many it leaves out.
    const hidden = ofLevel.slice(ANNOTATIONS_MAX - 1);
    const title = `${hidden.length} more ${level === "error" ? "failures" : "warnings"}`;
    const text = `GitHub shows only ${ANNOTATIONS_MAX} annotations of each kind. The log of this step has all ${ofLevel.length}.`;
    const place = annotations.findIndex((annotation) => annotation === hidden[0]);
    annotations.splice(place, 0, { level, line: formatAnnotation(level, { title }, text) });
  }
  return annotations.map(({ line }) => line).join("");
}

/** Markdown for the page of the job. */
export function formatJobSummary({ tests, planned, sweep }: CommandResults): string {
  const sections = sweep === undefined ? summarizeFixedTests(tests, planned) : summarizeSweep(tests, sweep);
  let summary = "";
  let bytesLeft = SUMMARY_BYTES_MAX;
  let omitted = 0;
  for (const section of sections) {
    const bytes = Buffer.byteLength(section);
    if (bytes > bytesLeft) omitted++;
    else {
      summary += section;
      bytesLeft -= bytes;
    }
  }
  if (omitted === 0) return summary;
  return `${summary}Not shown, because GitHub limits the size of a summary: ${plural(omitted, "section")}.\n\n`;
}

function summarizeFixedTests(tests: readonly TestResult[], planned: number): string[] {
  const runs = tests.filter(({ kind }) => kind === "run");
  const suites = tests.filter(({ kind }) => kind === "suite");
  const passed = tests.filter(({ cases }) => !cases.some(didFail)).length;
  const ofOnlySuite = planned === 1 ? suites[0]?.incidents?.table.summary : undefined;
  const title = ofOnlySuite ?? `${passed} of ${planned} ${suites.length > 0 ? "scenarios" : "runs"} passed`;
  const notices = tests.flatMap(({ scenario, notices: own = [] }) => own.map((text) => `⚠️ ${scenario}: ${text}`));
  const warnings = runs.flatMap(({ scenario, seeds, warnings: own }) =>
    own.map((warning) => `${scenario} (${seeds}): warning of ${warning}`),
  );
  return [
    `## Faultline: ${title}\n\n`,
    formatParagraphs(notices.slice(0, ENTRIES_SHOWN)),
    formatChanges(suites),
    formatParagraphs(warnings.slice(0, ENTRIES_SHOWN)),
    planned === tests.length ? "" : `${planned - tests.length} did not run.\n\n`,
    formatFailedRuns(runs),
    ...suites.map(formatSuite),
  ];
}

function formatFailedRuns(runs: readonly TestResult[]): string {
  const rows = runs.flatMap(({ scenario, cases, run }) =>
    cases
      .filter(didFail)
      .map(({ name, message }) => formatRow([scenario, run?.seed ?? "", name, message], run?.replay ?? "")),
  );
  if (rows.length === 0) return "";
  const more = rows.length - ENTRIES_SHOWN;
  const rest = more > 0 ? `\n${more} more failures are in the log.\n` : "";
  const shown = rows.slice(0, ENTRIES_SHOWN).join("");
  return `| scenario | seed | what | why | replay |\n| --- | --- | --- | --- | --- |\n${shown}${rest}\n`;
}

/** How many runs passed, what failed, and what never happened. */
function summarizeSweep(tests: readonly TestResult[], { total, counts, groups }: SweepTotals): string[] {
  const { passed, failed, inconclusive } = counts;
  const runs = passed + failed + inconclusive;
  const rows = groups.map(({ what, count, firstSeed, message, replay }) =>
    formatRow([what, String(count), firstSeed, message], replay),
  );
  const uncovered = tests.flatMap((test) => test.uncovered.map((what) => `- ${cell(`${test.scenario}: ${what}`)}\n`));
  return [
    `## Faultline: ${passed} of ${runs} runs passed${inconclusive === 0 ? "" : `, ${inconclusive} inconclusive`}\n\n`,
    formatParagraphs(tests.flatMap(({ doubts }) => doubts)),
    formatParagraphs(tests.flatMap(({ warnings }) => warnings.map((warning) => `Warning of ${warning}`))),
    runs === total ? "" : `${total - runs} of ${total} did not run.\n\n`,
    rows.length === 0
      ? ""
      : `| what | runs | first seed | why | replay |\n| --- | --- | --- | --- | --- |\n${rows.join("")}\n`,
    ...tests.map(({ scenario, incidents }) => (incidents ? formatIncidentTable(scenario, incidents.table) : "")),
    uncovered.length === 0 ? "" : `Not covered:\n\n${uncovered.join("")}\n`,
  ];
}
