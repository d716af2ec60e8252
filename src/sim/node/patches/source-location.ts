import { fileURLToPath } from "node:url";

/** A column beyond the end of any line, so that the source map resolves to this line. */
const LINE_END = 100_000;

/** Stack frame as stack formatters expect it; they look for its methods on its prototype. */
class Frame {
  readonly #url: string;
  readonly #line: number;

  constructor(url: string, line: number) {
    this.#url = url;
    this.#line = line;
  }

  getFileName(): string {
    return this.#url;
  }
  getScriptNameOrSourceURL(): string {
    return this.#url;
  }
  getLineNumber(): number {
    return this.#line;
  }
  getColumnNumber(): number {
    return LINE_END;
  }
  getFunctionName(): null {
    return null;
  }
  isNative(): boolean {
    return false;
  }
  isEval(): boolean {
    return false;
  }
  isAsync(): boolean {
    return false;
  }
  isToplevel(): boolean {
    return true;
  }
  isConstructor(): boolean {
    return false;
  }
}

/** `url:line:1` in the original source, if this process maps stacks to sources, as test runners do. */
export function mapToSource(url: string, line: number): string {
  const asRun = `${url}:${line}:1`;
  const { prepareStackTrace: write } = Error as unknown as {
    prepareStackTrace?: (error: Error, frames: Frame[]) => unknown;
  };
  if (write === undefined) return asRun;
  try {
    const written = write(new Error("place"), [new Frame(url.startsWith("file:") ? fileURLToPath(url) : url, line)]);
    const place = typeof written === "string" ? /\(?([^\s(]+:\d+):\d+\)?$/.exec(written)?.[1] : undefined;
    return place === undefined ? asRun : `${place}:1`;
  } catch {
    // This stack formatter needs more of a frame than is available here.
    return asRun;
  }
}
