// The files of a project, read so that a missing one is no error.
import { dirname, join } from "node:path";
import { isFile, readText } from "../../lab/scenario/compose/files.ts";

export * from "../../lab/scenario/compose/files.ts";

type Texts = Readonly<Record<string, string | undefined>>;

export interface PackageFile {
  readonly name?: string;
  readonly main?: string;
  readonly bin?: string | Texts;
  readonly scripts?: Texts;
  readonly dependencies?: Texts;
  readonly devDependencies?: Texts;
  readonly engines?: Texts;
  readonly packageManager?: string;
  readonly workspaces?: readonly string[] | { readonly packages?: readonly string[] };
  readonly nodemonConfig?: { readonly exec?: string };
  readonly prisma?: { readonly seed?: string; readonly schema?: string };
}

/** The package.json of a folder; empty if there is none that can be read. */
export function readPackage(folder: string): PackageFile {
  try {
    return { ...(JSON.parse(readText(join(folder, "package.json")) ?? "{}") as PackageFile) };
  } catch {
    return {};
  }
}

export function listDependencies(folder: string): string[] {
  const { dependencies, devDependencies } = readPackage(folder);
  return Object.keys({ ...dependencies, ...devDependencies });
}

/** A folder and all folders above it, the innermost first. */
export function listAncestors(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...listAncestors(dirname(folder))];
}

/** The nearest folder at or above a path that has a package.json. */
export function findPackageFolder(path: string): string | undefined {
  return listAncestors(path).find((folder) => isFile(join(folder, "package.json")));
}
