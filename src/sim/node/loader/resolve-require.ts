import type Module from "node:module";
import { realpathSync } from "node:fs";
import { resolve } from "node:path";
import { outsideNodes as outside, sandbox } from "../patches/sandbox.ts";
import { resolveByJsconfig, resolveByTsconfig } from "./tsconfig-paths.ts";
import { isTypeScript, typeScriptFile } from "./typescript.ts";
import { mainProcess } from "../patches/main-realm.ts";

/** Properties of the importing module that Node's resolver reads. */
export interface Requirer {
  readonly id: string;
  readonly filename: string | null;
  readonly path: string;
  readonly paths: readonly string[];
  /** Stands for `paths` in the cache, where those are costly to list. */
  readonly pathsKey?: string | undefined;
}

export interface ResolveOptions {
  readonly paths?: readonly string[];
}

/** Resolved names by importing folder, for all nodes and runs of a process. */
const createResolveCache = (): Map<string, string> => new Map();

/** On the host: the file, or the name of a built-in module, that `require(request)` leads to. @throws `MODULE_NOT_FOUND`, as Node.js does. */
export function resolveRequire(request: string, parent: Requirer | undefined, options?: ResolveOptions): string {
  if (options !== undefined) return outside(() => nativeModuleClass._resolveFilename(request, parent, false, options));
  const searched = request.startsWith("./") ? "" : (parent?.pathsKey ?? "");
  const key = `${parent?.path ?? ""}\0${searched}\0${request}${isTypeScript(parent?.filename ?? "") ? "\0" : ""}`;
  const resolved = sandbox.cached(createResolveCache);
  let file = resolved.get(key);
  if (file === undefined) {
    file = outside(() => find(request, parent));
    resolved.set(key, file);
  }
  return file;
}

function find(request: string, parent: Requirer | undefined): string {
  const aliased = resolveByTsconfig(request, parent?.filename ?? "");
  if (aliased !== undefined) return realpathSync(aliased);
  try {
    return nativeModuleClass._resolveFilename(request, parent, false);
  } catch (error) {
    const source = /^(?:\.{0,2}\/|\.{1,2}$)/.test(request)
      ? typeScriptFile(resolve(parent?.path ?? "", request))
      : resolveByJsconfig(request, parent?.filename ?? "");
    if (source === undefined) throw error;
    return source;
  }
}

/** Modules that permanently change the real process when they are loaded, with their exports. */
const NEVER_LOADED: Readonly<Record<string, readonly string[]>> = {
  domain: ["create", "createDomain", "Domain"],
  repl: ["start", "REPLServer"],
};

/**
 * Returns a shallow copy of a built-in module, so that monkey patches stay private to one simulated process.
 *
 * @param name  Without `node:`.
 * @param replace  Gives other values for some members. A version of Node.js that lacks one of them does not gain it.
 */
export function copyBuiltin(name: string, replace?: (module: Record<string, unknown>) => object): unknown {
  const calls = NEVER_LOADED[name];
  if (calls !== undefined) return Object.fromEntries(calls.map((call) => [call, refusal(`node:${name}.${call}`)]));
  const module = outside(() => {
    // The first load of a module may change classes of others, as `domain` does.
    const known = sandbox.cached(createLoadedNames);
    const loaded = known.has(name) ? loadBuiltin(name) : sandbox.share(() => loadSilently(name));
    known.add(name);
    // A late module is patched only after its first load.
    sandbox.patchNewModules();
    sandbox.builtins?.watchModule(name, loaded);
    return loaded;
  });
  if (typeof module !== "object" || module === null) return module;
  const members: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(module);
  for (const [key, value] of Object.entries(replace?.(module as Record<string, unknown>) ?? {}))
    if (key in members)
      members[key] = { value: value as unknown, writable: true, enumerable: true, configurable: true };
  // The setters of these would replace the classes for all processes.
  for (const key of name === "fs" ? FS_STREAMS : [])
    members[key] = { value: Reflect.get(module, key) as unknown, writable: true, enumerable: true, configurable: true };
  return Object.create(Object.getPrototypeOf(module) as object, members) as object;
}

const FS_STREAMS = ["ReadStream", "WriteStream", "FileReadStream", "FileWriteStream"];

const createLoadedNames = (): Set<string> => new Set();

function refusal(api: string): unknown {
  return function call(...args: readonly unknown[]): unknown {
    return sandbox.report({ api, kind: "act", patch: call })?.(args, () => undefined, undefined);
  };
}

/** Node's own module of a name without `node:`; an import may give what a test runner has put in its place. */
function loadBuiltin(name: string): unknown {
  return mainProcess.getBuiltinModule(`node:${name}`);
}

/** A module such as `punycode` warns once in each real process, which would reach our console. See `api/warnings.ts`. */
function loadSilently(name: string): unknown {
  const { emitWarning } = mainProcess as { emitWarning: typeof mainProcess.emitWarning };
  mainProcess.emitWarning = () => undefined;
  try {
    return loadBuiltin(name);
  } finally {
    mainProcess.emitWarning = emitWarning;
  }
}

/** `Module` with those of its parts that its types leave out. */
interface NativeModuleClass {
  _nodeModulePaths(directory: string): string[];
  _resolveFilename(request: string, parent: object | undefined, isMain: boolean, options?: object): string;
}

export const nativeModuleClass = loadBuiltin("module") as typeof Module & NativeModuleClass;
