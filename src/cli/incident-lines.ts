// The lines of the table of a service's incidents.
import type { SuiteIncident } from "../report/suite/suite-model.ts";
import { truncate } from "../trace/decoder.ts";
import { groupBy } from "../trace/maps.ts";
import { plural } from "../trace/words.ts";
import { pc } from "./output.ts";

const REASON_MAX = 160;
/** More untried incidents with one reason share a line. */
const UNTRIED_ROWS_MAX = 2;

const MARKS: Readonly<Record<SuiteIncident["verdict"], () => string>> = {
  passed: () => pc.green("✓"),
  warned: () => pc.yellow("!"),
  inconclusive: () => pc.yellow("?"),
  failed: () => pc.red("✗"),
  "not-tried": () => pc.dim("–"),
};

const COLUMNS: readonly (readonly [string, (incident: SuiteIncident) => string])[] = [
  ["incident", ({ title }) => title],
  ["verdict", ({ verdictText }) => verdictText],
  ["unserved", ({ requests }) => requests],
  ["downtime", ({ downtime }) => downtime],
  ["back to normal", ({ recovery }) => recovery],
  ["seed", ({ run }) => run?.seed ?? ""],
];

export function formatIncidents(incidents: readonly SuiteIncident[]): string[] {
  const untried = incidents.filter(({ verdict }) => verdict === "not-tried");
  const reasons = groupBy(untried, ({ reason = "" }) => reason);
  const shared = [...reasons].filter(([, { length }]) => length > UNTRIED_ROWS_MAX);
  const notes = shared.map(([reason, { length }]) => `  – ${plural(length, "incident")} not tried: ${reason}`);
  if (incidents.length === untried.length && shared.length === reasons.size) return notes.map((note) => pc.dim(note));

  const columns = COLUMNS.filter(([, read]) => incidents.some((incident) => read(incident) !== ""));
  const widths = columns.map(([name, read]) => Math.max(name.length, ...incidents.map((row) => read(row).length)));
  const align = (cells: readonly string[]): string =>
    cells
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join("  ")
      .trimEnd();
  const rows = incidents.flatMap((incident) => {
    const { verdict, reason } = incident;
    const row = `  ${MARKS[verdict]()} ${align(columns.map(([, read]) => read(incident)))}`;
    const isSaid = reason === undefined || shared.some(([text]) => text === reason);
    return isSaid ? row : [row, pc.dim(`      ${truncate(reason, REASON_MAX)}`)];
  });
  const commands = new Set(incidents.flatMap(({ run }) => run?.command ?? []));
  return [
    pc.dim(`    ${align(columns.map(([name]) => name))}`),
    ...rows,
    ...[...notes, ...[...commands].map((command) => `    again: ${command}`)].map((line) => pc.dim(line)),
  ];
}
