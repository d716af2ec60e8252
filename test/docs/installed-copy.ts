import { cpSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";

/**
 * Copies the package into a folder's `node_modules`, as npm does. Vitest takes a linked package for the reader's own
 * code, and compiles it again in every run.
 */
export function installCopy(folder: string): void {
  const installed = join(folder, "node_modules/faultline");
  const { files } = JSON.parse(readFileSync("package.json", "utf8")) as { files: string[] };
  for (const name of ["package.json", ...files.filter((pattern) => !pattern.startsWith("!"))])
    cpSync(name, join(installed, name), { recursive: true });
  symlinkSync(resolve("node_modules"), join(installed, "node_modules"));
}
