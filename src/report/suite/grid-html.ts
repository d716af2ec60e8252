// The grid of the suite page: a row for each scenario, and a cell for each seed.
import { formatCount, plural } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import { groupLetter } from "../words.ts";
import { countAll, type SuiteCell, type SuiteModel, type SuiteScenario, type VerdictCounts } from "./suite-model.ts";
import { commandHtml, filterAttributes, formatHref, iconHtml } from "./suite-parts.ts";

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
    ? `<div class="scn head dim wide" aria-hidden="true"><span>Seed</span><div class="cells">${seeds.map((seed) => `<span>${escapeHtml(seed)}</span>`).join("")}</div></div>`
    : "";
  const picked = `<div id="picked" class="row wrap" hidden><b role="status"></b>${commandHtml("")}</div>`;
  return `<section id="runs"><h2>Scenarios by seed</h2><div class="card grid${isAligned ? " aligned" : ""}">${header}
${model.scenarios.map((scenario) => rowHtml(scenario, model)).join("\n")}${picked}</div></section>`;
}

/** The seeds of the cells, if all scenarios have the same ones. */
export function findSharedSeeds({ scenarios }: SuiteModel): readonly string[] | undefined {
  const [first, ...others] = scenarios.map(({ cells }) => cells.map(({ seed }) => seed));
  const isWhole = scenarios.every(({ cells, counts }) => cells.length >= countAll(counts));
  return isWhole && others.every((seeds) => seeds.join() === first?.join()) ? first : undefined;
}

function rowHtml({ name, counts, cells }: SuiteScenario, { failures }: SuiteModel): string {
  const verdicts = (["failed", "inconclusive", "passed", "warned"] as const).filter((verdict) => counts[verdict] > 0);
  const own = failures.filter(({ scenarios }) => scenarios.includes(name));
  const texts = [name, ...own.flatMap(({ title, rules }) => [title, ...rules])];
  const label = escapeHtml(`Runs of ${name}. Arrow keys move between seeds.`);
  const role = cells.length === 0 ? "" : ` role="toolbar" aria-label="${label}"`;
  return `<div class="scn" ${filterAttributes(verdicts, texts)}><b>${escapeHtml(name)}</b><div class="cells"${role}>${cells.map(cellHtml).join("")}${restHtml(counts, cells)}</div><span class="dim">${countsHtml(counts)}</span></div>`;
}

function cellHtml({ seed, verdict, failure, command, report }: SuiteCell): string {
  const letter = groupLetter(failure ?? 0);
  const words = escapeHtml(
    `Seed ${seed}: ${VERDICT_WORDS[verdict]}${verdict === "failed" ? `, failure ${letter}` : ""}`,
  );
  const attributes = `class="cell ${verdict}" title="${words}"`;
  const mark = verdict === "failed" ? letter : MARKS[verdict];
  const content = `<span aria-hidden="true">${mark}</span><small aria-hidden="true">${escapeHtml(seed)}</small><span class="spoken">${words}</span>`;
  return report === undefined
    ? `<button ${attributes} data-command="${escapeHtml(command)}">${content}</button>`
    : `<a ${attributes} href="${formatHref(report)}">${content}</a>`;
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
