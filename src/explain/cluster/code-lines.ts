// The lines of code behind the steps.
import type { CodeLine } from "../../results/cluster-explanation.ts";
import { preferProject, type MessageOrigin, type Origins, type SourceLine } from "../../trace/origins.ts";
import { maskSource } from "../../text/secrets/masks.ts";
import { shorten } from "../../text/words.ts";
import { isSameLine } from "../code-locations.ts";
import type { CodeReference } from "./core.ts";

const CODE_MAX = 160;
const HELPER_FRAMES_MAX = 3;

/** For each reference, the innermost line that it does not share with the others. */
export function findCodeLines(references: readonly CodeReference[], origins: Origins | undefined): CodeLine[] {
  const { messages = [], points = [], errors = [], sources = {} } = origins ?? {};
  const stacks = references
    .map(
      ({ record, stack }) =>
        stack ??
        (
          messages.find(({ records }) => records.includes(record)) ??
          [...points, ...errors].find((one) => one.record === record)
        )?.stack ??
        [],
    )
    .map(preferProject);
  const lines: CodeLine[] = [];
  for (const [i, { role, mayBeHelper = false, isAside = false, isClock }] of references.entries()) {
    const stack = stacks[i] ?? [];
    const others = stacks.filter((other, j) => j !== i && !isSameStack(other, stack));
    const isShared = (frame: SourceLine, depth: number): boolean =>
      others.some((other) => other.some((one) => isSameLine(one, frame))) ||
      ((mayBeHelper || others.length === 0) && depth < measureHelper(stack, messages));
    const place = stack.find((frame, depth) => !isShared(frame, depth)) ?? stack[0];
    if (place === undefined) continue;
    const source = Object.hasOwn(sources, place.file) ? (sources[place.file] as string) : "";
    const same = lines.findIndex((line) => isSameLine(line, place));
    const [own = "", ...next] = source.split("\n").slice(place.line - 1, place.line + 2);
    // The arguments of a long call stand on the next lines.
    const text = /\(\s*$/.test(own) ? own.trimEnd() + next.map((one) => maskSource(one.trim())).join(" ") : own;
    const line = { ...place, role, code: shorten(maskSource(text.trim()), CODE_MAX), ...(isClock && { isClock }) };
    if (same < 0) lines.push(line);
    else if (isAside) continue;
    else if (references.some((other) => other.isAside === true && other.role === lines[same]?.role)) lines[same] = line;
    else if (!lines[same]?.role.split("; ").includes(role))
      lines[same] = { ...line, role: `${lines[same]?.role ?? ""}; ${role}` };
  }
  return lines;
}

/** The number of inner frames that belong to a helper, which other lines call too. */
function measureHelper(stack: readonly SourceLine[], messages: readonly MessageOrigin[]): number {
  const forks = messages.map((other) => stack.findIndex((frame, i) => !isSameLine(frame, other.stack[i])));
  const depths = forks.filter((depth) => depth > 0 && depth <= HELPER_FRAMES_MAX);
  const ofFile = stack.findIndex(({ file }) => file !== stack[0]?.file);
  return depths.length > 0 ? Math.min(...depths) : ofFile;
}

function isSameStack(one: readonly SourceLine[], other: readonly SourceLine[]): boolean {
  return one.length === other.length && one.every((frame, i) => isSameLine(frame, other[i]));
}
