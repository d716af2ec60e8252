import { findReason } from "../../examine/failure/failure.ts";
import { fitLine, summarizeLine } from "../../trace/log-lines.ts";
import type { RunResult } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Violation } from "../../results/verdict.ts";
import { shorten } from "../../text/words.ts";

// Plain text about a failed run, for the console, failed tests and CI.

/** Lines of the story that are shown: the last ones before the failure, and a few after it. */
const BEFORE = 12;
const AFTER = 3;
const PRINTED_MAX = 160;

/** The last output of a violation's nodes. `>` marks a line that broke the rule. */
export function formatPrinted({ lines = [] }: Pick<Violation, "lines">): string[] {
  return lines.map(({ node, time, text, isCause }, i) => {
    const shown = shorten(text.startsWith("{") ? summarizeLine(text) : fitLine(text, PRINTED_MAX), PRINTED_MAX);
    return `${i === 0 ? "printed" : "       "}${isCause === true ? " >" : "  "} ${formatSeconds(time)}  ${node}  ${shown}`;
  });
}

/** The story around the failure, which includes the end of each process. */
export function formatStory(result: RunResult): string[] {
  const { time } = findReason(result);
  const until = result.story.filter((line) => line.time <= time);
  const after = result.story.slice(until.length, until.length + AFTER);
  const shown = [...until.slice(-BEFORE), ...after].map(({ time: at, since, text }) => {
    const later = since < 0 ? "" : `+${formatSeconds(since)}`;
    return `${formatSeconds(at).padStart(11)} ${later.padStart(11)}  ${text}`;
  });
  const hidden = until.length - Math.min(until.length, BEFORE);
  return hidden === 0 ? shown : [`  … ${hidden} earlier lines are in the report`, ...shown];
}
