// The small chart beside a stall: the successes of one kind of work, with and without the faults.
import type { WorkChart } from "../../trace/cluster-explanation.ts";
import { formatCount, shortSeconds } from "../../trace/words.ts";
import type { FaultWindow } from "../model/model.ts";
import { escapeHtml } from "./escape.ts";

export const WORK_CHART_STYLE = `
#work{display:grid;grid-template-columns:max-content minmax(0,1fr) max-content;gap:4px 10px;align-items:end;font-size:12px;color:var(--ink2)}
#work svg{display:block;width:100%;height:24px;border-bottom:1px solid var(--edge);fill:var(--ok)}#work rect{fill:var(--fault);opacity:.55}
#work b{text-align:right;color:var(--ink)}#work .ends{grid-column:2;display:flex;justify-content:space-between;color:var(--ink3)}
h2.work{overflow-wrap:anywhere}`;

export function workChartHtml({ label, until, counts, control }: WorkChart, faults: readonly FaultWindow[]): string {
  const most = Math.max(1, ...counts, ...control);
  const x = (time: number): number => (counts.length * time) / until;
  const tints = faults.map(
    ({ from, to }) => `<rect x="${x(from).toFixed(2)}" width="${Math.max(0.3, x(to - from)).toFixed(2)}" height="1"/>`,
  );
  const row = (name: string, values: readonly number[], back: string): string => {
    const bars = values.map((count, i) =>
      count === 0 ? "" : `M${i} 1v-${Math.max(0.1, count / most).toFixed(2)}h.7V1z`,
    );
    const total = formatCount(values.reduce((sum, count) => sum + count, 0));
    return `<span>${name}</span><svg viewBox="0 0 ${counts.length} 1" preserveAspectRatio="none" aria-hidden="true">${back}<path d="${bars.join("")}"/></svg><b>${total}</b>`;
  };
  const early = control.length < counts.length ? `<span>without faults it ends sooner</span>` : "";
  return `<h2 class="work">Successes of ${escapeHtml(label)}</h2><div id="work">${row("This run", counts, tints.join(""))}${row("Without faults", control, "")}<span class="ends"><span>0</span>${early}<span>${shortSeconds(until)}</span></span></div>`;
}
