import type { Explanation } from "../../trace/explanation.ts";
import { formatSeconds } from "../../trace/units.ts";
import { escapeHtml } from "./escape.ts";
import { glanceHtml } from "./glance-html.ts";
import { subjectHtml } from "./html-page.ts";
import type { ReportModel } from "../model/model.ts";
import type { Finding, Rule, StoryItem, Why, WhyStep } from "../model/told-model.ts";
import { ledeHtml, raceHtml } from "./race-html.ts";
import { whyDiagram } from "./why-diagram.ts";
import { whoWords } from "../words.ts";
import { formatCount, plural, shorten } from "../../trace/words.ts";

const MARKS = {
  held: '<svg width="26" height="26" viewBox="0 0 26 26" aria-hidden="true"><circle cx="13" cy="13" r="12" fill="none" stroke="var(--ok)" stroke-width="2"/><path d="M7.5 13.4l3.8 3.8 7.2-8" fill="none" stroke="var(--ok)" stroke-width="2.2" stroke-linecap="round" stroke-linejoin="round"/></svg>',
  violated:
    '<svg width="26" height="26" viewBox="0 0 26 26" aria-hidden="true"><path d="M8 1.5h10L24.5 8v10L18 24.5H8L1.5 18V8z" fill="var(--bad)"/><path d="M8.6 8.6l8.8 8.8M17.4 8.6l-8.8 8.8" stroke="var(--bg)" stroke-width="2.4" stroke-linecap="round"/></svg>',
  open: '<svg width="26" height="26" viewBox="0 0 26 26" aria-hidden="true"><circle cx="13" cy="13" r="12" fill="none" stroke="var(--ink2)" stroke-width="2" stroke-dasharray="4 3"/><path d="M7.5 13h11" stroke="var(--ink2)" stroke-width="2.2" stroke-linecap="round"/></svg>',
} as const;

const RULE_MARKS = {
  holds: '<path d="M1 4.8l2.6 2.7L9 1" fill="none" stroke="var(--ok)" stroke-width="1.7"/>',
  violated: '<path d="M1.2.8l7 7M8.2.8l-7 7" fill="none" stroke="var(--bad)" stroke-width="2"/>',
  inconclusive:
    '<circle cx="5" cy="4.5" r="3.2" fill="none" stroke="var(--ink2)" stroke-width="1.4" stroke-dasharray="2 1.5"/>',
} as const;

/** A story of more lines shows the others when it is asked. */
const STORY_LINES_MAX = 12;

/**
 * Shows the subject, verdict, summary and story, with facts and the replay command beside them.
 *
 * @param overview  The section with the whole run, if it belongs under the headline.
 */
export function topHtml(model: ReportModel, overview = ""): string {
  const { glance } = model;
  const subject = subjectHtml([model.scenario, `seed ${model.seed}`], model.about);
  const verdict = `${outcomeMark(model.outcome)}<span>${escapeHtml(model.headline)}</span></h1>
<p class="lede">${escapeHtml(model.lede)}</p>`;
  const rest = `${storyHtml(model)}${figuresHtml(model)}
</div><aside>${factsHtml(model)}${replayBoxHtml(model)}</aside></div>`;
  const picture = glance === undefined ? overview : glanceHtml(glance, model.endTime);
  return picture === ""
    ? `${subject}\n<div class="top"><div>\n<h1>${verdict}\n${rest}`
    : `${subject}\n<h1 class="title">${verdict}\n${picture}\n<div class="top glanced"><div>${rest}`;
}

function factsHtml({ facts }: ReportModel): string {
  const rows = facts.map(
    ({ name, value, small }) =>
      `<dt>${escapeHtml(name)}</dt><dd>${escapeHtml(value)}${small === "" ? "" : ` <small>${escapeHtml(small)}</small>`}</dd>`,
  );
  return `<dl class="facts">${rows.join("")}</dl>`;
}

/** In place of {@link topHtml}: the violation in the user's requests and lines. */
export function explainedTopHtml(model: ReportModel, explanation: Explanation, outcomes = ""): string {
  return `${subjectHtml([model.scenario, `seed ${model.seed}`], model.about)}
<div class="top explained"><div><h1>${MARKS.violated}<span>${escapeHtml(explanation.title)}</span></h1>${ledeHtml(explanation)}${outcomes}</div>${replayBoxHtml(model)}</div>
${raceHtml(explanation)}`;
}

export function replayBoxHtml({ replay }: ReportModel): string {
  return `<div class="replay"><div><span>Replay this run</span><button type="button" id="copy">copy</button></div><code id="replay">${replayHtml(replay)}</code></div>`;
}

export function outcomeMark(outcome: ReportModel["outcome"]): string {
  return outcome === "holds" ? MARKS.held : outcome === "violated" ? MARKS.violated : MARKS.open;
}

/** The command with its options unbroken: a line may end only between them. */
function replayHtml(command: string): string {
  return escapeHtml(command).replace(/--[a-z-]+ \S{1,40}/g, (option) => `<span class="option">${option}</span>`);
}

function storyHtml(model: ReportModel): string {
  if (model.story.length === 0) return "";
  const groups = model.partitions.flatMap((partition) =>
    partition.groups.map((group) => group.map((node) => model.names[node] ?? "").join(" ")),
  );
  const lines = model.story.map((item) => storyLine(item, groups));
  const isLong = lines.length > STORY_LINES_MAX + 2 && !model.story.slice(STORY_LINES_MAX).some(({ isBad }) => isBad);
  if (!isLong) return `<ol class="story">${lines.join("")}</ol>`;
  const rest = lines.slice(STORY_LINES_MAX);
  const last = formatSeconds(model.story[model.story.length - 1]?.time ?? 0);
  return `<ol class="story">${lines.slice(0, STORY_LINES_MAX).join("")}</ol><details class="more"><summary>${plural(rest.length, "more step")}, until ${last}</summary><ol class="story" start="${String(STORY_LINES_MAX + 1)}">${rest.join("")}</ol></details>`;
}

function figuresHtml({ figures }: ReportModel): string {
  if (figures.length === 0) return "";
  const rows = figures.map(
    ({ name, value, isGood }) =>
      `<dt>${escapeHtml(name)}</dt><dd${isGood ? "" : ' class="bad"'}>${escapeHtml(value)}</dd>`,
  );
  return `<dl class="figures">${rows.join("")}</dl>`;
}

function storyLine(item: StoryItem, groups: readonly string[]): string {
  const since = item.since > 0 ? `+${formatSeconds(item.since)}` : "";
  const limit = item.limit === "" ? "" : `<span class="lim">${escapeHtml(item.limit)}</span>`;
  let text = escapeHtml(item.text);
  for (const group of groups.map(escapeHtml))
    if (group.includes(" ")) text = text.replace(group, () => `<b>${group}</b>`);
  return `<li><a href="#t=${String(item.time)}" data-time="${String(item.time)}"${item.isBad ? ' class="bad"' : ""}><span class="n">${String(item.number)}</span><span class="t">${formatSeconds(item.time)}</span><span class="d">${since}</span><span class="s">${text}${limit}</span></a></li>`;
}

/** Violations as cards, then every rule with the number of records it judged. */
export function findingsHtml(model: ReportModel, more = ""): string {
  const cards = model.findings.map((finding) => findingHtml(finding, model.names)).join("");
  const keys = model.findings.length > 0 ? '<span class="r"><kbd>N</kbd> next &ensp;<kbd>P</kbd> previous</span>' : "";
  return `<section class="sec" id="findings"><header><h2>Findings</h2><p>${escapeHtml(findingsWords(model))}</p>${keys}</header>${cards}${notesHtml(model)}${rulesHtml(model.rules)}${more}</section>`;
}

/** In place of {@link findingsHtml} on a page with an explanation: what the first screen has not said, mostly folded. */
export function restHtml(model: ReportModel, { rule }: Explanation): string {
  const explained = model.findings.find(({ checker, time }) => checker === rule.name && time === rule.time);
  const cards = model.findings.filter((one) => one !== explained).map((one) => findingHtml(one, model.names));
  const story = model.story.filter(({ text }) => !model.findings.some(({ message }) => message === text));
  const causes = explained?.why === undefined ? "" : whyHtml(explained.why, model.names);
  const stack = explained?.stack === undefined ? "" : `<article class="card"><dl>${stackRow(explained)}</dl></article>`;
  return `<section class="sec" id="findings"><header><h2>Rules</h2><p>${escapeHtml(findingsWords(model))}</p></header>${stack}${cards.join("")}${notesHtml(model)}${rulesHtml(model.rules)}
${fold("The story of the run", storyHtml({ ...model, story }) + figuresHtml(model))}
${fold("The records that lead to the violation", causes && `<div class="card"><h3 class="quiet">Causes</h3>${causes}</div>`)}
${fold("Facts of the run", factsHtml(model))}</section>`;
}

/** The rest of a page that begins with the failure of a cluster: every finding in full, the rules, and the folded story. */
export function clusterRestHtml(model: ReportModel): string {
  const story = fold("The story of the run", storyHtml(model) + figuresHtml(model));
  return findingsHtml(model, story + fold("Facts of the run", factsHtml(model)));
}

function fold(summary: string, html: string): string {
  return html === "" ? "" : `<details class="aside"><summary>${summary}</summary>${html}</details>`;
}

function findingsWords(model: ReportModel): string {
  const count = (verdict: Rule["verdict"]): number => model.rules.filter((rule) => rule.verdict === verdict).length;
  const parts = [`${plural(count("holds"), "rule")} held`];
  if (count("inconclusive") > 0) parts.push(`${formatCount(count("inconclusive"))} could not be decided`);
  if (count("not-exercised") > 0) parts.push(`${formatCount(count("not-exercised"))} had nothing to check`);
  const found = model.findings.length === 0 ? "None" : plural(model.findings.length, "finding");
  return `${found}. ${parts.join(", ")}. The number is how often each rule was checked.`;
}

function findingHtml(finding: Finding, names: readonly string[]): string {
  const row = (name: string, text: string): string =>
    text === "" ? "" : `<dt>${name}</dt><dd>${escapeHtml(text)}</dd>`;
  const place = finding.record < 0 ? "" : `&amp;sel=e${String(finding.record)}`;
  return `<article class="card"><h3><a href="#t=${String(finding.time)}${place}" data-time="${String(finding.time)}" data-record="${String(finding.record)}">${escapeHtml(finding.message)}</a></h3><dl>${row("rule", `${finding.checker}: ${finding.rule}`)}${row("expected", finding.expected)}${row("observed", finding.observed)}${stackRow(finding)}${printedRow(finding)}</dl>${finding.why === undefined ? "" : whyHtml(finding.why, names)}</article>`;
}

function printedRow({ lines = [] }: Finding): string {
  const rows = lines.map(({ node, time, text, isCause }) => {
    const row = escapeHtml(`${formatSeconds(time)}  ${node}  ${text}`);
    return isCause === true ? `<b>${row}</b>` : row;
  });
  return rows.length === 0 ? "" : `<dt>printed</dt><dd><pre class="stack">${rows.join("\n")}</pre></dd>`;
}

function notesHtml({ notes = [] }: ReportModel): string {
  const rows = notes.map((note) => `<dt>note</dt><dd>${escapeHtml(note)}</dd>`);
  return rows.length === 0 ? "" : `<article class="card"><dl>${rows.join("")}</dl></article>`;
}

function stackRow({ stack = [] }: Finding): string {
  return stack.length === 0 ? "" : `<dt>stack</dt><dd><pre class="stack">${escapeHtml(stack.join("\n"))}</pre></dd>`;
}

/** The way to the violation: a list and, with the same numbers, a picture. */
function whyHtml(why: Why, names: readonly string[]): string {
  const shown = why.steps.filter((step) => step.isShown);
  const all = why.steps.length + why.left;
  const rest = why.steps.length - shown.length;
  const left = why.left > 0 ? ` ${plural(why.left, "record")} further back had no room.` : "";
  const more =
    rest === 0
      ? ""
      : `<details><summary>All ${String(why.steps.length)} records, with what each has to do with it</summary>${whyTable(why, why.steps, true)}</details>`;
  return `<div class="whys"><div><h4>Why <small>${String(shown.length)} of ${formatCount(all)} records lead to it.${left}</small></h4>${whyTable(why, shown, false)}</div><div><h4>The same records as they follow from each other <small>equal steps, not to time scale</small></h4>${whyDiagram(why, names)}</div></div>${more}`;
}

function whyTable(why: Why, steps: readonly WhyStep[], isFull: boolean): string {
  let number = 0;
  const rows = steps.map((step, index) => {
    const before = index === 0 ? -1 : why.steps.indexOf(steps[index - 1] as WhyStep);
    const skipped = why.steps.indexOf(step) - before - 1;
    const gap =
      isFull || skipped === 0
        ? ""
        : `<tr class="gap"><td></td><td></td><td colspan="2">${plural(skipped, "record")} between</td></tr>`;
    const mark = step.isShown ? String(++number) : "";
    const because = isFull ? `<td class="dim">${escapeHtml(step.because)}</td>` : "";
    const title = isFull ? "" : ` title="${escapeHtml(step.because)}"`;
    return `${gap}<tr${step.isLast ? ' class="bad"' : ""}${title}><td class="n">${mark}</td><td class="t"><a href="#t=${String(step.time)}&amp;sel=e${String(step.record)}" data-time="${String(step.time)}" data-record="${String(step.record)}">${formatSeconds(step.time).replace(" s", "")}</a></td><td>${escapeHtml(shorten(whoWords(step), 24))}</td><td>${escapeHtml(step.text)}</td>${because}</tr>`;
  });
  const head = `<tr><th>no.</th><th>time, s</th><th>who</th><th>what</th>${isFull ? "<th>why it is here</th>" : ""}</tr>`;
  return `<table class="whylist"><thead class="quiet">${head}</thead><tbody>${rows.join("")}</tbody></table>`;
}

/** Rules that judged something, and behind one line those that had nothing to judge, which are most in most runs. */
function rulesHtml(rules: readonly Rule[]): string {
  if (rules.length === 0) return '<p class="note">No rule was asked for.</p>';
  const idle = rules.filter((rule) => !isExercised(rule));
  const grid = `<div class="rules">${rules.filter(isExercised).map(ruleHtml).join("")}</div>`;
  if (idle.length === 0) return grid;
  const reasons = idle.map(({ name, rule, reason }) => {
    return `<li title="${escapeHtml(rule)}">${escapeHtml(name)}: ${escapeHtml(reason)}</li>`;
  });
  return `${grid}<details class="idle"><summary>${plural(idle.length, "rule")} had nothing to check, and why</summary><ul>${reasons.join("")}</ul></details>`;
}

type ExercisedRule = Rule & { readonly verdict: keyof typeof RULE_MARKS };

function isExercised(rule: Rule): rule is ExercisedRule {
  return rule.verdict !== "not-exercised";
}

function ruleHtml(rule: ExercisedRule): string {
  const kind = rule.verdict === "violated" ? ' class="bad"' : "";
  const count =
    rule.verdict === "violated" ? "violated" : rule.verdict === "holds" ? formatCount(rule.judged) : "not decided";
  // A reason is a sentence, and the cell a number wide.
  const title = rule.reason === "" ? rule.rule : `${rule.rule}\n\n${count}: ${rule.reason}`;
  return `<div${kind} title="${escapeHtml(title)}"><span class="v"><svg width="10" height="9" viewBox="0 0 10 9" role="img" aria-label="${rule.verdict}">${RULE_MARKS[rule.verdict]}</svg></span><span>${escapeHtml(rule.name)}<small>${escapeHtml(rule.title)}</small></span><span class="c">${escapeHtml(count)}</span></div>`;
}
