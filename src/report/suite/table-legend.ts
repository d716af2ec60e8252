// What the columns of a table of incidents mean, for the console and the page.
import { INCIDENT_COUNTS, OUTAGE_WORDS } from "../../results/metrics.ts";
import { GAVE_UP, type SuiteIncident } from "./suite-model.ts";

/** The columns, and then the signs in their cells. A metric of a pack or a rule has no entry. */
export function listColumnMeanings(
  rows: readonly SuiteIncident[],
  columns: readonly string[],
): [term: string, meaning: string][] {
  const cells = rows.flatMap(({ metrics }) => Object.values(metrics));
  const entries = columns.flatMap((column): [string, string][] => {
    const ofOutage = Object.values(OUTAGE_WORDS).find((words) => words?.label === column)?.meaning;
    const meaning =
      ofOutage ??
      Object.values(INCIDENT_COUNTS)
        .find(({ label }) => label === column)
        ?.title.toLowerCase();
    return meaning === undefined ? [] : [[column, meaning]];
  });
  if (cells.some((text) => text.startsWith("≥")))
    entries.push(["≥", "it had not ended when Faultline stopped waiting"]);
  if (cells.some((text) => text.endsWith(GAVE_UP)))
    entries.push([GAVE_UP, "the client's own time limit ended the wait"]);
  return entries;
}
