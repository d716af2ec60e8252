// A command with `cwd` works in its project, and may keep its database or its uploads there. So each node has a copy of the project on its
// own disk. Installed packages are most of a project, and are only mounted.
import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, join, relative } from "node:path";
import type { DockerIgnore } from "./docker-ignore.ts";

/** These change from one run to the next. */
const LEFT_OUT = /^(?:\.git|__pycache__)$|\.accepted$/;

/** Real paths by the guest's. */
export interface ProjectCopy {
  /** Files and folders, each after its parent. */
  readonly copied: Map<string, string>;
  readonly mounted: Map<string, string>;
}

/** The packages of Node.js and Python, and the output of Cargo. */
function isOfTool(folder: string): boolean {
  const has = (name: string): boolean => existsSync(join(folder, name));
  const name = basename(folder);
  return name === "node_modules" || has("pyvenv.cfg") || (name === "target" && has("CACHEDIR.TAG"));
}

/**
 * @param place.reports  A real folder that is left out.
 * @param place.ignore  Further paths that are left out, and the real folder at which their patterns start. Installed packages stay, because an image installs its own.
 */
export function planProjectCopy(place: {
  readonly path: string;
  readonly real: string;
  readonly reports: string;
  readonly ignore?: { readonly patterns: DockerIgnore; readonly context: string } | undefined;
}): ProjectCopy {
  const plan: ProjectCopy = { copied: new Map([[place.path, place.real]]), mounted: new Map() };
  const { ignore } = place;
  const addEntries = (folder: string, realFolder: string): void => {
    for (const entry of readdirSync(realFolder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const path = join(folder, entry.name);
      const real = join(realFolder, entry.name);
      if (LEFT_OUT.test(entry.name) || real === place.reports || !existsSync(real)) continue;
      const status = statSync(real);
      const isIgnored = ignore?.patterns.ignores(relative(ignore.context, real)) === true;
      if (status.isFile() && !isIgnored) plan.copied.set(path, real);
      if (!status.isDirectory()) continue;
      // A link may lead back up, or into a large folder elsewhere.
      if (entry.isSymbolicLink() || isOfTool(real)) {
        if (!isIgnored || isOfTool(real)) plan.mounted.set(path, realpathSync(real));
      } else if (!isIgnored || ignore.patterns.hasExceptions) {
        const countBefore = plan.copied.set(path, real).size;
        addEntries(path, real);
        if (isIgnored && plan.copied.size === countBefore) plan.copied.delete(path);
      }
    }
  };
  addEntries(place.path, place.real);
  return plan;
}
