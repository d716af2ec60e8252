// The icons of the pages, as paths in a box of 16 × 16. The page's script reads this file, too.
import type { Status } from "../model/told-model.ts";

const RING = "M8 1.7a6.3 6.3 0 1 0 .01 0";

export const ICONS = {
  play: "M5 3l8 5-8 5z",
  pause: "M5.5 3v10M10.5 3v10",
  previous: "M10 4L6 8l4 4",
  next: "M6 4l4 4-4 4",
  plus: "M3 8h10M8 3v10",
  minus: "M3 8h10",
  close: "M4 4l8 8m0-8l-8 8",
  find: "M7 2.5a4.5 4.5 0 1 0 .01 0M10.5 10.5L14 14",
  copy: "M6 6h7.5v7.5H6zM3 10V3h7",
  save: "M8 2v8M5 7l3 3 3-3M3 13.5h10",
  theme: "M13.5 9.5A5.8 5.8 0 1 1 6.5 2.5a5 5 0 0 0 7 7z",
  message: "M2.5 8h11M10 4.5L13.5 8 10 11.5",
  dropped: "M1.5 8h5M9 5.5l5 5m0-5l-5 5",
  state: "M2 11h6V5h6",
  variable: "M3.5 6h9M3.5 10h9",
  code: "M5.5 4.5L2 8l3.5 3.5M10.5 4.5L14 8l-3.5 3.5",
  fault: "M9 2L4 9h4l-1 5 5-7H8z",
  log: "M3 4h10M3 8h10M3 12h6",
  point: "M8 3.5L12.5 8 8 12.5 3.5 8z",
  call: "M2.5 5v6M13.5 5v6M2.5 8h11",
  passed: `${RING}M5.2 8.2l2 2 3.6-4.2`,
  warned: "M8 2L1.6 13.4h12.8zM8 6.5v3M8 11.5v.01",
  failed: `${RING}M5.8 5.8l4.4 4.4m0-4.4l-4.4 4.4`,
  inconclusive: `${RING}M6.2 6.4a1.8 1.8 0 1 1 2.6 1.6q-.8.4-.8 1.1M8 11.3v.01`,
  error: `${RING}M8 4.8v3.8M8 11.1v.01`,
} as const;

export type IconName = keyof typeof ICONS;

export const STATUS_WORDS: Readonly<Record<Status, string>> = {
  passed: "Passed",
  warned: "Passed with warnings",
  failed: "Failed",
  inconclusive: "Inconclusive",
  error: "Error",
};

export function iconHtml(name: IconName): string {
  return `<svg class="i ${name}" viewBox="0 0 16 16" aria-hidden="true"><path d="${ICONS[name]}"/></svg>`;
}
