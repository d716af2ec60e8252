import { fileURLToPath } from "node:url";

type Frames = readonly NodeJS.CallSite[];

/**
 * The file that called `callee`, as a path: of the code as it runs, also where a loader or a test runner evaluated it.
 *
 * @returns `undefined` for code without a file.
 */
export function callerFile(callee: (...args: never[]) => unknown): string | undefined {
  // Bypasses source map support: the raw frame names the loaded file.
  const { stackTraceLimit } = Error;
  const writer = Object.getOwnPropertyDescriptor(Error, "prepareStackTrace");
  try {
    Error.prepareStackTrace = (_error, frames) => frames;
    Error.stackTraceLimit = 10;
    const holder: { stack?: unknown } = {};
    Error.captureStackTrace(holder, callee);
    for (const frame of holder.stack as Frames) {
      const file = frame.getFileName() ?? frame.getScriptNameOrSourceURL();
      if (typeof file !== "string" || file === "" || file.startsWith("node:")) continue;
      return toPath(file);
    }
    return undefined;
  } finally {
    if (writer === undefined) Reflect.deleteProperty(Error, "prepareStackTrace");
    else Object.defineProperty(Error, "prepareStackTrace", writer);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function toPath(file: string): string {
  // A loader may append a query to the URL, to force a new evaluation.
  return file.startsWith("file:") ? fileURLToPath(file) : file.replace(/\?[^/]*$/, "");
}
