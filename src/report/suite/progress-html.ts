// Whether a search should go on: its advice, and a plot of all that it has reached after each run.
import { formatCount, plural, sentence } from "../../text/words.ts";
import { escapeHtml } from "../page/escape.ts";
import type { SearchProgress } from "./suite-model.ts";

/** Lengths in px. The plot keeps its height, and stretches to the width of its place. */
const HEIGHT = 160;
const AREA = { top: 20, bottom: HEIGHT - 24 };

export function progressHtml(progress: SearchProgress | undefined): string {
  if (progress === undefined || progress.runs === 0 || progress.total === 0) return "";
  const { advice, missedBug, untried, kinds } = progress;
  const sentences = [missedBug && sentence(missedBug.charAt(0).toUpperCase() + missedBug.slice(1)), untried];
  const rows = kinds.map(
    ({ title, reached, total }) =>
      `<li><span>${title}</span><i><i style="width:${((100 * reached) / total).toFixed(1)}%"></i></i><b>${formatCount(reached)} of ${formatCount(total)}</b></li>`,
  );
  return `<section id="progress" class="card progress" aria-label="Progress of the search"><div><h2>${escapeHtml(advice)}</h2>
${sentences.map((text) => (text === undefined ? "" : `<p class="cause">${escapeHtml(text)}</p>`)).join("")}<ul class="goals">${rows.join("")}</ul></div>${plotSvg(progress)}</section>`;
}

/** Each step is what one run was the first to reach. */
function plotSvg({ runs, total, reached, steps }: SearchProgress): string {
  const last = steps.at(-1);
  if (last === undefined) return "";
  const x = (run: number): string => ((100 * run) / runs).toFixed(2);
  const y = (count: number): number => Math.round(10 * (AREA.bottom - ((AREA.bottom - AREA.top) * count) / total)) / 10;
  let sum = 0;
  let line = `M0 ${AREA.bottom}`;
  for (const { run, count } of steps) {
    line += `L${x(run - 1)} ${y(sum)}`;
    sum += count;
    line += `L${x(run)} ${y(sum)}`;
  }
  line += "H100";
  const newest = `run ${formatCount(last.run)} was the last to reach anything new`;
  const label = `${formatCount(reached)} of ${plural(total, "situation")} reached in ${plural(runs, "run")}; ${newest}`;
  // The count stands above the end of the line, unless the limit is there.
  const countY = y(reached) + (y(reached) - AREA.top < 20 ? 16 : -7);
  return `<figure><svg class="plot growing" height="${HEIGHT}" role="img" aria-label="${label}">
<svg viewBox="0 0 100 ${HEIGHT}" preserveAspectRatio="none"><path class="range" d="${line}V${AREA.bottom}z"/><path class="curve" vector-effect="non-scaling-stroke" d="${line}"/></svg>
<line class="limit" x2="100%" y1="${AREA.top}" y2="${AREA.top}"/><line class="axis" x2="100%" y1="${AREA.bottom}" y2="${AREA.bottom}"/>
<text class="beside worst" y="${AREA.top - 7}">${plural(total, "situation")} that it can reach</text><text class="value last" x="100%" y="${countY}">${formatCount(reached)} reached</text>
<text class="beside worst" y="${HEIGHT - 8}">0</text><text class="last worst" x="100%" y="${HEIGHT - 8}">${plural(runs, "run")}</text></svg>
<figcaption class="dim">Run ${formatCount(last.run)} was the last to reach anything new.</figcaption></figure>`;
}
