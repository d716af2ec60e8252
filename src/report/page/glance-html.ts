// The chart under the headline. It is HTML and not a picture, so that its words keep their size on a narrow page.
import type { Interval } from "../../trace/annotations.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatCount, shorten } from "../../text/words.ts";
import type { WorkRow } from "../model/glance-work.ts";
import type { Glance, GlanceBand, GlanceRow } from "../model/glance.ts";
import type { ReportModel } from "../model/model.ts";
import { joinIntervals } from "../model/state-at.ts";
import { RunScale, tickLabel, ticksBy, tickStep } from "./axis.ts";
import { abbreviateName } from "../model/distinct-names.ts";
import { escapeHtml, hrefOf } from "./escape.ts";

/** Characters of a node's name beside its line. */
const NAME_LENGTH = 8;
export const GLANCE_STYLE = `
.glance{position:relative;margin-top:16px;padding-bottom:24px;--left:192px}
.glance .back{position:absolute;inset:0 0 0 var(--left)}
.glance .back i{position:absolute;top:0;bottom:24px;background:var(--fault-t)}
.glance .back span{position:absolute;bottom:0;font-size:12px;color:var(--ink3);white-space:nowrap;transform:translateX(-50%)}
.glance .back span:first-of-type{transform:none}
.glance .back span.last{transform:translateX(-100%)}
.glance .part{position:relative;display:grid;grid-template-columns:var(--left) minmax(0,1fr);padding:2px 0}
.glance .part:not(.fault){border-top:1px solid var(--line);padding:5px 0}
.glance .part:last-child{border-bottom:1px solid var(--edge)}
.glance .fault+.part:not(.fault){border-top-color:var(--edge);margin-top:5px}
.glance .name{font-weight:600;line-height:20px;padding-right:10px;overflow-wrap:anywhere}
.glance .fault .name,.glance .leader .name{font-weight:400;color:var(--ink2)}
.glance .bands{position:relative;height:20px}
.glance .bands b{position:absolute;min-width:3px;height:20px;border-radius:3px;font-size:12px;font-weight:600;line-height:20px;overflow:hidden;background:var(--quiet);color:var(--ink2);forced-color-adjust:none}
.glance b::before{content:"";display:inline-block;width:6px}
.glance b span{display:inline-block;white-space:nowrap}
.glance small{position:absolute;padding:0 7px;font-size:13px;line-height:20px;white-space:nowrap}
.glance .bands+.bands{margin-top:2px}.glance .caption{display:flex;height:auto;min-height:20px}.glance .caption small{position:relative;white-space:normal;overflow-wrap:anywhere}
.glance .caption .before{flex:1;text-align:right}.glance .caption .below{padding:20px 0 0}
.glance .outage b{background:var(--bad)}.glance .back .failed{border-left:1.5px solid var(--bad)}.glance .back .lull{background:none;border-inline:1px dashed var(--wire)}
.glance .lull em{position:absolute;top:-15px;right:0;min-width:100%;text-align:center;font-size:11px;color:var(--ink3);white-space:nowrap}
.glance .work .bands{height:38px}.glance .work svg{width:100%;height:100%;fill:var(--ok);opacity:.6}.glance .work .unserved{fill:var(--bad)}
.glance .work .name{line-height:19px}.glance .work .name>span:first-child{display:block;padding-right:36px}.glance .totals{font-size:12px;font-weight:400;color:var(--ok)}
.glance .work small{right:100%;top:0;font-size:11px;line-height:12px;color:var(--ink3)}
.glance .part:has(.several) .name{padding-right:60px}
.glance .several{background:linear-gradient(var(--line),var(--line)) 0 50%/100% 1px no-repeat}
.glance .several small{right:100%;font-size:12px;color:var(--ink2)}
.glance .fault b{background:var(--fault);color:var(--on-fault)}
.glance .context b{background:var(--fault-t);box-shadow:inset 0 0 0 1px var(--fault-l)}.glance .context small{color:var(--ink2)}.glance:has(.context) .fault:not(.context) .name{font-weight:600;color:var(--ink)}
.glance .leader b{background:var(--lead);color:var(--bg)}
.glance b.down{background:var(--ink2);color:var(--bg)}
.glance b.access{background:var(--lead-t);color:var(--lead-x);box-shadow:inset 0 0 0 1px var(--lead)}
.glance b:is(.fence,.probe){background:repeating-linear-gradient(135deg,var(--guard) 0 1.4px,var(--guard-t) 1.4px 6px);color:var(--guard-x)}
.glance b:is(.fence,.probe) span{background:var(--guard-t);box-shadow:3px 0 var(--guard-t),-3px 0 var(--guard-t)}
.glance .bands b.turn1,.holders .turn1{background:var(--lead);color:var(--bg)}.glance .bands b.turn2,.holders .turn2{background:var(--ink);color:var(--bg);box-shadow:none}
.holders{display:block;font-size:12px;font-weight:400;color:var(--ink2)}:where(.holders) i{display:inline-block;width:6px;height:12px;margin:0 4px -1px 0;border-radius:2px;background:var(--lead-t);box-shadow:inset 0 0 0 1px var(--lead);forced-color-adjust:none}
.glance .count{position:absolute;top:1px;margin:0 3px;padding:0 4px;border-radius:3px;background:var(--bg);color:var(--guard-x);font-size:12px;font-style:normal;font-weight:600;line-height:18px;white-space:nowrap}
.glance a:hover{text-decoration:underline;text-underline-offset:3px}
.glance a{display:flex;gap:7px;margin-top:2px;font-size:14px;line-height:20px}
.glance a.end{flex-direction:row-reverse;text-align:right}
.glance .n{flex:none;width:20px;height:20px;border-radius:50%;background:var(--ink);color:var(--bg);font-size:11px;font-weight:600;text-align:center}
@media (max-width:760px){.glance{--left:48px}.glance .part{grid-template-columns:minmax(0,1fr)}.glance .bands{margin-left:var(--left)}.glance .back span:nth-last-of-type(even){display:none}
.glance .several small{font-size:11px;padding:0 5px 0 0}.glance .part:has(.caption) .name{display:none}
.glance .caption small[data-name]{margin:0 0 0 calc(-1*var(--left))!important;padding:0 0 21px;color:var(--ink)!important;text-align:left}.glance .caption small:before{content:attr(data-name) " · ";color:var(--ink2)}.glance .caption b{bottom:0}
.glance a,.glance a.end{margin-inline:0!important;flex-direction:row;text-align:left;font-size:13px}.glance .n{display:none}}`;

/** A row has at most this many lines. */
const LINES_MAX = 3;
/** In percent of the plot's width at 1280 px: the narrowest band, and one letter. */
const BAND_MIN = 0.3;
const LETTER = 0.7;
/** The same at 390 px. */
const PHONE_LETTER = 2.3;

/** The faults, the leaders, each component with its first step in the story, the work, and the outage. */
export function glanceHtml({ rows, work, outages }: Glance, model: ReportModel): string {
  const scale = new RunScale(model, { width: 100, gutter: 0, right: 0 });
  const faults = rows.flatMap(({ kind, bands, isContext }) => (kind === "fault" && isContext !== true ? bands : []));
  const back = [
    ...joinClose(toPercent(faults, scale)).map((band) => `<i ${place(band)}></i>`),
    ...model.findings
      .slice(0, 1)
      .map(({ time }) => `<i class="failed" style="left:${percent(Math.min(100, scale.x(time)))}"></i>`),
    axisHtml(model, scale),
  ];
  const parts = [
    ...rows.map((row) => rowHtml(row, scale)),
    ...work.map((row) => workHtml(row, scale)),
    ...outages.map((row) => rowHtml(row, scale)),
  ];
  return `<div class="glance" id="glance" role="group" aria-label="The faults, the reactions to them, and their cost"><div class="back" aria-hidden="true">${back.join("")}</div>${parts.join("")}</div>`;
}

function percent(part: number): string {
  return `${Number(part.toFixed(2))}%`;
}

function place({ from, to }: Interval): string {
  return `style="left:${percent(from)};width:${percent(to - from)}"`;
}

/** An outage may last beyond the end of the run. */
function toPercent(bands: readonly GlanceBand[], scale: RunScale): GlanceBand[] {
  return bands
    .map((band) => ({ ...band, from: scale.x(band.from), to: Math.min(100, scale.x(band.to)) }))
    .filter(({ from, to }) => from <= to);
}

/** Joins like bands that would touch on the screen, so the size of the chart does not grow with the run. Wide bands keep their gaps. */
function joinClose(bands: readonly GlanceBand[]): GlanceBand[] {
  return [...Map.groupBy(bands, ({ node, words }) => `${node} ${words}`).values()].flatMap((alike) => {
    const isThin = ({ from, to }: Interval): boolean => to - from < BAND_MIN;
    return joinIntervals([...joinIntervals(alike.filter(isThin), BAND_MIN), ...alike.filter((band) => !isThin(band))]);
  });
}

function axisHtml({ endTime, lull }: ReportModel, scale: RunScale): string {
  const step = tickStep(scale.length, 10);
  const times = lull ? [...ticksBy(0, lull.from, step), ...ticksBy(lull.to, endTime, step)] : ticksBy(0, endTime, step);
  const labels = times.map(
    (at) =>
      `<span${scale.x(at) > 98 ? ' class="last"' : ""} style="left:${percent(scale.x(at))}">${tickLabel(at, step)}</span>`,
  );
  if (lull === undefined) return labels.join("");
  const shortened = place({ from: scale.x(lull.from), to: scale.x(lull.to) });
  return `<i class="lull" ${shortened}><em>${Math.round((lull.to - lull.from) / 1e6)} s, shortened</em></i>${labels.join("")}`;
}

function rowHtml(row: GlanceRow, scale: RunScale): string {
  const placed = { ...row, bands: joinClose(toPercent(row.bands, scale)) };
  const holders = listHoldersInTurn(row);
  const lines = holders.length > 0 ? turnsHtml(placed, holders) : linesHtml(placed);
  const plot = row.caption === undefined ? lines + stepHtml(row, scale) : captionedHtml(placed);
  return `<div class="part ${row.kind}${row.isContext === true ? " context" : ""}"><span class="name">${escapeHtml(row.name)}${holdersHtml(holders)}</span><div>${plot}</div></div>`;
}

/** The nodes that held a lock one after the other. On lines of their own, two short holds in a row would look like two holders at once. */
function listHoldersInTurn({ bands }: GlanceRow): string[] {
  const sorted = bands.toSorted((a, b) => a.from - b.from);
  const isInTurn = sorted.every(({ tone, from }, i) => tone === "access" && from >= (sorted[i - 1]?.to ?? 0));
  const nodes = [...new Set(bands.map(({ node }) => node))].sort();
  return isInTurn && nodes.length > 1 ? nodes : [];
}

function turnsHtml({ bands }: GlanceRow, holders: readonly string[]): string {
  const shade = (node: string): number => (holders.length > LINES_MAX ? 0 : holders.indexOf(node));
  return `<div class="bands">${bands.map((band) => bandHtml(band, ` turn${shade(band.node)}`)).join("")}</div>`;
}

function holdersHtml(holders: readonly string[]): string {
  if (holders.length === 0) return "";
  const keys = holders.map(
    (node, i) => `<i class="turn${i}"></i>${escapeHtml(abbreviateName(node, holders, NAME_LENGTH))}`,
  );
  return `<span class="holders">${holders.length > LINES_MAX ? `${holders.length} nodes` : keys.join(" ")}, in turn</span>`;
}

/** The caption stands where it has the most room: in a gap or on a band. If it fits nowhere, it stands below. */
function captionedHtml({ kind, name, bands, isContext, caption = "" }: GlanceRow): string {
  const text = shorten(caption, kind === "fault" ? 120 : 1_000);
  const gaps = [0, ...bands.map(({ to }) => to)].map((from, i) => ({ from, to: bands[i]?.from ?? 100 }));
  const fits = ({ from, to }: Interval): boolean => to - from >= (text.length + 2) * LETTER;
  const room = [...gaps.toReversed(), ...bands].find(fits);
  let attributes = 'class="below"';
  if (room !== undefined) {
    const ink =
      gaps.includes(room) || isContext === true ? "" : `;color:var(--${kind === "fault" ? "on-fault" : "bg"})`;
    const side = room === gaps[0] && bands.length > 0 ? 'class="before" ' : "";
    attributes = `${side}style="margin:0 ${percent(100 - room.to)} 0 ${percent(room.from)}${ink}"`;
  }
  const boxes = bands.map((band) => `<b ${place(band)}></b>`);
  return `<div class="bands caption">${boxes.join("")}<small ${attributes} data-name="${escapeHtml(name)}">${escapeHtml(text)}</small></div>`;
}

/** A component of a few nodes has a line for each. Otherwise only bands that overlap get further lines, as two leaders do. */
function linesHtml({ kind, bands, repeats = [] }: GlanceRow): string {
  const lineHtml = (line: readonly GlanceBand[]): string => {
    const counted = repeats.filter(({ node }) => line.some((band) => band.node === node));
    if (counted.length === 0) return line.map((band) => bandHtml(band)).join("");
    const boxes = line.map((band) => bandHtml({ ...band, node: "", words: "" }));
    return boxes.join("") + countHtml(counted.map(({ node, words }) => `${node} ${words}`).join(", "), line);
  };
  const nodes = Map.groupBy(bands, ({ node }) => node);
  if (kind === "component" && nodes.size > 1 && nodes.size <= LINES_MAX)
    return [...nodes]
      .map(
        ([node, own]) =>
          `<div class="bands several"><small>${escapeHtml(abbreviateName(node, [...nodes.keys()], NAME_LENGTH))}</small>${lineHtml(own)}</div>`,
      )
      .join("");
  const lines: GlanceBand[][] = [[]];
  for (const band of bands.toSorted((a, b) => a.from - b.from)) {
    const free = lines.findIndex((line) => (line.at(-1)?.to ?? 0) <= band.from);
    (lines[free < 0 ? Math.min(lines.length, LINES_MAX - 1) : free] ??= []).push(band);
  }
  return lines.map((line) => `<div class="bands">${lineHtml(line)}</div>`).join("");
}

/** It stands beside the bands if a phone has room for it there, and otherwise on them. */
function countHtml(text: string, bands: readonly GlanceBand[]): string {
  const from = Math.min(...bands.map((band) => band.from));
  const to = Math.max(...bands.map((band) => band.to));
  const need = (text.length + 2) * PHONE_LETTER;
  let side = `left:${percent(Math.max(0, Math.min(from, 100 - need)))}`;
  if (100 - to >= need) side = `left:${percent(to)}`;
  else if (from >= need) side = `right:${percent(100 - from)}`;
  return `<em class="count" style="${side}">${escapeHtml(text)}</em>`;
}

/** Text that does not fit wraps out of sight: first the words, then the node's name. */
function bandHtml(band: GlanceBand, classes = ""): string {
  const { from, to, node, words, tone = "" } = band;
  const text =
    to - from < 2 * LETTER || node === "" ? "" : `<span>${escapeHtml(node)}</span> <span>${escapeHtml(words)}</span>`;
  return `<b class="${tone}${classes}" ${place(band)}>${text}</b>`;
}

function stepHtml({ step }: GlanceRow, scale: RunScale): string {
  if (step === undefined) return "";
  const x = scale.x(step.time);
  const side =
    x > 50
      ? `class="end" style="margin-right:calc(${percent(100 - x)} - 10px)"`
      : `style="margin-left:calc(${percent(x)} - 10px)"`;
  return `<a href="${hrefOf(step)}" ${side}><span class="n" aria-hidden="true">↑</span><span>${escapeHtml(step.text)}</span></a>`;
}

/** Served work rises from the bottom, and unserved work hangs from the top, so they differ by more than their colours. */
function workHtml({ name, totals: [served, unserved], bucket, bars }: WorkRow, scale: RunScale): string {
  const most = Math.max(1, ...bars.map((bar) => bar.served + bar.unserved));
  const draw = (part: "served" | "unserved"): string => {
    const boxes = bars
      .filter((bar) => bar[part] > 0)
      .map((bar) => {
        const { from = bar.from, to = bar.from + bucket } = (part === "served" ? bar.servedIn : undefined) ?? {};
        const left = Math.round(20 * scale.x(from));
        const width = Math.max(1, Math.round(20 * scale.x(to)) - left - 2);
        const height = Math.ceil((40 * bar[part]) / most);
        return `M${left} ${part === "served" ? 40 - height : 0}h${width}v${height}h-${width}`;
      });
    return `<path class="${part}" d="${boxes.join("")}"/>`;
  };
  const rate = Number(((most * 1e6) / bucket).toPrecision(2));
  // A single call says nothing about a rate.
  const peak = most > 1 ? `${rate < 1 ? rate : formatCount(rate)}/s` : "1";
  const totals = `<span class="totals">${served}${unserved === "" ? "" : `, <span class="bad">${unserved}</span>`}</span>`;
  const picture = `<svg viewBox="0 0 2000 40" preserveAspectRatio="none" role="img"><title>One bar for each ${formatSeconds(Math.round(bucket))}</title>${draw("served")}${draw("unserved")}</svg>`;
  return `<div class="part work"><span class="name"><span>${escapeHtml(name)}</span> ${totals}</span><div class="bands"><small>${peak}</small>${picture}</div></div>`;
}
