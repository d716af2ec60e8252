// The small parts that all sections of the suite page share.
import { escapeHtml } from "../page/escape.ts";
import type { RunLink } from "./suite-model.ts";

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

/** @param label  Where the command has no room: the words of its button, whose tooltip then shows the command. */
export function commandHtml(command: string, label?: string): string {
  const title = label === undefined ? "Copy the command" : escapeHtml(command);
  const copy = `<button class="btn ${label ? "" : "sq "}flat" data-copy aria-label="${label || "Copy the command"}" title="${title}">${iconHtml("copy")}${label ?? ""}</button>`;
  // Otherwise a line may break inside `--seed`.
  const words = escapeHtml(command).replace(/(?<= )--\S+/g, "<span>$&</span>");
  return `<div class="cmd row"><code${label === undefined ? "" : ' class="spoken"'}>${words}</code>${copy}</div>`;
}

/** The value of an `href`. A path may contain `#`, `?` or `:`, which mean something else in a URL. */
export function formatHref(path: string): string {
  return escapeHtml(path.split(/[\\/]/).map(encodeURIComponent).join("/"));
}

/** Empty for a run without a report. */
export function openRunHtml({ seed, report }: RunLink, classes: string): string {
  if (report === undefined) return "";
  return `<a class="${classes}" href="${formatHref(report)}">Open seed ${escapeHtml(seed)}${iconHtml("next")}</a>`;
}

/** The attributes by which the page's script shows or hides an element. */
export function filterAttributes(verdicts: readonly string[], texts: readonly string[]): string {
  return `data-verdicts="${verdicts.join(" ")}" data-text="${escapeHtml(texts.join(" ").toLowerCase())}"`;
}
