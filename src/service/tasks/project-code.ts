import { readFileSync } from "node:fs";
import type { SourceMapPayload } from "node:module";
import { relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { runInNewContext } from "node:vm";
import { codeFile } from "../../sim/node/loader/code-file.ts";
import { outsideNodes, sandbox } from "../../sim/node/patches/sandbox.ts";
import type { SourceLine } from "../../trace/origins.ts";
import { flow } from "./flow.ts";
import { Packages } from "./packages.ts";
import { NO_STACK, type CodeFrame, type CodeStack } from "./scope.ts";
import { WorkerLoops } from "./worker-loops.ts";
import { readSourceMap, type FoundSourceMap } from "../../sim/node/loader/source-map.ts";

/** Frames that are searched, of libraries and the simulator too. */
const DEPTH = 80;
const PACKAGE = /[\\/]node_modules[\\/]/;
/** The usual words at the head of generated code, such as a client of Prisma. */
const GENERATED = /^\s*(\/[/*]|\*).*(@generated|\bgenerated\b.*\bdo not (edit|modify))/im;
const HEAD_LENGTH = 500;

interface LoadedFile {
  readonly path: string;
  readonly code: string;
  readonly isImported: boolean;
  /** `null` if it has none. */
  map?: FoundSourceMap | null;
  loops?: WorkerLoops;
  /** By row and column; `undefined` for generated code and bundled packages. */
  readonly lines: Map<string, SourceLine | undefined>;
}

type Callee = (...args: never[]) => unknown;

interface StackReader {
  /** V8 creates the frames when `stack` is first read, which is most of the cost. Inside a formatter, it gives text. */
  readonly capture: (below: Callee) => { readonly stack: readonly NodeJS.CallSite[] | string };
  /** The script of `flow.enterScope`. Frames below that function belong to other work. */
  readonly flowScript: string | null | undefined;
}

/** The project's own files among those that programs load, and their frames on the stack. */
export class ProjectSources {
  readonly packages: Packages;
  /** While it is false, every stack is empty. */
  isRead = true;
  readonly #reader = sandbox.cached(createStackReader);
  /** By path and by URL, as frames name them. */
  readonly #files = new Map<string, LoadedFile>();
  readonly #texts = new Map<string, string | undefined>();

  constructor(libraries: readonly RegExp[]) {
    this.packages = new Packages(libraries);
  }

  add(path: string, code?: string): void {
    if (path.endsWith(".json")) return;
    const known = this.#files.get(path);
    if (known !== undefined && (code === undefined || code === known.code)) return;
    outsideNodes(() => {
      const role = this.packages.findRole(path);
      if (role === "library") return;
      const isImported = role === "imported";
      // The reader can open the file that runs, but seldom the sources of a package. So its map is not needed.
      const text = isImported ? "" : (code ?? attempt(() => codeFile(path).text) ?? "");
      if (!PACKAGE.test(path)) this.packages.addImports(text);
      const file = { path, code: text, isImported, lines: new Map() };
      this.#files.set(path, file).set(pathToFileURL(path).href, file);
    });
  }

  /** The project's frames of the running work, innermost first. */
  readonly readFrames = (): readonly CodeFrame[] => this.readStack(this.readFrames).frames;

  /** The frames below `callee`. */
  readStack(callee: Callee): CodeStack {
    return this.deferStack(callee)();
  }

  /** As {@link readStack}, for frames that will seldom be needed. */
  deferStack(callee: Callee): () => CodeStack {
    const captured = this.isRead ? this.#reader.capture(callee) : undefined;
    let stack: CodeStack | undefined;
    return () => (stack ??= captured === undefined ? NO_STACK : this.#translate(captured));
  }

  #translate(captured: ReturnType<StackReader["capture"]>): CodeStack {
    const { flowScript } = this.#reader;
    return outsideNodes(() => {
      const frames: CodeFrame[] = [];
      let first: CodeFrame | null | undefined;
      const { stack } = captured;
      for (const site of typeof stack === "string" ? [] : stack) {
        const name = site.getFileName() ?? "node:";
        if (name.startsWith("node:")) continue;
        const file = this.#files.get(name);
        const frame = file && this.#createFrame(file, site);
        if (first === undefined) first = frame?.isAsync === false ? frame : null;
        // A `then` of the project's own wraps a query, and starts it for the caller that awaits it.
        if (frame?.isImported === false && isThenMethod(site)) frames.length = 0;
        else if (frame !== undefined) frames.push(frame);
        else if (name === flowScript && site.getFunctionName() === "enterScope") break;
      }
      return { frames, direct: first ?? undefined };
    });
  }

  findLoops(path: string): WorkerLoops | undefined {
    const file = this.#files.get(path);
    if (file === undefined) return undefined;
    file.loops ??= outsideNodes(() => new WorkerLoops(file.code));
    return file.loops;
  }

  /** Reads a file that only an error's stack names. @returns false unless it is one of the project. */
  addSource(file: string): boolean {
    return this.packages.findRole(resolve(file)) === "own" && this.#createLine(file, 1) !== undefined;
  }

  /** The text of a file that a frame has named. */
  readText(file: string): string {
    return this.#texts.get(file) ?? "";
  }

  #createFrame(file: LoadedFile, site: NodeJS.CallSite): CodeFrame | undefined {
    const row = site.getLineNumber() ?? 1;
    const column = (site.getColumnNumber() ?? 1) - 1;
    const source = this.#findSource(file, row, column);
    return source && { path: file.path, row, column, isAsync: site.isAsync(), isImported: file.isImported, source };
  }

  #findSource(file: LoadedFile, row: number, column: number): SourceLine | undefined {
    const key = `${row}:${column}`;
    if (!file.lines.has(key)) {
      const source = this.#mapToSource(file, row, column);
      const isGenerated = source !== undefined && GENERATED.test(this.readText(source.file).slice(0, HEAD_LENGTH));
      file.lines.set(key, isGenerated ? undefined : source);
    }
    return file.lines.get(key);
  }

  #mapToSource(file: LoadedFile, row: number, column: number): SourceLine | undefined {
    if (file.map === undefined) file.map = attempt(() => readSourceMap(file)) ?? null;
    if (file.map === null) return this.#createLine(file.path, row);
    const { entries, base } = file.map;
    const entry = entries.findEntry(row - 1, column);
    if (!("originalSource" in entry) || entry.generatedLine !== row - 1) return undefined;
    const { sources, sourcesContent, sourceRoot } = entries.payload as Partial<SourceMapPayload>;
    const name = (sourceRoot ? sourceRoot.replace(/\/?$/, "/") : "") + entry.originalSource;
    // webpack names its sources by a URL with the path from the project's folder.
    const path = attempt(() => fileURLToPath(new URL(name, base))) ?? name.replace(/^\w+:\/\/[^/]*\//, "");
    const isPackage = PACKAGE.test(file.path);
    if (PACKAGE.test(`/${path}`) && !isPackage) return undefined;
    const embedded = isPackage ? undefined : sourcesContent?.[sources?.indexOf(entry.originalSource) ?? -1];
    return this.#createLine(path, entry.originalLine + 1, embedded ?? undefined) ?? this.#createLine(file.path, row);
  }

  /** @returns `undefined` if the file's text is unknown. */
  #createLine(path: string, line: number, embedded?: string): SourceLine | undefined {
    const file = relative(".", path).replaceAll("\\", "/");
    if (!this.#texts.has(file))
      this.#texts.set(file, (embedded ?? attempt(() => readFileSync(path, "utf8")))?.replace(/^\uFEFF/, ""));
    return this.#texts.get(file) === undefined ? undefined : { file, line };
  }
}

function isThenMethod(site: NodeJS.CallSite): boolean {
  return /(^|\.)then$/.test(site.getFunctionName() ?? site.getMethodName() ?? "");
}

/** A missing or broken file only makes lines unknown. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** It captures in a realm of its own, whose formatter and limit no program can change. */
function createStackReader(): StackReader {
  const capture = runInNewContext(`{
    const { captureStackTrace } = Object.assign(Error, { stackTraceLimit: ${DEPTH}, prepareStackTrace: (_, sites) => sites });
    (below) => {
      const holder = {};
      captureStackTrace(holder, below);
      return holder;
    };
  }`) as StackReader["capture"];
  const nameCaller = (): StackReader["flowScript"] => (capture(nameCaller).stack[0] as NodeJS.CallSite).getFileName();
  return { capture, flowScript: flow.enterScope(flow.scope, nameCaller) };
}
