// The lines of a table of incidents.
import { listMetricColumns, type IncidentTable, type SuiteIncident } from "../../report/suite/suite-model.ts";
import { truncate } from "../../trace/decoder.ts";
import { pc } from "./output.ts";

const REASON_MAX = 200;

export const MARKS: Readonly<Record<SuiteIncident["state"], () => string>> = {
  passed: () => pc.green("✓"),
  warned: () => pc.yellow("!"),
  known: () => pc.yellow("!"),
  inconclusive: () => pc.yellow("?"),
  failed: () => pc.red("✗"),
  untested: () => pc.dim("–"),
};

export function formatIncidents({ rows, notes }: Omit<IncidentTable, "summary">): string[] {
  const remarks = notes.flatMap((note) =>
    note.split("\n").map((line, i) => (i === 0 ? `  ${line}` : pc.dim(`    ${line}`))),
  );
  if (rows.length === 0) return remarks;
  const columns = listMetricColumns(rows);
  const example = rows.find(({ run }) => run?.command.includes(` ${run.seed}`))?.run;
  const head = ["incident", "verdict", ...columns, example === undefined ? "" : "seed"];
  const listCells = ({ title, verdictText, metrics, run }: SuiteIncident): string[] => [
    title,
    verdictText,
    ...columns.map((name) => metrics[name] ?? ""),
    run === undefined ? "" : pc.dim(run.seed),
  ];
  const widths = head.map((name, i) => Math.max(name.length, ...rows.map((row) => listCells(row)[i]?.length ?? 0)));
  const align = (cells: readonly string[]): string =>
    cells
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join("  ")
      .trimEnd();
  const lines = rows.flatMap((row) => {
    const line = `  ${MARKS[row.state]()} ${align(listCells(row))}`;
    // One bug often fails several rows.
    const advice = (row.advice ?? []).filter((text) => rows.find((other) => other.advice?.includes(text)) === row);
    // A failure is told in full further down, but a warning only here.
    const reason =
      row.reason === undefined
        ? []
        : [pc.dim(`      ${row.state === "warned" ? row.reason : truncate(row.reason, REASON_MAX)}`)];
    return [line, ...reason, ...advice.map((text) => `      ${text}`)];
  });
  const command =
    example === undefined
      ? []
      : [pc.dim(`    timeline of a row: ${example.command.replace(/(?<= --seeds? )\S+/, "SEED")}`)];
  return [pc.dim(`    ${align(head)}`), ...lines, ...command, ...remarks];
}

/** A row on its own, while others still run. */
export function formatRowNews(
  name: string,
  { state, verdictText, reason, metrics, change }: Omit<SuiteIncident, "title" | "target" | "run">,
): string {
  const details =
    change?.details[0] ??
    reason ??
    Object.entries(metrics)
      .map((cell) => cell.join(" "))
      .join(", ");
  return `${MARKS[state]()} ${name}  ${verdictText}  ${pc.dim(truncate(details, REASON_MAX))}`.trimEnd();
}
