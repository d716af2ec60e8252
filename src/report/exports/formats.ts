import type { Trace } from "../../trace/trace.ts";
import { buildPageContent } from "../model/page-content.ts";
import { findSecrets, maskRecords } from "../../catalog/find-secrets.ts";
import { maskResult } from "../../lab/secrets/mask-result.ts";
import { chromeTrace } from "./chrome-trace.ts";
import type { ExportFormat, ExportSlice } from "./export-format.ts";
import { otlpTraces } from "./otlp-traces.ts";
import { shivizLog } from "./shiviz-log.ts";
import { renderTextTimeline } from "./text-picture.ts";

/**
 * A picture of letters with verdict, story and replay line, as Markdown: for a comment on a pull request or a mail.
 *
 * A column stands for the same stretch of time in every row and shows the state that filled most of it.
 */
export const textTimeline: ExportFormat = {
  name: "text",
  extension: "md",
  about: "a timeline of letters, for a comment on a pull request",
  pieces: (result, trace, slice, disclosure = { isBare: false }) => [
    renderTextTimeline(buildPageContent(result, trace, disclosure).model, slice),
  ],
};

/** The records of a slice as JSON, one a line, as dist/reference/records.md describes them. */
export const ndjson: ExportFormat = {
  name: "ndjson",
  extension: "ndjson",
  about: "records as JSON, one a line",
  pieces: (_, trace, slice) => lines(trace, slice),
};

function* lines(trace: Trace, { from, to }: ExportSlice): Iterable<string> {
  for (let id = 0; id < trace.count; id++) {
    const time = trace.time(id);
    if (time > to) return;
    if (time >= from) yield `${JSON.stringify(trace.record(id))}\n`;
  }
}

/** Gives a format that copies records their masked copy. */
function withMaskedRecords(format: ExportFormat): ExportFormat {
  return {
    ...format,
    pieces(result, trace, slice) {
      const secrets = findSecrets({ result, trace });
      return format.pieces(maskResult(result, secrets), maskRecords({ result, trace }), slice);
    },
  };
}

/** Every format a run can be written in for other tools, in the order they are listed to people. */
export const EXPORT_FORMATS: readonly ExportFormat[] = [
  textTimeline,
  ...[chromeTrace, shivizLog, ndjson].map(withMaskedRecords),
  otlpTraces,
];
