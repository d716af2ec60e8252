import type { Micros } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import type { DiffMark } from "./diff-match.ts";
import type { DiffFact, DiffModel, DiffRecord, DiffRow, DiffStep, DivergentRecord } from "./diff-model.ts";
import { stepTime } from "./diff-story.ts";
import { escapeHtml } from "../page/escape.ts";
import type { EventDetails } from "../model/event-details.ts";
import { iconHtml } from "../page/icons.ts";
import { THE_WORLD } from "../words.ts";
import { formatCount, plural } from "../../text/words.ts";

/** Rows of the list that paper has. */
export const PRINTED_MAX = 40;
/** Steps shown at once; the others when they are asked for. */
const STEPS_MAX = 12;

const MARKS: Readonly<Record<DiffMark, string>> = {
  "only-first": "▲ only in A",
  "only-second": "▲ only in B",
  changed: "■ changed",
  moved: "○ moved",
};

/** The first record that differs, as each run has it, and what the runs were given differently. */
export function divergenceHtml({ record, parting, facts }: DiffModel): string {
  const [a, b] = parting;
  // Of a message, say, whose contents alone are others.
  const isOneSentence = a !== undefined && b !== undefined && wordsOf(a) === wordsOf(b);
  const remark = isOneSentence ? ": the same event, with different contents" : "";
  const at = parting.find((one) => one !== undefined)?.time ?? 0;
  const isOneTime = new Set(parting.flatMap((one) => (one === undefined ? [] : [formatSeconds(one.time)]))).size < 2;
  const when = `Event ${formatCount(record)}${isOneTime ? ` at ${formatSeconds(at)}` : ""}`;
  const given = facts.filter(({ isGiven }) => isGiven === true);
  const table = given.length === 0 ? "" : factsTable("given", "input", given);
  return `<section class="sec" id="parting"><header><h2>First difference</h2></header>
<article class="card"><h3><a href="#t=${at}">${escapeHtml(when + remark)}</a></h3>
<div class="two">${parting.map((one, run) => sideHtml(one, letter(run), isOneSentence)).join("")}</div>${table}</article></section>`;
}

function sideHtml(one: DivergentRecord | undefined, name: string, isWhole: boolean): string {
  if (one === undefined) return `<div><h3>${name}</h3><p>The run had ended.</p></div>`;
  const causes = one.causes.map(
    (cause) =>
      `<li>event ${formatCount(cause.record)} at ${formatSeconds(cause.time)}: ${escapeHtml(wordsOf(cause))}</li>`,
  );
  const from =
    causes.length === 0 ? "<p>No earlier event caused it.</p>" : `<p>Caused by</p><ul>${causes.join("")}</ul>`;
  return `<div><h3>${name}, ${formatSeconds(one.time)}</h3><p class="what">${escapeHtml(wordsOf(one))}</p>${isWhole ? `<pre>${escapeHtml(one.whole)}</pre>` : ""}${from}</div>`;
}

/** A record as a sentence; what the world does says itself whose it is. */
function wordsOf({ who, text }: DiffRecord): string {
  return who === THE_WORLD ? text : `${who} ${text}`;
}

/** Shows the outcomes of both runs, and both stories as one, with the time of each step in each run. */
export function becameHtml({ runs, story }: DiffModel): string {
  const ends = runs.map(({ status, headline, lede }, run) => {
    return `<div class="end"><h3>${iconHtml(status)}<span>${letter(run)}: ${escapeHtml(headline)}</span></h3><p>${escapeHtml(lede)}</p></div>`;
  });
  return `<section class="sec" id="became"><header><h2>Results</h2>${story.length === 0 ? "" : "<p>The steps of both runs. A dash means that the step did not happen in that run.</p>"}</header>
<div class="two">${ends.join("")}</div>${stepsHtml(story)}</section>`;
}

function stepsHtml(story: readonly DiffStep[]): string {
  if (story.length === 0) return "";
  const isLong = story.length > STEPS_MAX + 2;
  const rest = isLong ? story.slice(STEPS_MAX) : [];
  const more =
    rest.length === 0
      ? ""
      : `<details class="more"><summary>${plural(rest.length, "more step")}</summary>${stepsTable(rest)}</details>`;
  return stepsTable(isLong ? story.slice(0, STEPS_MAX) : story) + more;
}

function stepsTable(steps: readonly DiffStep[]): string {
  const rows = steps.map(({ times, text, other, isBad }) => {
    const cells = times.map((time) => {
      const link = `<a href="#t=${time}">${stepTime(time)}</a>`;
      return `<td class="num">${time < 0 ? "–" : link}</td>`;
    });
    const also = other === "" ? "" : `<small>B: ${escapeHtml(other)}</small>`;
    return `<tr${isBad ? ' class="bad"' : ""}>${cells.join("")}<td class="how">${howWords(times)}</td><td>${escapeHtml(text)}${also}</td></tr>`;
  });
  return `<div><table class="story"><thead><tr><th class="num">A, s</th><th class="num">B, s</th><th>in which run</th><th>what happened</th></tr></thead><tbody>${rows.join("")}</tbody></table></div>`;
}

function howWords([first, second]: DiffStep["times"]): string {
  if (first < 0) return "▲ only in B";
  if (second < 0) return "▲ only in A";
  return first === second ? "both" : `○ ${signed(second - first)} in B`;
}

export function factsHtml({ facts }: DiffModel): string {
  const came = facts.filter(({ isGiven }) => isGiven !== true);
  if (came.length === 0) return "";
  return `<section class="sec" id="facts"><header><h2>Other differences in the results</h2></header>
${factsTable("came", "what", came)}</section>`;
}

function factsTable(kind: string, head: string, facts: readonly DiffFact[]): string {
  const rows = facts.map(
    ({ name, first, second }) =>
      `<tr><th scope="row">${escapeHtml(name)}</th><td>${escapeHtml(first)}</td><td>${escapeHtml(second)}</td></tr>`,
  );
  return `<table class="facts-of ${kind}"><thead><tr><th>${head}</th><th>A</th><th>B</th></tr></thead><tbody>${rows.join("")}</tbody></table>`;
}

/** Describes omitted differences. Counts and the first difference always include all records. */
export function leftWords({ marks, runs }: DiffModel, details: readonly EventDetails[] = []): string {
  const said = runs.flatMap(({ left, points }, run) => {
    const counts: readonly (readonly [count: number, one: string, many?: string])[] = [
      [marks[run as 0 | 1].left, "later difference mark"],
      [left.messages, "message"],
      [points.left, "program event"],
      [details[run]?.bodies.omitted ?? 0, "message body", "message bodies"],
    ];
    return counts.flatMap(([count, one, many]) => (count > 0 ? [`${plural(count, one, many)} of ${letter(run)}`] : []));
  });
  const isSearched = marks.some(({ left }) => left > 0)
    ? " The filters only-A, only-B, changed and moved do not find those differences."
    : "";
  return said.length === 0 ? "" : `This page has no room for ${said.join(", ")}. The tables count them.${isSearched}`;
}

export function countsHtml({ counts }: DiffModel): string {
  const rows = counts.map(({ kind, counts: of }) => {
    const cells = [of.same, of["only-first"], of["only-second"], of.changed, of.moved];
    return `<tr><th scope="row">${kind}</th>${cells.map((count) => `<td class="num">${formatCount(count)}</td>`).join("")}</tr>`;
  });
  const head = ["same", MARKS["only-first"], MARKS["only-second"], MARKS.changed, MARKS.moved];
  return `<section class="sec" id="counts"><header><h2>Events after the first difference</h2><p>They are matched by node, kind, name and occurrence.</p></header>
<div class="wide" tabindex="0" role="region" aria-label="Counts"><table><thead><tr><th>kind</th>${head.map((name) => `<th class="num">${name}</th>`).join("")}</tr></thead><tbody>${rows.join("")}</tbody></table></div></section>`;
}

export function rowsHtml({ rows, total }: DiffModel): string {
  const options = (Object.keys(MARKS) as DiffMark[]).map((mark) => `<option value="${mark}">${MARKS[mark]}</option>`);
  // Actions are the most useful group, if there are any.
  const first = rows.some(({ group }) => group === "events") ? " selected" : "";
  const listed =
    rows.length === total
      ? `All ${plural(total, "difference")}.`
      : `${formatCount(rows.length)} of ${plural(total, "difference")}: the first of each kind. faultline report --format ndjson writes every record of a run.`;
  return `<section class="sec" id="differences"><header><h2>Differences</h2><p>${listed}</p></header>
<p id="choose"><label>Difference<select id="mark" class="btn"><option value="">all</option>${options.join("")}</select></label><label>Kind<select id="group" class="btn"><option value="">all</option><option value="events"${first}>states, calls, faults</option><option value="messages">messages</option><option value="points">program events, links</option><option value="timers">timers</option></select></label><span id="shown" role="status"></span></p>
<div class="scroll" tabindex="0" role="region" aria-label="Differences"><table id="rows"><thead><tr><th>difference</th><th class="num">time, s</th><th>who</th><th>what</th></tr></thead><tbody>${rows.map(rowHtml).join("")}</tbody></table></div>${rows.length > PRINTED_MAX ? `<p class="note paper">Only the first ${PRINTED_MAX} are printed.</p>` : ""}</section>`;
}

function rowHtml({ mark, group, record, by, other }: DiffRow): string {
  const moved = mark === "moved" ? `, ${signed(by)} in B` : "";
  const also = other === "" ? "" : `<small>B: ${escapeHtml(other)}</small>`;
  return `<tr data-mark="${mark}" data-group="${group}"><td>${MARKS[mark]}${moved}</td><td class="t"><a href="#t=${record.time}">${formatSeconds(record.time).replace(" s", "")}</a></td><td>${escapeHtml(record.who)}</td><td>${escapeHtml(record.text)}${also}</td></tr>`;
}

function signed(by: Micros): string {
  const length = Math.abs(by);
  return `${length < 1_000 ? `${length} µs` : formatSeconds(length)} ${by < 0 ? "earlier" : "later"}`;
}

function letter(run: number): "A" | "B" {
  return run === 0 ? "A" : "B";
}
