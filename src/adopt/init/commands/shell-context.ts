// The place where a command runs, and the way from its paths to the files of the project.
import { existsSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { findEntryFile } from "../../../sim/node/loader/entry-file.ts";
import { findDotEnv, isFile, isFolder } from "../files.ts";

/** A file or folder of this machine that a container has at another path. */
export interface Copy {
  readonly source: string;
  readonly target: string;
  /** True if a file keeps its name below the target. */
  readonly isIntoFolder?: boolean;
  /** True if `cp` made it inside the container, so its folder says nothing about the place of the code. */
  readonly isInside?: boolean;
  /** True for a volume of Compose. */
  readonly isMount?: boolean;
}

export interface ShellContext {
  readonly folder: string;
  /** The same folder in a container. */
  readonly workdir?: string | undefined;
  /** Later ones cover earlier ones. */
  readonly copies?: readonly Copy[];
  /** The variables that the command starts with. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The variables that the commands on the way have set. */
  readonly env?: Readonly<Record<string, string>>;
  readonly envFiles?: readonly string[];
  /** The `.env` or its example that Compose took. */
  readonly dotEnv?: string | undefined;
  /** True while only shells and wrappers lie between this command and the first process of a container. */
  readonly isContainerCommand?: boolean;
}

export const PATH = ["/usr/local/bin", "/usr/bin", "/bin"];

/** The paths on this machine that a path of a container may be a copy of, the latest copy first. */
export function listCopiedPaths(path: string, copies: readonly Copy[]): string[] {
  return copies.toReversed().flatMap(({ source, target, isIntoFolder }) => {
    if (isFile(source))
      return path === (isIntoFolder === true ? posix.join(target, basename(source)) : target) ? source : [];
    const inside = posix.relative(target, path);
    return inside.startsWith("..") ? [] : join(source, inside);
  });
}

/** The path on this machine for one that a command names. It may not exist yet, if a build writes it. */
export function locate(path: string, { folder, workdir, copies = [] }: ShellContext): string {
  if (workdir === undefined) return resolve(folder, path);
  const absolute = posix.resolve(workdir, path);
  const usual = join(folder, posix.relative(workdir, absolute));
  return (
    [...listCopiedPaths(absolute, copies), usual].find((one) => existsSync(one) || findEntryFile(one) !== undefined) ??
    locateUnbuilt(absolute, workdir, copies) ??
    usual
  );
}

/** A file that a build writes lies below the nearest folder that was copied into the container, as a whole or file by file. */
function locateUnbuilt(path: string, workdir: string, copies: readonly Copy[]): string | undefined {
  for (let above = posix.dirname(path); above.length > workdir.length; above = posix.dirname(above)) {
    const filled = copies.flatMap(({ source, target, isIntoFolder, isInside }) =>
      isFile(source) && isInside !== true && (isIntoFolder === true ? target : posix.dirname(target)) === above
        ? dirname(source)
        : [],
    );
    const folder = [...listCopiedPaths(above, copies), ...filled].find(isFolder);
    if (folder !== undefined) return join(folder, posix.relative(above, path));
  }
  return undefined;
}

/** The file of the project that a command's first word means. */
export function locateProgram(word: string, context: ShellContext): string | undefined {
  const onPath = word.includes("/")
    ? []
    : PATH.flatMap((folder) => listCopiedPaths(`${folder}/${word}`, context.copies ?? []));
  return [...onPath, ...(/[/.]/.test(word) ? [locate(word, context)] : [])].find(isFile);
}

/** The file that a program reads as `.env`. An image may have copied it from an example. */
export function locateDotEnv(context: ShellContext, folder = context.folder): string | undefined {
  const own = folder === context.folder ? [locate(".env", context)].find(isFile) : undefined;
  return (
    own ?? (context.dotEnv !== undefined && dirname(context.dotEnv) === folder ? context.dotEnv : findDotEnv(folder))
  );
}

export function changeFolder(path: string, context: ShellContext): ShellContext {
  return {
    ...context,
    folder: locate(path, context),
    workdir: context.workdir && posix.resolve(context.workdir, path),
  };
}
