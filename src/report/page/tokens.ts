/**
 * The colours and fonts of every report page, as CSS custom properties for the light and the dark theme.
 *
 * Each hue has one meaning, and a second cue for readers who cannot tell hues apart. Controls, the cursor and the selection use ink, never a hue.
 * In a token's name, `-t` is the tint of a surface, `-x` is text on that tint, and `-l` is a line.
 */

/** A colour in the light theme and in the dark theme. */
export type ThemedColor = readonly [light: string, dark: string];

export const TOKENS = {
  bg: ["#ffffff", "#111418"],
  panel: ["#f6f7f8", "#181c21"],
  quiet: ["#eaecef", "#272d34"],
  line: ["#e3e6e9", "#272d34"],
  edge: ["#c8cdd3", "#414952"],
  wire: ["#8b939c", "#707a85"],
  ink: ["#16191d", "#eceef0"],
  ink2: ["#4b535c", "#b4bcc5"],
  ink3: ["#616973", "#97a0aa"],
  // Solid blue: leads, holds a lock, or may write.
  lead: ["#0069a8", "#56b4e9"],
  "lead-t": ["#dcedf8", "#16344a"],
  "lead-x": ["#005487", "#9bd5f7"],
  // Amber, with a label, dashes or a bare cross: an injected fault.
  fault: ["#f8cb5e", "#d9a93a"],
  "on-fault": ["#1d1600", "#1d1600"],
  "fault-l": ["#bf8400", "#d9a93a"],
  "fault-t": ["#fef6df", "#292313"],
  "fault-x": ["#855a00", "#f2c65c"],
  // Hatched purple: a safeguard has tripped.
  guard: ["#c68fc9", "#8a5a90"],
  "guard-t": ["#f7edf7", "#2c2030"],
  "guard-x": ["#77297a", "#ecc0ee"],
  // Red with a crossed disc: failed.
  bad: ["#be261b", "#ff7b6e"],
  "bad-t": ["#fdedeb", "#381c1b"],
  // Green with a tick: passed.
  ok: ["#00714f", "#52d1aa"],
  "ok-t": ["#e6f5ef", "#142b25"],
} as const satisfies Record<string, ThemedColor>;

export type Token = keyof typeof TOKENS;

export const SANS_FONT = `Inter,-apple-system,"Segoe UI",system-ui,sans-serif`;
export const MONO_FONT = `ui-monospace,"SF Mono","Cascadia Mono","JetBrains Mono",Menlo,Consolas,monospace`;

const COLOR_PROPERTIES = Object.entries(TOKENS)
  .map(([name, [light, dark]]) => `--${name}:light-dark(${light},${dark})`)
  .join(";");

/** Follows the system's theme, unless the root element has `data-theme="light"` or `data-theme="dark"`. Print is always light. */
export const TOKENS_CSS = `:root{color-scheme:light dark;${COLOR_PROPERTIES};--sans:${SANS_FONT};--mono:${MONO_FONT}}
:root[data-theme=light]{color-scheme:light}:root[data-theme=dark]{color-scheme:dark}
@media print{:root,:root[data-theme]{color-scheme:light}}`;
