import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import type { NodeProcess } from "../api/node-process.ts";
import { outsideNodes as outside, sandbox } from "../patches/sandbox.ts";
import { Addons } from "./addons.ts";
import { makeModuleClass, type ModuleClass } from "./common-modules.ts";
import { EsModules } from "./es-modules.ts";
import { copyLinuxBuiltin } from "./linux-modules.ts";
import { listModuleFolders, NodeFiles } from "./node-files.ts";
import type { StackFiles } from "./own-stacks.ts";
import { expectAssignments, type Scope } from "./own-globals.ts";
import { findPackage } from "./packages.ts";
import { codeFile, type CodeFile, type FileListener } from "./code-file.ts";

export interface ModulesOptions {
  readonly node: NodeProcess;
  readonly scope: Scope;
  /** Receives the paths of the host. */
  readonly onFile: FileListener;
  readonly stackFiles: StackFiles;
  /** Completes or replaces the process's copy of a built-in module. */
  readonly adapt: (name: string, copy: unknown) => unknown;
}

const WITH_PROMISES: ReadonlySet<string> = new Set(["fs", "dns", "timers"]);

/** Module registry of one incarnation, by the paths of its node. No module instance is shared with another process or a restart. */
export class Modules {
  readonly addons: Addons;
  readonly #files: NodeFiles;
  readonly #common: ModuleClass;
  readonly #es: EsModules;

  constructor({ node, scope, adapt, stackFiles, onFile: listener }: ModulesOptions) {
    const files = (this.#files = new NodeFiles(node));
    const report = withPackages(listener);
    const onFile = (path: string, code: CodeFile): void => {
      const { text, sha256 } = code;
      const file = node.border.toHost(path);
      // Nearly all changes to built-in objects happen while files load.
      sandbox.builtins?.expectChanges();
      stackFiles.add(file, path);
      // Packages write to `globalThis`, and their text is too long to search.
      if (!file.includes("node_modules")) expectAssignments(code);
      node.contexts.watcher?.onFile(file, sha256 === "" ? text : undefined);
      report(file, sha256);
    };
    this.addons = new Addons(node, (file) => stackFiles.has(file));
    const { process, console } = scope;
    const builtins = new Map<string, unknown>(Object.entries({ process, console }));
    const builtin = (name: string): unknown => {
      if (!builtins.has(name)) {
        sandbox.builtins?.expectChanges();
        const copy = copyLinuxBuiltin(name, stackFiles);
        // `fs.promises` is the process's copy of `fs/promises`.
        if (WITH_PROMISES.has(name))
          Object.defineProperty(copy, "promises", { get: () => builtin(`${name}/promises`), enumerable: true });
        builtins.set(name, adapt(name, copy));
      }
      return builtins.get(name);
    };
    const { watcher } = node.contexts;
    this.#es = new EsModules({
      files,
      scope,
      onFile,
      builtin,
      watcher,
      probes: node.probes,
      require: (path) => this.#common._load(path, undefined),
    });
    this.#common = makeModuleClass({
      files,
      scope,
      onFile,
      builtin,
      addons: this.addons,
      watcher,
      probes: node.probes,
      requireModule: (path) => this.#es.require(path),
      import: (specifier, options, from) => this.import(specifier, options, from),
    });
    builtins.set("module", this.#common);
    const getBuiltinModule = (name: string): unknown =>
      isBuiltin(name) ? builtin(name.replace(/^node:/, "")) : undefined;
    Object.defineProperty(process, "getBuiltinModule", { value: getBuiltinModule, writable: true, configurable: true });
  }

  /** `import(specifier, options)` in a file. */
  import(specifier: unknown, options: unknown, from: string): Promise<object> {
    return this.#es.import(specifier, options, from);
  }

  /** `require(request)` in a file. */
  require(request: string, from: string): unknown {
    return this.#common.createRequire(from)(request);
  }

  /** Removes a CommonJS file from the cache. */
  forget(file: string): void {
    Reflect.deleteProperty(this.#common._cache, file);
  }

  /** Runs CommonJS code as if it were this file. @returns its exports. */
  evaluate(source: string, file: string): unknown {
    const module = new this.#common(file);
    Object.assign(module, { filename: file, paths: listModuleFolders(module.path) });
    module._compile(source, file);
    return module.exports;
  }

  /** Runs a file as `node FILE` would. @returns its exports, or a promise of them after top-level await. */
  run(file: string): unknown {
    const isModule = this.#files.read(file).format === "module";
    return isModule ? this.#es.run(file) : this.#common._load(file, undefined, true);
  }
}

/** Also reports the `package.json` of each file, which decides its format and version. */
function withPackages(report: FileListener): FileListener {
  const reported = new Set<string>();
  return (path, sha256) => {
    // A file that the node has written is no part of the program.
    if (sha256 !== "") report(path, sha256);
    const folder = outside(() => findPackage(dirname(path)))?.folder;
    if (folder === undefined || reported.has(folder)) return;
    reported.add(folder);
    const file = join(folder, "package.json");
    if (file !== path) report(file, outside(() => codeFile(file)).sha256);
  };
}
