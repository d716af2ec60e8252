import type { RunAccount } from "../../results/run-account.ts";
import type { Explanation } from "../../results/explanation.ts";
import { formatSeconds } from "../../text/units.ts";
import { CONTEXT_HEADING, plural } from "../../text/words.ts";
import { BODIES_BYTES_MAX } from "../model/event-details.ts";
import type { ReportModel } from "../model/model.ts";
import type { PageContent } from "../model/page-content.ts";
import type { StoryItem } from "../model/told-model.ts";
import { BELIEFS_STYLE, beliefsHtml } from "./beliefs-html.ts";
import { CLUSTER_STYLE, clusterTopHtml } from "./cluster-html.ts";
import { COMPARISON_STYLE, comparisonHtml } from "./comparison-html.ts";
import { escapeHtml } from "./escape.ts";
import { GLANCE_STYLE, glanceHtml } from "./glance-html.ts";
import { pageHtml, viewsHtml } from "./html-page.ts";
import { clusterRestHtml, explainedTopHtml, findingsHtml, restHtml, runAccountHtml, topHtml } from "./html-parts.ts";
import { RACE_STYLE } from "./race-style.ts";
import { stackHtml, STATUS_STYLE, statusHtml } from "./status-html.ts";
import { TEST_STYLE } from "./test-html.ts";
import { REGRESSION_STYLE, regressionHtml } from "./regression-html.ts";

/** The picture of the whole run as XML, for a desktop and for a phone. */
interface Overviews {
  readonly wide: string;
  /** Absent where the summary chart takes its place. */
  readonly narrow: string | undefined;
}

/**
 * The page of one run: its summary, and the data of its timeline.
 *
 * @param overview `undefined` for a page without the picture of the whole run.
 */
export function renderHtml(content: PageContent, overview: Overviews | undefined): string {
  const { model, account, explanation, cluster, requests, details, comparison, regression } = content;
  const picture = overview === undefined ? "" : overviewHtml(overview);
  const steps = explanation === undefined ? cluster && account && numberSteps(account) : listNumberedSteps(explanation);
  const about = content.failedRule === undefined ? "" : `Rule: ${content.failedRule}`;
  const header = {
    crumbs: [`${model.scenario}, ${model.isLive ? "live run" : `seed ${model.seed}`}`],
    status: model.status,
    about: regression ? "Worse than the accepted results" : about,
  };
  return pageHtml({
    title: `${regression?.headline ?? explanation?.title ?? model.headline} · ${model.scenario} · ${model.isLive ? "live run" : `seed ${model.seed}`}`,
    body: viewsHtml(header, addRemarks(summaryHtml(content, picture), content) + omittedHtml(content)),
    style:
      (content.glance ? GLANCE_STYLE : "") +
      (model.test ? TEST_STYLE : "") +
      (regression ? REGRESSION_STYLE : "") +
      (account?.beliefs ? BELIEFS_STYLE : "") +
      (cluster ? CLUSTER_STYLE : "") +
      ((content.status ?? content.stack) ? STATUS_STYLE : "") +
      (explanation ? RACE_STYLE : "") +
      (comparison ? COMPARISON_STYLE : ""),
    model: {
      ...model,
      ...(steps && { story: steps, hasAccountSteps: true }),
      ...(overview && { overview: overview.wide }),
    },
    blocks: { "request-data": requests?.table, "request-details": requests?.details, bodies: details },
  });
}

/** Under the headline: that the run was shrunk, and the context that no picture of a cluster has, such as an ignored flush. */
function addRemarks(summary: string, { shrinking, account, cluster }: PageContent): string {
  const context = cluster === undefined && account?.figure !== "lanes" ? (account?.context ?? []) : [];
  const lines = context.map(({ time, text }) => `${formatSeconds(time)}: ${text}`);
  const remarks = [shrinking ?? "", lines.length === 0 ? "" : `${CONTEXT_HEADING}: ${lines.join(" ")}`];
  const html = remarks.map((text) => (text === "" ? "" : `<p class="note remark">${escapeHtml(text)}</p>`)).join("");
  return summary.replace("</h1>", (end) => end + html);
}

function overviewHtml({ wide, narrow }: Overviews): string {
  const inline = (xml: string): string => xml.replace(/^<\?xml[^>]*\?>/, "");
  if (narrow === undefined) return "";
  return `<div class="wide" tabindex="0" role="region" aria-label="Picture of the whole run"><div class="whole">${inline(wide)}</div></div><div class="whole-narrow">${inline(narrow)}</div>`;
}

/** The summary of a cluster's failure begins with its picture, that of a service's failure with its requests, and any other with the run. */
function summaryHtml(content: PageContent, picture: string): string {
  const { model, glance, explanation, cluster, latency, comparison, regression, hasCluster = false } = content;
  const nodes =
    (cluster === undefined ? beliefsHtml(content.account?.beliefs, model) : "") +
    stackHtml(content.stack ?? []) +
    (content.status ?? []).map(statusHtml).join("");
  const chart = glance && glanceHtml(glance, model);
  const dots = latency === undefined || chart ? "" : "<p>Each dot is a request, and each cross is one that failed.</p>";
  const whole = `<section class="sec" id="whole"><header><h2>The whole run</h2>${dots}</header>${chart ?? picture}</section>`;
  if (regression !== undefined) {
    const rest =
      model.findings.length === 0
        ? whole + runAccountHtml(model) + findingsHtml(model)
        : `<section class="broken-rule">${summaryHtml({ ...content, regression: undefined }, picture)}</section>`;
    return regressionHtml(regression) + rest;
  }
  if (cluster !== undefined && content.account !== undefined)
    return (
      clusterTopHtml(model, content.account, cluster) + nodes + (chart ? whole : "") + clusterRestHtml(model, picture)
    );
  const outcomes = comparison === undefined ? "" : comparisonHtml(comparison, explanation === undefined);
  if (explanation !== undefined)
    return explainedTopHtml(model, explanation, outcomes) + nodes + restHtml(model, explanation, whole);
  const shown = latency === undefined ? model : withoutRepeats(model);
  if ((hasCluster || chart) && comparison === undefined)
    return topHtml(shown, chart ?? whole) + nodes + findingsHtml(shown);
  return topHtml(shown) + outcomes + nodes + findingsHtml(shown) + whole;
}

/** The lede has the message of a violation, and the headline its rule, so the story and its card omit them. */
function withoutRepeats(model: ReportModel): ReportModel {
  const said = model.findings.find(({ message }) => model.lede.includes(message));
  if (said === undefined) return model;
  const isNew = (text: string): boolean => !model.headline.includes(text.replace(/\.$/, ""));
  const [rule = "", expected = ""] = [said.rule, said.expected].map((text) => (isNew(text) ? text : ""));
  const card = { ...said, rule, expected, message: `Failed at ${formatSeconds(said.time)}` };
  return {
    ...model,
    story: model.story.map((item) => (item.text === said.message ? { ...item, text: "The rule fails." } : item)),
    findings: model.findings.map((finding) => (finding === said ? card : finding)),
  };
}

/** The discs of the timeline are those of the first screen. */
function listNumberedSteps({ rows }: Explanation): StoryItem[] {
  return rows.flatMap(({ number, time, text, record, isBad = false }) =>
    number === undefined ? [] : { number, time, since: -1, text, limit: "", isBad, record },
  );
}

function numberSteps({ steps }: RunAccount): StoryItem[] {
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

/** Says what the page had no room for. */
function omittedHtml({ model: { left, points }, details, requests }: PageContent): string {
  const cutAt = requests?.table.cutAt;
  const bodies = details?.bodies.omitted ?? 0;
  const parts = [
    left.messages > 0 &&
      `${plural(left.messages, "message")} more than ${formatSeconds(left.radius)} from the first fault and the failures`,
    bodies > 0 &&
      `the bodies of ${plural(bodies, "message")} (it holds at most ${BODIES_BYTES_MAX / 1e6} MB of bodies, those nearest to the failure first)`,
    cutAt !== undefined && `the requests and logs from ${formatSeconds(cutAt)} on`,
    points.left > 0 && `${plural(points.left, "program event")} with the most common names`,
    left.stamps > 0 && `the order of ${plural(left.stamps, "HLC stamp")}`,
  ].filter((part) => part !== false);
  if (parts.length === 0) return "";
  const text = `This page omits ${parts.join("; ")}. To see everything, run faultline report --format ndjson on the run's folder.`;
  return `<p class="note" id="left">${escapeHtml(text)}</p>`;
}
