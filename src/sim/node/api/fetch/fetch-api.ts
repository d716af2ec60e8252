import type { Blob } from "node:buffer";
import { type ReadableByteStreamController, ReadableStream } from "node:stream/web";
import type { ApiModule, Shim, Shims } from "../shim.ts";
import { Dispatcher } from "./dispatcher.ts";
import { GLOBAL_DISPATCHER, OWN_DISPATCHER, routeGlobalDispatcher } from "./global-dispatcher.ts";

/** The real `fetch` and related APIs, with connections and timeouts that belong to the process. */
export const fetchApi: ApiModule = (node) => {
  let dispatcher: Dispatcher | undefined;
  const routed: Shim = (args, original) => {
    routeGlobalDispatcher();
    return original(...args);
  };
  return {
    [OWN_DISPATCHER]: () =>
      (Reflect.get(node.globals, GLOBAL_DISPATCHER) as object | undefined) ?? (dispatcher ??= new Dispatcher(node)),
    // Node.js keeps a list of all requests, with a real timer when that is full.
    "performance.markResourceTiming": () => undefined,
    fetch: routed,
    "new EventSource": routed,
    "new WebSocket": routed,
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
