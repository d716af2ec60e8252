// Blamed hunks, for the page of a run and that of a suite.
import type { ShownHunk } from "../../results/regression.ts";
import { escapeHtml } from "./escape.ts";

export const HUNKS_STYLE = `
.hunk{border:1px solid var(--edge);border-radius:6px;overflow:hidden;font:12px/20px var(--mono)}.hunk+.hunk{margin-top:6px}
.hunk>b{display:block;padding:2px 12px;background:var(--panel);overflow-wrap:anywhere}
.hunk>div{display:grid;grid-template-columns:44px 22px minmax(0,1fr);color:var(--ink3)}.hunk span{text-align:right;padding-right:6px;user-select:none}
.hunk code{font:inherit;white-space:pre-wrap;overflow-wrap:anywhere}
.hunk>.removed{background:var(--quiet);color:var(--ink)}.hunk>.added{background:var(--bad-t);color:var(--bad);font-weight:600}`;

const CLASSES = { " ": "", "+": "added", "-": "removed" } as const;

export function hunksHtml(hunks: readonly ShownHunk[]): string {
  const boxes = hunks.map(({ file, line, lines }) => {
    // Several hunks fit on the first screen only without their context.
    const rows = lines
      .filter(({ sign }) => sign !== " " || hunks.length === 1)
      .map(
        ({ sign, number = "", text }) =>
          `<div class="${CLASSES[sign]}"><span>${escapeHtml(String(number))}</span><span>${escapeHtml(sign)}</span><code>${escapeHtml(text)}</code></div>`,
      );
    return `<div class="hunk"><b>${escapeHtml(`${file}:${line}`)}</b>${rows.join("")}</div>`;
  });
  return boxes.join("");
}
