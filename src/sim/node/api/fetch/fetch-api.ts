import type { Blob } from "node:buffer";
import { type ReadableByteStreamController, ReadableStream } from "node:stream/web";
import type { ApiModule, Shim, Shims } from "../shim.ts";
import { Dispatcher } from "./dispatcher.ts";

/** Symbols of the global dispatcher, before and since undici 8. The npm package sets the built-in one through them. */
export const GLOBAL_DISPATCHERS = ["1", "2"].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
const GLOBAL_DISPATCHER = GLOBAL_DISPATCHERS[
  Number.parseInt(process.versions["undici"] ?? "", 10) >= 8 ? 1 : 0
] as symbol;

/** The real `fetch` and related APIs, with connections and timeouts that belong to the process. */
export const fetchApi: ApiModule = (node) => {
  let dispatcher: Dispatcher | undefined;
  const withDispatcher = (options: unknown): object => ({
    dispatcher:
      (Reflect.get(node.globals, GLOBAL_DISPATCHER) as object | undefined) ?? (dispatcher ??= new Dispatcher(node)),
    ...(options as object),
  });
  const withOptions: Shim = ([input, options], original) => original(input, withDispatcher(options));
  return {
    // Node.js keeps a list of all requests, with a real timer when that is full.
    "performance.markResourceTiming": () => undefined,
    fetch: withOptions,
    "new EventSource": withOptions,
    "new WebSocket": ([url, options = []], original) => {
      const isShort = typeof options === "string" || Array.isArray(options);
      return original(url, withDispatcher(isShort ? { protocols: options } : options));
    },
  };
};

/** Streams a blob as one chunk, because Node.js needs the real event loop between chunks. */
export function blobs(): Shims {
  return {
    "Blob.stream": (_args, _original, self) => {
      const blob = self as Blob;
      return new ReadableStream({
        type: "bytes",
        async pull(controller: ReadableByteStreamController) {
          const bytes = new Uint8Array(await blob.arrayBuffer());
          if (bytes.length > 0) controller.enqueue(bytes);
          controller.close();
          // This ends a read into the reader's own buffer.
          if (bytes.length === 0) controller.byobRequest?.respond(0);
        },
      });
    },
  };
}
