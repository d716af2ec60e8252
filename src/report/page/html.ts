import type { ClusterExplanation } from "../../trace/cluster-explanation.ts";
import type { Explanation } from "../../trace/explanation.ts";
import { formatSeconds } from "../../trace/units.ts";
import { CLUSTER_STYLE, clusterTopHtml } from "./cluster-html.ts";
import { escapeHtml } from "./escape.ts";
import { GLANCE_STYLE } from "./glance-html.ts";
import { clusterRestHtml, explainedTopHtml, findingsHtml, restHtml, topHtml } from "./html-parts.ts";
import { barHtml, helpHtml, keysHtml, pageHtml, searchHtml, stageHtml, type SearchExamples } from "./html-page.ts";
import type { ReportModel } from "../model/model.ts";
import type { PageContent } from "../model/page-content.ts";
import { hasChanged } from "../model/state-at.ts";
import type { StoryItem } from "../model/told-model.ts";
import { RACE_STYLE } from "./race-style.ts";
import { logsHtml, REQUESTS_STYLE, requestsHtml } from "./requests-html.ts";
import { momentWords, stateTableHtml } from "./state-table.ts";
import { plural, shortSeconds } from "../../trace/words.ts";
import { COMPARISON_STYLE, comparisonHtml } from "./comparison-html.ts";

/** Keys at the foot of the page; all of them are in the help. */
const FEW_KEYS = [
  ["←", "→", "previous, next state change"],
  ["N", "P", "violation"],
  ["C", "back to its cause"],
] as const;

const KEYS = [
  ["←", "→", "previous, next state change"],
  ["Shift ←", "Shift →", "previous, next event"],
  ["N", "P", "next, previous violation, with what led to it"],
  ["C", "one step back towards its cause, as far as the fault"],
  ["B", "the fault before the cursor"],
  ["H", "first window"],
  ["X", "order of events instead of time: bursts open up; then, where nodes keep hybrid clocks, order of their stamps"],
  ["E", "save a picture, the records or a text of this window"],
] as const;

const MARKS = [
  ["line with a head", "a message delivered; dashed: an answer; ink: a state change came from it"],
  ["×", "a message lost, at the boundary that stopped it, or half-way, or at a receiver that was down"],
  ["dotted line", "a message still on its way at the end"],
  ["ring at a head", "a message that one sent later on the same link overtook; two heads: a second copy of a message"],
  ["L C P F", "leader, candidate, pre-candidate, follower; the first letter of any other state"],
  ["diamond", "something a program or the world noted: a vote, a commit, a sync"],
  ["slanted hatch", "fenced: writes refused"],
  ["opposite hatch", "states that contradict each other: a rule was broken"],
  ["cross hatch", "the process is down; lines inside a band: it is paused"],
  ["tints, A and B", "sides of a partition; stripes: it flaps"],
  ["filled bar", "a client's call that was answered; hollow with ×: refused; open at the right: no answer"],
  ["tick in a bar", "when the call can have taken effect; choose a call: a line goes through the order of its key"],
  ["step line", "how far a wall clock is off"],
  [
    "triangle at the axis",
    "by stamps: one smaller than one given out before; filled: no larger than one that led to it",
  ],
] as const;

const BUTTONS = [
  ["previous-event", "", "‹ event"],
  ["next-event", "", "event ›"],
  ["previous-state", "", "‹ state change"],
  ["next-state", "", "state change ›"],
  ["previous-violation", "", "‹ violation"],
  ["next-violation", "", "violation ›"],
] as const;

const SAVED = [
  ["picture", "picture of this window", "PNG"],
  ["overview", "picture of the whole run", "SVG"],
  ["records", "what this page knows of this window", "NDJSON"],
  ["letters", "this window in letters, for a comment", "Markdown"],
] as const;

/** Formats that the command line writes, by the tool that reads them. */
const FROM_TRACE = [
  ["chrome-trace", "Perfetto"],
  ["shiviz", "ShiViz"],
] as const;

/**
 * The page of one run.
 *
 * @param overview The picture of the whole run as XML; `undefined` for a page without it.
 */
export function renderHtml(content: PageContent, overview: string | undefined): string {
  const { model, explanation, cluster, requests, latency, comparison } = content;
  const picture =
    overview === undefined
      ? ""
      : `<div class="wide" tabindex="0" role="region" aria-label="Picture of the whole run"><div class="whole">${overview.replace(/^<\?xml[^>]*\?>/, "")}</div></div>`;
  const dots = latency === undefined ? "" : "A dot is a request, a cross one that failed. ";
  // The chart of the components has the whole run already.
  const hasGlance = model.glance !== undefined && explanation === undefined && cluster === undefined;
  const sections: Sections = {
    requests:
      requests === undefined
        ? ""
        : requestsHtml(requests.table, requests.details === undefined) + logsHtml(requests.table),
    whole: hasGlance
      ? ""
      : `<section class="sec" id="whole"><header><h2>The whole run</h2><p>${dots}Drag the frame to move the timeline below.</p></header>
${picture}</section>`,
    timeline:
      timelineHtml(model, overview !== undefined && !hasGlance) +
      (latency === undefined || model.partitions.length > 0 || model.nodes.some(hasChanged) ? stateHtml(model) : ""),
  };
  const parts = [
    ...arrange(content, sections),
    searchHtml([""], [], latency && serviceExamples(model)),
    keysHtml(FEW_KEYS),
  ];
  const steps =
    cluster === undefined ? explanation && listNumberedSteps(explanation) : listClusterSteps(cluster.explanation);
  return pageHtml({
    title: `${explanation?.title ?? model.headline} · ${model.scenario} · seed ${model.seed}`,
    body: `<main>\n${parts.filter(Boolean).join("\n")}\n</main>\n${helpHtml(KEYS, MARKS)}`,
    style:
      (hasGlance ? GLANCE_STYLE : "") +
      (cluster ? CLUSTER_STYLE : "") +
      (explanation ? RACE_STYLE : "") +
      (comparison ? COMPARISON_STYLE : "") +
      ((requests ?? explanation ?? cluster) ? REQUESTS_STYLE : ""),
    model: steps === undefined ? model : { ...model, story: steps },
    blocks: { "request-data": requests?.table, details: requests?.details },
  });
}

interface Sections {
  readonly requests: string;
  readonly whole: string;
  /** With the table of the nodes' states. */
  readonly timeline: string;
}

/** The order of a page. That of a cluster has its picture first and its rules last, and that of a service its requests first. */
function arrange(content: PageContent, { requests, whole, timeline }: Sections): string[] {
  const { model, explanation, cluster, latency, comparison, hasCluster = false } = content;
  const outcomes = comparison === undefined ? "" : comparisonHtml(comparison, explanation === undefined);
  if (cluster !== undefined)
    return [
      clusterTopHtml(model, cluster.explanation, cluster.anomaly),
      `<details class="fold" id="whole-fold"><summary>Show the whole run</summary>${whole}</details>`,
      timeline,
      clusterRestHtml(model),
      requests,
    ];
  if (explanation !== undefined)
    return [explainedTopHtml(model, explanation, outcomes), requests, whole, timeline, restHtml(model, explanation)];
  const shown = latency === undefined ? model : withoutRepeats(model);
  if (hasCluster && comparison === undefined) return [topHtml(shown, whole), timeline, findingsHtml(shown), requests];
  return [topHtml(shown) + outcomes, findingsHtml(shown), requests, whole, timeline];
}

/** The lede has the message of a violation, and the headline its rule, so the story and its card omit them. */
function withoutRepeats(model: ReportModel): ReportModel {
  const said = model.findings.find(({ message }) => model.lede.includes(message));
  if (said === undefined) return model;
  const isNew = (text: string): boolean => !model.headline.includes(text.replace(/\.$/, ""));
  const [rule = "", expected = ""] = [said.rule, said.expected].map((text) => (isNew(text) ? text : ""));
  const card = { ...said, rule, expected, message: `Broken at ${formatSeconds(said.time)}` };
  return {
    ...model,
    story: model.story.map((item) => (item.text === said.message ? { ...item, text: "The rule is broken." } : item)),
    findings: model.findings.map((finding) => (finding === said ? card : finding)),
  };
}

/** The discs of the timeline are those of the first screen. */
function listNumberedSteps({ rows }: Explanation): StoryItem[] {
  return rows.flatMap(({ number, time, text, record, isBad = false }) =>
    number === undefined ? [] : { number, time, since: -1, text, limit: "", isBad, record },
  );
}

function listClusterSteps({ steps }: ClusterExplanation): StoryItem[] {
  return steps.map(({ time, text, record, isBad = false }, i) => ({
    number: i + 1,
    time,
    since: -1,
    text,
    limit: "",
    isBad,
    record,
  }));
}

function serviceExamples({ names }: ReportModel): SearchExamples {
  const [first = "", second = first] = names;
  return {
    query: `dropped node:${first} 1s..2s`,
    words: [`${first}->${second}`, `node:${first}`, "kind:point", "kind:fault", "dropped", "violation", "1s..2s"],
    relation: "dropped preceded by kind:fault within 500ms",
  };
}

function timelineHtml(model: ReportModel, hasOverview: boolean): string {
  const buttons = BUTTONS.filter(([act]) => model.findings.length > 0 || !act.endsWith("violation"));
  return `<section class="sec" id="main"><header><h2 id="main-title">${escapeHtml(windowTitle(model))}</h2><p>Numbers are those of the steps above.</p><span class="r">wheel zooms &ensp;·&ensp; drag moves &ensp;·&ensp; click sets the cursor</span></header>
${stageHtml("", "Timeline. Arrow keys step through state changes.")}${barHtml(buttons, saveHtml(hasOverview))}<p class="note" id="drawn"></p>${leftHtml(model)}<p class="quiet" id="live" aria-live="polite"></p>
<noscript><p class="note">The timeline is drawn by this page's own script; without it, verdict, story, findings and the whole run above are complete.</p></noscript></section>`;
}

function stateHtml(model: ReportModel): string {
  return `<section class="sec" id="state"><header><h2 id="state-title">All nodes at ${formatSeconds(model.cursor)}</h2><p id="state-words">${escapeHtml(momentWords([model], model.cursor))}</p><span class="r"><kbd>←</kbd> <kbd>→</kbd> previous, next state change</span></header>
${stateTableHtml([model], model.cursor)}</section>`;
}

/** Lists the saved formats of the page, and the commands for formats that need the trace. */
function saveHtml(hasOverview: boolean): string {
  const files = SAVED.filter(([what]) => what !== "overview" || hasOverview).map(
    ([what, words, ending]) => `<button type="button" data-save="${what}">${words}</button> <small>${ending}</small>`,
  );
  const commands = FROM_TRACE.map(
    ([format, tool]) =>
      `<dt>${tool}</dt><dd><code id="for-${format}"></code> <button type="button" data-copy="for-${format}" aria-label="copy the command for ${tool}">copy</button></dd>`,
  );
  return `<details class="save" id="save"><summary>save</summary><ul>${files.map((file) => `<li>${file}</li>`).join("")}</ul><p>For other tools, from the trace beside this page:</p><dl>${commands.join("")}</dl></details>`;
}

function leftHtml({ left, points, replay }: ReportModel): string {
  const parts: string[] = [];
  if (left.messages > 0)
    parts.push(
      `${plural(left.messages, "message")} more than ${formatSeconds(left.radius)} before or after the first fault and the findings ${left.messages === 1 ? "is" : "are"} not in this page; counts and marks of the whole run include them.`,
    );
  if (points.left > 0)
    parts.push(`${plural(points.left, "point")} of the commonest names ${points.left === 1 ? "is" : "are"} not in it.`);
  if (left.stamps > 0)
    parts.push(`The order of ${plural(left.stamps, "stamp")} of hybrid clocks is not in it either: they are too many.`);
  if (parts.length === 0) return "";
  return `<p class="note" id="left">${escapeHtml(`${parts.join(" ")} The run's trace.bin has them all: ${replay}`)}</p>`;
}

function windowTitle(model: ReportModel): string {
  return `${shortSeconds(model.window.from).replace(" s", "")} to ${shortSeconds(model.window.to)}`;
}
