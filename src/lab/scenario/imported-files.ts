import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve, sep } from "node:path";

const CODE = [".ts", ".mts", ".cts", ".js", ".mjs", ".cjs"];
/** Endings that an import may omit. */
export const IMPORT_ENDINGS = ["", ...CODE, ".json", ...CODE.map((extension) => `/index${extension}`)];

/** Comments on lines of their own, and imports of types, evaluate nothing. */
const INERT = /^\s*\/\/.*$|^\s*\/\*[\s\S]*?\*\/|\b(?:import|export)\s+type\s[^;"']*?\bfrom\s*["'][^"']*["']/gm;
const IMPORT = /\b(?:from|import|require)\s*\(?\s*["']([^"'\n]+)["']/g;

/**
 * Finds the modules that files import, directly or not, by their text.
 *
 * @returns real paths in the order of evaluation, the files included. A package appears as its folder.
 */
export function listImports(files: readonly string[]): string[] {
  const seen = new Set<string>();
  const order: string[] = [];
  const visit = (path: string): void => {
    if (seen.has(path)) return;
    seen.add(path);
    const text = isFile(path) ? readFileSync(path, "utf8").replace(INERT, "") : "";
    for (const [, name = ""] of text.matchAll(IMPORT)) {
      const found = name.startsWith("#") ? findSubpath(path, name) : (findFile(path, name) ?? findPackage(path, name));
      if (found !== undefined) visit(realpathSync(found));
    }
    order.push(path);
  };
  for (const file of files) visit(file);
  return order;
}

export function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

function findFile(importer: string, name: string): string | undefined {
  if (!/^(?:\.{0,2}\/|\.{1,2}$)/.test(name)) return undefined;
  const path = resolve(dirname(importer), name);
  // TypeScript imports x.ts as x.js.
  return [...IMPORT_ENDINGS.map((ending) => path + ending), path.replace(/js$/, "ts")].find(isFile);
}

function findSubpath(importer: string, name: string): string | undefined {
  try {
    return createRequire(importer).resolve(name);
  } catch {
    return undefined;
  }
}

/** A package that contains the importer is left out: its other files are not imported with it. */
function findPackage(importer: string, name: string): string | undefined {
  const [own] = /^(?:@[\w.-]+\/)?\w[\w.-]*(?=\/|$)/.exec(name) ?? [];
  if (own === undefined || own === "faultline") return undefined;
  const folder = createRequire(importer)
    .resolve.paths(own)
    ?.map((modules) => join(modules, own))
    .find(existsSync);
  return folder === undefined || importer.startsWith(realpathSync(folder) + sep) ? undefined : folder;
}
