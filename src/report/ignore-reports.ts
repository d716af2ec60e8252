import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join, relative } from "../text/paths.ts";

/**
 * Gives a folder of reports a `.gitignore` of its own, because `trace.bin` keeps the secrets of its run. An existing file is left alone,
 * and so is a folder that contains the project.
 */
export async function ignoreReports(folder: string): Promise<void> {
  const file = join(folder, ".gitignore");
  if (existsSync(file) || containsProject(folder)) return;
  await mkdir(folder, { recursive: true });
  await writeFile(file, "*\n");
}

function containsProject(folder: string): boolean {
  const path = relative(folder, ".");
  // On Windows, a path on another drive stays absolute.
  return !path.startsWith("..") && !/^[A-Za-z]:/.test(path);
}
