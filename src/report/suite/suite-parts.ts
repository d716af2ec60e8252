// The small parts that all sections of the suite page share.
import { shellWord } from "../../results/replay-line.ts";
import { commandWordsHtml, escapeHtml, formatHref } from "../page/escape.ts";
import type { RunLink } from "./suite-model.ts";

/** A longer seed, such as that of an incident, has no room on a button. */
const SEED_LENGTH_MAX = 16;

export const LOW_SHARE = "A low share means that little was tested.";

const RING = "M8 1.7a6.3 6.3 0 1 0 .01 0";
const ICONS = {
  failed: `${RING}M5.8 5.8l4.4 4.4m0-4.4l-4.4 4.4`,
  passed: "M3.5 8.5l3 3 6-7",
  inconclusive: `${RING}M6.2 6.5a1.8 1.8 0 1 1 2.7 1.5c-.6.4-.9.6-.9 1.2M8 11.4v.01`,
  known: `${RING}M8 4.8v3.8M8 11.2v.01`,
  untested: "M3 8h10",
  next: "M6 4l4 4-4 4",
  find: "M7 2.5a4.5 4.5 0 1 0 .01 0M10.5 10.5L14 14",
  copy: "M6 6h7.5v7.5H6zM3 10V3h7",
  theme: "M13.5 9.5A5.8 5.8 0 1 1 6.5 2.5a5 5 0 0 0 7 7z",
} as const;

export function iconHtml(name: keyof typeof ICONS): string {
  return `<svg class="i ${name}" viewBox="0 0 16 16" aria-hidden="true"><path d="${ICONS[name]}"/></svg>`;
}

/** @param run  The run whose folder the command may end with. */
export function commandHtml(command: string, run?: RunLink): string {
  const copy = `<button class="btn sq flat" data-copy aria-label="Copy the command" title="Copy the command">${iconHtml("copy")}</button>`;
  const { report, folder } = run ?? {};
  const named =
    report === undefined || folder === undefined
      ? undefined
      : { word: shellWord(folder), href: formatHref(report).replace(/[^/]*$/, ".") };
  return `<div class="cmd row"><code>${commandWordsHtml(command, named)}</code>${copy}</div>`;
}

/** Empty for a run without a report. */
export function openRunHtml({ seed, report }: RunLink, classes: string): string {
  if (report === undefined) return "";
  return `<a class="${classes}" href="${formatHref(report)}">${seed.length > SEED_LENGTH_MAX ? "Open timeline" : `Open seed ${escapeHtml(seed)}`}${iconHtml("next")}</a>`;
}

/**
 * The attributes by which the page's script shows or hides an element.
 *
 * @param verdicts  Absent for one that only the text filters.
 */
export function filterAttributes(texts: readonly string[], verdicts?: readonly string[]): string {
  const text = `data-text="${escapeHtml(texts.join(" ").toLowerCase())}"`;
  return verdicts === undefined ? text : `data-verdicts="${verdicts.join(" ")}" ${text}`;
}
