// The small chart of an outage: served and failed work in bars, over the spans of the faults.
import { formatCount } from "../../text/words.ts";
import type { OutageChart } from "./suite-model.ts";

const WIDTH = 160;
const HEIGHT = 24;

/** @param timing  Its number, if its row has several. */
export function chartHtml(chart: OutageChart | undefined, timing?: number): string {
  if (chart === undefined) return "";
  const { length, faults, served, failed, outages = [] } = chart;
  const totals = served.map((count, i) => count + (failed[i] ?? 0));
  // The backlog that follows an outage would flatten the usual work.
  const busy = totals.filter((count) => count > 0).sort((a, b) => a - b);
  const top = Math.min(busy.at(-1) ?? 1, 2 * (busy[busy.length >> 1] ?? 1));
  const step = WIDTH / totals.length;
  const bars = (counts: readonly number[]): string =>
    counts
      .map((count, i) => {
        const height = (((HEIGHT - 4) * count) / Math.max(top, totals[i] ?? 0)).toFixed(1);
        return count > 0 ? `M${(i * step).toFixed(1)} ${HEIGHT}v-${height}h${(step - 1).toFixed(1)}V${HEIGHT}z` : "";
      })
      .join("");
  const place = ([from, to]: readonly [number, number]): string =>
    `x="${(from * WIDTH).toFixed(1)}" width="${Math.max(2, (to - from) * WIDTH).toFixed(1)}"`;
  const spans = faults
    .map(place)
    .map((where) => `<rect class="span" ${where} height="${HEIGHT}"/><rect class="cap" ${where} height="2"/>`);
  const down = outages.map((outage) => `<rect class="lost" ${place(outage)} y="${HEIGHT - 2}" height="2"/>`);
  // The timeline counts the served work of the whole run, and the chart has only a part of that. Both have all that failed.
  const lost = Math.round(failed.reduce((a, b) => a + b, 0));
  const label = `${timing === undefined ? "The" : `Timing ${timing}: the`} work in the ${Math.round(length / 1_000_000)} s around the faults${lost === 0 ? "" : `; ${formatCount(lost)} failed`}`;
  const withFailures = totals.map((count, i) => (count === served[i] ? 0 : count));
  return `<svg class="outage" viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img"><title>${label}</title>${spans.join("")}<path class="lost" d="${bars(withFailures)}"/><path class="served" d="${bars(served)}"/>${down.join("")}</svg>`;
}
