// The test's own part of the summary: its named steps, and the error that ended it, with its line.
import type { TestFailure, TestScript, TestStep } from "../../results/test-script.ts";
import { formatLine } from "../../explain/code-locations.ts";
import { formatSeconds } from "../../text/units.ts";
import { plural } from "../../text/words.ts";
import type { StoryItem } from "../model/told-model.ts";
import { escapeHtml, hrefOf, sentenceHtml } from "./escape.ts";
import { iconHtml } from "./icons.ts";

/** Of a longer test, the list has the last steps, which led to its end. The timeline has them all. */
const STEPS_MAX = 12;

/** A script ends at the next free millisecond after its error. A step that failed earlier had its error caught. */
const END_DELAY_MAX = 2_000;

export const TEST_STYLE = `
#test h2{margin:22px 0 9px}#test .steps a{padding:5px 0}#test .steps a>.i:first-child{margin-left:2px}
#test .steps .i.passed{color:var(--ok)}#test .steps .i.failed{color:var(--bad)}#test small{white-space:normal}
#test .source{display:block;margin-top:4px;padding:4px 8px;border-radius:6px;background:var(--bad-t);font:12px/18px var(--mono);color:var(--ink)}`;

/** @param story  Its lines about the script stand in for named steps, on a page that does not show it otherwise. */
export function testHtml(test: TestScript | undefined, story: readonly StoryItem[] = []): string {
  if (test === undefined) return "";
  const { steps, failure } = test;
  const hidden = Math.max(0, steps.length - STEPS_MAX);
  const actions = story
    .filter(({ text, record }) => steps.length === 0 && text.startsWith("The script") && record !== failure?.record)
    .slice(-STEPS_MAX)
    .map(({ text, time, record }) => itemHtml(sentenceHtml(text), { time, record, depth: 0, hasFailed: false }));
  const items = [
    ...actions,
    ...steps.slice(hidden).map(stepHtml),
    failure === undefined ? "" : failureHtml(failure, steps),
  ];
  const note = hidden === 0 ? "" : `<p class="note">The timeline shows ${plural(hidden, "earlier step")} too.</p>`;
  return `<section id="test"><h2>Steps of the test</h2><ol class="steps">${items.join("")}</ol>${note}</section>`;
}

function stepHtml({ name, from, to, depth, place, hasFailed }: TestStep): string {
  const notes = [`took ${formatSeconds(to - from)}`, ...(place === undefined ? [] : [formatLine(place)])];
  const html = `${escapeHtml(name)} <small>${escapeHtml(notes.join(" · "))}</small>`;
  return itemHtml(html, { time: from, record: -1, depth, hasFailed: hasFailed === true });
}

function failureHtml({ time, record, message, place }: TestFailure, steps: readonly TestStep[]): string {
  const around = steps.findLast(({ to, hasFailed }) => hasFailed === true && time - to <= END_DELAY_MAX);
  const where = place === undefined ? "" : ` <small>${escapeHtml(formatLine(place))}</small>`;
  const code = place?.code ? `<code class="source">${escapeHtml(place.code)}</code>` : "";
  return itemHtml(escapeHtml(message) + where + code, {
    time,
    record,
    depth: (around?.depth ?? -1) + 1,
    hasFailed: true,
  });
}

interface Item {
  readonly time: number;
  readonly record: number;
  readonly depth: number;
  readonly hasFailed: boolean;
}

function itemHtml(html: string, { time, record, depth, hasFailed }: Item): string {
  const status = hasFailed ? "failed" : "passed";
  const indent = depth === 0 ? "" : ` style="margin-left:${16 * depth}px"`;
  return `<li><a href="${hrefOf({ time, record })}"${hasFailed ? ' class="bad"' : ""}>${iconHtml(status)}<span class="t">${formatSeconds(time)}</span><span class="s"${indent}><span class="unseen">${status}: </span>${html}</span>${iconHtml("next")}</a></li>`;
}
