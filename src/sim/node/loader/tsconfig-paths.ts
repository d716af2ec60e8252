import { realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, sep } from "node:path";
import { sandbox } from "../patches/sandbox.ts";
import { isTypeScript, typeScriptFile } from "./typescript.ts";
import { isFile } from "./stat-path.ts";

/** Lists the paths that a specifier may stand for. */
type Matcher = (specifier: string) => string[];

type ConfigName = "tsconfig.json" | "jsconfig.json";

/** The parts of the nearest such file that decide what an import gives. */
interface Settings {
  readonly matcher: Matcher | null;
  readonly hasPlainNamespaces: boolean;
  /** Its `verbatimModuleSyntax`; absent without such a file. */
  readonly isVerbatim?: boolean;
}

const JS_ENDINGS = ["", ".js", ".json", `${sep}index.js`];

const createSettingsCache = (): Map<string, Settings> => new Map();
const loadLibrary = (): typeof import("get-tsconfig") =>
  createRequire(import.meta.url)("./tsconfig-library.cjs") as typeof import("get-tsconfig");

/**
 * Resolves a bare specifier of a TypeScript file by `paths` and `baseUrl` of the nearest `tsconfig.json`. These come
 * before packages, as in the compiler.
 *
 * @param from  Path of the importing file.
 */
export function resolveByTsconfig(specifier: string, from: string): string | undefined {
  return isTypeScript(from) ? resolveAlias(specifier, from, "tsconfig.json") : undefined;
}

/**
 * Resolves a bare specifier by `paths` of the nearest `jsconfig.json`. In production a loader does that, and the file repeats its aliases
 * for the editor. Node.js itself ignores the file, so ask only for a name that is not found otherwise.
 */
export function resolveByJsconfig(specifier: string, from: string): string | undefined {
  const file = resolveAlias(specifier, from, "jsconfig.json");
  return file && realpathSync(file);
}

function resolveAlias(specifier: string, from: string, name: ConfigName): string | undefined {
  if (/^[./]/.test(specifier) || from.includes(join(sep, "node_modules", sep))) return undefined;
  for (const path of findSettings(dirname(from), name).matcher?.(specifier) ?? []) {
    const file = typeScriptFile(path) ?? JS_ENDINGS.map((ending) => path + ending).find(isFile);
    if (file !== undefined) return file;
  }
  return undefined;
}

/** True if the compiler turns `import * as name` of this file into a plain `require`, as it does without `esModuleInterop`. */
export function hasPlainNamespaces(path: string): boolean {
  return findSettings(dirname(path), "tsconfig.json").hasPlainNamespaces;
}

/** Node.js keeps an unused import, and the compiler does so only with `verbatimModuleSyntax`. Without a `tsconfig.json`, `.mts` stands for Node.js. */
export function keepsUnusedImports(path: string): boolean {
  return findSettings(dirname(path), "tsconfig.json").isVerbatim ?? path.endsWith(".mts");
}

function findSettings(folder: string, name: ConfigName): Settings {
  const known = sandbox.cached(createSettingsCache);
  const settings = known.get(join(folder, name)) ?? readSettings(folder, name);
  known.set(join(folder, name), settings);
  return settings;
}

function readSettings(folder: string, name: ConfigName): Settings {
  const { getTsconfig, createPathsMatcher } = sandbox.cached(loadLibrary);
  try {
    const found = getTsconfig(folder, name);
    const { module, esModuleInterop, verbatimModuleSyntax = false, paths = {} } = found?.config.compilerOptions ?? {};
    const matcher = found && createPathsMatcher(found);
    // By `baseUrl` alone, a project's redis.js would answer for an optional package that is not installed.
    const isAlias = (specifier: string): boolean =>
      name === "tsconfig.json" || Object.keys(paths).some((alias) => specifier.startsWith(alias.replace(/\*.*/, "")));
    return {
      matcher: matcher && ((specifier) => (isAlias(specifier) ? matcher(specifier) : [])),
      hasPlainNamespaces: module?.toLowerCase() === "commonjs" && esModuleInterop !== true,
      ...(found && { isVerbatim: verbatimModuleSyntax }),
    };
  } catch {
    // A file that extends a missing one must not stop programs that need no aliases.
    return { matcher: null, hasPlainNamespaces: false };
  }
}
