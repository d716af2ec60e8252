// The things that a run shows to people: its page, its picture and its exports.
//
// An example. `faultline run` ends with a result and a trace, and this file turns them into `timeline.html`:
//
// 1. `model` folds the records into a *model*: a *lane* for each node, a *band* for each state, and columns of messages.
// 2. `page` writes the headline, the story and the rules as HTML. `picture` adds the *overview*, a small SVG of the whole run, and
//    draws the failure of a cluster.
// 3. `packed` compresses the model into the page. There the script of `viewer` unpacks it, and draws the *timeline*.
//
// A page loads nothing, and its script knows only the model. `diff` compares two runs, `exports` writes the formats of other tools,
// and `write-run.ts` writes the whole folder of a run.
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { RunResult } from "../trace/result.ts";
import type { Trace } from "../trace/trace.ts";
import { buildPageContent } from "./model/page-content.ts";
import { renderHtml } from "./page/html.ts";
import { prepared } from "./picture/overview-thread.ts";
import { renderOverview } from "./picture/svg-overview.ts";
import { loadSvgRenderer, ReportError, type SvgRenderer } from "./picture/svg-renderer.ts";
import type { Disclosure } from "../trace/secrets/masks.ts";
import { writeWhole } from "./write-whole.ts";

export interface ReportOptions extends Partial<Disclosure> {
  readonly load?: () => Promise<SvgRenderer>;
}

/**
 * Writes `timeline.html` and `overview.svg` into a directory, each whole or not at all.
 *
 * @returns Path of the page. Without the optional package d3-node there is no picture of the whole run, and the page says so.
 */
export async function writeReport(
  directory: string,
  result: RunResult,
  trace: Trace,
  { isBare = false, load = loadSvgRenderer }: ReportOptions = {},
): Promise<{ html: string }> {
  const content = buildPageContent(result, trace, { isBare });
  const model = { ...content.model, latency: content.latency };
  let overview: string | undefined;
  let missing = "";
  try {
    overview = (await prepared.thread?.draw(model)) ?? renderOverview(model, await load());
  } catch (error) {
    if (!(error instanceof ReportError)) throw error;
    missing = error.message;
  }
  await mkdir(directory, { recursive: true });
  const picture = join(directory, "overview.svg");
  if (overview === undefined) await rm(picture, { force: true });
  else await writeWhole(picture, `${overview}\n`);
  const html = join(directory, "timeline.html");
  await writeWhole(html, renderHtml(content, overview, missing));
  return { html };
}
