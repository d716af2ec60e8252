// Tables of incidents, and their changes, as Markdown for the summary of a job.
import {
  formatCause,
  listChangedRows,
  listMetricColumns,
  type IncidentTable,
  type SuiteIncident,
} from "../report/suite/suite-model.ts";
import { plural } from "../text/words.ts";
import { cell, ENTRIES_SHOWN, escapeHtml, formatParagraphs, formatRow } from "./github-text.ts";
import { didFail, type TestResult } from "./results/test-result.ts";
import { shown } from "./console/output.ts";

const MARKS: Partial<Record<SuiteIncident["state"], string>> = { failed: "❌", inconclusive: "⚠️" };

export function formatIncidentTable(scenario: string, { rows, notes }: IncidentTable): string {
  const columns = listMetricColumns(rows);
  const head = [`incident of ${cell(scenario)}`, "verdict", ...columns, "replay"];
  const lines = chooseRows(rows).map(({ title, verdictText, reason, metrics, run }) =>
    formatRow(
      [
        title,
        reason === undefined ? verdictText : `${verdictText}: ${reason}`,
        ...columns.map((name) => metrics[name] ?? ""),
      ],
      run?.command ?? "",
    ),
  );
  const remarks = notes.map((note) => {
    const [sentence = "", ...code] = note.split("\n");
    return `${cell(sentence)}\n\n${code.map((line) => `    ${line}\n`).join("")}${code.length === 0 ? "" : "\n"}`;
  });
  const table = `| ${head.join(" | ")} |\n${"| --- ".repeat(head.length)}|\n${lines.join("")}\n`;
  return (rows.length === 0 ? "" : table) + formatRest(rows.length - lines.length, "row") + remarks.join("");
}

/** Of a long table, the rows that do not pass are kept first. */
function chooseRows(rows: readonly SuiteIncident[]): SuiteIncident[] {
  const rank = ({ state }: SuiteIncident): number => (MARKS[state] === undefined ? 1 : 0);
  const kept = new Set(rows.toSorted((a, b) => rank(a) - rank(b)).slice(0, ENTRIES_SHOWN));
  return rows.filter((row) => kept.has(row));
}

function formatRest(count: number, noun: string): string {
  return count === 0 ? "" : `Not shown: ${plural(count, `more ${noun}`)}.\n\n`;
}

export function formatChanges(suites: readonly TestResult[]): string {
  const changed = listChangedRows(suites.flatMap(({ incidents }) => incidents?.table.rows ?? []));
  const items = changed.slice(0, ENTRIES_SHOWN).map(({ state, change, run }) => {
    const { title, details } = change;
    // An indented block is code, whatever its lines contain.
    const cause = formatCause(change).map((line) => `      ${shown(line).replace(/[\r\n]/g, " ")}\n`);
    const command = run === undefined || state !== "failed" ? "" : `<br><code>${cell(run.command)}</code>`;
    return `- ${MARKS[state] ?? "✅"} **${cell(title)}**${details.length === 0 ? "" : `: ${cell(details.join("; "))}`}${command}\n${cause.length === 0 ? "" : `\n${cause.join("")}\n`}`;
  });
  return items.length === 0 ? "" : `${items.join("")}\n${formatRest(changed.length - items.length, "change")}`;
}

/** Its table is folded, unless it alone says why the suite does not pass. */
export function formatSuite({ scenario, cases, doubts, incidents }: TestResult): string {
  if (incidents === undefined) return "";
  const { table, advice } = incidents;
  const isOpen = cases.some(didFail) && listChangedRows(table.rows).every(({ state }) => MARKS[state] === undefined);
  const summary = `<summary>${escapeHtml(`${scenario}: ${table.summary}`)}</summary>`;
  const body = formatIncidentTable(scenario, table);
  return `${formatParagraphs([...doubts, ...advice])}<details${isOpen ? " open" : ""}>${summary}\n\n${body}</details>\n\n`;
}
