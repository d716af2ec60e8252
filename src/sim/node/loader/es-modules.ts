import { basename, dirname } from "node:path/posix";
import { toFilePath, toFileUrl } from "../api/border.ts";
import type { Probes } from "../api/variable-watcher.ts";
import type { ProcessWatcher } from "../api/process-watcher.ts";
import { outsideNodes as outside, refuse } from "../patches/sandbox.ts";
import { esCode } from "./es-code.ts";
import { EsModule } from "./es-module.ts";
import type { ModuleRequest } from "./es-rewrite.ts";
import { Evaluator } from "./evaluate.ts";
import { ForeignModule } from "./foreign-module.ts";
import type { Scope } from "./own-globals.ts";
import { isTypeScript } from "./typescript.ts";
import type { CodeFile } from "./code-file.ts";
import type { NodeFiles } from "./node-files.ts";

/** All paths and URLs are those of the node. */
/** The name of the file in which the lines of a shell run. */
export const REPL_FILE = "[repl]";

export interface EsHost {
  readonly files: NodeFiles;
  readonly scope: Scope;
  readonly onFile: (path: string, file: CodeFile) => void;
  readonly watcher: ProcessWatcher | undefined;
  readonly probes: Probes | undefined;
  /** A module of Node.js, by its name without `node:`. */
  builtin(name: string): unknown;
  require(path: string): unknown;
}

type Importable = EsModule | ForeignModule;

/** A requested module, and the ES modules that were newly loaded for it. */
interface Graph {
  readonly root: Importable;
  readonly modules: readonly EsModule[];
}

export class EsModules {
  readonly #host: EsHost;
  readonly #modules = new Map<string, Importable>();
  readonly #evaluator = new Evaluator();
  #mainPath: string | undefined;

  constructor(host: EsHost) {
    this.#host = host;
  }

  async import(specifier: unknown, options: unknown, from: string): Promise<object> {
    const type = (options as { readonly with?: { readonly type?: string } } | undefined)?.with?.type;
    const graph = this.#graph((added) => this.#request({ specifier: String(specifier), type }, from, added));
    // A main file may end in a loop with `await`. The shell wants its exports now, and not when that loop has ended.
    const isRunning = graph.modules.length === 0 && basename(from) === REPL_FILE;
    return isRunning ? graph.root.namespace : this.#run(graph);
  }

  /** Runs a file as `node FILE` would. @returns its exports, or a promise of them after top-level await. */
  run(path: string): object | Promise<object> {
    this.#mainPath ??= path;
    const graph = this.#graph((added) => this.#load(toFileUrl(path).href, added));
    return graph.modules.some(({ ready }) => ready !== undefined) ? this.#run(graph) : this.#runNow(graph.root);
  }

  /** `require` of an ES module. @throws `ERR_REQUIRE_ASYNC_MODULE` if its graph has top-level await. */
  require(path: string): unknown {
    const url = toFileUrl(path).href;
    const { root } = this.#graph((added) => this.#modules.get(url) ?? this.#loadModule(url, path, added));
    if (waits(root)) {
      const message = `require() cannot be used on an ESM graph with top-level await. Use import() instead. Requiring ${path}`;
      throw Object.assign(new Error(message), { code: "ERR_REQUIRE_ASYNC_MODULE" });
    }
    const namespace = this.#runNow(root) as Readonly<Record<string, unknown>>;
    if ("module.exports" in namespace) return namespace["module.exports"];
    if (!("default" in namespace) || "__esModule" in namespace) return namespace;
    // For code that was compiled from ES modules, which looks for `default` only then.
    const marked = { __esModule: { value: true, enumerable: true }, ...Object.getOwnPropertyDescriptors(namespace) };
    return Object.create(null, marked) as object;
  }

  /** Loads and links a module graph. After an error none of its modules stay cached. */
  #graph(load: (added: string[]) => Importable): Graph {
    const added: string[] = [];
    try {
      const root = load(added);
      const modules = added.map((url) => this.#modules.get(url)).filter((module) => module instanceof EsModule);
      for (const module of modules) module.connect();
      return { root, modules };
    } catch (error) {
      for (const url of added) this.#modules.delete(url);
      throw error;
    }
  }

  #runNow(root: Importable): object {
    if (root instanceof ForeignModule) root.evaluate();
    else void this.#evaluator.evaluate(root);
    return root.namespace;
  }

  async #run({ root, modules }: Graph): Promise<object> {
    const waiting = modules.flatMap(({ ready }) => ready ?? []);
    if (waiting.length > 0) await Promise.all(waiting);
    if (root instanceof ForeignModule) root.evaluate();
    else await this.#evaluator.evaluate(root);
    return root.namespace;
  }

  #request({ specifier, type }: ModuleRequest, from: string, added: string[]): Importable {
    const url = this.#host.files.resolveImport(specifier, from);
    if (url.endsWith(".json") && type !== "json" && !isTypeScript(from)) {
      const message = `Module "${url}" needs an import attribute of "type: json"`;
      throw Object.assign(new TypeError(message), { code: "ERR_IMPORT_ATTRIBUTE_MISSING" });
    }
    return this.#load(url, added);
  }

  #load(url: string, added: string[]): Importable {
    const known = this.#modules.get(url);
    if (known !== undefined) return known;
    if (url.startsWith("data:")) throw refuse("import of a data: URL", "Put the code into a file.");
    const isFile = url.startsWith("file:");
    const path = isFile ? toFilePath(url) : "";
    if (path.endsWith(".wasm"))
      throw refuse("import of a .wasm file", "Read the file, and call WebAssembly.instantiate.");
    const format = isFile ? this.#host.files.read(path).format : "builtin";
    if (format === "module") return this.#loadModule(url, path, added);
    const module = new ForeignModule(
      () => (format === "builtin" ? this.#host.builtin(url.slice("node:".length)) : this.#host.require(path)),
      format === "commonjs" ? ["default", "module.exports"] : ["default"],
    );
    this.#modules.set(url, module);
    added.push(url);
    // Built-in modules run no code here, and their exports are known at once.
    if (format === "builtin") module.evaluate();
    return module;
  }

  #loadModule(url: string, path: string, added: string[]): EsModule {
    const { scope, files, onFile } = this.#host;
    const file = files.read(path);
    const { code, probe } = compileOrRefuse(file.text, () => {
      onFile(path, file);
      const probed = this.#host.probes?.prepare(files.border.toHost(path), file.text, "module");
      return { code: esCode(files.border.toHostUrl(url), probed?.text ?? file.text), probe: probed?.probe };
    });
    const meta = Object.assign(Object.create(null) as object, {
      dirname: dirname(path),
      filename: path,
      main: path === this.#mainPath,
      resolve: (specifier: string) => files.resolveImport(specifier, path),
      url,
    });
    const load = (specifier: unknown, options: unknown): Promise<object> => this.import(specifier, options, path);
    const onRun = (): void => this.#host.watcher?.onExports(files.border.toHost(path), () => module.namespace);
    const module: EsModule = new EsModule(url, code, { scope, meta, load, onRun, probe });
    this.#modules.set(url, module);
    added.push(url);
    for (const request of code.requests) module.requests.push(this.#request(request, path, added));
    return module;
  }
}

/** The syntax of a source phase import, which Node.js has for WebAssembly. */
const SOURCE_IMPORT = /\bimport\s+source\s+[\w$]+\s+from\b|\bimport\s*\.\s*source\s*\(/;

/** A module whose syntax only this loader lacks is no fault of the program. */
function compileOrRefuse<Compiled>(text: string, compile: () => Compiled): Compiled {
  try {
    return outside(compile);
  } catch (error) {
    throw SOURCE_IMPORT.test(text) ? refuse("import source", "Read the file, and call WebAssembly.compile.") : error;
  }
}

function waits(module: Importable, seen = new Set<Importable>()): boolean {
  if (module instanceof ForeignModule || seen.has(module)) return false;
  seen.add(module);
  return module.code.isAsync || module.requests.some((one) => waits(one, seen));
}
