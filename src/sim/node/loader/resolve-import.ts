import { realpathSync } from "node:fs";
import Module, { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { sandbox } from "../patches/sandbox.ts";
import { type Package, packageAt, findPackage, resolveTarget } from "./packages.ts";
import { resolveByJsconfig, resolveByTsconfig } from "./tsconfig-paths.ts";
import { isTypeScript, typeScriptFile } from "./typescript.ts";
import { isFile, statPath } from "./stat-path.ts";

/** Export conditions of `import`. */
const CONDITIONS: ReadonlySet<string> = new Set(["node", "import", "module-sync", "node-addons"]);

/** Resolved names by importing file, for all nodes and runs of a process. */
const createResolveCache = (): Map<string, string> => new Map();

/**
 * Resolves `import(specifier)` to a URL: `node:…` for a module of Node.js, else `file:…` or `data:…`.
 *
 * @param from  Path of the importing file.
 * @throws an error with Node's code, such as `ERR_MODULE_NOT_FOUND`.
 * @see https://nodejs.org/docs/latest-v20.x/api/esm.html#resolution-algorithm-specification
 */
export function resolveImport(specifier: string, from: string): string {
  const key = `${dirname(from)}\0${specifier}${isTypeScript(from) ? "\0" : ""}`;
  const resolved = sandbox.cached(createResolveCache);
  let url = resolved.get(key);
  if (url === undefined) {
    url = resolve(specifier, from);
    resolved.set(key, url);
  }
  return url;
}

function resolve(specifier: string, from: string): string {
  if (isBuiltin(specifier)) return specifier.startsWith("node:") ? specifier : `node:${specifier}`;
  if (/^\.{0,2}\//.test(specifier)) return fileUrl(new URL(specifier, pathToFileURL(from)), from);
  const aliased = resolveByTsconfig(specifier, from);
  if (aliased !== undefined) return fileUrl(pathToFileURL(aliased), from);
  if (!URL.canParse(specifier)) return bareTarget(specifier, from);
  if (specifier.startsWith("node:"))
    throw failure("ERR_UNKNOWN_BUILTIN_MODULE", `No such built-in module: ${specifier}`);
  if (specifier.startsWith("data:")) return specifier;
  if (specifier.startsWith("file:")) return fileUrl(new URL(specifier), from);
  const scheme = specifier.slice(0, specifier.indexOf(":") + 1);
  throw failure(
    "ERR_UNSUPPORTED_ESM_URL_SCHEME",
    `Only URLs with a scheme in: file, data, and node are supported by the default ESM loader. Received protocol '${scheme}'`,
  );
}

function bareTarget(specifier: string, from: string): string {
  try {
    return specifier.startsWith("#") ? importsTarget(specifier, from) : packageTarget(specifier, from);
  } catch (error) {
    const aliased = resolveByJsconfig(specifier, from);
    if (aliased === undefined) throw error;
    return pathToFileURL(aliased).href;
  }
}

/** URL of an existing file, with symbolic links resolved. */
function fileUrl(url: URL, from: string): string {
  const path = fileURLToPath(url);
  const found = statPath(path);
  const source = found?.isFile() !== true && isTypeScript(from) ? completePath(path) : undefined;
  if (source !== undefined) return pathToFileURL(realpathSync(source)).href;
  if (found?.isDirectory() === true) {
    const message = `Directory import '${path}' is not supported resolving ES modules imported from ${from}`;
    throw failure("ERR_UNSUPPORTED_DIR_IMPORT", message);
  }
  if (found === undefined) throw failure("ERR_MODULE_NOT_FOUND", `Cannot find module '${path}' imported from ${from}`);
  return `${pathToFileURL(realpathSync(path)).href}${url.search}${url.hash}`;
}

/** TypeScript runs through a compiler such as tsx, which adds an extension or an index file, also to a path into a package. */
function completePath(path: string): string | undefined {
  return typeScriptFile(path) ?? [`${path}.js`, join(path, "index.js")].find(isFile);
}

/** Resolves a subpath import, `#name`. */
function importsTarget(specifier: string, from: string): string {
  const own = findPackage(dirname(from));
  const imports = own?.json.imports;
  if (own !== undefined && typeof imports === "object" && imports !== null) {
    const target = resolveTarget(imports, specifier, { folder: own.folder, conditions: CONDITIONS, isImports: true });
    if (target !== undefined) return targetUrl(target, own, from);
  }
  const where = own === undefined ? "" : ` in package ${join(own.folder, "package.json")}`;
  const message = `Package import specifier "${specifier}" is not defined${where} imported from ${from}`;
  throw failure("ERR_PACKAGE_IMPORT_NOT_DEFINED", message);
}

/** `package/path` */
function packageTarget(specifier: string, from: string): string {
  const [, name, rest = ""] = /^((?:@[^/\\%]+\/)?[^./\\%][^/\\%]*)(\/.*)?$/.exec(specifier) ?? [];
  if (name === undefined) {
    const message = `Invalid module "${specifier}" is not a valid package name imported from ${from}`;
    throw failure("ERR_INVALID_MODULE_SPECIFIER", message);
  }
  const path = `.${rest}`;
  const own = findPackage(dirname(from));
  if (own?.json.name === name && own.json.exports != null) return exportsUrl(own, path, from);
  const home = findByYarn(name, from) ?? findInModules(name, from);
  if (home === undefined) throw failure("ERR_MODULE_NOT_FOUND", `Cannot find package '${name}' imported from ${from}`);
  const found = packageAt(home) ?? { folder: home, json: {} };
  if (found.json.exports != null) return exportsUrl(found, path, from);
  return path === "." ? mainUrl(found, from) : fileUrl(pathToFileURL(join(home, path)), from);
}

function findInModules(name: string, from: string): string | undefined {
  for (let folder = dirname(from); ; folder = dirname(folder)) {
    const home = join(folder, "node_modules", name);
    if (statPath(home)?.isDirectory() === true) return home;
    if (dirname(folder) === folder) return undefined;
  }
}

/** What Yarn Plug'n'Play adds to `node:module`. It also lets `node:fs` read the archives in which its packages lie. */
interface PlugAndPlay {
  findPnpApi?(from: string): { resolveToUnqualified(name: string, from: string): string | null } | null;
}

function findByYarn(name: string, from: string): string | undefined {
  try {
    const manifest = (Module as PlugAndPlay).findPnpApi?.(from)?.resolveToUnqualified(`${name}/package.json`, from);
    return manifest == null ? undefined : dirname(manifest);
  } catch (error) {
    // It explains which package has not declared which dependency.
    throw failure(
      "ERR_MODULE_NOT_FOUND",
      `Cannot find package '${name}' imported from ${from}. ${(error as Error).message}`,
    );
  }
}

function exportsUrl(found: Package, path: string, from: string): string {
  const { folder, json } = found;
  const isMap =
    typeof json.exports === "object" && Object.keys(json.exports as object).some((key) => key.startsWith("."));
  const exports = isMap ? (json.exports as object) : { ".": json.exports };
  const target = resolveTarget(exports, path, { folder, conditions: CONDITIONS, isImports: false });
  if (target !== undefined) return targetUrl(target, found, from);
  const file = join(folder, "package.json");
  const what = path === "." ? 'No "exports" main defined' : `Package subpath '${path}' is not defined by "exports"`;
  throw failure("ERR_PACKAGE_PATH_NOT_EXPORTED", `${what} in ${file} imported from ${from}`);
}

/** Resolves a target: a file of the package, or another package's specifier. */
function targetUrl(target: string, { folder }: Package, from: string): string {
  return target.startsWith("./")
    ? fileUrl(pathToFileURL(join(folder, target)), from)
    : resolveImport(target, join(folder, "package.json"));
}

/** The file of a package without `exports`, as `require` finds it. */
function mainUrl({ folder, json: { main } }: Package, from: string): string {
  const named =
    typeof main === "string"
      ? [main, `${main}.js`, `${main}.json`, `${main}.node`, `${main}/index.js`, `${main}/index.json`]
      : [];
  for (const name of [...named, "index.js", "index.json", "index.node"]) {
    const path = join(folder, name);
    if (isFile(path)) return fileUrl(pathToFileURL(path), from);
  }
  throw failure("ERR_MODULE_NOT_FOUND", `Cannot find package '${folder}' imported from ${from}`);
}

function failure(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}
