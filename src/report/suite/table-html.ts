// The table of a suite, a sweep or a search: a heading, filters with the table's own counts, rows, and a legend.
//
// The page's script reads three attributes. `data-text` and `data-verdicts` say which filters show an element, and an element with
// `data-group` is hidden with the last of those inside it.
import { formatCount } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import { countAll, type VerdictCounts } from "./suite-model.ts";
import { commandHtml, filterAttributes } from "./suite-parts.ts";

export interface Table {
  readonly title: string;
  /** A few words after the title. */
  readonly summary: string;
  /** Of what the filters choose among: its rows, or the runs in them. */
  readonly counts: VerdictCounts & { readonly known?: number; readonly untested?: number };
  /** Sentences above the rows, as HTML. */
  readonly noticesHtml?: string;
  /** The classes that lay out its rows. */
  readonly layout: string;
  readonly columnsHtml: readonly string[];
  /** The label is left out for the only group. */
  readonly groups: readonly { readonly label: string; readonly rows: readonly TableRow[] }[];
  readonly legend: readonly LegendEntry[];
}

export interface TableRow {
  readonly cellsHtml: readonly string[];
  /** Lines under the cells. */
  readonly remarksHtml?: readonly string[];
  /** Further lines in the same columns, which a button shows by `aria-controls`. */
  readonly details?: readonly RowDetail[];
  /** The filters that show it. */
  readonly verdicts: readonly string[];
  /** The texts in which the field of the page searches. */
  readonly texts: readonly string[];
}

export interface RowDetail {
  readonly id: string;
  readonly cellsHtml: readonly string[];
  readonly command: string;
}

export type LegendEntry = readonly [termHtml: string, meaning: string];

export function tableHtml(table: Table): string {
  const { summary, counts, noticesHtml = "", layout, columnsHtml, groups, legend } = table;
  const title = escapeHtml(table.title);
  const heading = `<h2>${title} <span class="dim">${escapeHtml(summary)}</span></h2>`;
  if (groups.length === 0) return heading + noticesHtml;
  const span = `colspan="${columnsHtml.length}"`;
  const bodies = groups.map(({ label, rows }) => {
    const head = groups.length > 1 ? `<tr><th ${span} scope="rowgroup">${escapeHtml(label)}</th></tr>` : "";
    return `<tbody data-group>${head}${rows.map((row) => rowHtml(row, span)).join("\n")}</tbody>`;
  });
  const head = columnsHtml.map((column) => `<th scope="col">${column}</th>`).join("");
  const picked = `<tr class="picked remarks" hidden><td ${span}><div class="row wrap"><b role="status"></b>${commandHtml("")}</div></td></tr>`;
  const keys = legend.map(([term, meaning]) => `<div><dt>${term}</dt><dd>${escapeHtml(meaning)}</dd></div>`);
  return `<section class="table"><div class="row wrap">${heading}${filtersHtml(counts, title)}</div>${noticesHtml}
<div data-group><div class="card ${layout}" tabindex="0" role="region" aria-label="${title}"><table><thead><tr>${head}</tr></thead>${bodies.join("")}<tfoot>${picked}</tfoot></table></div>
<dl class="legend">${keys.join("")}</dl></div><p class="no-match dim" role="status"></p></section>`;
}

function rowHtml({ cellsHtml, remarksHtml = [], details = [], verdicts, texts }: TableRow, span: string): string {
  const filter = filterAttributes(texts, verdicts);
  const remarks = remarksHtml.map((text) => `<small>${text}</small>`).join("");
  const joinCells = (cells: readonly string[]): string => cells.map((cell) => `<td>${cell}</td>`).join("");
  const hidden = details.map(
    ({ id, cellsHtml: cells, command }) =>
      `<tr class="detail" id="${id}" hidden>${joinCells(cells)}</tr><tr class="detail remarks" id="${id}-command" hidden><td ${span}>${commandHtml(command)}</td></tr>`,
  );
  return `<tr ${filter}>${joinCells(cellsHtml)}</tr>${hidden.join("")}${remarks && `<tr class="remarks" ${filter}><td ${span}>${remarks}</td></tr>`}`;
}

/** The buttons of all tables set the one filter of the page. */
function filtersHtml(counts: Table["counts"], title: string): string {
  const { failed, inconclusive, passed, warned, known = 0, untested = 0 } = counts;
  const button = (verdict: string, label: string, count: number): string =>
    `<button class="btn" data-filter="${verdict}" aria-pressed="${verdict === ""}">${label} <b class="${count > 0 ? verdict : ""}">${formatCount(count)}</b></button>`;
  const buttons = [
    button("", "All", countAll(counts) + known + untested),
    button("failed", "Failed", failed),
    button("inconclusive", "Inconclusive", inconclusive),
    button("passed", "Passed", passed),
    known === 0 ? "" : button("known", "Accepted", known),
    untested === 0 ? "" : button("untested", "Untested", untested),
    warned === 0 ? "" : button("warned", "Warnings", warned),
  ];
  return `<div class="set end" role="group" aria-label="${title}: filter by verdict">${buttons.join("")}</div>`;
}

/** A button that shows a command under its row. */
export function commandAttributes(command: string, label: string): string {
  return `data-command="${escapeHtml(command)}" title="${escapeHtml(label)}" aria-expanded="false"`;
}

/** A button that shows some details of its row. */
export function detailAttributes(ids: readonly string[], label: string): string {
  const controlled = ids.flatMap((id) => [id, `${id}-command`]).join(" ");
  return `aria-controls="${controlled}" title="${escapeHtml(label)}" aria-expanded="false"`;
}
