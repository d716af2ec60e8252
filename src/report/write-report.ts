// The things that a run shows to people: its page, its picture and its exports.
//
// An example. `faultline run` ends with a result and a trace, and this file turns them into `timeline.html`:
//
// 1. `model` folds the records into a *model*: a *lane* for each node, a *band* for each state, and columns of messages.
// 2. `page` writes the *summary* as HTML: headline, chart, story and rules. `picture` adds the *overview*, a small SVG of the whole run, and
//    draws the failure of a cluster.
// 3. `packed` compresses the model into the page. There the script of `viewer` unpacks it, and draws the *timeline*:
//    the lanes on a canvas, and the *panes* around them with Preact.
//
// A page loads nothing, and its script knows only the model. `diff` compares two runs, `exports` writes the formats of other tools,
// and `write-run.ts` writes the whole folder of a run.
import { mkdir } from "node:fs/promises";
import { commandLine, shellWord } from "../results/replay-line.ts";
import type { RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import { buildPageContent } from "./model/page-content.ts";
import type { ReportModel } from "./model/model.ts";
import { formatHref } from "./page/escape.ts";
import { renderHtml } from "./page/html.ts";
import { renderNarrowOverview, renderOverview } from "./picture/svg-overview.ts";
import { loadSvgRenderer } from "./picture/svg-renderer.ts";
import type { Disclosure } from "../text/secrets/masks.ts";
import { writeWhole } from "./write-whole.ts";
import { join, relative } from "../text/paths.ts";

/**
 * Writes `timeline.html` and `overview.svg` into a directory, each whole or not at all.
 *
 * @param options.runFolder  Where the run's result and records are, which the commands on the page name.
 * @returns Path of the page.
 */
export async function writeReport(
  directory: string,
  result: RunResult,
  trace: Trace,
  { isBare = false, runFolder = directory }: Partial<Disclosure> & { readonly runFolder?: string } = {},
): Promise<{ html: string }> {
  const built = buildPageContent(result, trace, { isBare });
  const content = { ...built, model: { ...built.model, ...describeFolder(result, { directory, runFolder }) } };
  const model = { ...content.model, latency: content.latency };
  const renderer = await loadSvgRenderer();
  const overview = renderOverview(model, renderer);
  await mkdir(directory, { recursive: true });
  await writeWhole(join(directory, "overview.svg"), `${overview}\n`);
  const html = join(directory, "timeline.html");
  const pictures = { wide: overview, narrow: content.glance ? undefined : renderNarrowOverview(model, renderer) };
  await writeWhole(html, renderHtml(content, pictures));
  return { html };
}

function describeFolder(
  { shrunkFrom }: RunResult,
  { directory, runFolder }: Readonly<Record<"directory" | "runFolder", string>>,
): Partial<Pick<ReportModel, "folderHref" | "replay" | "replayFolder">> {
  const way = relative(directory, runFolder);
  const replayFolder = shellWord(runFolder);
  return {
    ...(way !== "" && { folderHref: `${formatHref(way)}/` }),
    // The scenario of a finding is a file beside its folder, and uploads leave it out. The folder has all that a replay needs.
    ...(shrunkFrom !== undefined && { replay: commandLine(`replay ${replayFolder}`), replayFolder }),
  };
}
