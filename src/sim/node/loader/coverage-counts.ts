// Carries V8's counts from one compiled form of a file to another. Both are related through the source file.
import type { Profiler } from "node:inspector";
import type { SourceMap } from "node:module";

/** The number of times that the code at a position of the source file has run; lines and columns count from 0. */
export type CountAt = (line: number, column: number) => number | undefined;

interface Token {
  readonly text: string;
  readonly column: number;
}

/** A line with more pairs of tokens is generated code, and is not aligned. */
const PAIRS_MAX = 1_000_000;

/**
 * Reads the counts of a script that has the lines of its source, as those of this loader and of jiti do. Within a line, types and
 * imports have moved the code, so its tokens are aligned with those of the source.
 */
export function readCounts(source: string, script: string, functions: readonly Profiler.FunctionCoverage[]): CountAt {
  const counts = new Uint32Array(script.length);
  const ranges = functions.flatMap((one) => one.ranges);
  // The innermost range counts.
  ranges.sort((a, b) => b.endOffset - b.startOffset - (a.endOffset - a.startOffset));
  for (const { startOffset, endOffset, count } of ranges) counts.fill(count, startOffset, endOffset);
  const sourceLines = source.split("\n");
  let offset = 0;
  const lines = script.split("\n").map((text, line) => {
    const start = offset;
    offset += text.length + 1;
    const pairs = alignTokens(listTokens(sourceLines[line] ?? ""), listTokens(text));
    return pairs.map(([own, compiled]) => ({
      end: own.column + own.text.length,
      count: counts[start + compiled.column],
    }));
  });
  // A token that is gone, such as `export`, counts as the next one does.
  return (line, column) => (lines[line]?.find(({ end }) => end > column) ?? lines[line]?.at(-1))?.count;
}

/** The counts as adjoining ranges of another compiled form of the file, whose source map is `map`. */
export function listRanges(code: string, map: SourceMap, countAt: CountAt): Profiler.CoverageRange[] {
  const ranges: Profiler.CoverageRange[] = [];
  let offset = 0;
  for (const [line, text] of code.split("\n").entries()) {
    for (const { column } of listTokens(text)) {
      const entry = map.findEntry(line, column);
      const count = "originalLine" in entry ? countAt(entry.originalLine, entry.originalColumn) : undefined;
      const last = ranges.at(-1);
      if (count === undefined || count === last?.count) continue;
      if (last !== undefined) last.endOffset = offset + column;
      ranges.push({ startOffset: offset + column, endOffset: code.length, count });
    }
    offset += text.length + 1;
  }
  return ranges;
}

function listTokens(line: string): Token[] {
  return [...line.matchAll(/[\w$]+|\S/g)].map((match) => ({ text: match[0], column: match.index }));
}

/** The longest common subsequence. Of equal ones it takes the last, because wrappers come before the code. */
function alignTokens(own: readonly Token[], compiled: readonly Token[]): (readonly [Token, Token])[] {
  if (own.length * compiled.length > PAIRS_MAX) return own.map((token) => [token, token]);
  const width = compiled.length + 1;
  const lengths = new Uint16Array((own.length + 1) * width);
  const lengthOf = (i: number, j: number): number => lengths[i * width + j] ?? 0;
  for (const [i, token] of own.entries())
    for (const [j, other] of compiled.entries())
      lengths[(i + 1) * width + j + 1] =
        token.text === other.text ? lengthOf(i, j) + 1 : Math.max(lengthOf(i, j + 1), lengthOf(i + 1, j));
  const pairs: (readonly [Token, Token])[] = [];
  for (let i = own.length, j = compiled.length; i > 0 && j > 0;) {
    const token = own[i - 1] as Token;
    const other = compiled[j - 1] as Token;
    if (token.text === other.text) {
      pairs.push([token, other]);
      i--;
      j--;
    } else if (lengthOf(i, j - 1) >= lengthOf(i - 1, j)) j--;
    else i--;
  }
  return pairs.reverse();
}
