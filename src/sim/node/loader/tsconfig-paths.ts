import { statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, sep } from "node:path";
import { sandbox } from "../patches/sandbox.ts";
import { isTypeScript, typeScriptFile } from "./typescript.ts";

/** Lists the paths that a specifier may stand for. */
type Matcher = (specifier: string) => string[];

/** The parts of the nearest `tsconfig.json` that decide what an import gives. */
interface Settings {
  readonly matcher: Matcher | null;
  readonly hasPlainNamespaces: boolean;
}

const JS_ENDINGS = ["", ".js", ".json", `${sep}index.js`];

const createSettingsCache = (): Map<string, Settings> => new Map();
const loadLibrary = (): typeof import("get-tsconfig") =>
  createRequire(import.meta.url)("get-tsconfig") as typeof import("get-tsconfig");

/**
 * Resolves a bare specifier of a TypeScript file by `paths` and `baseUrl` of the nearest `tsconfig.json`. These come
 * before packages, as in the compiler.
 *
 * @param from  Path of the importing file.
 */
export function resolveByTsconfig(specifier: string, from: string): string | undefined {
  if (!isTypeScript(from) || /^[./]/.test(specifier) || from.includes(join(sep, "node_modules", sep))) return undefined;
  for (const path of findSettings(dirname(from)).matcher?.(specifier) ?? []) {
    const file = typeScriptFile(path) ?? JS_ENDINGS.map((ending) => path + ending).find(isFile);
    if (file !== undefined) return file;
  }
  return undefined;
}

/** True if the compiler turns `import * as name` of this file into a plain `require`, as it does without `esModuleInterop`. */
export function hasPlainNamespaces(path: string): boolean {
  return findSettings(dirname(path)).hasPlainNamespaces;
}

function findSettings(folder: string): Settings {
  const known = sandbox.cached(createSettingsCache);
  const settings = known.get(folder) ?? readSettings(folder);
  known.set(folder, settings);
  return settings;
}

function readSettings(folder: string): Settings {
  const { getTsconfig, createPathsMatcher } = sandbox.cached(loadLibrary);
  try {
    const found = getTsconfig(folder);
    const { module, esModuleInterop } = found?.config.compilerOptions ?? {};
    return {
      matcher: found && createPathsMatcher(found),
      hasPlainNamespaces: module?.toLowerCase() === "commonjs" && esModuleInterop !== true,
    };
  } catch {
    // A file that extends a missing one must not stop programs that need no aliases.
    return { matcher: null, hasPlainNamespaces: false };
  }
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}
