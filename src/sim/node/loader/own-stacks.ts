// Stack traces as a hosted program sees them. Programs log and send them, so they reach the digest. They must not
// depend on the folder, the Node.js version or the simulator's own frames.

import { existsSync, realpathSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { Shims } from "../patches/calls.ts";
import { mainGlobal } from "../patches/main-realm.ts";
import { outsideNodes, sandbox } from "../patches/sandbox.ts";

type Frames = NodeJS.CallSite[];
type Formatter = (error: Error, frames: Frames) => unknown;

/** Node's default `Error.stackTraceLimit`. */
const SHOWN_FRAMES = 10;
/** The limit during a run. It is higher, so that hidden frames do not displace those of the program. */
const CAPTURED_FRAMES = 100;

/** The files of one process, by the names that its stack frames have and by those that it sees. */
export class StackFiles {
  readonly #process: { readonly cwd: string };
  readonly #loaded = new Set<string>();
  readonly #realPaths = new Map<string, string>();

  constructor(process: { readonly cwd: string }) {
    this.#process = process;
  }

  add(path: string): void {
    this.#loaded.add(path);
  }

  /**
   * Path from the working directory, so that a module can open the file that its stack names.
   *
   * @returns `undefined` for a foreign file.
   */
  shorten(name: string | null | undefined): string | undefined {
    const path = name?.startsWith("file:") === true ? fileURLToPath(name) : (name ?? "");
    if (!this.#loaded.has(path)) return undefined;
    const { cwd } = this.#process;
    const whole = relative(cwd, path).replaceAll("\\", "/");
    // A linked package may lie anywhere on the machine, and its link is the same everywhere.
    const linked = whole.replace(/^.*\/(?=node_modules\/)/, "");
    return linked !== whole && this.#isLink(join(cwd, linked), path) ? linked : whole;
  }

  #isLink(link: string, target: string): boolean {
    let real = this.#realPaths.get(link);
    real ??= outsideNodes(() => (existsSync(link) ? realpathSync(link) : ""));
    this.#realPaths.set(link, real);
    return real === target;
  }
}

const filesByProcess = new WeakMap<Shims, StackFiles>();

/** From now on, the running process sees only frames of these files. */
export function useOwnStacks(files: StackFiles): void {
  sandbox.applyOnce(patchStackFormatter);
  if (sandbox.shims !== undefined) filesByProcess.set(sandbox.shims, files);
}

function patchStackFormatter(): () => void {
  const { Error } = mainGlobal;
  const before = ["stackTraceLimit", "prepareStackTrace"].map(
    (key) => [key, Object.getOwnPropertyDescriptor(Error, key)] as const,
  );
  const formatFull = (Reflect.get(Error, "prepareStackTrace") as Formatter | undefined) ?? formatDefault;
  const format: Formatter = (error, frames) => {
    const files = sandbox.node === undefined ? undefined : sandbox.shims && filesByProcess.get(sandbox.shims);

    if (files === undefined) return formatFull(error, frames);

    const limit = Error.stackTraceLimit === CAPTURED_FRAMES ? SHOWN_FRAMES : Error.stackTraceLimit;
    // For an error of Node.js, its internals decide which awaiting callers V8 can find.
    const origin = frames.find((frame) => Boolean(frame.getFileName()));
    const isOwnError = files.shorten(origin?.getFileName()) !== undefined;
    const lines = frames
      .filter((frame) => isOwnError || !frame.isAsync())
      .flatMap((frame) => formatFrame(frame, files) ?? []);
    const shown = lines
      .slice(0, limit)
      .map((line) => `\n    at ${line}`)
      .join("");
    // `Error.captureStackTrace` may replace the stack later, as pg does, and V8 formats that only at its first read.
    const isReplaced = (stack: string): boolean =>
      shown === "" ? stack.includes("\n    at ") : !stack.includes(shown);
    sandbox.fullStacks.set(error, (stack) => (isReplaced(stack) ? stack : String(formatFull(error, frames))));
    return formatHead(error) + shown;
  };
  Object.assign(Error, { stackTraceLimit: CAPTURED_FRAMES });
  Object.defineProperty(Error, "prepareStackTrace", { value: format, writable: true, configurable: true });
  return () => {
    for (const [key, descriptor] of before) {
      if (descriptor === undefined) Reflect.deleteProperty(Error, key);
      else Object.defineProperty(Error, key, descriptor);
    }
  };
}

/** Omits the receiver's type and the method's alias, which differ between versions of V8. */
function formatFrame(frame: NodeJS.CallSite, files: StackFiles): string | undefined {
  const file = files.shorten(frame.getFileName());
  if (file === undefined) return undefined;
  const location = `${file}:${frame.getLineNumber() ?? 0}:${frame.getColumnNumber() ?? 0}`;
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
