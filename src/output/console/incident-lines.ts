// The lines of a table of incidents. It says each thing once: the work that all rows affect, a failure that many share, a remedy.
import { chooseColumns, WORK_COLUMN, type IncidentTable, type SuiteIncident } from "../../report/suite/suite-model.ts";
import { listColumnMeanings } from "../../report/suite/table-legend.ts";
import { listWords, shortenUuids } from "../../text/words.ts";
import { layOutRows } from "./incident-grid.ts";
import { pc } from "./output.ts";

export const MARKS: Readonly<Record<SuiteIncident["state"], () => string>> = {
  passed: () => pc.green("✓"),
  warned: () => pc.yellow("!"),
  known: () => pc.yellow("!"),
  inconclusive: () => pc.yellow("?"),
  failed: () => pc.red("✗"),
  untested: () => pc.dim("–"),
};

export function formatIncidents(
  { rows, notes, measured = [] }: Omit<IncidentTable, "summary">,
  { listsMeasured = false } = {},
): string[] {
  const remarks = notes
    .filter((note) => listsMeasured || !measured.includes(note))
    .flatMap((note) => note.split("\n").map((line, i) => (i === 0 ? `  ${line}` : pc.dim(`    ${line}`))));
  if (rows.length === 0) return remarks;
  const { columns, zeros, work } = chooseColumns(rows);
  const example = rows.find(({ run }) => run?.command.includes(` ${run.seed}`))?.run;
  const command = example?.command.replace(/(?<= --seeds? )\S+/, "SEED");
  return [
    ...formatLegend(rows, columns),
    ...(zeros.length === 0 ? [] : [pc.dim(`  No row has more than 0 for ${listWords(zeros)}.`)]),
    ...(work === undefined ? [] : [pc.dim(`  The affected work is ${work}.`)]),
    "",
    ...formatRows(rows, { columns, hasSeeds: example !== undefined }),
    ...(command === undefined && remarks.length === 0 ? [] : [""]),
    ...(command === undefined ? [] : [pc.dim(`  To repeat a row and write its timeline: ${command}`)]),
    ...remarks,
  ];
}

function formatLegend(rows: readonly SuiteIncident[], columns: readonly string[]): string[] {
  const entries = listColumnMeanings(rows, columns);
  if (rows.some(({ state }) => state === "warned")) entries.push(["!", "a warning, which does not fail the build"]);
  const width = Math.max(0, ...entries.map(([name]) => name.length));
  return entries.map(([name, meaning]) => pc.dim(`  ${name.padEnd(width)}  ${meaning}`));
}

function formatRows(
  rows: readonly SuiteIncident[],
  { columns, hasSeeds }: { readonly columns: readonly string[]; readonly hasSeeds: boolean },
): string[] {
  const grid = layOutRows(rows, { columns, hasSeeds });
  const said = new Set<string>();
  const isNew = (text: string): boolean => said.size < said.add(text).size;
  const failuresFirst = rows.toSorted((a, b) => Number(b.state === "failed") - Number(a.state === "failed"));
  const findAdvised = (text: string): SuiteIncident | undefined =>
    failuresFirst.find(({ advice }) => advice?.includes(text));
  const formatRow = (row: SuiteIncident, reason?: string): string[] => [
    ...grid.format(row).map((line, i) => `  ${i === 0 ? MARKS[row.state]() : " "} ${line}`),
    ...(reason === undefined ? [] : [pc.dim(`      ${omitSaid(shortenUuids(reason), isNew)}`)]),
    ...(row.advice ?? []).filter((text) => findAdvised(text) === row).map((text) => `      ${text}`),
  ];
  const groups = groupFailures(rows);
  const single = rows.filter((row) => !groups.some((group) => group.includes(row)));
  return [
    ...grid.head.map((line) => pc.dim(`    ${line}`)),
    ...single.flatMap((row) => formatRow(row, row.reason)),
    ...groups.flatMap((group, i) => [
      ...(single.length + i === 0 ? [] : [""]),
      `  The next ${group.length} rows fail in the same way: ${shortenUuids(group[0]?.reason ?? "")}`,
      ...group.flatMap((row) => formatRow(row)),
    ]),
  ];
}

/** One bug often fails several rows. */
function groupFailures(rows: readonly SuiteIncident[]): SuiteIncident[][] {
  const failures = rows.filter(
    ({ state, reason }) => (state === "failed" || state === "known") && reason !== undefined,
  );
  return [...Map.groupBy(failures, ({ reason }) => reason).values()].filter(({ length }) => length > 1);
}

/** The first sentence of a reason is about its own row. The others explain it, and are often the same in the next row. */
function omitSaid(reason: string, isNew: (sentence: string) => boolean): string {
  const [first = "", ...others] = reason.split(/(?<=\.) (?=[A-Z])/);
  return [first, ...others.filter(isNew)].join(" ");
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
      .map((cell) => cell.join(cell[0] === WORK_COLUMN ? ": " : " "))
      .join(", ");
  return `${MARKS[state]()} ${name}  ${verdictText}  ${pc.dim(shortenUuids(details))}`.trimEnd();
}
