// A hunk as the console and the page show it: short, and without secrets.
import { join } from "node:path";
import { relative } from "../../text/paths.ts";
import type { ShownHunk } from "../../results/regression.ts";
import { MASK, maskSecrets, maskSource } from "../../text/secrets/masks.ts";
import { isSecretName } from "../../text/secrets/names.ts";
import { looksLikeKey } from "../../text/secrets/spelling-index.ts";
import { visibleText } from "../../text/visible-text.ts";
import { plural, shorten } from "../../text/words.ts";
import { isCode } from "./code-facts.ts";
import { findPath, type Hunk } from "./hunks.ts";

const SIDE_LINES_MAX = 8;
const LINE_LENGTH_MAX = 200;
/** `process.env.API_KEY ?? "…"`, and `const token: string = "…"` */
const CODE_VALUE = /\b(\w+)(["']?\]?(?:: *\w+)? *(?:\?\?|\|\||=) *["'`])[^"'`]+/g;
/** `API_KEY: …`, and `API_KEY=…` */
const DATA_VALUE = /\b([\w-]+)( *[:=] *)[^\s{["'][^,}]*/g;

export interface ShowOptions {
  readonly root: string;
  /** Masks the secrets that the scenario declares. */
  readonly mask: (text: string) => string;
}

export function showHunk(hunk: Hunk, { root, mask }: ShowOptions): ShownHunk {
  const path = findPath(hunk);
  const { start, lines: added } = hunk.new;
  const all = hunk.file.new?.lines ?? [];
  const listContext = (index: number): ShownHunk["lines"] =>
    all[index]?.trim() ? [{ sign: " ", number: index + 1, text: all[index] }] : [];
  const lines = [
    ...listContext(start - 1),
    ...limit(hunk.old.lines.map((text) => ({ sign: "-", text }))),
    ...limit(added.map((text, i) => ({ sign: "+", number: start + i + 1, text }))),
    ...listContext(start + added.length),
  ];
  const indent = Math.min(...lines.map(({ text }) => text.search(/\S/)).filter((column) => column >= 0));
  const clean = (text: string): string => maskLine(mask(text.slice(indent).trimEnd()), path).replaceAll("\t", "  ");
  return {
    file: relative(".", join(root, path)),
    line: Math.max(1, Math.min(start + 1, all.length)),
    lines: lines.map((line) => ({ ...line, text: visibleText(shorten(clean(line.text), LINE_LENGTH_MAX)) })),
  };
}

function limit(lines: ShownHunk["lines"]): ShownHunk["lines"] {
  const rest = lines.slice(SIDE_LINES_MAX);
  if (rest[0] === undefined || rest.length === 1) return lines;
  return [...lines.slice(0, SIDE_LINES_MAX), { sign: rest[0].sign, text: `… ${plural(rest.length, "more line")}` }];
}

/** No run has seen a removed line, so a secret in it is known only by its name or by its looks. */
function maskLine(line: string, path: string): string {
  return (isCode(path) ? maskSource(line) : maskSecrets(line))
    .replace(isCode(path) ? CODE_VALUE : DATA_VALUE, (whole, name: string, between: string) =>
      isSecretName(name) ? `${name}${between}${MASK}` : whole,
    )
    .replace(/[\w+/=-]{20,}/g, (word) => (/\d.*\d/.test(word) && looksLikeKey(word) ? MASK : word));
}
