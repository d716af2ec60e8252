// The chart under the headline. It is HTML and not a picture, so that its words keep their size on a narrow page.
import type { Micros } from "../../trace/record.ts";
import type { GlanceBand, GlanceRow } from "../model/told-model.ts";
import { shorten } from "../../trace/words.ts";
import { tickLabel, ticksBy, tickStep } from "./axis.ts";
import { escapeHtml, hrefOf } from "./escape.ts";

export const GLANCE_STYLE = `
.glance{position:relative;margin-top:24px;padding-bottom:24px;--left:184px}
.glance .back{position:absolute;inset:0 0 0 var(--left)}
.glance .back i{position:absolute;top:0;bottom:24px;background:var(--fault-t)}
.glance .back span{position:absolute;bottom:0;font-size:12px;color:var(--ink3);white-space:nowrap;transform:translateX(-50%)}
.glance .back span:first-of-type{transform:none}
.glance .back span:last-child{transform:translateX(-100%)}
.glance .part{position:relative;display:grid;grid-template-columns:var(--left) minmax(0,1fr);padding:4px 0}
.glance .part:not(.fault){border-top:1px solid var(--line);padding:8px 0}
.glance .part:last-child{border-bottom:1px solid var(--edge)}
.glance .fault+.part:not(.fault){border-top-color:var(--edge);margin-top:5px}
.glance .name{font-weight:600;line-height:20px;padding-right:10px;overflow-wrap:anywhere}
.glance .fault .name,.glance .leader .name{font-weight:400;color:var(--ink2)}
.glance .bands{position:relative;height:20px}
.glance .bands b{position:absolute;min-width:3px;height:20px;border-radius:3px;font-size:12px;font-weight:600;line-height:20px;overflow:hidden;background:var(--quiet);color:var(--ink2);forced-color-adjust:none}
.glance b::before{content:"";display:inline-block;width:6px}
.glance b span{display:inline-block;white-space:nowrap}
.glance small{position:absolute;padding:0 7px;font-size:13px;line-height:20px;white-space:nowrap}
.glance .several{margin-bottom:2px;background:linear-gradient(var(--line),var(--line)) 0 50%/100% 1px no-repeat}
.glance .several small{right:100%;font-size:12px;color:var(--ink2)}
.glance .fault b{background:var(--fault);color:var(--on-fault)}
.glance .leader b{background:var(--lead);color:var(--bg)}
.glance b.access{background:var(--lead-t);color:var(--lead-x);box-shadow:inset 0 0 0 1px var(--lead)}
.glance b:is(.fence,.probe){background:repeating-linear-gradient(135deg,var(--guard) 0 1.4px,var(--guard-t) 1.4px 6px);color:var(--guard-x)}
.glance b:is(.fence,.probe) span{background:var(--guard-t);box-shadow:3px 0 var(--guard-t),-3px 0 var(--guard-t)}
.glance a:hover{text-decoration:underline;text-underline-offset:3px}
.glance a{display:flex;gap:7px;margin-top:4px;font-size:14px;line-height:20px}
.glance a.end{flex-direction:row-reverse;text-align:right}
.glance .n{flex:none;width:20px;height:20px;border-radius:50%;background:var(--ink);color:var(--bg);font-size:11px;font-weight:600;text-align:center}
@media (max-width:760px){.glance{--left:48px}.glance .part{grid-template-columns:minmax(0,1fr)}.glance .bands{margin-left:var(--left)}.glance .back span:nth-last-of-type(even){display:none}
.glance .several small{font-size:11px;padding:0 5px 0 0}.glance .fault .bands:has(small){height:auto;min-height:20px}.glance .fault .name{display:none}
.glance .fault small{position:static;display:block;margin-left:calc(-1*var(--left));padding:0 0 21px;color:var(--ink)!important;white-space:normal}.glance .fault small:before{content:attr(data-name) " · ";color:var(--ink2)}.glance .fault b{bottom:0}
.glance a,.glance a.end{margin-inline:0!important;flex-direction:row;text-align:left;font-size:13px}.glance .n{display:none}}`;

/** A component with more nodes than this has one line for all. */
const LINES_MAX = 4;

/** The faults, the leaders and the components, each with its first step in the story. */
export function glanceHtml(rows: readonly GlanceRow[], endTime: Micros): string {
  const percent: Percent = (time) => `${((100 * time) / Math.max(1, endTime)).toFixed(2)}%`;
  const cuts = rows.flatMap(({ kind, bands }) => (kind === "fault" ? bands : []));
  const tints = cuts.map((band) => `<i ${place(band, percent)}></i>`);
  const step = tickStep(endTime, 10);
  const ticks = ticksBy(0, endTime, step).map(
    (at) => `<span style="left:${percent(at)}">${tickLabel(at, step)}</span>`,
  );
  const lines = rows.map((row) => {
    const plot =
      row.kind === "fault"
        ? faultHtml(row, endTime, percent)
        : linesHtml(row, percent) + stepHtml(row, endTime, percent);
    return `<div class="part ${row.kind}"><span class="name">${escapeHtml(row.name)}</span><div>${plot}</div></div>`;
  });
  return `<div class="glance" id="glance" role="group" aria-label="Faults, and what each component did"><div class="back" aria-hidden="true">${tints.join("")}${ticks.join("")}</div>${lines.join("")}</div>`;
}

/** Formats a time as a part of the chart's width. */
type Percent = (time: Micros) => string;

function place({ from, to }: GlanceBand, percent: Percent): string {
  return `style="left:${percent(from)};width:${percent(to - from)}"`;
}

/** The words of a fault stand on the side with more room, since the bands of a flap are too short for them. */
function faultHtml({ name, bands }: GlanceRow, endTime: Micros, percent: Percent): string {
  const { from = 0, node = "", words = "" } = bands[0] ?? {};
  const rest = endTime - (bands.at(-1)?.to ?? 0);
  const side =
    Math.max(from, rest) < endTime / 4
      ? `left:${percent(from)};color:var(--on-fault)`
      : rest > from
        ? `left:${percent(endTime - rest)}`
        : `right:${percent(endTime - from)}`;
  const boxes = bands.map((band) => `<b ${place(band, percent)}></b>`);
  return `<div class="bands">${boxes.join("")}<small style="${side}" data-name="${escapeHtml(name)}">${escapeHtml(`${node} ${words}`)}</small></div>`;
}

/** A component that several nodes use has a line for each of them. */
function linesHtml({ kind, bands }: GlanceRow, percent: Percent): string {
  // Text that does not fit wraps out of sight: first the words, then the node's name.
  const boxes = (some: readonly GlanceBand[]): string =>
    some
      .map(
        (one) =>
          `<b class="${one.tone ?? ""}" ${place(one, percent)}><span>${escapeHtml(one.node)}</span> <span>${escapeHtml(one.words)}</span></b>`,
      )
      .join("");
  const nodes = [...new Set(bands.map(({ node }) => node))];
  if (kind !== "component" || nodes.length < 2 || nodes.length > LINES_MAX)
    return `<div class="bands">${boxes(bands)}</div>`;
  return nodes
    .map(
      (id) =>
        `<div class="bands several"><small>${escapeHtml(shorten(id, 8))}</small>${boxes(bands.filter(({ node }) => node === id))}</div>`,
    )
    .join("");
}

function stepHtml({ step }: GlanceRow, endTime: Micros, percent: Percent): string {
  if (step === undefined) return "";
  const { time, text } = step;
  const side =
    time > endTime / 2
      ? `class="end" style="margin-right:calc(${percent(endTime - time)} - 10px)"`
      : `style="margin-left:calc(${percent(time)} - 10px)"`;
  return `<a href="${hrefOf(step)}" ${side}><span class="n" aria-hidden="true">↑</span><span>${escapeHtml(text)}</span></a>`;
}
