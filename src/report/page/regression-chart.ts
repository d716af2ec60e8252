// The chart of a regression: the base, or else the accepted costs, above this run on one time axis.
import type { Interval } from "../../trace/annotations.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunSketch } from "../../results/regression.ts";
import type { ShownRegression } from "../model/shown-regression.ts";
import { formatRounded } from "../../text/words.ts";
import { listDrawnCosts } from "../model/sketch.ts";
import { tickLabel, ticksBy, tickStep } from "./axis.ts";
import { escapeHtml } from "./escape.ts";

/** Puts the text of these strips on lines of its own, above a thinner bar. */
const styleAbove = (strips: string): string =>
  `${strips}{height:auto;padding-bottom:11px}${strips} i{bottom:0;height:10px}${strips} span[style]{position:relative;inset:auto!important;display:block;padding:0;white-space:normal;overflow-wrap:anywhere;color:inherit}`;

export const CHART_STYLE = `
.versus{position:relative;margin-top:14px;padding-bottom:20px;--left:124px}
.versus .back{position:absolute;inset:0 0 0 var(--left)}.versus .back i{position:absolute;top:0;bottom:20px;background:var(--fault-t)}
.versus .back span{position:absolute;bottom:0;font-size:12px;color:var(--ink3);white-space:nowrap;transform:translateX(-50%)}
.versus .version{position:relative;display:grid;grid-template-columns:var(--left) minmax(0,1fr);padding:5px 0;border-bottom:1px solid var(--line)}
.versus .version>b{font-size:14px;overflow-wrap:anywhere}.versus .version>b small{display:block;font-size:12px;font-weight:400;color:var(--ink3)}
.versus .strip{position:relative;height:20px;margin:2px 0;font-size:12px;font-weight:600;line-height:20px;color:var(--ink2)}
.versus .strip i{position:absolute;height:100%;min-width:3px;border-radius:3px;background:var(--quiet);border:1px solid var(--wire)}
.versus .strip span{position:absolute;padding:0 8px;white-space:nowrap;overflow:hidden;text-overflow:ellipsis}
.versus .strip.fault{color:var(--fault-x)}.versus .strip.fault i{background:var(--fault);border:0}.versus .fault .inside{color:var(--on-fault)}
.versus .strip.grown{color:var(--bad)}.versus .strip.grown i{background:var(--bad-t);border-color:var(--bad)}
.versus .strip.lock{color:var(--lead-x)}.versus .strip.lock i{background:var(--lead-t);border-color:var(--lead)}
.versus .strip.scaled i{border-style:dashed}.versus svg{width:100%;height:20px;stroke-width:2.5}
.versus path{vector-effect:non-scaling-stroke;stroke:var(--ok)}.versus path+path{stroke:var(--bad)}
.versus+.note{margin:2px 0 0 124px;font-size:12px}.versus+.note b{color:var(--ok)}.versus+.note .bad{color:var(--bad);margin-left:12px}.versus+.note span{margin-left:12px}
${styleAbove(".versus .strip.above")}@media (max-width:860px){${styleAbove(".versus .version .strip")}}
@media (max-width:760px){.versus{--left:0px}.versus .back span:first-of-type{transform:none}.versus .version{display:block}.versus+.note{margin-left:0}.versus .back span:nth-of-type(even){display:none}}`;

/** The width of one letter, in percent of the narrowest plot that has its texts beside the bars. */
const LETTER = 1.05;
/** The share of the chart that lies before the first fault. */
const LEAD_SHARE = 1 / 6;

/** The room after the last mark, as a share of the time since the first fault. */
const TAIL_SHARE = 1 / 20;

/** From a time to percent of the plot. */
type Scale = (time: Micros) => number;

export function regressionChartHtml(regression: ShownRegression, own: RunSketch): string {
  const { incident, onBase, blame } = regression;
  const start = own.faults[0]?.from ?? 0;
  // With another scenario, the base meets its fault at another time.
  const shift = start - (onBase?.sketch.faults[0]?.from ?? start);
  const last = Math.max(
    findLastDrawn(own),
    ...(onBase === undefined
      ? listDrawnCosts(regression).map(({ accepted: [, most] }) => start + most)
      : [findLastDrawn(onBase.sketch) + shift]),
  );
  const to = Math.max(Math.min(own.endTime, last + (last - start) * TAIL_SHARE), start + 1);
  const from = Math.max(0, start - ((to - start) * LEAD_SHARE) / (1 - LEAD_SHARE));
  const scale: Scale = (time) => Number(((100 * (Math.min(Math.max(time, from), to) - from)) / (to - from)).toFixed(2));
  const step = tickStep(to - from, 9);
  const labels = ticksBy(from, to, step).map(
    (at) => `<span style="left:${Math.min(98, scale(at))}%">${tickLabel(at, step)}</span>`,
  );
  const accepted = listDrawnCosts(regression).map(({ label, accepted: [, most] }) =>
    stripHtml(
      { text: `${label} at most ${formatRounded(most)}`, spans: [{ from: start, to: start + most }] },
      "scaled",
      scale,
    ),
  );
  const sides = [
    sideHtml("", "", stripHtml({ text: incident, spans: own.faults }, "fault", scale)),
    onBase === undefined
      ? sideHtml("accepted", "", accepted.join(""))
      : sideHtml(
          blame?.base ?? "",
          blame?.borrowed === undefined ? "the same timing" : "with this branch's dependencies",
          sketchHtml(onBase.sketch, "", (time) => scale(time + shift)),
        ),
    sideHtml(onBase === undefined ? "now" : "this branch", "the worst timing", sketchHtml(own, "grown", scale)),
  ];
  const sketches = [own, onBase?.sketch ?? own];
  const legend = [
    own.successes.length > 0 ? `<b>▮</b> ${escapeHtml(own.work)} succeeds` : "",
    sketches.some(({ failures }) => failures.length > 0) ? '<b class="bad">▘</b>fails' : "",
    sides.some((html) => / scaled(?: above)?"/.test(html))
      ? "<span>A dashed bar shows only a length, drawn from the start of the fault.</span>"
      : "",
  ];
  return `<div class="versus" role="group" aria-label="The cost before and after the change"><div class="back" aria-hidden="true">${boxesHtml(own.faults, scale)}${labels.join("")}</div>${sides.join("")}</div><p class="note">${legend.join(" ")}</p>`;
}

/** A run may go on long after its last request, to see whether all stays well. */
function findLastDrawn({ faults, successes, failures, costs, locks }: RunSketch): Micros {
  const spans = [...faults, ...locks, ...costs.flatMap((cost) => cost.spans)];
  return Math.max(0, ...successes, ...failures, ...spans.map(({ to }) => to));
}

function sideHtml(name: string, note: string, plot: string): string {
  return plot === ""
    ? ""
    : `<div class="version"><b>${escapeHtml(name)}<small>${note}</small></b><div>${plot}</div></div>`;
}

function sketchHtml({ successes, failures, costs, locks }: RunSketch, tone: string, scale: Scale): string {
  const draw = (times: readonly Micros[], stroke: string): string =>
    `<path d="${times.flatMap((time) => (scale(time) > 0 && scale(time) < 100 ? `M${scale(time)} ${stroke}` : [])).join("")}"/>`;
  return [
    successes.length + failures.length === 0
      ? ""
      : `<svg viewBox="0 0 100 20" preserveAspectRatio="none" aria-hidden="true">${draw(successes, "4v16")}${draw(failures, "0v8")}</svg>`,
    ...costs.map((cost) => stripHtml(cost, cost.isPlaced ? tone : `${tone} scaled`, scale)),
    ...locks.map((lock) => stripHtml({ text: lock.text, spans: [lock] }, "lock", scale)),
  ].join("");
}

function boxesHtml(spans: readonly Interval[], scale: Scale): string {
  const boxes = spans.map(
    ({ from, to }) => `<i style="left:${scale(from)}%;width:${(scale(to) - scale(from)).toFixed(2)}%"></i>`,
  );
  return [...new Set(boxes)].join("");
}

/** The text stands in its bar if it fits there, otherwise on the side with more room, and above the bar if neither has enough. */
function stripHtml(
  { text, spans }: { text: string; spans: readonly Interval[] },
  classes: string,
  scale: Scale,
): string {
  const left = scale(spans[0]?.from ?? 0);
  const right = spans.reduce((most, { to }) => Math.max(most, scale(to)), left);
  const needed = (text.length + 2) * LETTER;
  const fitsInside = scale(spans[0]?.to ?? 0) - left >= needed;
  const isAbove = !fitsInside && Math.max(left, 100 - right) < needed;
  let place = `style="left:${right}%;right:0"`;
  if (fitsInside) place = `class="inside" style="left:${left}%;right:${100 - right}%"`;
  else if (left > 100 - right) place = `style="right:${100 - left}%"`;
  return `<div class="strip ${classes}${isAbove ? " above" : ""}">${boxesHtml(spans, scale)}<span ${place}>${escapeHtml(text)}</span></div>`;
}
