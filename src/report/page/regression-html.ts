// The first screen of a row that has got worse: what has grown and by how much, its chart, and the lines that are blamed.
import { formatNumber } from "../../results/metrics.ts";
import { concludeBlame, type Regression } from "../../results/regression.ts";
import { formatRounded, plural } from "../../text/words.ts";
import { keepUnits } from "../model/keep-units.ts";
import type { ShownCost, ShownRegression } from "../model/shown-regression.ts";
import { commandWordsHtml, escapeHtml } from "./escape.ts";
import { titleHtml } from "./html-parts.ts";
import { HUNKS_STYLE, hunksHtml } from "./hunks-html.ts";
import { CHART_STYLE, regressionChartHtml } from "./regression-chart.ts";

export const REGRESSION_STYLE = `${CHART_STYLE}${HUNKS_STYLE}
.worse .account h2{margin:14px 0 7px}.worse table{margin-top:16px}.worse td{padding-block:3px;overflow-wrap:anywhere}
.worse :is(th+th,td+td){text-align:right;white-space:nowrap;padding-inline:12px 0}.worse td.bad{font-weight:600}
.timings{display:grid;grid-template-columns:auto minmax(0,1fr);gap:2px 14px;margin-top:4px;font-size:12px;color:var(--ink3)}
.timings svg{width:100%;height:16px;overflow:visible;fill:currentColor;fill-opacity:.55}.timings line{stroke:var(--line)}
.timings p{grid-column:2;display:flex;justify-content:space-between}
.broken-rule{border-top:1px solid var(--edge);padding-top:16px;margin-top:18px}.doc .broken-rule h1{font-size:19px;line-height:26px}`;

export function regressionHtml(regression: ShownRegression): string {
  const { headline, test, details, sketch, costs, onBase } = regression;
  // A count of ids has no place on a time axis. The steps of one such id follow instead.
  const hasChart = onBase !== undefined || costs.some(({ unit }) => unit !== "count");
  const timings = costs[0]?.values.length ?? 0;
  const chartNote = hasChart && timings > 1 ? `The chart shows the worst of ${timings} timings.` : "";
  return `<div class="worse">${titleHtml("failed", headline)}
<p class="lede"><b>${escapeHtml(test)}</b> got worse. ${escapeHtml(keepUnits([...details, chartNote].join(" ")))}</p>
${hasChart ? regressionChartHtml(regression, sketch) : ""}
<div class="account"><div>${causeHtml(regression)}</div><div>${costsHtml(costs)}${spreadHtml(regression)}</div></div></div>`;
}

function causeHtml({ blame, updateCommand }: Regression): string {
  const update = `<p class="note">If the change is intended: <code>${commandWordsHtml(updateCommand)}</code></p>`;
  if (blame === undefined)
    return `<h2>Next steps</h2><p class="note">To find the changed line that caused this, run the suite with <code>--base main</code>.</p>${update}`;
  const { hunks, hunkCount, status } = blame;
  const share = `${hunks.length} of ${plural(hunkCount, "hunk")}`;
  const title = { proven: `The cause: ${share}`, partial: `A part of the cause: ${share}`, none: "No cause was found" };
  const conclusion = `<p class="note">${escapeHtml(concludeBlame(blame))}</p>`;
  const account = blame.borrowed === undefined ? hunksHtml(hunks) + conclusion + update : conclusion + hunksHtml(hunks);
  return `<h2>${title[status]}</h2>${account}`;
}

function costsHtml(costs: readonly ShownCost[]): string {
  if (costs.length === 0) return "";
  const hasSeveral = new Set(costs.flatMap(({ work }) => work ?? [])).size > 1;
  const rows = costs.map(({ label, work, before, after }) => {
    const name = escapeHtml(label) + (hasSeveral && work ? ` <span class="dim">${escapeHtml(work)}</span>` : "");
    return `<tr><td>${name}</td><td>${escapeHtml(before)}</td><td class="bad">${escapeHtml(after)}</td></tr>`;
  });
  return `<table><thead><tr><th>cost</th><th>accepted</th><th>now</th></tr></thead><tbody>${rows.join("")}</tbody></table>`;
}

/** One dot for each timing, so that a reader sees whether the change is luck. */
function spreadHtml({ costs: [cost], onBase, blame }: ShownRegression): string {
  if (cost === undefined || cost.values.length < 2) return "";
  const before = onBase?.values ?? cost.accepted;
  const most = Math.max(1, ...before, ...cost.values);
  const draw = (values: readonly number[], classes: string): string => {
    const dots = values
      .toSorted((a, b) => a - b)
      .map((value, i) => `<circle cx="${((100 * value) / most).toFixed(1)}%" cy="${4 + 3 * (i % 4)}" r="3"/>`);
    return `<svg class="${classes}" aria-hidden="true"><line x2="100%" y1="8" y2="8"/>${dots.join("")}</svg>`;
  };
  const names = onBase === undefined ? ["accepted range", "now"] : [escapeHtml(blame?.base ?? ""), "this branch"];
  const axis = `<p><span>0</span><span>${cost.unit === "us" ? formatRounded(most) : formatNumber(most)}</span></p>`;
  return `<p class="note">${escapeHtml(cost.label)} at each of ${cost.values.length} timings</p><div class="timings"><span>${names[0]}</span>${draw(before, "")}<span>${names[1]}</span>${draw(cost.values, "bad")}${axis}</div>`;
}
