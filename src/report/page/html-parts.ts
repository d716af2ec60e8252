// The parts of the summary. Each step and each cause is a link to its event in the timeline.
import type { Explanation } from "../../results/explanation.ts";
import { formatSeconds } from "../../text/units.ts";
import { formatCount, plural, shorten } from "../../text/words.ts";
import type { ReportModel } from "../model/model.ts";
import type { Finding, Rule, Status, StoryItem, Why, WhyStep } from "../model/told-model.ts";
import { whoWords } from "../words.ts";
import { commandWordsHtml, escapeHtml, hrefOf, sentenceHtml } from "./escape.ts";
import { iconHtml } from "./icons.ts";
import { ledeHtml, raceHtml } from "./race-html.ts";
import { testHtml } from "./test-html.ts";
import { isSkippedLive, NOT_REPEATABLE } from "../../results/live-words.ts";

/** A story of more lines shows the others when it is asked. */
const STORY_LINES_MAX = 12;
/** A headline with more characters than this is set smaller. */
const HEADLINE_LONG = 80;

const OPEN_TIMELINE = `<a class="btn main" href="#timeline">Open the timeline${iconHtml("next")}</a>`;

export function titleHtml(status: Status, title: string): string {
  return `<h1${title.length > HEADLINE_LONG ? ' class="long"' : ""}>${iconHtml(status)}<span>${sentenceHtml(title)}</span></h1>`;
}

/** A headline of a failed rule is the rule, and what follows that stands under it. */
export function headlineHtml(status: Status, headline: string, lede = ""): string {
  const [, title = headline, rest = ""] = /^(Rule failed: .*?)\. (.*)$/s.exec(headline) ?? [];
  const words = lede.startsWith(`${title}.`) ? lede.slice(title.length + 1).trim() : lede || rest;
  return titleHtml(status, title) + (words === "" ? "" : `<p class="lede">${sentenceHtml(words)}</p>`);
}

/** @param picture  The whole run, if it belongs under the headline. */
export function topHtml(model: ReportModel, picture = ""): string {
  const { status, headline, lede } = model;
  const about = model.about === "" ? "" : `<p class="note" id="about">${escapeHtml(model.about)}</p>`;
  return `${headlineHtml(status, headline, lede)}${about}\n${picture}\n${runAccountHtml({ ...model, about: "" })}`;
}

/** The story of a run and its figures. Its version, digest and counts are folded. */
export function runAccountHtml(model: ReportModel): string {
  const facts = fold("About this run", factsHtml(model));
  const story = storyHtml(model) + figuresHtml(model);
  return accountHtml(model, { story, aside: facts, test: testHtml(model.test), isTestFirst: true });
}

interface Account {
  readonly story: string;
  readonly aside: string;
  /** The steps of a test. */
  readonly test: string;
  /** False if the story explains a broken rule, which is often the cause of what that test saw. */
  readonly isTestFirst: boolean;
}

/** The steps of a run, and beside them its replay command and whatever else a page has. */
export function accountHtml(model: ReportModel, { story, aside, test, isTestFirst }: Account): string {
  const steps = story === "" ? '<p class="note">No fault or change of role is recorded.</p>' : story;
  const parts = [`<h2>What happened</h2>${steps}`, test];
  return `<div class="account"><div>${(isTestFirst ? parts.toReversed() : parts).join("")}${OPEN_TIMELINE}</div>
<div>${replayHtml(model)}${aside}</div></div>`;
}

function factsHtml({ facts, about }: ReportModel): string {
  const rows = facts.map(
    ({ name, value, small }) =>
      `<dt>${escapeHtml(name)}</dt><dd>${escapeHtml(value)}${small === "" ? "" : ` <small>${escapeHtml(small)}</small>`}</dd>`,
  );
  return `<dl class="facts">${rows.join("")}</dl>${about === "" ? "" : `<p class="note">${escapeHtml(about)}</p>`}`;
}

/** In place of {@link topHtml}: the violation in the user's requests and lines. */
export function explainedTopHtml(model: ReportModel, explanation: Explanation, outcomes = ""): string {
  return `<div class="explained"><div>${titleHtml("failed", explanation.title)}${ledeHtml(explanation)}${outcomes}</div><div>${replayHtml(model)}</div></div>
${raceHtml(explanation, testHtml(model.test, model.story) + OPEN_TIMELINE)}`;
}

function replayHtml({ replay, replayFolder, folderHref = ".", isLive }: ReportModel): string {
  const command = commandWordsHtml(
    replay,
    replayFolder === undefined ? undefined : { word: replayFolder, href: folderHref },
  );
  const box = `<div class="command"><code id="replay">${command}</code><button type="button" class="btn square" data-copy="replay" aria-label="Copy the command">${iconHtml("copy")}</button></div>`;
  if (!isLive) return `<h2>Replay this run</h2>${box}`;
  return `<h2>Run it live again</h2>${box}<p class="note">This run was live. It ${NOT_REPEATABLE}.</p>`;
}

interface Step extends Pick<StoryItem, "number" | "time" | "text" | "record"> {
  readonly isBad?: boolean;
  /** True if the records only suggest it. */
  readonly isGuess?: boolean;
  /** Its index among the sentences of the model, if it has no record of its own. */
  readonly sentence?: number;
  readonly since?: number;
  readonly limit?: string;
}

export function stepsHtml(steps: readonly Step[]): string {
  const items = steps.map((step) => {
    const { number, time, text, isBad = false, isGuess = false, since = -1, limit = "" } = step;
    const style = isBad ? ' class="bad"' : isGuess ? ' class="guess" title="Inferred from the records"' : "";
    const notes = [since > 0 ? `+${formatSeconds(since)}` : "", limit].filter((note) => note !== "");
    const small = notes.map((note) => ` <small>${escapeHtml(note)}</small>`).join("");
    return `<li><a href="${hrefOf(step, step.sentence)}"${style}><span class="n">${number}</span><span class="t">${formatSeconds(time)}</span><span class="s">${sentenceHtml(text)}${small}</span>${iconHtml("next")}</a></li>`;
  });
  return `<ol class="steps">${items.join("")}</ol>`;
}

function storyHtml({ story }: ReportModel): string {
  if (story.length === 0) return "";
  const rest = story.slice(STORY_LINES_MAX);
  if (rest.length <= 2 || rest.some(({ isBad }) => isBad)) return stepsHtml(story);
  const summary = `${plural(rest.length, "more step")}, until ${formatSeconds(story.at(-1)?.time ?? 0)}`;
  return `${stepsHtml(story.slice(0, STORY_LINES_MAX))}<details class="more"><summary>${summary}</summary>${stepsHtml(rest)}</details>`;
}

function figuresHtml({ figures }: ReportModel): string {
  if (figures.length === 0) return "";
  const rows = figures.map(
    ({ name, value, isGood }) =>
      `<dt>${escapeHtml(name)}</dt><dd${isGood ? "" : ' class="bad"'}>${escapeHtml(value)}</dd>`,
  );
  return `<dl class="figures">${rows.join("")}</dl>`;
}

/** Failures as cards, then every rule with the number of its checks. */
export function findingsHtml(model: ReportModel, first = ""): string {
  const cards = first + model.findings.map(findingHtml).join("");
  return `<section class="sec" id="findings"><header><h2>Rules</h2><p>${escapeHtml(countRules(model))}</p></header>${cards}${notesHtml(model)}${rulesHtml(model.rules)}</section>`;
}

/** In place of {@link findingsHtml} on a page with an explanation: what the first screen has not said, mostly folded. */
export function restHtml(model: ReportModel, { rule }: Explanation, whole: string): string {
  const explained = model.findings.find(({ checker, time }) => checker === rule.name && time === rule.time);
  const story = model.story.filter(({ text }) => !model.findings.some(({ message }) => message === text));
  const stack = explained?.stack === undefined ? "" : `<article class="card"><dl>${stackRow(explained)}</dl></article>`;
  return `${whole}${findingsHtml({ ...model, findings: model.findings.filter((one) => one !== explained) }, stack)}
<div class="folds">${fold("All steps of the run", storyHtml({ ...model, story }) + figuresHtml(model))}${fold("About this run", factsHtml(model))}</div>`;
}

/** The rest of a page that begins with the failure of a cluster: every failure in full, the rules, and the folded story. */
export function clusterRestHtml(model: ReportModel, whole: string): string {
  return `${findingsHtml(model)}
<div class="folds">${fold("The whole run", whole)}${fold("All steps of the run", storyHtml(model) + figuresHtml(model))}${fold("About this run", factsHtml(model))}</div>`;
}

function fold(summary: string, html: string): string {
  return html === "" ? "" : `<details class="aside"><summary>${summary}</summary>${html}</details>`;
}

function countRules({ rules }: ReportModel): string {
  const words = { violated: "failed", inconclusive: "inconclusive", holds: "passed", "not-exercised": "not exercised" };
  const parts = Object.entries(words).flatMap(([kind, word]) => {
    const { length } = rules.filter((rule) => rule.verdict === kind && !isSkippedLive(rule));
    return length === 0 ? [] : `${formatCount(length)} ${word}`;
  });
  const skipped = rules.filter(isSkippedLive).length;
  return [...parts, ...(skipped === 0 ? [] : [`${formatCount(skipped)} not checked`])].join(", ");
}

function findingHtml(finding: Finding): string {
  const { checker, rule, message, expected, observed, why } = finding;
  const row = (name: string, text: string): string =>
    text === "" ? "" : `<dt>${name}</dt><dd>${escapeHtml(text)}</dd>`;
  const rows = [
    row("Rule", rule === "" ? checker : `${checker}: ${rule}`),
    row("Expected", expected === rule ? "" : expected),
    row("Observed", observed),
    stackRow(finding),
    printedRow(finding),
  ];
  return `<article class="card"><h3>${iconHtml("failed")}<a href="${hrefOf(finding)}">${sentenceHtml(message)}</a></h3><dl>${rows.join("")}</dl>${why === undefined ? "" : whyHtml(why)}</article>`;
}

function printedRow({ lines = [] }: Finding): string {
  const rows = lines.map(({ node, time, text, isCause }) => {
    const row = escapeHtml(`${formatSeconds(time)}  ${node}  ${text}`);
    return isCause === true ? `<b>${row}</b>` : row;
  });
  return rows.length === 0 ? "" : `<dt>Output</dt><dd><pre class="stack">${rows.join("\n")}</pre></dd>`;
}

function notesHtml({ notes = [] }: ReportModel): string {
  const rows = notes.map((note) => `<dt>Note</dt><dd>${escapeHtml(note)}</dd>`);
  return rows.length === 0 ? "" : `<article class="card"><dl>${rows.join("")}</dl></article>`;
}

function stackRow({ stack = [] }: Finding): string {
  return stack.length === 0 ? "" : `<dt>Stack</dt><dd><pre class="stack">${escapeHtml(stack.join("\n"))}</pre></dd>`;
}

/** The events that led to a failure: the most important ones, and behind a line all of them. */
function whyHtml(why: Why): string {
  const { steps, left } = why;
  const shown = steps.filter((step) => step.isShown).length;
  const all = plural(steps.length + left, "event");
  const count = shown === steps.length + left ? `The ${all}` : `${formatCount(shown)} of the ${all}`;
  const more =
    shown === steps.length
      ? ""
      : `<details><summary>Show ${left > 0 ? "the last" : "all"} ${steps.length}, each with its reason</summary>${whyListHtml(why, true)}</details>`;
  return `<h4>Why <small class="dim">${count} that led to it</small></h4>${whyListHtml(why, false)}${more}`;
}

function whyListHtml({ steps }: Why, isFull: boolean): string {
  let last = -1;
  const items = steps.map((step, index) => {
    if (!isFull && !step.isShown) return "";
    const skipped = index - last - 1;
    last = index;
    return (skipped === 0 ? "" : `<li class="gap">${plural(skipped, "more event")}</li>`) + whyStepHtml(step, isFull);
  });
  return `<ol class="why">${items.join("")}</ol>`;
}

function whyStepHtml(step: WhyStep, showsReason: boolean): string {
  const because = escapeHtml(step.because);
  const what = `<span class="what">${escapeHtml(step.text)}${showsReason ? `<small>${because}</small>` : ""}</span>`;
  return `<li><a href="${hrefOf(step)}"${step.isLast ? ' class="bad"' : ""}${showsReason ? "" : ` title="${because}"`}><span class="t">${formatSeconds(step.time)}</span><span>${escapeHtml(shorten(whoWords(step), 40))}</span>${what}${iconHtml("next")}</a></li>`;
}

/** Rules that checked something, and behind one line those that had nothing to check, which are most in most runs. */
function rulesHtml(rules: readonly Rule[]): string {
  if (rules.length === 0) return '<p class="note">The scenario has no rules.</p>';
  const idle = rules.filter(({ verdict }) => verdict === "not-exercised");
  const grid = `<div class="rules">${rules
    .filter((rule) => !idle.includes(rule))
    .map(ruleHtml)
    .join("")}</div>`;
  const vacuous = idle.filter((rule) => !isSkippedLive(rule));
  return (
    grid +
    idleRulesHtml(vacuous, "had nothing to check") +
    idleRulesHtml(idle.filter(isSkippedLive), "not checked in a live run")
  );
}

function idleRulesHtml(idle: readonly Rule[], summary: string): string {
  if (idle.length === 0) return "";
  const reasons = idle.map(({ name, rule, reason }) => {
    return `<li title="${escapeHtml(rule)}">${escapeHtml(name)}: ${escapeHtml(reason)}</li>`;
  });
  return `<details class="idle"><summary>${plural(idle.length, "rule")} ${summary}</summary><ul>${reasons.join("")}</ul></details>`;
}

function ruleHtml({ name, title, rule, verdict, judged, reason }: Rule): string {
  const status = verdict === "violated" ? "failed" : verdict === "holds" ? "passed" : "inconclusive";
  const result = status === "passed" ? `<span class="unseen">passed </span>${plural(judged, "check")}` : status;
  // A reason is a sentence, and the cell is narrow.
  const tooltip = reason === "" ? rule : `${rule}\n\n${reason}`;
  return `<div${status === "failed" ? ' class="bad"' : ""} title="${escapeHtml(tooltip)}">${iconHtml(status)}<span>${escapeHtml(name)}<small>${escapeHtml(title)}</small></span><span class="c">${result}</span></div>`;
}
