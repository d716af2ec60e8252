// The sections of a page that say which incidents a service survives, what each costs, and which have changed.
import { createCatalog } from "../../catalog/catalog.ts";
import { escapeHtml, formatHref, sentenceHtml } from "../page/escape.ts";
import { chartHtml } from "./chart-html.ts";
import {
  countAll,
  chooseColumns,
  formatOtherRows,
  listChangedRows,
  listFailedRules,
  WORK_COLUMN,
  type ChangedRow,
  type IncidentTable,
  type OtherTiming,
  type RowChange,
  type SuiteIncident,
  type SuiteModel,
  type SuiteScenario,
  type RunLink,
} from "./suite-model.ts";
import { commandHtml, filterAttributes, iconHtml } from "./suite-parts.ts";
import { concludeBlame, describeBlame } from "../../results/regression.ts";
import {
  commandAttributes,
  detailAttributes,
  tableHtml,
  type LegendEntry,
  type RowDetail,
  type TableRow,
} from "./table-html.ts";
import { listColumnMeanings } from "./table-legend.ts";
import { listWords, plural, sentence } from "../../text/words.ts";
import { hunksHtml } from "../page/hunks-html.ts";
import { formatSeconds } from "../../text/units.ts";
import { INCIDENT_COUNTS } from "../../results/metrics.ts";

/** The icon of each state, and the filters that show it. */
const STATES = {
  passed: { icon: "passed", filters: ["passed"] },
  failed: { icon: "failed", filters: ["failed"] },
  known: { icon: "known", filters: ["known"] },
  warned: { icon: "known", filters: ["passed", "warned"] },
  inconclusive: { icon: "inconclusive", filters: ["inconclusive"] },
  untested: { icon: "untested", filters: ["untested"] },
} as const;

const PLAIN_COLUMNS_MAX = 5;
const DENSE_COLUMNS_MAX = 8;

const ALONE =
  "The command repeats this timing without comparing it, so it can pass. Compare its costs with the figures above.";

const CHART_KEYS = `<span class="swatches"><i class="served"></i>served<i class="lost"></i>failed<i class="span"></i>fault</span>`;

export function listChanges({ scenarios }: SuiteModel): ChangedRow[] {
  return listChangedRows(scenarios.flatMap(({ incidents }) => incidents?.rows ?? []));
}

export function changesHtml(model: SuiteModel, isBare: boolean): string {
  const cards = listChanges(model).map(({ state, change, reason, chart, run, timing }) => {
    const { icon, filters } = STATES[state];
    const details = change.details.filter((text) => !isBare || (text !== reason && !/: |, such as /.test(text)));
    const items = details.map((text) => `<li>${escapeHtml(text).replace(/(?<=→ ).*/, "<b>$&</b>")}</li>`).join("");
    const actions =
      run === undefined || state !== "failed"
        ? ""
        : `<div class="row wrap">${timelineHtml(run, "btn main")}${commandHtml(formatOpenCommand(run), run)}</div>${change.growth === undefined ? "" : `<p class="dim">${ALONE}</p>`}`;
    return `<article class="card change ${state}" ${filterAttributes([change.title, ...details], filters)}><div><h3 class="row">${iconHtml(icon)}${escapeHtml(change.title)}</h3>${items && `<ul>${items}</ul>`}${isBare ? "" : causeHtml(change)}${actions}</div>${state === "failed" ? growthHtml(change) || chartHtml(chart, timing) : ""}</article>`;
  });
  return cards.length === 0
    ? ""
    : `<section data-group><h2>Changes <span class="dim">against the accepted results</span></h2>${cards.join("")}</section>`;
}

function causeHtml({ cause }: RowChange): string {
  const { blame, others = [] } = cause ?? {};
  const [summary, ...lines] = formatOtherRows(others).map(escapeHtml);
  return [
    blame?.hunks[0] ? `<b>${escapeHtml(sentence(describeBlame(blame)))}</b><div>${hunksHtml(blame.hunks)}</div>` : "",
    blame ? `<p class="cause">${escapeHtml(concludeBlame(blame))}</p>` : "",
    summary ? `<div class="cause">${summary}<ul class="others"><li>${lines.join("</li><li>")}</li></ul></div>` : "",
  ].join("");
}

/** The chart of a row shows its requests, which a cost such as a lock's handover may not touch at all. */
function growthHtml({ growth }: RowChange): string {
  if (growth === undefined) return "";
  const bar = (name: string, share: number): string =>
    `<span>${name}</span><i class="${name}" style="width:${(100 * share).toFixed(1)}%"></i>`;
  return `<div class="growth" aria-hidden="true"><b>${escapeHtml(growth.metric)}</b>${bar("accepted", growth.acceptedShare)}${bar("now", 1)}</div>`;
}

export function incidentsHtml(model: SuiteModel, isBare: boolean): string {
  return model.scenarios
    .map((scenario, index) =>
      scenario.incidents ? scenarioHtml({ ...scenario, incidents: scenario.incidents, index }, model, isBare) : "",
    )
    .join("");
}

function scenarioHtml(
  { name, counts, incidents, index }: SuiteScenario & { readonly incidents: IncidentTable; readonly index: number },
  { scenarios, kind, systems = [] }: SuiteModel,
  isBare: boolean,
): string {
  const { rows, summary, runs = 0, untried = [], notes, notices = [] } = incidents;
  const { columns: chosen, zeros, work } = chooseColumns(rows);
  const columns = chosen.filter((column) => !isBare || column !== WORK_COLUMN);
  const hasCharts = rows.some(({ chart }) => chart !== undefined);
  const chartTitle = kind === "suite" ? "Worst timing" : "Outage";
  const failed = rows.filter(({ state }) => state === "failed");
  const byTarget = Map.groupBy(
    rows.filter((row) => !failed.includes(row)),
    ({ target }) => target,
  );
  // A remedy stands under the first row that has it.
  const advised = new Set<string>();
  const withNewAdvice = (row: SuiteIncident): SuiteIncident => {
    const advice = row.advice?.filter((text) => !advised.has(text));
    for (const text of advice ?? []) advised.add(text);
    return { ...row, advice };
  };
  const count = (filter: string): number =>
    rows.filter(({ state }) => STATES[state].filters.some((own) => own === filter)).length;
  const options = { name, columns, hasCharts, isBare };
  let rowCount = 0;
  const describe = (row: SuiteIncident): TableRow => describeRow(row, { ...options, id: `r${index}-${rowCount++}` });
  const tried = [...(failed.length === 0 ? [] : [["Failed", failed] as const]), ...byTarget].map(([target, own]) => ({
    label: target || "whole system",
    rows: own.map((row) => describe(withNewAdvice(row))),
  }));
  const skipped = [...Map.groupBy(untried, ({ reason = "" }) => reason)].map(([reason, own]) => ({
    label: isBare ? "Not tried" : `Not tried: ${reason}`,
    rows: own.map((row) => describe({ ...row, reason: undefined })),
  }));
  const table = tableHtml({
    title: scenarios.length > 1 || kind === "suite" ? `Incidents of ${name}` : "Incidents",
    summary: runs === 0 ? summary : `${summary}; they share ${runs} of the ${plural(countAll(counts), "run")}`,
    counts: {
      passed: count("passed"),
      failed: count("failed"),
      inconclusive: count("inconclusive"),
      warned: count("warned"),
      known: count("known"),
      untested: count("untested") + untried.length,
    },
    noticesHtml: isBare ? "" : notices.map(noteHtml).join(""),
    layout: `incidents${chooseLayout(columns.length)}`,
    columnsHtml: ["Incident", "Verdict", ...(hasCharts ? [chartTitle] : []), ...columns, "Timeline"].map(escapeHtml),
    groups: [...tried, ...skipped],
    legend: [
      ...(zeros.length === 0 ? [] : [["0 in every row", listWords(zeros)] as const]),
      ...(work === undefined || isBare ? [] : [["affected work", work] as const]),
      ...listLegend(rows, options),
    ],
  });
  // The part "What was tested" has these sentences. A note may join two of them.
  const told = systems
    .filter((system) => system.name === name)
    .flatMap(({ facts, gaps, storms = [] }) => [facts, gaps, storms].flat());
  const others = notes.filter((note) => !told.some((text) => note.startsWith(text)));
  return table + others.map((note) => noteHtml(isBare ? note.replace(/^(.*?): .*/, "$1.") : note)).join("");
}

function listLegend(rows: readonly SuiteIncident[], { columns, hasCharts }: TableOptions): LegendEntry[] {
  const entries = listColumnMeanings(rows, columns).map(([term, meaning]): LegendEntry => [escapeHtml(term), meaning]);
  for (const column of columns) {
    const title = entries.some(([term]) => term === escapeHtml(column))
      ? undefined
      : createCatalog().names.metrics?.get(column)?.title;
    if (title !== undefined) entries.push([escapeHtml(column), title.charAt(0).toLowerCase() + title.slice(1)]);
  }
  if (rows.some(({ isExpensive }) => isExpensive === true))
    entries.push(["expensive", "one of the three rows that cost most"]);
  if (columns.includes(WORK_COLUMN)) entries.push([WORK_COLUMN, "the work that decided these costs"]);
  if (rows.some(({ timing, metrics }) => timing !== undefined && Object.keys(metrics).length > 0))
    entries.push(['<span class="figure">a figure</span>', "the highest of all timings; choose it to get to its run"]);
  if (rows.some(({ otherTimings }) => otherTimings !== undefined))
    entries.push(["<sup>#2</sup>", "the figure is from timing 2, and not from the timing of the row's chart"]);
  if (hasCharts) entries.push([CHART_KEYS, "the work of one timing, in the time around its faults"]);
  if (rows.some(({ run }) => run !== undefined && run.report === undefined))
    entries.push(["Show command", "the row has no timeline yet; its command writes and opens one"]);
  return entries;
}

/** More columns than those of an outage need a denser table, and those of further metrics may not fit one at all. */
function chooseLayout(columnCount: number): string {
  if (columnCount > DENSE_COLUMNS_MAX) return " cards";
  return columnCount > PLAIN_COLUMNS_MAX ? " dense" : "";
}

function noteHtml(note: string): string {
  const [sentence = "", ...code] = note.split("\n");
  return `<p class="remark">${sentenceHtml(sentence)}</p>${code.length === 0 ? "" : `<pre class="cmd"><code>${escapeHtml(code.join("\n"))}</code></pre>`}`;
}

interface TableOptions {
  readonly name: string;
  readonly columns: readonly string[];
  readonly hasCharts: boolean;
  readonly isBare: boolean;
}

interface RowOptions extends TableOptions {
  /** Unique in the page. */
  readonly id: string;
}

function describeRow(row: SuiteIncident, options: RowOptions): TableRow {
  const { name, columns, hasCharts, isBare } = options;
  const { title, state, verdictText, metrics, chart, run, timing, otherTimings = [], sameFailure } = row;
  const { icon, filters } = STATES[state];
  const reason = isBare ? "" : (row.reason ?? "");
  // A reason may quote the program, whose backticks are its own.
  const rules = listFailedRules(row.failures);
  const unnamed = rules.filter((rule) => !reason.includes(rule));
  const remarks = [
    [unnamed.map((rule) => `<code>${escapeHtml(rule)}</code>`).join(", "), escapeHtml(reason)]
      .filter(Boolean)
      .join(": "),
    sameFailureHtml(sameFailure),
    escapeHtml(describeShrunk(row, isBare)),
    ...(row.advice ?? []).map(sentenceHtml),
  ].filter((text) => text !== "");
  const cells = [
    `<span class="row">${iconHtml(icon)}<span>${withWholeTimes(escapeHtml(title))}${row.isExpensive === true ? ' <span class="tag">expensive</span>' : ""}</span></span>`,
    state === "failed" ? `<b class="bad">${escapeHtml(verdictText)}</b>` : escapeHtml(verdictText),
    ...(hasCharts ? [chartHtml(chart, timing)] : []),
    ...columns.map((column) =>
      costHtml(column, metrics[column], (text) => figureHtml(text, column, { ...row, ...options })),
    ),
    run === undefined
      ? ""
      : timelineHtml(run, "btn") || `<button class="btn" ${showRunAttributes(row, run)}>Show command</button>`,
  ];
  const texts = [name, row.target, title, verdictText, reason, ...rules];
  const details = otherTimings.map((other) => describeTiming(other, options));
  return { cellsHtml: cells, remarksHtml: remarks, details, verdicts: filters, texts };
}

function describeShrunk({ shrunk, reason }: SuiteIncident, isBare: boolean): string {
  if (shrunk === undefined) return "";
  const own = isBare || shrunk.reason === undefined || shrunk.reason === reason ? "" : `: ${shrunk.reason}`;
  return `${sentence(`Its timeline is that of the shrunk run, which fails at ${formatSeconds(shrunk.failedAt)}${own}`)} ${shrunk.summary}`;
}

function costHtml(column: string, text = "", wrap = (html: string): string => html): string {
  if (text === "") return "";
  const html = withWholeTimes(escapeHtml(text));
  const label = `data-label="${escapeHtml(column)}"`;
  if (column === WORK_COLUMN) return `<span class="cost work" ${label}>${html}</span>`;
  // If the highest value is 0, every timing has it.
  return /[1-9]/.test(text)
    ? `<span class="cost" ${label}>${wrap(html)}</span>`
    : `<span class="cost dim" ${label}>${html}</span>`;
}

/** A figure leads to its run: to the row's timeline if that shows it, and otherwise to a command. */
function figureHtml(html: string, column: string, row: SuiteIncident & Pick<RowOptions, "id">): string {
  const { run, otherTimings = [], id, shrunk } = row;
  const timings = otherTimings.flatMap(({ timing, columns }) => (columns.includes(column) ? timing : []));
  if (timings.length > 0) {
    const label = `${timings.length > 1 ? "The sum of the timings" : "From timing"} ${listWords(timings.map(String))}`;
    const ids = timings.map((timing) => `${id}-${timing}`);
    return `<button class="figure" ${detailAttributes(ids, label)} data-timing="#${timings.join("+")}">${html}</button>`;
  }
  if (run === undefined) return html;
  const isOnTimeline = shrunk === undefined && Object.values(INCIDENT_COUNTS).every(({ label }) => label !== column);
  return run.report === undefined || !isOnTimeline
    ? `<button class="figure" ${showRunAttributes(row, run)}>${html}</button>`
    : `<a class="figure" href="${formatHref(run.report)}" title="Open the timeline of this figure">${html}</a>`;
}

function describeTiming({ timing, metrics, chart, run }: OtherTiming, options: RowOptions): RowDetail {
  const { id, columns, hasCharts } = options;
  const cells = [
    `Timing ${timing}`,
    "",
    ...(hasCharts ? [chartHtml(chart, timing)] : []),
    ...columns.map((column) => costHtml(column, metrics[column])),
    "",
  ];
  return { id: `${id}-${timing}`, cellsHtml: cells, command: formatOpenCommand(run) };
}

/** Keeps a number and its unit on one line. */
function withWholeTimes(html: string): string {
  return html.replace(/(?:≥ )?\b[\d.]+ (?:s|min|h)\b/g, '<span class="unit">$&</span>');
}

function sameFailureHtml(earlier: SuiteIncident["sameFailure"]): string {
  if (earlier?.report === undefined) return "";
  return `The same failure is in <a href="${formatHref(earlier.report)}">the timeline of “${escapeHtml(earlier.title)}”</a>.`;
}

function timelineHtml({ report }: RunLink, classes: string): string {
  return report === undefined
    ? ""
    : `<a class="${classes}" href="${formatHref(report)}">Open timeline${iconHtml("next")}</a>`;
}

function showRunAttributes({ title, timing }: SuiteIncident, run: RunLink): string {
  return commandAttributes(
    formatOpenCommand(run),
    `To see ${timing === undefined ? "" : `timing ${timing} of `}“${title}”:`,
  );
}

function formatOpenCommand({ command }: RunLink): string {
  return command.includes(" --seed ") ? `${command} --open` : command;
}
