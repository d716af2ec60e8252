import { dirname, extname } from "node:path/posix";
import { Script } from "node:vm";
import { toFilePath, toFileUrl } from "../api/border.ts";
import type { Probes } from "../api/variable-watcher.ts";
import type { ProcessWatcher } from "../api/process-watcher.ts";
import { outsideNodes as outside, sandbox } from "../patches/sandbox.ts";
import { type ResolveOptions, nativeModuleClass as runtime } from "./resolve-require.ts";
import type { Addons } from "./addons.ts";
import { isRequiredAsModule, type CodeFile } from "./code-file.ts";
import { commonBody } from "./common-code.ts";
import { listModuleFolders, type NodeFiles } from "./node-files.ts";
import type { Scope } from "./own-globals.ts";

/** All paths are those of the node. */
export interface ModuleHost {
  readonly files: NodeFiles;
  readonly scope: Scope;
  readonly onFile: (path: string, file: CodeFile) => void;
  readonly addons: Addons;
  readonly watcher: ProcessWatcher | undefined;
  readonly probes: Probes | undefined;
  /** A module of Node.js, by its name without `node:`. */
  builtin(name: string): unknown;
  requireModule(path: string): unknown;
  /** `import(specifier, options)` in a file. */
  import(specifier: unknown, options: unknown, from: string): Promise<object>;
}

/** `module` of a CommonJS file. */
export interface CommonModule {
  id: string;
  path: string;
  exports: unknown;
  filename: string | null;
  loaded: boolean;
  parent: CommonModule | null | undefined;
  children: CommonModule[];
  paths: string[];
  require(request: string): unknown;
  load(filename: string): void;
  _compile(text: string, filename: string): unknown;
}

type Loader = (module: CommonModule, filename: string) => void;

/**
 * `Module` of one process, as `require("module")` returns it. Its members have the names that Node.js uses, because
 * require hooks replace them.
 */
export interface ModuleClass {
  new (id: string, parent?: CommonModule): CommonModule;
  readonly prototype: CommonModule;
  _cache: Record<string, CommonModule>;
  _extensions: Record<string, Loader>;
  _load(request: string, parent: CommonModule | undefined, isMain?: boolean): unknown;
  _resolveFilename(
    request: string,
    parent: CommonModule | undefined,
    isMain?: boolean,
    options?: ResolveOptions,
  ): string;
  createRequire(from: string | URL): NodeJS.Require;
}

export function makeModuleClass(host: ModuleHost): ModuleClass {
  const { files } = host;
  const { border } = files;
  let main: CommonModule | undefined;
  const textOf = (filename: string): string => {
    const file = files.read(filename);
    host.onFile(filename, file);
    return file.text;
  };

  class OwnModule implements CommonModule {
    static _cache = Object.create(null) as Record<string, CommonModule>;
    static _extensions = Object.assign(Object.create(null) as Record<string, Loader>, {
      ".js": (module: CommonModule, filename: string) => {
        const file = files.read(filename);
        if (outside(() => isRequiredAsModule(border.toHost(filename), file)))
          module.exports = host.requireModule(filename);
        else module._compile(textOf(filename), filename);
      },
      ".json": (module: CommonModule, filename: string) => {
        module.exports = parseJson(filename, textOf(filename));
      },
      ".node": (module: CommonModule, filename: string) => {
        module.exports = host.addons.load(border.toHost(filename));
      },
    });

    static _load(request: string, parent: CommonModule | undefined, isMain = false): unknown {
      const file = OwnModule._resolveFilename(request, parent, isMain);
      if (runtime.isBuiltin(file)) return host.builtin(file.replace(/^node:/, ""));
      const known = OwnModule._cache[file];
      if (known !== undefined) {
        if (parent?.children.includes(known) === false) parent.children.push(known);
        return known.exports;
      }
      return isMain
        ? OwnModule.#create(file, parent, true)
        : host.addons.withRetry(file, () => OwnModule.#create(file, parent));
    }

    static #create(file: string, parent: CommonModule | undefined, isMain = false): unknown {
      const module = new OwnModule(file, parent);
      OwnModule._cache[file] = module;
      if (isMain) {
        module.id = ".";
        main = module;
        Reflect.set(host.scope.process, "mainModule", module);
      }
      try {
        module.load(file);
      } finally {
        // A module that failed to load is loaded again by the next `require`.
        if (!module.loaded) Reflect.deleteProperty(OwnModule._cache, file);
      }
      return module.exports;
    }

    static _resolveFilename(
      request: string,
      parent: CommonModule | undefined,
      _isMain = false,
      options?: ResolveOptions,
    ): string {
      return runtime.isBuiltin(request) ? request : files.resolveRequire(request, parent, options);
    }

    static _nodeModulePaths = listModuleFolders;

    static _resolveLookupPaths(request: string, parent: CommonModule): string[] | null {
      if (runtime.isBuiltin(request)) return null;
      return /^\.\.?(?:\/|$)/.test(request) ? [parent.path] : [...parent.paths];
    }

    /** The host's lie in its user's home folder. */
    static globalPaths = [];

    static findPackageJSON(specifier: string | URL, base?: string | URL): string | undefined {
      const toHost = (given: string | URL): string => {
        const name = String(given);
        if (name.startsWith("file:")) return border.toHostUrl(name);
        return name.startsWith("/") ? border.toHostUrl(toFileUrl(name).href) : name;
      };
      const found = outside(() => runtime.findPackageJSON(toHost(specifier), base && toHost(base)));
      return found && border.toNode(found);
    }

    static createRequire(from: string | URL): NodeJS.Require {
      const file = border.normalize(from instanceof URL || from.startsWith("file:") ? toFilePath(from) : from);
      const module = new OwnModule(file);
      module.filename = file;
      module.paths = OwnModule._nodeModulePaths(module.path);
      return requireOf(module);
    }

    id: string;
    path: string;
    exports: unknown = {};
    filename: string | null = null;
    loaded = false;
    parent: CommonModule | undefined;
    children: CommonModule[] = [];
    paths: string[] = [];

    constructor(id: string, parent?: CommonModule) {
      this.id = id;
      this.path = dirname(id);
      this.parent = parent;
      parent?.children.push(this);
    }

    require(request: string): unknown {
      if (typeof request !== "string" || request === "")
        throw Object.assign(
          new TypeError(`The argument 'id' must be a non-empty string. Received ${String(request as unknown)}`),
          { code: "ERR_INVALID_ARG_VALUE" },
        );
      return OwnModule._load(request, this);
    }

    load(filename: string): void {
      this.filename = filename;
      this.paths = OwnModule._nodeModulePaths(dirname(filename));
      const load = OwnModule._extensions[extname(filename)] ?? OwnModule._extensions[".js"];
      load(this, filename);
      this.loaded = true;
      host.watcher?.onExports(border.toHost(filename), () => this.exports);
    }

    _compile(text: string, filename: string): unknown {
      const script = border.toHost(filename);
      host.watcher?.onFile(script, text);
      const probed = outside(() => host.probes?.prepare(script, text, "script"));
      const code = outside(() => commonBody(script, probed?.text ?? text));
      const body = code(host.scope, (specifier, options) => host.import(specifier, options, filename), probed?.probe);
      return Reflect.apply(body, this.exports, [this.exports, requireOf(this), this, filename, dirname(filename)]);
    }
  }

  function requireOf(module: CommonModule): NodeJS.Require {
    const require = (request: string): unknown => module.require(request);
    const resolve = (request: string, options?: ResolveOptions): string =>
      OwnModule._resolveFilename(request, module, false, options);
    const paths = (request: string): string[] | null => OwnModule._resolveLookupPaths(request, module);
    return Object.assign(require, {
      resolve: Object.assign(resolve, { paths }),
      main,
      extensions: OwnModule._extensions,
      cache: OwnModule._cache,
    }) as unknown as NodeJS.Require;
  }

  return withRest(OwnModule);
}

/** Adds the remaining members of the real `Module`, such as `builtinModules` and `isBuiltin`, as named exports. */
function withRest(own: ModuleClass): ModuleClass {
  const members = { ...Object.getOwnPropertyDescriptors(runtime), ...Object.getOwnPropertyDescriptors(own) };
  for (const [key, descriptor] of Object.entries(members))
    if (!["length", "name", "prototype"].includes(key))
      Object.defineProperty(own, key, { ...descriptor, enumerable: true });
  return Object.assign(own, { Module: own });
}

/** From this length on, JSON is compiled as a literal, which evaluates in a quarter of the parse time. */
const LONG = 10_000;

const createJsonCache = (): Map<string, { readonly text: string; readonly make: () => unknown }> => new Map();

/** Content of a JSON file, parsed again for each process. @throws {SyntaxError} */
function parseJson(filename: string, text: string): unknown {
  const makers = sandbox.cached(createJsonCache);
  const known = makers.get(filename);
  if (known?.text === text) return known.make();
  try {
    const data: unknown = JSON.parse(text);
    // An object literal would take this name for the prototype.
    const isLiteral = text.length > LONG && !text.includes("__proto__") && !text.includes("\\u005f");
    const script = isLiteral ? new Script(`(() => (${text}\n))`) : undefined;
    const make = (script?.runInThisContext() as (() => unknown) | undefined) ?? (() => JSON.parse(text) as unknown);
    makers.set(filename, { text, make });
    return data;
  } catch (error) {
    throw new SyntaxError(`${filename}: ${(error as Error).message}`, { cause: error });
  }
}
