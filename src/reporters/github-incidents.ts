// Tables of incidents, and their changes, as Markdown for the summary of a job.
import {
  listChangedRows,
  listMetricColumns,
  type IncidentTable,
  type SuiteIncident,
} from "../report/suite/suite-model.ts";
import { adviseOnUpdate } from "./console/suite-lines.ts";
import { cell, formatRow } from "./github-text.ts";
import type { ReportedSuite } from "./reporter.ts";

const MARKS: Partial<Record<SuiteIncident["state"], string>> = { failed: "❌", inconclusive: "⚠️" };
const TWO_VALUES = "The table shows the worst timing of each row. The changes above compare typical values.\n\n";

export function formatIncidentTable(scenario: string, { rows, notes }: IncidentTable): string {
  const columns = listMetricColumns(rows);
  const head = [`incident of ${cell(scenario)}`, "verdict", ...columns, "replay"];
  const lines = rows.map(({ title, verdictText, reason, metrics, run }) =>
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
  return (rows.length === 0 ? "" : table) + remarks.join("");
}

export function formatChanges(suites: readonly ReportedSuite[]): string {
  const items = listChangedRows(suites.flatMap(({ table }) => table.rows)).map(
    ({ state, change: { title, details }, run }) => {
      const command = run === undefined || state !== "failed" ? "" : `<br><code>${cell(run.command)}</code>`;
      return `- ${MARKS[state] ?? "✅"} **${cell(title)}**${details.length === 0 ? "" : `: ${cell(details.join("; "))}`}${command}\n`;
    },
  );
  return items.length === 0 ? "" : `${items.join("")}\n`;
}

/** Its table is folded, unless it alone says why the suite does not pass. */
export function formatSuite({ result, table }: ReportedSuite): string {
  const isOpen = result.exitCode !== 0 && listChangedRows(table.rows).every(({ state }) => MARKS[state] === undefined);
  const hasMoved = result.rows.some(({ change }) => change === "worse" || change === "better");
  const advice = [...result.doubts, ...adviseOnUpdate(result)].map((line) => `${cell(line)}\n\n`).join("");
  const summary = `<summary>${cell(`${result.scenario}: ${table.summary}`)}</summary>`;
  return `${advice}<details${isOpen ? " open" : ""}>${summary}\n\n${formatIncidentTable(result.scenario, table)}${hasMoved ? TWO_VALUES : ""}</details>\n\n`;
}
