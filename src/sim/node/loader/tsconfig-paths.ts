import { statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, sep } from "node:path";
import { sandbox } from "../patches/sandbox.ts";
import { isTypeScript, typeScriptFile } from "./typescript.ts";

/** Lists the paths that a specifier may stand for. */
type Matcher = (specifier: string) => string[];

const JS_ENDINGS = ["", ".js", ".json", `${sep}index.js`];

const createMatcherCache = (): Map<string, Matcher | null> => new Map();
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
  for (const path of findMatcher(dirname(from))?.(specifier) ?? []) {
    const file = typeScriptFile(path) ?? JS_ENDINGS.map((ending) => path + ending).find(isFile);
    if (file !== undefined) return file;
  }
  return undefined;
}

function findMatcher(folder: string): Matcher | null {
  const matchers = sandbox.cached(createMatcherCache);
  let matcher = matchers.get(folder);
  if (matcher === undefined) {
    const { getTsconfig, createPathsMatcher } = sandbox.cached(loadLibrary);
    try {
      const config = getTsconfig(folder);
      matcher = config && createPathsMatcher(config);
    } catch {
      // A file that extends a missing one must not stop programs that need no aliases.
      matcher = null;
    }
    matchers.set(folder, matcher);
  }
  return matcher;
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}
