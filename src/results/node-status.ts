// The output of a group's `status` command just before a violation, reduced to the lines in which its members differ.
import type { Micros } from "../trace/record.ts";
import { maskSecrets } from "../text/secrets/masks.ts";
import { plural, shorten } from "../text/words.ts";

const LINES_MAX = 10;
const LINE_LENGTH_MAX = 200;
const FAILURE_LENGTH_MAX = 400;

export interface MemberOutput {
  readonly node: string;
  readonly lines: readonly string[];
  /** Continues "The command", if it did not succeed. */
  readonly failure?: string;
}

/** Members with the same output. */
export interface StatusRow {
  readonly nodes: readonly string[];
  /** The first of the lines that not all members printed. If no member differs, the first of all lines. */
  readonly lines: readonly string[];
  /** The number of further such lines. */
  readonly omitted: number;
  readonly failure?: string;
}

export interface GroupStatus {
  /** Its name, or the names of all groups that have this command. */
  readonly group: string;
  readonly command: string;
  /** When the command started. */
  readonly time: Micros;
  readonly rows: readonly StatusRow[];
  /** The number of lines that the rows leave out, because all members that answered printed them. */
  readonly common: number;
}

export function compareStatus(outputs: readonly MemberOutput[]): Pick<GroupStatus, "rows" | "common"> {
  const trimmed = outputs.map((output) => ({
    ...output,
    lines: output.lines.map((line) => line.trim()).filter(Boolean),
  }));
  const answers = trimmed.filter(({ failure }) => failure === undefined).map(({ lines }) => new Set(lines));
  const shared = new Set([...(answers[0] ?? [])].filter((line) => answers.every((lines) => lines.has(line))));
  const hidden = answers.some(({ size }) => size > shared.size) ? shared : new Set<string>();
  const reduced = trimmed.map((output) => ({ ...output, lines: output.lines.filter((line) => !hidden.has(line)) }));
  const rows = [...Map.groupBy(reduced, ({ lines, failure }) => failure ?? lines.join("\n")).values()].map((same) => {
    const { lines, failure } = same[0] as MemberOutput;
    return {
      nodes: same.map(({ node }) => node),
      lines: lines.slice(0, LINES_MAX).map((line) => shorten(maskSecrets(line), LINE_LENGTH_MAX)),
      omitted: Math.max(0, lines.length - LINES_MAX),
      ...(failure !== undefined && { failure: shorten(maskSecrets(failure), FAILURE_LENGTH_MAX) }),
    };
  });
  return { rows, common: hidden.size };
}

/** The lines of a row as the console and the page show them. */
export function listStatusLines({ lines, omitted, failure }: StatusRow, { common }: GroupStatus): string[] {
  if (failure !== undefined) return [`The command ${failure}`];
  if (lines.length === 0) return [common > 0 ? "(only the common lines)" : "(no output)"];
  return omitted === 0 ? [...lines] : [...lines, `… and ${plural(omitted, "more line")}`];
}

/** A sentence about the lines that are not shown, if there are any. */
export function describeCommonLines({ common }: GroupStatus): string | undefined {
  return common === 0
    ? undefined
    : `${plural(common, "further line is", "further lines are")} the same on all members that answered.`;
}
