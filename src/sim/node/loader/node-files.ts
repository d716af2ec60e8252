// The code files of one process, by the paths that it sees. What the node has written comes first. For all others, this is where the
// loader crosses the border: the resolvers, the compiler and their caches know only the host's paths, and so do debuggers and coverage.
import { dirname as hostDirname, posix } from "node:path";
import { toFilePath, toFileUrl, type Border } from "../api/border.ts";
import { FileSystem } from "../api/files/file-system.ts";
import type { Place } from "../api/files/file-tree.ts";
import type { NodeProcess } from "../api/node-process.ts";
import { outsideNodes as outside } from "../patches/sandbox.ts";
import { codeFile, writtenCodeFile, type CodeFile } from "./code-file.ts";
import { listHostNames } from "./host-builds.ts";
import { resolveImport } from "./resolve-import.ts";
import { nativeModuleClass, resolveRequire, type Requirer, type ResolveOptions } from "./resolve-require.ts";
import { LOADING } from "./progress.ts";

/** Endings that `require` tries. */
const ENDINGS = ["", ".js", ".json", "/index.js", "/index.json"];
const PATH = /^(?:\.{0,2}\/|\.{1,2}$)/;

export class NodeFiles {
  readonly border: Border;
  readonly #process: NodeProcess;

  constructor(process: NodeProcess) {
    this.border = process.border;
    this.#process = process;
  }

  /** @throws {SyntaxError} for invalid TypeScript. */
  read(path: string): CodeFile {
    const file = this.border.toHost(path);
    LOADING.lastFile = file;
    return this.#cross(() => {
      const bytes = this.#search(path)?.place.file?.read();
      return bytes === undefined ? codeFile(file) : writtenCodeFile(file, Buffer.from(bytes));
    });
  }

  /** The file that `require(request)` leads to. @throws `MODULE_NOT_FOUND`, as Node.js does. */
  resolveRequire(given: string, asker?: Partial<Requirer> | null, options?: ResolveOptions): string {
    const { border } = this;
    const parent = asker ? this.#completeRequirer(asker) : undefined;
    const request = border.normalize(given);
    const written = this.#findWritten(request, parent?.path ?? "/", ENDINGS);
    if (written !== undefined) return written;
    const from = parent && this.#toHostRequirer(parent);
    const paths = Array.isArray(options?.paths) ? options.paths.map((path: string) => this.#toHost(path)) : undefined;
    const how = paths === undefined ? options : { ...options, paths };
    const wanted = request.startsWith("/") ? border.toHost(posix.normalize(request)) : request;
    const found = this.#resolve(wanted, (name) => resolveRequire(name, from, how));
    return nativeModuleClass.isBuiltin(found) ? found : border.toNode(found);
  }

  /** The URL that `import(specifier)` leads to in a file. @throws an error with Node's code, such as `ERR_MODULE_NOT_FOUND`. */
  resolveImport(specifier: string, from: string): string {
    const { border } = this;
    const isAbsolute = /^(?:\/|file:)/.test(specifier);
    const mayBeWritten = isAbsolute || (/^\.\.?\//.test(specifier) && this.#mayHaveWritten(from));
    const url = mayBeWritten ? new URL(specifier, toFileUrl(from)) : undefined;
    const written = url && this.#findWritten(toFilePath(url), "/", [""]);
    if (url !== undefined && written !== undefined) return `${toFileUrl(written).href}${url.search}${url.hash}`;
    const wanted = isAbsolute && url !== undefined ? outside(() => border.toHostUrl(url.href)) : specifier;
    return border.toNodeUrl(this.#resolve(wanted, (name) => resolveImport(name, border.toHost(from))));
  }

  #toHost(path: string): string {
    return this.border.toHost(posix.resolve(this.#process.cwd, this.border.normalize(path)));
  }

  /** Packages such as resolve-from pass a plain object. Node.js reads only its `filename` and `paths`, and needs neither. */
  #completeRequirer({ id = "", filename = null, paths = [] }: Partial<Requirer>): Requirer {
    return { id, filename, path: filename ? posix.dirname(filename) : this.#process.cwd, paths };
  }

  #toHostRequirer(parent: Requirer): Requirer {
    const filename = parent.filename && this.border.toHost(parent.filename);
    const path = filename ? hostDirname(filename) : this.border.toHost(parent.path);
    return new HostRequirer({ id: filename ?? parent.id, filename, path, pathsKey: parent.paths.join("\0") }, () => {
      // The host has other folders above the project. Entries that the program has added keep their side.
      const usual = listModuleFolders(parent.path);
      const first = parent.paths.findIndex((folder) => usual.includes(folder));
      return parent.paths.flatMap((folder, i) => {
        if (i === first) return nativeModuleClass._nodeModulePaths(path);
        return usual.includes(folder) ? [] : this.#toHost(folder);
      });
    });
  }

  #resolve(request: string, resolve: (request: string) => string): string {
    return this.#cross(() => {
      try {
        return resolve(request);
      } catch (error) {
        for (const name of listHostNames(request)) {
          try {
            return resolve(name);
          } catch {
            // The program hears of the name that it asked for.
          }
        }
        throw error;
      }
    });
  }

  /** Runs work on the host. Its error reaches the program with the node's paths, and with a stack of the program's own. */
  #cross<T>(work: () => T): T {
    try {
      return outside(work);
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const translate = (value: unknown): unknown => {
        if (Array.isArray(value)) return value.map(translate);
        return typeof value === "string" ? outside(() => this.border.toNodeText(value)) : value;
      };
      const Class = [SyntaxError, TypeError].find((known) => error instanceof known) ?? Error;
      const facts = Object.entries(error).map(([key, value]) => [key, translate(value)] as const);
      throw Object.assign(new Class(translate(error.message) as string), Object.fromEntries(facts));
    }
  }

  /** Packages are always the real ones. */
  #mayHaveWritten(path: string): boolean {
    return !path.includes("/node_modules/") && FileSystem.hasFiles(this.#process);
  }

  /** Searches a file on the node's disk. */
  #search(path: string): { system: FileSystem; place: Place } | undefined {
    if (!this.#mayHaveWritten(path)) return undefined;
    const system = FileSystem.of(this.#process);
    const place = system.tree.search(path);
    return typeof place === "string" || place.kind !== "file" ? undefined : { system, place };
  }

  /** The file that a relative or absolute name means, if the node has written it or a link to it. */
  #findWritten(request: string, folder: string, endings: readonly string[]): string | undefined {
    if (!PATH.test(request)) return undefined;
    // A package that requires its own file, which is most requests.
    if (folder.includes("/node_modules/") && request.startsWith("./") && !request.includes("..")) return undefined;
    const base = request.startsWith("/") ? request : posix.join(folder, request);
    for (const ending of endings) {
      const found = this.#search(base + ending);
      if (found === undefined) continue;
      const { system, place } = found;
      return place.file === undefined && place.path === base + ending ? undefined : system.tree.resolveLinks(place);
    }
    return undefined;
  }
}

/** A module of the node as the host's resolver needs it. Most requests are answered from the cache, which does not read its `paths`. */
class HostRequirer implements Requirer {
  readonly id: string;
  readonly filename: string | null;
  readonly path: string;
  readonly pathsKey: string | undefined;
  readonly #listPaths: () => string[];

  constructor({ id, filename, path, pathsKey }: Omit<Requirer, "paths">, listPaths: () => string[]) {
    this.id = id;
    this.filename = filename;
    this.path = path;
    this.pathsKey = pathsKey;
    this.#listPaths = listPaths;
  }

  get paths(): string[] {
    return this.#listPaths();
  }
}

/** `module.paths` of a file in this folder. */
export function listModuleFolders(folder: string): string[] {
  const folders: string[] = [];
  for (let here = folder; here.length > 1; here = here.slice(0, Math.max(here.lastIndexOf("/"), 0)))
    if (!here.endsWith("/node_modules")) folders.push(`${here}/node_modules`);
  folders.push("/node_modules");
  return folders;
}
