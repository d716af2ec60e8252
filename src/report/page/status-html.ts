// The sections of a summary that quote the nodes themselves: the output of `status`, and the stack of a process that failed.
import { describeCommonLines, listStatusLines, type GroupStatus } from "../../results/node-status.ts";
import { formatSeconds } from "../../text/units.ts";
import { escapeHtml } from "./escape.ts";

export const STATUS_STYLE = `
.outputs{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(280px,100%),1fr));gap:10px}
.outputs>div{min-width:0;padding:8px 10px;border-radius:6px;background:var(--panel);font-size:12px}
.outputs code{display:block;margin-top:3px;font-size:11.5px;white-space:pre-wrap;overflow-wrap:anywhere}`;

export function statusHtml(status: GroupStatus): string {
  const { group, time, command, rows } = status;
  const cards = rows.map(
    (row) => `<div><b>${escapeHtml(row.nodes.join(", "))}</b>${linesHtml(listStatusLines(row, status))}</div>`,
  );
  const common = describeCommonLines(status);
  const note = common === undefined ? "" : `<p class="note">${common}</p>`;
  return `<section class="sec node-status"><header><h2>Status of ${escapeHtml(group)} at ${formatSeconds(time)}</h2><p><code>${escapeHtml(command)}</code></p></header><div class="outputs">${cards.join("")}</div>${note}</section>`;
}

export function stackHtml(frames: readonly string[]): string {
  if (frames.length === 0) return "";
  return `<section class="sec"><header><h2>Stack</h2></header><div class="outputs"><div>${linesHtml(frames)}</div></div></section>`;
}

function linesHtml(lines: readonly string[]): string {
  return lines.map((line) => `<code>${escapeHtml(line)}</code>`).join("");
}
