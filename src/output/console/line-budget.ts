// Fits the parts of a text into a number of lines. They keep their order, and get their room by rank.
import { plural } from "../../text/words.ts";
import { pc } from "./output.ts";

/** What a reader of a failure needs, the most important first. */
const RANKS = [
  "steps",
  "warnings",
  "beliefs",
  "code",
  "status",
  "message",
  "values",
  "other failures",
  "advice",
  "output",
  "stack",
  "context",
  "picture",
  "story",
  "details",
] as const;

export interface Part {
  /** Without line breaks. */
  readonly lines: readonly string[];
  /** An empty line separates two neighbours whose paragraphs differ. */
  readonly paragraph: string;
  /** A part without a rank is always shown in full. */
  readonly rank?: (typeof RANKS)[number];
  /** Its form in at most so many lines. A part without it is shown in full, or not at all. */
  readonly shorten?: (count: number) => readonly string[];
  /** The lines that it gets before the ranks count. */
  readonly linesMin?: number;
}

export function joinParts(parts: readonly Part[], linesMax = Infinity): string[] {
  const shown = new Map(parts.map((part) => [part, fit(part, part.rank ? (part.linesMin ?? 0) : Infinity)]));
  const join = (): string[] =>
    [...shown]
      .filter(([, lines]) => lines.length > 0)
      .flatMap(([{ paragraph }, lines], i, all) =>
        i === 0 || all[i - 1]?.[0].paragraph === paragraph ? lines : ["", ...lines],
      );
  for (const part of RANKS.flatMap((rank) => parts.filter((other) => other.rank === rank))) {
    shown.set(part, part.lines);
    const excess = join().length - linesMax;
    shown.set(part, fit(part, Math.max(part.linesMin ?? 0, part.lines.length - excess)));
  }
  return join();
}

function fit({ lines, shorten }: Part, count: number): readonly string[] {
  if (lines.length <= count) return lines;
  return count > 0 && shorten !== undefined ? shorten(count) : [];
}

/** Lines that are shortened from their end. The last one that stays counts the rest. */
export function keepFirst(texts: readonly string[]): Pick<Part, "lines" | "shorten"> {
  const lines = texts.flatMap((text) => text.split("\n"));
  const shorten = (count: number): string[] => [
    ...lines.slice(0, count - 1),
    `${lines[count - 1] ?? ""}  ${pc.dim(`(${plural(lines.length - count, "more line")})`)}`,
  ];
  return { lines, shorten };
}

/** Lines in a column, with a name before the first. */
export function labelLines(name: string, lines: readonly string[]): string[] {
  return lines.map((line, i) => `  ${(i === 0 ? name : "").padEnd("printed".length)}  ${line}`);
}
