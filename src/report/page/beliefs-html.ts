// The variables of the nodes at the failure, and the changes that led there.
import type { Beliefs } from "../../results/run-account.ts";
import { formatSeconds } from "../../text/units.ts";
import type { ReportModel } from "../model/model.ts";
import { findSentence } from "../model/state-at.ts";
import { escapeHtml, hrefOf } from "./escape.ts";

export const BELIEFS_STYLE = `
.account #beliefs{margin-top:20px}#beliefs .both{display:flex;flex-wrap:wrap;align-items:flex-start;gap:12px 40px}#beliefs .wide{max-width:100%;overflow-x:auto}#beliefs table{width:auto;font-size:13px}
#beliefs :is(th,td){padding:4px 18px 4px 0;white-space:nowrap}#beliefs mark{padding:1px 4px;border-radius:3px;background:var(--fault);color:var(--on-fault);font-weight:700}
#beliefs ol{flex:1 1 380px;min-width:0;margin:0;padding:0;list-style:none;font-size:13px}#beliefs li a{display:grid;grid-template-columns:62px minmax(0,1fr);gap:12px;padding:4px 0;border-top:1px solid var(--line);overflow-wrap:anywhere}
#beliefs li a:hover{background:var(--panel)}#beliefs time{color:var(--ink3);text-align:right;white-space:nowrap}`;

export function beliefsHtml(beliefs: Beliefs | undefined, model: ReportModel): string {
  if (beliefs === undefined) return "";
  const { time, nodes, rows, changes = [] } = beliefs;
  const head = nodes.map((node) => `<th>${escapeHtml(node)}</th>`).join("");
  const body = rows.map(({ name, values, odd }) => {
    const cells = values.map((value, i) => {
      const code = `<code>${escapeHtml(value)}</code>`;
      return `<td>${odd.includes(nodes[i] ?? "") ? `<mark>${code}</mark>` : code}</td>`;
    });
    return `<tr><th><code>${escapeHtml(name)}</code></th>${cells.join("")}</tr>`;
  });
  const items = changes.map((change) => {
    const { time: at, text, place } = change;
    const line = place === undefined ? "" : ` <b>${escapeHtml(`${place.file}:${place.line}`)}</b>`;
    return `<li><a href="${hrefOf(change, findSentence(model, change))}"><time>${formatSeconds(at)}</time><span>${escapeHtml(text)}${line}</span></a></li>`;
  });
  const link = model.variables
    ? `<p><a class="link" href="#t=${time}&amp;tab=variables&amp;pane=events">All variables</a></p>`
    : "";
  const title = rows.length === 0 ? "What the code did" : `What the nodes believed at ${formatSeconds(time)}`;
  const table = `<div class="wide" tabindex="0"><table><thead><tr><th>Variable</th>${head}</tr></thead><tbody>${body.join("")}</tbody></table></div>`;
  return `<section class="sec" id="beliefs"><header><h2>${title}</h2>${link}</header>
<div class="both">${rows.length === 0 ? "" : table}<ol>${items.join("")}</ol></div></section>`;
}
