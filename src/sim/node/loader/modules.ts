import { dirname, join } from "node:path";
import { makeModuleClass, type ModuleClass } from "./common-modules.ts";
import { EsModules } from "./es-modules.ts";
import { outsideNodes as outside } from "../patches/calls.ts";
import type { Scope } from "./own-globals.ts";
import { packageOf } from "./packages.ts";
import { ownBuiltin } from "./resolve-require.ts";
import { codeFile, type FileListener } from "./code-file.ts";

/** Every module of one process. Nothing in them is shared with another process, or with its next start. */
export class Modules {
  readonly #common: ModuleClass;
  readonly #es: EsModules;

  constructor({ scope, onFile: tell }: { readonly scope: Scope; readonly onFile: FileListener }) {
    const onFile = withPackages(tell);
    const { process, console } = scope;
    const builtins = new Map<string, unknown>(Object.entries({ process, console }));
    const builtin = (name: string): unknown => {
      if (!builtins.has(name)) builtins.set(name, ownBuiltin(name));
      return builtins.get(name);
    };
    this.#es = new EsModules({ scope, onFile, builtin, require: (path) => this.#common._load(path, undefined) });
    this.#common = makeModuleClass({
      scope,
      onFile,
      builtin,
      requireModule: (path) => this.#es.require(path),
      import: (specifier, options, from) => this.import(specifier, options, from),
    });
    builtins.set("module", this.#common);
  }

  /** `import(specifier, options)` in a file. */
  import(specifier: unknown, options: unknown, from: string): Promise<object> {
    return this.#es.import(specifier, options, from);
  }

  /** Runs a file as `node FILE` would. @returns what it exports, or a promise of that when something in it waits. */
  run(file: string): unknown {
    const isModule = outside(() => codeFile(file)).format === "module";
    return isModule ? this.#es.run(file) : this.#common._load(file, undefined, true);
  }
}

/** Also tells the `package.json` of each file, which says how it is read and which version it is. */
function withPackages(tell: FileListener): FileListener {
  const told = new Set<string>();
  return (path, sha256) => {
    tell(path, sha256);
    const folder = outside(() => packageOf(dirname(path)))?.folder;
    if (folder === undefined || told.has(folder)) return;
    told.add(folder);
    const file = join(folder, "package.json");
    if (file !== path) tell(file, outside(() => codeFile(file)).sha256);
  };
}
