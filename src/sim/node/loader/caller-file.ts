import { fileURLToPath } from "node:url";

type Frames = readonly NodeJS.CallSite[];

/**
 * The file that called `callee`, as a path: of the code as it runs, also where a loader or a test runner evaluated it.
 *
 * @returns `undefined` for code without a file.
 */
export function callerFile(callee: (...args: never[]) => unknown): string | undefined {
  // Tells a loader of source maps that it needs no mapping: the frame itself names the loaded file.
  const { stackTraceLimit } = Error;
  const writer = Object.getOwnPropertyDescriptor(Error, "prepareStackTrace");
  try {
    Error.prepareStackTrace = (_error, frames) => frames;
    Error.stackTraceLimit = 10;
    const place: { stack?: unknown } = {};
    Error.captureStackTrace(place, callee);
    for (const frame of place.stack as Frames) {
      const file = frame.getFileName() ?? frame.getScriptNameOrSourceURL();
      if (typeof file !== "string" || file === "" || file.startsWith("node:")) continue;
      return pathOf(file);
    }
    return undefined;
  } finally {
    if (writer === undefined) Reflect.deleteProperty(Error, "prepareStackTrace");
    else Object.defineProperty(Error, "prepareStackTrace", writer);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function pathOf(file: string): string {
  // A loader may add a question to the address, to have the file evaluated anew.
  return file.startsWith("file:") ? fileURLToPath(file) : file.replace(/\?[^/]*$/, "");
}
