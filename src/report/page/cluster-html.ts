// The first screen of a cluster's failure: the headline, one picture, the steps in sentences, and the code and output behind them.
import type { ClusterContent } from "../model/page-content.ts";
import type { RunAccount } from "../../results/run-account.ts";
import { isInference, type CodeLine, type ContextLine } from "../../results/cluster-explanation.ts";
import { SCRIPT_RULE } from "../../results/findings.ts";
import { formatSeconds } from "../../text/units.ts";
import type { PrintedLine } from "../../results/verdict.ts";
import { describeRuledOut } from "../history-words.ts";
import type { ReportModel } from "../model/model.ts";
import { findSentence } from "../model/state-at.ts";
import { withoutNeedlessGuesses } from "../picture/cluster-layout.ts";
import { CLUSTER_SVG_STYLE, drawCluster } from "../picture/cluster-svg.ts";
import { describeOmitted } from "../words.ts";
import { CONTEXT_HEADING } from "../../text/words.ts";
import { beliefsHtml } from "./beliefs-html.ts";
import { CYCLE_STYLE, cycleHtml } from "./cycle-html.ts";
import { escapeHtml } from "./escape.ts";
import { accountHtml, headlineHtml, stepsHtml } from "./html-parts.ts";
import { testHtml } from "./test-html.ts";

/** The picture is laid out for these widths, so that its text keeps its size, and the page shows one of them. */
const WIDTHS = { broad: 1_248, narrow: 720, small: 380 } as const;

export const CLUSTER_STYLE = `${CLUSTER_SVG_STYLE}${CYCLE_STYLE}
#picture{margin-top:22px}#picture>:not(.broad){display:none}
.account .lines{padding:2px 10px;border-radius:6px;background:var(--panel);font-size:12px;color:var(--ink2)}
.account .lines p{margin:6px 0;overflow-wrap:anywhere}
.account .lines b,.account .lines code{color:var(--ink)}
.account .lines code{font-size:11.5px}.account .lines .source{display:block}
@media (max-width:1000px){#picture>.broad{display:none}#picture>.narrow{display:block}}
@media (max-width:560px){#picture>.narrow{display:none}#picture>.small{display:block}}`;

/** If the content has an `anomaly`, the page draws its cycle, and the lanes show only faults. */
export function clusterTopHtml(
  model: ReportModel,
  { checker, headline, steps, context, code, remedy, beliefs }: RunAccount,
  { lanes: figure, stack, printed, anomaly }: ClusterContent,
): string {
  const hasCycle = anomaly?.cycle !== undefined;
  const hasFaults = steps.some(({ marks }) => marks.some(({ type }) => type === "fault"));
  const lanes = withoutNeedlessGuesses(figure).lanes.toSorted(
    (a, b) => model.names.indexOf(a.node) - model.names.indexOf(b.node),
  );
  const pictures = Object.entries(WIDTHS).map(
    ([name, width]) => `<div class="${name}">${drawCluster({ ...figure, lanes }, width)}</div>`,
  );
  const notes = [describeOmitted(figure), anomaly && describeRuledOut(anomaly)].filter((note) => note !== undefined);
  const list = stepsHtml(
    steps.map((step, index) => ({
      ...step,
      number: index + 1,
      isGuess: isInference(step),
      sentence: findSentence(model, step),
    })),
  );
  const story =
    list +
    notes.map((note) => `<p class="note">${escapeHtml(note)}</p>`).join("") +
    beliefsHtml(beliefs, model) +
    linesHtml(CONTEXT_HEADING, context.map(contextHtml));
  const { failure } = model.test ?? {};
  const ofTest = failure?.place;
  const isTestFirst = checker === SCRIPT_RULE;
  const alsoFailed =
    failure === undefined || isTestFirst
      ? ""
      : `<p class="lede">The test failed too, at ${formatSeconds(failure.time)}: ${escapeHtml(failure.message)}</p>`;
  const aside =
    linesHtml(
      "Stack",
      stack.map((frame) => `<p><code>${escapeHtml(frame)}</code></p>`),
    ) +
    linesHtml(
      "Your code",
      [...code, ...(ofTest?.code && code.length === 0 ? [{ ...ofTest, role: "the test fails" }] : [])].map(codeHtml),
    ) +
    linesHtml("Printed lines", printed.map(printedHtml)) +
    linesHtml("A common fix", remedy === undefined ? [] : [`<p>${escapeHtml(remedy.replaceAll("`", ""))}</p>`]);
  return `<section id="failure">${headlineHtml("failed", headline)}${alsoFailed}
${hasCycle ? cycleHtml(anomaly) : ""}${hasCycle && !hasFaults ? "" : `<div id="picture">${pictures.join("")}</div>`}
${accountHtml(model, { story, aside, test: testHtml(model.test, model.story), isTestFirst })}</section>`;
}

function linesHtml(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? "" : `<h2>${title}</h2><div class="lines">${lines.join("")}</div>`;
}

function contextHtml({ time, text }: ContextLine): string {
  return `<p>${formatSeconds(time)} &ensp;${escapeHtml(text)}</p>`;
}

function codeHtml({ file, line, role, code }: CodeLine): string {
  return `<p><b>${escapeHtml(`${file}:${line}`)}</b> &ensp;${escapeHtml(role)}<code class="source">${escapeHtml(code)}</code></p>`;
}

function printedHtml({ node, time, text }: PrintedLine): string {
  return `<p>${formatSeconds(time)} <b>${escapeHtml(node)}</b> &ensp;<code>${escapeHtml(text)}</code></p>`;
}
