import type Module from "node:module";
import { resolve } from "node:path";
import { trapEscapes } from "../patches/sandbox.ts";
import { escaped, outsideNodes as outside } from "../patches/calls.ts";
import { mainGlobal } from "../patches/main-realm.ts";
import { typeScriptFile } from "./typescript.ts";

/** Properties of the importing module that the runtime's resolver reads. */
export interface Requirer {
  readonly id: string;
  readonly filename: string | null;
  readonly path: string;
  readonly paths: readonly string[];
}

export interface ResolveOptions {
  readonly paths?: readonly string[];
}

/** Resolved names by importing folder, for all nodes and runs of a process. */
const resolved = new Map<string, string>();

/** The file, or the name of a built-in module, that `require(request)` leads to. @throws `MODULE_NOT_FOUND`, as the runtime does. */
export function resolveRequire(request: string, parent: Requirer | undefined, options?: ResolveOptions): string {
  if (options !== undefined) return outside(() => runtimeModuleClass._resolveFilename(request, parent, false, options));
  const key = `${parent?.path ?? ""}\0${request}`;
  let file = resolved.get(key);
  if (file === undefined) {
    file = outside(() => find(request, parent));
    resolved.set(key, file);
  }
  return file;
}

function find(request: string, parent: Requirer | undefined): string {
  try {
    return runtimeModuleClass._resolveFilename(request, parent, false);
  } catch (error) {
    const source = /^(?:\.{0,2}\/|\.{1,2}$)/.test(request)
      ? typeScriptFile(resolve(parent?.path ?? "", request))
      : undefined;
    if (source === undefined) throw error;
    return source;
  }
}

/** Modules that change the whole process for good as soon as they are loaded, and what they are asked for. */
const NEVER_LOADED: Readonly<Record<string, readonly string[]>> = {
  domain: ["create", "createDomain", "Domain"],
  repl: ["start", "REPLServer"],
};

/**
 * A module of the runtime as one process has it: what the process replaces in it stays as it was for others.
 *
 * @param name  Without `node:`.
 */
export function ownBuiltin(name: string): unknown {
  const calls = NEVER_LOADED[name];
  if (calls !== undefined) return Object.fromEntries(calls.map((call) => [call, refusal(`node:${name}.${call}`)]));
  const module = outside(() => {
    const loaded = runtimeModule(name);
    // It may be the first to need this module, whose traps are made only then.
    trapEscapes()();
    return loaded;
  });
  if (typeof module !== "object" || module === null) return module;
  return Object.create(Object.getPrototypeOf(module) as object, Object.getOwnPropertyDescriptors(module)) as object;
}

function refusal(api: string): unknown {
  return function call(...args: readonly unknown[]): unknown {
    return escaped({ api, kind: "act", trap: call })?.(args, () => undefined, undefined);
  };
}

/** The runtime's own module of a name without `node:`; an import may give what a test runner has put in its place. */
function runtimeModule(name: string): unknown {
  return mainGlobal.process.getBuiltinModule(`node:${name}`);
}

/** `Module` with those of its parts that its types leave out. */
interface RuntimeModule {
  _nodeModulePaths(directory: string): string[];
  _resolveLookupPaths(request: string, parent: object): string[] | null;
  _resolveFilename(request: string, parent: object | undefined, isMain: boolean, options?: object): string;
}

export const runtimeModuleClass = runtimeModule("module") as typeof Module & RuntimeModule;
