// Paths that are printed or stored. They have `/` on Windows too, so a command or a result from one system works on the others.
import path from "node:path";

/** Elsewhere a backslash is part of a name. */
export function withSlashes(text: string): string {
  return path.sep === "/" ? text : text.replaceAll(path.sep, "/");
}

export function join(...parts: readonly string[]): string {
  return withSlashes(path.join(...parts));
}

export function relative(from: string, to: string): string {
  return withSlashes(path.relative(from, to));
}
