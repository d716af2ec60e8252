import type { Blob } from "node:buffer";
import { type ReadableByteStreamController, ReadableStream } from "node:stream/web";
import type { Area, StandIn, StandIns } from "../shim.ts";
import { Dispatcher } from "./dispatcher.ts";

/** Where undici keeps the dispatcher that `fetch` uses, in versions before 8 and later: npm's package sets the runtime's there. */
export const GLOBAL_DISPATCHERS = ["1", "2"].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
const GLOBAL_DISPATCHER = GLOBAL_DISPATCHERS[
  Number.parseInt(process.versions["undici"] ?? "", 10) >= 8 ? 1 : 0
] as symbol;

/** `fetch` and what else begins with a request of its kind: the runtime's own, with connections and timeouts that belong to the process. */
export const fetchArea: Area = (node) => {
  let dispatcher: Dispatcher | undefined;
  const withDispatcher = (options: unknown): object => ({
    dispatcher:
      (Reflect.get(node.globals, GLOBAL_DISPATCHER) as object | undefined) ?? (dispatcher ??= new Dispatcher(node.env)),
    ...(options as object),
  });
  const withOptions: StandIn = ([input, options], original) => original(input, withDispatcher(options));
  return {
    // The runtime keeps a list of all requests, with a real timer when that is full.
    "performance.markResourceTiming": () => undefined,
    fetch: withOptions,
    "new EventSource": withOptions,
    "new WebSocket": ([url, options = []], original) => {
      const isShort = typeof options === "string" || Array.isArray(options);
      return original(url, withDispatcher(isShort ? { protocols: options } : options));
    },
  };
};

/** Streams of blobs in one piece. Between the runtime's pieces the real event loop goes round. */
export function blobs(): StandIns {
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
