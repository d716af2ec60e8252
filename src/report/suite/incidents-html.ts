// The sections of a page that say which incidents a service survives, what each costs, and which have changed.
import { groupBy } from "../../data/maps.ts";
import { escapeHtml, sentenceHtml } from "../page/escape.ts";
import { chartHtml } from "./chart-html.ts";
import {
  formatOtherRows,
  listChangedRows,
  listMetricColumns,
  WORK_COLUMN,
  type ChangedRow,
  type RowChange,
  type SuiteIncident,
  type SuiteModel,
  type RunLink,
} from "./suite-model.ts";
import { commandHtml, filterAttributes, formatHref, iconHtml } from "./suite-parts.ts";
import { concludeBlame, describeBlame } from "../../results/regression.ts";
import { sentence } from "../../text/words.ts";
import { hunksHtml } from "../page/hunks-html.ts";

/** The icon of each state, and the filters that show it. */
const STATES = {
  passed: { icon: "passed", filters: ["passed"] },
  failed: { icon: "failed", filters: ["failed"] },
  known: { icon: "known", filters: ["passed", "warned"] },
  warned: { icon: "known", filters: ["passed", "warned"] },
  inconclusive: { icon: "inconclusive", filters: ["inconclusive"] },
  untested: { icon: "untested", filters: ["untested"] },
} as const;

const PLAIN_COLUMNS_MAX = 5;
const DENSE_COLUMNS_MAX = 8;

const LEGEND = `<span class="legend dim end"><i class="served"></i>served<i class="lost"></i>failed<i class="span"></i>fault</span>`;

export function listChanges({ scenarios }: SuiteModel): ChangedRow[] {
  return listChangedRows(scenarios.flatMap(({ incidents }) => incidents?.rows ?? []));
}

export function changesHtml(model: SuiteModel, isBare: boolean): string {
  const cards = listChanges(model).map(({ state, change, reason, chart, run }) => {
    const { icon, filters } = STATES[state];
    const details = change.details.filter((text) => !isBare || (text !== reason && !/: |, such as /.test(text)));
    const items = details.map((text) => `<li>${escapeHtml(text).replace(/(?<=→ ).*/, "<b>$&</b>")}</li>`).join("");
    const actions =
      run === undefined || state !== "failed"
        ? ""
        : `<div class="row wrap">${timelineHtml(run, "btn main")}${openCommandHtml(run)}</div>`;
    return `<article class="card change ${state}" ${filterAttributes(filters, [change.title, ...details])}><div><h3 class="row">${iconHtml(icon)}${escapeHtml(change.title)}</h3>${items && `<ul>${items}</ul>`}${isBare ? "" : causeHtml(change)}${actions}</div>${state === "failed" ? growthHtml(change) || chartHtml(chart) : ""}</article>`;
  });
  return cards.length === 0
    ? ""
    : `<h2>Changes <span class="dim">against the accepted results</span></h2>${cards.join("")}`;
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

export function incidentsHtml({ scenarios, kind }: SuiteModel, isBare: boolean): string {
  const sections = scenarios.map(({ name, incidents }) => {
    if (incidents === undefined) return "";
    const { rows, summary, notes, notices = [] } = incidents;
    const title = scenarios.length > 1 || kind === "suite" ? `Incidents of ${escapeHtml(name)}` : "Incidents";
    const columns = listMetricColumns(rows).filter((column) => !isBare || column !== WORK_COLUMN);
    const hasCharts = rows.some(({ chart }) => chart !== undefined);
    const titles = [
      "Incident",
      "Verdict",
      ...(hasCharts ? [kind === "suite" ? "Worst timing" : "Outage"] : []),
      ...columns,
      "Timeline",
    ];
    const head = titles.map((column) => `<th scope="col">${escapeHtml(column)}</th>`).join("");
    const failed = rows.filter(({ state }) => state === "failed");
    const byTarget = groupBy(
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
    const groups = [...(failed.length === 0 ? [] : [["Failed", failed] as const]), ...byTarget].map(
      ([target, own], _, { length }) => {
        const filter = filterAttributes(
          own.flatMap(({ state }) => STATES[state].filters),
          [name, ...own.map((row) => row.title)],
        );
        const label = `<tr ${filter}><th colspan="${titles.length}" scope="rowgroup">${escapeHtml(target || "other")}</th></tr>`;
        return `<tbody>${length > 1 ? label : ""}${own.map((row) => rowHtml(withNewAdvice(row), { name, columns, hasCharts, isBare })).join("")}</tbody>`;
      },
    );
    const table = `<div class="card incidents${chooseLayout(columns.length)}" tabindex="0" role="region" aria-label="${title}"><table><thead><tr>${head}</tr></thead>${groups.join("")}</table></div>`;
    const remarks = notes.map((note) => noteHtml(isBare ? note.replace(/^(.*?): .*/, "$1.") : note)).join("");
    return `<h2 class="row wrap">${title} <span class="dim">${escapeHtml(summary)}</span>${hasCharts ? LEGEND : ""}</h2>${isBare ? "" : notices.map(noteHtml).join("")}${rows.length === 0 ? "" : table}${remarks}`;
  });
  return sections.join("");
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

interface RowOptions {
  readonly name: string;
  readonly columns: readonly string[];
  readonly hasCharts: boolean;
  readonly isBare: boolean;
}

function rowHtml(row: SuiteIncident, { name, columns, hasCharts, isBare }: RowOptions): string {
  const { title, state, verdictText, metrics, chart, run, sameFailure } = row;
  const { icon, filters } = STATES[state];
  const reason = isBare ? "" : (row.reason ?? "");
  // A reason may quote the program, whose backticks are its own.
  const remarks = [escapeHtml(reason), sameFailureHtml(sameFailure), ...(row.advice ?? []).map(sentenceHtml)].filter(
    (text) => text !== "",
  );
  const cells = [
    `<span class="row">${iconHtml(icon)}<span>${withWholeTimes(escapeHtml(title))}${row.isExpensive === true ? ' <span class="tag">expensive</span>' : ""}</span></span>`,
    state === "failed" ? `<b class="bad">${verdictText}</b>` : verdictText,
    ...(hasCharts ? [chartHtml(chart)] : []),
    ...columns.map((column) => {
      const text = escapeHtml(metrics[column] ?? "");
      const classes = column === WORK_COLUMN ? "cost work" : "cost";
      return text === ""
        ? ""
        : `<span class="${classes}" data-label="${escapeHtml(column)}">${withWholeTimes(text)}</span>`;
    }),
    run === undefined
      ? ""
      : `<div class="row">${timelineHtml(run, "btn")}${openCommandHtml(run, run.report === undefined ? "Copy command" : "")}</div>`,
  ];
  const filter = filterAttributes(filters, [name, title, reason]);
  const below = remarks.map((text) => `<small>${text}</small>`).join("");
  return `<tr ${filter}>${cells.map((cell) => `<td>${cell}</td>`).join("")}</tr>${below && `<tr class="remarks" ${filter}><td colspan="${cells.length}">${below}</td></tr>`}`;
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

function openCommandHtml({ command }: RunLink, label?: string): string {
  return commandHtml(command.includes(" --seed ") ? `${command} --open` : command, label);
}
