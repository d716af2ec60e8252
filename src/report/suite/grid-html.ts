// The grid of the suite page: a row for each scenario, and a cell for each seed.
import { formatCount, plural } from "../../text/words.ts";
import { escapeHtml, formatHref } from "../page/escape.ts";
import { groupLetter } from "../words.ts";
import {
  countAll,
  sumCounts,
  type SuiteCell,
  type SuiteModel,
  type SuiteScenario,
  type VerdictCounts,
} from "./suite-model.ts";
import { iconHtml } from "./suite-parts.ts";
import { commandAttributes, tableHtml, type LegendEntry, type TableRow } from "./table-html.ts";

/** Seeds share a header if they fit in one line. Otherwise each cell shows its own. */
const COLUMNS = 20;
const HEADER_LENGTH_MAX = 4;

const VERDICT_WORDS: Readonly<Record<SuiteCell["verdict"], string>> = {
  passed: "passed",
  warned: "passed with a warning",
  failed: "failed",
  inconclusive: "inconclusive",
  "not-run": "did not run",
};
const MARKS = { passed: iconHtml("passed"), warned: "!", inconclusive: "?", "not-run": "–" } as const;

export function gridHtml(model: SuiteModel): string {
  if (model.scenarios.length === 0) return "";
  const seeds = findSharedSeeds(model);
  const isAligned =
    seeds !== undefined && seeds.length <= COLUMNS && seeds.every(({ length }) => length <= HEADER_LENGTH_MAX);
  const header = isAligned
    ? `<span class="spoken">Seeds</span><div class="cells" aria-hidden="true">${seeds.map((seed) => `<span>${escapeHtml(seed)}</span>`).join("")}</div>`
    : "Seeds";
  const counts = sumCounts(model.scenarios);
  return tableHtml({
    title: "Scenarios by seed",
    summary: plural(countAll(counts), "run"),
    counts,
    layout: isAligned ? "grid aligned" : "grid",
    columnsHtml: ["Scenario", header, "Runs"],
    groups: [{ label: "", rows: model.scenarios.map((scenario) => describeRow(scenario, model)) }],
    legend: listLegend(model),
  });
}

function listLegend({ scenarios }: SuiteModel): LegendEntry[] {
  const shown = new Set(scenarios.flatMap(({ cells }) => cells.map(({ verdict }) => verdict)));
  const verdicts = (Object.keys(VERDICT_WORDS) as SuiteCell["verdict"][]).filter((verdict) => shown.has(verdict));
  const marks = verdicts.map((verdict): LegendEntry => {
    const mark = `<span class="cell ${verdict}">${verdict === "failed" ? groupLetter(0) : MARKS[verdict]}</span>`;
    return [mark, verdict === "failed" ? "failed, with the letter of its failure" : VERDICT_WORDS[verdict]];
  });
  return [...marks, ["a cell", "opens its run, or shows the command that repeats it"]];
}

/** The seeds of the cells, if all scenarios have the same ones. */
export function findSharedSeeds({ scenarios }: SuiteModel): readonly string[] | undefined {
  const [first, ...others] = scenarios.map(({ cells }) => cells.map(({ seed }) => seed));
  const isWhole = scenarios.every(({ cells, counts }) => cells.length >= countAll(counts));
  return isWhole && others.every((seeds) => seeds.join() === first?.join()) ? first : undefined;
}

function describeRow({ name, counts, cells }: SuiteScenario, { failures }: SuiteModel): TableRow {
  const verdicts = (["failed", "inconclusive", "passed", "warned"] as const).filter((verdict) => counts[verdict] > 0);
  const own = failures.filter(({ scenarios }) => scenarios.includes(name));
  const texts = [name, ...own.flatMap(({ title, rules }) => [title, ...rules])];
  const label = escapeHtml(`Runs of ${name}. Arrow keys move between seeds.`);
  const role = cells.length === 0 ? "" : ` role="toolbar" aria-label="${label}"`;
  const seeds = `<div class="cells"${role}>${cells.map(cellHtml).join("")}${restHtml(counts, cells)}</div>`;
  return { cellsHtml: [`<b>${escapeHtml(name)}</b>`, seeds, countsHtml(counts)], verdicts, texts };
}

function cellHtml({ seed, verdict, failure, command, report }: SuiteCell): string {
  const letter = groupLetter(failure ?? 0);
  const words = `Seed ${seed}: ${VERDICT_WORDS[verdict]}${verdict === "failed" ? `, failure ${letter}` : ""}`;
  const mark = verdict === "failed" ? letter : MARKS[verdict];
  const content = `<span aria-hidden="true">${mark}</span><small aria-hidden="true">${escapeHtml(seed)}</small><span class="spoken">${escapeHtml(words)}</span>`;
  return report === undefined
    ? `<button class="cell ${verdict}" ${commandAttributes(command, words)}>${content}</button>`
    : `<a class="cell ${verdict}" title="${escapeHtml(words)}" href="${formatHref(report)}">${content}</a>`;
}

/** The runs that have no cell. */
function restHtml(counts: VerdictCounts, cells: readonly SuiteCell[]): string {
  const countCells = (...verdicts: SuiteCell["verdict"][]): number =>
    cells.filter(({ verdict }) => verdicts.includes(verdict)).length;
  const passed = counts.passed - countCells("passed", "warned");
  const others = counts.failed + counts.inconclusive - countCells("failed", "inconclusive");
  return (
    (others > 0 ? `<span class="rest dim">${plural(others, "more run")} did not pass</span>` : "") +
    (passed > 0 ? `<span class="cell passed rest">${iconHtml("passed")}${formatCount(passed)} passed</span>` : "")
  );
}

function countsHtml({ failed, inconclusive, passed, warned }: VerdictCounts): string {
  const parts = [
    failed > 0 ? `<span class="bad">${formatCount(failed)} failed</span>` : "",
    inconclusive > 0 ? `<span>${formatCount(inconclusive)} inconclusive</span>` : "",
    passed > 0 ? `<span>${formatCount(passed)} passed</span>` : "",
    warned > 0 ? `<span>${formatCount(warned)} with a warning</span>` : "",
  ];
  return parts.filter((part) => part !== "").join(" · ") || "did not run";
}
