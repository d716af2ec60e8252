import type { Excerpt, Row } from "../results/explanation.ts";
import { isDependencyLine, preferProject, type Origins } from "../trace/origins.ts";
import { maskSource } from "../text/secrets/masks.ts";

import { findMainLine } from "./code-locations.ts";

const LINES_MAX = 16;
const FILES_MAX = 2;
const LINE_LENGTH_MAX = 200;

/** The code around the numbered rows: 16 lines at most, nearest to the marked ones first. */
export function cutExcerpts(rows: readonly Row[], sources: Origins["sources"]): Excerpt[] {
  // The offending step comes first, then the checks. A commit shows little, and a caller more than its helper.
  const rank = ({ isBad, access, lockedBy, type }: Row): number => {
    if (isBad) return 0;
    if (access === "read") return 1;
    return lockedBy === "" || type === "fault" ? 3 : 2;
  };
  const numbered = rows.filter(({ number }) => number !== undefined).sort((a, b) => rank(a) - rank(b));
  const places = [...numbered.map(findMainLine), ...numbered.map(({ place }) => place)].filter(
    (one) => one !== undefined,
  );
  const files = [...new Set(preferProject(places).map(({ file }) => file))]
    .filter((file) => Object.hasOwn(sources, file))
    .slice(0, FILES_MAX);
  return files.map((file) => {
    const all = (sources[file] as string).replace(/\r?\n$/, "").split(/\r?\n/);
    const marked = places.flatMap((place) => (place.file === file ? place.line : []));
    // Lines after a call hold its arguments, and those between two calls the logic, so both rank before those above.
    const first = Math.min(...marked);
    const last = Math.max(...marked);
    const distance = (line: number): number =>
      Math.min(...marked.map((mark) => Math.abs(line - mark) + (line < mark ? 0.5 : 0))) -
      (line > first && line < last ? 1 : 0) -
      (marked.includes(line) ? 9 : 0);
    const near = new Set(marked.flatMap((mark) => Array.from({ length: 17 }, (_, i) => mark - 8 + i)));
    const kept = [...near]
      .filter((line) => line >= 1 && line <= all.length && distance(line) <= 5)
      .sort((a, b) => distance(a) - distance(b))
      .slice(0, LINES_MAX / files.length)
      .sort((a, b) => a - b);
    const texts = kept.map((number) => ({
      number,
      text: (all[number - 1] as string).replaceAll("\t", "  ").trimEnd(),
    }));
    while (texts[0]?.text === "") texts.shift();
    while (texts.at(-1)?.text === "") texts.pop();
    const indent = Math.min(...texts.flatMap(({ text }) => (text === "" ? [] : text.length - text.trimStart().length)));
    return {
      file,
      lines: texts.map(({ number, text }) => ({
        number,
        text: maskSource(text.slice(indent, indent + LINE_LENGTH_MAX)),
      })),
    };
  });
}

/** A sentence if a step lies in a file that names a source map, since its line would otherwise be one of the source. */
export function noteMissingMap(rows: readonly Row[], sources: Origins["sources"]): string[] {
  const files = new Set(
    rows.flatMap(({ place }) => (place === undefined || isDependencyLine(place) ? [] : place.file)),
  );
  const built = [...files].find((file) => /^\/\/[#@] sourceMappingURL=/m.test(sources[file] ?? ""));
  return built === undefined
    ? []
    : [
        `These are lines of built code: the source map of \`${built}\`, or a source that it names, is missing or invalid.`,
      ];
}
