import { readFileSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { sandbox } from "../patches/sandbox.ts";

/** Fields that decide how a package's files are found and read. */
export interface PackageJson {
  readonly name?: unknown;
  readonly type?: unknown;
  readonly main?: unknown;
  readonly exports?: unknown;
  readonly imports?: unknown;
}

export interface Package {
  readonly folder: string;
  readonly json: PackageJson;
}

/** By folder: for all nodes and runs of a process. */
const createPackageCache = (): Map<string, Package | undefined> => new Map();
const createScopeCache = (): Map<string, Package | undefined> => new Map();

/** Reads the `package.json` in this folder, if any. */
export function packageAt(folder: string): Package | undefined {
  const packages = sandbox.cached(createPackageCache);
  if (packages.has(folder)) return packages.get(folder);
  const found = readPackage(folder);
  packages.set(folder, found);
  return found;
}

/** Finds the nearest package that contains this folder. */
export function findPackage(folder: string): Package | undefined {
  const scopes = sandbox.cached(createScopeCache);
  if (scopes.has(folder)) return scopes.get(folder);
  const up = dirname(folder);
  const found = folder.endsWith(`${sep}node_modules`)
    ? undefined
    : (packageAt(folder) ?? (up === folder ? undefined : findPackage(up)));
  scopes.set(folder, found);
  return found;
}

function readPackage(folder: string): Package | undefined {
  const path = join(folder, "package.json");
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
  try {
    return { folder, json: JSON.parse(text) as PackageJson };
  } catch (cause) {
    throw Object.assign(new Error(`Invalid package config ${path}.`, { cause }), {
      code: "ERR_INVALID_PACKAGE_CONFIG",
    });
  }
}

interface TargetOptions {
  readonly folder: string;
  readonly conditions: ReadonlySet<string>;
  /** Names with `#`, which may lead to other packages. */
  readonly isImports: boolean;
}

/**
 * Finds a path in the `exports` or `imports` of a package.
 *
 * @returns `./file` of the package, or of `imports` also another specifier; `undefined` when there is none.
 * @see https://nodejs.org/docs/latest-v20.x/api/esm.html#resolution-algorithm-specification PACKAGE_IMPORTS_EXPORTS_RESOLVE
 */
export function resolveTarget(map: object, path: string, options: TargetOptions): string | undefined {
  const targets = map as Readonly<Record<string, unknown>>;
  if (Object.hasOwn(targets, path) && !path.includes("*")) return chosen(targets[path], "", options) ?? undefined;
  // The longest prefix wins, then the longest key.
  const patterns = Object.keys(targets)
    .map((key) => ({ key, star: key.indexOf("*") }))
    .filter(({ star }) => star >= 0)
    .sort((a, b) => b.star - a.star || b.key.length - a.key.length);
  for (const { key, star } of patterns) {
    const end = key.slice(star + 1);
    if (!path.startsWith(key.slice(0, star)) || !path.endsWith(end) || path.length < key.length) continue;
    return chosen(targets[key], path.slice(star, path.length - end.length), options) ?? undefined;
  }
  return undefined;
}

/** @returns `null` for an excluded path; `undefined` if no condition matches. */
function chosen(target: unknown, match: string, options: TargetOptions): string | null | undefined {
  if (target === null) return null;
  if (typeof target === "string")
    return valid(
      target.replaceAll("*", () => match),
      target,
      options,
    );
  if (Array.isArray(target)) {
    for (const one of target as unknown[]) {
      const found = chosen(one, match, options);
      if (found != null) return found;
    }
    return null;
  }
  if (typeof target !== "object") return undefined;
  for (const [condition, value] of Object.entries(target)) {
    if (condition !== "default" && !options.conditions.has(condition)) continue;
    const found = chosen(value, match, options);
    if (found !== undefined) return found;
  }
  return undefined;
}

function valid(path: string, target: string, { folder, isImports }: TargetOptions): string {
  const isInside = path.startsWith("./") && !/(?:^|[\\/])(?:\.\.?|node_modules)(?:[\\/]|$)/.test(path.slice(2));
  if (isInside || (isImports && !/^(?:\.\.?)?\//.test(path))) return path;
  const message = `Invalid "${isImports ? "imports" : "exports"}" target "${target}" defined in the package config ${folder}/package.json`;
  throw Object.assign(new Error(message), { code: "ERR_INVALID_PACKAGE_TARGET" });
}
