import { sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { SourceLine } from "../../trace/origins.ts";
import { relative, withSlashes } from "../../text/paths.ts";

/** Folders of this package's own code. Test runners map the frames of what is built to its sources, installed or not. */
const OWN = ["dist", "src"].map((name) => withSlashes(fileURLToPath(new URL(`../../../${name}/`, import.meta.url))));
/**
 * Files of those folders that hold programs and components. Their frames are shown, because a leak may be there. The
 * bundle keeps all other code in chunks named `engine-HASH.js`, or outside these folders.
 */
const PROGRAM = /^(?:components|ports|live|programs)\/(?!define-program\.|(?:[\w-]+\/)*engine-[\da-f]{8}\.js)/;

/** True for a frame of the code that runs and watches programs. */
function isEngineFrame(frame: string): boolean {
  const folder = OWN.find((own) => frame.includes(own));
  if (folder === undefined) return false;
  return !PROGRAM.test(frame.slice(frame.indexOf(folder) + folder.length));
}

/** True if a stack has only frames of this package and of Node.js. Code of a project, of a library or in WebAssembly is neither. */
export function isOwnStack(stack: string): boolean {
  return listFrames(stack).every((frame) => OWN.some((own) => frame.includes(own)));
}

/** The frames of a stack that are the program's, innermost first. Their paths have `/`, and start here where they can. */
export function programFrames(stack: string): string[] {
  const here = withSlashes(`${process.cwd()}${sep}`);
  return listFrames(stack)
    .filter((line) => !isEngineFrame(line))
    .map((line) => line.replaceAll(here, ""));
}

/** The frames that are not of Node.js itself. */
function listFrames(stack: string): string[] {
  return stack
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line.startsWith("at "))
    .map((line) => withSlashes(line.replace(/file:\/\/\S+?(?=(?::\d+){0,2}\)*,?(?: |$))/g, pathOf)))
    .filter((line) => !/\bnode:|evalmachine\.<anonymous>/.test(line));
}

/** `file:line:col` of the innermost frame that has one; `undefined` for none. */
export function placeOf(frames: readonly string[]): string | undefined {
  for (const frame of frames) {
    // The name of a folder may have parentheses too, so the first one opens the place.
    const pattern = frame.endsWith(")") ? /^at .*? \(([^<>]+:\d+:\d+)\)$/ : /^at (?:async )?([^<>]+:\d+:\d+)$/;
    const place = pattern.exec(frame)?.[1];
    if (place !== undefined) return relativeTo(place);
  }
  return undefined;
}

/** The files and lines of frames, with paths from the working directory. */
export function parseFrames(frames: readonly string[]): SourceLine[] {
  return frames.flatMap((frame) => {
    const [, path, line] = /^(.*):(\d+):\d+$/.exec(placeOf([frame]) ?? "") ?? [];
    return path === undefined ? [] : { file: relative(".", path), line: Number(line) };
  });
}

function pathOf(url: string): string {
  try {
    return fileURLToPath(url);
  } catch {
    // A program has formatted this stack itself.
    return url;
  }
}

function relativeTo(place: string): string {
  const here = relative(".", place);
  return here.startsWith("..") ? place : here;
}

/** `file:line:col` of the innermost frame of a stack; `undefined` if that is one of this package. */
export function findCallerPlace(stack: string): string | undefined {
  const [frame] = listFrames(stack);
  return frame === undefined || OWN.some((own) => frame.includes(own)) ? undefined : placeOf([frame]);
}
