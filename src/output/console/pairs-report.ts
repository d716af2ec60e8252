// The part of a search's report about `serializable` and `atomic`: what was tried, what could not be, and what does not count.
import { formatCount, plural } from "../../text/words.ts";
import type { SweptScenario } from "../../search/sweep/plan.ts";
import { listPairReports, type RunStatistics } from "../../search/sweep/statistics.ts";
import { pc } from "./output.ts";
import type { PairReport } from "../../races/pair-model.ts";

const NAMES_SHOWN = 12;
const LOCATIONS_SHOWN = 10;

/** @param isGreen  Also names the pairs that hold. */
export function formatPairs({ list }: SweptScenario, tally: RunStatistics, isGreen: boolean): string[] {
  if (list === undefined) return [];
  // The verdict names those of a recording, since another of its scenarios may pair them.
  const unpaired = list.recording === undefined ? (list.unpaired ?? []) : [];
  const reports = listPairReports(tally);
  const tried = reports.filter((report) => report.tried > 0);
  const lacking = reports.filter(({ verdict }) => verdict === "not-tried" || verdict === "not-decided");
  const warnings = reports.filter(({ verdict }) => verdict === "warning");
  const unrun = list.batches.flat().length - reports.length;
  const more = (all: readonly unknown[], shown = NAMES_SHOWN): string[] =>
    all.length > shown ? [`and ${formatCount(all.length - shown)} more`] : [];
  const item = (text: string): string => `      ${text}`;
  const locations = (title: string, all: readonly string[]): string[] =>
    all.length === 0
      ? []
      : [pc.dim(`    ${title}: ${[...all.slice(0, LOCATIONS_SHOWN), ...more(all, LOCATIONS_SHOWN)].join(", ")}`)];
  return [
    `  ${pc.bold(describeTried(tried))}${isGreen && tried.length > 0 ? ":" : "."}`,
    ...(isGreen
      ? [...tried.slice(0, NAMES_SHOWN).map(({ name }) => name), ...more(tried)].map((text) => pc.dim(item(text)))
      : []),
    ...(lacking.length === 0
      ? []
      : [`    ${formatCount(lacking.length)} could not be tried${isGreen ? ":" : "; the report says why."}`]),
    ...(isGreen
      ? [...lacking.slice(0, NAMES_SHOWN).map(({ name, text }) => `${name}: ${text ?? ""}`), ...more(lacking)].map(item)
      : []),
    ...locations(
      "differed between equal runs, so new values are not compared",
      list.noise.filter((location) => !/^[A-Z]+ \//.test(location)),
    ),
    ...locations("lists whose order varied, and is not compared", list.unordered ?? []),
    ...locations("bookkeeping, not compared", list.bookkeeping),
    ...[
      ...(unrun > 0
        ? [`${plural(unrun, "pair")} did not run here: the seeds pairs-1 to pairs-${list.batches.length} have them.`]
        : []),
      ...(list.skipped > 0
        ? [
            `${plural(list.skipped, "less likely pair")} are over the limit. Raise it as in { serializable: { pairs: ${list.skipped + list.batches.flat().length} } }.`,
          ]
        : []),
      ...(unpaired.length > 0
        ? [
            `These routes write, but are in no pair: ${[...unpaired.slice(0, NAMES_SHOWN), ...more(unpaired)].join(", ")}.`,
          ]
        : []),
      ...list.notes,
    ].map((text) => `  ${pc.yellow("!")} ${text}`),
    ...warnings.slice(0, NAMES_SHOWN).map(({ text }) => `  ${pc.yellow("!")} ${text ?? ""}.`),
    ...more(warnings).map((text) => pc.dim(`    ${text} in the report`)),
    ...warnings
      .slice(0, 1)
      .map(({ silencer }) =>
        pc.dim(`    Their stored data is correct. To ignore a route, add under checks: ${silencer ?? ""}`),
      ),
  ];
}

function describeTried(tried: readonly PairReport[]): string {
  const count = (rule: PairReport["rule"], what: string, how: string): string[] => {
    const own = tried.filter((report) => report.rule === rule);
    return own.length === 0
      ? []
      : [
          `${plural(own.length, what)} in ${plural(
            own.reduce((sum, one) => sum + one.tried, 0),
            how,
          )}`,
        ];
  };
  const parts = [...count("serializable", "pair", "overlap"), ...count("atomic", "request", "interruption")];
  return parts.length === 0 ? "No pair of requests was tried" : `Tried ${parts.join(", and ")}`;
}
