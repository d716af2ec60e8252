// The files that a container has under another name than the project does, such as a config file for production.
import { basename, join, posix } from "node:path";
import { listCopiedPaths, type ShellContext } from "../commands/shell-context.ts";
import { isFile } from "../files.ts";

/** Scripts, and the files of builds and package managers, which a service does not read. `envFile` stands for `.env`. */
const UNREAD =
  /\.sh$|lock|^\.env$|^(package|tsconfig.*)\.json$|^\.(npm|yarn)rc|^(pnpm-workspace\.yaml|LICENSE.*|README.*)$/;

/**
 * @returns the files of this machine by their paths in the simulation. Those are absolute, and the project's folder
 * stands for the working directory of the container.
 */
export function findMovedFiles({ folder, workdir = "/", copies = [] }: ShellContext): Record<string, string> {
  const entries = copies.flatMap(({ source, target: written, isIntoFolder }) => {
    const target = isIntoFolder === true ? posix.join(written, basename(source)) : written;
    if (!isFile(source) || UNREAD.test(basename(target)) || /\/s?bin\//.test(target)) return [];
    const below = posix.relative(workdir, target);
    const isCovered = listCopiedPaths(target, copies).find(isFile) !== source;
    if (isCovered || join(folder, below) === source) return [];
    return [[below.startsWith("..") ? target : join(folder, below), source] as const];
  });
  return Object.fromEntries(entries);
}
