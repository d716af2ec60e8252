// The values that differ between a run of two requests at once and the runs of their orders.
import type { ComparedRow, OutcomeComparison } from "../../results/comparison.ts";
import { escapeHtml } from "./escape.ts";

export const COMPARISON_STYLE = `
.outcomes{margin-top:16px;font-size:13px;overflow-x:auto}
.outcomes table{width:auto;min-width:min(100%,560px)}
.outcomes th,.outcomes td{padding:3px 22px 3px 0;text-align:left;vertical-align:top;line-height:18px;border-color:var(--line)}
.outcomes thead th{color:var(--ink2);white-space:nowrap}
.outcomes tbody th{font-size:13px;font-weight:400;color:var(--ink);text-transform:none;letter-spacing:0}
.outcomes tbody td{font:12px/18px var(--mono);overflow-wrap:anywhere}
.outcomes td.x{color:var(--bad);font-weight:700}
.outcomes td.was{color:var(--ink2);padding-right:0}
.outcomes p{margin:6px 0 0;color:var(--ink2)}
.outcomes code{font:12px var(--mono);color:var(--ink)}`;

/** @param namesRequests  True if nothing else on the page says what A and B are. */
export function comparisonHtml(
  { headings, rows, requests, silencer }: OutcomeComparison,
  namesRequests: boolean,
): string {
  const named = requests.map(({ letter, text }) => `<p><b>${letter}</b> <code>${escapeHtml(text)}</code></p>`);
  const head = headings.map((heading) => `<th scope="col">${escapeHtml(heading)}</th>`).join("");
  return `<div class="outcomes">${namesRequests ? named.join("") : ""}<table aria-label="The values that differ"><thead><tr><td></td>${head}<td></td></tr></thead>
<tbody>${rows.map(rowHtml).join("\n")}</tbody></table>
<p>If this is intended, write under <code>checks</code>: <code>${escapeHtml(silencer)}</code></p></div>`;
}

function rowHtml({ label, values: [own = "", ...others], remark }: ComparedRow): string {
  const cells = others.map((value) => `<td>${escapeHtml(value)}</td>`).join("");
  return `<tr><th scope="row">${escapeHtml(label)}</th><td${others.includes(own) ? "" : ' class="x"'}>${escapeHtml(own)}</td>${cells}<td class="was">${escapeHtml(remark)}</td></tr>`;
}
