// The hunks between the base and the working tree, and the files that have only some of them.
import { isUtf8 } from "node:buffer";
import { extname } from "node:path";
import { diffArrays } from "diff";
import type { Contents } from "./trial-tree.ts";

/** The time of a diff grows with the square of its edits. A file with more is one hunk. */
const EDITS_MAX = 4_000;
/** As in git, a deleted and an added file are one renamed file if they share half of their lines. */
const RENAME_LIKENESS = 1 / 2;

export type Side = "old" | "new";
export const SIDES: readonly Side[] = ["old", "new"];

export interface FileText {
  /** From the root of the repository. */
  readonly path: string;
  readonly bytes: Buffer;
  /** Each with its line ending. Empty for a file that is no text. */
  readonly lines: readonly string[];
}

/** An added file has no old side, and a deleted file has no new side. */
export type ChangedFile = Readonly<Record<Side, FileText | undefined>>;

/** Some adjacent lines of one side, which count from 0. */
export interface Block {
  readonly start: number;
  readonly lines: readonly string[];
}

export interface Hunk extends Readonly<Record<Side, Block>> {
  readonly file: ChangedFile;
  /** `whole` adds, deletes or replaces its file. `rename` has no lines. */
  readonly type: "lines" | "whole" | "rename";
}

export type ReadFile = (side: Side, path: string) => Buffer | undefined;

export function listHunks(paths: readonly string[], read: ReadFile): Hunk[] {
  const open = (side: Side, path: string): FileText | undefined => {
    const bytes = read(side, path);
    if (bytes === undefined) return undefined;
    const isText = bytes.length > 0 && isUtf8(bytes) && !bytes.includes(0);
    return { path, bytes, lines: isText ? bytes.toString().split(/(?<=\n)/) : [] };
  };
  const files = paths.toSorted().flatMap((path): ChangedFile[] => {
    const file = { old: open("old", path), new: open("new", path) };
    const isSame = file.old && file.new ? file.old.bytes.equals(file.new.bytes) : file.old === file.new;
    return isSame ? [] : [file];
  });
  return pairRenames(files).flatMap(diffFile);
}

function pairRenames(files: readonly ChangedFile[]): ChangedFile[] {
  const deleted = new Map(
    files.flatMap((file) => (file.old && !file.new ? [[file.old, new Set(file.old.lines)]] : [])),
  );
  const paired = files.map((file) => {
    const added = file.new;
    if (added === undefined || file.old !== undefined) return file;
    const candidates = [...deleted].flatMap(([old, lines]) => {
      if (extname(old.path) !== extname(added.path)) return [];
      const shared = added.lines.filter((line) => lines.has(line)).length;
      const likeness = shared / Math.max(old.lines.length, added.lines.length);
      return likeness >= RENAME_LIKENESS ? { old, likeness } : [];
    });
    const old = candidates.sort((a, b) => b.likeness - a.likeness)[0]?.old;
    if (old !== undefined) deleted.delete(old);
    return { old, new: added };
  });
  return paired.filter((file) => file.new !== undefined || deleted.has(file.old as FileText));
}

function diffFile(file: ChangedFile): Hunk[] {
  const before = file.old?.lines ?? [];
  const after = file.new?.lines ?? [];
  // An editor may have saved the file with other line endings, or with a byte order mark.
  const normalize = (line: string): string => line.replace(/^\uFEFF|\r(?=\n)/g, "");
  const parts =
    before.length > 0 && after.length > 0
      ? diffArrays(before.map(normalize), after.map(normalize), { maxEditLength: EDITS_MAX })
      : undefined;
  if (parts === undefined)
    return [{ file, type: "whole", old: { start: 0, lines: before }, new: { start: 0, lines: after } }];

  const empty = { start: 0, lines: [] };
  const hunks: Hunk[] = file.old?.path === file.new?.path ? [] : [{ file, type: "rename", old: empty, new: empty }];
  let start = { old: 0, new: 0 };
  const end = { ...start };
  for (const { added, removed, count } of [...parts, { added: false, removed: false, count: 0 }]) {
    const isCommon = !added && !removed;
    if (isCommon && (end.old > start.old || end.new > start.new))
      hunks.push({
        file,
        type: "lines",
        old: { start: start.old, lines: before.slice(start.old, end.old) },
        new: { start: start.new, lines: after.slice(start.new, end.new) },
      });
    if (!added) end.old += count;
    if (!removed) end.new += count;
    if (isCommon) start = { ...end };
  }
  return hunks;
}

/** The files in which the base with these hunks differs from the base. */
export function applyHunks(hunks: readonly Hunk[]): Contents {
  const contents = new Map<string, Buffer | undefined>();
  for (const [file, own] of Map.groupBy(hunks, (hunk) => hunk.file)) {
    if (file.old !== undefined) contents.set(file.old.path, undefined);
    const target = own.every(({ type }) => type === "lines") ? file.old : file.new;
    if (target === undefined) continue;
    const isWhole = own.some(({ type }) => type === "whole");
    contents.set(target.path, isWhole ? target.bytes : patch(file.old?.lines ?? [], own));
  }
  return contents;
}

function patch(lines: readonly string[], hunks: readonly Hunk[]): Buffer {
  let text = "";
  let next = 0;
  for (const hunk of hunks.filter(({ type }) => type === "lines").sort((a, b) => a.old.start - b.old.start)) {
    text += lines.slice(next, hunk.old.start).join("") + hunk.new.lines.join("");
    next = hunk.old.start + hunk.old.lines.length;
  }
  return Buffer.from(text + lines.slice(next).join(""));
}

export function findPath({ file }: Hunk): string {
  return ((file.new ?? file.old) as FileText).path;
}

export function hasLine({ start, lines }: Block, line: number): boolean {
  return line >= start && line < start + lines.length;
}
