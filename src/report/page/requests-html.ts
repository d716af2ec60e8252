// The frames of the request list, the waterfall and the logs. The page's script fills them.
import { formatSeconds } from "../../trace/units.ts";
import { GROUPS, type RequestTable } from "../requests/request-table.ts";
import { formatCount } from "../../trace/words.ts";
import { MONO, SANS } from "./palette.ts";

const NO_SCRIPT = '<noscript><p class="note">This list needs the script of the page.</p></noscript>';

function listHtml(id: string, label: string): string {
  return `<div class="rows" id="${id}" role="listbox" tabindex="0" aria-label="${label}"></div>`;
}

function headHtml(names: readonly string[]): string {
  return `<div class="row head" aria-hidden="true">${names.map((name) => `<span>${name}</span>`).join("")}</div>`;
}

function describeCut(cutAt: number | undefined): string {
  return cutAt === undefined ? "" : ` Those from ${formatSeconds(cutAt)} on are too many for this page.`;
}

/** Empty without requests. */
export function requestsHtml({ requests, spans, cutAt }: RequestTable, isBare: boolean): string {
  const count = requests.first.length;
  if (count === 0) return "";
  const groups = GROUPS.map((name, bit) => {
    const members = Array.from(requests.groups).filter((bits) => (bits >> bit) & 1).length;
    return members === 0
      ? ""
      : `<button type="button" data-group="${1 << bit}" aria-pressed="false">${name} ${formatCount(members)}</button>`;
  });
  const hasSteps = spans.depth.length > count;
  const about = hasSteps ? "Select one to see its queries, calls and printed lines." : "As their callers saw them.";
  const axis = '<i id="fall-from"></i><i id="fall-to"></i>';
  const hint = isBare ? "" : '<p class="note" id="fall-hint">Select a step for its headers, body or rows.</p>';
  return `<section class="sec" id="requests"><header><h2>All requests</h2><p>${about}${describeCut(cutAt)}</p></header>${NO_SCRIPT}
<div class="tools"><input id="request-filter" type="search" autocomplete="off" spellcheck="false" aria-label="Filter the requests" placeholder="Filter by path, query, key, status or file">
<div role="group" aria-label="Groups of requests"><button type="button" data-group="0" aria-pressed="true">all ${formatCount(count)}</button>${groups.join("")}<span id="request-count" role="status"></span></div></div>
<div class="panes"><div class="list">${headHtml(["", "time, s", "request", "node", "answer", "took"])}${listHtml("request-rows", "Requests")}</div>
<div class="fall">${headHtml(["", hasSteps ? "what it did, across services" : "request", "answer", hasSteps ? "issued at" : "", axis])}${listHtml("fall-rows", "Steps of the selected request")}${hint}<pre id="fall-details" tabindex="0" role="region" aria-label="Details of the selected step" hidden></pre></div></div></section>`;
}

/** Empty without printed lines. */
export function logsHtml({ lines, cutAt }: RequestTable): string {
  if (lines.time.length === 0) return "";
  const hasRequests = Array.from(lines.request).some((request) => request >= 0);
  const only = '<button type="button" class="r" id="logs-only" aria-pressed="false">only the selected request</button>';
  return `<section class="sec${hasRequests ? "" : " plain"}" id="logs"><header><h2>Logs</h2><p>All nodes around the cursor, in true order.${describeCut(cutAt)}</p>${hasRequests ? only : ""}</header>${NO_SCRIPT}${listHtml("log-rows", "Printed lines")}</section>`;
}

export const REQUESTS_STYLE = `
.tools,.panes{display:grid;grid-template-columns:min(460px,36%) minmax(0,1fr);gap:8px 32px;align-items:baseline}
.panes{align-items:start;margin-top:10px}
.tools input{width:100%;padding:6px 10px}
.tools div{display:flex;flex-wrap:wrap;gap:2px 18px;font-size:13px;color:var(--ink2)}
.tools button,#logs-only{border:0;padding:3px 0;background:none;font:inherit;color:var(--ink2);cursor:pointer;text-decoration:underline;text-underline-offset:3px;text-decoration-color:var(--rule2)}
#logs-only{font-size:12px}
.tools [aria-pressed=true],#logs-only[aria-pressed=true]{color:var(--ink);font-weight:600;text-decoration:none}
#request-count{margin-left:auto;padding:3px 0}
.rows{position:relative;max-height:336px;overflow:hidden auto;scrollbar-width:thin;scrollbar-gutter:stable;overflow-anchor:none}
.rows:focus-visible,#fall-details:focus-visible{outline:2px solid var(--lead);outline-offset:2px}
.row{display:grid;column-gap:10px;align-items:center;height:24px;font-size:12.5px;line-height:23px;border-bottom:1px solid var(--rule)}
.rows .row{position:absolute;left:0;right:0;cursor:pointer;contain:strict}
.row>*{overflow:hidden;text-overflow:ellipsis;white-space:nowrap}
.row.head{color:var(--ink2);font-size:12px;border-color:var(--rule2);overflow:hidden;scrollbar-width:thin;scrollbar-gutter:stable}
.rows .row:hover{background:var(--panel)}
.rows .row[aria-selected=true]{background:var(--fol)}
.row code,#fall-details{font:11.5px/23px ${MONO}}
.row .soft,.row.printed,.row.file{color:var(--ink2)}
.row .x,.row.x,.row.x .soft{color:var(--badtext);font-weight:600}
.row .mark{justify-self:center;min-width:17px;border-radius:2px;background:var(--ink);color:var(--bg);font:650 11px/17px ${SANS};text-align:center;text-overflow:clip}
.row .mark.n{border-radius:50%;background:var(--bg);color:var(--ink);box-shadow:inset 0 0 0 1.25px var(--ink2)}
.row.x .mark.n{background:var(--badtext);color:var(--bg);box-shadow:none}
.list .row{grid-template-columns:18px 52px minmax(0,1fr) 54px 46px 50px;column-gap:9px}
.list .row>:is(:nth-child(2),:last-child),#logs .row>:nth-child(2){text-align:right}
.fall .row{grid-template-columns:22px minmax(0,1fr) 12% 13% 20%}
.fall .who{display:inline-block;min-width:46px;margin-right:8px;color:var(--ink2)}
.fall .head>:last-child{display:flex;justify-content:space-between}
.fall i{font-style:normal}
.fall .track{position:relative;height:24px;font-size:11px;color:var(--ink2);font-weight:400}
.track i{position:absolute;top:7px;height:10px;min-width:2px;background:var(--msg)}
.track .own{background:var(--ink2)}
.x .track .took,.track .took.failed{background:var(--bad)}
.track .queued{top:11px;height:2px}
.track .locked{top:4px;height:16px;background:var(--leadtint);box-shadow:inset 0 0 0 1px var(--lead)}
.track .dot{top:9px;width:6px;height:6px;margin-left:-3px;rotate:45deg}
.track .label{z-index:1;top:5px;height:auto;line-height:14px;margin:0 3px;padding:0 3px;background:var(--bg);border-radius:2px}
.track:after{content:"";position:absolute;top:0;bottom:0;left:var(--cursor,-9px);border-left:1px solid var(--ink)}
#fall-hint{margin-top:6px;font-size:12px}
#fall-details{margin:8px 0 0;padding:8px 10px;max-height:240px;overflow:auto;line-height:17px;white-space:pre-wrap;overflow-wrap:anywhere;background:var(--panel);border-radius:4px}
#logs .rows{max-height:241px;border-top:1px solid var(--rule2)}
#logs .row{grid-template-columns:22px 56px 72px minmax(0,18%) minmax(0,1fr);border:0}
#logs.plain .row{grid-template-columns:22px 56px 72px 0 minmax(0,1fr)}
#logs .now{grid-template-columns:max-content 1fr!important;column-gap:0}
#logs .now b{margin-left:36px;padding:0 5px;border-radius:2px;background:var(--ink);color:var(--bg);font-size:11.5px;line-height:17px}
#logs .now span{border-top:1px solid var(--ink)}
.whole .cursor{position:absolute;top:0;bottom:24px;border-left:1px solid var(--ink);pointer-events:none}
.aside{margin-top:14px;font-size:13px;color:var(--ink2)}
.aside summary{cursor:pointer}
.aside .card{margin:10px 0 0;color:var(--ink)}
.aside dl.facts{max-width:420px}
.aside ol.story{margin-top:6px;color:var(--ink)}
.aside ol.story a{font-size:13px;padding:2px 0}
.aside ol.story .n{visibility:hidden}
@media (max-width:1100px){.tools,.panes{grid-template-columns:minmax(0,1fr)}.panes{gap:18px}.list .rows{max-height:192px}}
@media (forced-colors:active){.track i{forced-color-adjust:none}.row .mark,.rows .row[aria-selected=true]{outline:1px solid CanvasText;outline-offset:-1px}}
@media print{#requests,#logs,.whole .cursor{display:none}}`;
