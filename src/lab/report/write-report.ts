import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { RunResult } from "../../trace/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { buildModel } from "./model/build-model.ts";
import { renderHtml } from "./page/html.ts";
import { prepared } from "./picture/overview-thread.ts";
import { renderOverview } from "./picture/svg-overview.ts";
import { loadSvgRenderer, ReportError, type SvgRenderer } from "./picture/svg-renderer.ts";
import { writeWhole } from "./write-whole.ts";

/**
 * Writes `timeline.html` and `overview.svg` into a directory, each whole or not at all.
 *
 * @returns Path of the page. Without the optional package d3-node there is no picture of the whole run, and the page says so.
 */
export async function writeReport(
  directory: string,
  result: RunResult,
  trace: Trace,
  load: () => Promise<SvgRenderer> = loadSvgRenderer,
): Promise<{ html: string }> {
  const model = buildModel(result, trace);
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
  await writeWhole(html, renderHtml(model, overview, missing, result.explanation));
  return { html };
}
