// The files of a live Node.js process. As in a simulated one, its project has its real path, and its writes stay on its own disk.
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { findPackageFolder } from "../../sim/node/loader/entry-file.ts";
import type { RootEntry } from "../command/root-files.ts";
import { APP, isBelow, SystemView } from "../command/view.ts";
import type { Root } from "./machine.ts";

const PACKAGE_FOLDER = resolve(fileURLToPath(new URL("../../..", import.meta.url)));
/** The main script of every live Node.js process. */
export const AGENT_SCRIPT = join(PACKAGE_FOLDER, "dist/packs/live-agent.js");

export interface NodeRootOptions {
  readonly name: string;
  readonly address: string;
  /** The real paths of the user's files that it may run. */
  readonly files: readonly string[];
  /** Its working directory, if that is a real folder. */
  readonly cwd?: string | undefined;
  /** The scenario's `files`, by their absolute paths. */
  readonly given: ReadonlyMap<string, RootEntry>;
}

export function describeNodeRoot({ name, address, files, cwd, given }: NodeRootOptions): Root {
  const view = new SystemView({ folder: PACKAGE_FOLDER });
  view.mounts.delete(APP);
  const projects = files.map((file) => findPackageFolder(dirname(file)));
  const overlays = keepOutermost([...projects, ...(cwd === undefined ? [] : [cwd])]);
  const needed = [process.execPath, PACKAGE_FOLDER, ...[PACKAGE_FOLDER, ...projects].flatMap(listModuleFolders)];
  for (const path of keepOutermost(needed))
    if (view.findReal(path) === undefined && !overlays.some((folder) => isBelow(path, folder)))
      view.mounts.set(path, path);
  const entries = view.listRootEntries({ name, address, cpus: 1 }, given);
  for (const folder of overlays) entries.set(folder, { kind: "folder" });
  return { entries, mounts: view.mounts, overlays };
}

/** The `node_modules` in which Node.js looks from a folder, and the folders to which links among their packages lead. */
function listModuleFolders(folder: string): string[] {
  const modules = join(folder, "node_modules");
  const above = dirname(folder) === folder ? [] : listModuleFolders(dirname(folder));
  return existsSync(modules) ? [modules, realpathSync(modules), ...listLinkTargets(modules), ...above] : above;
}

function listLinkTargets(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isSymbolicLink()) return existsSync(path) ? realpathSync(path) : [];
    return entry.isDirectory() && entry.name.startsWith("@") ? listLinkTargets(path) : [];
  });
}

function keepOutermost(paths: readonly string[]): string[] {
  const distinct = [...new Set(paths)];
  return distinct.filter((path) => !distinct.some((other) => other !== path && isBelow(path, other)));
}
