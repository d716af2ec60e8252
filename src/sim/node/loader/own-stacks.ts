// Stack traces as a hosted program sees them. Programs log and send them, so they reach the digest. They must not
// depend on the folder, the Node.js version or the simulator's own frames.

import { relative } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { isNearProject, toFileUrl } from "../api/border.ts";
import type { NodeProcess } from "../api/node-process.ts";
import type { Shims } from "../patches/calls.ts";
import { mainGlobal } from "../patches/main-realm.ts";
import { outsideNodes, sandbox } from "../patches/sandbox.ts";
import { createRuntimeFrames, HIDDEN_SCRIPT } from "./runtime-frames.ts";

type Frames = NodeJS.CallSite[];
type Formatter = (error: Error, frames: Frames) => unknown;

/** Node's default `Error.stackTraceLimit`. */
const SHOWN_FRAMES = 10;
/** The limit during a run. It is higher, so that hidden frames do not displace those of the program. */
const CAPTURED_FRAMES = 100;

const OWN_URL = new URL("../../../", import.meta.url).href;
const OWN_FOLDER = fileURLToPath(OWN_URL);

/** The files of one process. Scripts have the names of the host, so that debuggers and coverage find them. */
export class StackFiles {
  readonly process: Pick<NodeProcess, "cwd" | "border" | "contexts" | "probes">;
  /** The program's own `Error.prepareStackTrace`, once it has assigned one. */
  formatter: { readonly value: unknown } | undefined;
  /** The node's paths by the host's. */
  readonly #loaded = new Map<string, string>();
  /** The host's paths by their URLs. */
  readonly #paths = new Map<string, string>();

  constructor(process: StackFiles["process"]) {
    this.process = process;
  }

  add(hostPath: string, nodePath: string): void {
    this.#loaded.set(hostPath, nodePath);
  }

  has(hostPath: string): boolean {
    return this.#loaded.has(hostPath);
  }

  /**
   * Path from the working directory, so that a module can open the file that its stack names.
   *
   * @returns `undefined` for a foreign file.
   */
  shorten(script: string | null | undefined): string | undefined {
    const path = this.#find(script ?? "");
    return path !== undefined && isNearProject(path) ? relative(this.process.cwd, path) : path;
  }

  /** The name of a script as the program knows it: its `__filename` or its `import.meta.url`. */
  nameScript(script: string): string {
    const path = this.#find(script);
    if (path !== undefined) return script.startsWith("file:") ? toFileUrl(path).href : path;
    return outsideNodes(() =>
      script.includes(OWN_FOLDER) || script.includes(OWN_URL) ? HIDDEN_SCRIPT : this.process.border.toNodeText(script),
    );
  }

  /** The column that a frame has without probes. */
  findColumn(frame: NodeJS.CallSite): number {
    const line = frame.getLineNumber() ?? 0;
    const column = frame.getColumnNumber() ?? 0;
    return this.process.probes?.findColumn(frame.getFileName() ?? "", line, column) ?? column;
  }

  #find(script: string): string | undefined {
    if (!script.startsWith("file:")) return this.#loaded.get(script);
    // Most frames of a stack are the simulator's, in a few scripts.
    return this.#loaded.get(this.#paths.getOrInsertComputed(script, () => fileURLToPath(script)));
  }
}

const filesByProcess = new WeakMap<Shims, StackFiles>();

/** From now on, the running process sees only frames of these files. */
export function useOwnStacks(files: StackFiles): void {
  sandbox.applyOnce(patchStackFormatter);
  if (sandbox.shims !== undefined) filesByProcess.set(sandbox.shims, files);
}

function findRunningFiles(): StackFiles | undefined {
  return sandbox.node === undefined ? undefined : sandbox.shims && filesByProcess.get(sandbox.shims);
}

/** The methods of a frame whose text has the name of its script. */
const NAMING_METHODS: ReadonlySet<PropertyKey> = new Set([
  "getFileName",
  "getScriptNameOrSourceURL",
  "getEvalOrigin",
  "toString",
]);
const realFrames = new WeakMap<object, NodeJS.CallSite>();
const wrappedFormatters = new WeakSet<object>();

/** The formatter of a program may pass its frames on to the one that it found. */
function toRealFrames(frames: Frames): Frames {
  return frames.map((frame) => realFrames.get(frame) ?? frame);
}

function readFrameLimit(): number {
  const { stackTraceLimit } = mainGlobal.Error;
  return stackTraceLimit === CAPTURED_FRAMES ? SHOWN_FRAMES : stackTraceLimit;
}

/** The frames that a program may see. The others depend on how the simulator came to call it. */
function selectOwnFrames(frames: Frames, files: StackFiles): Frames {
  const isOwn = (frame: NodeJS.CallSite | undefined): boolean => files.shorten(frame?.getFileName()) !== undefined;
  // For an error of Node.js, its internals decide which awaiting callers V8 can find.
  const isOwnError = isOwn(frames.find((frame) => Boolean(frame.getFileName())));
  const own = frames.filter((frame) => isOwn(frame) && (isOwnError || !frame.isAsync()));
  const limit = readFrameLimit();
  const isCutOff = frames.length >= mainGlobal.Error.stackTraceLimit && own.length < limit;
  if (isCutOff) files.process.contexts.watcher?.onRawStack();
  return own.slice(0, limit);
}

/** Gives a program's formatter its own frames, with the node's paths. Packages compare them with `__filename`, and open them. */
function withNodePaths(formatter: unknown, files: StackFiles): unknown {
  if (typeof formatter !== "function" || wrappedFormatters.has(formatter)) return formatter;
  const wrapped = new Proxy(formatter as Formatter, {
    apply(target, self, [error, frames]: Parameters<Formatter>) {
      const own = selectOwnFrames(toRealFrames(frames), files).map((frame) => translateFrame(frame, files));
      const shown = [...own, ...createRuntimeFrames()].slice(0, readFrameLimit());
      const stack: unknown = Reflect.apply(target, self, [error, shown]);
      const { border } = files.process;
      const readFull = sandbox.fullStacks.get(error);
      sandbox.fullStacks.set(error, (text) => border.toHostText(readFull?.(text) ?? text));
      return stack;
    },
  });
  wrappedFormatters.add(wrapped);
  return wrapped;
}

function translateFrame(frame: NodeJS.CallSite, files: StackFiles): NodeJS.CallSite {
  const translate = (text: unknown): unknown => {
    const script = frame.getFileName();
    if (typeof text !== "string") return text;
    return script ? text.replace(script, () => files.nameScript(script)) : files.nameScript(text);
  };
  const shown = new Proxy(frame, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      if (typeof member !== "function" || key === "constructor") return member;
      return (): unknown => {
        const value: unknown = Reflect.apply(member, target, []);
        if (key === "getColumnNumber" && value !== null) return files.findColumn(frame);
        const text =
          key === "toString" ? String(value).replace(/(?<=:\d+:)\d+(?=\)?$)/, String(files.findColumn(frame))) : value;
        return NAMING_METHODS.has(key) ? translate(text) : text;
      };
    },
  });
  realFrames.set(shown, frame);
  return shown;
}

function patchStackFormatter(): () => void {
  const { Error } = mainGlobal;
  const before = ["stackTraceLimit", "prepareStackTrace"].map(
    (key) => [key, Object.getOwnPropertyDescriptor(Error, key)] as const,
  );
  const formatFull = (Reflect.get(Error, "prepareStackTrace") as Formatter | undefined) ?? formatDefault;
  const format: Formatter = (error, given) => {
    const files = findRunningFiles();
    const frames = toRealFrames(given);
    if (files === undefined) return formatFull(error, frames);

    const shown = selectOwnFrames(frames, files)
      .map((frame) => `\n    at ${formatFrame(frame, files)}`)
      .join("");
    // `Error.captureStackTrace` may replace the stack later, as pg does, and V8 formats that only at its first read.
    const isReplaced = (stack: string): boolean =>
      shown === "" ? stack.includes("\n    at ") : !stack.includes(shown);
    sandbox.fullStacks.set(error, (stack) => (isReplaced(stack) ? stack : String(formatFull(error, frames))));
    return formatHead(error) + shown;
  };
  Object.assign(Error, { stackTraceLimit: CAPTURED_FRAMES });
  let shared: unknown = format;
  Object.defineProperty(Error, "prepareStackTrace", {
    configurable: true,
    get: () => (findRunningFiles()?.formatter ?? { value: shared }).value,
    set(value: unknown) {
      const files = findRunningFiles();
      if (files === undefined) shared = value;
      else files.formatter = { value: value === format ? value : withNodePaths(value, files) };
    },
  });
  return () => {
    for (const [key, descriptor] of before) {
      if (descriptor === undefined) Reflect.deleteProperty(Error, key);
      else Object.defineProperty(Error, key, descriptor);
    }
  };
}

/** Omits the receiver's type and the method's alias, which differ between versions of V8. */
function formatFrame(frame: NodeJS.CallSite, files: StackFiles): string {
  const file = files.shorten(frame.getFileName());
  const location = `${file}:${frame.getLineNumber() ?? 0}:${files.findColumn(frame)}`;
  const name = frame.getFunctionName() ?? "";
  const prefix = frame.isAsync() ? "async " : frame.isConstructor() ? "new " : "";
  return name === "" ? prefix + location : `${prefix}${name} (${location})`;
}

/** The first line. Errors of Node.js, which override `toString`, show their code in it. */
function formatHead(error: NodeJS.ErrnoException): string {
  if (String(error.code).startsWith("ERR_") && error.toString !== mainGlobal.Error.prototype.toString)
    return `${error.name} [${String(error.code)}]: ${error.message}`;
  return Error.prototype.toString.call(error);
}

/** V8's format, for Node.js versions without a default `Error.prepareStackTrace`. */
function formatDefault(error: Error, frames: Frames): string {
  return [formatHead(error), ...frames.map(String)].join("\n    at ");
}
